//go:build linux

package commitrule

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// briskKeeping is the keeper's interval during a promotion and until the commit rule is met or lowered, because commits
// are blocked until then.
const briskKeeping = 250 * time.Millisecond

// ruleLoop maintains the commit rule while this run holds the Lease and its server is PRIMARY (safety rules R14 to
// R19), so that the primary does not depend on the controller.
type ruleLoop struct {
	memory *Reconciler
	s      *local.Session
	// databases reads in the background, because the query can take longer than a round.
	databases *local.DatabaseReader
	state     lease.CommitRuleMemory
	// altering receives the result of the ALTER in progress. There is no timeout: the statement waits for a quorum, and
	// a canceled one could take effect after the next one (R18).
	altering chan error
	// refusals counts consecutive failures of ALTER. After one, no step is planned before retryAt, because each step
	// writes the Lease first.
	refusals int
	retryAt  time.Duration
}

// longestRetry caps the exponential backoff after a failed ALTER.
const longestRetry = 16 * time.Second

// RuleLoop maintains the commit rule while this run is the primary, until ctx ends.
func (keeper *Reconciler) RuleLoop(ctx context.Context) {
	k := &ruleLoop{memory: keeper, s: keeper.NewSession(), databases: keeper.NewDatabaseReader()}
	defer k.s.Close()
	defer k.databases.Close()

	for k.wait(ctx) {
		if !keeper.mayKeep() {
			k.state = lease.CommitRuleMemory{}
			k.refusals = 0
			k.s.Close()
			k.databases.Rest()
			keeper.asides.forget()
			keeper.View.Update(func(v *local.View) { v.CommitPending = false })

			continue
		}

		err := k.tick(ctx)
		keeper.LogOnce("commit rule", err)

		if err != nil {
			k.s.Close()
		}
	}
}

// wait blocks until the next round is due or a secondary asks to step aside. It returns false if ctx ends first.
func (k *ruleLoop) wait(ctx context.Context) bool {
	t := time.NewTimer(k.pause())
	defer t.Stop()

	select {
	case <-t.C:
		return true
	case <-k.memory.asides.asked:
		return true
	case <-ctx.Done():
		return false
	}
}

// pause returns the time until the next round. It is short during a promotion, while a request to step aside is
// pending, and on a new primary until the commit rule is met or lowered. It adds nothing to a slow reading either.
func (k *ruleLoop) pause() time.Duration {
	v := k.memory.View.Snapshot()
	fresh := v.PrimaryKnown && !k.state.Met && k.memory.Clock.Now().Mono-v.PrimaryAt < local.NewPrimaryFor

	_, _, waiting := k.memory.asides.names(k.memory.Clock.Now().Mono)
	midway := v.Local.Slow > 0 && k.memory.mayKeep() && (k.databases.Busy() || k.altering != nil)
	if k.memory.authority.Promoting() || waiting || midway || (fresh && k.memory.mayKeep()) {
		return briskKeeping
	}

	// only at rest: an aligned round could always come just before the loop of the Lease learns of a promotion
	if k.state.Met {
		return k.memory.Until(k.memory.Timing().Renew)
	}

	return k.memory.Timing().Renew
}

// mayKeep reports whether this run holds the Lease and its server is PRIMARY or being promoted.
func (keeper *Reconciler) mayKeep() bool {
	v := keeper.View.Snapshot()

	return v.Serving() &&
		keeper.authority.Holds() &&
		((v.LocalKnown && v.Local.Role == ag.RolePrimary) || keeper.authority.Promoting())
}

// tick runs one round: it reads the server's state, plans the changes to the commit rule, and applies
// them until one fails.
func (k *ruleLoop) tick(ctx context.Context) error {
	keeper := k.memory
	aside, leaving, _ := keeper.asides.names(keeper.Clock.Now().Mono)
	if keeper.View.Snapshot().Local.Slow > 0 && !k.databases.Busy() { // so that the next reading counts
		if _, err := k.answered(); err != nil {
			return err
		}
	}

	local, err := k.s.Read(ctx)
	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}

	if local.Role != ag.RolePrimary {
		return nil
	}

	keeper.View.Saw(local)

	if err := keeper.authority.JudgePending(ctx, k.s, local); err != nil {
		return err
	}

	known, err := k.databases.Await(ctx, &local)
	if err != nil {
		return fmt.Errorf("read the databases of the group: %w", err)
	}

	if !known {
		return nil // never decide on an older reading
	}

	keeper.countReturned(local.Synchronized)
	keeper.asides.left(local.Configured)
	// A secondary that this reading shows to be back counts in this round, which the request of the next
	// one may have started.
	still, _, _ := keeper.asides.names(keeper.Clock.Now().Mono)
	back := func(name string) bool { return !slices.Contains(still, name) }
	aside = slices.DeleteFunc(aside, back)
	leaving = slices.DeleteFunc(leaving, back)
	keeper.LogOnce("idle databases", keeper.wakeIdle(ctx, local.Idle))

	if answered, err := k.answered(); !answered || err != nil {
		return err
	}

	if k.refusals > 0 && keeper.Clock.Now().Mono < k.retryAt {
		return nil
	}

	record, err := keeper.authority.Settled(ctx)
	if record == nil || err != nil {
		return err // during an operation, that operation sets the rule
	}

	v := keeper.View.Snapshot()
	seen := lease.RuleSeen{
		Record:        record.Rule,
		ServerK:       local.K,
		Self:          keeper.Identity.Pod,
		Configured:    local.Configured,
		Synchronized:  local.Synchronized,
		PromotedAt:    v.PrimaryAt,
		PromotedKnown: v.PrimaryKnown,
		Aside:         aside,
		Leaving:       leaving,
		Disconnected:  local.Disconnected,
		Stale:         record.Stale,
		Pending:       local.Pending > 0,
	}
	want := lease.RuleWant{
		Required:   keeper.Config.Commit.Required,
		K:          keeper.Config.Commit.K,
		RelaxAfter: keeper.Config.Commit.RelaxAfter.Duration,
		Omit:       keeper.Omit,
	}

	var steps []lease.RuleStep
	k.state, steps = k.state.Plan(want, seen, keeper.Clock.Now().Mono)
	switch {
	case seen.EnoughWithoutAside():
		keeper.asides.tell(aside, ag.TaskAnswer{State: ag.TaskDone})
	case len(steps) == 0 && (want.Required || want.K >= 0) && !keeper.expectsRelief(seen):
		keeper.asides.tell(aside,
			task.Refused("each commit must wait for %d secondaries, and fewer would remain", seen.ServerK))
	}

	for _, step := range steps {
		if step.Kind == lease.StepAlter {
			k.alter(ctx, step)
			break
		}

		if err := keeper.authority.RecordRule(ctx, *record, step.Rule); err != nil {
			return fmt.Errorf("%s: %w", step.Kind, err)
		}

		keeper.Log.Info("Number of required secondaries was changed", "step", step.String())
	}

	return nil
}

// alter runs the step's ALTER in the background on its own session, so that it blocks no other session or round.
func (k *ruleLoop) alter(ctx context.Context, step lease.RuleStep) {
	answer := make(chan error, 1)
	k.altering = answer
	go func() {
		s := k.memory.NewSession()
		defer s.Close()

		c, err := s.Open(ctx)
		if err == nil {
			guard := tsql.Guard{Group: k.memory.Config.Group, Roles: []ag.Role{ag.RolePrimary}}
			err = mssql.ExecGuarded(ctx, c, tsql.SetCommitRule(guard, step.K))
		}

		if err == nil {
			k.memory.Log.Info("Number of required secondaries was changed", "step", step.String())
		} else {
			err = fmt.Errorf("%s: %w", step.Kind, err)
		}

		answer <- err
	}()
}

// answered reports whether no ALTER was in progress when this round's reading began. It returns the error
// of an ALTER once.
func (k *ruleLoop) answered() (bool, error) {
	if k.altering == nil {
		return true, nil
	}

	select {
	case err := <-k.altering:
		k.altering = nil
		if err == nil {
			k.refusals = 0
			return false, nil
		}

		k.retryAt = k.memory.Clock.Now().Mono + min(k.memory.Timing().Renew<<min(k.refusals, 5), longestRetry)
		k.refusals++

		return false, err
	default:
		return false, nil
	}
}

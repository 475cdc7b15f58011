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

// urgentInterval is the keeper's interval during a promotion and until the commit rule is met or lowered, because commits
// are blocked until then.
const urgentInterval = 250 * time.Millisecond

// ruleLoop maintains the commit rule while this run holds the Lease and its server is PRIMARY (safety rules R14 to
// R19), so that the primary does not depend on the controller.
type ruleLoop struct {
	reconciler *Reconciler
	session    *local.Session
	// databases reads in the background, because the query can take longer than a round.
	databases *local.DatabaseReader
	state     lease.CommitRuleMemory
	// alterResult receives the result of the ALTER in progress. There is no timeout: the statement waits for a quorum, and
	// a canceled one could take effect after the next one (R18).
	alterResult chan error
	// alterFailures counts consecutive failures of ALTER. After one, no step is planned before retryAt, because each step
	// writes the Lease first.
	alterFailures int
	retryAt       time.Duration
}

// maxRetryDelay caps the exponential backoff after a failed ALTER.
const maxRetryDelay = 16 * time.Second

// RuleLoop maintains the commit rule while this run is the primary, until ctx ends.
func (keeper *Reconciler) RuleLoop(ctx context.Context) {
	k := &ruleLoop{reconciler: keeper, session: keeper.NewSession(), databases: keeper.NewDatabaseReader()}
	defer k.session.Close()
	defer k.databases.Close()

	for k.waitForNextRound(ctx) {
		if !keeper.mayMaintainRule() {
			k.state = lease.CommitRuleMemory{}
			k.alterFailures = 0
			k.session.Close()
			k.databases.Rest()
			keeper.asideRequests.removeAll()
			keeper.View.Update(func(v *local.View) { v.CommitPending = false })

			continue
		}

		err := k.runRound(ctx)
		keeper.LogOnce("commit rule", err)

		if err != nil {
			k.session.Close()
		}
	}
}

// waitForNextRound blocks until the next round is due or a secondary asks to step aside. It returns false if ctx ends first.
func (k *ruleLoop) waitForNextRound(ctx context.Context) bool {
	t := time.NewTimer(k.timeUntilNextRound())
	defer t.Stop()

	select {
	case <-t.C:
		return true
	case <-k.reconciler.asideRequests.newRequest:
		return true
	case <-ctx.Done():
		return false
	}
}

// timeUntilNextRound returns the time until the next round. It is short during a promotion, while a request to step aside is
// pending, and on a new primary until the commit rule is met or lowered. It adds nothing to a slow reading either.
func (k *ruleLoop) timeUntilNextRound() time.Duration {
	v := k.reconciler.View.Snapshot()
	fresh := v.PrimaryKnown && !k.state.Met && k.reconciler.Clock.Now().Mono-v.PrimaryAt < local.NewPrimaryFor

	_, _, waiting := k.reconciler.asideRequests.listCurrent(k.reconciler.Clock.Now().Mono)
	midway := v.Local.Slow > 0 && k.reconciler.mayMaintainRule() && (k.databases.Busy() || k.alterResult != nil)
	if k.reconciler.authority.Promoting() || waiting || midway || (fresh && k.reconciler.mayMaintainRule()) {
		return urgentInterval
	}

	// only at rest: an aligned round could always come just before the loop of the Lease learns of a promotion
	if k.state.Met {
		return k.reconciler.Until(k.reconciler.Timing().Renew)
	}

	return k.reconciler.Timing().Renew
}

// mayMaintainRule reports whether this run holds the Lease and its server is PRIMARY or being promoted.
func (keeper *Reconciler) mayMaintainRule() bool {
	v := keeper.View.Snapshot()

	return v.Serving() &&
		keeper.authority.Holds() &&
		((v.LocalKnown && v.Local.Role == ag.RolePrimary) || keeper.authority.Promoting())
}

// runRound runs one round: it reads the server's state, plans the changes to the commit rule, and applies
// them until one fails.
func (k *ruleLoop) runRound(ctx context.Context) error {
	keeper := k.reconciler
	aside, leaving, _ := keeper.asideRequests.listCurrent(keeper.Clock.Now().Mono)
	if keeper.View.Snapshot().Local.Slow > 0 && !k.databases.Busy() { // so that the next reading counts
		if _, err := k.collectAlterResult(); err != nil {
			return err
		}
	}

	local, err := k.session.Read(ctx)
	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}

	if local.Role != ag.RolePrimary {
		return nil
	}

	keeper.View.Saw(local)

	if err := keeper.authority.JudgePending(ctx, k.session, local); err != nil {
		return err
	}

	known, err := k.databases.Await(ctx, &local)
	if err != nil {
		return fmt.Errorf("read the databases of the group: %w", err)
	}

	if !known {
		return nil // never decide on an older reading
	}

	keeper.requireReturnedSecondaries(local.Synchronized)
	keeper.asideRequests.removeDeparted(local.Configured)
	// A secondary that this reading shows to be back counts in this round, which the request of the next
	// one may have started.
	still, _, _ := keeper.asideRequests.listCurrent(keeper.Clock.Now().Mono)
	back := func(name string) bool { return !slices.Contains(still, name) }
	aside = slices.DeleteFunc(aside, back)
	leaving = slices.DeleteFunc(leaving, back)
	keeper.LogOnce("idle databases", keeper.checkpointIdleDatabases(ctx, local.Idle))

	if answered, err := k.collectAlterResult(); !answered || err != nil {
		return err
	}

	if k.alterFailures > 0 && keeper.Clock.Now().Mono < k.retryAt {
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
		keeper.asideRequests.answerPending(aside, ag.TaskAnswer{State: ag.TaskDone})
	case len(steps) == 0 && (want.Required || want.K >= 0) && !keeper.expectsReplacement(seen):
		keeper.asideRequests.answerPending(aside,
			task.Refused("each commit must wait for %d secondaries, and fewer would remain", seen.ServerK))
	}

	for _, step := range steps {
		if step.Kind == lease.StepAlter {
			k.startAlter(ctx, step)
			break
		}

		if err := keeper.authority.RecordRule(ctx, *record, step.Rule); err != nil {
			return fmt.Errorf("%s: %w", step.Kind, err)
		}

		keeper.Log.Info("Number of required secondaries was changed", "step", step.String())
	}

	return nil
}

// startAlter runs the step's ALTER in the background on its own session, so that it blocks no other session or round.
func (k *ruleLoop) startAlter(ctx context.Context, step lease.RuleStep) {
	answer := make(chan error, 1)
	k.alterResult = answer
	go func() {
		s := k.reconciler.NewSession()
		defer s.Close()

		c, err := s.Open(ctx)
		if err == nil {
			guard := tsql.Guard{Group: k.reconciler.Config.Group, Roles: []ag.Role{ag.RolePrimary}}
			err = mssql.ExecGuarded(ctx, c, tsql.SetCommitRule(guard, step.K))
		}

		if err == nil {
			k.reconciler.Log.Info("Number of required secondaries was changed", "step", step.String())
		} else {
			err = fmt.Errorf("%s: %w", step.Kind, err)
		}

		answer <- err
	}()
}

// collectAlterResult reports whether no ALTER was in progress when this round's reading began. It returns the error
// of an ALTER once.
func (k *ruleLoop) collectAlterResult() (bool, error) {
	if k.alterResult == nil {
		return true, nil
	}

	select {
	case err := <-k.alterResult:
		k.alterResult = nil
		if err == nil {
			k.alterFailures = 0
			return false, nil
		}

		k.retryAt = k.reconciler.Clock.Now().Mono + min(k.reconciler.Timing().Renew<<min(k.alterFailures, 5), maxRetryDelay)
		k.alterFailures++

		return false, err
	default:
		return false, nil
	}
}

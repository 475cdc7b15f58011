//go:build linux

package instance

import (
	"context"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// briskKeeping is the pause of the keeper while its server is being promoted, and until k is met or
// lowered: nobody can write before.
const briskKeeping = 250 * time.Millisecond

// ruleKeeper keeps the commit rule while this run holds the Lease and its server is PRIMARY
// (safety rules R14 to R19), so that it works without the controller.
type ruleKeeper struct {
	keeper *commitKeeper
	s      *localSession
	// databases may take the server longer than a round.
	databases *databaseReader
	state     lease.Keeper
	// altering brings the answer to an ALTER that is under way. It is awaited however long that takes:
	// a canceled one may be carried out after the next (R18), and it waits for a quorum.
	altering chan error
	// refusals of ALTER in a row; no step is planned before retryAt then, because each writes the record first.
	refusals int
	retryAt  time.Duration
}

// longestRetry bounds the doubling pause after a refused ALTER.
const longestRetry = 16 * time.Second

func (keeper *commitKeeper) keeperLoop(ctx context.Context) {
	k := &ruleKeeper{keeper: keeper, s: keeper.newSession(), databases: keeper.newDatabaseReader()}
	defer k.s.close()
	defer k.databases.close()
	for k.wait(ctx) {
		if !keeper.mayKeep() {
			k.state, k.refusals = lease.Keeper{}, 0
			k.s.close()
			k.databases.rest()
			keeper.asides.forget()
			keeper.view.with(func(v *view) { v.commitPending = false })
			continue
		}
		err := k.tick(ctx)
		keeper.logOnce("commit rule", err)
		if err != nil {
			k.s.close()
		}
	}
}

// wait until the next round, or until a secondary wants to step aside.
func (k *ruleKeeper) wait(ctx context.Context) bool {
	t := time.NewTimer(k.pause())
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-k.keeper.asides.asked:
		return true
	case <-ctx.Done():
		return false
	}
}

// pause until the next round: short while the own server is being promoted, and until its followers
// are there or k is lowered.
func (k *ruleKeeper) pause() time.Duration {
	v := k.keeper.view.snapshot()
	fresh := v.primaryKnown && !k.state.Met && k.keeper.clock.Now().Mono-v.primaryAt < briskFor
	_, _, waiting := k.keeper.asides.names(k.keeper.clock.Now().Mono)
	if k.keeper.authority.Promoting() || waiting || fresh && k.keeper.mayKeep() {
		return briskKeeping
	}
	return k.keeper.timing().Renew
}

// mayKeep: the Lease names this run, and the server said PRIMARY, or is about to.
func (keeper *commitKeeper) mayKeep() bool {
	v := keeper.view.snapshot()
	return v.serving() && keeper.authority.Holds() && (v.localKnown && v.local.role == ag.RolePrimary || keeper.authority.Promoting())
}

// tick is one round: read, plan, carry out. The first step that fails ends it.
func (k *ruleKeeper) tick(ctx context.Context) error {
	keeper := k.keeper
	aside, leaving, _ := keeper.asides.names(keeper.clock.Now().Mono)
	local, err := k.s.read(ctx)
	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}
	if local.role != ag.RolePrimary {
		return nil
	}
	keeper.view.saw(local)
	if err := keeper.authority.JudgePending(ctx, k.s, local); err != nil {
		return err
	}
	known, err := k.databases.await(ctx, &local)
	if err != nil {
		return fmt.Errorf("read the databases of the group: %w", err)
	}
	if !known {
		return nil // nothing is judged by an older answer
	}
	keeper.countReturned(local.synchronized)
	keeper.logOnce("idle databases", keeper.wakeIdle(ctx, local.idle))
	if answered, err := k.answered(); !answered || err != nil {
		return err
	}
	if k.refusals > 0 && keeper.clock.Now().Mono < k.retryAt {
		return nil
	}
	record, err := keeper.authority.Settled(ctx)
	if record == nil || err != nil {
		return err // roles are on the move: the rule is the operation's
	}
	v := keeper.view.snapshot()
	seen := lease.RuleSeen{
		Record: record.Rule, ServerK: local.k, Self: keeper.id.Pod, Configured: local.configured,
		Synchronized: local.synchronized, PromotedAt: v.primaryAt, PromotedKnown: v.primaryKnown, Aside: aside, Leaving: leaving,
		Disconnected: local.disconnected, Stale: record.Stale, Pending: local.pending > 0,
	}
	want := lease.RuleWant{Required: keeper.cfg.Commit.Required, K: keeper.cfg.Commit.K, RelaxAfter: keeper.cfg.Commit.RelaxAfter.Duration, Omit: keeper.omit}
	var steps []lease.RuleStep
	k.state, steps = k.state.Plan(want, seen, keeper.clock.Now().Mono)
	switch {
	case seen.EnoughWithoutAside():
		keeper.asides.tell(aside, ag.TaskAnswer{State: ag.TaskDone})
	case len(steps) == 0 && (want.Required || want.K >= 0):
		keeper.asides.tell(aside, task.Refused("each commit must wait for %d secondaries, and fewer would remain", seen.ServerK))
	}
	for _, step := range steps {
		if step.Kind == lease.StepAlter {
			k.alter(ctx, step)
			break
		}
		if err := keeper.authority.RecordRule(ctx, *record, step.Rule); err != nil {
			return fmt.Errorf("%s: %w", step.Kind, err)
		}
		keeper.log.Info("Number of required secondaries was changed", "step", step.String())
	}
	return nil
}

// alter sends the step's ALTER and returns; other sessions and rounds must not wait behind it.
func (k *ruleKeeper) alter(ctx context.Context, step lease.RuleStep) {
	answer := make(chan error, 1)
	k.altering = answer
	go func() {
		s := k.keeper.newSession()
		defer s.close()
		c, err := s.open(ctx)
		if err == nil {
			guard := tsql.Guard{Group: k.keeper.cfg.Group, Roles: []ag.Role{ag.RolePrimary}}
			err = mssql.ExecGuarded(ctx, c, tsql.SetCommitRule(guard, step.K))
		}
		if err == nil {
			k.keeper.log.Info("Number of required secondaries was changed", "step", step.String())
		} else {
			err = fmt.Errorf("%s: %w", step.Kind, err)
		}
		answer <- err
	}()
}

// answered: no ALTER was under way when this round's reading began. Its error is told once.
func (k *ruleKeeper) answered() (bool, error) {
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
		k.retryAt = k.keeper.clock.Now().Mono + min(k.keeper.timing().Renew<<min(k.refusals, 5), longestRetry)
		k.refusals++
		return false, err
	default:
		return false, nil
	}
}

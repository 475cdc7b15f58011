//go:build linux

package instance

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// briskKeeping is the pause of the keeper while its server is being promoted, and until k is met or
// lowered: nobody can write before.
const briskKeeping = 250 * time.Millisecond

// briskFor bounds that: followers that take longer are not awaited so closely.
const briskFor = 30 * time.Second

// ruleKeeper keeps the commit rule while this run holds the Lease and its server is PRIMARY
// (safety rules R14 to R19), so that it works without the controller.
type ruleKeeper struct {
	m *manager
	s *localSession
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

func (m *manager) keeperLoop(ctx context.Context) {
	k := &ruleKeeper{m: m, s: &localSession{m: m}, databases: newDatabaseReader(m)}
	defer k.s.close()
	defer k.databases.close()
	for k.wait(ctx) {
		if !m.mayKeep() {
			k.state, k.refusals = lease.Keeper{}, 0
			k.s.close()
			k.databases.rest()
			m.asides.forget()
			m.view.with(func(v *view) { v.commitPending = false })
			continue
		}
		err := k.tick(ctx)
		m.logOnce("commit rule", err)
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
	case <-k.m.asides.asked:
		return true
	case <-ctx.Done():
		return false
	}
}

// pause until the next round: short while the own server is being promoted, and until its followers
// are there or k is lowered.
func (k *ruleKeeper) pause() time.Duration {
	v := k.m.view.snapshot()
	fresh := v.primaryKnown && !k.state.Met && k.m.clock.now().Mono-v.primaryAt < briskFor
	_, _, waiting := k.m.asides.names(k.m.clock.now().Mono)
	if k.m.promoting() || waiting || fresh && k.m.mayKeep() {
		return briskKeeping
	}
	return k.m.timing().Renew
}

// holds: the newest record that was read names this run.
func (m *manager) holds() bool {
	st := m.authority.get()
	return st.Record != nil && !st.Incredible && st.Record.Holder.Same(st.Self)
}

// promoting: this run's server is told to become PRIMARY.
func (m *manager) promoting() bool {
	if !m.holds() {
		return false
	}
	op := m.authority.get().Record.Operation
	return op != nil && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing)
}

// mayKeep: the Lease names this run, and the server said PRIMARY, or is about to.
func (m *manager) mayKeep() bool {
	v := m.view.snapshot()
	return v.serving() && m.holds() && (v.localKnown && v.local.role == ag.RolePrimary || m.promoting())
}

// tick is one round: read, plan, carry out. The first step that fails ends it.
func (k *ruleKeeper) tick(ctx context.Context) error {
	m := k.m
	aside, leaving, _ := m.asides.names(m.clock.now().Mono)
	local, err := k.s.read(ctx)
	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}
	if local.role != ag.RolePrimary {
		return nil
	}
	m.view.saw(local)
	if err := m.judgePending(ctx, k.s, local); err != nil {
		return err
	}
	known, err := k.databases.await(ctx, &local)
	if err != nil {
		return fmt.Errorf("read the databases of the group: %w", err)
	}
	if !known {
		return nil // nothing is judged by an older answer
	}
	m.countReturned(local.synchronized)
	m.logOnce("idle databases", m.wakeIdle(ctx, local.idle))
	if answered, err := k.answered(); !answered || err != nil {
		return err
	}
	if k.refusals > 0 && m.clock.now().Mono < k.retryAt {
		return nil
	}
	record, err := m.settled(ctx)
	if record == nil || err != nil {
		return err // roles are on the move: the rule is the operation's
	}
	v := m.view.snapshot()
	seen := lease.RuleSeen{
		Record: record.Rule, ServerK: local.k, Self: m.id.Pod, Configured: local.configured,
		Synchronized: local.synchronized, PromotedAt: v.primaryAt, PromotedKnown: v.primaryKnown, Aside: aside, Leaving: leaving,
		Disconnected: local.disconnected, Stale: record.Stale, Pending: local.pending > 0,
	}
	want := lease.RuleWant{Required: m.cfg.Commit.Required, K: m.cfg.Commit.K, RelaxAfter: m.cfg.Commit.RelaxAfter.Duration, Omit: m.omit}
	var steps []lease.RuleStep
	k.state, steps = k.state.Plan(want, seen, m.clock.now().Mono)
	switch {
	case seen.EnoughWithoutAside():
		m.asides.tell(aside, ag.TaskAnswer{State: ag.TaskDone})
	case len(steps) == 0 && (want.Required || want.K >= 0):
		m.asides.tell(aside, refusedTask("each commit must wait for %d secondaries, and fewer would remain", seen.ServerK))
	}
	for _, step := range steps {
		if step.Kind == lease.StepAlter {
			k.alter(ctx, step)
			break
		}
		if err := m.recordRule(ctx, *record, step.Rule); err != nil {
			return fmt.Errorf("%s: %w", step.Kind, err)
		}
		m.log.Info("Number of required secondaries was changed", "step", step.String())
	}
	return nil
}

// settled is the record when no operation runs. Whether one that was seen still does is read anew: clients
// wait for its end.
func (m *manager) settled(ctx context.Context) (*ag.Authority, error) {
	record := m.authority.get().Record
	if record != nil && record.Operation != nil {
		sent := m.clock.now().Mono
		l, err := m.readLease(ctx)
		if err != nil {
			return nil, err
		}
		m.enterRecord(l, sent, false)
		record = m.authority.get().Record
	}
	if record == nil || record.Operation != nil || !m.holds() {
		return nil, nil
	}
	return record, nil
}

// alter sends the step's ALTER and returns; other sessions and rounds must not wait behind it.
func (k *ruleKeeper) alter(ctx context.Context, step lease.RuleStep) {
	answer := make(chan error, 1)
	k.altering = answer
	go func() {
		s := &localSession{m: k.m}
		defer s.close()
		c, err := s.open(ctx)
		if err == nil {
			guard := tsql.Guard{Group: k.m.cfg.Group, Roles: []ag.Role{ag.RolePrimary}}
			err = mssql.ExecGuarded(ctx, c, tsql.SetCommitRule(guard, step.K))
		}
		if err == nil {
			k.m.log.Info("Number of required secondaries was changed", "step", step.String())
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
		k.retryAt = k.m.clock.now().Mono + min(k.m.timing().Renew<<min(k.refusals, 5), longestRetry)
		k.refusals++
		return false, err
	default:
		return false, nil
	}
}

// recordRule is R18: it counts only when this very swap is answered with success.
func (m *manager) recordRule(ctx context.Context, before ag.Authority, rule ag.CommitRule) error {
	ctx, cancel := context.WithTimeout(ctx, 2*m.timing().Call)
	defer cancel()
	next := before.Clone()
	next.Rule = rule
	next.Swaps = max(next.Swaps, m.authority.get().Persisted.Swaps)
	sent := m.clock.now().Mono
	a, err := m.api.swap(ctx, before, next)
	if err != nil && m.omit.Has("R18") {
		return nil
	}
	if err != nil {
		return err
	}
	if m.enterAuthority(a, "", sent, false) != lease.StandingHolder {
		return errors.New("the record was written, but this server no longer holds the Lease")
	}
	return nil
}

// judgePending looks at a configuration commit that waits for its quorum: for
// more than 60 s it is a condition while authority is proven; without proof the server
// is the primary of a minority, and goes offline.
func (m *manager) judgePending(ctx context.Context, s *localSession, local localState) error {
	pending := m.authority.get().PendingCommit(local.pending, m.clock.now().Mono)
	m.view.with(func(v *view) { v.commitPending = pending != lease.PendingNothing })
	switch pending {
	case lease.PendingNothing:
		m.logOnce("configuration commit", nil)
		return nil
	case lease.PendingCondition:
		m.logOnce("configuration commit", errors.New("commits are blocked: a configuration change has been waiting for a quorum for more than a minute"))
		return nil
	case lease.PendingTakeOffline:
	}
	c, err := s.open(ctx)
	if err != nil {
		return err
	}
	t := m.timing()
	ctx, cancel := context.WithTimeout(ctx, t.Q)
	defer cancel()
	m.log.Warn("Taking the group offline: a configuration change has no quorum, and this server cannot prove that it holds the Lease", "pending", local.pending.String())
	guard := tsql.Guard{Group: m.cfg.Group, Roles: []ag.Role{ag.RolePrimary}, Until: local.expiry(m.clock.now().Mono, t.Q)}
	return mssql.ExecGuarded(ctx, c, tsql.Offline(guard))
}

//go:build linux

package authority

import (
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Holds reports whether the newest Lease record names this run as the holder.
func (g *Guard) Holds() bool {
	st := g.State()
	return st.Record != nil && !st.Incredible && st.Record.Holder.Same(st.Self)
}

// Promoting reports whether an operation is promoting this run's server.
func (g *Guard) Promoting() bool {
	if !g.Holds() {
		return false
	}

	op := g.State().Record.Operation

	return op != nil && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing)
}

// Settled returns the Lease record if this run holds it and no operation is in progress, and otherwise nil. If the last
// record had an operation, it reads the Lease again, because clients are waiting.
func (g *Guard) Settled(ctx context.Context) (*ag.Authority, error) {
	record := g.State().Record
	if record != nil && record.Operation != nil {
		sent := g.Clock.Now().Mono

		l, err := g.ReadLease(ctx)
		if err != nil {
			return nil, err
		}

		g.applyLease(l, sent, false)
		record = g.State().Record
	}

	if record == nil || record.Operation != nil || !g.Holds() {
		return nil, nil
	}

	return record, nil
}

// RecordRule writes the commit rule into the Lease (R18). The caller may rely on the new rule only if the error is nil.
func (g *Guard) RecordRule(ctx context.Context, before ag.Authority, rule ag.CommitRule) error {
	ctx, cancel := context.WithTimeout(ctx, 2*g.Timing().Call)
	defer cancel()
	next := before.Clone()
	next.Rule = rule
	next.Swaps = max(next.Swaps, g.State().Persisted.Swaps)

	sent := g.Clock.Now().Mono
	a, err := g.api.Swap(ctx, before, next)
	if err != nil && g.Omit.Has("R18") {
		return nil
	}

	if err != nil {
		return err
	}

	if g.applyRecord(a, "", sent, false) != lease.StandingHolder {
		return errors.New("the record was written, but this server no longer holds the Lease")
	}

	return nil
}

// JudgePending handles a configuration change that has waited for its quorum for more than 60 s. With proof of
// authority it only reports that; without, it takes the group offline.
func (g *Guard) JudgePending(ctx context.Context, s *local.Session, reading local.State) error {
	pending := g.State().PendingCommit(reading.Pending, g.Clock.Now().Mono)
	g.View.Update(func(v *local.View) { v.CommitPending = pending != lease.PendingNothing })

	switch pending {
	case lease.PendingNothing:
		g.LogOnce("configuration commit", nil)
		return nil
	case lease.PendingCondition:
		g.LogOnce("configuration commit", errors.New(
			"commits are blocked: a configuration change has been waiting for a quorum for more than a minute",
		))

		return nil
	case lease.PendingTakeOffline:
	}

	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	t := g.Timing()
	ctx, cancel := context.WithTimeout(ctx, t.Q)
	defer cancel()
	g.Log.Warn("Taking the group offline: a configuration change has no quorum, and this server cannot prove that it "+
		"holds the Lease", "pending", reading.Pending.String())
	guard := tsql.Guard{
		Group: g.Config.Group,
		Roles: []ag.Role{ag.RolePrimary},
		Until: reading.Expiry(g.Clock.Now().Mono, t.Q),
	}

	return mssql.ExecGuarded(ctx, c, tsql.Offline(guard))
}

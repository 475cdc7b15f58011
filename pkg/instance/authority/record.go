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

// Holds: the newest record that was read names this run.
func (g *Guard) Holds() bool {
	st := g.State()
	return st.Record != nil && !st.Incredible && st.Record.Holder.Same(st.Self)
}

// Promoting: this run's server is told to become PRIMARY.
func (g *Guard) Promoting() bool {
	if !g.Holds() {
		return false
	}
	op := g.State().Record.Operation
	return op != nil && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing)
}

// Settled is the record when no operation runs. Whether one that was seen still does is read anew: clients
// wait for its end.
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

// RecordRule is R18: it counts only when this very swap is answered with success.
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

// JudgePending looks at a configuration commit that waits for its quorum: for
// more than 60 s it is a condition while authority is proven; without proof the server
// is the primary of a minority, and goes offline.
func (g *Guard) JudgePending(ctx context.Context, s *local.Session, reading local.State) error {
	pending := g.State().PendingCommit(reading.Pending, g.Clock.Now().Mono)
	g.View.Update(func(v *local.View) { v.CommitPending = pending != lease.PendingNothing })
	switch pending {
	case lease.PendingNothing:
		g.LogOnce("configuration commit", nil)
		return nil
	case lease.PendingCondition:
		g.LogOnce("configuration commit", errors.New("commits are blocked: a configuration change has been waiting for a quorum for more than a minute"))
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
	g.Log.Warn("Taking the group offline: a configuration change has no quorum, and this server cannot prove that it holds the Lease", "pending", reading.Pending.String())
	guard := tsql.Guard{Group: g.Config.Group, Roles: []ag.Role{ag.RolePrimary}, Until: reading.Expiry(g.Clock.Now().Mono, t.Q)}
	return mssql.ExecGuarded(ctx, c, tsql.Offline(guard))
}

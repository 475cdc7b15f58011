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

// HoldsLease reports whether the Lease, as last read, is valid and names this container as the holder.
func (g *Guard) HoldsLease() bool {
	state := g.State()
	// Incredible means that the last read found the Lease missing, outdated, or owned by another resource.
	isValid := state.Record != nil && !state.LeaseIsUntrusted

	return isValid && state.Record.Holder.IsSameRun(state.Self)
}

// IsBeingPromoted reports whether a switchover or failover is making this server the primary. That is so if this
// container holds the Lease, and the operation in the Lease is in its promotion or in the phase after it.
func (g *Guard) IsBeingPromoted() bool {
	if !g.HoldsLease() {
		return false
	}

	operation := g.State().Record.Operation

	return operation != nil && (operation.Phase == ag.PhasePromoting || operation.Phase == ag.PhasePublishing)
}

// RecordIfNoOperation returns the content of the Lease if this container may change the commit rule in it, and
// otherwise nil. It may do so while it holds the Lease and no switchover or failover is in progress.
func (g *Guard) RecordIfNoOperation(ctx context.Context) (*ag.Authority, error) {
	record := g.State().Record
	if record != nil && record.Operation != nil {
		// The operation may have ended since. Clients are waiting, so read the Lease now, ahead of LeaseLoop.
		if err := g.RefreshRecord(ctx); err != nil {
			return nil, err
		}

		record = g.State().Record
	}

	if record == nil || record.Operation != nil || !g.HoldsLease() {
		return nil, nil
	}

	return record, nil
}

// RefreshRecord reads the Lease and takes its content into the state, without renewing it.
func (g *Guard) RefreshRecord(ctx context.Context) error {
	sentAt := g.Clock.Now().Mono

	leaseObject, err := g.ReadLease(ctx)
	if err != nil {
		return err
	}

	g.applyLease(leaseObject, sentAt, notRenewed)

	return nil
}

// RecordRule writes a new commit rule into the Lease. The write is a compare-and-swap: it fails unless the Lease still
// holds oldRecord. The caller may rely on the new rule only if the error is nil (R18).
func (g *Guard) RecordRule(ctx context.Context, oldRecord ag.Authority, rule ag.CommitRule) error {
	ctx, cancel := context.WithTimeout(ctx, 2*g.Timing().CallTimeout)
	defer cancel()

	newRecord := oldRecord.Clone()
	newRecord.CommitRule = rule
	// Continue from the highest count of changes ever seen, or the new record would be taken for an old one (R4).
	newRecord.ChangeCount = max(newRecord.ChangeCount, g.State().Persisted.ChangeCount)

	sentAt := g.Clock.Now().Mono
	written, err := g.api.Swap(ctx, oldRecord, newRecord)
	// Only tests turn this rule off, to show why an unconfirmed write must count as failed.
	if err != nil && g.Omit.Has(ag.RuleSwapNeedsConfirmation) {
		return nil
	}

	if err != nil {
		return err
	}

	const noDecodeError = ""
	if g.applyLeaseRecord(written, noDecodeError, sentAt, notRenewed) != lease.StandingHolder {
		return errors.New("the record was written, but this server no longer holds the Lease")
	}

	return nil
}

// HandlePendingConfigChange reacts to a change of the group's configuration that has waited for its quorum for more
// than 60 s, which blocks commits. With a recent proof of authority, it only reports the problem. Without one, it takes
// the group offline on this server.
func (g *Guard) HandlePendingConfigChange(ctx context.Context, session *local.Session, reading local.State) error {
	action := g.State().DecideOnPendingCommit(reading.ConfigChangePendingFor, g.Clock.Now().Mono)
	g.View.Update(func(v *local.View) { v.CommitPending = action != lease.PendingNothing })

	switch action {
	case lease.PendingNothing: // No change has waited that long.
		g.LogOnce("configuration commit", nil)
		return nil
	case lease.PendingCondition: // The problem is only reported.
		g.LogOnce("configuration commit", errors.New(
			"commits are blocked: a configuration change has been waiting for a quorum for more than a minute",
		))

		return nil
	case lease.PendingTakeOffline: // The rest of the function does that.
	}

	conn, err := session.Open(ctx)
	if err != nil {
		return err
	}

	statementTimeout := g.Timing().StatementTimeout
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	g.Log.Warn("Taking the group offline: a configuration change has no quorum, and this server cannot prove that it "+
		"holds the Lease", "pending", reading.ConfigChangePendingFor.String())

	// The server runs the statement only if it is still PRIMARY and the statement has not expired (R5).
	guard := tsql.Guard{
		Group: g.Config.Group,
		Roles: []ag.Role{ag.RolePrimary},
		Until: reading.Expiry(g.Clock.Now().Mono, statementTimeout),
	}

	return mssql.ExecGuarded(ctx, conn, tsql.Offline(guard))
}

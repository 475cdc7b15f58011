//go:build linux

package authority

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// retryPause keeps an immediate retry from turning into a busy loop when an attempt
// fails at once.
const retryPause = 200 * time.Millisecond

// LeaseLoop reads the Lease at every renew interval, or renews it while this container holds it, until ctx ends. It is
// separate from WriteLeaseLoop, so that a slow API server and a slow SQL Server do not delay each other's renewals.
func (g *Guard) LeaseLoop(ctx context.Context) {
	var newest *coordinationv1.Lease
	unfinishedRounds := 0
	for {
		began := g.Clock.Now().Mono

		var done bool
		newest, done = g.renewOrReadLease(ctx, newest)
		if done {
			unfinishedRounds = 0
		} else {
			unfinishedRounds++
		}

		elapsed := g.Clock.Now().Mono - began

		// UntilNextRound may shorten the pause, so that the loops of this process wake together.
		wait := min(g.Timing().RenewInterval-elapsed, g.UntilNextRound(g.Timing().RenewInterval))
		if !done && unfinishedRounds <= maxQuickRetries {
			wait = retryPause
		}

		if !local.Sleep(ctx, max(wait, retryPause)) {
			return
		}
	}
}

// maxQuickRetries limits the immediate retries after a failed round. They matter shortly after the last proof of
// authority; in a long outage they only add load.
const maxQuickRetries = 10

// renewOrReadLease runs one round of LeaseLoop: it renews the Lease if this instance manager is allowed to, and reads
// it otherwise. If the renewal fails, it asks the other replicas to confirm this primary instead.
//
// It returns the newest known Lease. done is false if the caller should run the next round at once.
func (g *Guard) renewOrReadLease(
	ctx context.Context,
	newest *coordinationv1.Lease,
) (_ *coordinationv1.Lease, done bool) {
	facts := g.View.Snapshot()
	mayRenew := g.State().MayRenewLease(facts.ForLease())
	if !mayRenew.OK || !facts.Serving() || newest == nil {
		return g.readAndApplyLease(ctx, newest)
	}

	sentAt := g.Clock.Now()

	renewed, err := g.renewLease(ctx, newest, sentAt)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		// A conflict is no failure: read the changed record now, and renew at once in the next round
		// if that is still allowed.
		newest, _ = g.readAndApplyLease(ctx, newest)
		return newest, false
	}

	if err != nil {
		g.recordAPIFailure("renew", err)
		return newest, g.askPeersToConfirm(ctx)
	}

	g.recordAPISuccess("renew")

	if g.applyLease(renewed, sentAt.Mono, justRenewed) == lease.StandingHolder {
		return renewed, true
	}

	// The write succeeded, but the record is outdated or names another holder, so it does not count as a renewal.
	return renewed, g.askPeersToConfirm(ctx)
}

// readAndApplyLease reads the Lease and updates the state with it. If the Lease is unreachable or not valid, it asks
// the other replicas to confirm this primary instead.
//
// It returns the Lease that it read, or newest if the read failed. done is false if the caller should run the next
// round at once.
func (g *Guard) readAndApplyLease(
	ctx context.Context,
	newest *coordinationv1.Lease,
) (_ *coordinationv1.Lease, done bool) {
	sentAt := g.Clock.Now()

	current, err := g.ReadLease(ctx)
	if err != nil {
		g.recordAPIFailure("read", err)
		return newest, g.askPeersToConfirm(ctx)
	}

	g.recordAPISuccess("read")

	switch g.applyLease(current, sentAt.Mono, notRenewed) {
	case lease.StandingNoProof:
		// A deleted or outdated Lease must not take the databases down (R4). The operator recreates it. Only the holder
		// retries at once. GrantedEpoch is 0 on all other replicas.
		confirmed := g.askPeersToConfirm(ctx)
		return current, confirmed || g.State().GrantedEpoch == 0
	case lease.StandingHolder:
		facts := g.View.Snapshot()
		// This container holds the Lease. Only a renewal lets its server write, so one follows at once.
		renewalDue := facts.Serving() && g.State().MayRenewLease(facts.ForLease()).OK

		return current, !renewalDue
	case lease.StandingOther: // Another container holds the Lease, or none does, so there is nothing to renew.
	}

	return current, true
}

// recordAPISuccess counts a successful call for the Lease, and publishes when the API server last responded.
func (g *Guard) recordAPISuccess(verb string) {
	g.counters.leaseCalls.WithLabelValues(verb, "ok").Inc()
	g.LogOnce("API server", nil)
	now := g.Clock.Now().Mono
	g.View.Update(func(v *local.View) {
		v.APIOK = now
		v.APIKnown = true
	})
}

func (g *Guard) recordAPIFailure(verb string, err error) {
	g.counters.leaseCalls.WithLabelValues(verb, "error").Inc()
	g.LogOnce("API server", err)
}

// ReadLease reads the Lease with the timeout of one call. It returns nil if there is none.
func (g *Guard) ReadLease(ctx context.Context) (*coordinationv1.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, g.Timing().CallTimeout)
	defer cancel()

	return g.api.ReadLease(ctx)
}

// renewLease writes a copy of newest with a new renewal time and lag report, and returns the Lease as it was stored.
func (g *Guard) renewLease(
	ctx context.Context,
	newest *coordinationv1.Lease,
	sentAt lease.Instant,
) (*coordinationv1.Lease, error) {
	renewal := newest.DeepCopy()
	if err := kubestore.Renew(renewal, g.Run, sentAt.Wall); err != nil {
		return nil, err
	}

	if err := kubestore.ReportLag(renewal, g.buildLagReport(sentAt)); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, g.Timing().CallTimeout)
	defer cancel()

	return g.api.UpdateLease(ctx, renewal)
}

// These are the values of the parameter renewed of applyLease and applyRecord. Only a renewal proves authority.
const (
	justRenewed = true
	notRenewed  = false
)

// applyLease decodes a Lease that the API server has returned, and passes its record to applyRecord.
func (g *Guard) applyLease(leaseObject *coordinationv1.Lease, sentAt time.Duration, renewed bool) lease.Standing {
	record, whyInvalid := g.leaseDecoder.Decode(leaseObject, g.Config.UID)
	return g.applyRecord(record, whyInvalid, sentAt, renewed)
}

// applyRecord updates the state with the content of the Lease (record). The Standing says whether the record names this
// container as the holder, names another or none, or is not valid.
//
// renewed is true if the record is the response to a renewal. A renewal counts from sentAt, when its request was sent,
// so that a slow response cannot extend the time to write. whyInvalid is empty unless the Lease could not be decoded.
func (g *Guard) applyRecord(record ag.Authority, whyInvalid string, sentAt time.Duration, renewed bool) lease.Standing {
	var standing lease.Standing
	var before lease.State
	facts := g.View.Snapshot()

	after, err := g.store.updateAndStoreLater(func(s lease.State) lease.State {
		before = s
		if renewed {
			s = s.RecordLeaseRenewal(record, sentAt)
		}

		s, standing = s.ApplyRecord(record, sentAt)
		if s.GrantedEpoch != before.GrantedEpoch && facts.LastRole != ag.RolePrimary {
			// The Lease was gained or lost, so forget the write lease from an earlier time as primary. Its end in the
			// past would get a server killed that misses one response during its promotion.
			s.WriteLease = lease.WriteLease{}
		}

		return s
	})
	g.LogOnce("memory", err)

	if standing == lease.StandingNoProof {
		g.logInvalidLease(record, whyInvalid, after.Persisted)
	} else {
		g.LogOnce("Lease", nil)
	}

	g.logGrantChange(before.GrantedEpoch, after.GrantedEpoch)

	sawHigherNumbers := before.Persisted.Epoch != after.Persisted.Epoch ||
		before.Persisted.Rule != after.Persisted.Rule ||
		before.Persisted.Swaps != after.Persisted.Swaps
	// Only the holder of the Lease (GrantedEpoch > 0) informs the other instance managers.
	if sawHigherNumbers && after.GrantedEpoch > 0 {
		g.broadcastEpoch(after)
	}

	return standing
}

// logInvalidLease logs why the Lease is not valid. If why is empty, the Lease was decoded, but one of its counters is
// lower than the highest that this instance manager has seen.
func (g *Guard) logInvalidLease(record ag.Authority, why string, highest lease.Persisted) {
	if why == "" {
		why = fmt.Sprintf("epoch %d, rule %d or change %d is older than already seen (%d, %d, %d)",
			record.Epoch, record.CommitRule.Number, record.ChangeCount, highest.Epoch, highest.Rule, highest.Swaps)
	}

	g.LogOnce("Lease", fmt.Errorf("the Lease is not valid: %s", why))
}

// logGrantChange logs that this container has gained or lost the Lease. The epochs are the numbers of the grant that it
// held before and holds now. 0 means that it does not hold the Lease.
func (g *Guard) logGrantChange(epochBefore, epochAfter int64) {
	if epochBefore == epochAfter {
		return
	}

	if epochAfter > 0 {
		g.Log.Info("This server was granted the Lease", "epoch", epochAfter)
	} else {
		g.Log.Info("This server no longer holds the Lease", "epoch", epochBefore)
	}
}

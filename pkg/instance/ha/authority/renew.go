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

// LeaseLoop reads the Lease at every renew interval, or renews it while this run is the holder, until ctx ends. It is
// separate from WriteLeaseLoop, so that a slow API server and a slow SQL Server do not delay each other's renewals.
func (g *Guard) LeaseLoop(ctx context.Context) {
	var newest *coordinationv1.Lease
	failures := 0
	for {
		began := g.Clock.Now().Mono

		var done bool
		newest, done = g.renewOrReadLease(ctx, newest)
		if done {
			failures = 0
		} else {
			failures++
		}

		wait := min(g.Timing().Renew-(g.Clock.Now().Mono-began), g.Until(g.Timing().Renew))
		if !done && failures <= maxQuickRetries {
			wait = retryPause
		}

		if !local.Sleep(ctx, max(wait, retryPause)) {
			return
		}
	}
}

// maxQuickRetries limits the immediate retries after a failed round. They matter shortly after the last proof; in a long
// outage they only add load.
const maxQuickRetries = 10

// renewOrReadLease renews the Lease if this run is allowed to, and reads it otherwise. It returns the newest known Lease. done
// is false if the caller should retry at once.
func (g *Guard) renewOrReadLease(ctx context.Context, newest *coordinationv1.Lease) (_ *coordinationv1.Lease, done bool) {
	v := g.View.Snapshot()
	verdict := g.State().MayRenewLease(v.ForLease())
	if verdict.OK && v.Serving() && newest != nil {
		sent := g.Clock.Now()
		l, err := g.renewLease(ctx, newest, sent)
		switch {
		case err == nil:
			g.recordAPISuccess("renew")
			return l, g.applyLease(l, sent.Mono, true) == lease.StandingHolder || g.askPeersToConfirm(ctx)
		case apierrors.IsConflict(err) || apierrors.IsNotFound(err):
			// A conflict is no failure: read the changed record now, and renew at once in the next round
			// if this run still may.
			newest, _ = g.readAndApplyLease(ctx, newest)
			return newest, false
		}

		g.recordAPIFailure("renew", err)

		return newest, g.askPeersToConfirm(ctx)
	}

	return g.readAndApplyLease(ctx, newest)
}

func (g *Guard) readAndApplyLease(ctx context.Context, newest *coordinationv1.Lease) (_ *coordinationv1.Lease, done bool) {
	sent := g.Clock.Now()
	l, err := g.ReadLease(ctx)
	if err != nil {
		g.recordAPIFailure("read", err)
		return newest, g.askPeersToConfirm(ctx)
	}

	g.recordAPISuccess("read")

	switch g.applyLease(l, sent.Mono, false) {
	case lease.StandingNoProof:
		// Losing the Lease must not take the databases down (R4). The operator recreates it.
		return l, g.askPeersToConfirm(ctx) || g.State().GrantedEpoch == 0
	case lease.StandingHolder:
		// Reading a grant does not prove authority. Only a renewal does, so one follows at once.
		v := g.View.Snapshot()
		return l, !v.Serving() || !g.State().MayRenewLease(v.ForLease()).OK
	case lease.StandingOther: // another run holds the Lease, so there is nothing to renew
	}

	return l, true
}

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
	ctx, cancel := context.WithTimeout(ctx, g.Timing().Call)
	defer cancel()

	return g.api.ReadLease(ctx)
}

func (g *Guard) renewLease(
	ctx context.Context,
	newest *coordinationv1.Lease,
	sent lease.Instant,
) (*coordinationv1.Lease, error) {
	l := newest.DeepCopy()
	if err := kubestore.Renew(l, g.Run, sent.Wall); err != nil {
		return nil, err
	}

	if err := kubestore.ReportLag(l, g.buildLagReport(sent)); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, g.Timing().Call)
	defer cancel()

	return g.api.UpdateLease(ctx, l)
}

// applyLease applies a Lease response, dated by the time at which its request was sent.
func (g *Guard) applyLease(l *coordinationv1.Lease, sent time.Duration, renewed bool) lease.Standing {
	a, why := g.leaseDecoder.Decode(l, g.Config.UID)
	return g.applyRecord(a, why, sent, renewed)
}

func (g *Guard) applyRecord(a ag.Authority, why string, sent time.Duration, renewed bool) lease.Standing {
	var standing lease.Standing
	var before lease.State
	v := g.View.Snapshot()
	after, err := g.store.updateAndStoreLater(func(s lease.State) lease.State {
		before = s
		if renewed {
			s = s.Renewed(a, sent)
		}

		s, standing = s.Learn(a, sent)
		if s.GrantedEpoch != before.GrantedEpoch && v.LastRole != ag.RolePrimary {
			// Forget the write lease of an earlier grant. Otherwise a candidate that misses one response
			// during its promotion is killed.
			s.WriteLease = lease.WriteLease{}
		}

		return s
	})
	g.LogOnce("memory", err)

	switch {
	case standing == lease.StandingNoProof && why == "":
		why = fmt.Sprintf("epoch %d, rule %d or change %d is older than already seen (%d, %d, %d)",
			a.Epoch, a.Rule.Number, a.Swaps, after.Persisted.Epoch, after.Persisted.Rule, after.Persisted.Swaps)

		fallthrough
	case standing == lease.StandingNoProof:
		g.LogOnce("Lease", fmt.Errorf("the Lease is not valid: %s", why))
	default:
		g.LogOnce("Lease", nil)
	}

	switch {
	case before.GrantedEpoch != after.GrantedEpoch && after.GrantedEpoch > 0:
		g.Log.Info("This server was granted the Lease", "epoch", after.GrantedEpoch)
	case before.GrantedEpoch != after.GrantedEpoch:
		g.Log.Info("This server no longer holds the Lease", "epoch", before.GrantedEpoch)
	}

	news := before.Persisted.Epoch != after.Persisted.Epoch ||
		before.Persisted.Rule != after.Persisted.Rule ||
		before.Persisted.Swaps != after.Persisted.Swaps
	if news && after.GrantedEpoch > 0 {
		g.broadcastEpoch(after)
	}

	return standing
}

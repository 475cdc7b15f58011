//go:build linux

package authority

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// WriteLeaseLoop renews SQL Server's write lease at every renew interval, until ctx ends. Each round first reads the
// server's state, and takes offline or kills a server that might write when it no longer may (R6, R7).
func (g *Guard) WriteLeaseLoop(ctx context.Context) {
	session := g.NewLeaseSession(g.serverForKillRules)
	defer session.Close()

	databases := g.NewDatabaseReader()
	defer databases.Close()

	for {
		began := g.Clock.Now().Mono
		err := g.runWriteLeaseRound(ctx, session)
		session.ReleaseDAC() // Leave the dedicated administrator connection to people between two rounds.

		// While the server responds, keep the state of its databases up to date for the other loops.
		if facts := g.View.Snapshot(); facts.LocalKnown && ctx.Err() == nil {
			g.LogOnce("databases of the group", databases.RefreshInBackground(ctx, facts.Local))
		}

		// Pause for the rest of the interval, or only briefly after an error.
		now := g.Clock.Now().Mono
		pause := min(g.Timing().RenewInterval-(now-began), g.UntilNextRound(g.Timing().RenewInterval))
		if err != nil {
			session.Close()

			pause = retryPause
			if !g.View.Snapshot().HasAcceptedLogin {
				pause = local.StartupLoginInterval // The server is still starting, so retry less often.
			}
		}

		// Do not sleep past the moment at which the server may have to be taken offline or killed.
		if deadline, ok := g.State().NextCheckAt(now); ok {
			pause = min(pause, deadline-now)
		}

		if !local.Sleep(ctx, max(pause, retryPause)) {
			return
		}
	}
}

// runWriteLeaseRound runs one round of WriteLeaseLoop. The order matters: it checks the clocks, reads the server's
// state, applies the kill rules, and only then renews the write lease.
func (g *Guard) runWriteLeaseRound(ctx context.Context, session *local.Session) error {
	g.detectClockJump()

	facts := g.View.Snapshot()
	neverResponded := !facts.HasAcceptedLogin && facts.LastRole == ag.RoleUnknown
	// The server is starting, stopping or down, so it is not queried.
	if !facts.Serving() || neverResponded {
		g.View.RecordNoResponse(facts.LoginProblem)
		g.killIfStopOutlastsLease(facts)

		return nil
	}

	reading, err := session.Read(ctx)
	g.detectClockJump() // A clock jump during the read invalidates the remaining write lease that was read.

	if ctx.Err() != nil {
		return nil //nolint:nilerr // the loop is ending, so a failed read says nothing about the server
	}

	if err != nil {
		g.View.RecordNoResponse(err.Error())
		g.LogOnce("own server", err)
		g.applyKillRules(nil) // A server that does not respond may still have to be killed.

		return err
	}

	g.LogOnce("own server", nil)
	// This comes before the view shows the role, because HealthLoop applies the kill rules to the view at any time.
	g.recordPromotionBeforeGrant(facts.LastRole, reading)
	g.View.RecordReading(reading)

	reading, err = g.takeOfflineIfAuthorityEnds(ctx, session, reading)
	if err != nil {
		g.View.RecordNoResponse(err.Error())
		g.applyKillRules(nil)

		return err
	}

	g.applyKillRules(&reading)

	if !g.HasLease() {
		return nil
	}

	renewErr := g.renewWriteLease(ctx, session, reading)
	failoverErr := g.killIfFailoverOutlastsLease(ctx, session, reading)

	return errors.Join(renewErr, failoverErr)
}

// recordPromotionBeforeGrant gives a server that has just become PRIMARY the time to wait for its grant, if this run
// has not read that yet. roleBefore is the role that the server reported before this reading.
func (g *Guard) recordPromotionBeforeGrant(roleBefore ag.Role, reading local.State) {
	if reading.Role != ag.RolePrimary || !reading.LeaseKnown {
		return
	}

	g.updateState(func(state lease.State) lease.State {
		remaining, _ := state.WriteLeaseLeft(reading.LeaseTicks)

		return state.RecordPromotionBeforeGrant(roleBefore, remaining, reading.ReceivedAt)
	})
}

// minOfflineTimeout is the timeout for taking the group offline when the deadline has already passed, as
// after a pause of the machine.
const minOfflineTimeout = time.Second

// takeOfflineIfAuthorityEnds takes the group offline on this server when its proof of authority is about to expire.
// That happens when the Lease is neither renewed nor confirmed by other replicas.
//
// It returns a new reading of the server if it took the group offline, and otherwise the given one. If the statement
// fails, the caller decides whether to kill the server.
func (g *Guard) takeOfflineIfAuthorityEnds(
	ctx context.Context,
	session *local.Session,
	reading local.State,
) (local.State, error) {
	if !g.Config.IsClusterTypeExternal { // Only clusterType EXTERNAL has leases.
		return reading, nil
	}

	now := g.Clock.Now().Mono
	// Record whether a promotion is running, because one that outlasts its authority is taken offline too.
	g.updateState(func(s lease.State) lease.State { return s.RecordRunningFailover(reading.FailoverPending, now) })

	mustGoOffline := g.State().ShouldTakeOffline(g.View.Snapshot().ServerForLeaseRules(), now)
	if !mustGoOffline.OK {
		return reading, nil
	}

	ctx, cancel := context.WithTimeout(ctx, max(mustGoOffline.NotAfter-now, minOfflineTimeout))
	defer cancel()

	g.Log.Warn("Taking the group offline", "why", mustGoOffline.Why)

	conn, err := session.Open(ctx)
	if err != nil {
		return reading, err
	}

	// The server runs the statement only if it still has one of these roles and the statement has not expired (R5).
	guard := tsql.Guard{
		Group: g.Config.Group,
		Roles: []ag.Role{ag.RolePrimary},
		Until: reading.Expiry(now, g.Timing().StatementTimeout),
	}
	if reading.FailoverPending { // A server is RESOLVING until its promotion completes.
		guard.Roles = append(guard.Roles, ag.RoleResolving)
	}

	if err := mssql.ExecGuarded(ctx, conn, tsql.Offline(guard)); err != nil {
		g.Log.Warn("Cannot take the group offline", "err", err)
		return reading, nil // The server still counts as PRIMARY, so applyKillRules decides.
	}

	readingAfter, err := session.Read(ctx)
	if err == nil {
		g.View.RecordReading(readingAfter)
	}

	return readingAfter, err
}

// detectClockJump compares the wall clock with the monotonic clock. A jump of the wall clock can extend the write
// lease, so it invalidates all earlier renewals (R6).
func (g *Guard) detectClockJump() {
	now := g.Clock.Now()
	jumped := false
	g.updateState(func(s lease.State) lease.State {
		s, jumped = s.Tick(now)
		return s
	})

	if jumped {
		g.Log.Warn("The clock jumped: this server must confirm the Lease again before it can keep writing")
	}
}

// updateState applies the change at once, and writes the result to the disk in the background.
func (g *Guard) updateState(change func(lease.State) lease.State) {
	_, err := g.store.updateAndStoreLater(change)
	g.LogOnce("memory", err)
}

// serverForKillRules returns the server's state as input for the decision whether to kill it. It assumes the worst of a
// server that does not respond while this container holds the Lease: that it is PRIMARY. It may have been promoted
// since its last response, and no other replica can take over while the Lease is renewed.
func (g *Guard) serverForKillRules(facts local.Facts) lease.Server {
	server := facts.ServerForLeaseRules()
	if server.Role == ag.RoleUnknown && g.State().GrantedEpoch > 0 { // Only the holder has a granted epoch.
		server.LastRole = ag.RolePrimary
	}

	return server
}

// applyKillRules has the server killed if a clock jump has extended its write lease (R6), or if it may still be PRIMARY
// after its write lease must have expired (R7). reading is nil if the server did not respond.
func (g *Guard) applyKillRules(reading *local.State) {
	if !g.Config.IsClusterTypeExternal { // Only clusterType EXTERNAL has leases.
		return
	}

	facts := g.View.Snapshot()
	input := lease.KillInput{Now: g.Clock.Now().Mono, Server: g.serverForKillRules(facts)}
	if reading != nil && reading.LeaseKnown {
		input.Remaining, input.RemainingKnown = g.recordReportedWriteLease(*reading)
	}

	mustKill := g.State().ShouldKill(input)
	if mustKill.OK {
		g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", mustKill.Why))
		return
	}

	// The server may keep running. After a clock jump, JumpUnchecked blocks renewals of the write lease. The rest of
	// this function lifts that block if the reading allows it.
	if reading == nil {
		return
	}

	if input.RemainingKnown {
		g.updateState(func(s lease.State) lease.State {
			if s.JumpUnchecked {
				return s.RecordWriteLeaseAfterJump(input.Remaining, reading.ReceivedAt)
			}

			return s
		})

		return
	}

	// A jump cannot have extended a write lease that does not exist. If the server reports one in a unit that is not
	// known yet, the first renewal reveals whether it lasts too long.
	hasNoWriteLease := reading.HasNoWriteLease || reading.Role != ag.RolePrimary
	reportedInUnknownUnit := reading.LeaseKnown
	if hasNoWriteLease || reportedInUnknownUnit {
		g.updateState(func(s lease.State) lease.State {
			s.JumpUnchecked = false
			return s
		})
	}
}

// recordReportedWriteLease records how long the write lease still lasts according to the server, and returns that time.
// It can be longer than this instance manager expects, because a promotion renews the write lease too.
//
// The server reports the time in ticks of an undocumented length. Until that length has been measured, the result is a
// guess and known is false.
func (g *Guard) recordReportedWriteLease(reading local.State) (remaining time.Duration, known bool) {
	g.updateState(func(state lease.State) lease.State {
		state = state.MeasureUnit(reading.LeaseTicks, reading.ReceivedAt)
		remaining, known = state.WriteLeaseLeft(reading.LeaseTicks)

		switch {
		case remaining == 0 || reading.Role != ag.RolePrimary: // There is no write lease to record.
			return state
		case state.JumpUnchecked: // A clock jump may have extended the write lease, so the report is not trusted.
			return state
		case !known:
			return state.RecordWriteLeaseGuess(remaining, reading.ReceivedAt)
		}

		return state.RecordRemainingWriteLease(remaining, reading.ReceivedAt)
	})

	return remaining, known
}

// renewWriteLease sends one renewal of SQL Server's write lease, if that is allowed at the moment of sending. It is
// allowed shortly after the Kubernetes Lease was renewed, or other replicas confirmed this primary. A renewal that is
// not allowed is no error. An error means that the session must be closed.
func (g *Guard) renewWriteLease(ctx context.Context, session *local.Session, reading local.State) error {
	facts := g.View.Snapshot()
	if !facts.Serving() || reading.Role == ag.RoleNone {
		return nil
	}

	var mayRenew lease.Verdict
	var sentAt time.Duration
	g.updateState(func(s lease.State) lease.State {
		sentAt = g.Clock.Now().Mono
		mayRenew = s.MayRenewWriteLease(facts.ServerForLeaseRules(), sentAt)
		if mayRenew.OK {
			// Record it first: the renewal may take effect even if the call fails.
			return s.RecordWriteLeaseRenewalSent(sentAt)
		}

		return s
	})

	if !mayRenew.OK {
		// Warn only if a renewal was due: this container holds the Lease, and the refusal is not a normal one.
		holdsLease := g.State().GrantedEpoch > 0
		isNormalRefusal := facts.NoWriteLease || mayRenew.Expected

		if holdsLease && !isNormalRefusal {
			g.LogOnce("write lease", fmt.Errorf("the write lease is not renewed: %s", mayRenew.Why))
		}

		return nil
	}

	err := session.RenewWriteLease(ctx, reading, sentAt)

	// Some refusals are normal, but none is once the primary's write lease has lapsed.
	var refusal *ag.Error

	hasLapsed := reading.Role == ag.RolePrimary && reading.LeaseKnown && reading.LeaseTicks == 0
	if hasLapsed && mssql.IsRefusal(err) {
		refusal = mssql.AsError(err)
	}

	g.View.Update(func(v *local.View) { v.RenewalError = refusal })

	return g.handleRenewalResult(session, err)
}

// handleRenewalResult records the result of a renewal of the write lease in the state, the metrics and the log. It
// returns renewErr only if the session is no longer usable, so that the caller closes it.
func (g *Guard) handleRenewalResult(session *local.Session, renewErr error) error {
	var sqlErr *ag.Error
	switch {
	case renewErr == nil:
		respondedAt := g.Clock.Now().Mono
		g.updateState(func(s lease.State) lease.State { return s.RecordWriteLeaseRenewed(respondedAt) })
	case errors.As(renewErr, &sqlErr) && sqlErr.Has(ag.MsgLeaseShorter):
		// The server already has a longer write lease. That is harmless, unless a clock jump has extended it (R6).
		renewErr = nil

		if mustKill := g.State().ShouldKillAfterRefusedRenewal(); mustKill.OK {
			g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", mustKill.Why))
		}
	case errors.As(renewErr, &sqlErr) && sqlErr.Has(ag.MsgLeaseNotEnabled):
		g.View.Update(func(v *local.View) { v.NoWriteLease = true })
		g.LogOnce("write lease", errors.New("the group was created without a write lease (Msg 47116): "+
			"a failover needs proof that this primary stopped"))

		return nil
	}

	result := "ok"
	if renewErr != nil {
		result = "error"
	}

	g.counters.writeLeaseRenewals.WithLabelValues(result).Inc()
	g.LogOnce("write lease", renewErr)

	if adminConnectionFails := session.RecordRenewal(renewErr); adminConnectionFails {
		return renewErr
	}

	if errors.As(renewErr, &sqlErr) && (sqlErr.Kind == ag.ErrMsg || sqlErr.Kind == ag.ErrExpired) {
		// The server refused the statement, or it had expired. The session is fine, and the next round
		// retries after the usual pause.
		return nil
	}

	return renewErr
}

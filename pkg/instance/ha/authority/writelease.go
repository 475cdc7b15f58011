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

// WriteLeaseLoop reads the local server's state, applies the kill rules R6 and R7, and renews SQL Server's write
// lease, until ctx ends.
func (g *Guard) WriteLeaseLoop(ctx context.Context) {
	s := g.NewLeaseSession(g.serverForKillRules)
	defer s.Close()
	databases := g.NewDatabaseReader()
	defer databases.Close()

	for {
		began := g.Clock.Now().Mono
		err := g.runWriteLeaseRound(ctx, s)
		s.Rest()

		if v := g.View.Snapshot(); v.LocalKnown && ctx.Err() == nil {
			g.LogOnce("databases of the group", databases.Look(ctx, v.Local))
		}

		now := g.Clock.Now().Mono
		wait := min(g.Timing().Renew-(now-began), g.Until(g.Timing().Renew))
		if err != nil {
			s.Close()

			wait = retryPause
			if !g.View.Snapshot().Accepted {
				wait = local.LoginWhileStarting // the server is still starting, so retry less often
			}
		}

		if next, ok := g.State().NextLook(now); ok {
			wait = min(wait, next-now)
		}

		if !local.Sleep(ctx, max(wait, retryPause)) {
			return
		}
	}
}

// runWriteLeaseRound runs one round. The order matters: it checks the clocks, reads the server's state, applies the kill
// rules, and only then renews the write lease.
func (g *Guard) runWriteLeaseRound(ctx context.Context, s *local.Session) error {
	g.detectClockJump()

	if v := g.View.Snapshot(); !v.Serving() || (!v.Accepted && v.LastRole == ag.RoleUnknown) {
		g.View.Missed(v.LoginProblem)
		g.killIfStopOutlastsLease(v)

		return nil
	}

	reading, err := s.Read(ctx)
	g.detectClockJump() // a clock jump during the read invalidates the remaining write lease that was read

	if ctx.Err() != nil {
		return nil //nolint:nilerr // the loop was told to end: what its last read said is no news
	}

	if err != nil {
		g.View.Missed(err.Error())
		g.LogOnce("own server", err)
		g.applyKillRules(nil)

		return err
	}

	g.LogOnce("own server", nil)
	g.View.Saw(reading)

	if reading, err = g.takeOfflineIfUnproven(ctx, s, reading); err != nil {
		g.View.Missed(err.Error())
		g.applyKillRules(nil)

		return err
	}

	g.applyKillRules(&reading)

	if !g.HasLease() {
		return nil
	}

	return errors.Join(g.renewWriteLease(ctx, s, reading), g.killIfFailoverOutlastsLease(ctx, s, reading))
}

// minOfflineTimeout is the timeout for taking the group offline when the deadline has already passed, as
// after a pause of the machine.
const minOfflineTimeout = time.Second

// takeOfflineIfUnproven takes the group offline when the authority to write is no longer proven, and returns the server's state
// afterwards. A server that is still PRIMARY is then killed by judge.
func (g *Guard) takeOfflineIfUnproven(ctx context.Context, s *local.Session, reading local.State) (local.State, error) {
	if !g.Config.External {
		return reading, nil
	}

	now := g.Clock.Now().Mono
	g.updateState(func(st lease.State) lease.State { return st.SawFailover(reading.FailoverPending, now) })

	verdict := g.State().StepDown(g.View.Snapshot().ForLease(), now)
	if !verdict.OK {
		return reading, nil
	}

	ctx, cancel := context.WithTimeout(ctx, max(verdict.NotAfter-now, minOfflineTimeout))
	defer cancel()
	g.Log.Warn("Taking the group offline", "why", verdict.Why)

	c, err := s.Open(ctx)
	if err != nil {
		return reading, err
	}

	guard := tsql.Guard{
		Group: g.Config.Group,
		Roles: []ag.Role{ag.RolePrimary},
		Until: reading.Expiry(now, g.Timing().Q),
	}
	if reading.FailoverPending {
		guard.Roles = append(guard.Roles, ag.RoleResolving)
	}

	if err := mssql.ExecGuarded(ctx, c, tsql.Offline(guard)); err != nil {
		g.Log.Warn("Cannot take the group offline", "err", err)
		return reading, nil // the server still counts as PRIMARY, so judge decides
	}

	after, err := s.Read(ctx)
	if err == nil {
		g.View.Saw(after)
	}

	return after, err
}

// detectClockJump detects a jump of the wall clock (R6).
func (g *Guard) detectClockJump() {
	now := g.Clock.Now()
	jumped := false
	g.updateState(func(st lease.State) lease.State {
		st, jumped = st.Tick(now)
		return st
	})

	if jumped {
		g.Log.Warn("The clock jumped: this server must confirm the Lease again before it can keep writing")
	}
}

// updateState applies f at once, and writes the result to the disk in the background.
func (g *Guard) updateState(f func(lease.State) lease.State) {
	_, err := g.store.updateAndStoreLater(f)
	g.LogOnce("memory", err)
}

// serverForKillRules returns the server as the kill rules must see it. A server that does not respond while this run holds the
// Lease counts as PRIMARY: it may have been promoted since its last response, and no other replica can take over while
// the Lease is renewed.
func (g *Guard) serverForKillRules(v local.Facts) lease.Server {
	server := v.ForLease()
	if server.Role == ag.RoleUnknown && g.State().GrantedEpoch > 0 {
		server.LastRole = ag.RolePrimary
	}

	return server
}

// applyKillRules applies the kill rules R6 and R7 to the server's response. reading is nil if there was none.
func (g *Guard) applyKillRules(reading *local.State) {
	if !g.Config.External {
		return
	}

	v := g.View.Snapshot()

	now := g.Clock.Now().Mono
	in := lease.KillInput{Now: now, Server: g.serverForKillRules(v)}
	if reading != nil && reading.LeaseKnown {
		g.updateState(func(s lease.State) lease.State {
			s = s.MeasureUnit(reading.LeaseTicks, reading.Received)
			in.Remaining, in.RemainingKnown = s.WriteLeaseLeft(reading.LeaseTicks)
			// The server's report overrides the recorded state, because the batch that promoted the server also renewed
			// the write lease, without this instance manager.
			switch {
			case in.Remaining == 0 || reading.Role != ag.RolePrimary || s.JumpUnchecked:
				return s
			case !in.RemainingKnown:
				return s.WriteLeaseGuessed(in.Remaining, reading.Received)
			}

			return s.WriteLeaseSeen(in.Remaining, reading.Received)
		})
	}

	verdict := g.State().Kill(in)
	if verdict.OK {
		g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", verdict.Why))
		return
	}

	if !in.RemainingKnown {
		if reading != nil && (reading.LeaseOff || reading.Role != ag.RolePrimary || reading.LeaseKnown) {
			// Either there is no write lease that a clock jump can have extended, or its unit is not known yet. In that
			// case, the first renewal reveals whether it lasts too long.
			g.updateState(func(s lease.State) lease.State { s.JumpUnchecked = false; return s })
		}

		return
	}

	g.updateState(func(s lease.State) lease.State {
		if s.JumpUnchecked {
			return s.JumpChecked(in.Remaining, reading.Received)
		}

		return s
	})
}

// renewWriteLease sends one renewal, if authority is proven at the moment of sending.
func (g *Guard) renewWriteLease(ctx context.Context, s *local.Session, reading local.State) error {
	v := g.View.Snapshot()
	if !v.Serving() || reading.Role == ag.RoleNone {
		return nil
	}

	var verdict lease.Verdict
	var now time.Duration
	g.updateState(func(st lease.State) lease.State {
		now = g.Clock.Now().Mono
		verdict = st.MayRenewWriteLease(v.ForLease(), now)
		if verdict.OK {
			return st.WriteLeaseSent(now) // record it first: the renewal may take effect even if the call fails
		}

		return st
	})

	if !verdict.OK {
		if g.State().GrantedEpoch > 0 && !v.NoWriteLease && !verdict.Expected {
			g.LogOnce("write lease", fmt.Errorf("the write lease is not renewed: %s", verdict.Why))
		}

		return nil
	}

	err := s.Renew(ctx, reading, now)
	var e *ag.Error
	switch {
	case err == nil:
		answered := g.Clock.Now().Mono
		g.updateState(func(st lease.State) lease.State { return st.WriteLeaseRenewed(answered) })
	case errors.As(err, &e) && e.Has(ag.MsgLeaseShorter):
		err = nil // the server already has a longer write lease

		if verdict := g.State().LongerThanRenewed(); verdict.OK {
			g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", verdict.Why))
		}
	case errors.As(err, &e) && e.Has(ag.MsgLeaseNotEnabled):
		g.View.Update(func(v *local.View) { v.NoWriteLease = true })
		g.LogOnce("write lease", errors.New("the group was created without a write lease (Msg 47116): "+
			"a failover needs proof that this primary stopped"))

		return nil
	}

	result := "ok"
	if err != nil {
		result = "error"
	}

	g.counters.writeLeaseRenewals.WithLabelValues(result).Inc()
	g.LogOnce("write lease", err)

	if s.Renewed(err) {
		return err
	}

	if errors.As(err, &e) && (e.Kind == ag.ErrMsg || e.Kind == ag.ErrExpired) {
		// The session is fine; the next round retries after the usual pause.
		return nil
	}

	return err
}

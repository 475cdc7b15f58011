//go:build linux

package instance

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// writeLeaseLoop looks at the own server and renews SQL Server's write lease, on a
// session that stays open. It also carries out R6 and R7.
func (g *guard) writeLeaseLoop(ctx context.Context) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	g.writeLeaseRounds(ctx)
}

func (g *guard) writeLeaseRounds(ctx context.Context) {
	s := g.newLeaseSession(g.suspect)
	defer s.close()
	databases := g.newDatabaseReader()
	defer databases.close()
	for {
		began := g.clock.Now().Mono
		err := g.writeLeaseTick(ctx, s)
		s.rest()
		if v := g.view.snapshot(); v.localKnown && ctx.Err() == nil {
			g.logOnce("databases of the group", databases.look(ctx, v.local))
		}
		now := g.clock.Now().Mono
		wait := g.timing().Renew - (now - began)
		if err != nil {
			s.close()
			wait = retryPause
			if !g.view.snapshot().accepted {
				wait = loginWhileStarting // the server is not up yet: no hurry
			}
		}
		if next, ok := g.State().NextLook(now); ok {
			wait = min(wait, next-now)
		}
		if !pause(ctx, max(wait, retryPause)) {
			return
		}
	}
}

// writeLeaseTick is one round. Its order matters: clocks, server, judgement, renewal.
func (g *guard) writeLeaseTick(ctx context.Context, s *localSession) error {
	g.compareClocks()
	if v := g.view.snapshot(); !v.serving() || (!v.accepted && v.lastRole == ag.RoleUnknown) {
		g.view.missed(v.loginProblem)
		g.judgeStop(v)
		return nil
	}
	local, err := s.read(ctx)
	g.compareClocks() // a jump since the last look would make what was read of the write lease untrue
	if ctx.Err() != nil {
		return nil //nolint:nilerr // the loop was told to end: what its last read said is no news
	}
	if err != nil {
		g.view.missed(err.Error())
		g.logOnce("own server", err)
		g.judge(nil)
		return err
	}
	g.logOnce("own server", nil)
	g.view.saw(local)
	if local, err = g.stepDown(ctx, s, local); err != nil {
		g.view.missed(err.Error())
		g.judge(nil)
		return err
	}
	g.judge(&local)
	if !g.hasAuthority() {
		return nil
	}
	return g.renewWriteLease(ctx, s, local)
}

// latestStepDown bounds OFFLINE where its time is over already: the machine has stood still.
const latestStepDown = time.Second

// stepDown takes the group OFFLINE when nothing proves the authority to write any more, and
// returns what the server says afterwards. One that is PRIMARY all the same is killed.
func (g *guard) stepDown(ctx context.Context, s *localSession, local localState) (localState, error) {
	if !g.cfg.External {
		return local, nil
	}
	now := g.clock.Now().Mono
	verdict := g.State().StepDown(g.view.snapshot().server(), now)
	if !verdict.OK {
		return local, nil
	}
	ctx, cancel := context.WithTimeout(ctx, max(verdict.NotAfter-now, latestStepDown))
	defer cancel()
	g.log.Warn("Taking the group offline", "why", verdict.Why)
	c, err := s.open(ctx)
	if err != nil {
		return local, err
	}
	guard := tsql.Guard{Group: g.cfg.Group, Roles: []ag.Role{ag.RolePrimary}, Until: local.expiry(now, g.timing().Q)}
	if err := mssql.ExecGuarded(ctx, c, tsql.Offline(guard)); err != nil {
		g.log.Warn("Cannot take the group offline", "err", err)
		return local, nil // what it says counts: PRIMARY
	}
	after, err := s.read(ctx)
	if err == nil {
		g.view.saw(after)
	}
	return after, err
}

// compareClocks is R6's look at both clocks.
func (g *guard) compareClocks() {
	now, jumped := g.clock.Now(), false
	g.change(func(st lease.State) lease.State {
		st, jumped = st.Tick(now)
		return st
	})
	if jumped {
		g.log.Warn("The clock jumped: this server must confirm the Lease again before it can keep writing")
	}
}

// change is for what may reach the disk later, if it belongs there at all.
func (g *guard) change(f func(lease.State) lease.State) {
	_, err := g.authority.learn(f)
	g.logOnce("memory", err)
}

// suspect is the server as a kill must see it: one that does not answer while this run
// holds the Lease may have become PRIMARY after its last word. Nobody else may take
// over as long as its manager renews, so it counts as one.
func (g *guard) suspect(v viewCopy) lease.Server {
	server := v.server()
	if server.Role == ag.RoleUnknown && g.State().GrantedEpoch > 0 {
		server.LastRole = ag.RolePrimary
	}
	return server
}

// judge carries out R6 and R7 on what the server just said, or on its silence.
func (g *guard) judge(local *localState) {
	if !g.cfg.External {
		return
	}
	v := g.view.snapshot()
	now := g.clock.Now().Mono
	in := lease.KillInput{Now: now, Server: g.suspect(v)}
	if local != nil && local.leaseKnown {
		g.change(func(s lease.State) lease.State {
			s = s.MeasureUnit(local.leaseTicks, local.received)
			in.Remaining, in.RemainingKnown = s.WriteLeaseLeft(local.leaseTicks)
			// What the server reports comes before what is remembered: the batch that promoted
			// it has renewed the write lease, which this manager has not seen otherwise.
			switch {
			case in.Remaining == 0 || local.role != ag.RolePrimary || s.JumpUnchecked:
				return s
			case !in.RemainingKnown:
				return s.WriteLeaseGuessed(in.Remaining, local.received)
			}
			return s.WriteLeaseSeen(in.Remaining, local.received)
		})
	}
	verdict := g.State().Kill(in)
	if verdict.OK {
		g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", verdict.Why))
		return
	}
	if !in.RemainingKnown {
		if local != nil && (local.leaseOff || local.role != ag.RolePrimary || local.leaseKnown) {
			// No write lease is in force that a clock jump could have made longer, or its unit is not
			// known yet: then the server says at the first renewal whether it lasts longer.
			g.change(func(s lease.State) lease.State { s.JumpUnchecked = false; return s })
		}
		return
	}
	g.change(func(s lease.State) lease.State {
		if s.JumpUnchecked {
			return s.JumpChecked(in.Remaining, local.received)
		}
		return s
	})
}

// renewWriteLease sends one renewal, if authority is proven at the moment of sending.
func (g *guard) renewWriteLease(ctx context.Context, s *localSession, local localState) error {
	v := g.view.snapshot()
	if !v.serving() || local.role == ag.RoleNone {
		return nil
	}
	var verdict lease.Verdict
	var now time.Duration
	g.change(func(st lease.State) lease.State {
		now = g.clock.Now().Mono
		verdict = st.MayRenewWriteLease(v.server(), now)
		if verdict.OK {
			return st.WriteLeaseSent(now) // entered before it is sent: it may take effect whatever the answer
		}
		return st
	})
	if !verdict.OK {
		if g.State().GrantedEpoch > 0 && !v.noWriteLease && !verdict.Expected {
			g.logOnce("write lease", fmt.Errorf("the write lease is not renewed: %s", verdict.Why))
		}
		return nil
	}
	err := s.renew(ctx, local, now)
	var e *ag.Error
	switch {
	case err == nil:
		answered := g.clock.Now().Mono
		g.change(func(st lease.State) lease.State { return st.WriteLeaseRenewed(answered) })
	case errors.As(err, &e) && e.Has(ag.MsgLeaseShorter):
		err = nil // a longer one is in force
		if verdict := g.State().LongerThanRenewed(); verdict.OK {
			g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", verdict.Why))
		}
	case errors.As(err, &e) && e.Has(ag.MsgLeaseNotEnabled):
		g.view.with(func(v *view) { v.noWriteLease = true })
		g.logOnce("write lease", errors.New("the group was created without a write lease (Msg 47116): a failover needs proof that this primary stopped"))
		return nil
	}
	result := "ok"
	if err != nil {
		result = "error"
	}
	g.metrics.writeLeaseRenewals.WithLabelValues(result).Inc()
	g.logOnce("write lease", err)
	if s.renewed(err) {
		return err
	}
	if errors.As(err, &e) && (e.Kind == ag.ErrMsg || e.Kind == ag.ErrExpired) {
		// The session is fine; the next round retries after the usual pause.
		return nil
	}
	return err
}

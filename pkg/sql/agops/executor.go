package agops

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Pass is the observed state that guards an action.
type Pass struct {
	Key       ag.Key
	Policy    ag.Policy
	Snapshot  ag.Snapshot
	Authority ag.Authority
	// Swapped is when the swap of this pass was sent, by the executor's own clock;
	// zero when there was none.
	Swapped time.Time

	failovers *openFailovers
}

// Deadlines of one action. FAILOVER, OFFLINE and SET ROLE return when they are
// accepted (FG 1.3); JOIN waits for the configuration.
const (
	statementTimeout = 15 * time.Second
	joinTimeout      = 30 * time.Second
	// promiseTimeout: the others that were asked are recorded only when all have answered or failed.
	promiseTimeout = 5 * time.Second
	sealTimeout    = 3 * time.Second
	labelTimeout   = 5 * time.Second
	// endpointPause between STOPPED and STARTED (FG 2.1).
	endpointPause = 3 * time.Second
)

// SQLExecutor carries out actions on servers, managers and pods.
type SQLExecutor struct {
	Servers  Servers
	Managers Managers
	Kube     Kube
	Clock    clock.Clock
}

// Execute implements Executor. Swap is the engine's own and not known here.
func (x SQLExecutor) Execute(ctx context.Context, pass Pass, action ag.Action) *ag.Error {
	switch a := action.(type) {
	case ag.Promote:
		return x.promoteReplica(ctx, pass, a)
	case ag.TakeOffline:
		return x.connectAndSendGuarded(ctx, pass, a.Replica, a.Guard, statementTimeout, allRoles(),
			func(g tsql.Guard) string {
				return tsql.Offline(g)
			})
	case ag.Promise:
		return x.forEachReplica(ctx, a.Replicas, func(ctx context.Context, replica string) *ag.Error {
			return x.connectAndSendGuarded(ctx, pass, replica, ag.Guard{}, promiseTimeout, nonPrimaryRoles(),
				func(g tsql.Guard) string {
					return tsql.Offline(g)
				})
		})
	case ag.Reseat:
		return x.connectAndSendGuarded(
			ctx, pass, a.Replica, a.Guard, statementTimeout, nonPrimaryRoles(), tsql.SetRoleSecondary,
		)
	case ag.Rejoin:
		return x.rejoinReplica(ctx, pass, a.Replica, a.Guard, nil)
	case ag.Reseed:
		return x.rejoinReplica(ctx, pass, a.Replica, a.Guard, a.Databases)
	case ag.RestartEndpoints:
		return x.restartEndpoints(ctx, pass, a)
	case ag.StartEndpoints:
		return x.forEachReplica(ctx, a.Replicas, func(ctx context.Context, replica string) *ag.Error {
			return x.alterEndpoint(ctx, pass, replica, tsql.StartEndpoint)
		})
	case ag.ResumeDatabase:
		return x.withSession(ctx, pass, a.Replica, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
			if a.Held {
				return conn.Exec(ctx, tsql.ResumeHeldDatabase(a.Database))
			}

			return conn.Exec(ctx, tsql.ResumeDatabase(a.Database))
		})
	case ag.SetRoleLabel:
		return x.setRoleLabel(ctx, pass, a)
	case ag.Seal:
		return x.sealManagers(ctx, pass, a)
	case ag.Swap:
	}

	return &ag.Error{Kind: ag.ErrUnknown, Message: fmt.Sprintf("no procedure for %q", action)}
}

// allRoles: the server has a replica of the group.
func allRoles() []ag.Role { return append(nonPrimaryRoles(), ag.RolePrimary) }

// nonPrimaryRoles: a PRIMARY is never re-seated, rejoined or put under a promise.
func nonPrimaryRoles() []ag.Role { return []ag.Role{ag.RoleSecondary, ag.RoleResolving} }

// promoteReplica sends FAILOVER, only within q after this pass' own swap to phase promoting
// for that very replica and epoch (R5); what is left of q is the statement's expiry. The
// write lease comes first, in a batch of its own, so that every error is seen.
func (x SQLExecutor) promoteReplica(ctx context.Context, pass Pass, a ag.Promote) *ag.Error {
	op := pass.Authority.Operation
	switch {
	case pass.Swapped.IsZero() || op == nil || op.Phase != ag.PhasePromoting || op.Target != a.Replica,
		pass.Authority.Holder.Replica != a.Replica, pass.Authority.Epoch != a.Epoch:
		return &ag.Error{
			Kind: ag.ErrGuard,
			Message: fmt.Sprintf("promote %s: no swap to phase promoting for it in this pass: nothing was sent",
				a.Replica),
		}
	}

	roles := nonPrimaryRoles()
	if a.Guard.Role != ag.RoleUnknown {
		roles = []ag.Role{a.Guard.Role}
	}

	q := pass.Policy.Timing.Q
	lease := a.Lease
	if !pass.Policy.External {
		lease = 0 // the group has none (FG 1.1)
	}

	var guard tsql.Guard
	prepare := func(ctx context.Context, conn mssql.Conn) error {
		server, err := serverTime(ctx, conn)
		if err != nil {
			return err
		}

		left := q - x.Clock.Since(pass.Swapped)
		if left <= 0 {
			return &ag.Error{
				Kind: ag.ErrExpired,
				Message: fmt.Sprintf("promote %s: more than %s since the swap: nothing was sent",
					a.Replica, humanize.Duration(q)),
			}
		}

		until, late := statementExpiry(pass, a.Replica, server, left)
		if late != nil {
			return late
		}

		guard = tsql.Guard{Group: pass.Policy.Group, Until: until, Roles: roles, Sequence: a.Guard.Sequence}
		if lease > 0 {
			if err := ignoreHarmlessLeaseError(
				mssql.ExecGuarded(ctx, conn, tsql.RenewWriteLease(guard, lease)),
			); err != nil {
				return markNeverSent(err)
			}
		}

		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	conn, failed := x.connectToReplica(ctx, pass, a.Replica)
	if failed != nil {
		return failed
	}

	if err := prepare(ctx, conn); err != nil {
		_ = conn.Close()
		return mssql.AsError(err)
	}

	return mssql.AsError(pass.failovers.sendFailover(ctx, pass.Policy.UID, a, conn, tsql.Failover(guard, a.Force)))
}

// ignoreHarmlessLeaseError tolerates that a group has no write lease, or a longer one than was asked for.
func ignoreHarmlessLeaseError(err error) error {
	if e := mssql.AsError(err); e != nil && (e.Has(ag.MsgLeaseNotEnabled) || e.Has(ag.MsgLeaseShorter)) {
		return nil
	}

	return err
}

// connectAndSendGuarded sends one batch with the action's guard and an expiry of q in the server's own time.
func (x SQLExecutor) connectAndSendGuarded(
	ctx context.Context,
	pass Pass,
	replica string,
	g ag.Guard,
	timeout time.Duration,
	roles []ag.Role,
	batch func(tsql.Guard) string,
) *ag.Error {
	if g.Role != ag.RoleUnknown {
		roles = []ag.Role{g.Role}
	}

	return x.withSession(ctx, pass, replica, timeout, func(ctx context.Context, conn mssql.Conn) error {
		return x.sendGuarded(ctx, conn, pass, replica, g, roles, batch)
	})
}

func (x SQLExecutor) sendGuarded(
	ctx context.Context,
	conn mssql.Conn,
	pass Pass,
	replica string,
	g ag.Guard,
	roles []ag.Role,
	batch func(tsql.Guard) string,
) error {
	server, err := serverTime(ctx, conn)
	if err != nil {
		return err
	}

	until, late := statementExpiry(pass, replica, server, pass.Policy.Timing.Q)
	if late != nil {
		return late
	}

	return mssql.ExecGuarded(ctx, conn, batch(tsql.Guard{
		Group:    pass.Policy.Group,
		Until:    until,
		Roles:    roles,
		Sequence: g.Sequence,
	}))
}

// decisionLifetime is how long a decision may be carried out, by the clock of the server that it is
// about and counted from the reading on which it rests: time for one silent server, its seal and
// two swaps, and q more.
const decisionLifetime = 10 * time.Second

// statementExpiry of a statement, in the server's own time: at most so much from now, and not after the
// decision is too old. The computer that has made it may have slept since (R5).
func statementExpiry(pass Pass, replica string, server time.Time, left time.Duration) (time.Time, error) {
	until := server.Add(left)
	r := pass.Snapshot.Find(replica)
	if r == nil || r.Local.At.IsZero() {
		return until, nil
	}

	last := r.Local.At.Add(decisionLifetime + pass.Policy.Timing.Q)
	if !server.Before(last) {
		return last, decisionExpiredError(replica)
	}

	if last.Before(until) {
		until = last
	}

	return until, nil
}

// serverTime reads the server's clock. When that fails, the batch was never sent.
func serverTime(ctx context.Context, conn mssql.Conn) (time.Time, error) {
	t, err := mssql.ServerTime(ctx, conn)
	return t, markNeverSent(err)
}

// markNeverSent marks a failure before the first statement: a time-out there leaves nothing in doubt.
func markNeverSent(err error) error {
	if err == nil {
		return nil
	}

	e := *mssql.AsError(err)
	if e.Kind == ag.ErrTimeout {
		e.Kind = ag.ErrUnreachable
	}

	return &e
}

func decisionExpiredError(replica string) *ag.Error {
	return &ag.Error{
		Kind:    ag.ErrExpired,
		Message: fmt.Sprintf("%s: the decision is too old: nothing was sent", replica),
	}
}

// withSession opens a session with the very pod that was observed.
func (x SQLExecutor) withSession(
	ctx context.Context,
	pass Pass,
	replica string,
	timeout time.Duration,
	do func(context.Context, mssql.Conn) error,
) *ag.Error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	c, err := x.connectToReplica(ctx, pass, replica)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()

	return mssql.AsError(do(ctx, c))
}

func (x SQLExecutor) connectToReplica(ctx context.Context, pass Pass, replica string) (mssql.Conn, *ag.Error) {
	r := pass.Snapshot.Find(replica)
	if r == nil || r.Pod.IP == "" {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: replica + " has no pod with an address: nothing was sent",
		}
	}

	c, err := x.Servers.Connect(ctx, pass.Key, replica, r.Pod)

	return c, mssql.AsError(markNeverSent(err))
}

// forEachReplica runs do for all replicas at once and returns the first error in their order, with
// the names of all that failed.
func (x SQLExecutor) forEachReplica(
	ctx context.Context,
	replicas []string,
	do func(context.Context, string) *ag.Error,
) *ag.Error {
	failed := make([]*ag.Error, len(replicas))
	var wait sync.WaitGroup
	for i, replica := range replicas {
		wait.Go(func() { failed[i] = do(ctx, replica) })
	}

	wait.Wait()

	var first *ag.Error
	for i, e := range failed {
		if e == nil {
			continue
		}

		if first == nil {
			e.Message = replicas[i] + ": " + e.Message
			first = e
		}

		first.Failed = append(first.Failed, replicas[i])
	}

	return first
}

func (x SQLExecutor) alterEndpoint(
	ctx context.Context,
	pass Pass,
	replica string,
	batch func(string) string,
) *ag.Error {
	r := pass.Snapshot.Find(replica)
	if r == nil || r.Local.EndpointName == "" {
		return &ag.Error{Kind: ag.ErrGuard, Message: replica + ": no mirroring endpoint was seen: nothing was sent"}
	}

	return x.withSession(ctx, pass, replica, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
		return conn.Exec(ctx, batch(r.Local.EndpointName))
	})
}

// restartEndpoints stops and starts one after the other. An endpoint that was
// stopped is started even when the pass has no time left.
func (x SQLExecutor) restartEndpoints(ctx context.Context, pass Pass, a ag.RestartEndpoints) *ag.Error {
	for _, replica := range a.Replicas {
		if e := x.alterEndpoint(ctx, pass, replica, tsql.StopEndpoint); e != nil {
			e.Message = replica + ": " + e.Message
			return e
		}

		select {
		case <-ctx.Done():
		case <-x.Clock.After(endpointPause):
		}

		if e := x.alterEndpoint(context.WithoutCancel(ctx), pass, replica, tsql.StartEndpoint); e != nil {
			e.Message = replica + ": " + e.Message
			return e
		}
	}

	return nil
}

func (x SQLExecutor) setRoleLabel(ctx context.Context, pass Pass, a ag.SetRoleLabel) *ag.Error {
	ctx, cancel := context.WithTimeout(ctx, labelTimeout)
	defer cancel()

	r := pass.Snapshot.Find(a.Replica)
	if r == nil || !r.Pod.Exists {
		if a.Role == ag.RoleUnknown {
			return nil // no pod, no label
		}

		return &ag.Error{Kind: ag.ErrGuard, Message: a.Replica + " has no pod to label"}
	}

	for i := range pass.Snapshot.Replicas {
		// The snapshot may know pods from a cache, which does not show yet who was published before.
		if other := &pass.Snapshot.Replicas[i]; a.Role == ag.RolePrimary &&
			other.Name != a.Replica &&
			other.Pod.Exists {
			if err := x.Kube.Unpublish(ctx, pass.Key, other.Name); err != nil {
				return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
			}
		}
	}

	readable := a.Role == ag.RoleSecondary && r.Readable
	if err := x.Kube.SetRole(ctx, pass.Key, a.Replica, r.Pod.UID, a.Role, readable); err != nil {
		return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
	}

	return nil
}

func (x SQLExecutor) sealManagers(ctx context.Context, pass Pass, a ag.Seal) *ag.Error {
	ctx, cancel := context.WithTimeout(ctx, sealTimeout)
	defer cancel()
	order := SealOrder{AGUID: pass.Policy.UID, Epoch: a.Epoch, Version: a.Version}

	failed := make([]error, len(a.Replicas))
	var wait sync.WaitGroup
	for i, replica := range a.Replicas {
		r := pass.Snapshot.Find(replica)
		if r == nil || r.Pod.IP == "" {
			failed[i] = fmt.Errorf("no pod with an address")
			continue
		}

		wait.Go(func() { failed[i] = x.Managers.Seal(ctx, pass.Key, replica, r.Pod, order) })
	}

	wait.Wait()

	sealed := 0
	why := ""
	for i, err := range failed {
		if err == nil {
			sealed++
			continue
		}

		why += fmt.Sprintf("; %s: %v", a.Replicas[i], err)
	}

	if sealed < a.Need {
		return &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: fmt.Sprintf("%d of %d needed managers persisted the seal%s", sealed, a.Need, why),
		}
	}

	return nil
}

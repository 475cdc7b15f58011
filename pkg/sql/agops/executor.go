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
	// LeaseWrittenAt is when this pass sent its swap of the record, by the executor's own clock. It is
	// zero if there was none.
	LeaseWrittenAt time.Time

	failovers *openFailovers
}

// Deadlines of one action. FAILOVER, OFFLINE and SET ROLE return when they are
// accepted (FG 1.3); JOIN waits for the configuration.
const (
	statementTimeout = 15 * time.Second
	joinTimeout      = 30 * time.Second
	// promiseTimeout is short, because promises are recorded only after every replica has responded or failed.
	promiseTimeout = 5 * time.Second
	sealTimeout    = 3 * time.Second
	labelTimeout   = 5 * time.Second
	// endpointPause is the time between stopping an endpoint and starting it again (FG 2.1).
	endpointPause = 3 * time.Second
)

// SQLExecutor carries out actions on servers, managers and pods.
type SQLExecutor struct {
	Servers  Servers
	Managers Managers
	Kube     Kube
	Clock    clock.Clock
}

// Execute carries out one action by sending it to a server, an instance manager or Kubernetes. It implements
// [Executor].
func (x SQLExecutor) Execute(ctx context.Context, pass Pass, action ag.Action) *ag.Error {
	switch a := action.(type) {
	case ag.Promote:
		return x.promoteReplica(ctx, pass, a)
	case ag.TakeOffline:
		return x.connectAndSendGuarded(ctx, pass, a.Replica, a.Guard, statementTimeout, allRoles(), tsql.Offline)
	case ag.Promise:
		// A replica promises to stop following its primary by going offline (R11).
		return x.forEachReplica(ctx, a.Replicas, func(ctx context.Context, replica string) *ag.Error {
			return x.connectAndSendGuarded(
				ctx, pass, replica, ag.Guard{}, promiseTimeout, nonPrimaryRoles(), tsql.Offline,
			)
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
			// Held means that only the primary shows the copy as suspended. RESUME alone has no effect then.
			if a.Held {
				return conn.Exec(ctx, tsql.ResumeHeldDatabase(a.Database))
			}

			return conn.Exec(ctx, tsql.ResumeDatabase(a.Database))
		})
	case ag.SetRoleLabel:
		return x.setRoleLabel(ctx, pass, a)
	case ag.Seal:
		return x.sealManagers(ctx, pass, a)
	case ag.Swap: // The engine never passes it here, so it gets the error below.
	}

	return &ag.Error{Kind: ag.ErrUnknown, Message: fmt.Sprintf("no procedure for %q", action)}
}

// allRoles returns the roles of a server that has a replica of the group.
func allRoles() []ag.Role { return append(nonPrimaryRoles(), ag.RolePrimary) }

// nonPrimaryRoles returns the roles for statements that must never run on a primary: re-seat, rejoin and promise.
func nonPrimaryRoles() []ag.Role { return []ag.Role{ag.RoleSecondary, ag.RoleResolving} }

// allowedRoles returns the roles in which a guarded batch may run: the one that the guard names, or else the defaults.
func allowedRoles(guard ag.Guard, defaults []ag.Role) []ag.Role {
	if guard.Role != ag.RoleUnknown {
		return []ag.Role{guard.Role}
	}

	return defaults
}

// promoteReplica sends FAILOVER to a replica. It does so only if this very pass has recorded the promotion in the
// Lease, and only for a short time after that (R5).
func (x SQLExecutor) promoteReplica(ctx context.Context, pass Pass, action ag.Promote) *ag.Error {
	if !hasRecordedPromotion(pass, action) {
		return &ag.Error{
			Kind: ag.ErrGuard,
			Message: fmt.Sprintf("promote %s: no swap to phase promoting for it in this pass: nothing was sent",
				action.Replica),
		}
	}

	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	conn, failure := x.connectToReplica(ctx, pass, action.Replica)
	if failure != nil {
		return failure
	}

	guard, err := x.preparePromotion(ctx, conn, pass, action)
	if err != nil {
		_ = conn.Close()
		return mssql.AsError(err)
	}

	// sendFailover closes the session, which may outlive this pass.
	err = pass.failovers.sendFailover(ctx, pass.Policy.UID, action, conn, tsql.Failover(guard, action.Force))

	return mssql.AsError(err)
}

// hasRecordedPromotion reports whether this very pass has written the promotion to the Lease. The Lease must show the
// phase promoting, with the action's replica and epoch. FAILOVER is sent only then (R5).
func hasRecordedPromotion(pass Pass, action ag.Promote) bool {
	operation := pass.Authority.Operation
	// Swapped is when this pass wrote the Lease, and zero if it has not.
	if pass.LeaseWrittenAt.IsZero() || operation == nil {
		return false
	}

	promotesReplica := operation.Phase == ag.PhasePromoting && operation.Target == action.Replica
	grantMatches := pass.Authority.Holder.Replica == action.Replica && pass.Authority.Epoch == action.Epoch

	return promotesReplica && grantMatches
}

// preparePromotion renews the replica's write lease, and returns the guard for FAILOVER: the conditions that the server
// checks before it runs the statement.
//
// The guard expires Timing.StatementTimeout after the pass wrote the promotion to the Lease (pass.LeaseWrittenAt), so that a
// late FAILOVER does nothing. The renewal is a batch of its own, so that every error is seen.
func (x SQLExecutor) preparePromotion(
	ctx context.Context,
	conn mssql.Conn,
	pass Pass,
	action ag.Promote,
) (tsql.Guard, error) {
	serverNow, err := serverTime(ctx, conn)
	if err != nil {
		return tsql.Guard{}, err
	}

	lifetime := pass.Policy.Timing.StatementTimeout

	remaining := lifetime - x.Clock.Since(pass.LeaseWrittenAt)
	if remaining <= 0 {
		return tsql.Guard{}, &ag.Error{
			Kind: ag.ErrExpired,
			Message: fmt.Sprintf("promote %s: more than %s since the swap: nothing was sent",
				action.Replica, humanize.Duration(lifetime)),
		}
	}

	until, err := statementExpiry(pass, action.Replica, serverNow, remaining)
	if err != nil {
		return tsql.Guard{}, err
	}

	guard := tsql.Guard{
		Group:    pass.Policy.GroupName,
		Until:    until,
		Roles:    allowedRoles(action.Guard, nonPrimaryRoles()),
		Sequence: action.Guard.Sequence,
	}

	// Only a group with cluster type EXTERNAL has a write lease (FG 1.1).
	if pass.Policy.IsClusterTypeExternal && action.Lease > 0 {
		err := mssql.ExecGuarded(ctx, conn, tsql.RenewWriteLease(guard, action.Lease))
		if ignoreHarmlessLeaseError(err) != nil {
			return tsql.Guard{}, markNeverSent(err)
		}
	}

	return guard, nil
}

// ignoreHarmlessLeaseError returns nil if a renewal failed only because the group has no write lease, or already has
// a longer one. It returns any other error unchanged.
func ignoreHarmlessLeaseError(err error) error {
	if failure := mssql.AsError(err); failure != nil &&
		(failure.Has(ag.MsgLeaseNotEnabled) || failure.Has(ag.MsgLeaseShorter)) {
		return nil
	}

	return err
}

// connectAndSendGuarded opens a session with a replica, and sends one batch with [SQLExecutor.sendGuarded].
// defaultRoles apply if the guard names no role.
func (x SQLExecutor) connectAndSendGuarded(
	ctx context.Context,
	pass Pass,
	replica string,
	guard ag.Guard,
	timeout time.Duration,
	defaultRoles []ag.Role,
	buildBatch func(tsql.Guard) string,
) *ag.Error {
	roles := allowedRoles(guard, defaultRoles)

	return x.withSession(ctx, pass, replica, timeout, func(ctx context.Context, conn mssql.Conn) error {
		return x.sendGuarded(ctx, conn, pass, replica, guard, roles, buildBatch)
	})
}

// sendGuarded sends a batch behind a guard, so that an outdated decision has no effect. The server checks its role, its
// configuration sequence number and the batch's expiry time. If one does not fit, it runs nothing.
func (x SQLExecutor) sendGuarded(
	ctx context.Context,
	conn mssql.Conn,
	pass Pass,
	replica string,
	guard ag.Guard,
	roles []ag.Role,
	buildBatch func(tsql.Guard) string,
) error {
	serverNow, err := serverTime(ctx, conn)
	if err != nil {
		return err
	}

	until, err := statementExpiry(pass, replica, serverNow, pass.Policy.Timing.StatementTimeout)
	if err != nil {
		return err
	}

	batch := buildBatch(tsql.Guard{Group: pass.Policy.GroupName, Until: until, Roles: roles, Sequence: guard.Sequence})

	return mssql.ExecGuarded(ctx, conn, batch)
}

// decisionLifetime, plus Timing.StatementTimeout, is how long a decision may be carried out. It counts
// from the observation of the target server, by that server's clock. It leaves time for one unreachable
// server, its seal, and two swaps.
const decisionLifetime = 10 * time.Second

// statementExpiry returns the time, by the server's clock, after which the server must refuse a statement. Normally
// that is serverNow plus lifetime.
//
// The decision behind the statement expires too, counted from when the pass observed the server (R5). That matters if
// the operator's computer was suspended in between. The earlier of both times is returned, with an error if it has
// passed.
func statementExpiry(pass Pass, replica string, serverNow time.Time, lifetime time.Duration) (time.Time, error) {
	until := serverNow.Add(lifetime)

	observed := pass.Snapshot.Find(replica)
	if observed == nil || observed.Local.At.IsZero() {
		return until, nil
	}

	decisionExpiry := observed.Local.At.Add(decisionLifetime + pass.Policy.Timing.StatementTimeout)
	if !serverNow.Before(decisionExpiry) {
		return decisionExpiry, decisionExpiredError(replica)
	}

	if decisionExpiry.Before(until) {
		return decisionExpiry, nil
	}

	return until, nil
}

// serverTime reads the server's clock, for the expiry of a batch. If it fails, that batch has not been sent.
func serverTime(ctx context.Context, conn mssql.Conn) (time.Time, error) {
	now, err := mssql.ServerTime(ctx, conn)
	return now, markNeverSent(err)
}

// markNeverSent is for an error that occurred before the actual statement was sent. It changes a timeout to
// "unreachable", because callers take a timeout to mean that the statement may have run.
func markNeverSent(err error) error {
	if err == nil {
		return nil
	}

	failure := *mssql.AsError(err)
	if failure.Kind == ag.ErrTimeout {
		failure.Kind = ag.ErrUnreachable
	}

	return &failure
}

func decisionExpiredError(replica string) *ag.Error {
	return &ag.Error{
		Kind:    ag.ErrExpired,
		Message: fmt.Sprintf("%s: the decision is too old: nothing was sent", replica),
	}
}

// withSession calls do with a new session of a replica, and closes the session afterwards.
func (x SQLExecutor) withSession(
	ctx context.Context,
	pass Pass,
	replica string,
	timeout time.Duration,
	do func(context.Context, mssql.Conn) error,
) *ag.Error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	conn, err := x.connectToReplica(ctx, pass, replica)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	return mssql.AsError(do(ctx, conn))
}

// connectToReplica opens a session with the very pod that the pass has observed.
func (x SQLExecutor) connectToReplica(ctx context.Context, pass Pass, replica string) (mssql.Conn, *ag.Error) {
	observed := pass.Snapshot.Find(replica)
	if observed == nil || observed.Pod.IP == "" {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: replica + " has no pod with an address: nothing was sent",
		}
	}

	conn, err := x.Servers.Connect(ctx, pass.Key, replica, observed.Pod)

	return conn, mssql.AsError(markNeverSent(err))
}

// forEachReplica calls do for all replicas concurrently. If any calls fail, it returns the first of their errors. That
// error's field Failed lists every replica that failed.
func (x SQLExecutor) forEachReplica(
	ctx context.Context,
	replicas []string,
	do func(context.Context, string) *ag.Error,
) *ag.Error {
	failures := make([]*ag.Error, len(replicas))

	var wait sync.WaitGroup
	for i, replica := range replicas {
		wait.Go(func() { failures[i] = do(ctx, replica) })
	}

	wait.Wait()

	var first *ag.Error
	for i, failure := range failures {
		if failure == nil {
			continue
		}

		if first == nil {
			failure.Message = replicas[i] + ": " + failure.Message
			first = failure
		}

		first.Failed = append(first.Failed, replicas[i])
	}

	return first
}

// alterEndpoint sends a statement about a replica's mirroring endpoint, under the name that the pass has observed.
func (x SQLExecutor) alterEndpoint(
	ctx context.Context,
	pass Pass,
	replica string,
	buildBatch func(endpoint string) string,
) *ag.Error {
	observed := pass.Snapshot.Find(replica)
	if observed == nil || observed.Local.EndpointName == "" {
		return &ag.Error{Kind: ag.ErrGuard, Message: replica + ": no mirroring endpoint was seen: nothing was sent"}
	}

	return x.withSession(ctx, pass, replica, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
		return conn.Exec(ctx, buildBatch(observed.Local.EndpointName))
	})
}

// restartEndpoints restarts the endpoints of the replicas, one at a time. An endpoint that it has stopped is started
// again even if ctx has ended.
func (x SQLExecutor) restartEndpoints(ctx context.Context, pass Pass, action ag.RestartEndpoints) *ag.Error {
	for _, replica := range action.Replicas {
		if failure := x.alterEndpoint(ctx, pass, replica, tsql.StopEndpoint); failure != nil {
			failure.Message = replica + ": " + failure.Message
			return failure
		}

		select {
		case <-ctx.Done():
		case <-x.Clock.After(endpointPause):
		}

		if failure := x.alterEndpoint(context.WithoutCancel(ctx), pass, replica, tsql.StartEndpoint); failure != nil {
			failure.Message = replica + ": " + failure.Message
			return failure
		}
	}

	return nil
}

// setRoleLabel sets or removes the role label of a replica's pod, by which the Services route clients.
func (x SQLExecutor) setRoleLabel(ctx context.Context, pass Pass, action ag.SetRoleLabel) *ag.Error {
	ctx, cancel := context.WithTimeout(ctx, labelTimeout)
	defer cancel()

	replica := pass.Snapshot.Find(action.Replica)
	if replica == nil || !replica.Pod.Exists {
		if action.Role == ag.RoleUnknown {
			return nil // Without a pod, there is no label to remove.
		}

		return &ag.Error{Kind: ag.ErrGuard, Message: action.Replica + " has no pod to label"}
	}

	if action.Role == ag.RolePrimary {
		if err := x.removePrimaryLabelFromOthers(ctx, pass, action.Replica); err != nil {
			return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
		}
	}

	readable := action.Role == ag.RoleSecondary && replica.Readable
	if err := x.Kube.SetRole(ctx, pass.Key, action.Replica, replica.Pod.UID, action.Role, readable); err != nil {
		return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
	}

	return nil
}

// removePrimaryLabelFromOthers removes the primary's label from every other pod, whether or not the snapshot shows it
// there. The snapshot's pods may come from a cache that does not show the label yet.
func (x SQLExecutor) removePrimaryLabelFromOthers(ctx context.Context, pass Pass, primary string) error {
	for i := range pass.Snapshot.Replicas {
		other := &pass.Snapshot.Replicas[i]
		if other.Name == primary || !other.Pod.Exists {
			continue
		}

		if err := x.Kube.Unpublish(ctx, pass.Key, other.Name); err != nil {
			return err
		}
	}

	return nil
}

// sealManagers seals the action's instance managers concurrently. A sealed manager no longer gives failsafe
// confirmations to the old primary (R22). The action fails if fewer than action.Need managers have stored the seal.
func (x SQLExecutor) sealManagers(ctx context.Context, pass Pass, action ag.Seal) *ag.Error {
	ctx, cancel := context.WithTimeout(ctx, sealTimeout)
	defer cancel()

	request := SealRequest{AGUID: pass.Policy.UID, Epoch: action.Epoch, Version: action.Version}
	failures := make([]error, len(action.Replicas))

	var wait sync.WaitGroup
	for i, replica := range action.Replicas {
		observed := pass.Snapshot.Find(replica)
		if observed == nil || observed.Pod.IP == "" {
			failures[i] = fmt.Errorf("no pod with an address")
			continue
		}

		wait.Go(func() { failures[i] = x.Managers.Seal(ctx, pass.Key, replica, observed.Pod, request) })
	}

	wait.Wait()

	sealed := 0
	causes := ""
	for i, err := range failures {
		if err == nil {
			sealed++
			continue
		}

		causes += fmt.Sprintf("; %s: %v", action.Replicas[i], err)
	}

	if sealed < action.Need {
		return &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: fmt.Sprintf("%d of %d needed managers persisted the seal%s", sealed, action.Need, causes),
		}
	}

	return nil
}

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
	// endpointPause is the time between stopping an endpoint and starting it again (FG 17.5).
	endpointPause = time.Second
	// reattachTimeout is a little more than a new primary needs to connect (FG 17.3).
	reattachTimeout = 3 * time.Second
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
	case ag.Reattach:
		return x.forEachReplica(ctx, a.Replicas, func(ctx context.Context, replica string) *ag.Error {
			// A replica that has changed its role since the pass saw it may be following already.
			guard := ag.Guard{Role: pass.Snapshot.Find(replica).Local.Role}

			return x.connectAndSendGuarded(
				ctx, pass, replica, guard, reattachTimeout, nonPrimaryRoles(), tsql.SetRoleSecondary,
			)
		})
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

// restartEndpoints restarts the endpoints of the replicas concurrently. An endpoint that it has stopped is started
// again even if ctx has ended.
func (x SQLExecutor) restartEndpoints(ctx context.Context, pass Pass, action ag.RestartEndpoints) *ag.Error {
	return x.forEachReplica(ctx, action.Replicas, func(ctx context.Context, replica string) *ag.Error {
		if failure := x.alterEndpoint(ctx, pass, replica, tsql.StopEndpoint); failure != nil {
			return failure
		}

		select {
		case <-ctx.Done():
		case <-x.Clock.After(endpointPause):
		}

		return x.alterEndpoint(context.WithoutCancel(ctx), pass, replica, tsql.StartEndpoint)
	})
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

	// A policy can refuse the labels of one pod only. Writing the target's label again shows that while the primary
	// still serves clients.
	if beginsSwitchover(pass.Authority, action) && replica.Local.Role == ag.RolePrimary {
		targetLabel := ag.SetRoleLabel{Replica: pass.Authority.Operation.Target, Role: ag.RoleSecondary}
		if failure := x.setRoleLabel(ctx, pass, targetLabel); failure != nil {
			return failure
		}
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

	request := SealRequest{
		AGUID:   pass.Policy.UID,
		Epoch:   action.Epoch,
		Version: action.Version,
		Nominee: action.Nominee,
	}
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

package agops

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// openFailoverTimeout is how long a FAILOVER stays open after the last pass that has seen its grant. It exceeds
// the longest pass.
const openFailoverTimeout = 150 * time.Second

// openFailovers keeps the session of a FAILOVER that outlasts its pass, by the group's UID. The statement may be
// waiting for the recovery of the databases, and the server may drop it with its session.
type openFailovers struct{ byGroupUID sync.Map }

// openFailover is a FAILOVER statement that may still be running.
type openFailover struct {
	action   ag.Promote
	result   chan error
	cancel   context.CancelFunc
	deadline *time.Timer
}

// sendFailover sends the FAILOVER batch and waits for its result. It closes conn when the statement ends.
//
// FAILOVER can take longer than a pass, and closing its session could abort it. So at the deadline of ctx, sendFailover
// returns a timeout but leaves the statement running. A later pass collects the result. With a nil receiver, the
// statement simply ends with ctx.
func (o *openFailovers) sendFailover(
	ctx context.Context,
	uid string,
	action ag.Promote,
	conn mssql.Conn,
	batch string,
) error {
	execAndClose := func(ctx context.Context) error {
		defer func() { _ = conn.Close() }()
		return mssql.ExecGuarded(ctx, conn, batch)
	}
	if o == nil {
		return execAndClose(ctx)
	}

	o.closeFailover(uid)

	statementCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	failover := &openFailover{
		action:   action,
		result:   make(chan error, 1),
		cancel:   cancel,
		deadline: time.AfterFunc(openFailoverTimeout, cancel),
	}
	o.byGroupUID.Store(uid, failover)

	go func() { failover.result <- execAndClose(statementCtx) }()

	select {
	case err := <-failover.result:
		o.closeFailover(uid)
		return err
	case <-ctx.Done():
	}

	// The statement outlives a deadline, but not a cancellation.
	if errors.Is(ctx.Err(), context.Canceled) {
		o.closeFailover(uid)
	}

	return &ag.Error{Kind: ag.ErrTimeout, Message: action.Replica + " has not answered FAILOVER yet"}
}

// collectLateOutcome checks on a FAILOVER statement that an earlier pass has left running. If it has ended, its outcome
// is returned, only once. If the Lease shows that the promotion was abandoned, the statement is canceled. A pass must
// therefore call this before it acts.
func (o *openFailovers) collectLateOutcome(uid string, authority ag.Authority, snapshot ag.Snapshot) []ag.Outcome {
	entry, _ := o.byGroupUID.Load(uid)

	failover, ok := entry.(*openFailover)
	if !ok {
		return nil
	}

	isPromoting := authority.Operation != nil && authority.Operation.Phase == ag.PhasePromoting
	target := snapshot.Find(failover.action.Replica)
	targetIsPrimary := target != nil && target.Local.Role == ag.RolePrimary

	abandoned := authority.Epoch != failover.action.Epoch || (!isPromoting && !targetIsPrimary)
	if abandoned {
		o.closeFailover(uid)
		return nil
	}

	select {
	case err := <-failover.result:
		o.closeFailover(uid)

		// A lost connection says nothing about the result of the statement.
		failure := mssql.AsError(err)
		serverResponded := failure == nil || failure.Kind != ag.ErrTimeout

		if isPromoting && serverResponded {
			return []ag.Outcome{{Action: failover.action, Err: failure}}
		}
	default:
		// The statement is still running and still wanted, so it gets more time.
		failover.deadline.Reset(openFailoverTimeout)
	}

	return nil
}

// closeFailover cancels and forgets the group's open FAILOVER, if it has one.
func (o *openFailovers) closeFailover(uid string) {
	entry, _ := o.byGroupUID.LoadAndDelete(uid)
	if failover, ok := entry.(*openFailover); ok {
		failover.deadline.Stop()
		failover.cancel()
	}
}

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
type openFailovers struct{ groups sync.Map }

type openFailover struct {
	action   ag.Promote
	result   chan error
	cancel   context.CancelFunc
	deadline *time.Timer
}

// sendFailover sends the batch and closes the session afterwards. At the deadline of ctx it returns a timeout, and
// leaves the statement running unless o is nil.
func (o *openFailovers) sendFailover(
	ctx context.Context,
	uid string,
	a ag.Promote,
	conn mssql.Conn,
	batch string,
) error {
	exec := func(ctx context.Context) error {
		defer func() { _ = conn.Close() }()
		return mssql.ExecGuarded(ctx, conn, batch)
	}
	if o == nil {
		return exec(ctx)
	}

	o.closeFailover(uid)
	open, cancel := context.WithCancel(context.WithoutCancel(ctx))
	f := &openFailover{
		action:   a,
		result:   make(chan error, 1),
		cancel:   cancel,
		deadline: time.AfterFunc(openFailoverTimeout, cancel),
	}
	o.groups.Store(uid, f)
	go func() { f.result <- exec(open) }()

	select {
	case err := <-f.result:
		o.closeFailover(uid)
		return err
	case <-ctx.Done():
	}

	if errors.Is(ctx.Err(), context.Canceled) {
		o.closeFailover(uid)
	}

	return &ag.Error{Kind: ag.ErrTimeout, Message: a.Replica + " has not answered FAILOVER yet"}
}

// collectLateOutcome returns the server's late answer, once. It cancels a statement whose promotion was given up, so a
// pass must call it before it acts.
func (o *openFailovers) collectLateOutcome(uid string, a ag.Authority, s ag.Snapshot) []ag.Outcome {
	v, _ := o.groups.Load(uid)

	f, ok := v.(*openFailover)
	if !ok {
		return nil
	}

	promoting, t := a.Operation != nil && a.Operation.Phase == ag.PhasePromoting, s.Find(f.action.Replica)
	if a.Epoch != f.action.Epoch || (!promoting && (t == nil || t.Local.Role != ag.RolePrimary)) {
		o.closeFailover(uid)
		return nil
	}

	select {
	case err := <-f.result:
		o.closeFailover(uid)
		// a lost connection is no answer
		if e := mssql.AsError(err); promoting && (e == nil || e.Kind != ag.ErrTimeout) {
			return []ag.Outcome{{Action: f.action, Err: e}}
		}
	default:
		f.deadline.Reset(openFailoverTimeout)
	}

	return nil
}

func (o *openFailovers) closeFailover(uid string) {
	v, _ := o.groups.LoadAndDelete(uid)
	if f, ok := v.(*openFailover); ok {
		f.deadline.Stop()
		f.cancel()
	}
}

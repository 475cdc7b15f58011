//go:build linux

package commitrule

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// A secondary that stops cleanly keeps its session with the primary until it exits, and every commit waits for it for
// up to 10 s. A synchronous secondary therefore steps aside first: it asks the primary's instance manager to stop
// requiring it for commits, and then suspends its databases. These constants time that procedure.

const (
	// StepAsideTimeout is the longest time for which stepping aside delays a stop.
	StepAsideTimeout = 5 * time.Second
	// AsideRequestLifetime is how long a primary excludes a replica from the commit rule after its last request.
	AsideRequestLifetime = time.Minute
	// stopNoticedWithin is the time after its last request from which a replica that still reads as synchronized counts
	// for commits again. Had it stopped, the primary would have noticed within the session timeout of 10 s.
	stopNoticedWithin = 12 * time.Second
	// leaveNoticedWithin is the same time for a replica that is to become asynchronous or leave the group. Its mode
	// changes right after its last request, unless the change was canceled.
	leaveNoticedWithin = 8 * time.Second
	// AsideRepeatInterval is the interval at which a request to step aside is repeated.
	AsideRepeatInterval = 100 * time.Millisecond
)

// asideTimeoutWithoutStop returns how long to wait for a secondary to step aside when no stopping pod limits the time.
// That is StepAsideTimeout, plus extra time on a server that reports the state of its databases slowly.
func (r *Reconciler) asideTimeoutWithoutStop() time.Duration {
	// A request can need four readings: one in progress, one each before and after the rule is lowered, and the
	// secondary's own.
	const readings = 4

	slowReadingTime := r.View.Snapshot().Local.SlowQueryTime // 0 if the last reading was fast

	return StepAsideTimeout + readings*slowReadingTime
}

// These are the values of Reconciler.asideProgress, the progress of stepping aside since sqlservr started.
const (
	asideNotStarted int32 = iota
	asideInProgress
	asideFinished
)

// BeginStepAside lets this secondary step aside in the background, so that its stop does not block commits. It does so
// once for each start of the server. The stop can continue when MustWaitForStepAside returns false.
func (r *Reconciler) BeginStepAside(ctx context.Context) {
	if !r.asideProgress.CompareAndSwap(asideNotStarted, asideInProgress) {
		return
	}

	// Only tests turn stepping aside off.
	if r.Omit.Has(ag.RuleStepAside) {
		r.asideProgress.Store(asideFinished)
		return
	}

	go func() {
		defer r.asideProgress.Store(asideFinished)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), StepAsideTimeout)
		defer cancel()

		if err := r.stepAside(ctx); err != nil {
			r.Log.Warn(
				"This secondary stops while the primary still waits for it: commits may be blocked for some seconds",
				"err", err.Error(),
			)
		}
	}()
}

// stepAside asks the primary to stop waiting for this secondary, repeats the request until the primary has done so, and
// then suspends the local databases. It does nothing on a server that receives no transaction log.
func (r *Reconciler) stepAside(ctx context.Context) error {
	session := r.NewSession()
	defer session.Close()

	reading, err := session.Read(ctx)
	if err == nil && reading.Role == ag.RoleSecondary {
		err = session.ReadDatabases(ctx, &reading)
	}

	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}

	primary := r.Peer(reading.Primary)
	if reading.Role != ag.RoleSecondary || len(reading.Following) == 0 || primary.Name == "" {
		return nil
	}

	request := ag.Task{
		ID:    "step-aside/" + r.Run.Nonce,
		Kind:  ag.TaskStepAside,
		AGUID: r.Config.UID,
		Epoch: r.authority.State().Persisted.Epoch,
		Aside: &ag.AsideTask{Replica: r.Identity.Pod},
	}
	for {
		answer, err := r.Peers.Task(ctx, primary, request)
		switch {
		case err != nil:
			return err
		case answer.State == ag.TaskDone:
			return r.suspendLocalDatabases(ctx, session, reading.Following)
		case answer.State != ag.TaskRunning:
			return errors.New(answer.Error.Message)
		}

		if !local.Sleep(ctx, AsideRepeatInterval) {
			return fmt.Errorf("%s still waits for this replica: %w", primary.Name, ctx.Err())
		}
	}
}

// suspendLocalDatabases suspends the data movement of these secondary databases. It first stores their names on the
// volume, so that they are resumed after the restart. Databases that are not on that list count as suspended by a
// person, and stay so.
func (r *Reconciler) suspendLocalDatabases(ctx context.Context, session *local.Session, databases []string) error {
	if err := r.recordSuspended(databases); err != nil {
		return err
	}

	conn, err := session.Open(ctx)
	if err != nil {
		return err
	}

	for _, name := range databases {
		if err := conn.Exec(ctx, tsql.SuspendDatabase(name)); err != nil {
			return fmt.Errorf("suspend the secondary database %s: %w", name, err)
		}
	}

	return nil
}

// RecordCleanStop must be called before sqlservr is told to stop. A clean stop may suspend every copy (FG 17.13), so
// those that no person has suspended are stored, to be resumed after the restart.
func (r *Reconciler) RecordCleanStop() {
	if databases := r.View.Snapshot().Local.Unsuspended; len(databases) > 0 {
		r.LogOnce("databases suspended for a stop", r.recordSuspended(databases))
	}
}

func (r *Reconciler) recordSuspended(databases []string) error {
	return r.Objects.Update(func(objects *volume.Objects) {
		for _, name := range databases {
			if !slices.Contains(objects.Suspended, name) && !r.Omit.Has(ag.RuleRecordSuspendedDatabases) {
				objects.Suspended = append(objects.Suspended, name)
			}
		}
	})
}

// ResetStepAside allows this server to step aside again. It must be called before each start of sqlservr.
func (r *Reconciler) ResetStepAside() { r.asideProgress.Store(asideNotStarted) }

// SteppingAside reports whether this server has begun to step aside since it started.
func (r *Reconciler) SteppingAside() bool { return r.asideProgress.Load() != asideNotStarted }

// MustWaitForStepAside reports whether a stop must wait, because this server has yet to step aside or is doing so.
func (r *Reconciler) MustWaitForStepAside(facts local.Facts) bool {
	if r.asideProgress.Load() == asideFinished {
		return false
	}

	return r.mayBeSynchronousSecondary(facts) || r.asideProgress.Load() == asideInProgress
}

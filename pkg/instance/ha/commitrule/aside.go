//go:build linux

package commitrule

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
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

// asideTimeoutWithoutStop returns how long to wait for a secondary to step aside when no stop is being delayed. It
// adds the time of slow readings of the databases to StepAsideTimeout.
func (r *Reconciler) asideTimeoutWithoutStop() time.Duration {
	// A request can need four readings: one in progress, one each before and after the rule is lowered, and the
	// secondary's own.
	const readings = 4

	return StepAsideTimeout + readings*r.View.Snapshot().Local.Slow
}

// These are the values of Reconciler.asideProgress, the progress of stepping aside since sqlservr started.
const (
	asideNotStarted int32 = iota
	asideInProgress
	asideFinished
)

// asideRequests holds, on the primary, the requests of the secondaries that want to step aside.
type asideRequests struct {
	mu        sync.Mutex
	byReplica map[string]asideRequest
	// newRequest wakes RuleLoop.
	newRequest local.Wake
}

// asideRequest is the request of one secondary that commits do not wait for it.
type asideRequest struct {
	// expiresAt is AsideRequestLifetime after the request was last repeated.
	expiresAt time.Duration
	// leaves is true if the replica is to stop being synchronous, and not only to restart.
	leaves bool
	// seenUnsynchronized is true if the replica has been seen unsynchronized since its last request.
	seenUnsynchronized bool
	answer             ag.TaskAnswer
}

func newAsideRequests() *asideRequests {
	return &asideRequests{byReplica: map[string]asideRequest{}, newRequest: local.NewWake()}
}

// addOrRenew records a new request or extends an existing one, and returns the request's current answer.
func (a *asideRequests) addOrRenew(task ag.AsideTask, now time.Duration) ag.TaskAnswer {
	a.mu.Lock()
	defer a.mu.Unlock()

	replica := task.Replica
	request, exists := a.byReplica[replica]
	if exists && request.answer.State == ag.TaskRefused {
		delete(a.byReplica, replica) // A refusal is returned once, so that a new request may get another answer.
		return request.answer
	}

	expired := now >= request.expiresAt
	nowLeaves := task.Leaves && !request.leaves
	if !exists || expired || nowLeaves {
		request = asideRequest{
			leaves: task.Leaves,
			answer: ag.TaskAnswer{State: ag.TaskRunning, Step: "detaching " + replica},
		}
		a.newRequest.Signal()
	}

	request.expiresAt = now + AsideRequestLifetime
	request.seenUnsynchronized = false
	a.byReplica[replica] = request

	return request.answer
}

// listCurrent removes the expired requests, and returns the replicas of the remaining ones. leaving are those among
// them that are to stop being synchronous. anyPending is true if a request has no final answer yet.
func (a *asideRequests) listCurrent(now time.Duration) (replicas, leaving []string, anyPending bool) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for replica, request := range a.byReplica {
		if now >= request.expiresAt {
			delete(a.byReplica, replica)
			continue
		}

		replicas = append(replicas, replica)
		if request.leaves {
			leaving = append(leaving, replica)
		}

		if request.answer.State == ag.TaskRunning {
			anyPending = true
		}
	}

	slices.Sort(replicas)

	return replicas, leaving, anyPending
}

// answerPending sets the final answer of these replicas' pending requests.
func (a *asideRequests) answerPending(replicas []string, answer ag.TaskAnswer) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, replica := range replicas {
		if request, ok := a.byReplica[replica]; ok && request.answer.State == ag.TaskRunning {
			request.answer = answer
			a.byReplica[replica] = request
		}
	}
}

// removeReturned removes the requests of synchronized replicas that have completed their stop, or do not leave after
// all. It does not wait for the requests to expire, because the number of required secondaries may be 0 until they are
// gone, which rules out a failover.
func (a *asideRequests) removeReturned(synchronized []string, now time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for replica, request := range a.byReplica {
		isSynchronized := slices.ContainsFunc(synchronized, func(name string) bool {
			return strings.EqualFold(name, replica)
		})

		switch {
		case !isSynchronized:
			request.seenUnsynchronized = true
			a.byReplica[replica] = request
		case request.isObsolete(now):
			delete(a.byReplica, replica)
		}
	}
}

// isObsolete reports whether a replica that reads as synchronized no longer needs its request. Right after a request,
// the replica is synchronized only because it has not stopped or left yet.
func (r asideRequest) isObsolete(now time.Duration) bool {
	lastRequestedAt := r.expiresAt - AsideRequestLifetime
	age := now - lastRequestedAt

	if r.leaves {
		return age >= leaveNoticedWithin
	}

	return r.seenUnsynchronized || age >= stopNoticedWithin
}

// removeDeparted removes the granted requests of leaving replicas that are no longer synchronous, so that commits wait
// for such a replica at once if it becomes synchronous again.
func (a *asideRequests) removeDeparted(configured []ag.ConfiguredReplica) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for replica, request := range a.byReplica {
		synchronous := isConfiguredAs(configured, replica, ag.ModeSynchronous)
		if request.leaves && !synchronous && request.answer.State == ag.TaskDone {
			delete(a.byReplica, replica)
		}
	}
}

// isConfiguredAs reports whether SQL Server's configuration of the group has the replica with this availability mode.
func isConfiguredAs(configured []ag.ConfiguredReplica, replica string, mode ag.Mode) bool {
	return slices.ContainsFunc(configured, func(c ag.ConfiguredReplica) bool {
		return c.Mode == mode && strings.EqualFold(c.Server, replica)
	})
}

// removeReplicas removes the requests of these secondaries, so that commits wait for them again.
func (a *asideRequests) removeReplicas(replicas []string) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, replica := range replicas {
		delete(a.byReplica, replica)
	}
}

// removeAll removes every request. It is called when this server is no longer the primary.
func (a *asideRequests) removeAll() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.byReplica)
}

// HandleAsideRequest handles, on the primary, a request to take a secondary out of the commit rule. RuleLoop does the
// work, and the caller repeats the request until the answer is final.
func (r *Reconciler) HandleAsideRequest(request ag.AsideTask) ag.TaskAnswer {
	record := r.authority.State().Record
	switch {
	case !r.mayMaintainRule():
		return task.Refused("%s is not the primary", r.Identity.Pod)
	case record.Operation != nil:
		return task.Refused("a switchover or failover is in progress")
	}

	return r.asideRequests.addOrRenew(request, r.Clock.Now().Mono)
}

// requireReturnedSecondaries makes secondaries count for commits again after their stop. It does nothing while a
// database is joining the group, because WithoutSecondaries keeps the secondaries out on purpose.
func (r *Reconciler) requireReturnedSecondaries(synchronized []string) {
	if !r.joining.hasDatabases() {
		r.asideRequests.removeReturned(synchronized, r.Clock.Now().Mono)
	}
}

// expectsReplacement reports whether the controller can make a connected asynchronous replica synchronous, in the place
// of a secondary that is about to stop. That change needs the vote of the stopping secondary. Its request to step aside
// is therefore not refused, so that it waits, for StepAsideTimeout at most.
func (r *Reconciler) expectsReplacement(seen lease.RuleObservation) bool {
	noneIsStopping := len(seen.Aside) == len(seen.Leaving)
	if noneIsStopping || r.joining.hasDatabases() {
		return false
	}

	return slices.ContainsFunc(r.Replicas(), func(replica config.Replica) bool {
		declaredSynchronous := replica.Mode == ag.ModeSynchronous
		disconnected := slices.ContainsFunc(seen.Disconnected, func(name string) bool {
			return strings.EqualFold(name, replica.Name)
		})

		return declaredSynchronous &&
			!disconnected &&
			isConfiguredAs(seen.Configured, replica.Name, ag.ModeAsynchronous)
	})
}

// isSynchronousSecondary reports whether commits on the primary wait for this server.
func (r *Reconciler) isSynchronousSecondary(facts local.Facts) bool {
	if !r.HasLease() || !facts.Alive || !facts.LocalKnown {
		return false
	}

	receivesLog := facts.Local.Role == ag.RoleSecondary && len(facts.Local.Following) > 0
	if !receivesLog {
		return false
	}

	return slices.ContainsFunc(r.Replicas(), func(replica config.Replica) bool {
		return replica.Name == r.Identity.Pod && replica.Mode == ag.ModeSynchronous
	})
}

// BeginStepAside lets this secondary step aside in the background, so that its stop does not block commits. It does so
// once for each start of the server. The stop can continue when MustWaitForStepAside returns false.
func (r *Reconciler) BeginStepAside(ctx context.Context) {
	if !r.asideProgress.CompareAndSwap(asideNotStarted, asideInProgress) {
		return
	}

	if r.Omit.Has(ag.FeatureStepAside) {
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
	if err == nil {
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

// suspendLocalDatabases suspends the data movement of these secondary databases. It stores their names on the volume
// first; otherwise they would look suspended by a person, and never be resumed.
func (r *Reconciler) suspendLocalDatabases(ctx context.Context, session *local.Session, databases []string) error {
	err := r.Objects.Update(func(objects *volume.Objects) {
		for _, name := range databases {
			if !slices.Contains(objects.Suspended, name) && !r.Omit.Has(ag.RuleRecordSuspendedDatabases) {
				objects.Suspended = append(objects.Suspended, name)
			}
		}
	})
	if err != nil {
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

// ResumeLoop resumes the databases that an earlier stop left suspended, until ctx ends.
func (r *Reconciler) ResumeLoop(ctx context.Context) {
	session := r.NewSession()
	defer session.Close()

	for r.Pause(ctx, r.Timing().RenewInterval) {
		if !r.shouldResumeDatabases(r.View.Snapshot()) {
			session.Close()
			continue
		}

		err := r.resumeLocalDatabases(ctx, session)
		r.LogOnce("databases suspended for a stop", err)

		if err != nil {
			session.Close()
		}
	}
}

// shouldResumeDatabases reports whether stepping aside has left databases suspended that can be resumed now.
func (r *Reconciler) shouldResumeDatabases(facts local.Facts) bool {
	if len(r.Objects.Get().Suspended) == 0 {
		return false
	}

	mustStaySuspended := r.SteppingAside() || r.reconnecting.Load()
	if mustStaySuspended {
		return false
	}

	running := facts.Accepted && facts.Phase == local.PhaseRunning
	// The server may have been promoted in the meantime, and a primary sends no transaction log for a suspended
	// database.
	hasRole := facts.LocalKnown && (facts.Local.Role == ag.RoleSecondary || facts.Local.Role == ag.RolePrimary)

	return running && hasRole
}

// resumeLocalDatabases resumes the databases that stepping aside has suspended. It leaves a replica that may have
// diverged from the primary to the operator, which finds the names of the databases in the status.
func (r *Reconciler) resumeLocalDatabases(ctx context.Context, session *local.Session) error {
	leaseObject, err := r.authority.ReadLease(ctx)
	if err != nil {
		return err
	}

	record, _ := kubestore.Decode(leaseObject, r.Config.UID)
	if !record.Exists {
		return nil
	}

	mayHaveDiverged := slices.Contains(record.StaleReplicas, r.Identity.Pod) ||
		record.Notes.MayHoldLostCommits(r.Identity.Pod)
	if mayHaveDiverged {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, r.asideTimeoutWithoutStop())
	defer cancel()

	conn, err := session.Open(ctx)
	if err != nil {
		return err
	}

	results, err := conn.Query(ctx, tsql.OwnCopies(r.Config.Group))
	if err != nil {
		return err
	}

	if len(results) != 1 || len(results[0].Rows) == 0 {
		return nil // The server has no databases of the group yet.
	}

	finished, errs := r.resumeSuspendedCopies(ctx, conn, results[0])
	if len(finished) > 0 {
		errs = append(errs, r.forgetSuspended(finished))
		r.Log.Info("Secondary databases were resumed", "databases", strings.Join(finished, ", "))
	}

	return errors.Join(errs...)
}

// resumeSuspendedCopies sends RESUME to each of the local copies that stepping aside has suspended. It returns the
// stored names that need no more attention: those of databases that receive log again, or are no longer in the group.
func (r *Reconciler) resumeSuspendedCopies(
	ctx context.Context,
	conn mssql.Conn,
	copies mssql.Result,
) (finished []string, errs []error) {
	// Begin with all stored names, and take out each database that has not resumed yet.
	finished = r.Objects.Get().Suspended
	for _, row := range copies.All() {
		name := row.Text("database_name")

		i := slices.Index(finished, name)
		if i < 0 {
			continue
		}

		syncState := mssql.EnumValue(row, "synchronization_state", ag.SyncStates)
		suspended := row.Bool("is_suspended")
		if !suspended && (syncState == ag.SyncSynchronizing || syncState == ag.SyncSynchronized) {
			continue // The database has resumed.
		}

		finished = slices.Delete(slices.Clone(finished), i, i+1)

		if suspended {
			if err := conn.Exec(ctx, tsql.ResumeDatabase(name)); err != nil {
				errs = append(errs, fmt.Errorf("resume the secondary database %s: %w", name, err))
			}
		}
	}

	return finished, errs
}

// forgetSuspended removes these databases from the stored list of those that stepping aside has suspended.
func (r *Reconciler) forgetSuspended(databases []string) error {
	return r.Objects.Update(func(objects *volume.Objects) {
		objects.Suspended = slices.DeleteFunc(slices.Clone(objects.Suspended), func(name string) bool {
			return slices.Contains(databases, name)
		})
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

	return r.isSynchronousSecondary(facts) || r.asideProgress.Load() == asideInProgress
}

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
	// becomesAsyncOrLeaves is true if the replica is to stop being synchronous, and not only to restart.
	becomesAsyncOrLeaves bool
	// seenUnsynchronized is true if the replica has been seen unsynchronized since its last request.
	seenUnsynchronized bool
	answer             ag.TaskAnswer
}

func newAsideRequests() *asideRequests {
	return &asideRequests{byReplica: map[string]asideRequest{}, newRequest: local.NewWake()}
}

// addOrRenew records on the primary that a secondary wants to step aside, and returns the answer so far. The secondary
// repeats its request until the answer is final, and each repetition extends the request's lifetime.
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
	isNewlyLeaving := task.BecomesAsynchronous && !request.becomesAsyncOrLeaves
	// Begin a new request, and wake the loop that changes the commit rule. That is also needed if a replica that only
	// wanted to restart now wants to stop being synchronous.
	if !exists || expired || isNewlyLeaving {
		request = asideRequest{
			becomesAsyncOrLeaves: task.BecomesAsynchronous,
			answer:               ag.TaskAnswer{State: ag.TaskRunning, Step: "detaching " + replica},
		}
		a.newRequest.Signal()
	}

	request.expiresAt = now + AsideRequestLifetime
	request.seenUnsynchronized = false // Only what is seen after the last request counts.
	a.byReplica[replica] = request

	return request.answer
}

// listCurrent returns the replicas that currently ask to step aside, and deletes expired requests. leaving lists those
// that will stop being synchronous, and not just restart. anyPending is true if a request still waits for its answer.
func (a *asideRequests) listCurrent(now time.Duration) (replicas, leaving []string, anyPending bool) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for replica, request := range a.byReplica {
		if now >= request.expiresAt {
			delete(a.byReplica, replica)
			continue
		}

		replicas = append(replicas, replica)
		if request.becomesAsyncOrLeaves {
			leaving = append(leaving, replica)
		}

		if request.answer.State == ag.TaskRunning {
			anyPending = true
		}
	}

	slices.Sort(replicas)

	return replicas, leaving, anyPending
}

// answerPending grants or refuses these replicas' requests to step aside, by storing the answer that they fetch next. A
// request that already has a final answer keeps it.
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

// removeReturned deletes the requests to step aside of secondaries that are back and synchronized, so that commits wait
// for them again. Waiting for the requests to expire would take too long: until then, commits may require no secondary,
// which rules out a failover.
func (a *asideRequests) removeReturned(synchronizedReplicas []string, now time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for replica, request := range a.byReplica {
		isSynchronized := slices.ContainsFunc(synchronizedReplicas, func(name string) bool {
			return strings.EqualFold(name, replica)
		})

		switch {
		case !isSynchronized: // The replica is away. Remember that, to recognize its return.
			request.seenUnsynchronized = true
			a.byReplica[replica] = request
		case request.isObsolete(now):
			delete(a.byReplica, replica)
		}
	}
}

// isObsolete reports whether a request to step aside can be deleted, given that its replica is synchronized. Right
// after the request, the replica is synchronized only because it has not stopped yet. So it must have been seen away
// since, or enough time must have passed.
func (r asideRequest) isObsolete(now time.Duration) bool {
	lastRequestedAt := r.expiresAt - AsideRequestLifetime
	age := now - lastRequestedAt

	if r.becomesAsyncOrLeaves {
		return age >= leaveNoticedWithin
	}

	return r.seenUnsynchronized || age >= stopNoticedWithin
}

// removeDeparted deletes the requests to step aside that have served their purpose: the replica has become
// asynchronous, or has left the group. If it becomes synchronous again, commits then wait for it at once.
func (a *asideRequests) removeDeparted(configured []ag.ConfiguredReplica) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for replica, request := range a.byReplica {
		synchronous := isConfiguredAs(configured, replica, ag.ModeSynchronous)
		if request.becomesAsyncOrLeaves && !synchronous && request.answer.State == ag.TaskDone {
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

// requireReturnedSecondaries makes commits wait again for secondaries that had stepped aside and are now back. It does
// nothing while a database is joining the group, because all secondaries are then kept aside on purpose.
func (r *Reconciler) requireReturnedSecondaries(synchronizedReplicas []string) {
	if !r.joining.hasDatabases() {
		r.asideRequests.removeReturned(synchronizedReplicas, r.Clock.Now().Mono)
	}
}

// expectsSynchronousReplacement reports whether another replica can take the place of a secondary that wants to stop. A
// candidate is connected, and is synchronous in the spec but still asynchronous in SQL Server.
//
// The controller needs the vote of the stopping secondary to make the candidate synchronous. The caller therefore lets
// that secondary wait, instead of refusing its request to step aside.
func (r *Reconciler) expectsSynchronousReplacement(observed lease.RuleObservation) bool {
	// SteppingAside lists all replicas that ask to step aside. Those that are not in Leaving want to stop.
	noneIsStopping := len(observed.SteppingAside) == len(observed.Leaving)
	if noneIsStopping || r.joining.hasDatabases() {
		return false
	}

	return slices.ContainsFunc(r.Replicas(), func(replica config.Replica) bool {
		declaredSynchronous := replica.Mode == ag.ModeSynchronous
		disconnected := slices.ContainsFunc(observed.Disconnected, func(name string) bool {
			return strings.EqualFold(name, replica.Name)
		})

		return declaredSynchronous &&
			!disconnected &&
			isConfiguredAs(observed.Configured, replica.Name, ag.ModeAsynchronous)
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

	// Only tests turn stepping aside off.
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

// suspendLocalDatabases suspends the data movement of these secondary databases. It first stores their names on the
// volume, so that they are resumed after the restart. Databases that are not on that list count as suspended by a
// person, and stay so.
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

	running := facts.HasAcceptedLogin && facts.Phase == local.PhaseRunning
	// The server may have been promoted in the meantime, and a primary sends no transaction log for a suspended
	// database.
	hasRole := facts.LocalKnown && (facts.Local.Role == ag.RoleSecondary || facts.Local.Role == ag.RolePrimary)

	return running && hasRole
}

// resumeLocalDatabases resumes the databases that this replica suspended when it stepped aside. It does nothing if the
// Lease is missing, or says that this replica may have diverged from the primary. The operator then decides. It also
// does nothing while that could discard commits on a secondary.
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

	if mayDiscard, err := mayResumeDiscardCommits(ctx, session, record.Notes); mayDiscard || err != nil {
		return err
	}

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

// mayResumeDiscardCommits reports whether this server is a primary that is connected to a replica with commits that a
// forced failover has lost. RESUME on a primary can resume that replica's copies too, which only a person may do.
//
// A replica without a suspended copy does not count. It may have been rebuilt, and then waits for this RESUME.
func mayResumeDiscardCommits(ctx context.Context, session *local.Session, notes *ag.Notes) (bool, error) {
	if notes == nil || len(notes.LostCommitHolders)+len(notes.UncheckedReplicas) == 0 {
		return false, nil
	}

	reading, err := session.Read(ctx)
	if err == nil {
		err = session.ReadDatabases(ctx, &reading)
	}

	if err != nil {
		return false, fmt.Errorf("read the local server: %w", err)
	}

	isConnectedWithLostCommits := func(replica ag.ConfiguredReplica) bool {
		isConnected := !slices.Contains(reading.Disconnected, replica.Server)
		mayBeSuspended := !slices.Contains(reading.NotSuspended, replica.Server)

		return isConnected && mayBeSuspended && notes.MayHoldLostCommits(strings.ToLower(replica.Server))
	}

	return reading.Role == ag.RolePrimary && slices.ContainsFunc(reading.Configured, isConnectedWithLostCommits), nil
}

// resumeSuspendedCopies sends RESUME to the databases that this replica suspended when it stepped aside. copies has a
// row for each of the group's databases on this server.
//
// It returns the names that can be removed from the stored list of suspended databases: those that receive log again,
// or have left the group. A database that was only just sent RESUME is checked again by the next call.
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

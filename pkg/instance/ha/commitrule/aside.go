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
// up to 10 s. A synchronous secondary therefore steps aside first: the primary's Keeper stops requiring it for commits,
// and then the secondary suspends its databases. These constants time that procedure.

const (
	// StepAsideTimeout is the longest time for which stepping aside delays a stop.
	StepAsideTimeout = 5 * time.Second
	// AsideFor is how long a primary excludes a replica from the commit rule after its last request.
	AsideFor = time.Minute
	// stopNoticedWithin is how long after its last request a replica that still reads as synchronized is taken to be back.
	// Had it stopped, the primary would have noticed within the session timeout of 10 s.
	stopNoticedWithin = 12 * time.Second
	// leaveNoticedWithin is the same for a replica that leaves. Its mode changes right after its last request,
	// unless that was called off.
	leaveNoticedWithin = 8 * time.Second
	// AsideEvery is the interval at which a request to step aside is repeated.
	AsideEvery = 100 * time.Millisecond
)

// asideTimeoutWithoutStop replaces StepAsideTimeout where no stop is waiting. A request can need four readings of the databases: one
// in progress, one each before and after the rule is lowered, and the secondary's own.
func (keeper *Reconciler) asideTimeoutWithoutStop() time.Duration {
	return StepAsideTimeout + 4*keeper.View.Snapshot().Local.Slow
}

// These are the values of Keeper.aside, the progress of stepping aside since sqlservr started.
const (
	asideNotStarted int32 = iota
	asideInProgress
	asideFinished
)

// asideRequests are the secondaries that want to step aside, as the primary's manager knows them.
type asideRequests struct {
	mu        sync.Mutex
	byReplica map[string]asideRequest
	// newRequest wakes the keeper.
	newRequest local.Wake
}

type asideRequest struct {
	expiresAt time.Duration
	leaves    bool
	// seenUnsynchronized is true if the replica has been seen unsynchronized since its last request.
	seenUnsynchronized bool
	answer             ag.TaskAnswer
}

func newAsideRequests() *asideRequests {
	return &asideRequests{byReplica: map[string]asideRequest{}, newRequest: local.NewWake()}
}

// addOrRenew records a request, or returns its current answer.
func (a *asideRequests) addOrRenew(t ag.AsideTask, now time.Duration) ag.TaskAnswer {
	a.mu.Lock()
	defer a.mu.Unlock()

	replica := t.Replica
	r, ok := a.byReplica[replica]
	if ok && r.answer.State == ag.TaskRefused {
		delete(a.byReplica, replica) // a new request may get another answer
		return r.answer
	}

	if !ok || now >= r.expiresAt || (t.Leaves && !r.leaves) {
		r = asideRequest{leaves: t.Leaves, answer: ag.TaskAnswer{State: ag.TaskRunning, Step: "detaching " + replica}}
		a.newRequest.Signal()
	}

	r.expiresAt = now + AsideFor
	r.seenUnsynchronized = false
	a.byReplica[replica] = r

	return r.answer
}

// listCurrent returns the replicas with a current request, and those of them that leave the group. waiting is true if a
// request has no answer yet.
func (a *asideRequests) listCurrent(now time.Duration) (names, leaving []string, waiting bool) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for name, r := range a.byReplica {
		if now >= r.expiresAt {
			delete(a.byReplica, name)
			continue
		}

		names = append(names, name)
		if r.leaves {
			leaving = append(leaving, name)
		}

		waiting = waiting || r.answer.State == ag.TaskRunning
	}

	slices.Sort(names)

	return names, leaving, waiting
}

// answerPending sets the final answer of these replicas' pending requests.
func (a *asideRequests) answerPending(names []string, answer ag.TaskAnswer) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, name := range names {
		if r, ok := a.byReplica[name]; ok && r.answer.State == ag.TaskRunning {
			r.answer = answer
			a.byReplica[name] = r
		}
	}
}

// removeReturned removes the requests of replicas that have completed their stop, or do not leave after all,
// and are synchronized.
// Until then, the number of required secondaries may be 0, which rules out a failover.
func (a *asideRequests) removeReturned(synchronized []string, now time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for name, r := range a.byReplica {
		switch since := now - (r.expiresAt - AsideFor); {
		case !slices.ContainsFunc(synchronized, func(s string) bool { return strings.EqualFold(s, name) }):
			r.seenUnsynchronized = true
			a.byReplica[name] = r
		case r.leaves && since >= leaveNoticedWithin, !r.leaves && (r.seenUnsynchronized || since >= stopNoticedWithin):
			delete(a.byReplica, name)
		}
	}
}

// removeDeparted removes the requests to leave of replicas that are no longer synchronous, so that they count at
// once if they return.
func (a *asideRequests) removeDeparted(configured []ag.ConfiguredReplica) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for name, r := range a.byReplica {
		synchronous := slices.ContainsFunc(configured, func(c ag.ConfiguredReplica) bool {
			return c.Mode == ag.ModeSynchronous && strings.EqualFold(c.Server, name)
		})
		if r.leaves && !synchronous && r.answer.State == ag.TaskDone {
			delete(a.byReplica, name)
		}
	}
}

// removeReplicas removes the requests of these secondaries, so that commits wait for them again.
func (a *asideRequests) removeReplicas(names []string) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, name := range names {
		delete(a.byReplica, name)
	}
}

// removeAll clears step-aside requests when this server is no longer the primary.
func (a *asideRequests) removeAll() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.byReplica)
}

// LetAside asks the primary's keeper to take a secondary out of the commit rule. The caller repeats the
// request until the answer is final.
func (keeper *Reconciler) LetAside(t ag.AsideTask) ag.TaskAnswer {
	record := keeper.authority.State().Record
	switch {
	case !keeper.mayMaintainRule():
		return task.Refused("%s is not the primary", keeper.Identity.Pod)
	case record.Operation != nil:
		return task.Refused("a switchover or failover is in progress")
	}

	return keeper.asideRequests.addOrRenew(t, keeper.Clock.Now().Mono)
}

// requireReturnedSecondaries makes secondaries count for commits again after their stop. It does nothing while a
// database is joining.
func (keeper *Reconciler) requireReturnedSecondaries(synchronized []string) {
	if !keeper.joining.hasDatabases() {
		keeper.asideRequests.removeReturned(synchronized, keeper.Clock.Now().Mono)
	}
}

// expectsReplacement reports whether the controller can make a connected replica synchronous in the place of
// one that is about to stop.
// That change needs the vote of the one that stops, so it gets no refusal, and waits for StepAsideTimeout at most.
func (keeper *Reconciler) expectsReplacement(seen lease.RuleSeen) bool {
	if len(seen.Aside) == len(seen.Leaving) || keeper.joining.hasDatabases() {
		return false
	}

	return slices.ContainsFunc(keeper.Replicas(), func(r config.Replica) bool {
		is := func(server string) bool { return strings.EqualFold(server, r.Name) }

		return r.Mode == ag.ModeSynchronous && !slices.ContainsFunc(seen.Disconnected, is) &&
			slices.ContainsFunc(seen.Configured, func(c ag.ConfiguredReplica) bool {
				return is(c.Server) && c.Mode == ag.ModeAsynchronous
			})
	})
}

// isSynchronousSecondary reports whether commits on the primary wait for this server.
func (keeper *Reconciler) isSynchronousSecondary(v local.Facts) bool {
	return keeper.HasLease() &&
		v.Alive &&
		v.LocalKnown &&
		v.Local.Role == ag.RoleSecondary &&
		len(v.Local.Following) > 0 &&
		slices.ContainsFunc(keeper.Replicas(), func(r config.Replica) bool {
			return r.Name == keeper.Identity.Pod && r.Mode == ag.ModeSynchronous
		})
}

// BeginAside steps aside in the background, once for each start of the server. NeedsAside reports when the stop can
// continue.
func (keeper *Reconciler) BeginAside(ctx context.Context) {
	if !keeper.asideProgress.CompareAndSwap(asideNotStarted, asideInProgress) {
		return
	}

	if keeper.Omit.Has("step-aside") {
		keeper.asideProgress.Store(asideFinished)
		return
	}

	go func() {
		defer keeper.asideProgress.Store(asideFinished)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), StepAsideTimeout)
		defer cancel()

		if err := keeper.stepAside(ctx); err != nil {
			keeper.Log.Warn(
				"This secondary stops while the primary still waits for it: commits may be blocked for some seconds",
				"err", err.Error(),
			)
		}
	}()
}

func (keeper *Reconciler) stepAside(ctx context.Context) error {
	s := keeper.NewSession()
	defer s.Close()

	reading, err := s.Read(ctx)
	if err == nil {
		err = s.ReadDatabases(ctx, &reading)
	}

	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}

	primary := keeper.Peer(reading.Primary)
	if reading.Role != ag.RoleSecondary || len(reading.Following) == 0 || primary.Name == "" {
		return nil
	}

	t := ag.Task{
		ID:    "step-aside/" + keeper.Run.Nonce,
		Kind:  ag.TaskStepAside,
		AGUID: keeper.Config.UID,
		Epoch: keeper.authority.State().Persisted.Epoch,
		Aside: &ag.AsideTask{Replica: keeper.Identity.Pod},
	}
	for {
		a, err := keeper.Peers.Task(ctx, primary, t)
		switch {
		case err != nil:
			return err
		case a.State == ag.TaskDone:
			return keeper.suspendLocalDatabases(ctx, s, reading.Following)
		case a.State != ag.TaskRunning:
			return errors.New(a.Error.Message)
		}

		if !local.Sleep(ctx, AsideEvery) {
			return fmt.Errorf("%s still waits for this replica: %w", primary.Name, ctx.Err())
		}
	}
}

// suspendLocalDatabases suspends the local secondary databases. It stores their names first; otherwise they would look suspended
// by a person and stay so.
func (keeper *Reconciler) suspendLocalDatabases(ctx context.Context, s *local.Session, databases []string) error {
	err := keeper.Objects.Update(func(o *volume.Objects) {
		for _, name := range databases {
			if !slices.Contains(o.Suspended, name) && !keeper.Omit.Has("names") {
				o.Suspended = append(o.Suspended, name)
			}
		}
	})
	if err != nil {
		return err
	}

	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	for _, name := range databases {
		if err := c.Exec(ctx, tsql.SuspendDatabase(name)); err != nil {
			return fmt.Errorf("suspend the secondary database %s: %w", name, err)
		}
	}

	return nil
}

// ResumeLoop resumes the databases that an earlier stop left suspended, until ctx ends. It also does so on a server
// that was promoted in the meantime, because a primary sends no transaction log for a suspended database.
func (keeper *Reconciler) ResumeLoop(ctx context.Context) {
	s := keeper.NewSession()
	defer s.Close()

	for keeper.Pause(ctx, keeper.Timing().Renew) {
		v := keeper.View.Snapshot()
		inRole := v.LocalKnown && (v.Local.Role == ag.RoleSecondary || v.Local.Role == ag.RolePrimary)
		if len(keeper.Objects.Get().Suspended) == 0 ||
			keeper.SteppingAside() ||
			keeper.reconnecting.Load() ||
			!v.Accepted ||
			v.Phase != local.PhaseRunning ||
			!inRole {
			s.Close()
			continue
		}

		err := keeper.resumeLocalDatabases(ctx, s)
		keeper.LogOnce("databases suspended for a stop", err)

		if err != nil {
			s.Close()
		}
	}
}

// resumeLocalDatabases resumes the databases that a stop has suspended. It leaves a replica that may have diverged to the
// operator, which finds the names in the status.
func (keeper *Reconciler) resumeLocalDatabases(ctx context.Context, s *local.Session) error {
	l, err := keeper.authority.ReadLease(ctx)
	if err != nil {
		return err
	}

	record, _ := kubestore.Decode(l, keeper.Config.UID)
	if !record.Exists || slices.Contains(record.Stale, keeper.Identity.Pod) || record.Notes.Names(keeper.Identity.Pod) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, keeper.asideTimeoutWithoutStop())
	defer cancel()

	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	results, err := c.Query(ctx, tsql.OwnCopies(keeper.Config.Group))
	if err != nil {
		return err
	}

	if len(results) != 1 || len(results[0].Rows) == 0 {
		return nil // the server has no databases of the group yet
	}

	var errs []error
	over := keeper.Objects.Get().Suspended
	for _, row := range results[0].All() {
		name := row.Text("database_name")

		i := slices.Index(over, name)
		if i < 0 {
			continue
		}

		sync := mssql.Word(row, "synchronization_state", ag.SyncStates)
		if !row.Bool("is_suspended") && (sync == ag.SyncSynchronizing || sync == ag.SyncSynchronized) {
			continue // the database has resumed
		}

		over = slices.Delete(slices.Clone(over), i, i+1)

		if row.Bool("is_suspended") {
			if err := c.Exec(ctx, tsql.ResumeDatabase(name)); err != nil {
				errs = append(errs, fmt.Errorf("resume the secondary database %s: %w", name, err))
			}
		}
	}

	if len(over) > 0 {
		errs = append(errs, keeper.Objects.Update(func(o *volume.Objects) {
			o.Suspended = slices.DeleteFunc(slices.Clone(o.Suspended), func(name string) bool {
				return slices.Contains(over, name)
			})
		}))
		keeper.Log.Info("Secondary databases were resumed", "databases", strings.Join(over, ", "))
	}

	return errors.Join(errs...)
}

// ResetAside must be called before each start of sqlservr.
func (keeper *Reconciler) ResetAside() { keeper.asideProgress.Store(asideNotStarted) }

// SteppingAside reports whether this server has begun to step aside since it started.
func (keeper *Reconciler) SteppingAside() bool { return keeper.asideProgress.Load() != asideNotStarted }

// NeedsAside reports whether a stop must wait, because this server has yet to step aside or is doing so.
func (keeper *Reconciler) NeedsAside(v local.Facts) bool {
	return keeper.asideProgress.Load() != asideFinished && (keeper.isSynchronousSecondary(v) || keeper.asideProgress.Load() == asideInProgress)
}

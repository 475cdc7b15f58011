//go:build linux

package instance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/state"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// A server that is stopped cleanly keeps its session with the primary until it has ended, and every
// commit waits for it, for up to 10 s. So the manager of a synchronous secondary steps aside first:
// the keeper of the primary stops counting it, then its copies are suspended.

const (
	// asidePatience is how long a stop is held up by that.
	asidePatience = 5 * time.Second
	// asideFor is how long at most a primary goes on without a replica that has asked: it is away or back then.
	asideFor = time.Minute
	// asideEvery is the distance of two questions.
	asideEvery = 100 * time.Millisecond
)

// How far stepping aside has come in this run of the server.
const (
	asideNotYet int32 = iota
	asideUnderWay
	asideOver
)

// asides are the secondaries that want to step aside, as the primary's manager knows them.
type asides struct {
	mu sync.Mutex
	by map[string]asideRequest
	// asked wakes the keeper.
	asked chan struct{}
}

type asideRequest struct {
	until  time.Duration
	leaves bool
	// away: the replica was not synchronized at some time since it last asked.
	away   bool
	answer ag.TaskAnswer
}

func newAsides() *asides {
	return &asides{by: map[string]asideRequest{}, asked: make(chan struct{}, 1)}
}

// ask enters a request, or tells what has become of it.
func (a *asides) ask(t ag.AsideTask, now time.Duration) ag.TaskAnswer {
	a.mu.Lock()
	defer a.mu.Unlock()
	replica := t.Replica
	r, ok := a.by[replica]
	if ok && r.answer.State == ag.TaskRefused {
		delete(a.by, replica) // whoever asks again may get another answer
		return r.answer
	}
	if !ok || now >= r.until || t.Leaves && !r.leaves {
		r = asideRequest{leaves: t.Leaves, answer: ag.TaskAnswer{State: ag.TaskRunning, Step: "detaching " + replica}}
		select {
		case a.asked <- struct{}{}:
		default:
		}
	}
	r.until, r.away = now+asideFor, false
	a.by[replica] = r
	return r.answer
}

// names are those that count now, and those of them that leave; waiting tells whether one has no answer yet.
func (a *asides) names(now time.Duration) (names, leaving []string, waiting bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for name, r := range a.by {
		if now >= r.until {
			delete(a.by, name)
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

// tell answers those that a round of the keeper has counted out.
func (a *asides) tell(names []string, answer ag.TaskAnswer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, name := range names {
		if r, ok := a.by[name]; ok && r.answer.State == ag.TaskRunning {
			r.answer = answer
			a.by[name] = r
		}
	}
}

// returned ends the requests of replicas that were away and are synchronized again: their stop is over. Until then
// k may be 0, and no failover is possible.
func (a *asides) returned(synchronized []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for name, r := range a.by {
		switch {
		case !slices.ContainsFunc(synchronized, func(s string) bool { return strings.EqualFold(s, name) }):
			r.away = true
			a.by[name] = r
		case r.away && !r.leaves:
			delete(a.by, name)
		}
	}
}

// back: these secondaries count again.
func (a *asides) back(names []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, name := range names {
		delete(a.by, name)
	}
}

// forget: this run is no primary any more.
func (a *asides) forget() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.by)
}

func refusedTask(format string, args ...any) ag.TaskAnswer {
	return ag.TaskAnswer{State: ag.TaskRefused, Error: &ag.Error{Kind: ag.ErrConflict, Message: fmt.Sprintf(format, args...)}}
}

// letAside answers a secondary that is about to stop, or whoever is about to take one out of the commit rule.
func (m *manager) letAside(t ag.AsideTask) ag.TaskAnswer {
	record := m.authority.get().Record
	switch {
	case !m.mayKeep():
		return refusedTask("%s is not the primary", m.id.Pod)
	case record.Operation != nil:
		return refusedTask("a switchover or failover is in progress")
	}
	return m.asides.ask(t, m.clock.now().Mono)
}

// countReturned lets secondaries count again after their stop. A database that is joining keeps them all aside.
func (m *manager) countReturned(synchronized []string) {
	if !m.alones.any() {
		m.asides.returned(synchronized)
	}
}

// synchronousSecondary: commits wait for this server.
func (m *manager) synchronousSecondary(v viewCopy) bool {
	return m.hasAuthority() && v.alive && v.localKnown && v.local.role == ag.RoleSecondary && len(v.local.following) > 0 &&
		slices.ContainsFunc(m.replicas(), func(r config.Replica) bool { return r.Name == m.id.Pod && r.Mode == ag.ModeSynchronous })
}

// beginAside steps aside once in a run of the server; the stop goes on when that is over.
func (m *manager) beginAside(ctx context.Context) {
	if !m.aside.CompareAndSwap(asideNotYet, asideUnderWay) {
		return
	}
	if m.omit.Has("step-aside") {
		m.aside.Store(asideOver)
		return
	}
	go func() {
		defer m.aside.Store(asideOver)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), asidePatience)
		defer cancel()
		if err := m.stepAside(ctx); err != nil {
			m.log.Warn("This secondary stops while the primary still waits for it: commits may be blocked for some seconds", "err", err.Error())
		}
	}()
}

func (m *manager) stepAside(ctx context.Context) error {
	s := &localSession{m: m}
	defer s.close()
	local, err := s.read(ctx)
	if err == nil {
		err = s.readDatabases(ctx, &local)
	}
	if err != nil {
		return fmt.Errorf("read the local server: %w", err)
	}
	primary := m.peer(local.primary)
	if local.role != ag.RoleSecondary || len(local.following) == 0 || primary.Name == "" {
		return nil
	}
	t := ag.Task{
		ID: "step-aside/" + m.run.Nonce, Kind: ag.TaskStepAside, AGUID: m.cfg.UID,
		Epoch: m.authority.get().Persisted.Epoch, Aside: &ag.AsideTask{Replica: m.id.Pod},
	}
	for {
		a, err := m.peers.Task(ctx, primary, t)
		switch {
		case err != nil:
			return err
		case a.State == ag.TaskDone:
			return m.suspendOwn(ctx, s, local.following)
		case a.State != ag.TaskRunning:
			return errors.New(a.Error.Message)
		}
		if !pause(ctx, asideEvery) {
			return fmt.Errorf("%s still waits for this replica: %w", primary.Name, ctx.Err())
		}
	}
}

// suspendOwn writes the names first: a copy that nobody knows of would stay suspended as if a person
// had done it.
func (m *manager) suspendOwn(ctx context.Context, s *localSession, databases []string) error {
	err := m.objects.update(func(o *remembered) {
		for _, name := range databases {
			if !slices.Contains(o.Suspended, name) && !m.omit.Has("names") {
				o.Suspended = append(o.Suspended, name)
			}
		}
	})
	if err != nil {
		return err
	}
	c, err := s.open(ctx)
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

// resumeRounds resumes what an earlier stop has left suspended.
func (m *manager) resumeRounds(ctx context.Context) {
	s := &localSession{m: m}
	defer s.close()
	for pause(ctx, m.timing().Renew) {
		v := m.view.snapshot()
		if len(m.objects.get().Suspended) == 0 || m.aside.Load() != asideNotYet || !v.accepted || v.phase != phaseRunning || !v.localKnown || v.local.role != ag.RoleSecondary {
			s.close()
			continue
		}
		err := m.resumeOwn(ctx, s)
		m.logOnce("databases suspended for a stop", err)
		if err != nil {
			s.close()
		}
	}
}

// resumeOwn is one round. A replica that may hold what others lack, or lacks what they have, is the
// controller's to help: status tells it which copies no person has suspended.
func (m *manager) resumeOwn(ctx context.Context, s *localSession) error {
	l, err := m.readLease(ctx)
	if err != nil {
		return err
	}
	record, _ := state.Decode(l, m.cfg.UID)
	if !record.Exists || slices.Contains(record.Stale, m.id.Pod) || record.Notes.Names(m.id.Pod) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, asidePatience)
	defer cancel()
	c, err := s.open(ctx)
	if err != nil {
		return err
	}
	results, err := c.Query(ctx, tsql.OwnCopies(m.cfg.Group))
	if err != nil {
		return err
	}
	if len(results) != 1 || len(results[0].Rows) == 0 {
		return nil // it does not follow anybody yet
	}
	var errs []error
	over := m.objects.get().Suspended
	for _, row := range results[0].All() {
		name := row.Text("database_name")
		i := slices.Index(over, name)
		if i < 0 {
			continue
		}
		sync := mssql.Word(row, "synchronization_state", ag.SyncStates)
		if !row.Bool("is_suspended") && (sync == ag.SyncSynchronizing || sync == ag.SyncSynchronized) {
			continue // seen resumed
		}
		over = slices.Delete(slices.Clone(over), i, i+1)
		if row.Bool("is_suspended") {
			if err := c.Exec(ctx, tsql.ResumeDatabase(name)); err != nil {
				errs = append(errs, fmt.Errorf("resume the secondary database %s: %w", name, err))
			}
		}
	}
	if len(over) > 0 {
		errs = append(errs, m.objects.update(func(o *remembered) {
			o.Suspended = slices.DeleteFunc(slices.Clone(o.Suspended), func(name string) bool { return slices.Contains(over, name) })
		}))
		m.log.Info("Secondary databases were resumed", "databases", strings.Join(over, ", "))
	}
	return errors.Join(errs...)
}

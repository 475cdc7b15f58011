//go:build linux

package instance

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
)

// joiningServer is a server without a group: JOIN is refused until linked.
type joiningServer struct {
	mu     sync.Mutex
	linked time.Time
	done   []string
	closed bool
}

func (n *joiningServer) Close() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.closed = true

	return nil
}

func (n *joiningServer) isClosed() bool {
	n.mu.Lock()
	defer n.mu.Unlock()

	return n.closed
}

// linkedFrom is when JOIN begins to work.
func (n *joiningServer) linkedFrom(at time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.linked = at
}

func (n *joiningServer) Exec(ctx context.Context, batch string) error {
	_, err := n.Query(ctx, batch)
	return err
}

func (n *joiningServer) Query(_ context.Context, batch string) ([]mssql.Result, error) {
	n.mu.Lock()
	defer n.mu.Unlock()

	for _, verb := range []string{"JOIN WITH", "ALTER AUTHORIZATION", "GRANT CREATE ANY DATABASE"} {
		if !strings.Contains(batch, verb) {
			continue
		}

		if verb == "JOIN WITH" && time.Now().Before(n.linked) {
			return nil, &ag.Error{
				Kind:    ag.ErrMsg,
				Number:  ag.MsgJoinFailed,
				All:     []int32{ag.MsgNotConnected, ag.MsgJoinFailed},
				Message: "not active",
			}
		}

		n.done = append(n.done, verb)
	}

	return nil, nil
}

func joinTask() ag.Task {
	return ag.Task{
		ID:    "join ag1-0/5",
		Kind:  ag.TaskMember,
		AGUID: "uid-1",
		Epoch: 5,
		Member: &ag.MemberTask{
			Group:    "ag1",
			External: true,
			Replica:  ag.ConfiguredReplica{Server: "ag1-0", Mode: ag.ModeSynchronous},
		},
	}
}

func inTasks(t *testing.T, server mssql.Conn, scenario func(b *managerFixture)) {
	t.Helper()
	withPreparedManager(t, func(b *managerFixture) {
		usual := b.m.Dial
		b.m.Dial = func(ctx context.Context, user, password string) (mssql.Conn, error) {
			if user == local.SALogin {
				return server, nil
			}

			return usual(ctx, user, password)
		}
	}, func(t *testing.T, b *managerFixture) {
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { b.m.taskLoop(ctx) })
		defer wg.Wait()
		defer cancel()
		b.run(5 * time.Second)

		if err := b.m.databases.MarkRecordComplete(); err != nil {
			t.Fatal(err)
		}

		scenario(b)
	})
}

func (b *managerFixture) ask(task ag.Task) ag.TaskAnswer {
	b.t.Helper()

	task.AGUID = b.m.Config.UID
	a, err := handler{b.m}.Task(b.t.Context(), task)
	if err != nil {
		b.t.Fatal(err)
	}

	b.run(0)

	return a
}

func TestTask_JoinsAsSoonAsThePrimaryIsLinked(t *testing.T) {
	t.Parallel()
	n := &joiningServer{}
	inTasks(t, n, func(b *managerFixture) {
		n.linkedFrom(time.Now().Add(2 * time.Minute))

		for range 115 {
			if a := b.ask(joinTask()); a.State != ag.TaskRunning {
				b.t.Fatalf("answered %+v before there was a link", a)
			}

			b.run(time.Second)
		}

		if a := b.ask(joinTask()); !strings.Contains(a.Step, "waiting for a connection to the primary") {
			b.t.Errorf("step %q does not say what is waited for", a.Step)
		}

		b.run(10 * time.Second)

		if a := b.ask(joinTask()); a.State != ag.TaskDone || !n.isClosed() {
			b.t.Fatalf("answered %+v, session closed: %t", a, n.isClosed())
		}

		if want := []string{
			"JOIN WITH",
			"GRANT CREATE ANY DATABASE",
			"ALTER AUTHORIZATION",
		}; !slices.Equal(n.done, want) {
			b.t.Errorf("did %q, want %q", n.done, want)
		}
	})
}

func TestTask_EndsWhenNobodyAsksAnyMore(t *testing.T) {
	t.Parallel()
	n := &joiningServer{}
	inTasks(t, n, func(b *managerFixture) {
		n.linkedFrom(time.Now().Add(time.Hour))
		b.ask(joinTask())
		b.run(task.IdleTimeout - time.Second)

		if n.isClosed() {
			b.t.Fatal("the task ended too early")
		}

		b.run(2 * time.Second)

		if !n.isClosed() {
			b.t.Fatal("the task goes on although nobody asks for it")
		}

		if a := b.ask(joinTask()); a.State != ag.TaskFailed {
			b.t.Errorf("answered %+v", a)
		}

		if a := b.ask(joinTask()); a.State != ag.TaskRunning {
			b.t.Errorf("asked again it answered %+v", a)
		}
	})
}

func TestTask_IsRefusedWhereItDoesNotConcernThisRun(t *testing.T) {
	t.Parallel()
	inTasks(t, &joiningServer{}, func(b *managerFixture) {
		for name, change := range map[string]func(*ag.Task){
			"another kind":   func(x *ag.Task) { x.Kind = "paint" },
			"an older epoch": func(x *ag.Task) { x.Epoch = 4 },
			"a grant not yet seen": func(x *ag.Task) {
				x.Epoch = 6
				x.Member.Create = true
			},
		} {
			task := joinTask()
			change(&task)

			if a := b.ask(task); a.State != ag.TaskRefused || a.Error == nil || a.Error.Message == "" {
				b.t.Errorf("%s: answered %+v", name, a)
			}
		}

		other := joinTask()
		other.AGUID = "another"
		if a, err := (handler{b.m}).Task(b.t.Context(), other); err != nil || a.State != ag.TaskRefused {
			b.t.Errorf("another resource: answered %+v, %v", a, err)
		}
	})
}

// primary is a server whose group has a database once it was added, and a copy in time.
type primary struct {
	mu      sync.Mutex
	names   []string // created
	grouped map[string]bool
	copied  map[string]bool // what a secondary has
	removed []string
	// most databases without a copy at a time, and how long there was one
	most  int
	since time.Time
	worst time.Duration
}

// without counts the databases of the group that no secondary has. Nobody can be promoted then.
func (p *primary) without() {
	n := 0
	for name := range p.grouped {
		if !p.copied[name] {
			n++
		}
	}

	switch p.most = max(p.most, n); {
	case n == 0:
		p.since = time.Time{}
	case p.since.IsZero():
		p.since = time.Now()
	default:
		p.worst = max(p.worst, time.Since(p.since))
	}
}

func (p *primary) with(f func(*primary)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p)
}

func (p *primary) Close() error { return nil }

func (p *primary) Exec(ctx context.Context, batch string) error {
	_, err := p.Query(ctx, batch)
	return err
}

func (p *primary) Query(_ context.Context, batch string) ([]mssql.Result, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	name := ""
	for _, n := range []string{"orders", "crm", "late"} {
		if strings.Contains(batch, "["+n+"]") || strings.Contains(batch, "N'"+n+"'") {
			name = n
		}
	}

	defer p.without()

	switch {
	case strings.Contains(batch, "AS synchronized"):
		copies := int64(0)
		if p.copied[name] {
			copies = 1
		}

		return []mssql.Result{
			mssqltest.Table([]string{"secondaries", "synchronized", "copied_bytes", "total_bytes", "grouped"}, []any{
				int64(1),
				copies,
				int64(1),
				int64(4),
				p.grouped[name],
			}),
		}, nil
	case strings.Contains(batch, "AS log_chain"):
		r := mssqltest.Table([]string{"name", "state", "recovery_model", "grouped", "log_chain", "of_sa"})
		if slices.Contains(p.names, name) {
			r.Rows = append(r.Rows, []any{name, int64(0), int64(1), p.grouped[name], true, true})
		}

		return []mssql.Result{r}, nil
	case strings.Contains(batch, "CREATE DATABASE"):
		p.names = append(p.names, name)
	case strings.Contains(batch, "ADD DATABASE"):
		p.grouped[name] = true
	case strings.Contains(batch, "REMOVE DATABASE"):
		delete(p.grouped, name)
		p.removed = append(p.removed, name)
	}

	return nil, nil
}

func databaseTask(name string) ag.Task {
	return ag.Task{
		ID:       "add database " + name + "/5",
		Kind:     ag.TaskDatabase,
		AGUID:    "uid-1",
		Epoch:    5,
		Database: &ag.DatabaseTask{Group: "ag1", Name: name},
	}
}

// Two databases join at a time. However many want to, nobody can be promoted for 30 seconds at most.
func TestTask_DatabasesJoinTwoAtATimeAndEachQuestionGetsItsAnswer(t *testing.T) {
	t.Parallel()
	p := &primary{grouped: map[string]bool{}, copied: map[string]bool{}}
	inTasks(t, p, func(b *managerFixture) {
		ended := map[string]ag.TaskAnswer{}
		for second := range 120 {
			for _, name := range []string{"orders", "crm", "late"} {
				if _, ok := ended[name]; ok {
					continue
				}

				if a := b.ask(databaseTask(name)); a.State != ag.TaskRunning {
					ended[name] = a
				} else if strings.HasPrefix(a.Step, "copying") && a.Percent != 25 {
					b.t.Errorf("answered %+v", a)
				}
			}

			b.run(time.Second)
			p.with(func(p *primary) {
				p.copied["crm"] = second > 20 // the first one gets no copy
				p.copied["late"] = p.grouped["late"] && !p.grouped["orders"]
				p.without()
			})
		}

		if a := ended["orders"]; a.State != ag.TaskFailed ||
			!strings.Contains(a.Error.Message, "taken out again") ||
			!slices.Equal(p.removed, []string{"orders"}) {
			b.t.Errorf("without a copy in time: %+v, removed %q", a, p.removed)
		}

		for _, name := range []string{"crm", "late"} {
			if a := ended[name]; a.State != ag.TaskDone || !p.grouped[name] {
				b.t.Errorf("%s with a copy in time: %+v", name, a)
			}
		}

		if p.most != 2 || p.worst > 31*time.Second {
			b.t.Errorf("%d joined at a time, and nobody could be promoted for %s", p.most, p.worst)
		}
	})
}

// Copying a large database takes hours, for which a person has agreed to wait. Nobody else has.
func TestTask_LargeDatabasesThatPeopleAddHoldUpNoOthers(t *testing.T) {
	t.Parallel()
	p := &primary{grouped: map[string]bool{}, copied: map[string]bool{"late": true}}
	inTasks(t, p, func(b *managerFixture) {
		large := func(name string) ag.TaskAnswer {
			task := databaseTask(name)
			task.Database.PersonAgreed = true

			return b.ask(task)
		}
		for range 60 {
			for _, name := range []string{"orders", "crm"} {
				if a := large(name); a.State != ag.TaskRunning {
					b.t.Fatalf("%s without a copy: %+v", name, a)
				}
			}

			if a := b.ask(databaseTask("late")); a.State == ag.TaskDone {
				return
			} else if a.State != ag.TaskRunning {
				b.t.Fatalf("answered %+v", a)
			}

			b.run(time.Second)
		}

		b.t.Error("a small database waits for the large ones")
	})
}

func TestTask_OneDatabaseHasOneTask(t *testing.T) {
	t.Parallel()
	p := &primary{grouped: map[string]bool{}, copied: map[string]bool{}}
	inTasks(t, p, func(b *managerFixture) {
		b.ask(databaseTask("orders"))

		again := databaseTask("ORDERS")
		if a := b.ask(again); !strings.HasPrefix(a.Step, "waiting for an earlier task") {
			b.t.Errorf("another task for it begins: %+v", a)
		}

		if a := b.ask(joinTask()); !strings.HasPrefix(a.Step, "waiting for an earlier task") {
			b.t.Errorf("a task of another kind begins: %+v", a)
		}
	})
}

func TestTask_ADatabaseIsMadeOnlyWhereTheLeaseIsHeld(t *testing.T) {
	t.Parallel()
	inTasks(t, &primary{grouped: map[string]bool{}, copied: map[string]bool{}}, func(b *managerFixture) {
		task := databaseTask("orders")
		task.Epoch = 6
		if a := b.ask(task); a.State != ag.TaskRefused {
			b.t.Errorf("answered %+v", a)
		}

		task.Database.OnSecondary = true
		if a := b.ask(task); a.State != ag.TaskRunning {
			b.t.Errorf("a secondary answered %+v", a)
		}
	})
}

// Nobody grants anything with CLUSTER_TYPE = NONE: the server's role decides.
func TestTask_WithoutALeaseNoGrantIsAwaited(t *testing.T) {
	t.Parallel()
	b := newManagerFixture(t, t.TempDir())
	create := joinTask()

	database := databaseTask("orders")
	create.Member.Create = true
	for _, task := range []ag.Task{create, database} {
		task.AGUID = b.m.Config.UID
		if b.m.whyNotRunTask(task) == "" {
			t.Errorf("%s begins before the grant is known", task.ID)
		}
	}

	b.m.Config.Lease = ""
	b.m.Config.IsClusterTypeExternal = false
	for _, task := range []ag.Task{create, database} {
		task.AGUID = b.m.Config.UID
		if why := b.m.whyNotRunTask(task); why != "" {
			t.Errorf("%s is refused: %s", task.ID, why)
		}
	}
}

func TestTask_LoginsAndComparisonsReachTheCopier(t *testing.T) {
	t.Parallel()
	n := &joiningServer{}
	inTasks(t, n, func(b *managerFixture) {
		login := ag.Task{ID: "login", Kind: ag.TaskLogin, Epoch: 6, Login: &ag.LoginTask{Name: "web"}}
		if a := b.ask(login); a.State != ag.TaskRefused {
			b.t.Errorf("a server that does not hold this grant answered %+v", a)
		}

		n.linkedFrom(time.Now().Add(time.Hour))
		b.ask(joinTask())

		login.Epoch = 5
		if a := b.ask(login); a.State != ag.TaskRunning || a.Step != ag.StepBeginning {
			b.t.Errorf("the login does not begin beside another task: %+v", a)
		}

		if a := b.ask(ag.Task{ID: "objects", Kind: ag.TaskObjects, Epoch: 5}); a.State != ag.TaskDone {
			b.t.Errorf("a comparison without copying answered %+v", a)
		}
	})
}

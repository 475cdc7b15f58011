//go:build linux

package instance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/endpointprobe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// managerFixture is one manager without a process: its loops run in virtual time against a
// server, an API server and peers that follow the rules that matter here.
type managerFixture struct {
	// spool is empty unless the test takes backups.
	spool spool.Ports
	t     *testing.T
	m     *manager
	clock *instancetest.Clock
	sql   *fixtureServer
	api   *fixtureAPI
	peers *fixturePeers
	file  *volume.StateFile
	// connect stands for the network to the mirroring endpoints.
	connect endpointprobe.ConnectFunc
	// lists is nil unless the test copies logins.
	lists serverobjects.Lister
}

// withManager runs a scenario in virtual time: a group of replicas ag1-0 (this one) to
// ag1-2, all synchronous, k = 1, this run the holder and its server PRIMARY.
func withManager(t *testing.T, scenario func(t *testing.T, b *managerFixture)) {
	t.Helper()
	withPreparedManager(t, func(*managerFixture) {}, scenario)
}

// withPreparedManager changes the fixture before the manager's loops run.
func withPreparedManager(
	t *testing.T,
	prepare func(b *managerFixture),
	scenario func(t *testing.T, b *managerFixture),
) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		b := newManagerFixture(t, dir)
		prepare(b)
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { b.m.guard.LeaseLoop(ctx) })
		wg.Go(func() { b.m.guard.WriteLeaseLoop(ctx) })
		wg.Go(func() { b.m.commitRule.RuleLoop(ctx) })
		wg.Go(func() { b.m.guard.HealthLoop(ctx) })
		wg.Go(func() { b.m.monitor.QueueLoop(ctx) })
		wg.Go(func() { b.m.commitRule.ResumeLoop(ctx) })
		defer wg.Wait()
		defer cancel()
		scenario(t, b)
	})
}

func newManagerFixture(t *testing.T, dir string) *managerFixture {
	t.Helper()
	b := newManagerFixtureOf(t, dir)
	b.t = t

	return b
}

func newManagerFixtureOf(t testing.TB, dir string) *managerFixture {
	t.Helper()
	server, files := instancetest.NewServer(t, dir)
	cfg := server.Config
	b := &managerFixture{
		clock: server.Clock.(*instancetest.Clock),
		peers: &fixturePeers{answer: map[string]bool{}},
		file:  files.State,
	}
	b.sql = &fixtureServer{
		role:       ag.RolePrimary,
		leaseUntil: time.Now().Add(cfg.Timing.WriteLease.Duration),
		lease:      true,
		k:          1,
		sync:       map[string]bool{"ag1-1": true, "ag1-2": true},
		group:      cfg.Group,
	}
	b.api = newFixtureAPI(cfg, ag.Authority{
		AGUID:       cfg.UID,
		Holder:      server.Run,
		Epoch:       5,
		LastPrimary: "ag1-0",
		CommitRule: ag.CommitRule{
			Number:              3,
			RequiredSecondaries: 1,
			Members:             []ag.Member{{Replica: "ag1-0"}, {Replica: "ag1-1"}, {Replica: "ag1-2"}},
		},
	})
	server.Peers = b.peers
	server.Dial = func(ctx context.Context, user, password string) (mssql.Conn, error) {
		if err := b.sql.wait(ctx, false); err != nil {
			return nil, err
		}

		var refusal error
		b.sql.with(func(s *fixtureServer) { refusal = s.refuses })

		if refusal != nil {
			return nil, refusal
		}

		return &fixtureConn{server: b.sql}, nil
	}
	server.DialDAC = func(ctx context.Context, user, _ string) (mssql.Conn, error) {
		if err := b.sql.wait(ctx, true); err != nil {
			return nil, err
		}

		if user != local.ManagerLogin {
			return nil, &ag.Error{Kind: ag.ErrLogin, Message: "only sysadmin"}
		}

		taken := false
		b.sql.with(func(s *fixtureServer) {
			taken = s.admin
			if !taken {
				s.admin = true
				s.admins = s.admins + 1
			}
		})

		if taken {
			return nil, &ag.Error{
				Kind:    ag.ErrMsg,
				Number:  17810,
				All:     []int32{17810},
				Message: "a dedicated administrator connection already exists",
			}
		}

		return &fixtureConn{server: b.sql, admin: true}, nil
	}
	b.assemble(server)

	return b
}

// assemble creates the manager. Call it again after a change of the run, the timing or the API server.
func (b *managerFixture) assemble(server *local.Server) {
	connect := func(ctx context.Context, address string) error { return b.connect(ctx, address) }
	b.m = assembleManager(server, b.file, initialLeaseState(server, b.file), externalDeps{
		api:          b.api,
		connect:      connect,
		objectLister: b.lists,
		spool:        b.spool,
	})
}

// run lets virtual time pass.
func (b *managerFixture) run(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// killed is the reason of a kill, or nil.
func (b *managerFixture) killed() *exit.Error {
	select {
	case e := <-b.m.killRequests:
		return e
	default:
		return nil
	}
}

// fixtureServer is a SQL Server as far as this package asks it.
type fixtureServer struct {
	mu         sync.Mutex
	group      string
	role       ag.Role
	lease      bool
	leaseUntil time.Time
	fresh      bool // the lease begins with the first renewal, and shows as none before
	// resolves: the role ends with the lease; else the server stays PRIMARY and answers 988.
	resolves bool
	// stuck: OFFLINE changes nothing.
	stuck bool
	k     int32
	// slow is how long an ALTER of k takes. It is carried out then, also when its client has given up.
	slow    time.Duration
	altered []lateAlter
	sync    map[string]bool
	// idle: a copy that has all log, and is not SYNCHRONIZED until more is written.
	idle string
	// primary is whom it follows; suspended its own copy of the database.
	primary   string
	suspended bool
	// suspendedReplica is another replica whose copy is suspended.
	suspendedReplica string
	frozen           bool
	bad              bool // sp_server_diagnostics reports an error
	// expiredLate: the clock of the server is ahead by this much.
	ahead    time.Duration
	pending  time.Duration
	renewals []time.Time
	offlines []time.Time
	done     []string // what was carried out, in order
	// telling is how long it takes to tell the states of databases.
	telling time.Duration
	// backlogErr fails the readings of the backlog.
	backlogErr error
	// unit of the remaining write lease; 0 is a millisecond.
	unit time.Duration
	// busy: no worker thread is free but that of the administrator connection. It is open, or was: admins times.
	busy   bool
	admin  bool
	admins int
	// adminRenewal is the answer to a renewal over it.
	adminRenewal error
	// refuses is the answer to new logins on the port, if any. cut: the session that asks for diagnostics next is lost.
	refuses error
	cut     bool
}

type lateAlter struct {
	at time.Time
	k  int32
}

// settle applies the passing of time.
func (s *fixtureServer) settle() {
	s.altered = slices.DeleteFunc(s.altered, func(a lateAlter) bool {
		due := !time.Now().Before(a.at)
		if due {
			s.k = a.k
			s.done = append(s.done, fmt.Sprintf("alter k=%d", a.k))
		}

		return due
	})
	if s.lease && !s.fresh && s.role == ag.RolePrimary && s.resolves && !time.Now().Before(s.leaseUntil) {
		s.role = ag.RoleResolving
		s.done = append(s.done, "lease expired")
	}
}

func (s *fixtureServer) with(f func(*fixtureServer)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.settle()
	f(s)
}

// wait hangs while the server is frozen, or has no worker thread for the session.
func (s *fixtureServer) wait(ctx context.Context, admin bool) error {
	for {
		s.mu.Lock()
		frozen := s.frozen || (s.busy && !admin)
		s.mu.Unlock()

		if !frozen {
			return nil
		}

		if !local.Sleep(ctx, 10*time.Millisecond) {
			return &ag.Error{Kind: ag.ErrTimeout, Message: "no answer in time"}
		}
	}
}

type fixtureConn struct {
	server *fixtureServer
	admin  bool
}

func (c *fixtureConn) Close() error {
	if c.admin {
		c.server.with(func(s *fixtureServer) { s.admin = false })
	}

	return nil
}

func (c *fixtureConn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

var (
	untilText = regexp.MustCompile(`SYSUTCDATETIME\(\) >= '([^']+)'`)
	leaseText = regexp.MustCompile(`WRITE_LEASE_VALIDITY = (\d+)`)
	kText     = regexp.MustCompile(`REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = (\d+)\)`)
)

func (c *fixtureConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if err := c.server.wait(ctx, c.admin); err != nil {
		return nil, err
	}

	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()
	s.settle()

	if m := untilText.FindStringSubmatch(batch); m != nil {
		until, err := time.Parse("2006-01-02T15:04:05.0000000", m[1])
		if err != nil {
			return nil, err
		}

		if !time.Now().UTC().Add(s.ahead).Before(until) {
			return []mssql.Result{{Columns: []string{tsql.RefusedColumn}, Rows: [][]any{{tsql.RefusedExpired}}}}, nil
		}
	}

	switch {
	case batch == tsql.ManagerState(s.group):
		return s.stateResults()[:tsql.ManagerStateSets], nil
	case batch == tsql.ManagerDatabases(s.group):
		results := s.stateResults()[tsql.ManagerStateSets:]
		if telling := s.telling; telling > 0 {
			s.mu.Unlock()
			answered := local.Sleep(ctx, telling)
			s.mu.Lock()
			if !answered {
				return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "no answer in time"}
			}
		}

		return results, nil
	case leaseText.MatchString(batch) && c.admin && s.adminRenewal != nil:
		return nil, s.adminRenewal
	case leaseText.MatchString(batch):
		return nil, s.renew(leaseText.FindStringSubmatch(batch)[1])
	case kText.MatchString(batch):
		k, err := strconv.Atoi(kText.FindStringSubmatch(batch)[1])
		if err != nil {
			return nil, err
		}

		s.altered = append(s.altered, lateAlter{at: time.Now().Add(s.slow), k: int32(k)})
		if slow := s.slow; slow > 0 {
			s.mu.Unlock()
			answered := local.Sleep(ctx, slow)
			s.mu.Lock()
			if !answered {
				return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "no answer in time"}
			}
		}

		s.settle()

		return nil, nil
	case strings.Contains(batch, "OFFLINE"):
		if !s.stuck {
			s.role = ag.RoleResolving
		}

		s.done = append(s.done, "offline")
		s.offlines = append(s.offlines, time.Now())

		return nil, nil
	case batch == tsql.Backlog():
		return make([]mssql.Result, tsql.BacklogSets), s.backlogErr
	case batch == tsql.ManagerCopies(s.group):
		return []mssql.Result{
			{
				Columns: []string{
					"replica_server_name", "database_name", "synchronization_state", "is_suspended",
					"log_send_queue_size", "redo_queue_size", "secondary_lag_seconds", "database_state",
					"suspend_reason", "log_reuse",
				},
				Rows: [][]any{
					{"AG1-0", "db", int64(2), false, nil, nil, nil, int64(0), nil, "AVAILABILITY_REPLICA"},
					{
						"AG1-1",
						"db",
						int64(1),
						true,
						int64(3),
						int64(2),
						int64(7),
						nil,
						int64(0),
						"AVAILABILITY_REPLICA",
					},
					{"AG1-1", "logs", int64(1), false, int64(0), int64(0), int64(7), nil, nil, "NOTHING"},
					{"AG1-2", "db", nil, nil, nil, nil, nil, nil, nil, nil},
				},
			},
			{Columns: []string{"state", "expiry_date"}, Rows: [][]any{{int64(0), time.Unix(1900000000, 0).UTC()}}},
			{
				Columns: []string{
					"replica_server_name", "database_name", "current_state", "is_source", "failure_state_desc",
					"number_of_attempts", "start_time", "completion_time",
				},
				Rows: [][]any{
					{"AG1-2", "db", "SEEDING", true, nil, int64(2), time.Unix(1800000100, 0).UTC(), nil},
					{
						"AG1-2",
						"db",
						"FAILED",
						true,
						"Seeding Check Message Timeout",
						int64(1),
						time.Unix(1800000000, 0).UTC(),
						time.Unix(1800000050, 0).UTC(),
					},
				},
			},
			{
				Columns: []string{
					"local_database_name", "remote_machine_name", "role", "transfer_rate_bytes_per_second",
					"transferred_size_bytes", "database_size_bytes", "estimate_time_complete_utc", "failure_message",
				},
				Rows: [][]any{{
					"db",
					"TCP://ag1-2.ag1.default.svc:5022",
					"Source",
					int64(100),
					int64(610),
					int64(1000),
					nil,
					nil,
				}},
			},
		}, nil
	case batch == tsql.SuspendDatabase("db"), batch == tsql.ResumeDatabase("db"):
		s.suspended = batch == tsql.SuspendDatabase("db")
		s.done = append(s.done, fmt.Sprintf("suspended: %t", s.suspended))

		return nil, nil
	case batch == tsql.OwnCopies(s.group):
		sync := int64(2)
		if s.suspended {
			sync = 0
		}

		return []mssql.Result{{
			Columns: []string{"database_name", "is_suspended", "synchronization_state"},
			Rows:    [][]any{{"db", s.suspended, sync}},
		}}, nil
	case batch == tsql.Checkpoint("db"):
		if s.idle != "" {
			s.sync[s.idle] = true
			s.idle = ""
		}

		s.done = append(s.done, "checkpoint")

		return nil, nil
	case batch == tsql.Diagnostics() && s.cut:
		s.cut = false
		return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "connection lost"}
	case batch == tsql.Diagnostics():
		return []mssql.Result{instancetest.DiagnosticsResult(s.bad)}, nil
	}

	return nil, fmt.Errorf("the bench does not know this batch: %s", batch)
}

func (s *fixtureServer) renew(seconds string) error {
	if !s.lease {
		return &ag.Error{
			Kind:    ag.ErrMsg,
			Number:  ag.MsgLeaseNotEnabled,
			All:     []int32{ag.MsgLeaseNotEnabled},
			Message: "no lease",
		}
	}

	n, err := strconv.Atoi(seconds)
	if err != nil {
		return err
	}

	until := time.Now().Add(time.Duration(n) * time.Second)
	if !s.fresh && s.leaseUntil.After(until) {
		return &ag.Error{
			Kind:    ag.ErrMsg,
			Number:  ag.MsgLeaseShorter,
			All:     []int32{ag.MsgLeaseShorter},
			Message: "it lasts longer",
		}
	}

	s.leaseUntil = until
	s.fresh = false
	s.renewals = append(s.renewals, time.Now())

	return nil
}

func (s *fixtureServer) stateResults() []mssql.Result {
	ticks := int64(math.MaxInt64)
	if s.lease && !s.fresh {
		ticks = max(0, int64(time.Until(s.leaseUntil)/cmp.Or(s.unit, time.Millisecond)))
	}

	group := mssql.Result{
		Columns: []string{
			"group_id", "sequence_number", "required_to_commit", "role", "lease_ticks", "commit_pending_seconds",
			"primary_replica",
		},
	}
	replicas := mssql.Result{Columns: []string{"replica_server_name", "availability_mode"}}

	links := mssql.Result{Columns: []string{"replica_server_name", "connected_state"}}
	copies := mssql.Result{
		Columns: []string{
			"replica_server_name", "database_name", "is_local", "synchronization_state", "database_state",
			"is_suspended",
		},
	}
	if s.role != ag.RoleNone {
		group.Rows = [][]any{{
			"GROUP-1",
			int64(7),
			int64(s.k),
			int64(slices.Index(ag.Roles, s.role)),
			ticks,
			int64(s.pending / time.Second),
			cmp.Or(s.primary, "AG1-0"),
		}}
		for _, name := range []string{"ag1-0", "ag1-1", "ag1-2"} {
			// NOT SYNCHRONIZING, DISCONNECTED
			state := int64(0)
			connected := int64(0)
			if name == "ag1-0" || s.sync[name] {
				state = 2
				connected = 1
			}

			if name == s.idle {
				state = 1
				connected = 1
			}

			replicas.Rows = append(replicas.Rows, []any{strings.ToUpper(name), int64(1)})
			links.Rows = append(links.Rows, []any{strings.ToUpper(name), connected})
			copies.Rows = append(copies.Rows,
				[]any{strings.ToUpper(name), "db", name == "ag1-0", state, int64(0), name == s.suspendedReplica})
		}
	}

	return []mssql.Result{
		{Columns: []string{tsql.ServerTimeColumn}, Rows: [][]any{{time.Now().UTC().Add(s.ahead)}}},
		group,
		replicas,
		links,
		copies,
	}
}

// fixtureAPI is an API server with one Lease.
type fixtureAPI struct {
	// refusal is the answer to every call, unless it is nil.
	refusal error

	cfg config.Config

	mu      sync.Mutex
	version int
	lease   *coordinationv1.Lease
	down    bool
	// delay of each answer; an update is carried out at its start (late answers).
	delay    time.Duration
	renewals []time.Time
	reads    int
	swaps    []ag.CommitRule
	fenced   string
	before   func() // called at the start of a swap, for races
}

var errDown = errors.New("connection refused")

func newFixtureAPI(cfg config.Config, a ag.Authority) *fixtureAPI {
	api := &fixtureAPI{cfg: cfg, version: 100}
	api.put(a)

	return api
}

// put is the controller's swap.
func (a *fixtureAPI) put(next ag.Authority) {
	a.mu.Lock()
	defer a.mu.Unlock()

	l := &coordinationv1.Lease{}
	if a.lease != nil {
		l = a.lease.DeepCopy()
	}

	l.Name = a.cfg.Lease
	l.Namespace = a.cfg.Namespace
	if err := kubestore.Encode(l, next, a.cfg.Timing.WriteLease.Duration); err != nil {
		panic(err)
	}

	a.version++
	l.ResourceVersion = strconv.Itoa(a.version)
	a.lease = l
}

// change edits the record as the controller would.
func (a *fixtureAPI) change(f func(*ag.Authority)) {
	now := a.record()
	f(&now)
	a.put(now)
}

func (a *fixtureAPI) record() ag.Authority {
	a.mu.Lock()
	defer a.mu.Unlock()
	r, _ := kubestore.Decode(a.lease, a.cfg.UID)

	return r
}

func (a *fixtureAPI) with(f func(*fixtureAPI)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	f(a)
}

// answer waits as long as an answer takes.
func (a *fixtureAPI) answer(ctx context.Context) error {
	a.mu.Lock()
	down := a.down
	delay := a.delay
	refusal := a.refusal
	a.mu.Unlock()

	if down {
		return errDown
	}

	if !local.Sleep(ctx, delay) {
		return ctx.Err()
	}

	return refusal
}

func (a *fixtureAPI) ReadLease(ctx context.Context) (*coordinationv1.Lease, error) {
	if err := a.answer(ctx); err != nil {
		return nil, err
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	a.reads++
	if a.lease == nil {
		return nil, nil
	}

	return a.lease.DeepCopy(), nil
}

func (a *fixtureAPI) UpdateLease(ctx context.Context, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	a.mu.Lock()
	if a.down {
		a.mu.Unlock()
		return nil, errDown
	}

	if a.lease == nil || a.lease.ResourceVersion != l.ResourceVersion {
		a.mu.Unlock()
		return nil, apierrors.NewConflict(schema.GroupResource{Resource: "leases"}, l.Name, errors.New("changed"))
	}

	a.version++
	out := l.DeepCopy()
	out.ResourceVersion = strconv.Itoa(a.version)
	a.lease = out
	a.renewals = append(a.renewals, time.Now())
	a.mu.Unlock()

	if err := a.answer(ctx); err != nil {
		return nil, err // carried out, and the answer is lost
	}

	return out.DeepCopy(), nil
}

func (a *fixtureAPI) Swap(ctx context.Context, before, next ag.Authority) (ag.Authority, error) {
	if a.before != nil {
		a.before()
	}

	if err := a.answer(ctx); err != nil {
		return ag.Authority{}, err
	}

	if !kubestore.DiffersOnlyByRenewals(before, a.record()) {
		return ag.Authority{}, kubestore.ErrSwapLost
	}

	a.put(next)
	a.with(func(a *fixtureAPI) { a.swaps = append(a.swaps, next.CommitRule) })

	return a.record(), nil
}

func (a *fixtureAPI) Annotations(ctx context.Context) (map[string]string, error) {
	if err := a.answer(ctx); err != nil {
		return nil, err
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	return map[string]string{v1alpha1.AnnotationFenced: a.fenced}, nil
}

func (*fixtureAPI) IsHibernating(context.Context) (bool, error) { return false, nil }

func (*fixtureAPI) IsGroupCreated(context.Context) (bool, error) { return true, nil }

// fixturePeers answer failsafe questions.
type fixturePeers struct {
	mu     sync.Mutex
	answer map[string]bool
	asked  int
	told   []managerapi.Seen
	// tasks were asked for; task is the final answer.
	tasks []string
	task  ag.TaskAnswer
	// databases are what every other manager remembers.
	databases    ag.DatabaseRecord
	databasesErr error
}

func (p *fixturePeers) Failsafe(
	_ context.Context,
	peer managerapi.Peer,
	_ managerapi.FailsafeRequest,
) (managerapi.FailsafeAnswer, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.asked++

	return managerapi.FailsafeAnswer{Granted: p.answer[peer.Name], Reason: "as the test wants"}, nil
}

func (p *fixturePeers) SendSeen(_ context.Context, _ managerapi.Peer, s managerapi.Seen) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.told = append(p.told, s)

	return nil
}

func (p *fixturePeers) Databases(context.Context, managerapi.Peer) (ag.DatabaseRecord, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.databases, p.databasesErr
}

func (p *fixturePeers) Database(context.Context, managerapi.Peer, managerapi.DatabaseRequest) (ag.PeerDatabase, error) {
	return ag.PeerDatabase{}, nil
}

func (p *fixturePeers) BackupFacts(context.Context, managerapi.Peer) (managerapi.BackupFacts, error) {
	return managerapi.BackupFacts{}, nil
}

func (p *fixturePeers) Task(_ context.Context, peer managerapi.Peer, t ag.Task) (ag.TaskAnswer, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.tasks = append(p.tasks, string(t.Kind)+" of "+peer.Name)
	if len(p.tasks) < 3 {
		return ag.TaskAnswer{State: ag.TaskRunning}, nil
	}

	return p.task, nil
}

func (p *fixturePeers) say(yes bool, names ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, n := range names {
		p.answer[n] = yes
	}
}

package observe_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
)

// fixture is what three servers answer.
type fixture struct {
	answers map[string][]mssqltest.Answer // by replica; used one after the other, the last one stays
	block   map[string]bool
	pods    []ag.Pod
	mu      sync.Mutex
}

func (f *fixture) Pods(context.Context, ag.Key, []string) ([]ag.Pod, []ag.Node, error) {
	return f.pods, []ag.Node{{Name: "n1", Ready: true}}, nil
}

func (f *fixture) Connect(_ context.Context, _ ag.Key, replica string, _ ag.Pod) (mssql.Conn, error) {
	if f.block[replica] {
		return blocked{}, nil
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	list := f.answers[replica]
	if len(list) == 0 {
		return nil, &ag.Error{Kind: ag.ErrUnreachable, Message: "refused"}
	}

	if len(list) > 1 {
		f.answers[replica] = list[1:]
	}

	return mssqltest.New(mssqltest.Rule{Contains: "", Answer: list[0]}), nil
}

func (f *fixture) Status(_ context.Context, _ ag.Key, replica string, _ ag.Pod) (ag.ManagerStatus, error) {
	if replica == "ag1-2" {
		return ag.ManagerStatus{}, errors.New("refused")
	}

	return ag.ManagerStatus{Reach: ag.ReachOK, Nonce: "n-" + replica}, nil
}

// blocked is a server that accepts and says nothing.
type blocked struct{}

func (blocked) Query(ctx context.Context, _ string) ([]mssql.Result, error) {
	<-ctx.Done()
	return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "no answer in time"}
}
func (blocked) Exec(context.Context, string) error { return nil }
func (blocked) Close() error                       { return nil }

var table = mssqltest.Table

// answer is a server's answer to tsql.Observe.
func answer(server, role string, hidden int64, more ...mssql.Result) []mssql.Result {
	group := table([]string{
		"group_id", "cluster_type", "sequence_number", "required_to_commit", "replica_id", "role", "operational_state",
		"lease_ticks", "commit_pending_seconds", "primary_replica",
	})
	if role != "" {
		group.Rows = append(group.Rows, []any{
			"G",
			int64(2),
			int64(4294967300),
			int64(1),
			"R-" + server,
			int64(slices.Index(ag.Roles, ag.Role(role))),
			int64(2),
			int64(14500),
			nil,
			"ag1-0",
		})
	}

	sets := []mssql.Result{
		table([]string{"server_name", "product_version", "hadr_enabled", "engine_edition", "hidden"}, []any{
			server,
			"16.0.4195.2",
			int64(1),
			int64(3),
			hidden,
		}),
		group,
		table([]string{"replica_server_name"}),
		table([]string{"replica_server_name"}),
		table([]string{"name", "state", "recovery_model", "replica_id", "recovery_fork", "next_log"},
			[]any{"app", int64(0), int64(1), "R", "FORK", "42000000012000001"}, []any{
				"other",
				int64(0),
				int64(3),
				nil,
				nil,
				nil,
			}),
		table([]string{"name", "state", "port", "certificate", "expiry_date"}, []any{
			"mirroring",
			int64(0),
			int64(5022),
			"c-" + server,
			time.Date(2036, 1, 1, 0, 0, 0, 0, time.UTC),
		}),
		table([]string{"replica_server_name"}),
	}
	for i, set := range more {
		sets[[]int{2, 3, 6}[i]] = set
	}

	return sets
}

// primaryView is what ag1-0 knows of the others.
func primaryView() []mssql.Result {
	replicas := table([]string{
		"replica_server_name", "availability_mode", "endpoint_url", "secondary_allow", "is_local", "role",
		"connected_state", "synchronization_health", "last_connect_error_number", "last_connect_error_description",
	},
		[]any{"AG1-0", int64(1), "TCP://ag1-0:5022", int64(2), true, int64(1), int64(1), int64(2), nil, nil},
		[]any{"ag1-1", int64(1), "TCP://ag1-1:5022", int64(0), false, int64(2), int64(1), int64(2), nil, nil},
		[]any{
			"ag1-2",
			int64(0),
			"TCP://ag1-2:5022",
			int64(0),
			false,
			nil,
			int64(0),
			int64(0),
			int64(11001),
			"host not found",
		})
	copies := table([]string{
		"replica_server_name", "database_name", "is_database_joined", "is_failover_ready", "is_local",
		"synchronization_state", "database_state", "is_suspended", "suspend_reason", "hardened_lsn",
		"log_send_queue_size", "redo_queue_size", "secondary_lag_seconds",
	},
		[]any{"AG1-0", "app", true, true, true, int64(2), int64(0), false, nil, "42000000012300001", nil, nil, nil},
		[]any{
			"ag1-1",
			"app",
			true,
			true,
			false,
			int64(2),
			nil,
			false,
			nil,
			"42000000012300001",
			int64(3),
			int64(7),
			int64(1),
		},
		[]any{"ag1-2", "app", false, false, nil, nil, nil, nil, nil, nil, nil, nil, nil})
	seeding := table([]string{
		"replica_server_name", "database_name", "current_state", "failure_state_desc", "start_time", "completion_time",
		"copied_bytes", "total_bytes",
	},
		[]any{"ag1-2", "app", "FAILED", "Seeding", time.Now(), time.Now(), nil, nil},
		// older than the failed one: not running any more
		[]any{"ag1-2", "app", "SEEDING", nil, time.Now(), nil, nil, nil},
		// left behind by a failover: it never ends
		[]any{"ag1-1", "app", "CHECK_IF_SEEDING_NEEDED", nil, time.Now(), nil, nil, nil},
		[]any{"ag1-1", "app", "COMPLETED", nil, time.Now(), time.Now(), nil, nil})

	return []mssql.Result{replicas, copies, seeding}
}

func look(t *testing.T, f *fixture, holder string) ag.Snapshot {
	t.Helper()

	p := ag.Policy{GroupName: "ag1", Timing: ag.Timing{RenewInterval: 2 * time.Second}}
	f.pods = nil
	for i, name := range []string{"ag1-0", "ag1-1", "ag1-2"} {
		p.Replicas = append(p.Replicas, ag.ReplicaPolicy{Name: name, Ordinal: i, Mode: ag.ModeSynchronous})
		f.pods = append(f.pods, ag.Pod{Exists: true, UID: "p" + name, IP: "10.0.0.1"})
	}

	o := observe.Observer{
		Cluster:  f,
		Servers:  f,
		Managers: f,
		Clock:    clocktesting.NewFakeClock(time.Unix(1, 0)),
		Timeout:  300 * time.Millisecond,
	}

	s, err := o.Observe(context.Background(), ag.Key{Namespace: "ns", Name: "ag1"}, p, holder)
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func ok(results []mssql.Result) []mssqltest.Answer { return []mssqltest.Answer{{Results: results}} }

// The bytes of a seeding are known by database only. An old row without an end must not claim another replica's stream.
func TestASynchronizedReplicaIsNotSeededWhileAnotherIs(t *testing.T) {
	t.Parallel()
	view := primaryView()
	view[2] = table(view[2].Columns,
		[]any{"ag1-2", "app", "SEEDING", nil, time.Now(), nil, int64(10), int64(100)},
		[]any{"ag1-1", "app", "CHECK_IF_SEEDING_NEEDED", nil, time.Now(), nil, int64(10), int64(100)})

	s := look(t, &fixture{
		answers: map[string][]mssqltest.Answer{"ag1-0": ok(answer("ag1-0", "PRIMARY", 0, view...))},
	}, "ag1-0")
	if synchronized, seeded := s.Replicas[1].SeenByPrimary, s.Replicas[2].SeenByPrimary; synchronized.Seeding ||
		!seeded.Seeding {
		t.Errorf("seeding: ag1-1 %t, ag1-2 %t; want only ag1-2", synchronized.Seeding, seeded.Seeding)
	}
}

func TestSnapshotKeepsTheViewsApart(t *testing.T) {
	t.Parallel()
	s := look(t, &fixture{answers: map[string][]mssqltest.Answer{
		"ag1-0": ok(answer("ag1-0", "PRIMARY", 0, primaryView()...)),
		"ag1-1": ok(answer("ag1-1", "SECONDARY", 0)),
	}}, "ag1-0")

	p := s.Replicas[0].Local
	want := ag.Local{
		Reach:                 ag.ReachOK,
		ServerName:            "ag1-0",
		Version:               "16.0.4195.2",
		HADR:                  true,
		Role:                  ag.RolePrimary,
		GroupID:               "G",
		ReplicaID:             "R-ag1-0",
		OperationalState:      "ONLINE",
		PrimaryName:           "ag1-0",
		Sequence:              4294967300,
		RequiredToCommit:      1,
		IsClusterTypeExternal: true,
		LeaseEnabled:          true,
		LeaseRemaining:        14500 * time.Millisecond,
		ConfiguredReplicas: []ag.ConfiguredReplica{
			{Server: "AG1-0", Mode: ag.ModeSynchronous, URL: "TCP://ag1-0:5022", Readable: true},
			{Server: "ag1-1", Mode: ag.ModeSynchronous, URL: "TCP://ag1-1:5022"},
			{Server: "ag1-2", Mode: ag.ModeAsynchronous, URL: "TCP://ag1-2:5022"},
		},
		Endpoint:            ag.EndpointStarted,
		EndpointName:        "mirroring",
		EndpointCertificate: "c-ag1-0",
		EndpointCertExpiry:  time.Date(2036, 1, 1, 0, 0, 0, 0, time.UTC),
		Databases: []ag.Database{{
			Name:          "app",
			State:         ag.DatabaseOnline,
			Sync:          ag.SyncSynchronized,
			Joined:        true,
			FailoverReady: true,
			HardenedLSN:   "42000000012300001",
			RedoUnknown:   true,
			RecoveryFork:  "FORK",
			BackedUpLSN:   "42000000012000001",
		}},
		UserDatabases: []ag.UserDatabase{
			{Name: "app", State: ag.DatabaseOnline, FullRecovery: true, HasLogChain: true, InGroup: true},
			{Name: "other", State: ag.DatabaseOnline},
		},
	}
	if d := cmp.Diff(want, p); d != "" {
		t.Errorf("the primary about itself (-want +got)\n%s", d)
	}

	if s.Replicas[0].SeenByPrimary != nil {
		t.Error("the primary is seen by itself as another")
	}

	if d := cmp.Diff(&ag.Remote{
		Connected: true,
		Role:      ag.RoleSecondary,
		Health:    "HEALTHY",
		Databases: []ag.Database{{
			Name:          "app",
			Sync:          ag.SyncSynchronized,
			Joined:        true,
			FailoverReady: true,
			HardenedLSN:   "42000000012300001",
			SendQueueKB:   3,
			RedoQueueKB:   7,
			LagSeconds:    1,
		}},
	}, s.Replicas[1].SeenByPrimary); d != "" {
		t.Errorf("ag1-1 as the primary sees it (-want +got)\n%s", d)
	}

	if d := cmp.Diff(&ag.Remote{
		Health:           "NOT_HEALTHY",
		LastConnectError: 11001,
		LastConnectText:  "host not found",
		SeedingFailed:    []string{"app"},
		Databases:        []ag.Database{{Name: "app", LagUnknown: true, RedoUnknown: true}},
	}, s.Replicas[2].SeenByPrimary); d != "" {
		t.Errorf("ag1-2 as the primary sees it (-want +got)\n%s", d)
	}

	if r := s.Replicas[2]; r.Local.Reach != ag.ReachRefused ||
		r.Local.Role != ag.RoleUnknown ||
		r.Manager.Reach != ag.ReachError {
		t.Errorf("a replica that does not answer: %+v, %+v", r.Local, r.Manager)
	}

	if s.Replicas[1].Manager.Nonce != "n-ag1-1" {
		t.Errorf("manager %+v", s.Replicas[1].Manager)
	}
}

// A real server says 0 s of a suspended copy, however far it is behind.
func TestTheLagOfACopyThatStandsStillIsUnknown(t *testing.T) {
	t.Parallel()

	for _, tt := range []struct {
		name      string
		state     int64
		suspended bool
		unknown   bool
	}{
		{name: "synchronized", state: 2, suspended: false, unknown: false},
		{name: "synchronizing", state: 1, suspended: false, unknown: false},
		{name: "suspended", state: 1, suspended: true, unknown: true},
		{name: "not synchronizing", state: 0, suspended: false, unknown: true},
		{name: "reverting", state: 3, suspended: false, unknown: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			view := primaryView()

			view[1].Rows[1] = []any{
				"ag1-1",
				"app",
				true,
				true,
				false,
				tt.state,
				nil,
				tt.suspended,
				nil,
				"1",
				nil,
				int64(7),
				int64(0),
			}
			s := look(t, &fixture{
				answers: map[string][]mssqltest.Answer{"ag1-0": ok(answer("ag1-0", "PRIMARY", 0, view...))},
			}, "ag1-0")
			if _, known := ag.WorstLag(s.Replicas[1].SeenByPrimary.Databases); known == tt.unknown {
				t.Errorf("known: %v", known)
			}
		})
	}
}

// A group may know a database by another spelling than its server.
func TestACopyIsFoundAmongTheDatabasesWhateverItsSpelling(t *testing.T) {
	t.Parallel()
	view := primaryView()
	view[1].Rows[0][1] = "APP"

	s := look(t, &fixture{
		answers: map[string][]mssqltest.Answer{"ag1-0": ok(answer("ag1-0", "PRIMARY", 0, view...))},
	}, "ag1-0")
	l := s.Replicas[0].Local
	if len(l.Databases) != 1 || l.Databases[0].RecoveryFork != "FORK" || l.UserDatabases[0].Name != "APP" {
		t.Errorf("%+v, %+v", l.Databases, l.UserDatabases)
	}
}

func TestNoGroupIsNotTheSameAsNoRightToSeeIt(t *testing.T) {
	t.Parallel()

	s := look(t, &fixture{answers: map[string][]mssqltest.Answer{
		"ag1-0": ok(answer("ag1-0", "", 0)),
		"ag1-1": ok(answer("ag1-1", "", 1)),
	}}, "")
	if l := s.Replicas[0].Local; l.Reach != ag.ReachOK || l.Role != ag.RoleNone {
		t.Errorf("no group: %+v", l)
	}

	if l := s.Replicas[1].Local; l.Reach != ag.ReachForbidden || l.Role != ag.RoleUnknown {
		t.Errorf("a group that the login may not see: %+v", l)
	}
}

func TestSilentServerDoesNotHoldTheOthersUp(t *testing.T) {
	t.Parallel()
	started := time.Now()

	s := look(t, &fixture{
		block:   map[string]bool{"ag1-1": true},
		answers: map[string][]mssqltest.Answer{"ag1-0": ok(answer("ag1-0", "PRIMARY", 0))},
	}, "ag1-0")
	if s.Replicas[0].Local.Role != ag.RolePrimary || s.Replicas[1].Local.Reach != ag.ReachTimeout {
		t.Errorf("%+v", s.Replicas)
	}

	if took := time.Since(started); took > 3*time.Second {
		t.Errorf("took %s", took)
	}
}

func TestConnectionThatDiedIsReplacedOnce(t *testing.T) {
	t.Parallel()
	lost := mssqltest.Answer{Err: &ag.Error{Kind: ag.ErrTimeout, Message: "connection lost"}}

	s := look(t, &fixture{answers: map[string][]mssqltest.Answer{
		"ag1-0": {lost, {Results: answer("ag1-0", "PRIMARY", 0)}},
		"ag1-1": {lost, lost},
	}}, "ag1-0")
	if s.Replicas[0].Local.Role != ag.RolePrimary {
		t.Errorf("not asked again: %+v", s.Replicas[0].Local)
	}

	if s.Replicas[1].Local.Reach != ag.ReachTimeout {
		t.Errorf("%+v", s.Replicas[1].Local)
	}
}

func TestWithTwoPrimariesTheOneOfTheLeaseTellsOfTheOthers(t *testing.T) {
	t.Parallel()

	f := func() *fixture {
		return &fixture{answers: map[string][]mssqltest.Answer{
			"ag1-0": ok(answer("ag1-0", "PRIMARY", 0, primaryView()...)),
			"ag1-1": ok(answer("ag1-1", "PRIMARY", 0)),
		}}
	}
	if s := look(t, f(), "ag1-0"); s.Replicas[2].SeenByPrimary == nil {
		t.Error("the Lease's primary was not heard")
	}

	if s := look(t, f(), ""); s.Replicas[2].SeenByPrimary != nil {
		t.Error("one of two primaries was believed")
	}
}

func TestOnlyWhatCopiesIsBeingSeeded(t *testing.T) {
	t.Parallel()

	now := time.Now()
	for _, tt := range []struct {
		name        string
		hasJoined   bool
		row         []any
		want        bool
		bytes, size int64
	}{
		{
			name:  "it copies",
			row:   []any{"ag1-1", "app", "SEEDING", nil, now, nil, int64(7), int64(9)},
			want:  true,
			bytes: 7,
			size:  9,
		},
		{
			name:  "it catches up",
			row:   []any{"ag1-1", "app", "CATCHUP", nil, now, nil, nil, nil},
			want:  true,
			bytes: 0,
			size:  0,
		},
		{
			name:      "a joined copy returns",
			row:       []any{"ag1-1", "app", "CATCHUP", nil, now, nil, nil, nil},
			hasJoined: true,
			want:      false,
		},
		{
			name:  "its primary died while it copied",
			row:   []any{"ag1-1", "app", "SEEDING", nil, now, nil, nil, nil},
			want:  false,
			bytes: 0,
			size:  0,
		},
		{
			name:  "left behind by a failover",
			row:   []any{"ag1-1", "app", "CHECK_IF_SEEDING_NEEDED", nil, now, nil, nil, nil},
			want:  false,
			bytes: 0,
			size:  0,
		},
		{
			name:  "failed without an end",
			row:   []any{"ag1-1", "app", "FAILED", "SQL Error", now, nil, nil, nil},
			want:  false,
			bytes: 0,
			size:  0,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			view := primaryView()
			view[1].Rows[1][5] = int64(0) // the copy on ag1-1 is NOT SYNCHRONIZING
			view[1].Rows[1][2] = tt.hasJoined

			view[2].Rows = [][]any{tt.row}
			s := look(t, &fixture{
				answers: map[string][]mssqltest.Answer{"ag1-0": ok(answer("ag1-0", "PRIMARY", 0, view...))},
			}, "ag1-0")
			if r := s.Replicas[1].SeenByPrimary; r.Seeding != tt.want ||
				r.SeededBytes != tt.bytes ||
				r.SeedingSize != tt.size {
				t.Errorf("seeding %v, %d of %d bytes", r.Seeding, r.SeededBytes, r.SeedingSize)
			}
		})
	}
}

//go:build linux

package instance

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/authority"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

const (
	// simulatorMode runs the simulator as sqlservr, on the volume and with its mssql.conf.
	simulatorMode = "simulator"
	// dialLine is what that server prints when it tries to connect to another replica.
	dialLine = "sqlservr: dials"
	heldLine = "the data volume belongs to another replica"
)

func simulatedServer() int {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)

	if err := recordStart(); err != nil {
		fmt.Println(err)
		return 1
	}

	conf, err := os.ReadFile("mssql.conf")
	if err != nil {
		fmt.Println(err)
		return 1
	}

	server, err := simserver.Start(simserver.Config{
		Dir:        ".",
		NoSync:     true,
		Address:    "127.0.0.1:" + regexp.MustCompile(`tcpport = (\d+)`).FindStringSubmatch(string(conf))[1],
		EndpointIP: "127.0.0.1",
		Dial: func(_ context.Context, _, address string) (net.Conn, error) {
			fmt.Println(dialLine, address)
			return nil, syscall.ECONNREFUSED
		},
		Engine: engine.Config{
			Major:   16,
			HADR:    strings.Contains(string(conf), "hadrenabled = 1"),
			Timings: engine.DefaultTimings(),
		},
	})
	if err != nil {
		fmt.Println(err)
		return 1
	}

	fmt.Println("sqlservr: started, only on loopback:", strings.Contains(string(conf), "ipaddress = 127.0.0.1"))
	fmt.Println("sqlservr: with Agent:",
		strings.Contains(string(conf), "[sqlagent]") || os.Getenv("MSSQL_AGENT_ENABLED") != "")
	<-signals

	if server.Stop(context.Background()) != nil {
		return 1
	}

	return 0
}

// groupIn returns the configuration of a group of two replicas that needs no API server.
func groupIn(t *testing.T, namespace, name string) config.Config {
	t.Helper()

	cfg := standalone(t)
	cfg.Kind, cfg.Namespace, cfg.Name, cfg.Group = config.KindAvailabilityGroup, namespace, name, name
	cfg.Replicas = []config.Replica{
		{Name: name + "-0", Mode: ag.ModeSynchronous}, {Name: name + "-1", Mode: ag.ModeSynchronous},
	}

	return cfg
}

func writeConfig(t *testing.T, o config.Options, cfg config.Config) {
	t.Helper()

	text, err := cfg.Encode()
	if err != nil {
		t.Fatal(err)
	}

	write(t, o.ConfigFile, text)
}

// isHeld reports whether a run keeps its server stopped because of the volume, and ends the run.
func (r *managerRun) isHeld() bool {
	r.t.Helper()

	eventually(r.t, "the server starts or is held", func() bool {
		return r.out.has("sqlservr: started") || r.logs.has(heldLine)
	})

	isHeld := !r.out.has("sqlservr: started")
	if isHeld {
		for path, want := range map[string]int{"/live": 200, "/startup": 200, "/ready": 503} {
			if code, body := r.get(path); code != want {
				r.t.Errorf("%s: %d %s", path, code, body)
			}
		}
	}

	r.signal(syscall.SIGTERM)

	if code := r.ended(); code != 0 {
		r.t.Errorf("exit code %d", code)
	}

	return isHeld
}

func TestRun_StartsNoServerOnTheVolumeOfAnotherReplica(t *testing.T) {
	t.Parallel()

	released.CheckSince(t, "0.1.0", "copied volumes", func(_ *testing.T, r *released.Release) {
		r.Broken("a replica starts on one", "it needs consent")
	})

	type server struct {
		cfg config.Config
		pod string
	}

	replica := server{groupIn(t, "prod", "db"), "db-0"}
	instance := server{standalone(t), "db-0"}
	recreated, movedInstance := replica, instance
	recreated.cfg.UID = "another"
	movedInstance.cfg.Namespace = "test"

	for name, c := range map[string]struct {
		first, second server
		isHeld        bool
	}{
		"another namespace":             {replica, server{groupIn(t, "test", "db"), "db-0"}, true},
		"another group":                 {replica, server{groupIn(t, "prod", "shop"), "shop-0"}, true},
		"another replica":               {replica, server{replica.cfg, "db-1"}, true},
		"an instance on a group's":      {replica, instance, true},
		"a resource that is made again": {replica, recreated, false},
		"a group on an instance's":      {instance, replica, false},
		"a copy of an instance":         {instance, movedInstance, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			dir, o := prepareRun(t, c.first.cfg)
			isHeldAs := func(s server) bool {
				writeConfig(t, o, s.cfg)
				return startRun(t, dir, o, "run", s.pod).isHeld()
			}

			if isHeldAs(c.first) {
				t.Fatal("the server of a new volume is held")
			}

			// The second start shows that a refusal does not make the volume one's own.
			if got := []bool{isHeldAs(c.second), isHeldAs(c.second)}; got[0] != c.isHeld || got[1] != c.isHeld {
				t.Errorf("held: %v, want %t", got, c.isHeld)
			}

			if c.isHeld && isHeldAs(c.first) {
				t.Error("the owner cannot use its volume again")
			}
		})
	}
}

func TestRun_KnowsTheVolumeOfAnEarlierReleaseByItsCertificate(t *testing.T) {
	t.Parallel()

	const operator = certs.AuthorityPrefix + "db"

	long := strings.Repeat("n", 20)

	for name, c := range map[string]struct {
		authority, namespace, group, conf string
		isHeld                            bool
	}{
		"a copy":                 {operator, "old", "db", "[hadr]\nhadrenabled = 1\n", true},
		"its own":                {operator, "prod", "db", "[hadr]\nhadrenabled = 1\n", false},
		"its own, long name":     {operator, "prod", long, "[hadr]\nhadrenabled = 1\n", false},
		"a certificate of users": {"Example CA", "old", "db", "[hadr]\nhadrenabled = 1\n", false},
		"an instance's":          {operator, "old", "db", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			pod := c.group + "-0"
			host := v1alpha1.HostName(pod)
			domain := "." + c.group + "." + c.namespace + ".svc"

			dir, o := prepareRun(t, groupIn(t, "prod", c.group))
			writeOnVolume(t, o, "mssql.conf", c.conf)
			writeOnVolume(t, o, "tls/tls.crt", issueCertificate(t, c.authority, host, host+domain, pod+domain))

			if got := startRun(t, dir, o, "run", pod).isHeld(); got != c.isHeld {
				t.Errorf("held: %t, want %t", got, c.isHeld)
			}
		})
	}
}

func writeOnVolume(t *testing.T, o config.Options, name, content string) {
	t.Helper()

	path := filepath.Join(o.DataDir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o770); err != nil {
		t.Fatal(err)
	}

	write(t, path, content)
}

func issueCertificate(t *testing.T, authorityName string, names ...string) string {
	t.Helper()

	authorityCert, authorityKey, err := certs.NewAuthority(authorityName, time.Now())
	if err != nil {
		t.Fatal(err)
	}

	issuer, err := certs.ParseAuthority(authorityCert, authorityKey)
	if err != nil {
		t.Fatal(err)
	}

	leaf := certs.Leaf{CommonName: names[0], DNSNames: names, Server: true, Validity: time.Hour}

	cert, _, err := issuer.Issue(leaf, time.Now())
	if err != nil {
		t.Fatal(err)
	}

	return string(cert)
}

// takeoverAPI serves any resource with the annotation that names a volume, and counts the reads.
type takeoverAPI struct {
	volume         atomic.Value
	isGroupCreated atomic.Bool
	reads          atomic.Int64
}

func (a *takeoverAPI) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{
		"apiVersion": "meta.k8s.io/v1",
		"kind":       "PartialObjectMetadata",
		"metadata": map[string]any{
			"uid":         "uid-db",
			"annotations": map[string]any{v1alpha1.AnnotationTakeOverVolume: a.volume.Load()},
		},
		"status": map[string]any{"initializationComplete": a.isGroupCreated.Load()},
	})
	a.reads.Add(1)
}

// annotationsAPI answers the questions for the resource's annotations and its status, and no other.
type annotationsAPI struct {
	authority.ControlPlane
	annotations map[string]string
	err         error
	isCreated   bool
	statusErr   error
}

func (a annotationsAPI) IsGroupCreated(context.Context) (bool, error) {
	return a.isCreated, a.statusErr
}

func (a annotationsAPI) Annotations(context.Context) (map[string]string, error) {
	return a.annotations, a.err
}

func TestMayTakeOverVolume_OnlyOnAnAnswerThatNamesIt(t *testing.T) {
	t.Parallel()

	m := newManagerFixture(t, t.TempDir()).m
	m.ownership.Owner = ag.VolumeOwner{Namespace: "old", Name: "db", Replica: "db-1"}

	named := map[string]string{v1alpha1.AnnotationTakeOverVolume: "old/db-1"}
	fenced := maps.Clone(named)
	fenced[v1alpha1.AnnotationFenced] = `[{"replica":"` + m.Identity.Pod + `"}]`

	for name, c := range map[string]struct {
		api  annotationsAPI
		mode ag.Mode
		want bool
	}{
		"named":          {api: annotationsAPI{annotations: named}, want: true},
		"no annotation":  {},
		"an error":       {api: annotationsAPI{annotations: named, err: syscall.ECONNREFUSED}},
		"silence":        {api: annotationsAPI{err: context.DeadlineExceeded}},
		"fenced":         {api: annotationsAPI{annotations: fenced}},
		"a group exists": {api: annotationsAPI{annotations: named, isCreated: true}},
		"one may exist":  {api: annotationsAPI{annotations: named, statusErr: context.DeadlineExceeded}},
		"a witness":      {api: annotationsAPI{annotations: named}, mode: ag.ModeConfigurationOnly},
	} {
		m.api = c.api
		m.Config.Replicas = []config.Replica{{Name: m.Identity.Pod, Mode: c.mode}}

		if got := m.mayTakeOverVolume(t.Context()); got != c.want {
			t.Errorf("%s: %t, want %t", name, got, c.want)
		}
	}
}

func TestRun_TakesOverTheNamedVolumeWithoutReachingItsGroup(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		clusterType string
		replica     int
		asInstance  bool
	}{
		"a primary":                   {clusterType: "EXTERNAL"},
		"a primary without a cluster": {clusterType: "NONE"},
		"a secondary, as an instance": {clusterType: "EXTERNAL", replica: 1, asInstance: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			cfg := groupIn(t, "prod", "db")
			if c.asInstance {
				cfg = standalone(t)
			}

			cfg.MSSQLConf = map[string]string{"sqlagent.enabled": "true"}

			dir, o := prepareRun(t, cfg)
			owner := copyVolumeOfGroup(t, o, c.clusterType, c.replica)

			api := &takeoverAPI{}
			api.volume.Store("elsewhere/" + owner.Replica)
			withAPI(t, dir, &o, api)

			takeover := startRun(t, dir, o, simulatorMode, "db-0")
			eventually(t, "the annotation is read", func() bool { return api.reads.Load() > 1 })

			if takeover.out.has("sqlservr: started") {
				t.Fatal("the server was started, although the annotation names another volume")
			}

			api.isGroupCreated.Store(!c.asInstance)
			api.volume.Store(owner.String())

			if !c.asInstance {
				reads := api.reads.Load()
				eventually(t, "the status is read, and the annotation again", func() bool {
					return api.reads.Load() > reads+2 || takeover.out.has("sqlservr: started")
				})

				if takeover.out.has("sqlservr: started") {
					t.Fatal("the server was started, although the group exists")
				}

				api.isGroupCreated.Store(false)
			}

			eventually(t, "the volume is taken over", func() bool { return takeover.logs.has("Volume was taken over") })

			if code := takeover.ended(); code != 0 || takeover.out.has("only on loopback: false") {
				t.Errorf("exit code %d, or clients could reach the server", code)
			}

			if got, _, _ := volume.ReadOwnership(o); got.TakenFrom != owner || got.TakenInTerm.Primary != "old-0" {
				t.Errorf("the volume has forgotten what it was: %+v", got)
			}

			next := startRun(t, dir, o, simulatorMode, "db-0")
			eventually(t, "the pod is ready", func() bool {
				code, _ := next.get("/ready")
				return code == http.StatusOK
			})

			const query = "INSERT orders.dbo.kept VALUES (1); SELECT (SELECT SUM(n) FROM orders.dbo.kept), " +
				"(SELECT COUNT(*) FROM sys.availability_groups)"

			var sum, groups int
			if err := openAsSA(t, cfg.Port).QueryRowContext(t.Context(), query).Scan(&sum, &groups); err != nil {
				t.Fatal(err)
			}

			if sum != 8 || groups != 0 {
				t.Errorf("the rows add up to %d, want 8, and %d groups are left", sum, groups)
			}

			if takeover.out.has("with Agent: true") || !next.out.has("with Agent: true") {
				t.Error("jobs could run during the takeover, or cannot run after it")
			}

			if takeover.out.has(dialLine) || next.out.has(dialLine) {
				t.Error("the copy has dialed a replica of the original")
			}
		})
	}
}

// copyVolumeOfGroup fills the data volume with that of one replica of a group in another namespace, whose table
// orders.dbo.kept has the number 7.
func copyVolumeOfGroup(t *testing.T, o config.Options, clusterType string, replica int) ag.VolumeOwner {
	t.Helper()

	cluster := simserver.StartCluster(t, 2, simserver.ClusterOptions{Name: "old"})
	replicas := cluster.MakeGroup(t,
		simserver.Group{Databases: []string{"orders"}, Options: "CLUSTER_TYPE = " + clusterType})

	const fill = "USE orders; CREATE TABLE dbo.kept (n int); INSERT dbo.kept VALUES (7)"
	if _, err := replicas[0].DB.ExecContext(t.Context(), fill); err != nil {
		t.Fatal(err)
	}

	node := cluster.Nodes[replica]
	node.Kill()

	if err := os.CopyFS(o.DataDir, os.DirFS(node.Dir)); err != nil {
		t.Fatal(err)
	}

	owner := ag.VolumeOwner{Namespace: "original", Name: "old", Replica: node.Name}

	ownership, err := json.Marshal(volume.Ownership{Owner: owner})
	if err != nil {
		t.Fatal(err)
	}

	writeOnVolume(t, o, filepath.Join(filepath.Base(o.StateDir()), volume.OwnerFileName), string(ownership))

	state, err := volume.OpenState(o.StateDir(), "uid-old")
	if err == nil {
		_, err = state.Update(func(s *volume.State) { s.Authority.Term = ag.Term{Primary: "old-0", Epoch: 1} })
	}

	if err != nil {
		t.Fatal(err)
	}

	writeOnVolume(t, o, "data/master.mdf", "pages")
	write(t, o.SAPasswordFile, simserver.SAPassword)

	return owner
}

func openAsSA(t *testing.T, port int32) *sql.DB {
	t.Helper()

	address := url.URL{
		Scheme:   "sqlserver",
		User:     url.UserPassword("sa", simserver.SAPassword),
		Host:     fmt.Sprintf("127.0.0.1:%d", port),
		RawQuery: "TrustServerCertificate=true",
	}

	db, err := sql.Open("sqlserver", address.String())
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = db.Close() })

	return db
}

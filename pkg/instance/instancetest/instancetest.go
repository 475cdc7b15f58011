//go:build linux

package instancetest

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// NewServer returns the local server of replica ag1-0, in a group of three synchronous replicas. It is running and
// accepts logins, and its files are in dir. Both passwords are "Secret-1234". The caller sets the dialer.
func NewServer(t testing.TB, dir string) (*local.Server, volume.Files) {
	t.Helper()
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	g.Namespace = "prod"
	g.Name = "ag1"
	g.UID = "uid-1"
	g.Spec.AcceptEula = "Y"
	g.Spec.Edition = "Developer"
	g.Spec.Port = 1433
	g.Spec.EndpointPort = 5022
	g.Spec.TerminationGracePeriodSeconds = 45
	g.Spec.Replicas = slices.Repeat([]v1alpha1.AGReplicaSpec{{AvailabilityMode: v1alpha1.SynchronousCommit}}, 3)
	g.Spec.MSSQLConf = map[string]string{"sqlagent.enabled": "true"}
	cfg := config.ForGroup(g, 0)
	cfg.Health.Failures = 2
	log := slog.New(slog.DiscardHandler)

	files, err := volume.Open(dir, cfg.UID, log)
	if err != nil {
		t.Fatal(err)
	}

	o := config.Options{DataDir: dir, OperatorPasswordFile: dir + "/operator", SAPasswordFile: dir + "/sa"}
	for _, path := range []string{o.OperatorPasswordFile, o.SAPasswordFile} {
		if err := os.WriteFile(path, []byte("Secret-1234"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	s := local.NewServer(o, cfg, config.Identity{Pod: "ag1-0", UID: "pod-0"}, files, log)
	s.Run, s.Clock = ag.Run{
		Replica: "ag1-0",
		PodUID:  "pod-0",
		Nonce:   "nonce-0",
		BootID:  "boot-0",
	}, &Clock{start: time.Now()} //nolint:forbidigo // the virtual time of the test
	s.View.Reset(nil)
	s.View.Update(func(v *local.View) {
		v.Phase = local.PhaseRunning
		v.Accepted = true
	})

	return s, files
}

// Clock follows the time of the test. Its wall clock can jump.
type Clock struct {
	start time.Time
	mu    sync.Mutex
	jump  time.Duration
}

// Now implements local.Clock.
func (c *Clock) Now() lease.Instant {
	c.mu.Lock()
	defer c.mu.Unlock()

	//nolint:forbidigo // the virtual time of the test
	return lease.Instant{Mono: time.Hour + time.Since(c.start), Wall: time.Now().Add(c.jump).Round(0)}
}

// JumpBy moves the wall clock, and leaves the monotonic clock alone.
func (c *Clock) JumpBy(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.jump += d
}

// DiagnosticsResult returns an answer of sp_server_diagnostics: clean, or with an error in every component.
func DiagnosticsResult(bad bool) mssql.Result {
	state := int64(1)
	if bad {
		state = 3
	}

	r := mssql.Result{
		Columns: []string{"create_time", "component_type", "component_name", "state", "state_desc", "data"},
	}
	for _, name := range []string{"system", "resource", "query_processing", "io_subsystem", "events"} {
		//nolint:forbidigo // the virtual time of the test
		r.Rows = append(r.Rows, []any{time.Now(), "instance", name, state, "clean", "<x/>"})
	}

	return r
}

// InterruptFirstStart leaves a volume as a first start does in which sa has not logged in yet, with these files.
// interrupt leaves the volume as an interrupted first start does: marked as pending, and with these files.
func InterruptFirstStart(t *testing.T, o config.Options, files ...string) {
	t.Helper()

	for _, f := range append(files, filepath.Join(filepath.Base(o.StateDir()), volume.FirstStartFileName)) {
		path := filepath.Join(o.DataDir, f)
		if err := os.MkdirAll(filepath.Dir(path), 0o770); err != nil {
			t.Fatal(err)
		}

		if err := os.WriteFile(path, []byte(f), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

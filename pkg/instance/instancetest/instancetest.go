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
	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Namespace = "prod"
	group.Name = "ag1"
	group.UID = "uid-1"
	group.Spec.AcceptEula = "Y"
	group.Spec.Edition = "Developer"
	group.Spec.Port = 1433
	group.Spec.EndpointPort = 5022
	group.Spec.TerminationGracePeriodSeconds = 45
	group.Spec.Replicas = slices.Repeat([]v1alpha1.AGReplicaSpec{{AvailabilityMode: v1alpha1.SynchronousCommit}}, 3)
	group.Spec.MSSQLConf = map[string]string{"sqlagent.enabled": "true"}
	cfg := config.ForGroup(group, 0)
	cfg.Health.Failures = 2
	log := slog.New(slog.DiscardHandler)

	files, err := volume.Open(dir, cfg.UID, log)
	if err != nil {
		t.Fatal(err)
	}

	options := config.Options{DataDir: dir, OperatorPasswordFile: dir + "/operator", SAPasswordFile: dir + "/sa"}
	for _, path := range []string{options.OperatorPasswordFile, options.SAPasswordFile} {
		if err := os.WriteFile(path, []byte("Secret-1234"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	server := local.NewServer(options, cfg, config.Identity{Pod: "ag1-0", UID: "pod-0"}, files, log)
	server.Run = ag.Run{
		Replica: "ag1-0",
		PodUID:  "pod-0",
		Nonce:   "nonce-0",
		BootID:  "boot-0",
	}
	server.Clock = &Clock{start: time.Now()} //nolint:forbidigo // the virtual time of the test
	server.View.Reset(nil)
	server.View.Update(func(v *local.View) {
		v.Phase = local.PhaseRunning
		v.HasAcceptedLogin = true
	})

	return server, files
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

// DiagnosticsResult returns a result of sp_server_diagnostics: clean, or with an error in every component.
func DiagnosticsResult(hasErrors bool) mssql.Result {
	state := int64(1)
	if hasErrors {
		state = 3
	}

	result := mssql.Result{
		Columns: []string{"create_time", "component_type", "component_name", "state", "state_desc", "data"},
	}
	for _, name := range []string{"system", "resource", "query_processing", "io_subsystem", "events"} {
		//nolint:forbidigo // the virtual time of the test
		result.Rows = append(result.Rows, []any{time.Now(), "instance", name, state, "clean", "<x/>"})
	}

	return result
}

// InterruptFirstStart sets up a volume as if its first start had been interrupted before sa logged in. It writes
// the marker of a pending first start, and the given files.
func InterruptFirstStart(t *testing.T, options config.Options, files ...string) {
	t.Helper()

	for _, file := range append(files, filepath.Join(filepath.Base(options.StateDir()), volume.FirstStartFileName)) {
		path := filepath.Join(options.DataDir, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o770); err != nil {
			t.Fatal(err)
		}

		if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

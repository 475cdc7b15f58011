//go:build linux

package mounts

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// catalog is a server that knows only the files of tempdb: two for data and one log.
type catalog struct {
	mssql.Conn
	paths []string
	pages int64
}

var names = []string{"tempdev", "templog", "tempdev2"}

func (c *catalog) Close() error { return nil }

func (c *catalog) Query(context.Context, string) ([]mssql.Result, error) {
	r := mssql.Result{
		Columns: []string{
			tsql.TempFileID, tsql.TempFileIsLog, tsql.TempFileName, tsql.TempFilePath, tsql.TempFilePages,
		},
	}
	for i, path := range c.paths {
		r.Rows = append(r.Rows, []any{int64(i + 1), int64(i % 2), names[i], path, c.pages})
	}

	return []mssql.Result{r}, nil
}

func (c *catalog) Exec(_ context.Context, batch string) error {
	if quoted := strings.Split(batch, "'"); strings.Contains(batch, "MODIFY FILE") {
		c.paths[slices.Index(names, quoted[1])] = quoted[3]
	}

	return nil
}

type testPod struct {
	*Reconciler
	t       *testing.T
	server  *catalog
	waiting int
}

// newTestPod returns a pod that mounts the kinds, which are also in the spec. tempdb is on the volume of the kind at.
func newTestPod(t *testing.T, at v1alpha1.VolumeKind, kinds ...v1alpha1.VolumeKind) *testPod {
	t.Helper()
	srv, _ := instancetest.NewServer(t, t.TempDir())
	srv.Options.Volumes, srv.Options.VolumesDir, srv.Options.ConfigFile = kinds, t.TempDir(),
		filepath.Join(t.TempDir(), "instance.json")
	srv.Config.Volumes = kinds
	r := &testPod{t: t, server: &catalog{pages: 1}}

	srv.Dial = func(context.Context, string, string) (mssql.Conn, error) { return r.server, nil }
	deps := Deps{Waiting: func(spool.Disk) (int, error) { return r.waiting, nil }}
	if srv.Options.Mounts(v1alpha1.VolumeBackup) {
		deps.Spool = spool.NewSplit(srv.Options)
	}

	r.Reconciler = New(srv, deps)
	for _, name := range []string{"tempdb.mdf", "templog.ldf", "tempdb2.ndf"} {
		r.server.paths = append(r.server.paths, filepath.Join(r.folder(at), name))
	}

	return r
}

func (r *testPod) folder(kind v1alpha1.VolumeKind) string {
	if kind == v1alpha1.VolumeData {
		return filepath.Join(r.Options.DataDir, "data")
	}

	return r.Options.VolumeDir(kind)
}

// start creates the files as a starting server does, and reports whether the keeper asks for a restart.
func (r *testPod) start() bool {
	r.t.Helper()

	for _, path := range r.server.paths {
		if os.MkdirAll(filepath.Dir(path), 0o770) != nil || os.WriteFile(path, nil, 0o600) != nil {
			r.t.Fatalf("cannot create %s", path)
		}
	}

	r.Starts.Add(1)

	return r.AtStart(r.t.Context(), r.server)
}

// spec sets the volumes of the spec, runs two rounds, and returns the status.
func (r *testPod) spec(kinds ...v1alpha1.VolumeKind) (released, problems string) {
	r.t.Helper()
	c := r.Config
	c.Volumes = kinds

	text, err := c.Encode()
	if err != nil || os.WriteFile(r.Options.ConfigFile, []byte(text), 0o600) != nil {
		r.t.Fatal("cannot write the configuration")
	}

	r.runRound(r.t.Context())
	r.runRound(r.t.Context())
	a, b := r.Status()

	return strings.Join(a, ","), strings.Join(b, "; ")
}

func (r *testPod) wantAllIn(kind v1alpha1.VolumeKind) {
	r.t.Helper()

	if slices.ContainsFunc(r.server.paths, func(p string) bool { return filepath.Dir(p) != r.folder(kind) }) ||
		len(slices.Compact(slices.Clone(r.server.paths))) != 3 {
		r.t.Errorf("tempdb is not on the %s volume: %v", kind, r.server.paths)
	}
}

func TestReconciler_TempDBComesWithOneRestartAndGoesBackBeforeItsVolumeIsReleased(t *testing.T) {
	t.Parallel()

	r := newTestPod(t, v1alpha1.VolumeData, v1alpha1.VolumeTempDB)
	if !r.start() || !r.AtStart(t.Context(), r.server) {
		t.Fatal("the server counts as started with tempdb on the data volume")
	}

	if r.start() {
		t.Fatal("it restarts twice")
	}

	r.wantAllIn(v1alpha1.VolumeTempDB)

	if left, _ := os.ReadDir(r.folder(v1alpha1.VolumeData)); len(left) > 0 {
		t.Errorf("the old files stay: %v", left)
	}

	if released, problems := r.spec(v1alpha1.VolumeTempDB); released+problems != "" {
		t.Errorf("at rest: %q, %q", released, problems)
	}

	if released, problems := r.spec(); released != "tempdb" || problems != "" {
		t.Errorf("after the removal: %q, %q", released, problems)
	}

	r.wantAllIn(v1alpha1.VolumeData)

	if released, _ := r.spec(v1alpha1.VolumeTempDB); released != "" {
		t.Errorf("the volume is in the spec again, and released")
	}

	r.wantAllIn(v1alpha1.VolumeTempDB)
}

func TestReconciler_MovesTempDBBackWhenItsVolumeWentFirst(t *testing.T) {
	t.Parallel()

	r := newTestPod(t, v1alpha1.VolumeTempDB)
	if !r.start() || r.start() {
		t.Error("want exactly one restart")
	}

	r.wantAllIn(v1alpha1.VolumeData)
}

func TestReconciler_AsksNothingOfAServerThatNeverHadTheVolume(t *testing.T) {
	t.Parallel()
	r := newTestPod(t, v1alpha1.VolumeData)
	r.Starts.Add(1)

	if r.AtStart(t.Context(), nil) {
		t.Error("it restarts")
	}
}

func TestReconciler_LeavesTempDBWhereItIsIfItDoesNotFit(t *testing.T) {
	t.Parallel()

	r := newTestPod(t, v1alpha1.VolumeData, v1alpha1.VolumeTempDB)
	r.server.pages = 1 << 40
	if r.start() {
		t.Error("it restarts")
	}

	r.wantAllIn(v1alpha1.VolumeData)

	if _, problems := r.spec(v1alpha1.VolumeTempDB); !strings.Contains(problems,
		"kubectl mssql resize ag1 --tempdb-storage") {
		t.Errorf("problems: %q", problems)
	}
}

func TestReconciler_AFailedMoveOfTempDBEndsWithItsCause(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		pages   int64
		volumes []v1alpha1.VolumeKind
	}{
		"it fits":               {pages: 1, volumes: []v1alpha1.VolumeKind{v1alpha1.VolumeTempDB}},
		"its volume is removed": {pages: 1 << 40},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newTestPod(t, v1alpha1.VolumeData, v1alpha1.VolumeTempDB)
				r.server.pages = 1 << 40
				r.start()

				failure := r.lastAttempt.err.Error()
				r.server.pages = test.pages
				<-time.After(retryEvery)

				if _, problems := r.spec(test.volumes...); strings.Contains(problems, failure) {
					t.Errorf("problems: %q", problems)
				}
			})
		})
	}
}

func TestReconciler_ReleasesTheBackupVolumeOnlyWhenNothingWaitsOnIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newTestPod(t, v1alpha1.VolumeData, v1alpha1.VolumeBackup)
		if released, _ := r.spec(v1alpha1.VolumeBackup); released != "" {
			t.Error("a volume of the spec is released")
		}

		r.waiting = 1
		if released, problems := r.spec(); released+problems != "" ||
			!strings.HasPrefix(r.deps.Spool.Path("out/a/1.trn"), r.Options.DataDir) {
			t.Errorf("while a backup waits: %q, %q, new files go to %s",
				released, problems, r.deps.Spool.Path("out/a/1.trn"))
		}

		<-time.After(uploadTimeout)

		if released, problems := r.spec(); released != "" ||
			!strings.Contains(problems, "kubectl annotate pvc backup-ag1-0") {
			t.Errorf("after a long wait: %q, %q", released, problems)
		}

		r.waiting = 0
		if released, problems := r.spec(); released != "backup" || problems != "" {
			t.Errorf("after the upload: %q, %q", released, problems)
		}
	})
}

func TestReconciler_DeletesNoFileThatTempDBMayUse(t *testing.T) {
	t.Parallel()

	r := newTestPod(t, v1alpha1.VolumeData, v1alpha1.VolumeTempDB)
	oldPaths := slices.Clone(r.server.paths)
	r.start()

	restartWith := func(name string, server mssql.Conn) {
		r.Starts.Add(1)
		r.AtStart(t.Context(), server)

		if left, _ := os.ReadDir(r.folder(v1alpha1.VolumeData)); len(left) != len(oldPaths) {
			t.Fatalf("after %s, the files are %v", name, left)
		}
	}

	for name, answer := range mssqltest.NonAnswers() {
		restartWith(name, mssqltest.New(mssqltest.Rule{Answer: answer}))
	}

	restartWith("the old paths", &catalog{paths: oldPaths})
}

//go:build linux

package restores

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/imports"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// ArchiveID names the archive of a [Rig].
const ArchiveID = "ag1-k3v9x2"

// Rig is a simulated server with the restorer of its instance manager. The test takes the backups.
type Rig struct {
	*restore.Restorer
	Importer *imports.Importer
	T        testing.TB
	Node     *simserver.Node
	Archive  *archive.Archive
	// Remote is the way to the store, and Others what the other replicas have. Change them only before a restore.
	Remote spool.Remote
	Others []objectsync.PeerReport
	Disk   *Disk
	Site   *spool.Site
	// Sets are the backups that were taken.
	Sets []chain.Set
	// Certificate is the name of the one that encrypts new backups, or "".
	Certificate string
	// Padding is the number of bytes by which new backups are made larger.
	Padding int64

	dir  string
	stop func()
	// mu guards Sets and conn.
	mu   sync.Mutex
	conn mssql.Conn
}

// Disk is a spool whose volume a test can shrink.
type Disk struct {
	spool.Directory
	// Limit replaces the size of the volume, unless it is nil.
	Limit atomic.Pointer[spool.Space]
	// MaxSize is the limit of its automatic growth, or zero.
	MaxSize atomic.Int64
}

// Space implements [spool.Disk].
func (d *Disk) Space() (spool.Space, error) {
	if s := d.Limit.Load(); s != nil {
		return *s, nil
	}

	return spool.Space{Total: 100 << 30, Free: 90 << 30}, nil
}

// New starts a rig whose archive is in a store.
func New(t testing.TB, s store.Store, readings ...func(*engine.Readings)) *Rig {
	t.Helper()

	if testing.Short() {
		t.Skip("starts a server")
	}

	r := &Rig{T: t, dir: t.TempDir(), Remote: spool.InProcess(s)}
	r.Node = simserver.StartCluster(t, 1, simserver.ClusterOptions{
		Name: "ag1",
		Change: func(_ int, c *simserver.Config) {
			for _, change := range readings {
				change(&c.Engine.Readings)
			}
		},
	}).Nodes[0]
	r.Disk = &Disk{Directory: spool.Directory(r.dir + "/spool")}
	var err error
	r.Archive, err = archive.Create(t.Context(), s, archive.Info{ID: ArchiveID})
	r.Must(err)
	r.Start()
	t.Cleanup(r.Stop)

	return r
}

// ManifestKey authenticates the manifests of the rig's backups.
const ManifestKey backup.ManifestKey = "key of the rig"

// Must ends the test at an error.
func (r *Rig) Must(err error) {
	r.T.Helper()

	if err != nil {
		r.T.Fatal(err)
	}
}

// Start starts an instance manager that knows only what is on the volume.
func (r *Rig) Start() {
	server, _ := instancetest.NewServer(r.T, r.dir)
	server.Dial = server.Loopback(int32(r.Node.Port)) //nolint:gosec // a port
	r.Must(os.WriteFile(server.Options.SAPasswordFile, []byte(simserver.SAPassword), 0o600))
	c, err := server.EnsureOwnLogin(r.T.Context())
	r.Must(err)
	r.conn = c
	ports := spool.Ports{
		Disk:        r.Disk,
		Policy:      func() *backup.Policy { return &backup.Policy{Mode: backup.ModeManaged, Archive: ArchiveID} },
		Credentials: func() (backup.Credentials, error) { return backup.Credentials{ManifestKey: ManifestKey}, nil },
		Connect:     func(backup.Location, backup.Credentials) (spool.Remote, error) { return r.Remote, nil },
	}
	maxSize := func(v1alpha1.VolumeKind) int64 { return r.Disk.MaxSize.Load() }
	site := spool.NewSite(ports, advice.For(server.Config.Namespace, server.Config.Name), maxSize)
	r.Site = site
	r.Restorer = restore.New(server, restore.Deps{
		Site:      site,
		BackUpLog: func(_ context.Context, name string, _ bool) (chain.Set, error) { return r.take(name, chain.Log) },
		BackUp: func(_ context.Context, name string, kind chain.Kind, _ bool) (chain.Set, error) {
			return r.take(name, kind)
		},
		Others:           func(context.Context, string) []objectsync.PeerReport { return r.Others },
		Restored:         func(string, string) error { return nil },
		RemoveFile:       os.Remove,
		HasDamagedLog:    func(string) bool { return false },
		Restorable:       func() []backup.Restorable { return nil },
		FindDropObstacle: func(context.Context, string) (string, error) { return "", nil },
	})
	r.Importer = imports.New(r.Restorer, site)
	ctx, cancel := context.WithCancel(context.Background())
	var rounds sync.WaitGroup
	rounds.Go(func() { r.Loop(ctx) })
	r.stop = func() {
		cancel()
		rounds.Wait()
		_ = c.Close()
	}
}

// Stop ends the instance manager.
func (r *Rig) Stop() { r.stop() }

// Try runs a batch as a member of sysadmin, and returns the rows of its last result set.
func (r *Rig) Try(batch string) ([]mssql.Row, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	results, err := r.conn.Query(ctx, batch)
	if err != nil {
		return nil, fmt.Errorf("%w in %s", err, batch)
	}

	if len(results) == 0 {
		return nil, nil
	}

	return results[len(results)-1].All(), nil
}

// Run is Try for a batch that must succeed.
func (r *Rig) Run(format string, args ...any) []mssql.Row {
	r.T.Helper()
	rows, err := r.Try(fmt.Sprintf(format, args...))
	r.Must(err)

	return rows
}

// Create creates a database in FULL recovery with the table t.
func (r *Rig) Create(name string) {
	r.T.Helper()
	r.Run("%s", tsql.CreateDatabase("", name, tsql.NewDatabase{
		DataFolder: "/var/opt/mssql/data",
		LogFolder:  "/var/opt/mssql/data",
	}))
	r.Run("ALTER DATABASE %[1]s SET RECOVERY FULL; CREATE TABLE %[1]s.dbo.t (v int)", tsql.Ident(name))
}

// Drop drops a database, if it exists. It tries again, because the server notices only a moment later
// that a session has closed.
func (r *Rig) Drop(name string) {
	r.T.Helper()

	r.Until(name+" is dropped", func() bool {
		_, err := r.Try("DROP DATABASE IF EXISTS " + tsql.Ident(name))
		return err == nil
	})
}

// Insert commits a row, and returns a moment at which it is the newest.
func (r *Rig) Insert(name string, v int) time.Time {
	r.T.Helper()
	r.Run("INSERT INTO %s.dbo.t VALUES (%d)", tsql.Ident(name), v)
	local.Sleep(context.Background(), tick)
	defer local.Sleep(context.Background(), tick)

	return time.Now().Truncate(time.Millisecond)
}

// tick is more than the resolution of the times in a transaction log.
const tick = 8 * time.Millisecond

// Rows returns the values of a database's table, in order.
func (r *Rig) Rows(name string) (values []int) {
	r.T.Helper()

	for _, row := range r.Run("SELECT v FROM %s.dbo.t", tsql.Ident(name)) {
		values = append(values, int(row.Int("v")))
	}

	slices.Sort(values)

	return values
}

// BackUp puts a backup into the archive.
func (r *Rig) BackUp(name string, kind chain.Kind) chain.Set {
	r.T.Helper()
	s, err := r.take(name, kind)
	r.Must(err)

	return s
}

func (r *Rig) take(name string, kind chain.Kind) (chain.Set, error) {
	s := chain.Set{ID: archive.NewSetID(), Kind: kind, Database: name, Start: time.Now()}
	file := r.dir + "/" + s.ID
	defer func() { _ = os.Remove(file) }()

	rows, err := r.Try(tsql.TakeBackup(tsql.Backup{
		Database:     name,
		File:         file,
		ID:           s.ID,
		Log:          kind == chain.Log,
		Differential: kind == chain.Differential,
		Certificate:  r.Certificate,
	}) + tsql.BackupRecord(s.ID))
	if err != nil {
		return s, err
	}

	row := rows[0]
	s.End = s.Start
	s.Finish = time.Now().Add(time.Millisecond)
	s.Family, s.SetGUID, s.BaseGUID = row.Text("FamilyGUID"), row.Text("BackupSetGUID"),
		row.Text("DifferentialBaseGUID")
	s.FirstFork, s.LastFork, s.RecoveryModel = row.Text("FirstRecoveryForkID"), row.Text("RecoveryForkID"),
		row.Text("RecoveryModel")
	s.FirstLSN, _ = chain.ParseLSN(row.Text("FirstLSN"))
	s.LastLSN, _ = chain.ParseLSN(row.Text("LastLSN"))
	s.RawBytes, s.Broker = row.Int("BackupSize"), new(row.Bool(tsql.BrokerOn))
	s.Encryptor = hex.EncodeToString(row.Bytes("EncryptorThumbprint"))

	if err := r.pad(file); err != nil {
		return s, err
	}

	key := archive.DataKey(s)
	object, err := r.Remote.Mover.Upload(context.Background(), file, r.Archive.Key(key), nil)
	if err != nil {
		return s, err
	}

	object.Key = key
	s.Files = []chain.File{object}
	s.MAC = r.Archive.MAC(ManifestKey, s)
	r.mu.Lock()
	r.Sets = append(r.Sets, s)
	r.mu.Unlock()

	return s, r.Archive.PutSet(context.Background(), s)
}

// pad makes a backup file larger by [Rig.Padding].
func (r *Rig) pad(file string) error {
	if r.Padding == 0 {
		return nil
	}

	content, err := os.ReadFile(file) //nolint:gosec // the test's own file
	if err != nil {
		return err
	}

	padded, err := os.Create(file) //nolint:gosec // the test's own file
	if err != nil {
		return err
	}

	return errors.Join(engine.Inflate(padded, content, rand.NewChaCha8([32]byte{}), r.Padding), padded.Close())
}

// Task returns the task that restores a database under a name. The name is also its identity.
func Task(database string, at time.Time, name string, outcome ag.RestoreOutcome) ag.RestoreTask {
	return ag.RestoreTask{
		Identity: name,
		Name:     name,
		Outcome:  outcome,
		Source:   backup.Source{Database: database, At: at},
	}
}

// Until waits for a condition.
func (r *Rig) Until(what string, holds func() bool) {
	r.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()

	for !holds() {
		if !local.Sleep(ctx, 5*time.Millisecond) {
			r.T.Fatalf("timeout while waiting until %s", what)
		}
	}
}

// Restore sends a task until its answer is final.
func (r *Rig) Restore(t ag.RestoreTask) (a ag.TaskAnswer) {
	r.T.Helper()
	r.Until("the restore to "+t.Name+" ends", func() bool {
		a = r.Ask(t)
		return a.State != ag.TaskRunning
	})

	return a
}

// Restored is Restore for a task that must succeed.
func (r *Rig) Restored(t ag.RestoreTask) backup.RestoreReport {
	r.T.Helper()

	a := r.Restore(t)
	if a.State != ag.TaskDone || a.Restore.Finished.IsZero() {
		r.T.Fatalf("restore to %s: %s: %v", t.Name, a.State, a.Error)
	}

	return *a.Restore
}

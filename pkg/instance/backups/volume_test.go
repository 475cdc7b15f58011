//go:build linux

package backups

import (
	"context"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// A world whose databases and backups take space on one volume in memory.

const (
	mb, gb = 1 << 20, 1 << 30
	// uploadRate is in bytes a second.
	uploadRate = 150 * mb
)

// sized has servers that back up 200 MiB a second.
func sized(replicas int, ratio float64) setup {
	return setup{
		replicas: replicas,
		engine:   engine.Config{BackupRatio: ratio, Timings: engine.Timings{BackupGigabyte: 5120 * time.Millisecond}},
	}
}

// createLarge creates the database orders. The sizes are in GiB.
func (w *world) createLarge(size, volume int64) *node {
	w.t.Helper()
	w.store.Length = engine.Length
	w.create("orders")

	for _, n := range w.nodes {
		n.files.SetCapacity(volume * gb)
		file := n.ask("SELECT name FROM sys.master_files WHERE file_id = 1 AND database_id = DB_ID(N'orders')")
		n.sql(fmt.Sprintf("ALTER DATABASE orders MODIFY FILE (NAME = [%s], SIZE = %d GB)", file, size))
	}

	return w.primary()
}

// load writes log and changes pages, at rates in MiB a second. With open = 1 it is one transaction.
func (n *node) load(log, pages int, lasts time.Duration, open int) {
	n.w.t.Helper()
	n.sql(fmt.Sprintf("EXEC mssqlsim.load N'orders', %d, %d, %d, @modifies = %d, @every = 10",
		log*mb, lasts/time.Second, open, pages*mb))
}

// onVolume moves the spool to the volume in memory, if the server has one.
func (n *node) onVolume(p spool.Ports) spool.Ports {
	if n.files != nil {
		p.Disk = memorySpool{n.files}
		p.Connect = func(backup.Location, backup.Credentials) (spool.Remote, error) {
			return spool.Remote{Store: n.w.store, Mover: slowMover{n: n}}, nil
		}
	}

	return p
}

type memorySpool struct{ files *engine.MemoryFiles }

func (memorySpool) Path(name string) string             { return path.Join("/spool", name) }
func (memorySpool) Prepare(string) error                { return nil }
func (m memorySpool) Read(name string) ([]byte, error)  { return m.files.ReadFile(m.Path(name)) }
func (m memorySpool) Write(name string, b []byte) error { return m.files.WriteFile(m.Path(name), b) }
func (m memorySpool) Remove(name string) error          { m.files.Remove(m.Path(name)); return nil }

func (m memorySpool) Space() (spool.Space, error) {
	used, capacity := m.files.Space()
	return spool.Space{Total: capacity, Free: max(0, capacity-used)}, nil
}

func (m memorySpool) List(folder string) (files []spool.File, _ error) {
	prefix := m.Path(folder) + "/"
	for _, p := range m.files.List(prefix) {
		name, _, inFolder := strings.Cut(p[len(prefix):], "/")
		if content, _ := m.files.ReadFile(p); len(files) == 0 || files[len(files)-1].Name != name {
			files = append(files, spool.File{Name: name, Bytes: engine.Length(content), IsFolder: inFolder})
		}
	}

	return files, nil
}

// slowMover uploads at uploadRate, and starts over after a failure. Its seal is a plain copy.
type slowMover struct {
	spool.Mover
	n *node
}

func (m slowMover) Seal(_ context.Context, file, sealedFile, recipient string) (chain.Sealed, error) {
	content, err := m.n.files.ReadFile(file)
	if err != nil {
		return chain.Sealed{}, err
	}

	sealed := chain.Sealed{Recipient: recipient, Bytes: engine.Length(content), SHA256: "copied"}

	return sealed, m.n.files.WriteFile(sealedFile, content)
}

func (m slowMover) Upload(ctx context.Context, file, key string, progress store.Progress) (chain.File, error) {
	content, err := m.n.files.ReadFile(file)
	if err != nil {
		return chain.File{}, err
	}

	length := engine.Length(content)
	for done := int64(0); done < length; progress.Report(done) {
		piece := min(length-done, 30*uploadRate)
		if local.Sleep(ctx, time.Duration(piece)*time.Second/uploadRate); ctx.Err() != nil {
			return chain.File{}, ctx.Err()
		}

		if _, err := m.n.w.store.Stat(ctx, key); err != nil && store.ReasonOf(err) != store.ReasonNotFound {
			return chain.File{}, err
		}

		done += piece
	}

	return chain.File{Key: key, Bytes: length}, m.n.w.store.Put(ctx, key, content)
}

func (m slowMover) Download(ctx context.Context, object chain.File, file string, _ store.Progress) error {
	content, err := m.n.w.store.Get(ctx, object.Key, object.Bytes)
	if err != nil {
		return err
	}

	return m.n.files.WriteFile(file, content)
}

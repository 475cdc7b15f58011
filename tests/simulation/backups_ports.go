//go:build linux

package simulation

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"hash/fnv"
	"io"
	"iter"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

const spoolRoot = "/var/opt/mssql/spool"

// spoolPorts returns the spool and the store of one instance manager. They are empty in a run without backups; mu is
// held.
func (b *backups) spoolPorts(p *proc, n *node) spool.Ports {
	if b == nil {
		return spool.Ports{}
	}

	disk := spoolDisk{proc: p, files: n.disk.Files}
	if _, capacity := disk.files.Space(); capacity == 0 {
		disk.files.SetCapacity(b.plan.volume)
	}

	return spool.Ports{
		Disk:   disk,
		Policy: b.policy.Load,
		Credentials: func() (backup.Credentials, error) {
			return backup.Credentials{For: b.plan.policy.Store, ManifestKey: manifestKey}, nil
		},
		Connect: func(backup.Location, backup.Credentials) (spool.Remote, error) {
			s := &storeLink{proc: p, backups: b}
			return spool.Remote{Store: s, Mover: mover{store: s, disk: disk}}, nil
		},
	}
}

// spoolDisk is a spool.Disk on a simulated volume. A dead process changes nothing there.
type spoolDisk struct {
	proc  *proc
	files *engine.MemoryFiles
}

func (spoolDisk) Path(name string) string { return filepath.Join(spoolRoot, name) }
func (spoolDisk) Prepare(string) error    { return nil }
func (d spoolDisk) Space() (spool.Space, error) {
	if used, capacity := d.files.Space(); capacity > 0 {
		return spool.Space{Total: capacity, Free: max(0, capacity-used)}, nil
	}

	return spool.Space{Total: 100 << 30, Free: 90 << 30}, nil
}
func (d spoolDisk) Read(name string) ([]byte, error) { return d.files.ReadFile(d.Path(name)) }

func (d spoolDisk) List(folder string) (files []spool.File, _ error) {
	prefix := d.Path(folder) + "/"
	for _, p := range d.files.List(prefix) {
		name, _, inFolder := strings.Cut(strings.TrimPrefix(p, prefix), "/")
		if len(files) == 0 || files[len(files)-1].Name != name {
			content, _ := d.files.ReadFile(prefix + name) // a folder has none
			files = append(files, spool.File{Name: name, Bytes: engine.Length(content), IsFolder: inFolder})
		}
	}

	return files, nil
}

func (d spoolDisk) Write(name string, content []byte) error {
	return d.writeFile(d.Path(name), content)
}

func (d spoolDisk) writeFile(file string, content []byte) error {
	if d.proc.ctx.Err() != nil {
		return errCallerDead
	}

	return d.files.WriteFile(file, content)
}

func (d spoolDisk) Remove(name string) error {
	if d.proc.ctx.Err() != nil {
		return errCallerDead
	}

	d.files.Remove(d.Path(name))

	return nil
}

// mover is a spool.Mover between a simulated volume and the store.
type mover struct {
	store *storeLink
	disk  spoolDisk
}

func describeFile(key string, content []byte) chain.File {
	sum := sha256.Sum256(content)
	return chain.File{Key: key, Bytes: engine.Length(content), SHA256: hex.EncodeToString(sum[:])}
}

// waitForTransfer waits for as long as a file of that length takes at the plan's rate. It fails when the store goes
// away, and the next attempt starts over.
func (m mover) waitForTransfer(ctx context.Context, key string, length int64, progress store.Progress) error {
	rate := m.store.backups.plan.rate
	for done := int64(0); rate > 0 && done < length; progress.Report(done) {
		piece := min(length-done, 5*rate)
		// travelOneWay finds out if the process has died
		m.store.proc.sleep(time.Duration(float64(piece) / float64(rate) * float64(time.Second)))

		if err := m.store.travelOneWay(ctx, key); err != nil {
			return err
		}

		done += piece
	}

	return nil
}

func (m mover) Upload(ctx context.Context, file, key string, progress store.Progress) (chain.File, error) {
	content, err := m.disk.files.ReadFile(file)
	if err == nil {
		err = m.waitForTransfer(ctx, key, engine.Length(content), progress)
	}

	if err == nil {
		err = m.store.Put(ctx, key, content)
	}

	// An upload that seems to have failed counts if the store has the same content. This imitates transfer.Direct,
	// which cannot be used here because it needs real files.
	if reason := store.ReasonOf(err); err != nil && (reason == store.ReasonTimeout || reason == store.ReasonLocked) {
		if stored, e := m.store.Get(ctx, key, int64(len(content))); e == nil && bytes.Equal(stored, content) {
			err = nil
		}
	}

	return describeFile(key, content), err
}

func (m mover) Download(ctx context.Context, want chain.File, file string, progress store.Progress) error {
	content, err := m.store.Get(ctx, want.Key, want.Bytes)
	if err == nil {
		err = m.waitForTransfer(ctx, want.Key, engine.Length(content), progress)
	}

	if err != nil {
		return err
	}

	got := describeFile(want.Key, content)
	if got.Bytes != want.Bytes || (want.SHA256 != "" && got.SHA256 != want.SHA256) {
		return &store.Error{
			Reason:  store.ReasonDamaged,
			Message: want.Key + " is not the file that its manifest describes",
		}
	}

	return m.disk.writeFile(file, content)
}

// Seal only copies the file, because encryption is random, and a seed must give the same run each time.
func (m mover) Seal(_ context.Context, file, sealedFile, recipient string) (chain.Sealed, error) {
	content, err := m.disk.files.ReadFile(file)
	if err != nil {
		return chain.Sealed{}, err
	}

	plain := describeFile(file, content)

	return chain.Sealed{Recipient: recipient, Bytes: plain.Bytes, SHA256: plain.SHA256},
		m.disk.writeFile(sealedFile, content)
}

// storeLink is the store as one process reaches it. A request can take effect although its answer is lost.
type storeLink struct {
	proc    *proc
	backups *backups
}

// travelOneWay waits for as long as a request or an answer travels. It fails if the process has died, the store is away
// or ctx has ended.
func (s *storeLink) travelOneWay(ctx context.Context, key string) error {
	switch {
	case !s.proc.sleep(durationWithin(s.proc.drawFor(key), time.Millisecond, s.backups.plan.maxRequestTime/2)):
		return errCallerDead
	case s.backups.storeOutageCount.Load() > 0:
		return &store.Error{Reason: store.ReasonUnreachable, Message: storetest.Host + " refuses the connection"}
	}

	return ctx.Err()
}

// roundTrip runs do between the travel of a request and that of its answer.
func (s *storeLink) roundTrip(ctx context.Context, key string, do func() error) error {
	if err := s.travelOneWay(ctx, key); err != nil {
		return err
	}

	failure := do()

	if err := s.travelOneWay(ctx, key); err != nil {
		return err
	}

	return failure
}

func (s *storeLink) Put(ctx context.Context, key string, data []byte) error {
	return s.roundTrip(ctx, key, func() error {
		s.backups.onStoreWrite(s.proc, key, data)
		return s.backups.store.Put(ctx, key, data)
	})
}

func (s *storeLink) Get(ctx context.Context, key string, limit int64) (data []byte, err error) {
	err = s.roundTrip(ctx, key, func() error { data, err = s.backups.store.Get(ctx, key, limit); return err })
	return s.backups.contentServedTo(s.proc, key, data), err
}

func (s *storeLink) Upload(ctx context.Context, key string, from io.ReaderAt, size int64, _ store.Progress) error {
	data, err := io.ReadAll(io.NewSectionReader(from, 0, size))
	if err != nil {
		return err
	}

	return s.Put(ctx, key, data)
}

func (s *storeLink) Download(ctx context.Context, key string, to io.Writer, _ store.Progress) (int64, error) {
	data, err := s.Get(ctx, key, 1<<30)
	if err != nil {
		return 0, err
	}

	return io.Copy(to, bytes.NewReader(data))
}

func (s *storeLink) Stat(ctx context.Context, key string) (o store.Object, err error) {
	err = s.roundTrip(ctx, key, func() error { o, err = s.backups.store.Stat(ctx, key); return err })
	return o, err
}

func (s *storeLink) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		if err := s.travelOneWay(ctx, q.Prefix); err != nil {
			yield(store.Object{}, err)
			return
		}

		s.backups.store.List(ctx, q)(yield)
	}
}

func (s *storeLink) Delete(ctx context.Context, key string) error {
	return s.roundTrip(ctx, key, func() error { return s.backups.store.Delete(ctx, key) })
}

func (s *storeLink) AbortUploads(ctx context.Context, prefix string, _ time.Time) (int, error) {
	return 0, s.travelOneWay(ctx, prefix)
}

// drawFor draws a number from a request and the time, so the order of the requests of one instant does not matter.
func (p *proc) drawFor(request string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(p.world.withoutRandomParts(request)))

	return hashNumbers(p.world.seed, h.Sum64(), uint64(p.station), uint64(p.world.now())) //nolint:gosec // a draw
}

// staggerGoroutine gives a goroutine of the product an instant of its own. Workers that need a certificate send equal
// batches and compete for a lock, so their requests cannot decide who is first. Earlier seeds keep their digests.
func (p *proc) staggerGoroutine(id int) {
	if p.world.seed <= seedsBeforeKeys {
		return
	}

	// The next request finds out if the process has died.
	p.sleep(durationWithin(p.drawFor(strconv.Itoa(id)), time.Microsecond, time.Millisecond))
}

// orderedConn is a session of workers that start in one instant, as those of backups do. Their logins all take equally
// long, and their batches decide who is first, instead of Go's scheduler.
type orderedConn struct{ *conn }

// loginTakes is more than two packets take.
const loginTakes = 4 * time.Millisecond

// asOrderedConn waits until the login has taken exactly loginTakes, and wraps the session.
func (c *conn) asOrderedConn(loginBegan time.Duration) orderedConn {
	c.from.sleep(loginBegan + loginTakes - c.from.world.now())
	return orderedConn{c}
}

func (c orderedConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	// The query finds out if the process has died.
	c.from.sleep(durationWithin(c.from.drawFor(tsql.WithoutName(batch)), 0, 100*time.Microsecond))

	return c.conn.Query(ctx, batch)
}

func (c orderedConn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

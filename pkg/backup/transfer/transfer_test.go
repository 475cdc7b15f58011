//go:build unix

package transfer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func fileOf(t *testing.T, data []byte) string {
	file := filepath.Join(t.TempDir(), "a.trn")
	must(t, os.WriteFile(file, data, 0o600))

	return file
}

// fakeProcesses runs Serve in goroutines, on the real pipes.
type fakeProcesses struct {
	store   store.Store
	deaf    atomic.Bool // the next process reads no request
	started atomic.Int32
	opened  atomic.Int32
	exited  chan struct{}
	kill    atomic.Pointer[func()]
}

func newChild(t *testing.T, s store.Store) (*Child, *fakeProcesses) {
	f := &fakeProcesses{store: s, exited: make(chan struct{}, 10)}
	c := NewChild(f.start)
	c.idleTimeout = time.Hour
	t.Cleanup(c.Close)

	return c, f
}

func (f *fakeProcesses) start(stdin, stdout *os.File) (func() string, func(), error) {
	f.started.Add(1)
	in := inherit(stdin)
	out := inherit(stdout)
	ended := make(chan struct{})
	kill := sync.OnceFunc(func() {
		out.Close() // first, because a killed process does not answer the end of its input
		in.Close()
		close(ended)
		f.exited <- struct{}{}
	})
	f.kill.Store(&kill)

	if !f.deaf.Swap(false) {
		go func() {
			defer kill()
			Serve(context.Background(), in, out, func(_ backup.Location, c backup.Credentials) (store.Store, error) {
				if f.opened.Add(1); c.SecretAccessKey == "wrong" {
					return nil, &store.Error{Reason: store.ReasonKey, Message: "refused", Remedy: "correct it"}
				}

				return f.store, nil
			})
		}()
	}

	return func() string { <-ended; return "exited with code 137" }, kill, nil
}

func anyStore(c *Child) Mover { return c.For(backup.Location{}, backup.Credentials{}) }

func eachMover(t *testing.T, test func(*testing.T, *storetest.Memory, Mover)) {
	t.Run("Direct", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			m := storetest.New()
			test(t, m, Direct{m})
		})
	})
	t.Run("Child", func(t *testing.T) {
		m := storetest.New()
		c, _ := newChild(t, m)
		test(t, m, anyStore(c))
	})
}

func TestMover_BringsAFileBack(t *testing.T) {
	eachMover(t, func(t *testing.T, _ *storetest.Memory, mover Mover) {
		for _, size := range []int{0, 5000} {
			data := storetest.Bytes(size)
			file := fileOf(t, data)
			var up, down int64
			content, err := mover.Upload(t.Context(), file, "a", func(n int64) { up = n })
			must(t, err)
			must(t, mover.Download(t.Context(), "a", file+".back", content, func(n int64) { down = n }))

			back, _ := os.ReadFile(file + ".back")

			want := Content{Bytes: int64(size), SHA256: fmt.Sprintf("%x", sha256.Sum256(data))}
			if content != want {
				t.Errorf("got %+v, want %+v", content, want)
			}

			if up != want.Bytes {
				t.Errorf("the progress of the upload ended at %d, want %d", up, want.Bytes)
			}

			if down != want.Bytes {
				t.Errorf("the progress of the download ended at %d, want %d", down, want.Bytes)
			}

			if !bytes.Equal(back, data) {
				t.Errorf("the download of %d bytes differs from the upload", size)
			}
		}
	})
}

func TestMover_NamesABadObjectAndLeavesNoFile(t *testing.T) {
	eachMover(t, func(t *testing.T, m *storetest.Memory, mover Mover) {
		content, err := mover.Upload(t.Context(), fileOf(t, []byte("ledger")), "a", nil)
		must(t, err)

		for stored, want := range map[string]string{
			"":        "a is missing",
			"led":     "a is cut short: it has 3 of 6 bytes",
			"Ledger":  "a is damaged: its SHA-256",
			"ledgers": "a is damaged: it has more",
		} {
			if m.Poke("a", []byte(stored)); stored == "" {
				m.Remove("a")
			}

			dir := t.TempDir()

			err := mover.Download(t.Context(), "a", filepath.Join(dir, "a"), content, nil)
			left, _ := os.ReadDir(dir)

			if err == nil {
				t.Fatalf("%q: got no error, want %s", stored, want)
			}

			if !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%q: got %v, want %s", stored, err, want)
			}

			if len(left) > 0 {
				t.Errorf("%q: files are left: %v", stored, left)
			}

			if errors.Is(err, store.ErrNotFound) != (stored == "") {
				t.Errorf("%q: exactly a missing object must match ErrNotFound, got %v", stored, err)
			}

			if (store.ReasonOf(err) == store.ReasonDamaged) == (stored == "") {
				t.Errorf("%q: exactly an existing object must count as damaged, got %s", stored, store.ReasonOf(err))
			}
		}
	})
}

func TestMover_RefusesAnUploadThatIsNotTheFile(t *testing.T) {
	eachMover(t, func(t *testing.T, m *storetest.Memory, mover Mover) {
		file := fileOf(t, []byte("ledger"))
		if _, err := mover.Upload(t.Context(), file+".none", "a", nil); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("no file: %v", err)
		}

		before := func(op storetest.Op, do func()) {
			m.SetFaults(storetest.Faults{Before: func(o storetest.Op, _ string) error {
				if o == op {
					do()
				}

				return nil
			}})
		}
		before(storetest.OpStat, func() { m.Poke("a", []byte("led")) })

		if _, err := mover.Upload(t.Context(), file, "a", nil); store.ReasonOf(err) != store.ReasonDamaged {
			t.Errorf("the store lost bytes: %v", err)
		}

		before(storetest.OpUpload, func() { _ = os.WriteFile(file, []byte("a longer ledger"), 0o600) })

		if _, err := mover.Upload(t.Context(), file, "a", nil); err == nil ||
			!strings.Contains(err.Error(), "changed during") {
			t.Errorf("the file grew: %v", err)
		}
	})
}

func TestChild_ServesManyFilesWithOneProcessAndExitsWhenIdle(t *testing.T) {
	c, f := newChild(t, storetest.New())

	file := fileOf(t, []byte("log"))
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for i := range 75 {
				if _, err := anyStore(c).Upload(t.Context(), file, fmt.Sprint(i), nil); err != nil {
					t.Error(err)
				}
			}
		})
	}

	wg.Wait()

	if f.started.Load() != 1 || f.opened.Load() != 1 {
		t.Errorf("%d processes opened the store %d times", f.started.Load(), f.opened.Load())
	}

	c.idleTimeout = time.Millisecond

	_, err := c.For(backup.Location{}, backup.Credentials{SecretAccessKey: "wrong"}).Upload(t.Context(), file, "a", nil)
	if store.ReasonOf(err) != store.ReasonKey || store.RemedyOf(err) != "correct it" {
		t.Errorf("other credentials: %v", err)
	}

	<-f.exited
	_, err = anyStore(c).Upload(t.Context(), file, "a", nil)
	must(t, err)
}

// hanging is a store whose uploads of the key "hang" end only with their context.
type hanging struct {
	*storetest.Memory
	began, ended chan struct{}
}

func (h hanging) Upload(ctx context.Context, key string, from io.ReaderAt, size int64, progress store.Progress) error {
	if key == "hang" {
		close(h.began)
		<-ctx.Done()
		close(h.ended)
	}

	return h.Memory.Upload(ctx, key, from, size, progress)
}

func TestChild_EndsATransfer(t *testing.T) {
	for _, c := range []struct {
		name      string
		end       func(*Child, *fakeProcesses, context.CancelFunc)
		want      string
		processes int32
	}{
		{
			name:      "Canceled",
			end:       func(_ *Child, _ *fakeProcesses, cancel context.CancelFunc) { cancel() },
			want:      "context canceled",
			processes: 1,
		},
		{
			name:      "Killed",
			end:       func(_ *Child, f *fakeProcesses, _ context.CancelFunc) { (*f.kill.Load())() },
			want:      "the transfer process exited with code 137",
			processes: 2,
		},
		{
			name:      "ParentGone",
			end:       func(c *Child, _ *fakeProcesses, _ context.CancelFunc) { c.Close() },
			want:      "context canceled",
			processes: 0,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := hanging{Memory: storetest.New(), began: make(chan struct{}), ended: make(chan struct{})}
			child, f := newChild(t, s)
			file := fileOf(t, nil)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go func() {
				<-s.began
				c.end(child, f, cancel)
			}()

			if _, err := anyStore(child).Upload(ctx, file, "hang", nil); err == nil || err.Error() != c.want {
				t.Errorf("got %v", err)
			}

			<-s.ended

			_, err := anyStore(child).Upload(t.Context(), file, "a", nil)
			if (err == nil) != (c.processes > 0) || (err == nil && f.started.Load() != c.processes) {
				t.Errorf("the next upload: %v, after %d starts", err, f.started.Load())
			}
		})
	}
}

func TestChild_ReplacesASilentProcess(t *testing.T) {
	c, f := newChild(t, storetest.New())
	f.deaf.Store(true)

	c.responseTimeout = 10 * time.Millisecond
	file := fileOf(t, nil)
	if _, err := anyStore(c).Upload(t.Context(), file, "a", nil); err == nil ||
		!strings.Contains(err.Error(), "stopped responding") {
		t.Errorf("got %v", err)
	}

	<-f.exited
	c.responseTimeout = time.Hour
	_, err := anyStore(c).Upload(t.Context(), file, "a", nil)
	must(t, err)
}

// inherit gives a file a second descriptor, as the start of a process does.
func inherit(f *os.File) *os.File {
	raw, err := f.SyscallConn()
	if err != nil {
		panic(err)
	}

	var fd int
	_ = raw.Control(func(old uintptr) { fd, err = syscall.Dup(int(old)) })

	if err != nil {
		panic(err)
	}

	return os.NewFile(uintptr(fd), f.Name())
}

func TestMover_SealsAFileForOneKey(t *testing.T) {
	eachMover(t, func(t *testing.T, _ *storetest.Memory, m Mover) {
		key, _ := age.GenerateX25519Identity()
		other, _ := age.GenerateX25519Identity()
		data := bytes.Repeat([]byte("hash"), 1<<19)
		file := fileOf(t, data)

		plain, err := m.Seal(t.Context(), file, file+".sealed", key.Recipient().String())
		must(t, err)

		if Unseal(t.Context(), file+".sealed", file+".back", plain, other) == nil {
			t.Error("another key opens it")
		}

		if Unseal(t.Context(), file+".sealed", file+".back", Content{Bytes: plain.Bytes}, key) == nil {
			t.Error("another checksum is accepted")
		}

		must(t, Unseal(t.Context(), file+".sealed", file+".back", plain, key))

		if back, _ := os.ReadFile(file + ".back"); !bytes.Equal(back, data) {
			t.Errorf("%d other bytes come back", len(back))
		}
	})
}

package stores_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/stores"
)

func startGateway(t *testing.T) *stores.Gateway {
	t.Helper()
	long.Only(t, "it compiles the gateway")

	return stores.StartGateway(t)
}

func TestGateway(t *testing.T) {
	g := startGateway(t)
	t.Run("Conformance", func(t *testing.T) {
		storetest.Conformance(t, twoParts, func(t *testing.T) store.Store {
			return open(t, g.Credentials(rand.Text()))
		})
	})
	t.Run("ManyKeys", func(t *testing.T) { manyKeys(t, open(t, g.Credentials("many")), 1010) })
}

func TestGateway_NeedsConstantMemory(t *testing.T) {
	g := startGateway(t)
	s := open(t, g.Credentials(""))
	const size = 1 << 30
	f, err := os.Create(filepath.Join(t.TempDir(), "zeros"))
	must(t, err)
	defer f.Close()
	must(t, f.Truncate(size))
	must(t, s.Upload(t.Context(), "full.bak", f, size, nil))
	_, err = s.Download(t.Context(), "full.bak", f, nil)
	must(t, err)
	peak := g.PeakMiB(t)
	t.Logf("%d MiB for 1 GiB up and down", peak)

	if peak > 256 {
		t.Error("that is more than the sample requests")
	}
}

func TestGateway_KilledInMidUploadLeavesNoShortFile(t *testing.T) {
	data := storetest.Bytes(128 << 20)
	for name, unfinished := range map[string]string{"InAPart": "multipart/*/*.[0-9]*", "WhileItJoinsTheParts": "*.*"} {
		t.Run(name, func(t *testing.T) {
			g := startGateway(t)
			s := open(t, g.Credentials(""))
			must(t, s.Put(t.Context(), "log.trn", []byte("acknowledged")))
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			upload := func() error { return s.Upload(ctx, "full.bak", bytes.NewReader(data), int64(len(data)), nil) }
			done := make(chan error, 1)
			go func() { done <- upload() }()

			for found := []string(nil); len(found) == 0; found, _ = filepath.Glob(
				filepath.Join(g.Objects, ".sgwtmp", unfinished),
			) {
				if len(done) > 0 {
					t.Fatal("the upload has ended before the kill:", <-done)
				}
			}

			g.Kill()

			file := filepath.Join(g.Objects, "full.bak")
			if info, err := os.Stat(file); err == nil && info.Size() != int64(len(data)) {
				t.Errorf("the file has %d bytes", info.Size())
			}

			g.Start(t)

			if err := <-done; err != nil {
				t.Log("the first attempt:", err)
				must(t, upload())
			}

			for name, want := range map[string][]byte{"full.bak": data, "log.trn": []byte("acknowledged")} {
				if got, err := os.ReadFile(filepath.Join(g.Objects, name)); !bytes.Equal(got, want) {
					t.Errorf("%s has %d of %d bytes, or other ones: %v", name, len(got), len(want), err)
				}
			}

			must(t, filepath.WalkDir(filepath.Join(g.Objects, ".sgwtmp"),
				func(path string, e fs.DirEntry, err error) error {
					if err == nil && !e.IsDir() {
						t.Error("left on the share:", path)
					}

					return err
				}))
		})
	}
}

func TestGateway_AnEmptyShareTakesNothing(t *testing.T) {
	g := startGateway(t)
	s := open(t, g.Credentials("prod"))
	must(t, s.Put(t.Context(), "archive.json", []byte("{}")))
	must(t, os.RemoveAll(filepath.Dir(g.Objects)))

	_, read := s.Get(t.Context(), "archive.json", 2)
	for _, err := range []error{read, s.Put(t.Context(), "archive.json", []byte("{}")), checkRights(t, s)} {
		if store.ReasonOf(err) != store.ReasonNoBucket {
			t.Errorf("got %v, want a missing bucket", err)
		}
	}

	if _, err := os.Stat(g.Objects); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the bucket is back: %v", err)
	}
}

// A share is often copied to another server without the gateway's metadata.
func TestGateway_ServesPlainFiles(t *testing.T) {
	g := startGateway(t)
	data := storetest.Bytes(twoParts)
	must(t, os.WriteFile(filepath.Join(g.Objects, "full.bak"), data, 0o600))

	s := open(t, g.Credentials(""))
	var got bytes.Buffer
	for o, err := range s.List(t.Context(), store.Query{}) {
		must(t, err)
		_, err = s.Download(t.Context(), o.Key, &got, nil)
		must(t, err)
	}

	if !bytes.Equal(got.Bytes(), data) {
		t.Errorf("got %d of %d bytes, or other ones", got.Len(), len(data))
	}
}

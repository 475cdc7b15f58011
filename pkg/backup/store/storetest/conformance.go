package storetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Conformance runs the tests that every [store.Store] must pass. open returns an empty store. largeBytes is an object
// size that needs an upload in several parts.
func Conformance(t *testing.T, largeBytes int, open func(*testing.T) store.Store) {
	for name, test := range map[string]func(*testing.T, store.Store){
		"SmallObjects": checkSmallObjects,
		"Missing":      checkMissingObjects,
		"Listing":      checkListing,
		"BadKeys":      checkBadKeys,
		"Canceled":     checkCanceledContext,
		"Transfers":    func(t *testing.T, s store.Store) { checkTransfers(t, s, largeBytes) },
		"FailedUpload": func(t *testing.T, s store.Store) { checkFailedUpload(t, s, largeBytes) },
		"Check": func(t *testing.T, s store.Store) {
			_, err := store.Check(t.Context(), s, "a/probe")
			requireNoError(t, err)
			wantKeys(t, s, store.Query{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, open(t))
		})
	}
}

// Bytes returns n bytes that do not compress, the same each time.
func Bytes(n int) []byte {
	data := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)

	return data
}

func requireNoError(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func wantKeys(t *testing.T, s store.Store, q store.Query, want ...string) {
	t.Helper()

	var got []string
	for o, err := range s.List(t.Context(), q) {
		requireNoError(t, err)
		got = append(got, o.Key)
	}

	if !slices.Equal(got, want) {
		t.Errorf("%+v lists %q, want %q", q, got, want)
	}
}

// checkSmallObjects checks that small objects can be written, read, described and deleted, also under unusual keys.
func checkSmallObjects(t *testing.T, s store.Store) {
	ctx := t.Context()
	for key, text := range map[string]string{
		"empty":             "",
		"a/b.json":          "{}",
		"Orders":            "upper",
		"orders":            "lower",
		"odd/a b+c%20&é]#?": "odd",
	} {
		requireNoError(t, s.Put(ctx, key, []byte(text)))

		got, err := s.Get(ctx, key, int64(len(text)))
		if err != nil || string(got) != text {
			t.Errorf("%s is %q, %v; want %q", key, got, err, text)
		}

		o, err := s.Stat(ctx, key)
		isDescribed := o.Key == key && o.Size == int64(len(text)) && !o.Modified.IsZero()

		if err != nil || !isDescribed {
			t.Errorf("%s is described as %+v, %v", key, o, err)
		}
	}

	if _, err := s.Get(ctx, "orders", 4); store.ReasonOf(err) != store.ReasonTooLarge {
		t.Errorf("5 bytes with a limit of 4: %v", err)
	}

	requireNoError(t, s.Delete(ctx, "orders"))
	wantKeys(t, s, store.Query{}, "Orders", "a/b.json", "empty", "odd/a b+c%20&é]#?")
}

func checkMissingObjects(t *testing.T, s store.Store) {
	ctx := t.Context()
	_, get := s.Get(ctx, "a/none", 1)

	_, stat := s.Stat(ctx, "a/none")
	_, download := s.Download(ctx, "a/none", io.Discard, nil)
	for i, err := range []error{get, stat, download} {
		if !errors.Is(err, store.ErrNotFound) {
			t.Errorf("call %d: %v, want ErrNotFound", i, err)
		}
	}

	requireNoError(t, s.Delete(ctx, "a/none"))
	wantKeys(t, s, store.Query{Prefix: "a/"})
}

// checkListing checks that a listing is in order, and honors Prefix, StartAfter and Folders.
func checkListing(t *testing.T, s store.Store) {
	keys := []string{"c/db1/d/1", "c/db1/l/10", "c/db1/l/11", "c/db1/l/20", "c/db2/l/10", "c/file", "d/1"}
	for _, key := range slices.Backward(keys) {
		requireNoError(t, s.Put(t.Context(), key, []byte(key)))
	}

	wantKeys(t, s, store.Query{}, keys...)
	wantKeys(t, s, store.Query{Prefix: "c/db1/"}, keys[:4]...)
	wantKeys(t, s, store.Query{Prefix: "c/db1/l/1"}, keys[1:3]...)
	wantKeys(t, s, store.Query{Prefix: "c/db1/l/", StartAfter: "c/db1/l/10"}, keys[2:4]...)
	wantKeys(t, s, store.Query{Prefix: "c/db1/l/", StartAfter: "c/db1/l/15"}, keys[3])
	wantKeys(t, s, store.Query{Prefix: "c/db1/l/", StartAfter: "a"}, keys[1:4]...)
	wantKeys(t, s, store.Query{Prefix: "c/db1/l/", StartAfter: "z"})
	wantKeys(t, s, store.Query{Prefix: "c/", StartAfter: "c/db1/l/11"}, keys[3:6]...)
	wantKeys(t, s, store.Query{Prefix: "c/", StartAfter: "c/db1/"}, keys[:6]...)
	wantKeys(t, s, store.Query{Prefix: "c/", StartAfter: "c/db1"}, keys[:6]...)
	wantKeys(t, s, store.Query{Folders: true}, "c/", "d/")
	wantKeys(t, s, store.Query{Prefix: "c/", Folders: true}, "c/db1/", "c/db2/")
	wantKeys(t, s, store.Query{Prefix: "c/db", Folders: true}, "c/db1/", "c/db2/")
	wantKeys(t, s, store.Query{Prefix: "c/", StartAfter: "c/db1/", Folders: true}, "c/db2/")

	for o, err := range s.List(t.Context(), store.Query{}) {
		if err != nil || o.Size != int64(len(o.Key)) || o.Modified.IsZero() {
			t.Errorf("listed %+v, %v", o, err)
		}

		break
	}
}

func checkBadKeys(t *testing.T, s store.Store) {
	for _, key := range []string{"", "/a", "a/", "a//b", "../a", "a/./b", "a\\b", "a\nb"} {
		_, get := s.Get(t.Context(), key, 1)

		_, download := s.Download(t.Context(), key, io.Discard, nil)
		upload := s.Upload(t.Context(), key, bytes.NewReader(nil), 0, nil)
		for i, err := range []error{get, download, upload, s.Put(t.Context(), key, nil), s.Delete(t.Context(), key)} {
			if store.ReasonOf(err) != store.ReasonInvalid {
				t.Errorf("call %d with %q: %v", i, key, err)
			}
		}
	}
}

// checkCanceledContext checks that a canceled context gives an error. A listing that ends early without an error makes
// backups look deleted.
func checkCanceledContext(t *testing.T, s store.Store) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	var list error
	for _, err := range s.List(ctx, store.Query{}) {
		list = err
	}

	if put := s.Put(ctx, "a", nil); !errors.Is(put, context.Canceled) || !errors.Is(list, context.Canceled) {
		t.Errorf("Put: %v; List: %v", put, list)
	}
}

// checkTransfers checks that objects of several sizes survive an upload and a download, and that progress is reported
// correctly.
func checkTransfers(t *testing.T, s store.Store, largeBytes int) {
	for _, size := range []int{0, 1000, largeBytes} {
		data := Bytes(size)
		key := fmt.Sprint("data/", size)
		var seen int64
		progress := func(done int64) {
			if done < seen {
				t.Errorf("progress fell from %d to %d", seen, done)
			}

			seen = done
		}
		requireNoError(t, s.Upload(t.Context(), key, bytes.NewReader(data), int64(size), progress))
		uploaded := seen
		seen = 0

		var got bytes.Buffer
		n, err := s.Download(t.Context(), key, &got, progress)
		want := int64(size)
		areCountsRight := n == want && seen == want && uploaded == want

		if err != nil || !areCountsRight || !bytes.Equal(got.Bytes(), data) {
			t.Errorf("%d bytes: %d came back, %v; progress ended at %d and %d", size, n, err, uploaded, seen)
		}
	}

	if _, err := s.Download(t.Context(), "data/1000", brokenDisk{}, nil); !errors.Is(err, errDisk) {
		t.Errorf("a download to a broken disk: %v", err)
	}
}

var errDisk = errors.New("the disk is broken")

type brokenDisk struct{}

func (brokenDisk) Write([]byte) (int, error)         { return 0, errDisk }
func (brokenDisk) ReadAt([]byte, int64) (int, error) { return 0, errDisk }

// checkFailedUpload checks that an upload from a broken or short source fails, and leaves nothing in the store.
func checkFailedUpload(t *testing.T, s store.Store, largeBytes int) {
	for _, size := range []int64{1000, int64(largeBytes)} {
		if err := s.Upload(t.Context(), "a", brokenDisk{}, size, nil); !errors.Is(err, errDisk) {
			t.Errorf("%d bytes from a broken disk: %v", size, err)
		}

		shortSource := bytes.NewReader(make([]byte, 10))
		if err := s.Upload(t.Context(), "a", shortSource, size, nil); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%d bytes from a source of 10: %v", size, err)
		}
	}

	wantKeys(t, s, store.Query{})

	if n, err := s.AbortUploads(t.Context(), "", time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)); n != 0 || err != nil {
		t.Errorf("%d uploads were left, %v", n, err)
	}
}

// Package storetest has a store in memory for tests, and the conformance suite that every store passes.
package storetest

import (
	"bytes"
	"context"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Host is the name of a [Memory] in messages.
const Host = "store.test"

// pageSize is the number of keys in one response of S3.
const pageSize = 1000

// Memory is a [store.Store] in memory. It starts no goroutine and waits only on timers, so it works under
// testing/synctest.
// The zero value is an empty store.
type Memory struct {
	// Length returns the size that Stat and List report for a content. It can be nil.
	Length func(content []byte) int64

	mu       sync.Mutex
	objects  map[string]object
	sorted   []string // the keys in order; nil after a change
	faults   Faults
	requests Requests
}

var _ store.Store = (*Memory)(nil)

type object struct {
	data     []byte
	modified time.Time
}

// New returns an empty store.
func New() *Memory { return &Memory{} }

// Clone returns a healthy store with the same objects and dates.
func (m *Memory) Clone() *Memory {
	m.mu.Lock()
	defer m.mu.Unlock()

	return &Memory{Length: m.Length, objects: maps.Clone(m.objects)}
}

// Keys returns all keys in order. It is for a test's own checks, so it counts as no request and ignores faults.
func (m *Memory) Keys() []string {
	m.mu.Lock()
	defer m.mu.Unlock()

	return slices.Clone(m.sortedKeys())
}

// Peek returns the content of an object, and whether it exists. It counts as no request and ignores faults.
func (m *Memory) Peek(key string) ([]byte, bool) {
	o, err := m.findObject(key)
	return bytes.Clone(o.data), err == nil
}

// Poke sets the content of an object. It counts as no request and ignores faults.
func (m *Memory) Poke(key string, data []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.objects == nil {
		m.objects = map[string]object{}
	}

	if _, ok := m.objects[key]; ok {
		m.requests.Overwrites++
	} else {
		m.sorted = nil
	}

	//nolint:forbidigo // virtual under testing/synctest
	m.objects[key] = object{data: bytes.Clone(data), modified: time.Now()}
}

// Remove deletes an object, as a bucket's lifecycle rule would. It counts as no request and ignores faults.
func (m *Memory) Remove(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.objects, key)
	m.sorted = nil
}

func (m *Memory) reportedSize(o object) int64 {
	if m.Length != nil {
		return m.Length(o.data)
	}

	return int64(len(o.data))
}

func (m *Memory) sortedKeys() []string {
	if m.sorted == nil {
		m.sorted = slices.Sorted(maps.Keys(m.objects))
	}

	return m.sorted
}

func (m *Memory) findObject(key string) (object, error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	o, ok := m.objects[key]
	if !ok {
		return o, store.NotFound(Host, key)
	}

	return o, nil
}

// Put implements [store.Store].
func (m *Memory) Put(ctx context.Context, key string, data []byte) error {
	if err := m.beginRequest(ctx, OpPut, key, int64(len(data))); err != nil {
		return err
	}

	m.Poke(key, data)

	return m.finishRequest(OpPut, key)
}

// Get implements [store.Store].
func (m *Memory) Get(ctx context.Context, key string, limit int64) ([]byte, error) {
	data, err := m.readObject(ctx, OpGet, key)
	if int64(len(data)) > limit {
		return nil, store.TooLarge(Host, key, limit)
	}

	return data, err
}

// readObject simulates a request that reads an object. An injected fault takes precedence over a missing object.
func (m *Memory) readObject(ctx context.Context, op Op, key string) ([]byte, error) {
	o, notFoundErr := m.findObject(key)
	if err := m.beginRequest(ctx, op, key, int64(len(o.data))); err != nil {
		return nil, err
	}

	return bytes.Clone(o.data), notFoundErr
}

// Upload implements [store.Store].
func (m *Memory) Upload(ctx context.Context, key string, from io.ReaderAt, size int64, progress store.Progress) error {
	if err := m.beginRequest(ctx, OpUpload, key, size); err != nil {
		return err
	}

	data := make([]byte, size)
	if _, err := io.ReadFull(io.NewSectionReader(from, 0, size), data); err != nil {
		return err
	}

	m.Poke(key, data)
	progress.Report(size)

	return m.finishRequest(OpUpload, key)
}

// Download implements [store.Store].
func (m *Memory) Download(ctx context.Context, key string, to io.Writer, progress store.Progress) (int64, error) {
	data, err := m.readObject(ctx, OpDownload, key)
	if err != nil {
		return 0, err
	}

	n, err := to.Write(data)
	progress.Report(int64(n))

	return int64(n), err
}

// Stat implements [store.Store].
func (m *Memory) Stat(ctx context.Context, key string) (store.Object, error) {
	if err := m.beginRequest(ctx, OpStat, key, 0); err != nil {
		return store.Object{}, err
	}

	o, err := m.findObject(key)
	if err != nil {
		return store.Object{}, err
	}

	return store.Object{Key: key, Size: m.reportedSize(o), Modified: o.modified}, nil
}

// List implements [store.Store]. Each page of 1000 keys is one request.
func (m *Memory) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		q := q // The sequence can be iterated again, so the caller's query must not change.
		for more := true; more; {
			if err := m.beginRequest(ctx, OpList, q.Prefix, 0); err != nil {
				yield(store.Object{}, err)
				return
			}

			var page []store.Object
			page, more = m.listPage(q)
			if more {
				q.StartAfter = page[len(page)-1].Key
			}

			for _, o := range m.currentFaults().applyToPage(page) {
				if !yield(o, nil) {
					return
				}
			}
		}
	}
}

// listPage returns the first page of the objects or folders that a query selects, and whether more follow.
func (m *Memory) listPage(query store.Query) (page []store.Object, more bool) {
	m.mu.Lock()
	defer m.mu.Unlock()

	keys := m.sortedKeys()
	first, _ := slices.BinarySearch(keys, max(query.Prefix, query.StartAfter))
	for _, key := range keys[first:] {
		rest, ok := strings.CutPrefix(key, query.Prefix)
		if !ok {
			break
		}

		object := store.Object{Key: key, Size: m.reportedSize(m.objects[key]), Modified: m.objects[key].modified}
		if query.Folders {
			name, _, inFolder := strings.Cut(rest, "/")
			if !inFolder {
				continue
			}

			object = store.Object{Key: query.Prefix + name + "/"}
		}

		if object.Key <= query.StartAfter {
			continue
		}

		if len(page) == pageSize {
			return page, true
		}

		page = append(page, object)
		query.StartAfter = object.Key
	}

	return page, false
}

// Delete implements [store.Store].
func (m *Memory) Delete(ctx context.Context, key string) error {
	if err := m.beginRequest(ctx, OpDelete, key, 0); err != nil {
		return err
	}

	m.Remove(key)

	return m.finishRequest(OpDelete, key)
}

// AbortUploads implements [store.Store]. A failed upload leaves nothing in memory.
func (m *Memory) AbortUploads(ctx context.Context, prefix string, _ time.Time) (int, error) {
	return 0, m.beginRequest(ctx, OpAbort, prefix, 0)
}

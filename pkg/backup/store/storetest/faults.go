package storetest

import (
	"cmp"
	"context"
	"hash/crc32"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Op is a kind of request.
type Op string

// One Op for each method of [store.Store].
const (
	OpPut      Op = "Put"
	OpGet      Op = "Get"
	OpUpload   Op = "Upload"
	OpDownload Op = "Download"
	OpStat     Op = "Stat"
	OpList     Op = "List"
	OpDelete   Op = "Delete"
	OpAbort    Op = "AbortUploads"
)

// Faults is what is wrong with a [Memory]. The zero value is a healthy store.
type Faults struct {
	Down          bool // every request fails with [store.ReasonUnreachable]
	ReadOnly      bool // writes and deletes fail with [store.ReasonReadOnly]
	RefuseDeletes bool // deletes fail with [store.ReasonDenied]
	// RefuseOverwrites fails a write to an existing key with [store.ReasonLocked], as an immutable store does.
	RefuseOverwrites bool
	// Unordered lists each page in the order of a hash of its keys.
	Unordered bool
	// LoseAnswer is called after each write and delete, without a lock. If it returns true, the request has its effect
	// and fails with [store.ReasonTimeout].
	LoseAnswer func(op Op, key string) bool
	// Unlisted says which objects a listing skips, and Cold which are in an archive tier. Both are called
	// without a lock.
	Unlisted, Cold func(key string) bool
	// KeepCold refuses a write over an object in an archive tier, as Azure does.
	KeepCold bool
	// Latency delays every request.
	Latency time.Duration
	// BytesPerSecond delays a request by its size. Zero is no delay.
	BytesPerSecond int64
	// Before is called for each request that no other fault fails, without a lock. Its error fails the request.
	Before func(op Op, key string) error
}

// Requests counts requests, including failed ones.
type Requests struct {
	Put, Get, Upload, Download, Stat, List, Delete, Abort int
	// Overwrites counts writes that replaced an object. It is not part of the total.
	Overwrites int
}

// Total is the number of all requests.
func (r Requests) Total() int {
	return r.Put + r.Get + r.Upload + r.Download + r.Stat + r.List + r.Delete + r.Abort
}

// SetFaults replaces the faults. Requests that are waiting fail by the new ones.
func (m *Memory) SetFaults(f Faults) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.faults = f
}

// Requests returns the counts since the last [Memory.ResetRequests].
func (m *Memory) Requests() Requests {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.requests
}

// ResetRequests sets the counts to zero.
func (m *Memory) ResetRequests() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests = Requests{}
}

// beginRequest simulates the start of a request. It checks the key, counts the request, and waits for the configured
// delay. It returns the error of an injected fault, or nil.
func (m *Memory) beginRequest(ctx context.Context, op Op, key string, size int64) error {
	if op != OpList && op != OpAbort {
		if err := store.CheckKey(key); err != nil {
			return err
		}
	}

	if delay := m.countRequest(op, size); delay > 0 {
		timer := time.NewTimer(delay)
		defer timer.Stop()

		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}

	if err := ctx.Err(); err != nil {
		return err
	}

	_, notFoundErr := m.findObject(key)

	return m.currentFaults().errorFor(op, key, notFoundErr == nil)
}

func (m *Memory) currentFaults() Faults {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.faults
}

// finishRequest returns the result of a request that has had its effect: nil, or a timeout if its response is lost.
func (m *Memory) finishRequest(op Op, key string) error {
	if f := m.currentFaults(); f.LoseAnswer != nil && f.LoseAnswer(op, key) {
		return &store.Error{Reason: store.ReasonTimeout, Message: Host + " does not answer"}
	}

	return nil
}

func (f Faults) isCold(key string) bool { return f.Cold != nil && f.Cold(key) }

// applyToPage applies the faults to one page of a listing: it hides unlisted objects, marks archived ones, and shuffles
// the order.
func (f Faults) applyToPage(page []store.Object) []store.Object {
	page = slices.DeleteFunc(page, func(o store.Object) bool { return f.Unlisted != nil && f.Unlisted(o.Key) })
	for i := range page {
		page[i].Cold = f.isCold(page[i].Key)
	}

	if f.Unordered {
		slices.SortStableFunc(page, func(a, b store.Object) int {
			return cmp.Compare(crc32.ChecksumIEEE([]byte(a.Key)), crc32.ChecksumIEEE([]byte(b.Key)))
		})
	}

	return page
}

// countRequest counts a request, and returns how long the faults delay a request of that size.
func (m *Memory) countRequest(op Op, size int64) (delay time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := &m.requests
	counters := map[Op]*int{
		OpPut:      &r.Put,
		OpGet:      &r.Get,
		OpUpload:   &r.Upload,
		OpDownload: &r.Download,
		OpStat:     &r.Stat,
		OpList:     &r.List,
		OpDelete:   &r.Delete,
		OpAbort:    &r.Abort,
	}
	*counters[op]++

	if rate := m.faults.BytesPerSecond; rate > 0 {
		delay = time.Duration(float64(size) / float64(rate) * float64(time.Second))
	}

	return delay + m.faults.Latency
}

// errorFor returns the error with which the faults fail a request, or nil. exists says whether the store has the key.
func (f Faults) errorFor(op Op, key string, exists bool) error {
	deletes := op == OpDelete || op == OpAbort

	writes := op == OpPut || op == OpUpload
	reads := op == OpGet || op == OpDownload || op == OpStat
	switch {
	case f.Down:
		return &store.Error{
			Reason:  store.ReasonUnreachable,
			Message: Host + " refuses the connection",
			Remedy:  "start the store",
		}
	case f.ReadOnly && (deletes || writes):
		return &store.Error{
			Reason:  store.ReasonReadOnly,
			Message: Host + " is read-only",
			Remedy:  "make the store writable",
		}
	case f.RefuseDeletes && deletes:
		return &store.Error{
			Reason:  store.ReasonDenied,
			Message: Host + " does not allow the key to delete",
			Remedy:  "grant the right",
		}
	case f.RefuseOverwrites && exists && writes:
		return &store.Error{Reason: store.ReasonLocked, Message: key + " in " + Host + " is protected by a lock"}
	case exists && f.isCold(key) && (reads || (writes && f.KeepCold)):
		return store.Archived(Host, key)
	case f.Before != nil:
		return f.Before(op, key)
	}

	return nil
}

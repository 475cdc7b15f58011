package archive_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

const day = 24 * time.Hour

var start = time.Date(2026, 11, 1, 1, 0, 0, 0, time.UTC)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

type fixture struct {
	*archive.Archive
	t     *testing.T
	store *storetest.Memory
}

func empty(t *testing.T) fixture {
	t.Helper()
	s := storetest.New()

	return fixture{
		Archive: must(archive.Create(t.Context(), s, archive.Info{ID: "demo-abc123", Name: "demo"})),
		t:       t,
		store:   s,
	}
}

// filled has db0 with four logs a day, l0x1 and so on, and a failover after every ten. d0x0 and d0x28 are full backups,
// and d0x4, d0x8 and so on differentials.
func filled(t *testing.T, days int) fixture {
	t.Helper()
	s := storetest.New()
	shape := archivetest.Shape{
		ID:            "demo-abc123",
		Start:         start,
		Days:          days,
		Databases:     1,
		LogInterval:   6 * time.Hour,
		FailoverEvery: 10,
	}

	return fixture{Archive: must(archivetest.Fill(t.Context(), s, shape, 1)), t: t, store: s}
}

// key finds the object of a set below catalog or data.
func (f fixture) key(folder, id string) string {
	keys := f.store.Keys()
	if i := slices.IndexFunc(keys, func(k string) bool {
		return strings.Contains(k, "/"+folder+"/") && strings.Contains(k, "_"+id+"_")
	}); i >= 0 {
		return keys[i]
	}

	return ""
}

func (f fixture) put(s chain.Set) chain.Set {
	return must(archivetest.Put(f.t.Context(), f.store, f.Archive, s))
}

func (f fixture) plan(name string, at time.Time) (archive.Plan, error) {
	return f.Plan(f.t.Context(), archive.Request{Database: name, At: at})
}

func (f fixture) steps(name string, at time.Time) string {
	p, err := f.plan(name, at)
	if err != nil {
		return err.Error()
	}

	return ids(p.Restore)
}

func ids(r chain.Restore) string {
	var all []string
	for _, step := range r.Steps {
		all = append(all, step.Set.ID)
	}

	return strings.Join(all, " ")
}

func retention(now time.Time, days int) archive.Retention {
	return archive.Retention{Now: now, StoreNow: now, Days: days, Confirm: func(context.Context) error { return nil }}
}

func hour(n int) time.Time { return start.Add(time.Duration(n) * time.Hour) }

// set makes a set whose kind is the first letter of its ID. Its fork is named after its family.
func set(id, name, family string, at int, first, last uint32) chain.Set {
	return chain.Set{
		ID:        id,
		SetGUID:   id,
		Kind:      map[byte]chain.Kind{'f': chain.Full, 'd': chain.Differential, 'l': chain.Log}[id[0]],
		Database:  name,
		Family:    family,
		FirstLSN:  chain.NewLSN(1, first, 1),
		LastLSN:   chain.NewLSN(1, last, 1),
		FirstFork: family,
		LastFork:  family,
		End:       hour(at),
		Finish:    hour(at),
	}
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()

	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

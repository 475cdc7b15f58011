package archive_test

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

const tenants = 800

// manyFoldersStore shows a store with db0 as one with 800 folders. Each of copies has the backups of db0 under its own
// name, and the others are empty.
type manyFoldersStore struct {
	store.Store
	copies  map[string]archive.Database
	folders []string
}

var (
	original       = archivetest.Database(0)
	originalFolder = original.Folder()
)

func generate(t *testing.T, days, copies int, interval time.Duration) (fixture, manyFoldersStore) {
	m := storetest.New()
	shape := archivetest.Shape{
		ID:            "demo-abc123",
		Start:         start,
		Days:          days,
		Databases:     1,
		LogInterval:   interval,
		FailoverEvery: 500,
	}
	must(archivetest.Fill(t.Context(), m, shape, 1))

	g := manyFoldersStore{Store: m, copies: map[string]archive.Database{}}
	for i := range tenants {
		d := archivetest.Database(i)
		g.folders = append(g.folders, d.Folder())
		if i < copies {
			g.copies[d.Folder()] = d
		}
	}

	slices.Sort(g.folders)

	return fixture{Archive: must(archive.Open(t.Context(), g, shape.ID)), t: t, store: m}, g
}

// source returns the key of db0 that a key stands for, and the folder of the copy.
func (g manyFoldersStore) source(key string) (source, folder string) {
	if p := strings.Split(key, "/"); len(p) > 3 && g.copies[p[2]].Name != "" {
		return strings.Replace(key, p[2], originalFolder, 1), p[2]
	}

	return key, originalFolder
}

func (g manyFoldersStore) Stat(ctx context.Context, key string) (store.Object, error) {
	key, _ = g.source(key)
	return g.Store.Stat(ctx, key)
}

func (g manyFoldersStore) Get(ctx context.Context, key string, limit int64) ([]byte, error) {
	key, folder := g.source(key)
	data, err := g.Store.Get(ctx, key, limit)
	text := strings.NewReplacer(
		originalFolder, folder, original.Family, g.copies[folder].Family, original.Name, g.copies[folder].Name,
	).Replace(string(archivetest.WithoutChecksum(data)))

	return []byte(text), err
}

func (g manyFoldersStore) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	var folder string
	q.Prefix, folder = g.source(q.Prefix)

	q.StartAfter, _ = g.source(q.StartAfter)
	folders := []string{folder}
	if q.Folders && q.Prefix != "" {
		folders = g.folders
	}

	return func(yield func(store.Object, error) bool) {
		for o, err := range g.Store.List(ctx, q) {
			key := o.Key
			for _, folder := range folders {
				o.Key = strings.Replace(key, originalFolder, folder, 1)
				if !yield(o, err) {
					return
				}
			}
		}
	}
}

func TestTimeline_OfALargeArchiveSaysWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	f, _ := generate(t, 90, 2, time.Hour)
	f.store.Remove(f.key("data", "l0x100"))
	f.store.Remove(f.key("data", "l0x2000"))
	listed := func(a *archive.Archive, database string, databases int, from time.Time, ends ...time.Time) {
		t.Helper()
		l, _, err := a.Listing(ctx, database)
		check(err)

		d := l.Databases[databases-1]
		if len(l.Databases) != databases {
			t.Fatalf("want %d databases, got %+v", databases, l)
		}

		if !d.ListedFrom.Equal(from) {
			t.Fatalf("listed from %v, want %v", d.ListedFrom, from)
		}

		if len(d.Windows) != len(ends) {
			t.Fatalf("want %d windows, got %+v", len(ends), d.Windows)
		}

		if !from.IsZero() && !d.Windows[0].From.Equal(from) {
			t.Fatalf("the first window begins at %v, want %v", d.Windows[0].From, from)
		}

		for i, end := range ends {
			expect(t, "the end of a window", d.Windows[i].Until, end)
		}
	}
	listed(f.Archive, "", 2, hour(49*24), hour(1999), hour(90*24))
	listed(f.Archive, "db1", 1, time.Time{}, hour(99), hour(1999), hour(90*24))
	small := must(archive.Open(ctx, f.store, f.Info().ID))
	listed(small, "", 1, time.Time{}, hour(99), hour(1999), hour(90*24))

	for _, at := range []int{-1, 50, 101, 2001, 90*24 + 1} {
		got, _, _ := strings.Cut(f.steps("db0", hour(at)), "\n")
		want, _, _ := strings.Cut(fixture{Archive: small, t: t, store: f.store}.steps("db0", hour(at)), "\n")
		expect(t, "the plan", got, want)
	}

	f.store.Remove(f.key("data", "d0x1008")) // the base of the first differentials that are listed
	timeline, problems, err := f.TimelineOf(ctx, "db0")
	check(err)
	expect(t, "problems", len(problems), 2)
	expect(t, "the window begins with the next full backup",
		timeline.Databases[0].Windows[0].From.After(hour(49*24)), true)

	for _, key := range f.store.Keys() {
		if strings.Contains(key, "/data/") && !strings.Contains(key, "/202611/") {
			f.store.Remove(key)
		}
	}

	listed(f.Archive, "", 2, time.Time{}, hour(99), hour(30*24-2))
}

// 800 databases have a log backup every 20 minutes and a failover every week. A request takes 100 ms.
func TestWorkload_RequestsAfterAYear(t *testing.T) {
	long.Only(t, "it lists ten million objects")

	month := map[string]int{}
	for _, days := range []int{30, 365} {
		synctest.Test(t, func(t *testing.T) {
			ctx := t.Context()
			end := hour(24 * days)
			f, g := generate(t, days, tenants, 20*time.Minute)
			f.store.SetFaults(storetest.Faults{Latency: 100 * time.Millisecond})
			measure := func(what string, do func()) {
				f.store.ResetRequests()
				began := time.Now()
				do()

				n := f.store.Requests().Total()
				if t.Logf("%s after %d days: %d requests in %s", what, days, n, time.Since(began)); month[what] == 0 {
					month[what] = n
				} else if n > 2*month[what] {
					t.Error("that is more than twice those after a month")
				}
			}
			measure("the list", func() {
				l, problems, err := f.Listing(ctx, "")
				if err != nil {
					t.Fatal(err)
				}

				if len(problems) > 0 {
					t.Fatalf("want no problems, got %v", problems)
				}

				if len(l.Databases) != tenants {
					t.Fatalf("got %d databases, want %d", len(l.Databases), tenants)
				}

				if until := l.Databases[tenants-1].Windows[0].Until; !until.Equal(end) {
					t.Fatalf("the last database is restorable until %v, want %v", until, end)
				}
			})
			measure("a plan with its windows", func() {
				must(f.plan("db7", end.Add(-23*time.Hour)))
				_, _, err := f.TimelineOf(ctx, "db7")
				check(err)
			})
			measure("a plan beyond the last log", func() {
				_, err := f.plan("db7", end.Add(time.Minute))
				if u, ok := errors.AsType[*chain.Unreachable](err); !ok || !u.Before.Equal(end) {
					t.Fatal(err)
				}
			})
			measure("a plan for the server", func() {
				var r serverplan.Request
				r.Archive = f.Info().ID
				r.At = end.Add(-12 * time.Hour)
				p, _, err := serverplan.Make(ctx, g, r)
				check(err)
				expect(t, "databases", len(p.Databases), tenants)
			})
		})
	}
}

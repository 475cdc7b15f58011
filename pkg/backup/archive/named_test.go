package archive_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// withName gives the first full backup of db0 the name old, for 200 days.
func withName(t *testing.T) fixture {
	t.Helper()
	f := filled(t, 12)
	check(f.PutNamed(t.Context(), "old", "r1", start.Add(200*day), []chain.Set{
		must(f.plan("db0", hour(7))).Steps[0].Set,
	}))

	return f
}

func (f fixture) namedSteps() string {
	var p archive.Plan
	n, err := f.Named(f.t.Context(), "old")
	if err == nil {
		p, err = f.PlanNamed(f.t.Context(), n, "db0")
	}

	if err != nil {
		return err.Error()
	}

	return ids(p.Restore)
}

func TestNamed_OutlivesTheRetentionAndItsDatabase(t *testing.T) {
	t.Parallel()

	f := withName(t)
	ctx := t.Context()
	for _, at := range []int{-2, -1, 20, 30, 100, 250} {
		must(f.PutServer(ctx, hour(at), fmt.Append(nil, at)))
	}

	before := f.steps("db0", hour(240))
	expect(t, "deleted sets, one less than without the name", must(f.Prune(ctx, twoDays())).Sets, 35+7)
	expect(t, "the oldest moment", f.steps("db0", hour(240)), before)
	f.pruneOnDay(97, allAreGone)
	expect(t, "notes", len(f.pruneOnDay(100, allAreGone).Notes), 0)
	expect(t, "after the database is gone", f.namedSteps(), "d0x0")

	var left []string
	for _, o := range must(f.ServerObjects(ctx)) {
		left = append(left, string(must(f.GetServer(ctx, o))))
	}

	expect(t, "server sets", fmt.Sprint(left), "[-1 20 250]")
	f.pruneOnDay(201, allAreGone)
	f.pruneOnDay(202, allAreGone)
	expect(t, "objects after its date, with the terms, a server set and two indexes", len(f.store.Keys()), 2+5+1+2)
}

func TestNamed_ADamagedNameStopsRetentionUntilItIsReleased(t *testing.T) {
	t.Parallel()
	f := withName(t)
	ctx := t.Context()
	f.store.Poke(f.Key("named/old.json"), []byte(`{"formatVersion":1}`))

	if done, err := f.Prune(ctx, twoDays()); err == nil || done.Objects > 0 {
		t.Errorf("%+v, %v", done, err)
	}

	expect(t, "another name", strings.HasSuffix(fmt.Sprint(f.ReleaseNamed(ctx, "older")), "it has: old"), true)
	expect(t, "a path", f.ReleaseNamed(ctx, "../archive") != nil, true)
	check(f.ReleaseNamed(ctx, "old"))
	expect(t, "deleted sets", must(f.Prune(ctx, twoDays())).Sets, 35+8)
}

func TestNamed_ALostFileShows_AndTheNameGoesWithTheArchive(t *testing.T) {
	t.Parallel()
	f := withName(t)
	file := f.key("data", "d0x0")
	f.store.Remove(file)

	if l, _, err := f.Listing(t.Context(), ""); err != nil ||
		!strings.Contains(l.Named[0].Problem, file) ||
		!strings.Contains(f.namedSteps(), file) {
		t.Errorf("%+v, %v; plan: %s", l.Named, err, f.namedSteps())
	}

	_, _, err := f.Delete(t.Context())
	check(err)
	expect(t, "objects", len(f.store.Keys()), 0)
}

func TestListing_CallsOnlyALostNameLost(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		end    func(fixture)
		isLost bool
	}{
		"released": {end: func(f fixture) { check(f.ReleaseNamed(f.t.Context(), "old")) }},
		"expired":  {end: func(f fixture) { f.pruneOnDay(201, allAreGone) }},
		"deleted":  {end: func(f fixture) { f.store.Remove(f.Key("named/old.json")) }, isLost: true},
	} {
		f := withName(t)
		c.end(f)

		listing, problems, err := f.Listing(t.Context(), "")
		check(err)

		expect(t, name+": names", len(listing.Named), 0)
		expect(t, name+": said to be lost", strings.Contains(fmt.Sprint(problems), "named/old.json"), c.isLost)
	}
}

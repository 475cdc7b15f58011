package archive_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func TestWrites_NeverOverwrite(t *testing.T) {
	t.Parallel()
	f := empty(t)

	ctx := t.Context()
	s := f.put(set("f1", "orders", "a", 0, 1, 1))
	for range 2 {
		check(f.PutSet(ctx, s))
		check(f.PutTerm(ctx, chain.Term{Epoch: 1, Since: start}))
		must(f.PutServer(ctx, start, []byte("sealed")))
		expect(t, "creator",
			must(archive.Create(ctx, f.store, archive.Info{ID: f.Info().ID, Name: "other"})).Info().Name, "demo")
	}

	s.Version = "other"
	expect(t, "other content is refused", errors.Is(f.PutSet(ctx, s), archive.ErrExists), true)
	s.ID = "f2"
	expect(t, "another set's file is refused", f.PutSet(ctx, s) != nil, true)
	s.Files[0].Key = archive.DataKey(s)
	expect(t, "a set without its file is refused", errors.Is(f.PutSet(ctx, s), store.ErrNotFound), true)
	expect(t, "overwrites", f.store.Requests().Overwrites, 0)
	expect(t, "objects", len(f.store.Keys()), 6)
	expect(t, "terms", len(must(f.Terms(ctx, 1))), 1)
}

func TestNames_AnyNameWorks(t *testing.T) {
	t.Parallel()

	f := empty(t)
	names := []string{"orders", "Orders", "a]b'c\"", "../..", "🧾", strings.Repeat("界", 128), "a_b"}
	for i, name := range names {
		f.put(set(fmt.Sprint("f", i), name, fmt.Sprint(i), 0, 1, 1))
	}

	for i, name := range names {
		expect(t, name, f.steps(name, time.Time{}), fmt.Sprint("f", i))
	}

	check(archive.CheckID(archive.NewID("a-very-long-name-of-a-server")))
	_, err := archive.Open(t.Context(), f.store, "../demo-abc123")
	expect(t, "a path is no ID", err != nil, true)
}

func TestPlan_NamesEachBadObject(t *testing.T) {
	t.Parallel()

	replace := func(old, with string) func([]byte) []byte {
		return func(b []byte) []byte {
			return bytes.Replace(archivetest.WithoutChecksum(b), []byte(old), []byte(with), 1)
		}
	}
	for _, c := range []struct {
		folder, want string
		change       func([]byte) []byte
	}{
		{folder: "data", want: "does not exist", change: nil},
		{folder: "data", want: "has 2 bytes", change: func(b []byte) []byte { return b[:2] }},
		{folder: "catalog", want: "damaged", change: func(b []byte) []byte { return b[:40] }},
		{
			folder: "catalog",
			want:   "larger than",
			change: func(b []byte) []byte { return append(b, bytes.Repeat([]byte(" "), 1<<20)...) },
		},
		{folder: "catalog", want: "formatVersion 2", change: replace(`"formatVersion":1`, `"formatVersion":2,"id":7`)},
		{folder: "catalog", want: "not in the place", change: replace(`"key":"data/`, `"key":"../other/data/`)},
		{folder: "catalog", want: "cannot have", change: replace(`"bytes":`, `"bytes":9000000000000000`)},
		{folder: "catalog", want: "does not match", change: replace(`"lastLSN":"`, `"lastLSN":"1`)},
	} {
		f := filled(t, 2)
		spoil := func(id string) {
			key := f.key(c.folder, id)
			if data, _ := f.store.Peek(key); c.change != nil {
				f.store.Poke(key, c.change(data))
			} else {
				f.store.Remove(key)
			}
		}
		spoil("d0x4")

		p, err := f.plan("db0", hour(35))
		if err != nil || ids(p.Restore) != "d0x0 l0x1 l0x2 l0x3 l0x4 l0x5 l0x6" || len(p.Problems) != 1 {
			t.Errorf("%s: no way around the differential: %s, %v, %v", c.want, ids(p.Restore), p.Problems, err)
		}

		spoil("l0x5")
		spoil("l0x6")

		_, err = f.plan("db0", hour(35))
		if _, ok := errors.AsType[*chain.Unreachable](err); !ok || strings.Count(err.Error(), c.want) != 3 {
			t.Errorf("%s: not all are named: %v", c.want, err)
		}

		expect(t, c.want+": before them", f.steps("db0", hour(5)), "d0x0 l0x1")
	}
}

func TestPlan_KnowsALossThatBeganBeforeItsFullBackup(t *testing.T) {
	t.Parallel()

	f := empty(t)
	for _, s := range []chain.Set{
		set("f1", "orders", "a", 0, 1, 1),
		set("l1", "orders", "a", 1, 1, 2),
		set("f2", "orders", "a", 3, 3, 3),
		set("l2", "orders", "a", 5, 2, 4),
	} {
		s.Epoch = 1
		f.put(s)
	}

	l1 := set("l1", "orders", "a", 1, 1, 2)
	check(f.PutTerm(t.Context(), chain.Term{
		Epoch:         2,
		PreviousEpoch: 1,
		Since:         hour(6),
		Forced:        true,
		Databases: []chain.TermDatabase{{
			Database:     "orders",
			Family:       l1.Family,
			StartLSN:     l1.LastLSN,
			Fork:         "next",
			ParentFork:   l1.LastFork,
			ForkPointLSN: l1.LastLSN,
		}},
	}))

	if loss := must(f.plan("orders", hour(4))).Loss; loss == nil || !loss.Abandoned || !loss.From.Equal(hour(1)) {
		t.Errorf("the loss is %+v", loss)
	}
}

func TestPlan_IgnoresWhatLaterReleasesAdd(t *testing.T) {
	t.Parallel()
	f := filled(t, 1)
	key := f.key("catalog", "l0x1")
	data, _ := f.store.Peek(key)
	f.store.Remove(key)
	key = strings.NewReplacer(".json", "_more.json", "_L_", "_Lz_").Replace(key)
	f.store.Poke(key, bytes.Replace(archivetest.WithoutChecksum(data), []byte("{"), []byte(`{"later":[1],`), 1))
	f.store.Remove(f.Key("archive.json"))
	f.Archive = must(archive.Open(t.Context(), f.store, f.Info().ID))
	expect(t, "steps", f.steps("db0", hour(5)), "d0x0 l0x1")
}

func TestPlan_AFailingStoreIsNoHole(t *testing.T) {
	t.Parallel()

	for _, failing := range []storetest.Op{storetest.OpList, storetest.OpGet, storetest.OpStat} {
		f := filled(t, 2)
		f.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == failing && (strings.Contains(key, "d0x4") || strings.HasSuffix(key, "/l/")) {
				return &store.Error{Reason: store.ReasonUnavailable}
			}

			return nil
		}})
		_, err := f.plan("db0", hour(35))
		expect(t, string(failing), store.ReasonOf(err), store.ReasonUnavailable)
	}
}

func TestVerifyAndTimeline_ShowRemovedObjects(t *testing.T) {
	t.Parallel()
	f := filled(t, 2)
	p := must(f.plan("db0", hour(23)))
	f.store.Remove(f.key("data", "l0x2"))
	f.store.Poke(f.key("data", "l0x3"), nil)
	expect(t, "problems", len(must(f.Verify(t.Context(), p.Steps))), 2)
	timeline, problems, err := f.Timeline(t.Context())
	check(err)

	w := timeline.Databases[0].Windows

	if len(problems) != 2 {
		t.Errorf("want two problems, got %v", problems)
	}

	if len(w) != 2 {
		t.Fatalf("want two windows, got %v", w)
	}

	if !w[0].Until.Equal(hour(6)) {
		t.Errorf("the hole begins at the wrong time: %v", w)
	}

	if !w[1].From.Equal(hour(24).Add(200 * time.Millisecond)) {
		t.Errorf("the hole ends at the wrong time: %v", w)
	}
}

func TestDatabases_RenamedAndCreatedAgain(t *testing.T) {
	t.Parallel()

	f := empty(t)
	for _, s := range []chain.Set{
		set("f1", "orders", "a", 0, 1, 1),
		set("l1", "orders", "a", 2, 1, 2),
		set("l2", "sales", "a", 4, 2, 3),
		set("l3", "sales", "a", 20, 3, 4),
		set("f2", "orders", "b", 10, 1, 1), set("l4", "orders", "b", 20, 1, 2), set("f3", "dropped", "c", 1, 1, 1),
	} {
		f.put(s)
	}

	expect(t, "the first orders", f.steps("orders", hour(1)), "f1 l1")
	expect(t, "the second orders", f.steps("orders", time.Time{}), "f2 l4")
	expect(t, "renamed", f.steps("sales", hour(15)), "f1 l1 l2 l3")

	_, err := f.plan("orders", hour(5))
	if u, ok := errors.AsType[*chain.Unreachable](err); !ok || !u.Before.Equal(hour(2)) || !u.After.Equal(hour(10)) {
		t.Errorf("between the two: %v", err)
	}

	for at, want := range map[int]string{
		1:  "dropped/c orders/a ",
		3:  "dropped/c sales/a ",
		15: "dropped/c? orders/b sales/a ",
	} {
		all, _, err := f.DatabasesAt(t.Context(), hour(at))
		check(err)

		var got string
		for _, l := range all {
			got += l.Name + "/" + l.Family + map[bool]string{true: "? ", false: " "}[l.Stale]
		}

		expect(t, fmt.Sprint("at hour ", at), got, want)
	}
}

func TestPlan_TwoServersWithOneName(t *testing.T) {
	t.Parallel()

	f := empty(t)
	for i := range 2 {
		s := set(fmt.Sprint("f", i), "local", "a", i, 1, 1)
		s.Server = fmt.Sprint("demo-", i)
		f.put(s)
	}

	expect(t, "ambiguous", strings.Contains(f.steps("local", time.Time{}), "each had a database"), true)
	expect(t, "chosen", ids(must(f.Plan(t.Context(), archive.Request{Database: "local", Server: "demo-0"})).Restore),
		"f0")
}

// What the status calls restorable must have a plan, and no plan uses a damaged set.
func TestTail_ADamagedLogIsAHole(t *testing.T) {
	t.Parallel()
	f := empty(t)
	d := archive.Database{Name: "orders", Family: "A"}
	live := must(f.Tail(t.Context(), d))

	damaged := set("l2", "orders", "a", 3, 2, 3)
	damaged.Damaged = true
	for _, s := range []chain.Set{
		set("f1", "orders", "a", 1, 1, 1),
		set("l1", "orders", "a", 2, 1, 2),
		damaged,
		set("l3", "orders", "a", 4, 3, 4),
	} {
		live.Add(f.put(s))

		planned := must(f.plan("orders", time.Time{})).Until
		for _, tail := range []*archive.Tail{live, must(f.Tail(t.Context(), d))} {
			expect(t, "until after "+s.ID, tail.Until(), planned)
			expect(t, "hole after "+s.ID, tail.Hole() != nil, s.ID == "l3")
		}
	}

	timeline, _, err := f.Timeline(t.Context())
	check(err)
	windows := timeline.Databases[0].Windows
	expect(t, "end of the last window", windows[len(windows)-1].Until, hour(2))
}

func TestTail_HolesOpenAndClose(t *testing.T) {
	t.Parallel()
	f := empty(t)
	d := archive.Database{Name: "orders", Family: "A"}
	live := must(f.Tail(t.Context(), d))

	diff := set("d1", "orders", "a", 7, 7, 7)
	diff.BaseGUID = "f1"
	for _, c := range []struct {
		set   chain.Set
		hole  chain.Reason
		until int
	}{
		{set: set("f1", "orders", "a", 1, 1, 1), hole: "", until: 1},
		{set: set("l1", "orders", "a", 2, 1, 2), hole: "", until: 2},
		{set: set("l3", "orders", "a", 4, 3, 4), hole: chain.MissingLog, until: 2},
		{set: set("l2", "orders", "a", 3, 2, 3), hole: "", until: 4},
		{set: set("l5", "orders", "a", 6, 5, 6), hole: chain.MissingLog, until: 4},
		{set: diff, hole: "", until: 7},
		{set: set("l6", "orders", "a", 8, 6, 8), hole: "", until: 8},
	} {
		live.Add(f.put(c.set))

		for _, tail := range []*archive.Tail{live, must(f.Tail(t.Context(), d))} {
			var reason chain.Reason
			if hole := tail.Hole(); hole != nil {
				reason = hole.Reason
			}

			expect(t, "hole after "+c.set.ID, reason, c.hole)
			expect(t, "until after "+c.set.ID, tail.Until(), hour(c.until))
			expect(t, "bases", tail.HasBase("F1") && !tail.HasBase("other") && !tail.HasBase(""), true)
		}
	}

	tail := must(f.Tail(t.Context(), d))
	expect(t, "newest", tail.Full.ID+tail.Differential.ID+tail.Log.ID, "f1d1l6")
	f.store.Remove(f.key("data", "f1"))

	tail = must(f.Tail(t.Context(), d))
	if tail.Full != nil {
		t.Errorf("a full backup without its file counts: %+v", tail.Full)
	}

	if tail.HasBase("f1") {
		t.Error("a full backup without its file counts as a base")
	}

	if !tail.Until().IsZero() {
		t.Errorf("restorable until %v without a full backup", tail.Until())
	}

	if tail.Hole() == nil {
		t.Error("the missing full backup leaves no hole")
	}

	if len(tail.Problems) != 1 {
		t.Errorf("want one problem, got %v", tail.Problems)
	}
}

func TestStrays_CanBeAdopted(t *testing.T) {
	t.Parallel()
	f := filled(t, 2)
	d := archivetest.Database(0)
	s := must(f.plan("db0", hour(35))).Steps[2].Set
	f.store.Remove(f.key("catalog", "l0x1"))
	f.store.Remove(f.key("catalog", s.ID))

	strays := must(f.Strays(t.Context(), d, hour(20)))
	if len(strays) != 1 {
		t.Fatalf("want one stray, got %+v", strays)
	}

	if strays[0].ID != s.ID {
		t.Fatalf("the stray has the ID %s, want %s", strays[0].ID, s.ID)
	}

	if strays[0].Key != s.Files[0].Key {
		t.Fatalf("the stray has the key %s, want %s", strays[0].Key, s.Files[0].Key)
	}

	if strays[0].Epoch != 1 {
		t.Fatalf("the stray has the epoch %d, want 1", strays[0].Epoch)
	}

	if !strays[0].End.Equal(s.End) {
		t.Fatalf("the stray ends at %v, want %v", strays[0].End, s.End)
	}

	s.Run = "adopter"
	s.TermSince = time.Time{}
	s.TermStartLSN = chain.LSN{}
	check(f.PutSet(t.Context(), s))
	expect(t, "steps", f.steps("db0", hour(35)), "d0x0 d0x4 l0x5 l0x6")
}

func TestIntruder(t *testing.T) {
	t.Parallel()
	f := filled(t, 3)
	w := archive.Writer{Run: "run1", Epoch: 2, Since: hour(60), Databases: []archive.Database{archivetest.Database(0)}}
	s := set("l1", "db0", archivetest.Database(0).Family, 70, 1, 2)
	s.Epoch = 1
	s.Run = "run0"
	f.put(s)
	expect(t, "the last primary's late set", must(f.FindIntruder(t.Context(), w)), nil)
	s.ID = "l2"
	s.Epoch = 2
	f.put(s)
	expect(t, "a clone's set", must(f.FindIntruder(t.Context(), w)).Key, f.key("catalog", "l2"))
	check(f.PutTerm(t.Context(), chain.Term{Epoch: 3, Since: hour(71), Run: "clone"}))
	expect(t, "a clone's term", must(f.FindIntruder(t.Context(), w)).Epoch, 3)
}

func TestListAndDelete(t *testing.T) {
	t.Parallel()
	f := filled(t, 2)
	ctx := t.Context()
	f.store.Poke("demo-abc1234/archive.json", []byte(`{"formatVersion":9}`))
	f.store.Poke("photos/cat.jpg", nil)

	all := must(archive.List(ctx, f.store))
	if len(all) != 2 {
		t.Fatalf("want two archives, got %+v", all)
	}

	if all[0].Name != "demo" {
		t.Errorf("the first archive has the name %q, want demo", all[0].Name)
	}

	if all[0].Newest.Truncate(time.Hour) != hour(48) {
		t.Errorf("its newest backup is from %v, want %v", all[0].Newest, hour(48))
	}

	if !strings.Contains(fmt.Sprint(all[1].Err), "formatVersion 9") {
		t.Errorf("the error of the newer archive does not name its format: %v", all[1].Err)
	}

	_, err := archive.Create(ctx, f.store, archive.Info{ID: "demo-abc1234"})
	expect(t, "a newer archive is not written", err != nil, true)
	f.store.SetFaults(storetest.Faults{RefuseDeletes: true})
	_, _, err = f.Delete(ctx)
	expect(t, "refused", store.ReasonOf(err), store.ReasonDenied)
	f.store.SetFaults(storetest.Faults{})
	_, _, err = f.Delete(ctx)
	check(err)
	expect(t, "left", fmt.Sprint(f.store.Keys()), "[demo-abc1234/archive.json photos/cat.jpg]")
	_, err = archive.Open(ctx, f.store, f.Info().ID)
	expect(t, "gone", errors.Is(err, store.ErrNotFound), true)
}

func FuzzObjects(f *testing.F) {
	f.Add("l/20261101T070000.000Z_x_1_L_1_2_a_b_0_0_9__.json", []byte(`{"formatVersion":1}`))
	f.Add("d/20261101T070000.000Z_x_1_Du_1_2_a_b_9223372036854775807_0_9_c_c.json", []byte(`[`))
	f.Add("l/_____________.json", []byte(nil))
	f.Fuzz(func(t *testing.T, name string, content []byte) {
		x := filled(t, 1)
		x.store.Poke(x.Key("catalog/"+archivetest.Database(0).Folder()+"/"+name), content)
		x.store.Poke(x.Key("data/"+archivetest.Database(0).Folder()+"/"+name), content)
		x.store.Poke(x.Key("terms/"+name), content)
		_, _, err := x.Timeline(t.Context())
		check(err)
		must(x.Prune(t.Context(), retention(hour(999), 1)))
		expect(t, "steps", x.steps("db0", hour(5)), "d0x0 l0x1")
	})
}

func TestTimeline_ListsTheNewestFullBackups(t *testing.T) {
	t.Parallel()

	f := empty(t)
	for i := range backup.MaxFulls + 2 {
		f.put(set(fmt.Sprint("f", i), "orders", "a", i, 1, 1))
	}

	timeline, _, err := f.Timeline(t.Context())
	check(err)
	d := timeline.Databases[0]
	expect(t, "fulls", len(d.Fulls), backup.MaxFulls)
	expect(t, "the newest", d.Fulls[len(d.Fulls)-1], d.LastFull)
	expect(t, "the oldest", d.Fulls[0], d.LastFull.Add(-(backup.MaxFulls-1)*time.Hour))
}

package archive_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// twoDays keeps the last two of twelve days. Its oldest moment needs d0x28, d0x36 and the logs from l0x37 on.
func twoDays() archive.Retention { return retention(start.Add(12*day), 2) }

func TestPrune_KeepsTheWindow(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	ctx := t.Context()
	for _, at := range []int{0, 100, 200, 250} {
		must(f.PutServer(ctx, hour(at), []byte{byte(at)}))
	}

	before := f.steps("db0", hour(240))
	f.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpDelete &&
			strings.Contains(key, "/data/") &&
			f.key("catalog", strings.Split(key, "_")[1]) != "" {
			t.Errorf("%s is deleted before its manifest", key)
		}

		return nil
	}})
	done := must(f.Prune(ctx, twoDays()))
	expect(t, "sets", done.Sets, 35+8)
	expect(t, "objects", done.Objects, 2*done.Sets+1)
	expect(t, "the oldest moment", f.steps("db0", hour(240)), before)
	expect(t, "the server's objects at the full backup",
		must(f.GetServer(ctx, must(f.ServerAt(ctx, hour(168)))))[0], 100)
	_, err := f.ServerAt(ctx, hour(99))
	expect(t, "older ones are gone", errors.Is(err, store.ErrNotFound), true)
	expect(t, "terms", len(must(f.Terms(ctx, 0))), 5)
	must(f.Prune(ctx, twoDays()))
	expect(t, "after a second run", f.steps("db0", hour(240)), before)
}

// A recovered server can share its store, its name and its databases with the archive that it came from.
func TestPrune_LeavesAnotherArchiveOfTheServer(t *testing.T) {
	t.Parallel()
	source := filled(t, 12)
	before := source.store.Keys()
	shape := archivetest.Shape{ID: "demo-abc12", Start: start, Days: 12, Databases: 1, LogInterval: 6 * time.Hour}

	done := must(must(archivetest.Fill(t.Context(), source.store, shape, 1)).Prune(t.Context(), twoDays()))
	after := source.store.Keys()
	if done.Objects == 0 || slices.ContainsFunc(before, func(key string) bool { return !slices.Contains(after, key) }) {
		t.Errorf("want only objects of the new archive deleted: %+v", done)
	}
}

func TestPrune_DeletesNothingWithoutProof(t *testing.T) {
	t.Parallel()

	for name, spoil := range map[string]func(f fixture){
		"a log of the oldest moment is gone": func(f fixture) { f.store.Remove(f.key("data", "l0x38")) },
		"the base's manifest is damaged":     func(f fixture) { f.store.Poke(f.key("catalog", "d0x28"), []byte("{")) },
		"a name of a later release": func(f fixture) {
			f.store.Poke(strings.Split(f.key("catalog", "l0x1"), "/l/")[0]+"/l/day.json", nil)
		},
		"deletes are refused": func(f fixture) {
			f.store.SetFaults(storetest.Faults{RefuseDeletes: true})
		},
	} {
		f := filled(t, 12)
		spoil(f)

		objects := len(f.store.Keys())
		done := must(f.Prune(t.Context(), twoDays()))
		if len(f.store.Keys()) != objects || done.Objects != 0 || len(done.Notes) == 0 {
			t.Errorf("%s: %+v", name, done)
		}
	}

	f := filled(t, 12)
	policy := twoDays()

	deposed := errors.New("no longer the primary")
	policy.Confirm = func(context.Context) error { return deposed }
	if _, err := f.Prune(t.Context(), policy); !errors.Is(err, deposed) || f.store.Requests().Delete > 0 {
		t.Errorf("without authority: %v, %+v", err, f.store.Requests())
	}
}

func TestPrune_KeepsTheOlderChainIfAFullIsCutShort(t *testing.T) {
	t.Parallel()
	f := filled(t, 12)
	f.store.Poke(f.key("data", "d0x28"), []byte("x"))
	done := must(f.Prune(t.Context(), twoDays()))
	expect(t, "problems", len(done.Problems), 1)
	expect(t, "the oldest moment", strings.HasPrefix(f.steps("db0", hour(240)), "d0x0 d0x24 l0x25 "), true)
}

func TestPrune_KeepsTheOlderChainIfOnlyItCanBeReadAtOnce(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		cold     []string
		wantSets int
	}{
		"the full backup is cold":    {cold: []string{"d0x28"}, wantSets: 23 + 5},
		"both full backups are cold": {cold: []string{"d0x0", "d0x28"}, wantSets: 35 + 8},
	} {
		f := filled(t, 12)

		var coldKeys []string
		for _, id := range c.cold {
			coldKeys = append(coldKeys, f.key("data", id))
		}

		f.store.SetFaults(storetest.Faults{Cold: func(key string) bool { return slices.Contains(coldKeys, key) }})
		before := f.steps("db0", hour(240))

		done := must(f.Prune(t.Context(), twoDays()))
		expect(t, name+": sets", done.Sets, c.wantSets)

		if len(c.cold) == 1 {
			expect(t, name+": the oldest moment", f.steps("db0", hour(240)), before)
			expect(t, name+": notes", len(done.Notes), 1)
		}

		f.store.SetFaults(storetest.Faults{})
		expect(t, name+": once it is readable", strings.HasPrefix(f.steps("db0", hour(240)), "d0x28 d0x36 "), true)
	}
}

func TestPrune_KeepsTheServerSetThatStandsInForAnUnreadableOne(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	ctx := t.Context()

	var sets []archive.ServerObject
	for _, at := range []int{0, 50, 100, 250} {
		sets = append(sets, must(f.PutServer(ctx, hour(at), []byte{byte(at)})))
	}

	f.store.SetFaults(storetest.Faults{Cold: func(key string) bool { return key == f.Key(sets[2].Key) }})
	must(f.Prune(ctx, twoDays()))
	expect(t, "the oldest set", must(f.ServerObjects(ctx))[0].Key, sets[1].Key)

	f.store.SetFaults(storetest.Faults{})
	must(f.Prune(ctx, twoDays()))
	expect(t, "once it is readable", must(f.ServerObjects(ctx))[0].Key, sets[2].Key)
}

func TestPrune_OnlyADatabaseThatIsGoneLosesItsLastChain(t *testing.T) {
	t.Parallel()
	f := filled(t, 12)
	policy := retention(start.Add(100*day), 2)
	must(f.Prune(t.Context(), policy))
	expect(t, "it exists", f.steps("db0", time.Time{}), "d0x28 d0x44 l0x45 l0x46 l0x47 l0x48")
	f.pruneOnDay(100, allAreGone)
	f.pruneOnDay(103, allAreGone)
	expect(t, "objects, with the terms and the note of the drop", len(f.store.Keys()), 2+5+1)
}

func TestPrune_FilesWithoutAManifestGoAfterADay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := filled(t, 2)
		f.store.Remove(f.key("catalog", "d0x4"))
		f.put(set("f1", "alone", "a", 0, 1, 1))
		f.store.Remove(f.key("catalog", "f1"))

		for after, want := range []int{0, 1, 0, 1} {
			now := time.Now().Add(time.Duration(after)*day + time.Hour)
			expect(t, "objects deleted", must(f.Prune(t.Context(), retention(now, 3))).Objects, want)
		}
	})
}

func TestPrune_AFaultyListingCostsNoNeededObject(t *testing.T) {
	t.Parallel()

	skips := func(key string, times int32) storetest.Faults {
		var n atomic.Int32
		return storetest.Faults{Unlisted: func(k string) bool { return k == key && n.Add(1) <= times }}
	}
	for name, faults := range map[string]func(f fixture) storetest.Faults{
		"out of order":         func(fixture) storetest.Faults { return storetest.Faults{Unordered: true} },
		"skips a manifest":     func(f fixture) storetest.Faults { return skips(f.key("catalog", "l0x46"), 2) },
		"skips the base once":  func(f fixture) storetest.Faults { return skips(f.key("catalog", "d0x28"), 1) },
		"never shows the base": func(f fixture) storetest.Faults { return skips(f.key("data", "d0x28"), 99) },
		"shows all files as cold": func(fixture) storetest.Faults {
			return storetest.Faults{Cold: func(k string) bool { return strings.Contains(k, "/data/") }}
		},
	} {
		for _, days := range []int{2, 30} {
			var f fixture
			t.Run("old objects", func(t *testing.T) { synctest.Test(t, func(t *testing.T) { f = filled(t, 12) }) })
			f.t = t
			needed := []string{f.key("data", "d0x28"), f.key("catalog", "d0x28"), f.key("data", "l0x46")}
			f.store.SetFaults(faults(f))
			must(f.Prune(t.Context(), retention(start.Add(12*day), days)))
			f.store.SetFaults(storetest.Faults{})

			for _, key := range needed {
				expect(t, name+": "+key, slices.Contains(f.store.Keys(), key), true)
			}

			for at := 240; at <= 288; at += 6 {
				_, err := f.plan("db0", hour(at))
				expect(t, name+": has a plan", err == nil, true)
			}
		}
	}
}

func TestPrune_AnUnknownRefusalHoldsOnlyItsObject(t *testing.T) {
	t.Parallel()
	f := filled(t, 12)
	held := f.key("catalog", "l0x1")
	f.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpDelete && key == held {
			return &store.Error{Reason: store.ReasonOther, Message: "409 Novel"}
		}

		return nil
	}})

	if done, err := f.Prune(t.Context(), twoDays()); err != nil || done.Sets != 35+8-1 || len(done.Notes) != 1 {
		t.Errorf("%+v, %v", done, err)
	}
}

func TestTimeline_IsTrueInAStoreThatIsUnorderedOrCold(t *testing.T) {
	t.Parallel()
	f := filled(t, 12)

	from := func(faults storetest.Faults) (time.Time, int) {
		f.store.SetFaults(faults)
		timeline, problems, err := f.Timeline(t.Context())
		check(err)

		for _, d := range timeline.Databases {
			if len(d.Windows) == 1 {
				return d.Windows[0].From, len(problems)
			}
		}

		return time.Time{}, len(problems)
	}
	want, _ := from(storetest.Faults{})
	if got, problems := from(storetest.Faults{Unordered: true}); !got.Equal(want) || problems > 0 {
		t.Errorf("out of order: from %s, %d problems", got, problems)
	}

	oldest := f.key("data", "d0x0")
	if got, problems := from(storetest.Faults{
		Cold: func(k string) bool { return k == oldest },
	}); got.Before(hour(168)) || problems != 1 {
		t.Errorf("cold: from %s, %d problems", got, problems)
	}
}

func TestListing_FailsIfItsOrderEndsAfterTheFirstPage(t *testing.T) {
	t.Parallel()

	f := empty(t)
	for i := range 1100 {
		must(f.PutServer(t.Context(), hour(i), nil))
	}

	f.store.SetFaults(storetest.Faults{Unordered: true})
	expect(t, "the newest, if no page is in order", must(f.ServerAt(t.Context(), time.Time{})).Time, hour(1099))
	pages := 0
	f.store.SetFaults(storetest.Faults{Before: func(storetest.Op, string) error {
		if pages++; pages == 2 {
			f.store.SetFaults(storetest.Faults{Unordered: true})
		}

		return nil
	}})
	_, err := f.ServerObjects(t.Context())
	expect(t, "reason", store.ReasonOf(err), store.ReasonInvalid)
}

func TestPrune_AFileStaysWhileItsManifestCannotBeLookedUp(t *testing.T) {
	t.Parallel()

	for _, reason := range []store.Reason{store.ReasonDenied, store.ReasonTimeout} {
		synctest.Test(t, func(t *testing.T) {
			f := filled(t, 2)
			manifest := f.key("catalog", "d0x4")
			f.store.Remove(manifest)
			f.store.SetFaults(storetest.Faults{Before: func(_ storetest.Op, key string) error {
				if strings.HasPrefix(manifest, key) && !strings.HasSuffix(key, "/") {
					return &store.Error{Reason: reason}
				}

				return nil
			}})

			pruned, _ := f.Prune(t.Context(), retention(time.Now().Add(day+time.Hour), 3))
			expect(t, "objects deleted", pruned.Objects, 0)
		})
	}
}

package archive_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// server is the archive as its own server sees it.
type server struct {
	*archive.Archive
	findings *archive.Findings
}

// noteDamage has a server find the file of a set damaged, and write the note.
func (f fixture) noteDamage(damaged chain.Set) server {
	ctx := f.t.Context()
	findings := &archive.Findings{OnFinding: func() {}}
	own := must(archive.Open(ctx, findings.Watch(f.store), f.Info().ID))

	file := damaged.Files[0]
	file.Key = f.Key(file.Key)
	findings.AddFile(file, must(f.store.Stat(ctx, file.Key)))
	expect(f.t, "noted objects", len(must(own.ReviewDamage(ctx, findings, true)).Problems), 1)

	return server{Archive: own, findings: findings}
}

// withChain has a full backup of a, and three log backups.
func withChain(t *testing.T) (fixture, []chain.Set) {
	t.Helper()
	f := empty(t)

	return f, []chain.Set{
		f.put(set("f1", "a", "a", 0, 1, 2)),
		f.put(set("l1", "a", "a", 1, 1, 3)),
		f.put(set("l2", "a", "a", 2, 3, 4)),
		f.put(set("l3", "a", "a", 3, 4, 5)),
	}
}

func TestDamageNote_WorksWhateverItHolds(t *testing.T) {
	t.Parallel()

	for name, harm := range map[string]func(f fixture, note string){
		"whole":   func(fixture, string) {},
		"emptied": func(f fixture, note string) { f.store.Poke(note, nil) },
		"cold": func(f fixture, note string) {
			f.store.SetFaults(storetest.Faults{Cold: func(key string) bool { return key == note }})
		},
		"beside a stranger": func(f fixture, _ string) { f.store.Poke(f.Key("damaged/readme"), nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, sets := withChain(t)
			own := f.noteDamage(sets[2])
			harm(f, f.key("damaged", "l2"))

			expect(t, "the plan", f.steps("a", time.Time{}), "f1 l1")

			listing, problems, err := f.Listing(t.Context(), "")
			check(err)
			expect(t, "the listing's end", listing.Databases[0].Windows[0].Until, hour(1))
			expect(t, "its problems", len(problems), 1)

			next := must(f.Next(t.Context(), chain.Position{Last: sets[1]}, nil))
			expect(t, "the steps of a standby", len(next.Steps), 0)
			expect(t, "noted objects", len(must(own.ReviewDamage(t.Context(), own.findings, true)).Problems), 1)
		})
	}
}

func TestDamageNote_MakesAKeptBackupLost(t *testing.T) {
	t.Parallel()
	f, sets := withChain(t)
	check(f.PutNamed(t.Context(), "monthly-2026-11", "spec.backup.keep", hour(9000), sets[:1]))
	f.noteDamage(sets[0])

	expect(t, "lost at the start", len(must(f.FindLostBackups(t.Context(), hour(5)))), 1)
	expect(t, "lost in the retention", len(must(f.Prune(t.Context(), retention(hour(5), 1))).Lost), 1)

	if _, err := f.PlanNamed(t.Context(), must(f.Named(t.Context(), "monthly-2026-11")), "a"); err == nil {
		t.Error("the backup has a plan")
	}
}

func TestDamageNote_KeepsTheOlderFullBackupUntilBothExpire(t *testing.T) {
	t.Parallel()
	f, _ := withChain(t)
	own := f.noteDamage(f.put(set("f2", "a", "a", 4, 6, 7)))
	f.put(set("l4", "a", "a", 5, 5, 8))
	f.put(set("l5", "a", "a", 200, 8, 9))

	must(f.Prune(t.Context(), retention(hour(200), 2)))
	expect(t, "the plan", f.steps("a", hour(190)), "f1 l1 l2 l3 l4 l5")

	f.put(set("f3", "a", "a", 201, 10, 11))
	f.put(set("l6", "a", "a", 400, 9, 12))
	must(f.Prune(t.Context(), retention(hour(400), 2)))
	must(own.ReviewDamage(t.Context(), own.findings, true))
	expect(t, "the damaged file", f.key("data", "f2"), "")
	expect(t, "its note", f.key("damaged", "f2"), "")
}

func TestDamageNote_IsDeletedOnlyOnceIfTheStoreRefuses(t *testing.T) {
	t.Parallel()
	f, sets := withChain(t)
	own := f.noteDamage(sets[2])
	f.store.Remove(f.key("data", "l2"))
	f.store.Remove(f.key("catalog", "l2"))
	f.store.SetFaults(storetest.Faults{RefuseDeletes: true})

	for range 3 {
		must(own.ReviewDamage(t.Context(), own.findings, true))
	}

	expect(t, "deletes", f.store.Requests().Delete, 1)
}

func TestDamageNote_GoesWithItsArchive(t *testing.T) {
	t.Parallel()
	f, sets := withChain(t)
	f.noteDamage(sets[2])

	_, _, err := f.Delete(t.Context())
	check(err)

	if slices.ContainsFunc(f.store.Keys(), func(key string) bool { return strings.Contains(key, "/damaged/") }) {
		t.Errorf("these objects stay: %s", f.store.Keys())
	}
}

func TestListing_NamesUnusableSmallObjects(t *testing.T) {
	t.Parallel()

	for name, harm := range map[string]func(f fixture, key string){
		"emptied": func(f fixture, key string) { f.store.Poke(key, nil) },
		"cold": func(f fixture, key string) {
			f.store.SetFaults(storetest.Faults{Cold: func(other string) bool { return other == key }})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			for _, kind := range []string{"archive.json", "server/"} {
				f, _ := withChain(t)
				must(f.PutServer(t.Context(), hour(0), []byte("{}")))

				keys := f.store.Keys()
				key := keys[slices.IndexFunc(keys, func(key string) bool { return strings.Contains(key, kind) })]
				harm(f, key)

				_, problems, err := f.Listing(t.Context(), "")
				if err != nil || len(problems) != 1 || problems[0].Key != key {
					t.Errorf("for %s, the problems are %v, and the error is %v", key, problems, err)
				}
			}
		})
	}
}

func TestSuspicion_IsCheckedOnceIfItsNoteCannotBeDeleted(t *testing.T) {
	t.Parallel()

	f := empty(t)
	file := f.put(set("f0", "db", "A", 0, 5, 10)).Files[0]
	file.Key = f.Key(file.Key)

	ofSecondary := &archive.Findings{OnFinding: func() {}}
	ofSecondary.AddFile(file, must(f.store.Stat(t.Context(), file.Key)))
	must(f.ReviewDamage(t.Context(), ofSecondary, false))

	f.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, _ string) error {
		if op == storetest.OpDelete {
			return &store.Error{Reason: store.ReasonLocked, Message: "the object is locked"}
		}

		return nil
	}})

	ofPrimary := &archive.Findings{OnFinding: func() {}}
	for range 3 {
		must(f.ReviewDamage(t.Context(), ofPrimary, true))
	}

	expect(t, "downloads", f.store.Requests().Download, 1)
}

package serverplan

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// harms are the ways in which a store makes an object unusable.
var harms = map[string]func(s *storetest.Memory, key string){
	"deleted": func(s *storetest.Memory, key string) { s.Remove(key) },
	"empty":   func(s *storetest.Memory, key string) { s.Poke(key, nil) },
	"cold": func(s *storetest.Memory, key string) {
		s.SetFaults(storetest.Faults{Cold: func(other string) bool { return other == key }})
	},
}

// newestKey returns the last key of the store that begins with a prefix.
func newestKey(t *testing.T, s *storetest.Memory, prefix string) string {
	t.Helper()

	keys := slices.DeleteFunc(s.Keys(), func(key string) bool { return !strings.HasPrefix(key, prefix) })
	if len(keys) == 0 {
		t.Fatal("no key begins with " + prefix)
	}

	return keys[len(keys)-1]
}

// restoredOnce returns a store in which demo-b has replaced demo-a.
func restoredOnce(t *testing.T) servers {
	t.Helper()

	s := newServers(t)
	s.run("demo-a", "10", "", "orders")
	s.run("demo-b", "11", backup.OriginRestore, "orders")

	return s
}

// writeInfoOf070 writes archive.json of data/demo as the releases up to 0.7.0 did.
func (s servers) writeInfoOf070(id, hour string) {
	s.store.Poke(id+"/archive.json", fmt.Appendf(nil,
		`{"formatVersion":1,"id":%q,"namespace":"data","name":"demo","created":"2026-12-17T%s:00:00Z"}`, id, hour))
}

// recover returns the outcome of a recovery into a new server of the namespace data.
func (s servers) recover(newName string, from backup.Recovery) string {
	plan, _, err := Make(s.t.Context(), s.store, Request{Recovery: from, Namespace: "data", Name: newName})
	return outcome(plan, err)
}

// expectNotPassedOver fails if a reader takes demo-a, or nothing, without naming demo-b.
func (s servers) expectNotPassedOver(harm string) {
	s.t.Helper()

	for reader, got := range map[string]string{
		"the server's name": s.recover("copy", backup.Recovery{Server: "demo"}),
		"the older archive": s.recover("demo", backup.Recovery{Archive: "demo-a"}),
	} {
		if strings.HasPrefix(got, "demo-a ") || !strings.Contains(got, "demo-b") || strings.Contains(got, "(/,") {
			s.t.Errorf("%s, with %s: %s", harm, reader, got)
		}
	}

	lineage, err := ReadLineage(s.t.Context(), s.store, demoServer)
	if err != nil {
		if !strings.Contains(err.Error(), "demo-b") {
			s.t.Errorf("%s: %v", harm, err)
		}

		return
	}

	if got := s.rebuild(backup.Rebuild{}, s.key, "20:00:00"); !strings.Contains(got, "demo-b") {
		s.t.Errorf("%s, with a rebuild: %s", harm, got)
	}

	if !slices.Contains(lineage.WithBackups().IDs(), "demo-b") ||
		!slices.Contains(lineage.Unrestored(nil).IDs(), "demo-b") {
		s.t.Errorf("%s: the search for earlier archives misses demo-b", harm)
	}
}

func TestMake_NamesANewerArchiveWithoutOwnerAndEachWayOnWorks(t *testing.T) {
	t.Parallel()

	for name, harm := range harms {
		s := restoredOnce(t)
		harm(s.store, "demo-b/archive.json")
		s.expectNotPassedOver(name)

		for _, c := range [][2]string{
			{s.recover("copy", backup.Recovery{Server: "demo", Follow: true}), "Archive: archive demo-b "},
			{s.recover("copy", backup.Recovery{Server: "demo", At: at("10:20:00")}), "demo-a 10:20:00"},
			{s.recover("demo", backup.Recovery{Archive: "demo-b"}), "demo-b 11:30:00"},
			{s.recover("demo", backup.Recovery{Archive: "demo-a", IgnoredArchive: "demo-b"}), "demo-a 10:30:00"},
			{s.rebuild(backup.Rebuild{Archive: "demo-b"}, s.key, "20:00:00"), "demo-b"},
			{s.rebuild(backup.Rebuild{Archive: "demo-a"}, s.key, "20:00:00"), "demo-a"},
		} {
			if !strings.HasPrefix(c[0], c[1]) {
				t.Errorf("%s:\n got %s\nwant %s", name, c[0], c[1])
			}
		}
	}
}

func TestMake_NoFlippedBitInAnInfoHidesTheNewerArchive(t *testing.T) {
	t.Parallel()

	for _, isOf070 := range []bool{false, true} {
		s := restoredOnce(t)
		if isOf070 {
			s.writeInfoOf070("demo-a", "10")
			s.writeInfoOf070("demo-b", "11")
		}

		for _, key := range []string{"demo-a/archive.json", "demo-b/archive.json"} {
			whole, _ := s.store.Peek(key)

			// The low bits turn a letter or a digit into another one, and so leave valid JSON.
			for bit := range 2 * len(whole) {
				flipped := bytes.Clone(whole)
				flipped[bit/2] ^= 1 << (bit % 2)
				s.store.Poke(key, flipped)

				got := s.recover("copy", backup.Recovery{Server: "demo"})
				if key == "demo-b/archive.json" {
					s.expectNotPassedOver(string(flipped))
				} else if strings.HasPrefix(got, "demo-a ") {
					t.Errorf("%s: %s", flipped, got)
				}
			}

			s.store.Poke(key, whole)
		}
	}
}

func TestMake_IsNotBlockedByAnArchiveThatCannotBeTheWantedOne(t *testing.T) {
	t.Parallel()

	s := restoredOnce(t)
	newHistory(t, s.store, "demo-eu-a", "data/demo-eu", "12:00:00").database("orders", "", "12:01:00")
	s.store.Remove("demo-eu-a/archive.json")
	s.store.Remove("demo-a/archive.json")

	// This namespace is one bit away from data, but the server has other databases.
	newHistory(t, s.store, "demo-c", "datc/demo", "12:00:00").database("stock", "", "12:01:00")
	s.store.Poke("demo-c/archive.json",
		[]byte(`{"formatVersion":1,"id":"demo-c","namespace":"datc","name":"demo","created":"2026-12-17T12:00:00Z"}`))

	if got := s.recover("demo", backup.Recovery{Server: "demo"}); !strings.HasPrefix(got, "demo-b 11:30:00") {
		t.Error(got)
	}

	if got := s.rebuild(backup.Rebuild{}, s.key, "20:00:00"); got != "demo-b" {
		t.Error(got)
	}
}

func TestMake_SeesAnEmptyStartAfterAnArchiveWithoutOwner(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	s.run("demo-a", "10", "", "orders")
	s.run("demo-b", "11", "", "stock")
	s.store.Remove("demo-a/archive.json")

	if got := s.recover("copy", backup.Recovery{Server: "demo"}); !strings.HasPrefix(got, "Archive: ") {
		t.Error(got)
	}
}

func TestMake_NamesANewerArchiveWhoseOnlyManifestIsUnusable(t *testing.T) {
	t.Parallel()

	for name, harm := range harms {
		s := newServers(t)
		s.run("demo-a", "10", "", "orders")
		newer := s.begin("demo-b", "11", backup.OriginRestore)
		newer.database("master", "demo-0", "11:00:10")
		newer.database("orders", "", "11:01:00")
		harm(s.store, newestKey(t, s.store, "demo-b/catalog/orders"))
		s.expectNotPassedOver(name)

		if got := s.recover("copy", backup.Recovery{Server: "demo"}); !strings.Contains(got, "data/orders-") {
			t.Errorf("%s: the folder is not named: %s", name, got)
		}

		if got := s.rebuild(backup.Rebuild{Archive: "demo-a"}, s.key, "20:00:00"); got != "demo-a" {
			t.Errorf("%s: the way on gives %s", name, got)
		}
	}
}

func TestMake_NotesANewerServerThatLeftNoBackup(t *testing.T) {
	t.Parallel()

	for evidence, leave := range map[string]func(servers){
		"a server set": func(s servers) { s.begin("demo-b", "11", "").set("11:00:30", "orders") },
		"its origin":   func(s servers) { s.begin("demo-b", "11", backup.OriginRestore) },
	} {
		s := newServers(t)
		s.run("demo-a", "10", "", "orders")
		leave(s)

		// A rebuild names the archive that it has chosen.
		for _, from := range []backup.Recovery{{Server: "demo"}, {Archive: "demo-a"}} {
			if got := s.recover("demo", from); !strings.HasPrefix(got, "demo-a ") || !strings.Contains(got, "demo-b") {
				t.Errorf("with only %s: %s", evidence, got)
			}
		}
	}
}

func TestChooseForRebuild_TrustsNoDamagedOrigin(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	s.run("demo-a", "10", "", "orders")
	s.run("demo-b", "11", backup.OriginRestore, "orders")
	s.store.Poke("demo-b/origin.json", []byte(`{"formatVersion":1,"origin":"Sestore"}`))

	if got := s.rebuild(backup.Rebuild{}, s.key, "20:00:00"); got != "SeveralArchives [demo-b demo-a]" {
		t.Error(got)
	}
}

func TestReleased_ARecoveryPassesOverNoArchiveWithoutOwner(t *testing.T) {
	s := restoredOnce(t)
	s.store.Remove("demo-b/archive.json")
	got := s.recover("copy", backup.Recovery{Server: "demo"})

	released.CheckSince(t, "0.3.0", "archive owners", func(_ *testing.T, r *released.Release) {
		if !strings.HasPrefix(got, "demo-a ") {
			r.Broken("a recovery passes over an archive without archive.json", got)
		}
	})
}

func TestMake_NamesANewerArchiveThatHasOnlyItsFiles(t *testing.T) {
	s := restoredOnce(t)

	for _, key := range s.store.Keys() {
		if strings.HasPrefix(key, "demo-b/") && !strings.HasPrefix(key, "demo-b/data/") {
			s.store.Remove(key)
		}
	}

	s.expectNotPassedOver("without any document")

	if got := s.recover("demo", backup.Recovery{Archive: "demo-b"}); !strings.Contains(got, "has backup files") {
		t.Errorf("the refusal does not point to the files: %s", got)
	}
}

package serverplan

import (
	"bytes"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// expectFirstNote fails unless the first note of a plan has all the texts.
func expectFirstNote(t *testing.T, what string, plan Plan, err error, texts ...string) {
	t.Helper()

	for _, text := range texts {
		if len(plan.Notes) == 0 || !strings.Contains(plan.Notes[0], text) {
			t.Errorf("%s: the first note lacks %s: %s", what, text, outcome(plan, err))
		}
	}
}

func (h history) plan(from backup.Recovery) (Plan, error) {
	from.Archive = h.Info().ID
	plan, _, err := Make(h.t.Context(), h.store, Request{Recovery: from})

	return plan, err
}

// stemOf returns the time and the ID with which the names of a backup's objects begin.
func stemOf(key string) string {
	return strings.Join(strings.Split(key[strings.LastIndex(key, "/")+1:], "_")[:2], "_")
}

func TestMake_NamesALostLastLogFirstAndBlamesNoOtherDatabase(t *testing.T) {
	t.Parallel()

	for name, harm := range harms {
		for _, folder := range []string{"data", "catalog"} {
			h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
			h.database("orders", "", "12:01:00", "13:55:00", "14:00:00")
			h.database("crm", "", "13:56:00")
			h.set("13:57:00", "orders", "crm", "cache!")
			key := newestKey(t, h.store, "demo-a/"+folder+"/orders")
			harm(h.store, key)

			for _, from := range []backup.Recovery{{}, {Databases: []string{"orders"}}} {
				plan, err := h.plan(from)
				expectFirstNote(t, name+" in "+folder, plan, err, "orders", stemOf(key), "T13:55:00", "T14:00:00")

				if got := outcome(plan, err); strings.Contains(got, "cannot stop") || strings.Contains(got, "unknown") {
					t.Errorf("%s in %s: %s", name, folder, got)
				}
			}
		}
	}
}

func TestMake_TakesNoIntactDatabaseBackForALostFile(t *testing.T) {
	t.Parallel()

	h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
	h.database("orders", "", "12:01:00", "14:00:01", "14:00:40")
	h.database("crm", "", "12:01:00", "14:00:41")
	h.database("shop", "", "12:01:00", "14:00:42")
	h.set("12:02:00", "orders", "crm", "shop")
	h.store.Remove(newestKey(t, h.store, "demo-a/data/orders"))

	if got := outcome(
		h.plan(backup.Recovery{}),
	); !strings.HasPrefix(
		got,
		"demo-a 14:00:41: orders=14:00:01 shop crm;",
	) {
		t.Error(got)
	}
}

func TestMake_StillAlignsDatabasesThatHaveAllLostTheLastRound(t *testing.T) {
	t.Parallel()

	h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
	h.database("orders", "", "12:01:00", "13:55:01", "14:00:01")
	h.database("crm", "", "12:01:00", "13:55:03", "14:00:03")
	h.set("12:02:00", "orders", "crm")
	h.store.Remove(newestKey(t, h.store, "demo-a/catalog/orders"))
	h.store.Remove(newestKey(t, h.store, "demo-a/catalog/crm"))

	got := outcome(h.plan(backup.Recovery{}))
	if !strings.HasPrefix(got, "demo-a 13:55:01: orders crm;") || strings.Contains(got, "T13:55:03") {
		t.Error(got)
	}
}

func TestMake_NamesTheLostFileBeforeARequestedMoment(t *testing.T) {
	t.Parallel()

	for _, model := range []string{"FULL", "SIMPLE"} {
		for _, folder := range []string{"data", "catalog"} {
			h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
			h.database("crm", "", "12:01:00", "14:30:00")

			if h.recoveryModel = model; model == "SIMPLE" {
				h.database("orders", "", "13:00:00")
				h.database("orders", "", "14:00:00")
			} else {
				h.database("orders", "", "12:01:00", "13:00:00", "14:00:00")
			}

			key := newestKey(t, h.store, "demo-a/"+folder+"/orders")
			h.store.Remove(key)

			plan, err := h.plan(backup.Recovery{At: at("14:10:00")})
			expectFirstNote(t, model+" "+folder, plan, err, stemOf(key), "T13:00:00")
		}
	}
}

func TestMake_NamesTheObjectOfAGapOrOfAnOnlyFullBackup(t *testing.T) {
	t.Parallel()

	for name, harm := range harms {
		for _, folder := range []string{"data", "catalog"} {
			for _, c := range []struct {
				orders []string
				lost   string
				from   backup.Recovery
			}{
				{orders: []string{"12:01:00", "13:00:00", "13:30:00", "14:00:00"}, lost: "T133000"},
				{
					orders: []string{"12:01:00", "13:00:00", "13:30:00", "14:00:00"}, lost: "T133000",
					from: backup.Recovery{At: at("13:45:00")},
				},
				{orders: []string{"12:01:00", "14:00:00"}, lost: "T120100"},
				{orders: []string{"12:01:00"}, lost: "T120100"},
			} {
				for _, listed := range [][]string{{"crm"}, {"crm", "orders"}} {
					h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
					h.set("12:00:30", listed...)
					h.database("crm", "", "12:01:00", "14:00:00")
					h.database("orders", "", c.orders...)

					var lost string
					for _, key := range h.store.Keys() {
						if strings.HasPrefix(key, "demo-a/"+folder+"/orders") && strings.Contains(key, c.lost) {
							lost = key
						}
					}

					harm(h.store, lost)

					plan, err := h.plan(c.from)
					got := outcome(plan, err)
					for _, database := range plan.Databases {
						got += database.Failure
					}

					if !strings.Contains(got, stemOf(lost)) && !strings.Contains(got, "the one in data/orders-") {
						t.Errorf("%s %s, of %v with a set of %v: %s", name, lost, c.orders, listed, got)
					}
				}
			}
		}
	}
}

func TestMake_SaysFirstThatOlderLoginsAreRestored(t *testing.T) {
	t.Parallel()

	for name, harm := range map[string]func(*storetest.Memory, string){
		"empty": harms["empty"],
		"cold":  harms["cold"],
		"another login": func(s *storetest.Memory, key string) {
			data, _ := s.Peek(key)
			s.Poke(key, bytes.Replace(data, []byte("13:00:00"), []byte("13:00:01"), 1))
		},
	} {
		h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
		h.database("orders", "", "12:01:00", "14:00:00")
		older := h.set("12:02:00", "orders", "cache!")
		newest := h.set("13:00:00", "orders", "cache!")
		harm(h.store, newest)

		plan, err := h.plan(backup.Recovery{})
		expectFirstNote(t, name, plan, err, newest, "T12:02:00")

		if h.Key(plan.Set) != older {
			t.Errorf("%s: the plan has the set %s", name, plan.Set)
		}
	}
}

func TestSurvey_NamesALastBackupWithoutManifest(t *testing.T) {
	t.Parallel()

	h := newHistory(t, storetest.New(), "demo-a", "data/demo", "12:00:00")
	h.database("orders", "", "12:01:00", "13:55:00", "14:00:00")
	h.set("12:02:00", "orders")

	if plan, _, err := Survey(t.Context(), h.Archive, Request{}); err != nil || len(plan.Lacks) > 0 {
		t.Errorf("whole archive: %s", outcome(plan, err))
	}

	h.store.Remove(newestKey(t, h.store, "demo-a/catalog/orders"))

	plan, _, err := Survey(t.Context(), h.Archive, Request{})
	expectFirstNote(t, "survey", plan, err, newestKey(t, h.store, "demo-a/data/orders"), "T13:55:00", "T14:00:00")
}

func TestMake_RestoresNoOlderNamesakeOfALostNamedBackup(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	for _, h := range []history{s.run("demo-a", "10", "", "orders"), s.run("demo-b", "11", "", "orders")} {
		listed, _, err := h.Databases(t.Context())
		h.must(err)
		h.must(h.PutNamed(t.Context(), "before-upgrade", "r", at("23:00:00"), []chain.Set{listed[0].Newest}))
	}

	s.store.Remove("demo-b/named/before-upgrade.json")

	got := s.recover("copy", backup.Recovery{Server: "demo", Backup: "before-upgrade"})
	if !strings.HasPrefix(got, "Archive: ") || !strings.Contains(got, "demo-b") {
		t.Error(got)
	}

	got = s.recover("copy", backup.Recovery{Archive: "demo-b", Backup: "before-upgrade"})
	if !strings.Contains(got, "demo-b/named/before-upgrade.json") {
		t.Error(got)
	}

	got = s.recover("copy", backup.Recovery{Archive: "demo-a", Backup: "before-upgrade"})
	if !strings.HasPrefix(got, "demo-a ") {
		t.Error(got)
	}
}

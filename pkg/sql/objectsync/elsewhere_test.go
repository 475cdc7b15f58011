package objectsync

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestTaken_ByADatabaseThatAPersonMayMiss(t *testing.T) {
	t.Parallel()
	has := func(replica string, empty bool) PeerReport {
		return PeerReport{Replica: replica, PeerDatabase: ag.PeerDatabase{Name: "crm", Empty: empty}}
	}

	none := PeerReport{Replica: "shop-1"}
	away := PeerReport{Replica: "shop-2", WhyUnknown: "does not respond"}
	for name, x := range map[string]struct {
		others []PeerReport
		taken  string
		silent []string
	}{
		"no other replica": {},
		"no other has it":  {others: []PeerReport{none}},
		"one has it, one is away": {
			others: []PeerReport{away, none, has("shop-0", false)},
			taken:  "shop-0",
			silent: []string{"shop-2 does not respond"},
		},
		"what the operator left":   {others: []PeerReport{has("shop-0", true), none}},
		"nobody else, one is away": {others: []PeerReport{none, away}, silent: []string{"shop-2 does not respond"}},
	} {
		taken, silent := FindNameConflict(x.others)
		got := ""
		if taken != nil {
			got = taken.Replica
		}

		if got != x.taken || !slices.Equal(silent, x.silent) {
			t.Errorf("%s: taken by %q, silent %q", name, got, silent)
		}
	}
}

func TestWasDeleted_ByTheOperatorAlone(t *testing.T) {
	t.Parallel()

	r := ag.DatabaseRecord{
		Databases: []ag.RecordedDatabase{
			{Name: "crm", Family: "F1", Deleted: true},
			{Name: "orders", Family: "F2", Joined: true},
		},
	}
	for d, want := range map[ag.PeerDatabase]bool{
		{Name: "crm", Family: "F1"}:                 true,
		{Name: "crm", Family: "F3"}:                 false,
		{Name: "CRM"}:                               true,
		{Name: "crm", Family: "F1", IsUsable: true}: false,
		{Name: "orders", Family: "F2"}:              false,
		{Name: "orders", Family: "F1"}:              false,
		{}:                                          false,
	} {
		if WasDeleted(r, d) != want {
			t.Errorf("%+v: want %t", d, want)
		}
	}
}

func TestLastLogBackup_OfAllReplicas(t *testing.T) {
	t.Parallel()

	at := func(replica, by string, hour int) PeerReport {
		return PeerReport{
			Replica: replica,
			PeerDatabase: ag.PeerDatabase{
				LogBackup: &ag.LogBackup{By: by, At: time.Date(2026, 1, 2, hour, 0, 0, 0, time.UTC)},
			},
		}
	}
	if replica, b := LastLogBackup([]PeerReport{
		at("shop-0", "ann", 13),
		at("shop-1", "bob", 14),
		{Replica: "shop-2"},
	}); replica != "shop-1" || b.By != "bob" {
		t.Errorf("%s on %s", b.By, replica)
	}

	if replica, _ := LastLogBackup([]PeerReport{{Replica: "shop-2"}}); replica != "" {
		t.Errorf("there is none, and not on %s", replica)
	}
}

package serverplan

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func TestMake_FindsANamedBackupInAnEarlierArchive(t *testing.T) {
	t.Parallel()
	s := storetest.New()
	first := newHistory(t, s, "demo-a", "data/demo", "12:00:00")
	second := newHistory(t, s, "demo-b", "data/demo", "14:00:00")
	first.database("shop", "", "12:05:00", "13:00:00")
	second.database("shop", "", "14:05:00")
	set := first.set("12:02:00", "shop", "other")
	first.set("12:30:00", "shop")
	name := func(h history) {
		p, err := h.Plan(t.Context(), archive.Request{Database: "shop"})
		h.must(err)
		h.must(h.PutNamed(t.Context(), "old", "r1", at("23:00:00"), []chain.Set{p.Steps[0].Set}))
	}
	plan := func(name, want string) Plan {
		p, _, err := Make(t.Context(), s, Request{
			Namespace: "data",
			Name:      "copy",
			Recovery:  backup.Recovery{Server: "demo", Backup: name, At: backup.NoMoment()},
		})
		if got := outcome(p, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", name, got, want)
		}

		return p
	}
	name(first)

	if p := plan("old",
		"demo-a 12:05:00: shop; these databases are not in backup old, and are not restored: other"); first.Key(
		p.Set,
	) != set {
		t.Errorf("the logins are from %s", p.Set)
	}

	plan("new", "has no backup named new")
	plan("", "is after the newest backup") // what an older instance manager reads
	name(second)
	plan("old", "several archives")
}

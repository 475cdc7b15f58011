package serverplan

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// containedGroup writes the backups and the set of the contained group demo.
func (h history) containedGroup(clock string, databases ...string) {
	h.t.Helper()

	s := serverset.Set{
		Group:     "demo",
		Replica:   "demo-0",
		Recipient: h.key.Recipient().String(),
		Inside:    &serverset.Inside{},
	}
	for _, name := range append(databases, "demo_master", "demo_msdb") {
		h.database(name, "", clock)
		s.Databases = append(s.Databases, serverset.Database{Name: name, Family: "F-" + name, Grouped: true})
	}

	data, err := serverset.Encode(s, serverset.Secrets{})
	h.must(err)
	_, err = h.PutServer(h.t.Context(), at(clock), data)
	h.must(err)
}

func TestMake_OfAContainedGroup(t *testing.T) {
	t.Parallel()
	s := storetest.New()
	newHistory(t, s, "demo-aaaaaa", "prod/demo", "09:00:00").containedGroup("10:00:00", "orders")
	// created again from Git, without data
	newHistory(t, s, "demo-bbbbbb", "prod/demo", "11:00:00").containedGroup("12:00:00")
	plain := newHistory(t, s, "plain-aaaaaa", "prod/plain", "09:00:00")
	plain.database("demo_master", "", "10:00:00")
	plain.set("10:00:00", "demo_master")

	for name, c := range map[string]struct {
		from      backup.Recovery
		contained ag.Contained
		want      []string
	}{
		"into a contained group": {
			from:      backup.Recovery{Server: "demo"},
			contained: "demo",
			want:      []string{"demo-aaaaaa: orders;", "nothing else that was in demo_master"},
		},
		"into another server": {
			from:      backup.Recovery{Server: "demo"},
			contained: "",
			want:      []string{"demo-aaaaaa: orders;", "is that of a contained group, and demo is not one"},
		},
		"its master by name": {
			from:      backup.Recovery{Server: "demo", Databases: []string{"demo_master"}},
			contained: "",
			want:      []string{"has no backup of a database demo_master"},
		},
		"an ordinary archive": {
			from:      backup.Recovery{Server: "plain"},
			contained: "other",
			want:      []string{"plain-aaaaaa: demo_master;", "is not that of a contained group"},
		},
	} {
		p, _, err := Make(t.Context(), s, Request{
			Recovery:  c.from,
			Namespace: "prod",
			Name:      "demo",
			Contained: c.contained,
		})
		got := p.Archive + ":"
		for _, d := range p.Databases {
			got += " " + d.Name
		}

		got += "; " + strings.Join(p.Notes, "; ")
		if err != nil {
			got = err.Error()
		}

		for _, want := range c.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: %s\nlacks %s", name, got, want)
			}
		}
	}
}

func TestObjects_GoWhereTheNewServerLooksForThem(t *testing.T) {
	t.Parallel()
	login := func(name, sid string) ag.Login { return ag.Login{Name: name, Kind: ag.LoginSQL, SID: sid} }

	plain := Objects{
		Set: serverset.Set{Logins: []ag.Login{login("Web", "AA"), login("twin", "BB"), login("monitor", "CC")}},
	}
	plain.Secrets = serverset.Secrets{Hashes: map[string]string{"BB": "old"}, Jobs: []ag.Job{{Name: "outer"}}}

	moved := plain.AdaptToContainment(true)
	if len(moved.Inside.Logins) != 3 {
		t.Errorf("%d logins are inside the group, want 3", len(moved.Inside.Logins))
	}

	if len(moved.Logins) != 3 {
		t.Errorf("%d logins stay outside the group, want 3", len(moved.Logins))
	}

	if len(moved.Secrets.Inside.Jobs) != 1 {
		t.Errorf("%d jobs are inside the group, want 1", len(moved.Secrets.Inside.Jobs))
	}

	if len(moved.Secrets.Jobs) != 0 {
		t.Errorf("%d jobs stay outside the group, and would run twice", len(moved.Secrets.Jobs))
	}

	contained := plain
	contained.Inside = &serverset.Inside{Logins: []ag.Login{login("web", "DD"), login("renamed", "BB")}}
	contained.Secrets.Inside = serverset.InsideSecrets{
		Hashes: map[string]string{"BB": "new"},
		Jobs:   []ag.Job{{Name: "inner"}},
	}

	o := contained.AdaptToContainment(false)
	var names []string
	for _, l := range o.Logins {
		names = append(names, l.Name)
	}

	if strings.Join(names, " ") != "web renamed monitor" {
		t.Errorf("the logins are %q, want web, renamed and monitor", names)
	}

	if o.Secrets.Hashes["BB"] != "new" {
		t.Error("the password hash from inside the group does not win")
	}

	if len(o.Secrets.Jobs) != 2 {
		t.Errorf("%d jobs, want 2", len(o.Secrets.Jobs))
	}

	if o.Inside != nil {
		t.Error("objects stay inside the group")
	}

	if plain.Secrets.Hashes["BB"] != "old" {
		t.Error("the original password hashes were changed")
	}
}

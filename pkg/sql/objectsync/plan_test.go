package objectsync_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func login(name, sid string, change ...func(*ag.Login)) ag.Login {
	l := ag.Login{
		Name:     name,
		SID:      sid,
		Kind:     ag.LoginSQL,
		Hash:     ag.PasswordHash("hash"),
		Database: "master",
		Language: "us_english",
	}
	for _, f := range change {
		f(&l)
	}

	l.Sort()

	return l
}

func password(text string) func(*ag.Login) {
	return func(l *ag.Login) { l.Hash = ag.PasswordHash(text) }
}

func inRoles(roles ...string) func(*ag.Login) { return func(l *ag.Login) { l.Roles = roles } }

func TestPlan(t *testing.T) {
	t.Parallel()
	web := login("web", "A1")
	begun := objectsync.Record{
		CopyingHasBegun: true,
		Complete:        true,
		Epoch:           3,
		Known:           []objectsync.Ref{{Name: "web", SID: "A1"}},
	}
	source := func(logins ...ag.Login) objectsync.List {
		return objectsync.List{Epoch: 3, Primary: true, Complete: true, Logins: logins}
	}
	dropped := source()
	dropped.Dropped = []objectsync.Ref{{Name: "web", SID: "A1", Epoch: 3}}

	incomplete := dropped
	incomplete.Complete = false
	for name, x := range map[string]struct {
		source objectsync.List
		here   []ag.Login
		record objectsync.Record
		mode   objectsync.Mode
		want   []string
	}{
		"equal":                      {source: source(web), here: []ag.Login{web}, record: begun},
		"missing":                    {source: source(web), record: begun, want: []string{"create web"}},
		"missing, at the first look": {source: source(web), want: []string{"create web"}},
		"missing, only shown": {
			source: source(web),
			record: begun,
			mode:   objectsync.Report,
			want:   []string{"web is missing"},
		},
		"another password": {
			source: source(web),
			here:   []ag.Login{login("web", "A1", password("old"))},
			record: begun,
			want:   []string{"alter web"},
		},
		"another password, before a record": {
			source: source(web),
			here:   []ag.Login{login("web", "A1", password("old"))},
			want:   []string{"web differs in password"},
		},
		"the same, to be overwritten": {
			source: source(web),
			here:   []ag.Login{login("web", "A1", password("old"))},
			mode:   objectsync.Overwrite,
			want:   []string{"alter web"},
		},
		"renamed": {
			source: source(web),
			here:   []ag.Login{login("app", "A1")},
			record: begun,
			want:   []string{"alter web"},
		},
		"capitals": {
			source: source(web),
			here:   []ag.Login{login("WEB", "A1")},
			record: begun,
			want:   []string{"alter web"},
		},
		"another SID and no more rights": {
			source: source(web),
			here:   []ag.Login{login("web", "B2")},
			record: begun,
			want:   []string{"aside web, drop", "create web"},
		},
		"another SID and more rights": {
			source: source(web),
			here:   []ag.Login{login("web", "B2", inRoles("sysadmin"))},
			record: begun,
			want:   []string{"aside web, disable", "create web"},
		},
		"another SID, before a record": {
			source: source(web),
			here:   []ag.Login{login("web", "B2")},
			want:   []string{"web has another SID, so that databases do not know it", "web is only here"},
		},
		"two that have swapped their names": {
			source: source(web, login("app", "B2")),
			here:   []ag.Login{login("app", "A1"), login("web", "B2")},
			record: begun,
			want:   []string{"aside app", "alter app", "aside web", "alter web"},
		},
		"dropped by a person": {
			source: dropped,
			here:   []ag.Login{web},
			record: begun,
			want:   []string{"drop web"},
		},
		"dropped, and not from the group": {
			source: dropped,
			here:   []ag.Login{web},
			record: objectsync.Record{CopyingHasBegun: true},
			want:   []string{"web is only here"},
		},
		"dropped, but the primary may lack it": {
			source: incomplete,
			here:   []ag.Login{web},
			record: begun,
			want:   []string{"web is only here"},
		},
		"absence deletes nothing": {
			source: source(),
			here:   []ag.Login{web},
			record: begun,
			want:   []string{"web is only here"},
		},
		"a database that is not here yet": {
			source: source(login("web", "A1", func(l *ag.Login) { l.Database = "orders" })),
			here:   []ag.Login{web},
			record: begun,
		},
		"a role before its members": {
			source: source(login("a", "A2", inRoles("team")), ag.Login{Name: "team", SID: "77", Kind: ag.LoginRole}),
			record: begun,
			want:   []string{"create team", "create a"},
		},
		"a role with another number": {
			source: source(ag.Login{Name: "team", SID: "77", Kind: ag.LoginRole}),
			here:   []ag.Login{{Name: "team", SID: "78", Kind: ag.LoginRole}},
			record: begun,
		},
		"sa renamed, disabled, and its rights": {
			source: source(login("boss", "01", inRoles("sysadmin"), func(l *ag.Login) { l.Disabled = true })),
			here:   []ag.Login{login("sa", "01")},
			record: begun,
			want:   []string{"alter boss"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if x.mode == "" {
				x.mode = objectsync.Sync
			}

			r := objectsync.Plan(x.source, objectsync.Server{
				Logins:    x.here,
				Databases: []string{"master"},
			}, x.record, x.mode)
			if d := cmp.Diff(x.want, describeActions(r)); d != "" {
				t.Error(d)
			}
		})
	}
}

func describeActions(r objectsync.Result) []string {
	var l []string
	for _, a := range r.Actions {
		text := string(a.Do) + " " + a.Login.Name + a.Local.Name
		if a.Do == objectsync.Alter {
			text = string(a.Do) + " " + a.Login.Name
		}

		if a.MayDrop {
			text += ", drop"
		} else if a.Disable {
			text += ", disable"
		}

		l = append(l, text)
	}

	for _, d := range r.Differences {
		l = append(l, d.Login+" "+d.What)
	}

	return l
}

func TestPlan_TellsWhatTheLastPrimaryHasChangedTooLate(t *testing.T) {
	t.Parallel()
	r := objectsync.Record{
		CopyingHasBegun: true,
		Complete:        true,
		Epoch:           3,
		Unconfirmed:     []objectsync.Ref{{Name: "web", SID: "A1"}, {Name: "app", SID: "B2"}},
	}
	source := objectsync.List{Epoch: 4, Complete: true, Logins: []ag.Login{login("web", "A1"), login("app", "B2")}}

	out := objectsync.Plan(source, objectsync.Server{
		Logins:    []ag.Login{login("web", "A1", password("newer")), login("app", "B2")},
		Databases: []string{"master"},
	}, r, objectsync.Sync)
	if !slices.Equal(out.Lost, []string{"web"}) || len(out.Record.Unconfirmed) != 0 {
		t.Errorf("lost %q, and still unsent %v", out.Lost, out.Record.Unconfirmed)
	}
}

// A manager that has lost a right sees fewer logins, and a primary without proof may be none any more.
func TestWatch_BelievesInDropsOnlyAsFarAsAPersonMakesThem(t *testing.T) {
	t.Parallel()

	var many []ag.Login
	for i := range 60 {
		many = append(many, login(fmt.Sprintf("l%02d", i), fmt.Sprintf("%02X", i+16)))
	}

	begun := objectsync.Record{CopyingHasBegun: true, Complete: true, Epoch: 3}
	for name, x := range map[string]struct {
		w             objectsync.Reading
		dropped, held int
		complete      bool
	}{
		"some": {
			w:        objectsync.Reading{Before: many, Now: many[12:], HasProofOfAuthority: true},
			dropped:  12,
			held:     0,
			complete: true,
		},
		"too many": {
			w:        objectsync.Reading{Before: many, Now: many[13:], HasProofOfAuthority: true},
			dropped:  0,
			held:     13,
			complete: true,
		},
		"without proof": {
			w:        objectsync.Reading{Before: many, Now: many[1:]},
			dropped:  0,
			held:     1,
			complete: true,
		},
		"missing after a start": {
			w:        objectsync.Reading{FirstSinceStart: true, Now: many[1:], HasProofOfAuthority: true},
			dropped:  0,
			held:     0,
			complete: false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r, _ := begun.WithReading(objectsync.Reading{FirstSinceStart: true, Now: many, Epoch: 3})
			r, held := r.WithReading(x.w)
			if len(r.Dropped) != x.dropped || len(held) != x.held || r.Complete != x.complete {
				t.Errorf("dropped %d, held %d, complete %t", len(r.Dropped), len(held), r.Complete)
			}
		})
	}
}

func TestHash_IsNotPrinted(t *testing.T) {
	t.Parallel()

	l := login("web", "A1", password("hidden"))
	a := objectsync.Action{Do: objectsync.Create, Login: l}
	if text := fmt.Sprintf("%v %+v %s %x %v", l, a, l.Hash, l.Hash, []ag.Login{l}); strings.Contains(text, "hidden") ||
		strings.Contains(text, "104 105") ||
		strings.Contains(text, "6869") {
		t.Error(text)
	}
}

func TestAsideName_IsNotTooLong(t *testing.T) {
	t.Parallel()

	for name, want := range map[string]string{
		"web":                    "web (replaced 1a2b3c4d)",
		strings.Repeat("x", 128): strings.Repeat("x", 108) + " (replaced 1a2b3c4d)",
		strings.Repeat("🐟", 64):  strings.Repeat("🐟", 54) + " (replaced 1a2b3c4d)",
	} {
		if got := objectsync.ReplacedLoginName(login(name, "1A2B3C4D5E")); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

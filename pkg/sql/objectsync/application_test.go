package objectsync

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestApplicationLogin(t *testing.T) {
	t.Parallel()
	known := ag.LoginTask{SID: "AA"}
	asked := ag.LoginTask{SID: "AA", Asked: true}
	for name, x := range map[string]struct {
		t    ag.LoginTask
		f    FoundLogin
		want LoginStep
	}{
		"new":                               {ag.LoginTask{}, FoundLogin{}, LoginCreate},
		"lost in a crash":                   {known, FoundLogin{}, LoginCreate},
		"dropped":                           {known, FoundLogin{Dropped: true}, LoginDropped},
		"dropped, and asked for":            {asked, FoundLogin{Dropped: true}, LoginCreate},
		"a role of that name":               {ag.LoginTask{}, FoundLogin{Exists: true}, LoginNoLogin},
		"as it should be":                   {known, FoundLogin{Exists: true, SQL: true, Works: true}, LoginNothing},
		"the Secret has a new password":     {known, FoundLogin{Exists: true, SQL: true, Earlier: true}, LoginPassword},
		"a password that nobody told":       {known, FoundLogin{Exists: true, SQL: true, SID: "AA"}, LoginForeign},
		"the same, and asked for":           {asked, FoundLogin{Exists: true, SQL: true, SID: "AA"}, LoginPassword},
		"the same, before its first use":    {ag.LoginTask{SID: "AA", Unused: true}, FoundLogin{Exists: true, SQL: true, SID: "AA"}, LoginPassword},
		"another one, before the first use": {ag.LoginTask{SID: "AA", Unused: true}, FoundLogin{Exists: true, SQL: true, SID: "BB"}, LoginForeign},
		"dropped before its first use":      {ag.LoginTask{SID: "AA", Unused: true}, FoundLogin{Dropped: true}, LoginDropped},
		"another one of that name":          {asked, FoundLogin{Exists: true, SQL: true, SID: "BB"}, LoginForeign},
		"never ours, and asked for":         {ag.LoginTask{Asked: true}, FoundLogin{Exists: true, SQL: true}, LoginForeign},
	} {
		if got := ApplicationLogin(x.t, x.f); got != x.want {
			t.Errorf("%s: %s, want %s", name, got, x.want)
		}
	}
}

func TestApplicationUser(t *testing.T) {
	t.Parallel()
	want := ag.LoginDatabase{Name: "orders", Roles: []string{"db_datareader", "auditors"}}
	reader := RoleMember{"db_datareader", "web"}
	for name, x := range map[string]struct {
		apply bool
		f     FoundUser
		want  UserChange
	}{
		"no user":     {false, FoundUser{}, UserChange{Create: true, Roles: want.Roles}},
		"the owner":   {true, FoundUser{Owner: true}, UserChange{}},
		"as declared": {true, FoundUser{User: "WEB", Members: []RoleMember{reader, {"Auditors", "web"}}}, UserChange{}},
		"after a restore": {
			false, FoundUser{Orphan: true, Members: []RoleMember{reader, {"db_ddladmin", "web"}}},
			UserChange{Adopt: true, Roles: []string{"auditors"}, Differences: []string{"user web is also in role db_ddladmin of database orders"}},
		},
		"a new role in the spec": {true, FoundUser{User: "web", Members: []RoleMember{reader}}, UserChange{Roles: []string{"auditors"}}},
		"a role that was taken away": {
			false, FoundUser{User: "web", Members: []RoleMember{reader}},
			UserChange{Differences: []string{"user web is not in role auditors of database orders"}},
		},
		"a way to sysadmin": {
			true, FoundUser{Trusted: true, Members: []RoleMember{{"chiefs", "auditors"}, {"auditors", "chiefs"}, {"db_owner", "chiefs"}}},
			UserChange{Create: true, Roles: []string{"db_datareader"}, Refused: "auditors"},
		},
	} {
		if diff := cmp.Diff(x.want, ApplicationUser(want, x.apply, "web", x.f)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

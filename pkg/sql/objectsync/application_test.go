package objectsync

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestApplicationLogin(t *testing.T) {
	t.Parallel()

	known := ag.LoginTask{SID: "AA"}
	asked := ag.LoginTask{SID: "AA", PasswordRequested: true}
	for name, x := range map[string]struct {
		t    ag.LoginTask
		f    FoundLogin
		want LoginStep
	}{
		"new":                    {t: ag.LoginTask{}, f: FoundLogin{}, want: LoginCreate},
		"lost in a crash":        {t: known, f: FoundLogin{}, want: LoginCreate},
		"dropped":                {t: known, f: FoundLogin{Dropped: true}, want: LoginDropped},
		"dropped, and asked for": {t: asked, f: FoundLogin{Dropped: true}, want: LoginCreate},
		"a role of that name":    {t: ag.LoginTask{}, f: FoundLogin{Exists: true}, want: LoginNoLogin},
		"as it should be": {
			t:    known,
			f:    FoundLogin{Exists: true, IsSQLLogin: true, HasWantedPassword: true},
			want: LoginNothing,
		},
		"the Secret has a new password": {
			t:    known,
			f:    FoundLogin{Exists: true, IsSQLLogin: true, HasEarlierPassword: true},
			want: LoginPassword,
		},
		"a password that nobody told": {
			t:    known,
			f:    FoundLogin{Exists: true, IsSQLLogin: true, SID: "AA"},
			want: LoginForeign,
		},
		"the same, and asked for": {
			t:    asked,
			f:    FoundLogin{Exists: true, IsSQLLogin: true, SID: "AA"},
			want: LoginPassword,
		},
		"the same, before its first use": {
			t:    ag.LoginTask{SID: "AA", Unused: true},
			f:    FoundLogin{Exists: true, IsSQLLogin: true, SID: "AA"},
			want: LoginPassword,
		},
		"another one, before the first use": {
			t:    ag.LoginTask{SID: "AA", Unused: true},
			f:    FoundLogin{Exists: true, IsSQLLogin: true, SID: "BB"},
			want: LoginForeign,
		},
		"dropped before its first use": {
			t:    ag.LoginTask{SID: "AA", Unused: true},
			f:    FoundLogin{Dropped: true},
			want: LoginDropped,
		},
		"another one of that name": {
			t:    asked,
			f:    FoundLogin{Exists: true, IsSQLLogin: true, SID: "BB"},
			want: LoginForeign,
		},
		"never ours, and asked for": {
			t:    ag.LoginTask{PasswordRequested: true},
			f:    FoundLogin{Exists: true, IsSQLLogin: true},
			want: LoginForeign,
		},
	} {
		if got := PlanApplicationLogin(x.t, x.f); got != x.want {
			t.Errorf("%s: %s, want %s", name, got, x.want)
		}
	}
}

func TestApplicationUser(t *testing.T) {
	t.Parallel()

	want := ag.LoginDatabase{Name: "orders", Roles: []string{"db_datareader", "auditors"}}
	reader := RoleMember{Role: "db_datareader", Member: "web"}
	for name, x := range map[string]struct {
		apply bool
		f     FoundUser
		want  UserChange
	}{
		"no user":   {apply: false, f: FoundUser{}, want: UserChange{Create: true, Roles: want.Roles}},
		"the owner": {apply: true, f: FoundUser{IsOwner: true}, want: UserChange{}},
		"as declared": {
			apply: true,
			f:     FoundUser{User: "WEB", Members: []RoleMember{reader, {Role: "Auditors", Member: "web"}}},
			want:  UserChange{},
		},
		"after a restore": {
			apply: false,
			f:     FoundUser{Orphan: true, Members: []RoleMember{reader, {Role: "db_ddladmin", Member: "web"}}},
			want: UserChange{
				Adopt:       true,
				Roles:       []string{"auditors"},
				Differences: []string{"user web is also in role db_ddladmin of database orders"},
			},
		},
		"a new role in the spec": {
			apply: true,
			f:     FoundUser{User: "web", Members: []RoleMember{reader}},
			want:  UserChange{Roles: []string{"auditors"}},
		},
		"a role that was taken away": {
			apply: false,
			f:     FoundUser{User: "web", Members: []RoleMember{reader}},
			want:  UserChange{Differences: []string{"user web is not in role auditors of database orders"}},
		},
		"a way to sysadmin": {
			apply: true,
			f: FoundUser{
				OwnerControlsServer: true,
				Members: []RoleMember{
					{Role: "chiefs", Member: "auditors"},
					{Role: "auditors", Member: "chiefs"},
					{Role: "db_owner", Member: "chiefs"},
				},
			},
			want: UserChange{Create: true, Roles: []string{"db_datareader"}, RefusedRole: "auditors"},
		},
	} {
		if diff := cmp.Diff(x.want, PlanApplicationUser(want, x.apply, "web", x.f)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

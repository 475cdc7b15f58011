package objectsync

import (
	"reflect"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAdmitted(t *testing.T) {
	t.Parallel()
	login := func(name, sid string, roles ...string) ag.Login {
		return ag.Login{Name: name, Kind: ag.LoginSQL, SID: sid, Roles: roles}
	}
	role := func(name string, roles ...string) ag.Login {
		return ag.Login{Name: name, Kind: ag.LoginRole, Roles: roles}
	}
	web := login("web", "AA", "readers")
	web.Permissions = []ag.ServerPermission{
		{State: "DENY", Name: "VIEW ANY DATABASE"},
		{State: "GRANT", Name: "IMPERSONATE", On: "other"},
	}
	outside := []ag.Login{
		login("sa", ag.SIDOfSA),
		role("base"),
		login("there", "BB"),
		login("other", "CC"),
		role("readers", "base"),
		role("unused"),
		web,
	}
	inside := []ag.Login{login("renamed", "BB"), login("other", "DD", "sysadmin")}

	got := LoginsToCopyInside(outside, inside, []string{ag.SIDOfSA, "AA", "BB", "EE"})
	var names []string
	for _, l := range got {
		names = append(names, l.Name)
	}

	if !reflect.DeepEqual(names, []string{"web", "readers", "base"}) {
		t.Fatalf("copied: %q", names)
	}

	if !reflect.DeepEqual(got[0].Permissions, web.Permissions[:1]) {
		t.Errorf("web must keep its denial, and must not impersonate another login of the same name: %+v",
			got[0].Permissions)
	}
}

func TestInsideSA_FollowsThePasswordAndIsNeverOpened(t *testing.T) {
	t.Parallel()

	open := ag.Login{Name: "sa", Hash: ag.PasswordHash("old")}
	closed := ag.Login{Name: "root", Hash: ag.PasswordHash("new"), Disabled: true}
	if got := InsideSA(open, closed); !reflect.DeepEqual(got, closed) {
		t.Errorf("%+v", got)
	}

	if got := InsideSA(closed, open); got.Name != "root" || !got.Disabled || string(got.Hash) != "old" {
		t.Errorf("%+v", got)
	}
}

func TestTheSystemDatabasesOfAContainedGroupNeedNoDeclaration(t *testing.T) {
	t.Parallel()

	primary := &ag.Replica{
		Local: ag.Local{UserDatabases: []ag.UserDatabase{{Name: "shop_master", InGroup: true}, {Name: "shop_msdb"}}},
	}
	for contained, want := range map[bool]int{true: 0, false: 1} {
		p := ag.Policy{GroupName: "shop", Contained: contained}
		if a, b := UndeclaredInGroup(p, primary), UndeclaredOutsideGroup(p, primary); len(a) != want || len(b) != want {
			t.Errorf("contained %v: %v, %v", contained, a, b)
		}
	}
}

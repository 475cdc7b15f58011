package ag_test

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A server has one row for each login that has granted a permission; a copy has it once.
func TestLogin_HasEachPermissionOnce(t *testing.T) {
	t.Parallel()
	l := ag.Login{Permissions: []ag.ServerPermission{
		{State: "GRANT", Name: "VIEW SERVER STATE"},
		{State: "GRANT", Name: "ALTER TRACE"},
		{State: "GRANT_WITH_GRANT_OPTION", Name: "VIEW SERVER STATE"},
		{State: "GRANT", Name: "IMPERSONATE", On: "web"},
		{State: "DENY", Name: "ALTER TRACE"},
		{State: "GRANT", Name: "IMPERSONATE", On: "web"},
	}}
	l.Sort()

	want := []ag.ServerPermission{
		{State: "DENY", Name: "ALTER TRACE"},
		{State: "GRANT_WITH_GRANT_OPTION", Name: "VIEW SERVER STATE"},
		{State: "GRANT", Name: "IMPERSONATE", On: "web"},
	}
	if d := cmp.Diff(want, l.Permissions); d != "" {
		t.Error(d)
	}
}

// API objects, events and reports are made from what managers tell the operator: there is no place for a hash in it.
func TestPasswordHash_DoesNotReachTheOperator(t *testing.T) {
	t.Parallel()
	hash := reflect.TypeFor[ag.PasswordHash]()
	seen := map[reflect.Type]bool{}

	var walk func(reflect.Type) bool
	walk = func(x reflect.Type) bool {
		if x == hash || seen[x] {
			return x == hash
		}

		seen[x] = true
		switch x.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			return walk(x.Elem())
		case reflect.Struct:
			for i := range x.NumField() {
				if walk(x.Field(i).Type) {
					t.Logf("%s.%s", x, x.Field(i).Name)
					return true
				}
			}
		default:
		}

		return false
	}
	if !walk(reflect.TypeFor[ag.Login]()) {
		t.Fatal("a login has no hash: this test finds nothing")
	}

	clear(seen)

	for _, x := range []reflect.Type{
		reflect.TypeFor[ag.ManagerStatus](),
		reflect.TypeFor[ag.TaskAnswer](),
		reflect.TypeFor[ag.DatabaseRecord](),
	} {
		if walk(x) {
			t.Errorf("%s may hold a hash", x)
		}
	}
}

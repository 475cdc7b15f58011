package loginimport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func login(name, sid string, hash ...byte) ag.Login {
	return ag.Login{Name: name, SID: sid, Kind: ag.LoginSQL, Hash: hash, Database: "master"}
}

func TestPlan_HasAResultOrASentence(t *testing.T) {
	t.Parallel()
	strong := login("strong", "0A", 2, 0)
	moved := login("moved", "0B", 2, 0)
	windows := login(`DOM\ann`, "0C")
	strong.Roles = []string{"sysadmin"}
	strong.Database = "missing"
	strong.Permissions = []ag.ServerPermission{
		{State: "GRANT", Name: "CONTROL SERVER"},
		{State: "DENY", Name: "VIEW ANY DATABASE"},
	}
	moved.Database = "SHOP"
	windows.Kind = ag.LoginWindows

	source := Server{Logins: []ag.Login{
		login("watcher", ag.SIDOfMonitoring, 2, 0),
		strong,
		moved,
		windows,
		login("dba", "01", 2, 0),
		login("kubectl_mssql", "02", 2, 0),
		login("hidden", "03"),
		login("new", "04", 3, 0),
		login("old", "05", 1, 0),
		login("taken", "06", 2, 0),
		login("renamed", "07", 2, 0),
		login("changed", "08", 2, 0, 1),
		login("ancient", "09", append([]byte{1, 0}, make([]byte, 44)...)...),
	}}
	target := Server{
		Major:     16,
		Databases: []string{"master", "shop"},
		Logins: []ag.Login{
			login("TAKEN", "FF", 2, 0),
			login("other", "07", 2, 0),
			login("changed", "08", 2, 0, 2),
			login("moved", "0B", 2, 0),
		},
	}
	for name, want := range map[string]string{
		"absent":        "refuse [is not a login",
		"dba":           "refuse [is the administrator",
		"kubectl_mssql": "refuse [has a name",
		`dom\ann`:       "refuse [is a Windows",
		"hidden":        "CONTROL SERVER",
		"new":           "refuse [has a password hash of SQL Server 2025",
		"ancient":       "SQL Server 2000",
		"old":           "create [has a weak",
		"taken":         "refuse [exists on the target with another SID",
		"renamed":       "refuse [has the same SID as login other",
		"changed":       "keep [keeps its password",
		"watcher":       "refuse [is the monitoring login",
		"moved":         "change []",
		"strong": "create [does not get its rights on the server: role sysadmin, " +
			"GRANT CONTROL SERVER starts in master",
	} {
		steps := Plan(source, target, []string{name}, false)
		if got := fmt.Sprint(steps[0].Action, " ", steps[0].Notes); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}

	steps := Plan(source, target, []string{"strong", "changed", "STRONG"}, true)
	if len(steps) != 2 {
		t.Fatalf("got %d steps, want 2", len(steps))
	}

	create := steps[0].Statement().Text()
	for _, right := range []string{"sysadmin", "CONTROL"} {
		if strings.Contains(create, right) {
			t.Errorf("the login gets %s: %s", right, create)
		}
	}

	if !strings.Contains(create, "DENY VIEW ANY") {
		t.Errorf("the login loses its denial: %s", create)
	}

	if text := steps[1].Statement().Text(); !strings.Contains(text, "0x020001 HASHED") {
		t.Errorf("--overwrite sends %s", text)
	}
}

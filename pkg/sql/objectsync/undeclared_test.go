package objectsync

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestUndeclared_NamesWhatIsOnThePrimaryOnly(t *testing.T) {
	t.Parallel()
	p := ag.Policy{Databases: []string{"Orders"}, IgnoredDatabases: []string{"scratch", "TMP_*"}}

	primary := &ag.Replica{}
	for _, name := range []string{"Orders", "orders", "Scratch", "scratch2", "tmp_1", "tm", "crm"} {
		primary.Local.UserDatabases = append(primary.Local.UserDatabases, ag.UserDatabase{Name: name})
	}

	primary.Local.UserDatabases = append(primary.Local.UserDatabases, ag.UserDatabase{Name: "billing", InGroup: true})
	var got []string
	for _, d := range UndeclaredOutsideGroup(p, primary) {
		got = append(got, d.Name)
	}

	if want := []string{"orders", "scratch2", "tm", "crm"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJoinsUndeclared_WaitsUntilItsInstallerIsDone(t *testing.T) {
	t.Parallel()

	settled := ag.UserDatabase{State: ag.DatabaseOnline, MultiUser: true, FullRecovery: true, AgeMinutes: 10}
	join := ag.Policy{JoinUndeclared: true}
	if !JoinsUndeclared(join, settled, time.Time{}) || JoinsUndeclared(ag.Policy{}, settled, time.Time{}) {
		t.Error("a settled database joins exactly when the group says so")
	}

	for name, change := range map[string]func(*ag.UserDatabase){
		"restoring":   func(d *ag.UserDatabase) { d.State = ag.DatabaseRestoring },
		"single user": func(d *ag.UserDatabase) { d.MultiUser = false },
		"simple":      func(d *ag.UserDatabase) { d.FullRecovery = false },
		"young":       func(d *ag.UserDatabase) { d.AgeMinutes = 9 },
	} {
		d := settled
		change(&d)

		if JoinsUndeclared(join, d, time.Time{}) {
			t.Errorf("%s: it joins", name)
		}
	}
}

func TestLeaveToObjects_AnObjectRulesOverTheShortForm(t *testing.T) {
	t.Parallel()

	p := WithDatabaseObjects(ag.Policy{
		Databases:      []string{"Orders", "billing"},
		JoinUndeclared: true,
	}, []string{"orders", "crm"})
	if !slices.Equal(p.Databases, []string{"billing"}) {
		t.Errorf("the short form still has %q", p.Databases)
	}

	settled := ag.UserDatabase{State: ag.DatabaseOnline, MultiUser: true, FullRecovery: true, AgeMinutes: 10}
	for name, joins := range map[string]bool{"Crm": false, "web": true} {
		settled.Name = name
		if got := JoinsUndeclared(p, settled, time.Time{}); got != joins {
			t.Errorf("%s joins by itself: %t", name, got)
		}
	}

	primary := &ag.Replica{Local: ag.Local{UserDatabases: []ag.UserDatabase{
		{Name: "orders", InGroup: true}, {Name: "Billing", InGroup: true}, {Name: "old", InGroup: true}, {Name: "web"},
	}}}
	if got := UndeclaredInGroup(p, primary); got != nil {
		t.Errorf("what joins by itself is not declared either: %q", got)
	}

	p.JoinUndeclared = false
	if got := UndeclaredInGroup(p, primary); !slices.Equal(got, []string{"old"}) {
		t.Errorf("not declared: %q", got)
	}
}

func TestUnsavedLogs_AreNamedOnceTheyFillMuchOfTheVolume(t *testing.T) {
	t.Parallel()

	got := UnsavedLogs([]string{"small", "large", "huge"}, []int64{9 << 30, 27 << 30, 500 << 30}, 100<<30)
	if want := []ag.UnsavedLog{
		{Database: "large", Percent: 20},
		{Database: "huge", Percent: 100},
	}; !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestJoinsUndeclared_LeavesOutWhatIsOlderThanTheDefault(t *testing.T) {
	t.Parallel()

	upgrade := time.Unix(1e9, 0)
	policy := ag.Policy{JoinUndeclared: true, JoinCreatedAfter: upgrade}

	// The age of a database from just before the upgrade can be rounded down to 59.
	for age, joins := range map[int64]bool{10: true, 58: true, 59: false, 9000: false} {
		db := ag.UserDatabase{State: ag.DatabaseOnline, MultiUser: true, FullRecovery: true, AgeMinutes: age}
		if got := JoinsUndeclared(policy, db, upgrade.Add(time.Hour)); got != joins {
			t.Errorf("an hour after the upgrade, a database of %d minutes joins: %t", age, got)
		}
	}
}

package objectsync

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func seen(name, family string, grouped bool, s ag.DatabaseSettings) ag.SeenDatabase {
	return ag.SeenDatabase{Name: name, Family: family, Grouped: grouped, DatabaseSettings: s}
}

var (
	ofAnn = ag.DatabaseSettings{Owner: "aa", Trustworthy: true}
	ofSA  = ag.DatabaseSettings{Owner: "01"}
)

func TestRecord_KnowsWhatWasInTheGroup(t *testing.T) {
	t.Parallel()

	r, restore := RecordSeenDatabases(ag.DatabaseRecord{AGUID: "u", Complete: true}, 5,
		[]ag.SeenDatabase{
			seen("Orders", "f1", true, ofAnn),
			seen("scratch", "f2", false, ofSA),
			seen("young", "f3", true, ofSA),
		}, []string{"YOUNG"})
	if len(restore) > 0 || len(r.Databases) != 1 {
		t.Fatalf("got %+v, restore %+v", r, restore)
	}

	for _, x := range []struct {
		name, family string
		known        bool
	}{
		{name: "orders", family: "", known: true},
		{name: "orders", family: "f1", known: true},
		{name: "orders", family: "other", known: false},
		{name: "scratch", family: "f2", known: false},
		{name: "young", family: "", known: false},
	} {
		if f := Lookup(r, x.name, x.family); f.Known != x.known || f.Joined != x.known || !f.Complete {
			t.Errorf("%s %s: %+v", x.name, x.family, f)
		}
	}

	if got := RemovedFromGroup(r, []ag.SeenDatabase{
		seen("Orders", "f1", false, ofAnn),
		seen("scratch", "f2", false, ofSA),
	}); !cmp.Equal(got, []string{"Orders"}) {
		t.Errorf("removed: %q", got)
	}

	if f := Lookup(r, "orders", "other"); !f.Replaces {
		t.Errorf("another one in its place: %+v", f)
	}

	if f := Lookup(RecordTemporaryRemoval(r, "ORDERS", "f1"), "orders", ""); !f.Known || f.Joined {
		t.Errorf("what the operator itself has taken out may not join again: %+v", f)
	}

	// a person has dropped the first one, and asked for another
	again := RecordDatabase(r, ag.RecordedDatabase{Name: "orders", Family: "f4"})
	if f := Lookup(RecordDeletion(again, "orders", "f4", time.Unix(1, 0)), "orders", ""); f.Known {
		t.Errorf("the name is not free once the operator has deleted the last one: %+v", f)
	}

	if f := Lookup(RecordDeletion(r, "orders", "f1", time.Unix(1, 0)), "orders", ""); f.Known {
		t.Errorf("what the operator itself has deleted may be created again: %+v", f)
	}
}

func TestLook_TheNewPrimaryGetsTheSettingsOfTheLastOne(t *testing.T) {
	t.Parallel()

	r, _ := RecordSeenDatabases(ag.DatabaseRecord{AGUID: "u"}, 5, []ag.SeenDatabase{
		seen("orders", "f1", true, ofAnn),
	}, nil)
	r, restore := RecordSeenDatabases(r, 6, []ag.SeenDatabase{seen("orders", "f1", true, ofSA)}, nil)
	if len(restore) != 1 || restore[0].Was != ofAnn || r.Databases[0].DatabaseSettings != ofAnn {
		t.Fatalf("restore %+v, record %+v", restore, r)
	}

	r, restore = RecordSeenDatabases(r, 6, []ag.SeenDatabase{seen("orders", "f1", true, ofAnn)}, nil)
	if len(restore) > 0 || r.Databases[0].Epoch != 6 {
		t.Fatalf("they are in force: %+v, %+v", restore, r)
	}

	r, restore = RecordSeenDatabases(r, 6, []ag.SeenDatabase{seen("orders", "f1", true, ofSA)}, nil)
	if len(restore) > 0 || r.Databases[0].DatabaseSettings != ofSA {
		t.Errorf("what a person changes later stays: %+v, %+v", restore, r)
	}

	// A task has entered it, and nobody has read its settings yet.
	r = RecordDatabase(ag.DatabaseRecord{AGUID: "u"}, ag.RecordedDatabase{Name: "new", Family: "f2", Joined: true})

	_, restore = RecordSeenDatabases(r, 6, []ag.SeenDatabase{seen("new", "f2", true, ofAnn)}, nil)
	if len(restore) > 0 {
		t.Errorf("settings that nobody has read are restored: %+v", restore)
	}
}

// A copy for tests is restored from a backup of the database, joins the group too, and has another owner.
func TestRecord_ACopyUnderAnotherNameIsADatabaseOfItsOwn(t *testing.T) {
	t.Parallel()
	both := func(orders, copied ag.DatabaseSettings) []ag.SeenDatabase {
		return []ag.SeenDatabase{seen("orders", "f1", true, orders), seen("orders_test", "f1", true, copied)}
	}

	r, _ := RecordSeenDatabases(ag.DatabaseRecord{AGUID: "u", Complete: true}, 5, both(ofSA, ofAnn), nil)

	_, restore := RecordSeenDatabases(r, 6, both(ofAnn, ofSA), nil)
	if len(restore) != 2 {
		t.Fatalf("the new primary restores the settings of %+v, want two databases", restore)
	}

	if restore[0].Name != "orders" {
		t.Errorf("the first database is %s, want orders", restore[0].Name)
	}

	if restore[0].Was != ofSA {
		t.Errorf("the original gets the settings %+v, want %+v", restore[0].Was, ofSA)
	}

	if restore[1].Was != ofAnn {
		t.Errorf("the copy gets the settings %+v, want %+v", restore[1].Was, ofAnn)
	}

	if merged := Merge(ag.DatabaseRecord{AGUID: "u"}, r); !cmp.Equal(merged.Databases, r.Databases) {
		t.Errorf("merged: %+v", merged)
	}

	gone := RecordDeletion(RecordTemporaryRemoval(r, "Orders_Test", "f1"), "Orders_Test", "f1", time.Unix(1, 0))
	if !Lookup(gone, "orders", "f1").Joined || Lookup(gone, "orders_test", "f1").Known {
		t.Errorf("after the end of the copy: %+v", gone)
	}

	// A person takes orders out of the group, renames it and adds it again: no empty orders takes the old name.
	renamed, _ := RecordSeenDatabases(r, 5, []ag.SeenDatabase{seen("sales", "f1", true, ofSA)}, nil)
	if f := Lookup(renamed, "orders", ""); PlanDeclaredDatabase(Declaration{}, f) != StepDropped ||
		!Lookup(renamed, "sales", "f1").Joined {
		t.Errorf("after the new name: %+v", renamed)
	}
}

func TestFollowAndMerge(t *testing.T) {
	t.Parallel()
	old := ag.RecordedDatabase{Name: "a", Family: "f1", Joined: true, Epoch: 4, DatabaseSettings: ofSA}
	newer := old
	newer.Epoch = 5
	newer.DatabaseSettings = ofAnn
	other := ag.RecordedDatabase{Name: "b", Family: "f2", Joined: true, Epoch: 4}

	own := ag.DatabaseRecord{AGUID: "u", Epoch: 4, Databases: []ag.RecordedDatabase{old, other}}
	primary := ag.DatabaseRecord{AGUID: "u", Epoch: 5, Complete: true, Databases: []ag.RecordedDatabase{newer}}
	for _, x := range []struct {
		name      string
		got, want ag.DatabaseRecord
	}{
		{name: "a complete one is taken over", got: AdoptPrimaryRecord(own, primary), want: primary},
		{
			name: "of another resource",
			got:  AdoptPrimaryRecord(own, ag.DatabaseRecord{AGUID: "v", Epoch: 9, Complete: true}),
			want: own,
		},
		{name: "of an earlier primary", got: AdoptPrimaryRecord(primary, own), want: primary},
		{
			name: "one that is not complete adds",
			got:  AdoptPrimaryRecord(own, ag.DatabaseRecord{AGUID: "u", Epoch: 5, Databases: primary.Databases}),
			want: ag.DatabaseRecord{AGUID: "u", Epoch: 4, Databases: []ag.RecordedDatabase{newer, other}},
		},
		{
			name: "merged",
			got:  Merge(primary, own),
			want: ag.DatabaseRecord{
				AGUID:     "u",
				Epoch:     5,
				Complete:  true,
				Databases: []ag.RecordedDatabase{newer, other},
			},
		},
	} {
		if diff := cmp.Diff(x.want, x.got); diff != "" {
			t.Errorf("%s: %s", x.name, diff)
		}
	}
}

func TestRecord_ForgetsOnlyDatabasesThatAreGone(t *testing.T) {
	t.Parallel()

	seen := make([]ag.SeenDatabase, maxGoneDatabases+3)
	for i := range seen {
		seen[i] = ag.SeenDatabase{Name: fmt.Sprint(i), Family: fmt.Sprint(i), Grouped: true}
	}

	all, _ := RecordSeenDatabases(ag.DatabaseRecord{}, 1, seen, nil)
	if len(all.Databases) != len(seen) {
		t.Fatalf("%d of %d live databases are recorded", len(all.Databases), len(seen))
	}

	dropped, _ := RecordSeenDatabases(all, 1, []ag.SeenDatabase{{Name: "0"}}, nil) // it is offline, and shows no family
	for i := 1; i < len(seen); i++ {
		all.Databases[i].Deleted = true
	}

	for _, r := range []ag.DatabaseRecord{dropped, all} {
		r = RecordDatabase(r, ag.RecordedDatabase{Name: "new"})
		if len(r.Databases) != maxGoneDatabases+2 || r.Databases[0].Name != "0" || r.Databases[1].Name != "3" {
			t.Errorf("%d databases, the first are %v", len(r.Databases), r.Databases[:2])
		}
	}
}

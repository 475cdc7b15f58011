package ag

import (
	"slices"
	"testing"
)

func TestOnlyWantedDatabasesWithOwnCommitsBlockASwitchover(t *testing.T) {
	t.Parallel()

	primary := &Replica{}
	primary.Manager.Restores = Restores{InspectionCopies: []string{"yesterday"}, Running: []string{"replaced"}}
	primary.Local.UserDatabases = []UserDatabase{
		{Name: "joined", State: DatabaseOnline, InGroup: true},
		{Name: "crm", State: DatabaseOnline},
		{Name: "TMP_1", State: DatabaseOnline},
		{Name: "yesterday", State: DatabaseOnline},
		{Name: "leftover", State: DatabaseRestoring},
		{Name: "replaced", State: DatabaseOnline},
	}

	got := Policy{IgnoredDatabases: []string{"tmp_*"}}.DatabasesBlockingSwitchover(primary)
	if want := []string{"crm", "replaced"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

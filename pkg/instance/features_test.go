//go:build linux && !race

package instance

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// feature is a row of the table of features. It must work with each row above it.
type feature struct {
	name string
	// turnOn does what a user and the operator do. check proves the effect, and is called again after a failover.
	turnOn, check func(*featureStory)
	// atCreation is true if only a new group can get the feature.
	atCreation bool

	worksWith []string
}

var features = []feature{
	{
		name:       "contained",
		turnOn:     (*featureStory).askForContained,
		check:      (*featureStory).checkContained,
		atCreation: true,
	},
	{
		name:      "TDE",
		turnOn:    (*featureStory).encryptDatabases,
		check:     (*featureStory).checkTDE,
		worksWith: []string{"contained"},
	},
	{
		name:      "encrypted backups",
		turnOn:    (*featureStory).encryptBackups,
		check:     (*featureStory).checkEncryptedBackups,
		worksWith: []string{"contained", "TDE"},
	},
	{
		name:      "master key",
		turnOn:    (*featureStory).declareMasterKey,
		check:     (*featureStory).checkMasterKey,
		worksWith: []string{"contained", "TDE", "encrypted backups"},
	},
	{
		name:      "standby",
		turnOn:    (*featureStory).startStandby,
		check:     (*featureStory).checkStandby,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key"},
	},
	{
		name:      "import",
		turnOn:    (*featureStory).importDatabase,
		check:     (*featureStory).checkImport,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key", "standby"},
	},
	{
		name:      "replace",
		turnOn:    (*featureStory).replaceDatabase,
		check:     (*featureStory).checkReplace,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key", "standby", "import"},
	},
	{
		name:      "rebuild",
		turnOn:    (*featureStory).rebuildFromStore,
		check:     (*featureStory).checkRebuild,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key", "standby", "import", "replace"},
	},
	{
		name:   "Active Directory",
		turnOn: (*featureStory).addWindowsLogin,
		check:  (*featureStory).checkWindowsLogin,
		worksWith: []string{
			"contained", "TDE", "encrypted backups", "master key", "standby", "import", "replace", "rebuild",
		},
	},
}

func TestFeatures_EachPairIsListed(t *testing.T) {
	t.Parallel()

	for i, f := range features {
		for _, above := range features[:i] {
			if !slices.Contains(f.worksWith, above.name) {
				t.Errorf("%s must work with %s", f.name, above.name)
			}
		}
	}
}

// Each pair is turned on in both orders, in a group of two whose instance managers do the work.
func TestSlow_EachPairOfFeaturesWorks(t *testing.T) {
	long.OnlySlow(t, "it starts two groups for each pair")
	t.Parallel()

	for i, f := range features {
		for _, above := range features[:i] {
			t.Run(above.name+"+"+f.name, func(t *testing.T) {
				t.Parallel()
				tryPair(t, above, f)
			})
		}
	}
}

func tryPair(t *testing.T, above, below feature) {
	for _, order := range [][2]feature{{above, below}, {below, above}} {
		first := order[0]

		second := order[1]
		if second.atCreation {
			continue
		}

		t.Run(first.name+" first", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { beginStory(t, first).proveTogether(first, second) })
		})
	}
}

func TestSlow_AllFeaturesWorkTogether(t *testing.T) {
	long.OnlySlow(t, "it starts two groups")
	t.Parallel()

	synctest.Test(t, func(t *testing.T) { beginStory(t, features[0]).proveTogether(features...) })
}

// proveTogether adds the other features to the first. All must hold before and after a failover, and the backups
// must still have every row.
func (s *featureStory) proveTogether(all ...feature) {
	for _, f := range all[1:] {
		s.turnOn(f)
	}

	// The check of a standby moves the story to it, so the second round is wholly in the group that has taken over.
	checkAll := func() {
		for _, f := range all {
			f.check(s)
		}

		s.checkRows(s.primary, s.database)
	}

	checkAll()
	s.failOver()
	checkAll()
	s.checkRestorable()
}

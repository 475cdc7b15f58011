//go:build linux && !race

package instance

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/tests/long"
)

// feature is a row of the table of features. It states the outcome of its pair with each row above it.
type feature struct {
	name string
	// turnOn does what a user and the operator do. check proves the effect, and is called again after a failover.
	turnOn, check func(*featureStory)
	// atCreation is true if only a new group can get the feature.
	atCreation bool

	worksWith []string
	// refusedWith has, by the other feature, a step that asks for the pair's second feature and sees the refusal.
	refusedWith map[string]func(*featureStory)
}

var features = []feature{
	{
		name: "contained", turnOn: (*featureStory).askForContained, check: (*featureStory).checkContained,
		atCreation: true,
	},
	{
		name: "TDE", turnOn: (*featureStory).encryptDatabases, check: (*featureStory).checkTDE,
		worksWith: []string{"contained"},
	},
	{
		name: "encrypted backups", turnOn: (*featureStory).encryptBackups, check: (*featureStory).checkEncryptedBackups,
		worksWith: []string{"contained", "TDE"},
	},
	{
		name: "master key", turnOn: (*featureStory).declareMasterKey, check: (*featureStory).checkMasterKey,
		worksWith: []string{"contained", "TDE", "encrypted backups"},
	},
	{
		name: "standby", turnOn: (*featureStory).startStandby, check: (*featureStory).checkStandby,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key"},
	},
	{
		name: "import", turnOn: (*featureStory).importDatabase, check: (*featureStory).checkImport,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key", "standby"},
	},
	{
		name: "replace", turnOn: (*featureStory).replaceDatabase, check: (*featureStory).checkReplace,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key", "standby", "import"},
	},
	{
		name: "rebuild", turnOn: (*featureStory).rebuildFromStore, check: (*featureStory).checkRebuild,
		worksWith: []string{"contained", "TDE", "encrypted backups", "master key", "standby", "import", "replace"},
	},
	{
		name: "Active Directory", turnOn: (*featureStory).addWindowsLogin, check: (*featureStory).checkWindowsLogin,
		worksWith: []string{
			"contained", "TDE", "encrypted backups", "master key", "standby", "import", "replace", "rebuild",
		},
	},
}

func TestFeatures_EachPairHasOneOutcome(t *testing.T) {
	t.Parallel()

	for i, f := range features {
		for _, above := range features[:i] {
			_, isRefused := f.refusedWith[above.name]
			if slices.Contains(f.worksWith, above.name) == isRefused {
				t.Errorf("%s must either work with %s, or be refused with it", f.name, above.name)
			}
		}
	}
}

// Each pair is turned on in both orders, in a group of two whose instance managers do the work.
func TestCI_EachPairOfFeaturesWorksOrIsRefused(t *testing.T) {
	long.OnlyCI(t, "it starts two groups for each pair")
	t.Parallel()

	var mu sync.Mutex
	outcomes := map[string]int{}
	t.Cleanup(func() {
		t.Logf("%d pairs work, %d are refused, %d fail", outcomes["works"], outcomes["refused"], outcomes["fails"])
	})

	for i, f := range features {
		for _, above := range features[:i] {
			t.Run(above.name+"+"+f.name, func(t *testing.T) {
				t.Parallel()

				outcome := tryPair(t, above, f)

				mu.Lock()
				defer mu.Unlock()
				outcomes[outcome]++
			})
		}
	}
}

func tryPair(t *testing.T, above, below feature) (outcome string) {
	inVirtualTime := func(first feature, rest func(*featureStory)) {
		t.Run(first.name+" first", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { rest(beginStory(t, first)) })
		})
	}

	if seeRefusal := below.refusedWith[above.name]; seeRefusal != nil {
		outcome = "refused"
		inVirtualTime(above, seeRefusal)
	} else {
		outcome = "works"
		for _, order := range [][2]feature{{above, below}, {below, above}} {
			if !order[1].atCreation {
				inVirtualTime(order[0], func(s *featureStory) { s.proveTogether(order[0], order[1]) })
			}
		}
	}

	if t.Failed() {
		return "fails"
	}

	return outcome
}

func TestCI_AllFeaturesWorkTogether(t *testing.T) {
	long.OnlyCI(t, "it starts two groups")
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

package scope

import (
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// copyOf returns a replica on the volume of its namesake in the namespace prod, whose data is of this term.
func copyOf(name, primary string, epoch int64) ag.Replica {
	return ag.Replica{Name: name, Manager: ag.ManagerStatus{
		Nonce:         "run",
		Term:          ag.Term{Primary: primary, Epoch: epoch},
		ForeignVolume: &ag.ForeignVolume{Owner: ag.VolumeOwner{Namespace: "prod", Name: "shop", Replica: name}},
	}}
}

// afterTakeover returns such a replica as the primary of the new group.
func afterTakeover(replica ag.Replica) ag.Replica {
	return ag.Replica{
		Name:  replica.Name,
		Local: ag.Local{Reach: ag.ReachOK, Role: ag.RolePrimary},
		Manager: ag.ManagerStatus{
			Nonce:              "run",
			Term:               ag.Term{Primary: replica.Name, Epoch: 9},
			HasTakenOverVolume: true,
			Takeover:           ag.Takeover{From: replica.Manager.ForeignVolume.Owner, Term: replica.Manager.Term},
		},
	}
}

// adviceFor returns the first problem of the group test/shop.
func adviceFor(t *testing.T, named string, isInitialized bool, replicas ...ag.Replica) Problem {
	t.Helper()

	problems := foreignVolumes{
		namespace: "test", name: "shop", isGroup: true, isInitialized: isInitialized, replicas: replicas, named: named,
		volumes: []v1alpha1.Volume{{Kind: v1alpha1.VolumeData}, {Kind: v1alpha1.VolumeLog}},
	}.problems()
	if len(problems) == 0 || len(problems[0].Steps) == 0 {
		t.Fatalf("there is no advice: %+v", problems)
	}

	return problems[0]
}

func TestForeignVolumes_EachStateHasItsWayOn(t *testing.T) {
	t.Parallel()

	takenOver := func(role ag.Role) ag.Replica {
		return ag.Replica{
			Name:    "shop-1",
			Local:   ag.Local{Reach: ag.ReachOK, Role: role},
			Manager: ag.ManagerStatus{Nonce: "run", HasTakenOverVolume: true},
		}
	}

	stale, current := copyOf("shop-0", "shop-0", 1), copyOf("shop-1", "shop-1", 2)
	silent := ag.Replica{Name: "shop-1"}
	nominated := stale
	nominated.Manager.NominatedIn = 3

	for name, c := range map[string]struct {
		replicas      []ag.Replica
		isInitialized bool
		// command is a part of the first step's command, or "" if there is no problem.
		command   string
		losesData bool
	}{
		"the newest term names the volume": {[]ag.Replica{stale, current}, false, "volume=prod/shop-1 ", false},
		"a silent replica may know better": {[]ag.Replica{stale, silent}, false, "volume=prod/REPLICA ", true},
		"copied during a promotion":        {[]ag.Replica{nominated, current}, false, "volume=prod/REPLICA ", true},
		"only a secondary was copied": {
			[]ag.Replica{copyOf("shop-0", "shop-1", 2)}, false, "volume=prod/shop-0 ", true,
		},
		"the others are rebuilt":       {[]ag.Replica{stale, afterTakeover(current)}, true, "reinit", true},
		"a silent primary may exist":   {[]ag.Replica{stale, silent}, true, "status shop -w", false},
		"the status was copied":        {[]ag.Replica{stale, current}, true, "delete sqlag", false},
		"also after the takeover":      {[]ag.Replica{takenOver(ag.RoleNone)}, true, "delete sqlag", false},
		"nothing is left to be solved": {[]ag.Replica{takenOver(ag.RolePrimary)}, true, "", false},
	} {
		problems := foreignVolumes{
			namespace: "test", name: "shop", isGroup: true, isInitialized: c.isInitialized, replicas: c.replicas,
		}.problems()

		if c.command == "" && len(problems) == 0 {
			continue
		}

		if len(problems) != 1 || c.command == "" {
			t.Errorf("%s: %+v", name, problems)
			continue
		}

		step := problems[0].Steps[0]
		if !strings.Contains(step.Command, c.command) || step.LosesData() != c.losesData {
			t.Errorf("%s: %+v", name, step)
		}
	}
}

func TestForeignVolumes_ABetterVolumeIsNotAdvisedAway(t *testing.T) {
	t.Parallel()

	const startAgain = "kubectl delete sqlag shop -n test && kubectl delete pvc data-shop-1 log-shop-1"

	primary, secondary := copyOf("shop-0", "shop-0", 2), afterTakeover(copyOf("shop-1", "shop-0", 2))
	nominated, witness := copyOf("shop-0", "shop-1", 2), copyOf("shop-0", "shop-2", 2)
	nominated.Manager.NominatedIn = 3
	witness.Mode = ag.ModeConfigurationOnly
	rebuilt := ag.Replica{Name: "shop-2", Manager: ag.ManagerStatus{Nonce: "run"}}

	for name, c := range map[string]struct {
		named    string
		replicas []ag.Replica
		// says is a part of the message, and command the beginning of the first step's command.
		says, command string
	}{
		"a secondary was taken over": {
			"prod/shop-1", []ag.Replica{primary, secondary}, "the last primary was prod/shop-0", startAgain + " -n",
		},
		"an earlier primary was": {
			"", []ag.Replica{primary, afterTakeover(copyOf("shop-1", "shop-1", 1))}, "was prod/shop-0", startAgain,
		},
		"the last primary's comes first": {
			"", []ag.Replica{copyOf("shop-2", "shop-0", 2), secondary, primary}, "belongs to prod/shop-0", startAgain,
		},
		"a rebuilt replica has the wrong data too": {
			"", []ag.Replica{primary, secondary, rebuilt}, "", startAgain + " data-shop-2 log-shop-2 -n",
		},
		"a promotion had begun": {
			"", []ag.Replica{nominated, afterTakeover(copyOf("shop-1", "shop-1", 2))}, "may have commits", startAgain,
		},
		"the annotation was corrected": {
			"prod/shop-0",
			[]ag.Replica{copyOf("shop-0", "", 0), afterTakeover(copyOf("shop-1", "", 0))},
			"only one volume is taken over", startAgain,
		},
		"the last primary's was taken over": {
			"prod/shop-1",
			[]ag.Replica{copyOf("shop-0", "shop-1", 2), afterTakeover(copyOf("shop-1", "shop-1", 2))},
			"", "kubectl mssql reinit shop shop-0",
		},
		"a witness has no data": {
			"", []ag.Replica{witness, afterTakeover(copyOf("shop-1", "shop-2", 2))}, "", "kubectl mssql reinit",
		},
	} {
		got := adviceFor(t, c.named, true, c.replicas...)
		if !strings.Contains(got.Sentence, c.says) || !strings.HasPrefix(got.Steps[0].Command, c.command) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestForeignVolumes_APersonChoosesBetweenTwoThatWereTakenOver(t *testing.T) {
	t.Parallel()

	got := adviceFor(t, "prod/shop-1", false,
		afterTakeover(copyOf("shop-0", "shop-1", 2)), afterTakeover(copyOf("shop-1", "shop-1", 2)))

	if len(got.Steps) != 2 || !strings.HasSuffix(got.Steps[1].Command, "pvc data-shop-0 log-shop-0 -n test") {
		t.Errorf("%+v", got)
	}
}

func TestForeignVolumes_WarnOfASecondOneThatHasJoinedTheGroup(t *testing.T) {
	t.Parallel()

	primary, late := afterTakeover(copyOf("shop-1", "shop-0", 2)), afterTakeover(copyOf("shop-0", "shop-0", 2))
	primary.Local.UserDatabases = []ag.UserDatabase{{Name: "orders", InGroup: true}}
	late.Local.Role = ag.RoleSecondary
	late.Local.UserDatabases = []ag.UserDatabase{{Name: "orders", State: ag.DatabaseOnline}}

	if got := adviceFor(t, "", true, late, primary); got.Replica() != "shop-0" || got.Steps[0].LosesData() {
		t.Errorf("%+v", got)
	}

	late.Local.UserDatabases[0].Name = "orders_old"

	if got := (foreignVolumes{isInitialized: true, replicas: []ag.Replica{late, primary}}).problems(); len(got) > 0 {
		t.Errorf("after the database was set aside: %+v", got)
	}
}

func TestForeignVolumes_TheAnnotationGetsAnAnswer(t *testing.T) {
	t.Parallel()

	held := []ag.Replica{copyOf("shop-0", "shop-1", 2), copyOf("shop-1", "shop-1", 2)}
	restarting := []ag.Replica{held[0], {Name: "shop-1"}}
	fenced, witness := slices.Clone(held), slices.Clone(held)
	fenced[1].Fenced = true
	witness[0].Mode = ag.ModeConfigurationOnly

	const expected = ", expected one of prod/shop-0, prod/shop-1"

	for name, c := range map[string]struct {
		named         string
		replicas      []ag.Replica
		says, command string
	}{
		"it is not read yet":     {"prod/shop-1", held, "shop-1 is about to take over", "status shop -w"},
		"the container restarts": {"prod/shop-1", restarting, "shop-1 does not respond", "status shop -w"},
		"no namespace":           {"shop-1", held, `is "shop-1"` + expected, "volume=prod/shop-1 "},
		"no replica":             {"true", held, `is "true"` + expected, "volume=prod/shop-1 "},
		"no such replica":        {"prod/shop-7", held, `is "prod/shop-7"` + expected, "volume=prod/shop-1 "},
		"the placeholder":        {"prod/REPLICA", restarting, `is "prod/REPLICA", expected`, "volume=prod/REPLICA "},
		"a fenced replica":       {"prod/shop-1", fenced, "shop-1 is fenced", "fence off"},
		"a witness":              {"prod/shop-0", witness, "expected one of prod/shop-1", "volume=prod/shop-1 "},
	} {
		got := adviceFor(t, c.named, false, c.replicas...)
		if !strings.Contains(got.Sentence, c.says) || !strings.Contains(got.Steps[0].Command, c.command) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

package scope

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestForeignVolumes_EachStateHasItsWayOn(t *testing.T) {
	t.Parallel()

	copyOf := func(name, primary string, epoch int64) ag.Replica {
		return ag.Replica{Name: name, Manager: ag.ManagerStatus{
			Nonce:         "run",
			Term:          ag.Term{Primary: primary, Epoch: epoch},
			ForeignVolume: &ag.ForeignVolume{Owner: ag.VolumeOwner{Namespace: "prod", Name: "shop", Replica: name}},
		}}
	}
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
		"the others are rebuilt":       {[]ag.Replica{stale, takenOver(ag.RolePrimary)}, true, "reinit", true},
		"a silent primary may exist":   {[]ag.Replica{stale, silent}, true, "reinit", true},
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

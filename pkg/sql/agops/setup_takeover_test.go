package agops

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestGroupIsCreatedOnTheVolumeThatWasTakenOver(t *testing.T) {
	t.Parallel()

	empty := func(name string) ag.Replica {
		return ag.Replica{
			Name:    name,
			Mode:    ag.ModeSynchronous,
			Pod:     ag.Pod{Exists: true, UID: "pod-" + name},
			Manager: ag.ManagerStatus{Reach: ag.ReachOK, Nonce: "run", PodUID: "pod-" + name},
			Local: ag.Local{
				Reach: ag.ReachOK, Role: ag.RoleNone, ServerName: name, HADR: true, Endpoint: ag.EndpointStarted,
			},
		}
	}
	takenOver := empty("ag1-1")
	takenOver.Manager.HasTakenOverVolume = true
	foreign := ag.Replica{Name: "ag1-0", Manager: ag.ManagerStatus{ForeignVolume: &ag.ForeignVolume{}}}
	second := empty("ag1-0")
	second.Manager.HasTakenOverVolume = true
	busy := ag.Replica{Name: "ag1-0"}
	busy.Manager.ForeignVolume = &ag.ForeignVolume{IsBeingTakenOver: true}

	for name, c := range map[string]struct {
		replicas []ag.Replica
		want     string
	}{
		"beside an empty volume":      {[]ag.Replica{empty("ag1-0"), takenOver}, "grant the lease to ag1-1"},
		"beside a foreign volume":     {[]ag.Replica{foreign, takenOver}, "grant the lease to ag1-1"},
		"not beside a silent replica": {[]ag.Replica{{Name: "ag1-0"}, takenOver}, ""},
		"not during another takeover": {[]ag.Replica{busy, takenOver}, ""},
		"not after another takeover":  {[]ag.Replica{second, takenOver}, ""},
		"not on an empty volume":      {[]ag.Replica{foreign, empty("ag1-1")}, ""},
	} {
		snapshot := ag.Snapshot{Replicas: c.replicas}

		plan := new(Setup).Plan(ag.Policy{GroupName: "ag1"}, ag.Memory{}, snapshot, ag.Authority{}, nil, time.Now())
		if plan.Report.Step != c.want {
			t.Errorf("%s: the step is %q, want %q", name, plan.Report.Step, c.want)
		}
	}
}

package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestUnsavedTiming_ReachesTheNextControllerThroughTheLease(t *testing.T) {
	t.Parallel()

	longer := ag.RunTiming{PodUID: "p", Nonce: "n", Timing: ag.Timing{WriteLease: time.Minute}}
	v := newView(Input{
		Authority:   ag.Authority{Exists: true, Holder: ag.Run{PodUID: "p", Nonce: "n"}},
		Memory:      ag.Memory{Timings: []ag.RunTiming{longer}},
		StaleStatus: &ag.Memory{},
	})
	d := newDraft(v)
	ruleUnsavedMemory(v, d)

	if len(d.result.Actions) != 1 {
		t.Fatalf("the actions are %v", d.result.Actions)
	}

	swap, _ := d.result.Actions[0].(ag.Swap)
	if got := newView(Input{Authority: swap.Next}).timing; got != longer.Timing {
		t.Errorf("the next controller waits by %+v", got)
	}
}

func TestConsentToALoss_IsOutdatedWhileTheStatusShowsAnEndedOutage(t *testing.T) {
	t.Parallel()

	v := newView(Input{StaleStatus: &ag.Memory{BlockedSince: time.Unix(1, 0)}})
	if v.whyConsentIsOutdated(&ag.Request{}, &ag.Replica{Name: "db-0"}) == "" {
		t.Error("the consent still counts")
	}
}

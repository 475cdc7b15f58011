package chain_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestQuiet_ProvesOnlyMomentsAfterALogThatIsThere(t *testing.T) {
	full := set("f1", 0, 1, 1)
	log := set("l1", 5, 1, 2)
	behind := set("l3", 30, 3, 4, func(s *chain.Set) {
		s.Quiet = chain.Quiet{LSN: lsn(2), Fork: "a", Until: minute(20)}
	})

	whole := chain.Archive{Sets: []chain.Set{full, log, behind}}
	if r, err := chain.Plan(whole, "orders", minute(20), nil); err != nil ||
		len(r.Steps) != 2 ||
		!r.Until.Equal(minute(20)) {
		t.Errorf("%+v, %v", r, err)
	}

	for name, a := range map[string]chain.Archive{
		"the log is gone":           {Sets: []chain.Set{full, behind}},
		"another primary had begun": {Sets: whole.Sets, Terms: []chain.Term{{Epoch: 2, Since: minute(10)}}},
	} {
		if _, err := chain.Plan(a, "orders", minute(20), nil); err == nil {
			t.Errorf("%s, and there is a plan", name)
		}
	}

	// A standby starts again if the latest moment lies after its position.
	latest, err := chain.Plan(whole, "orders", time.Time{}, nil)
	if next := chain.Next(whole, chain.Position{Last: log}, nil); err != nil ||
		next.Head.ID != log.ID ||
		!latest.Until.Equal(log.End) {
		t.Errorf("%+v, %+v, %v", next, latest, err)
	}
}

func TestPlan_StopsInTheLogAfterAnEmptyOneThatSawTheClockGoBack(t *testing.T) {
	sets := []chain.Set{
		set("f1", 0, 1, 1, berlin),
		set("l1", 59, 1, 2, berlin),
		set("l3", 65, 2, 3, berlin),
		set("l2", 61, 2, 2, berlin),
	}
	if _, err := chain.Plan(chain.Archive{Sets: sets}, "orders", minute(63), nil); err != nil {
		t.Error(err)
	}

	if _, err := chain.Plan(chain.Archive{Sets: sets[:3]}, "orders", minute(63), nil); err == nil {
		t.Error("there is a plan without the empty log")
	}
}

func TestPlan_StopsAfterAFullBackupDuringWhichTheClockWentBack(t *testing.T) {
	full := set("f1", 58, 1, 3, berlin)

	full.Finish = minute(62)
	sets := []chain.Set{full, set("l2", 65, 2, 4, berlin), set("l1", 61, 1, 2, berlin)}
	if _, err := chain.Plan(chain.Archive{Sets: sets}, "orders", minute(63), nil); err != nil {
		t.Error(err)
	}

	if _, err := chain.Plan(chain.Archive{Sets: sets[:2]}, "orders", minute(63), nil); err == nil {
		t.Error("there is a plan without the log that saw the change")
	}
}

func TestKeep_SparesTheLogThatSawTheClockGoBack(t *testing.T) {
	for zone, want := range map[string]bool{"Europe/Berlin": true, "UTC": false} {
		in := func(s *chain.Set) { s.Zone = zone }

		sets := []chain.Set{
			set("f1", 0, 1, 1, in),
			set("l1", 59, 1, 2, in),
			set("l2", 61, 2, 2, in),
			set("l3", 65, 2, 3, in),
		}
		if got := chain.Keep(chain.Archive{Sets: sets}, nil, minute(63)); got.IDs["l2"] != want {
			t.Errorf("%s: kept %v", zone, got.IDs)
		}
	}
}

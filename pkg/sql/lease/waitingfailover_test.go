package lease

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestMustCheckFailover_OnlyWhenTheAuthorityOfAPossibleTargetEnds(t *testing.T) {
	const s = time.Second

	atRest := State{
		Timing:    ag.Timing{ProofValidity: 5 * s, StatementTimeout: 2 * s, WriteLease: 15 * s},
		Persisted: Persisted{Epoch: 1},
	}
	target := atRest.notePromotion(ag.Authority{Operation: &ag.Operation{Phase: ag.PhasePromoting}}, 100*s)
	sealed, _ := atRest.TakeSeal(Seal{Epoch: 2}, 100*s)
	checked, _ := target.ShouldKillForWaitingFailover(0)

	renewing := target
	renewing.ProvenUntil = 300 * s

	bystander := sealed
	bystander.Persisted.Epoch = 2

	for name, c := range map[string]struct {
		state State
		now   time.Duration
		want  bool
	}{
		"a secondary at rest":                     {state: atRest, now: 200 * s},
		"a target within its authority":           {state: target, now: 119 * s},
		"a target at the end of its authority":    {state: target, now: 120 * s, want: true},
		"a target that still renews the Lease":    {state: renewing, now: 200 * s},
		"a target that has become primary":        {state: target.RecordPromotionComplete(), now: 200 * s},
		"a former target on which nothing waited": {state: checked, now: 200 * s},
		"a replica that has not read the grant":   {state: sealed, now: 120 * s, want: true},
		"a replica that has read another's grant": {state: bystander, now: 200 * s},
	} {
		if got := c.state.MustCheckFailover(Server{Running: true, Role: ag.RoleSecondary}, c.now); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestCheckedFailover_SparesAServerWithAShortStatement(t *testing.T) {
	for age, want := range map[time.Duration]bool{0: false, time.Second: false, ag.LongAlter: true} {
		if _, verdict := (State{}).ShouldKillForWaitingFailover(age); verdict.OK != want {
			t.Errorf("%s: got %+v, want %t", age, verdict, want)
		}
	}
}

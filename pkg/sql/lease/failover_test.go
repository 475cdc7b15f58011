package lease

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestStepDown_EndsOnlyAPromotionThatOutlastsItsAuthority(t *testing.T) {
	const s = time.Second

	proven := State{
		Timing:      ag.Timing{ProofValidity: 5 * s, StatementTimeout: 2 * s, WriteLease: 15 * s},
		Proof:       Proof{Valid: true, Sent: 100 * s},
		ProvenUntil: 122 * s,
	}
	own := proven.RecordRunningFailover(true, 101*s)
	for name, c := range map[string]struct {
		state State
		now   time.Duration
		want  bool
	}{
		"still proven":                     {state: own, now: 119 * s, want: false},
		"no longer proven":                 {state: own, now: 120 * s, want: true},
		"of a grant that is not known yet": {state: proven, now: 200 * s, want: false},
		"after an earlier one has ended":   {state: own.RecordRunningFailover(false, 110*s), now: 200 * s, want: false},
	} {
		if got := c.state.RecordRunningFailover(true, c.now).ShouldTakeOffline(
			Server{Running: true, Role: ag.RoleResolving}, c.now,
		); got.OK != c.want {
			t.Errorf("%s: got %+v, want %t", name, got, c.want)
		}
	}
}

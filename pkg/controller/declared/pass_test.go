package declared

import (
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// All objects are first checked together, when the operator starts.
func TestSpread_ChecksAtRestComeApartAndNeverLate(t *testing.T) {
	t.Parallel()

	inSecond := map[time.Duration]int{}
	for i := range 300 {
		uid := types.UID("uid-" + strconv.Itoa(i))
		again := addJitter(IdleDelay, uid)
		if inSecond[again/time.Second]++; again > IdleDelay ||
			again < IdleDelay*9/10 ||
			inSecond[again/time.Second] > 20 {
			t.Fatalf("%s is checked after %s, with %d others", uid, again, inSecond[again/time.Second])
		}

		if addJitter(UserActionDelay, uid) != UserActionDelay {
			t.Fatal("another delay has changed")
		}
	}
}

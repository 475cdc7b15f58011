//go:build linux

package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The replication traffic of all replicas is dropped, and nothing else. The checker sees to it that "writes OK" ends in time.
func TestAPrimaryThatIsCutOffFromItsSecondariesIsNotCalledWritable(t *testing.T) {
	t.Parallel()
	for _, waits := range []bool{false, true} {
		p := scripted(threeSync, fault{at: settledAt, what: "cut-all-endpoints", length: 100 * time.Second})
		p.readings.UnmetWaits = waits
		r := simulate(t, p, passwords(t), testing.Verbose())
		if r.failed() {
			t.Fatal(r.text())
		}
		slow := slices.Index(r.verdicts.states, ag.WritesSlow)
		if slow < 0 {
			t.Fatalf("verdicts %v", r.verdicts.states)
		}
		for i := slow; i < slow+4; i++ {
			if why := r.verdicts.reasons[i]; !strings.Contains(why, "port 5022") {
				t.Errorf("verdict %s does not name the network: %s", r.verdicts.states[i], why)
			}
		}
	}
}

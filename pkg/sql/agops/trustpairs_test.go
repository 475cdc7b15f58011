package agops

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A node was cut off in the middle of a look: its server had answered, its manager did not any more. To take
// that for another run sent the pass to exchange certificates with it, for as long as a statement may take.
func TestAManagerThatDoesNotAnswerIsNoNewRun(t *testing.T) {
	t.Parallel()

	snap := ag.Snapshot{}
	for _, name := range []string{"ag1-0", "ag1-1", "ag1-2"} {
		snap.Replicas = append(snap.Replicas, ag.Replica{
			Name:    name,
			Manager: ag.ManagerStatus{Nonce: "run of " + name},
			Local: ag.Local{
				Reach:               ag.ReachOK,
				Endpoint:            ag.EndpointStarted,
				EndpointCertificate: certificatePrefix + name,
			},
		})
	}

	known := &trustState{pairs: trustPairs(snap)}
	if len(known.pairs) != 3 {
		t.Fatalf("pairs %v", known.pairs)
	}

	snap.Replicas[0].Manager = ag.ManagerStatus{}
	if !known.hasExchangedAll(trustPairs(snap)) {
		t.Error("certificates would be exchanged again")
	}

	snap.Replicas[0].Manager.Nonce = "another run"
	if known.hasExchangedAll(trustPairs(snap)) {
		t.Error("a new run is not asked")
	}
}

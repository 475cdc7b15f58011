package decide

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The record was lost, commits did not wait for a secondary, and the sequence numbers are equal: then only the
// transaction logs tell which replica was written last. If its failoverMode is Manual, no other one takes its place.
func TestWhatOnlyAManualReplicaHoldsIsNotPassedOver(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		last      string
		lsn       string
		itself    bool
		nominated bool
		want      string
	}{
		"its server says that it was primary last":         {lsn: "9", itself: true, want: "mssql-0"},
		"it was nominated for that, and has left the role": {lsn: "9", nominated: true, want: "mssql-0"},
		"nothing tells who was primary":                    {lsn: "9"},
		"it is not ahead":                                  {lsn: "5", want: "mssql-1"},
		"the record knows that another one was":            {last: "mssql-1", lsn: "9", want: "mssql-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := settledInput(t)
			in.Authority.Holder = ag.Run{}
			in.Authority.LastPrimary = tt.last

			in.Authority.MaybePrimary = nil
			in.Authority.CommitRule.RequiredSecondaries = 0
			if tt.nominated {
				in.Authority.Operation = &ag.Operation{
					Kind:   ag.OperationFailover,
					Phase:  ag.PhaseFencing,
					Target: "mssql-0",
				}
			}

			for i := range in.Policy.Replicas {
				in.Policy.Replicas[i].AutoFailover = in.Policy.Replicas[i].Name != "mssql-0"
			}

			for i := range in.Snapshot.Replicas {
				l := &in.Snapshot.Replicas[i].Local

				l.Role = ag.RoleResolving
				l.PrimaryName = ""
				for j := range l.Databases {
					l.Databases[j].HardenedLSN = "5"
					if i == 0 {
						l.Databases[j].HardenedLSN = tt.lsn
					}
				}
			}

			if tt.itself {
				in.Snapshot.Replicas[0].Local.PrimaryName = "mssql-0"
			}

			b := newView(in).holdElection(electionOptions{})
			if b.winner != tt.want {
				t.Errorf("elected %q, want %q: %s", b.winner, tt.want, b.why)
			}

			if tt.want == "" && !strings.Contains(b.why, "mssql-0") {
				t.Errorf("the reason does not name the replica: %s", b.why)
			}
		})
	}
}

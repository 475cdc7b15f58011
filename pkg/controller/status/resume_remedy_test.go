package status

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestDescribeResume_SaysHowManyDatabasesTheCommandAffects(t *testing.T) {
	t.Parallel()

	for suspended, want := range map[int]string{3: "all 3 databases", 100: "the first 20 of 100 databases"} {
		got := describeResume(min(suspended, maxResumedDatabases), suspended)
		if !strings.Contains(got, want+", which discards") {
			t.Errorf("%d suspended: got %q, want %q and the cost", suspended, got, want)
		}
	}
}

func TestBlocks_AResumeOnThePrimarySaysWhoseCommitsItCanDiscard(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		notes *ag.Notes
		want  string
	}{
		"no failover was forced": {want: "To resume"},
		"another replica may have lost commits": {
			notes: &ag.Notes{LostCommitHolders: []string{"shop-2"}},
			want: "To resume on the primary, which can resume the secondaries too and discard the commits " +
				"that the forced failover has left on shop-2 (save what you need there first)",
		},
	} {
		f := factsOfHealthyGroup()
		f.Report.Authority.Notes = tt.notes
		f.Report.Decision.Blocks = []ag.Block{{Reason: ag.ReasonCopySuspended, Replica: "shop-1"}}
		f.Report.Decision.ManualResumes = []ag.ManualResume{{
			BlockedReplica: "shop-1",
			Resume:         ag.ResumeDatabase{Replica: "shop-0", Database: "orders"},
		}}

		if got := currentBlocks(f, nil)[0].Remedy; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

package status

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const salvageSteps = "docs/troubleshooting/README.md#after-a-forced-failover"

func TestBlocks_ASalvagedCopyIsReportedInEveryRole(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		role     ag.Role
		state    ag.DatabaseState
		isListed bool
		want     int
	}{
		"secondary":              {role: ag.RoleSecondary, state: ag.DatabaseOnline, isListed: true, want: 1},
		"resolving":              {role: ag.RoleResolving, state: ag.DatabaseOnline, isListed: true, want: 1},
		"seeded after a rebuild": {role: ag.RoleSecondary, state: ag.DatabaseRestoring, isListed: true},
		"no failover was forced": {role: ag.RoleSecondary, state: ag.DatabaseOnline},
	} {
		f := factsOfHealthyGroup()
		if tt.isListed {
			f.Report.Authority.Notes = &ag.Notes{LostCommitHolders: []string{"shop-1"}}
		}

		f.Report.Snapshot.Find("shop-0").Local.Databases = []ag.Database{{Name: "orders"}}
		replica := f.Report.Snapshot.Find("shop-1")
		replica.Local.Role = tt.role
		replica.Local.UserDatabases = []ag.UserDatabase{{Name: "orders", State: tt.state}, {Name: "scratch"}}

		blocks := currentBlocks(f, nil)
		if len(blocks) != tt.want {
			t.Errorf("%s: the blocks are %+v", name, blocks)
		}

		for _, block := range blocks {
			if !strings.Contains(block.Message, salvageSteps) || !strings.Contains(block.Message, "reinit") {
				t.Errorf("%s: the message is %q", name, block.Message)
			}
		}
	}
}

func TestResumeStep_SaysHowToSaveLostCommits(t *testing.T) {
	t.Parallel()

	if step := resumeStep("", "the database", []string{"shop-1"}); !strings.Contains(step.Action, salvageSteps) {
		t.Errorf("the step is %q", step.Action)
	}
}

package status

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// judgeFailedJoins returns the verdict for BootstrapFailed of a group that exists, and whether a secondary keeps
// failing to join it.
func judgeFailedJoins(f GroupFacts) (Verdict, bool) {
	var failed []string
	for _, s := range agops.JoinRefusals(f.Report.Memory) {
		if s.Attempts >= bootstrapLimit {
			failed = append(failed,
				fmt.Sprintf("%s failed at least %d times, the last time with: %s", s.Step, bootstrapLimit, s.LastError))
		}
	}

	return trueVerdict(v1alpha1.ReasonReplicaNotJoined,
		strings.Join(failed, "; ")+". The operator keeps trying"), len(failed) > 0
}

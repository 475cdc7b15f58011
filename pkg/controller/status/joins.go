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
	for _, step := range agops.JoinRefusals(f.Report.Memory) {
		if step.Attempts >= maxBootstrapAttempts {
			failed = append(failed,
				fmt.Sprintf("%s failed at least %d times, the last time with: %s",
					step.Step, maxBootstrapAttempts, step.LastError))
		}
	}

	message := strings.Join(failed, "; ") + ". The operator keeps trying"

	return trueVerdict(v1alpha1.ReasonReplicaNotJoined, message), len(failed) > 0
}

package check

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

// judgeProblems warns of each problem that status lists.
func judgeProblems(s *section, problems []status.Problem, self cmdline.Program) {
	for _, p := range problems {
		topic := cmp.Or(p.Topic, "problem")
		code := cmp.Or(p.Code, CodeVerdict)
		switch {
		case p.OfBackups(),
			p.Reason == "NotFailoverReady" &&
				slices.ContainsFunc(s.rows, func(r Row) bool { return r.Code == CodeNotSafe }):
			continue // these have rows with more details
		case p.Reason == v1alpha1.ReasonExpansionUnsupported:
			code = CodeVolume
		case p.Reason == v1alpha1.ReasonLogBackupMissing:
			p.Fix = slices.Insert(p.Fix, 0, "schedule log backups")
		case topic == "databases" &&
			slices.Contains([]string{
				v1alpha1.ReasonStranded, v1alpha1.ReasonDropped, v1alpha1.ReasonHistoryUnknown,
			}, p.Reason):
			p.Message = "missing now: " + p.Message
		case topic == "databases":
			p.Message = "missing after a failover: " + p.Message
		}

		s.addWarning(code, topic, p.Message, cmp.Or(strings.Join(p.Fix, "; "), self.Name+" explain "+p.Reason))
	}
}

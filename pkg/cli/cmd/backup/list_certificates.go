package backup

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
)

// droppedCertificates returns the problems of certificates that backups need and the server lacks. The list keeps
// their time if the archive has them, because a recovery can reach it.
func (o *listOptions) droppedCertificates(ctx context.Context, s backups.Server) []v1alpha1.BackupProblem {
	problems, known := o.problemsOfPrimary(ctx, s)
	if !known {
		problems = slices.Clone(s.Status.Problems)
	}

	return slices.DeleteFunc(problems, func(p v1alpha1.BackupProblem) bool {
		return p.Reason != rules.ReasonCertificateDropped
	})
}

// problemsOfPrimary asks the instance manager, because the copy in the status of a quiet server can be minutes old.
func (o *listOptions) problemsOfPrimary(
	ctx context.Context,
	s backups.Server,
) (_ []v1alpha1.BackupProblem, known bool) {
	managers, err := backups.Managers(&o.Call)
	if err != nil || len(s.Pods) == 0 {
		return nil, false
	}

	primary := s.Pods[0]

	summary := cluster.AskManagers(ctx, managers, o.Namespace, []string{primary})[primary].Report.Backups
	if summary == nil {
		return nil, false
	}

	var problems []v1alpha1.BackupProblem
	for _, p := range summary.Problems {
		problems = append(problems, v1alpha1.BackupProblem{Reason: p.Reason, Message: p.Message, Remedy: p.Remedy})
	}

	return problems, true
}

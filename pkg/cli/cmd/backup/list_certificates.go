package backup

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
)

// droppedCertificates returns the problems about certificates that backups need and the server no longer
// has. The listing still shows the times of those backups if the archive has the certificates, because a
// recovery can reach them.
func (o *listOptions) droppedCertificates(ctx context.Context, server backups.Server) []v1alpha1.BackupProblem {
	problems, known := o.problemsOfPrimary(ctx, server)
	if !known {
		problems = slices.Clone(server.Status.Problems)
	}

	return slices.DeleteFunc(problems, func(p v1alpha1.BackupProblem) bool {
		return p.Reason != rules.ReasonCertificateDropped
	})
}

// problemsOfPrimary returns the backup problems that the primary's instance manager reports, and whether it has
// reported. The copy in the status of an idle server can be minutes old.
func (o *listOptions) problemsOfPrimary(
	ctx context.Context,
	server backups.Server,
) (_ []v1alpha1.BackupProblem, known bool) {
	managers, err := backups.Managers(&o.Call)
	if err != nil || len(server.Pods) == 0 {
		return nil, false
	}

	primary := server.Pods[0]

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

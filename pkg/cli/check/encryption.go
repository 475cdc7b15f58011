package check

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// judgeEncryption repeats the condition Encrypted, unless that is a problem and so has a row. It returns
// the reason of that problem.
func judgeEncryption(s *section, o client.Object, self cmdline.Program) (problem string) {
	switch e, look := status.EncryptionOf(server.Of(o), false), self.Command("status", o.GetName()); {
	case e == nil:
	case e.State == status.Encrypted:
		s.addOK("encryption", e.Message)
	case e.State == status.Encrypting:
		s.addWarning(reasons.Code(v1alpha1.ReasonEncrypting), "encryption", "in progress: "+e.Message, look)
	case e.State == status.EncryptionUnknown:
		s.addWarning(CodeUnseen, "encryption", "unknown: "+e.Message, look)
	default:
		return backups.Encrypted(server.Of(o)).Reason
	}

	return ""
}

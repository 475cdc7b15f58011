package check

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// judgeEncryption adds a row for the state of the encryption, if the server declares any. If the encryption is blocked,
// it adds no row, because the server's problems already list that, and returns the reason. Otherwise it returns "".
func judgeEncryption(s *section, resource client.Object, program cmdline.Program) (blockReason string) {
	encryption := status.EncryptionOf(server.Of(resource), s.isStatusOutdated)
	statusCommand := program.Command("status", resource.GetName())

	switch {
	case encryption == nil:
		// The spec declares no encryption.
	case encryption.State == status.Encrypted:
		s.addOK("encryption", encryption.Message)
	case encryption.State == status.Encrypting:
		s.addWarning(
			reasons.Code(v1alpha1.ReasonEncrypting), "encryption", "in progress: "+encryption.Message, statusCommand,
		)
	case encryption.State == status.EncryptionUnknown:
		s.addWarning(CodeCannotCheck, "encryption", "unknown: "+encryption.Message, statusCommand)
	default:
		return backups.EncryptedCondition(server.Of(resource)).Reason
	}

	return ""
}

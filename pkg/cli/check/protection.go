package check

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// judgeDeletionProtection adds advice for a server that one command can delete. That is never a warning, so that a
// server that passes --production --strict without the field keeps passing.
func judgeDeletionProtection(s *section, resource client.Object, program cmdline.Program) {
	const name = "deletion protection"

	if server.Of(resource).ServerSpec().DeletionProtection {
		s.addOK(name, "set in the spec; the operator reports it if the admission policy is missing")
		return
	}

	s.addAdvice(CodeNoDeletionProtection, name, "off: a deletion, or a prune from Git, stops the servers",
		"set spec.deletionProtection to true; "+program.Name+" explain "+CodeNoDeletionProtection)
}

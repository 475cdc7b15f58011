package status

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// printPasswordRotation prints the servers that the new password of the operator's login has not reached.
func (t *textPrinter) printPasswordRotation(rotation *v1alpha1.PasswordRotationStatus) {
	if rotation == nil {
		return
	}

	t.startSection("Password of the operator's login")
	t.printRow("Changed", "%s ago", humanize.Age(t.options.Now.Sub(rotation.Since.Time)))
	t.printRow("Waiting for", "%s; a stopped or fenced server sets it when it starts",
		strings.Join(rotation.WaitingFor, ", "))
}

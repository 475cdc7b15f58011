package status

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// passwordRotation prints the servers that the new password of the operator's login has not reached.
func (t *text) passwordRotation(p *v1alpha1.PasswordRotationStatus) {
	if p == nil {
		return
	}

	t.section("Password of the operator's login")
	t.row("Changed", "%s ago", humanize.Age(t.o.Now.Sub(p.Since.Time)))
	t.row("Waiting for", "%s; a stopped or fenced server sets it when it starts", strings.Join(p.WaitingFor, ", "))
}

package scope

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// PasswordReport is what a pass has found out about a rotation of the operator's password.
type PasswordReport struct {
	// Rotation is the rotation in progress, or nil. It is valid only if Known is true.
	Rotation *v1alpha1.PasswordRotationStatus
	Known    bool
	// Answer is the result of the request, or nil.
	Answer *v1alpha1.LastRequestStatus
}

// Fill updates status.passwordRotation.
func (r PasswordReport) Fill(v server.View) {
	if r.Known {
		*v.StatusFields().PasswordRotation = r.Rotation.DeepCopy()
	}
}

package running

import (
	"cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Hibernated reports whether a hibernation is stopping the servers or has stopped them. It goes by the phase, which
// also an operator that knows no hibernation keeps up to date.
func Hibernated(view server.View) bool {
	phase := view.Status().Phase

	return phase == v1alpha1.PhaseHibernating || phase == v1alpha1.PhaseHibernated
}

// HibernatedOrWaking reports whether missing servers are to be expected because of a hibernation.
func HibernatedOrWaking(view server.View) bool {
	return Hibernated(view) || view.Status().Phase == v1alpha1.PhaseWaking
}

// workOfHibernation returns a hibernation that was requested and has not stopped anything yet, or nil. It is idle,
// because it gives way to all other work.
func workOfHibernation(view server.View) []Work {
	note, isRequested := v1alpha1.HibernationRequested(view.Meta().Annotations)
	if !isRequested || Hibernated(view) {
		return nil
	}

	message := "a hibernation requested by " + cmp.Or(note.By, "an unknown user") + " is going to stop the servers"

	return []Work{{Kind: Hibernation, Message: message, Idle: true}}
}

package declared

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// isAsleep reports whether a hibernation is the cause of WhyUnavailable.
func (s Server) isAsleep() bool { return !s.IsGone && s.Status().Hibernation.ExcusesDowntime() }

// UnavailableReason returns the reason that goes with WhyUnavailable.
func (s Server) UnavailableReason() string {
	if s.isAsleep() {
		return v1alpha1.ReasonHibernated
	}

	return v1alpha1.ReasonServerUnavailable
}

// UnavailableDelay returns the delay until the next pass while the server cannot receive tasks. The end of a
// hibernation triggers a pass, so nothing polls meanwhile.
func (s Server) UnavailableDelay() time.Duration {
	if s.isAsleep() {
		return IdleDelay
	}

	return RetryDelay
}

// ReadyWhileUnavailable returns the condition Ready of an object whose server cannot receive tasks. An object that was
// ready and has not changed stays ready through a hibernation, because Flux waits for any other status.
func (s Server) ReadyWhileUnavailable(object Object) metav1.Condition {
	if !s.isAsleep() || !wasReadyAndIsUnchanged(object) {
		return ReadyUnknown(s.UnavailableReason(), s.WhyUnavailable)
	}

	ready := Ready("it was ready when it was last checked; " + s.WhyUnavailable)
	ready.Reason = v1alpha1.ReasonHibernated

	return ready
}

// WhyDeletionWaits returns the message for a deleted object whose server cannot receive the task to drop it. A
// hibernation does not end by itself, so the message then names both ways out.
func (s Server) WhyDeletionWaits(object Object) string {
	if !s.isAsleep() {
		return s.WhyUnavailable
	}

	declaration := object.Declaration()

	return fmt.Sprintf("%s %s is dropped after waking, unless you set spec.deletionPolicy to Retain; %s",
		declaration.What, declaration.Name, s.WhyUnavailable)
}

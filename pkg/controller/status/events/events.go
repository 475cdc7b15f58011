// Package events derives Kubernetes events from the difference between two statuses. It neither reads nor writes
// objects: the caller records the events.
package events

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/conditions"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// OfGroup returns the events for a change of a group's status. Pass the stored status and the one that has just
// replaced it, so that each event is recorded once, whichever process wrote the status.
func OfGroup(before, after v1alpha1.SQLServerAvailabilityGroupStatus, restart *v1alpha1.Request) []Event {
	return slices.Concat(
		requestEvents(before, after, restart),
		loginEvents(before.LoginNotices, after.LoginNotices),
		interruptedJobs(before, after),
		drainEvents(before.Drain, after.Drain),
		repeatedEvictions(before.History, after.History),
		Transitions(before.Conditions, after.Conditions, before.Phase, after.Phase, after.Reason),
	)
}

// Event is a Kubernetes event for the caller to record.
type Event struct {
	Kind, Reason, Note string
}

// isBadWhenTrue reports whether True is the unhealthy status of a condition type.
func isBadWhenTrue(conditionType string) bool {
	switch conditionType {
	case v1alpha1.ConditionBootstrapFailed, v1alpha1.ConditionFailoverBlocked, v1alpha1.ConditionRecoveryBlocked,
		v1alpha1.ConditionPrimaryCutOff, v1alpha1.ConditionConfigurationCommitPending,
		v1alpha1.ConditionDefinitionOutdated,
		v1alpha1.ConditionSettingsIgnored, v1alpha1.ConditionStoragePressure:
		return true
	}

	return false
}

// isAboutInput reports whether a condition type concerns the resource's spec or its CRD, not its servers.
func isAboutInput(conditionType string) bool {
	switch conditionType {
	case v1alpha1.ConditionConfigured, v1alpha1.ConditionDefinitionOutdated, v1alpha1.ConditionSettingsIgnored:
		return true
	}

	return false
}

// isReportedElsewhere reports whether a condition type needs no events: the engine records its own for a blocked failover,
// and Ready and the summaries only repeat other conditions.
func isReportedElsewhere(conditionType string) bool {
	return conditionType == v1alpha1.ConditionFailoverBlocked || conditionType == v1alpha1.ConditionReady ||
		conditionType == v1alpha1.ConditionProblemFound || conditions.Has(conditionType)
}

// Transitions returns the events for conditions whose status changed, for faults whose cause changed, and for a new
// phase. Pass the stored values and those that have just replaced them, so that each event is recorded once.
func Transitions(before, after []metav1.Condition, oldPhase, newPhase v1alpha1.Phase, reason string) []Event {
	var out []Event
	for _, c := range after {
		if isReportedElsewhere(c.Type) {
			continue
		}

		old := meta.FindStatusCondition(before, c.Type)
		bad := c.Status == metav1.ConditionTrue
		if !isBadWhenTrue(c.Type) {
			bad = c.Status == metav1.ConditionFalse
		}

		switch {
		case c.Status == metav1.ConditionUnknown:
		case old == nil:
			// The condition is new. Report it only if it shows a fault in the spec, the CRD or the backups.
			if bad && (isAboutInput(c.Type) || c.Type == v1alpha1.ConditionBackupsHealthy) {
				out = append(out, Event{Kind: corev1.EventTypeWarning, Reason: c.Reason, Note: c.Message})
			}
		case c.Type == v1alpha1.ConditionRollingChange:
			// The reason alternates for each pod of a rollout, so report only the start and the end.
			windowed := (old.Reason == v1alpha1.ReasonRestartScheduled) != (c.Reason == v1alpha1.ReasonRestartScheduled)
			if (windowed || v1alpha1.RollingOut(*old) != v1alpha1.RollingOut(c)) &&
				c.Reason != v1alpha1.ReasonDrainWaits {
				out = append(out, Event{Kind: corev1.EventTypeNormal, Reason: c.Reason, Note: c.Message})
			}
		case c.Type == v1alpha1.ConditionStorageResizing:
			if old.Status != c.Status || old.Reason != c.Reason {
				kind := corev1.EventTypeNormal
				if c.Reason == v1alpha1.ReasonExpansionUnsupported {
					kind = corev1.EventTypeWarning
				}

				out = append(out, Event{Kind: kind, Reason: c.Reason, Note: c.Message})
			}
		case bad && (old.Status != c.Status || old.Reason != c.Reason) && !isStartupReason(c.Reason):
			out = append(out, Event{
				Kind:   corev1.EventTypeWarning,
				Reason: c.Reason,
				Note:   c.Type + " is " + string(c.Status) + ": " + c.Message,
			})
		case !bad && old.Status != c.Status && old.Status != metav1.ConditionUnknown:
			out = append(out, Event{
				Kind:   corev1.EventTypeNormal,
				Reason: c.Reason,
				Note:   c.Type + " is " + string(c.Status) + ": " + c.Message,
			})
		}
	}

	if oldPhase != newPhase {
		kind := corev1.EventTypeNormal
		if newPhase == v1alpha1.PhaseBlocked ||
			newPhase == v1alpha1.PhaseFailed ||
			newPhase == v1alpha1.PhaseFailingOver {
			kind = corev1.EventTypeWarning
		}

		out = append(out, Event{
			Kind:   kind,
			Reason: v1alpha1.EventPhaseChanged,
			Note:   cmp.Or(string(oldPhase), "unknown") + " → " + string(newPhase) + ": " + reason,
		})
	}

	return out
}

// requestEvents returns the events for what people have requested: replicas that were fenced or unfenced, and
// restarts that began or finished.
func requestEvents(before, after v1alpha1.SQLServerAvailabilityGroupStatus, restart *v1alpha1.Request) []Event {
	var out []Event

	fenced := map[string]bool{}
	for _, r := range before.ReplicaStatuses {
		fenced[r.Name] = r.Fenced
	}

	for _, r := range after.ReplicaStatuses {
		was, known := fenced[r.Name]
		switch {
		case !known || was == r.Fenced:
		case r.Fenced:
			out = append(out, Event{
				Kind:   corev1.EventTypeWarning,
				Reason: v1alpha1.EventReplicaFenced,
				Note:   r.Name + " is " + FencedText(r.Fence),
			})
		default:
			out = append(out, Event{
				Kind:   corev1.EventTypeNormal,
				Reason: v1alpha1.EventReplicaUnfenced,
				Note:   r.Name + " is no longer fenced",
			})
		}
	}

	if last := after.LastRequest; last != nil &&
		last.Kind == string(v1alpha1.RequestRestart) &&
		restart != nil &&
		last.ID == restart.ID {
		old := before.LastRequest

		what := "all replicas"
		if last.Target != "" {
			what = last.Target
		}

		if old == nil || old.ID != last.ID {
			note := "A restart of " + what + " was requested by " + cmp.Or(restart.By, "unknown")
			if restart.Reason != "" {
				note += ": " + restart.Reason
			}

			out = append(out, Event{Kind: corev1.EventTypeNormal, Reason: v1alpha1.EventRestartRequested, Note: note})
		}

		if last.Result != v1alpha1.RequestRunning && (old == nil || old.ID != last.ID || old.Result != last.Result) {
			kind := corev1.EventTypeNormal
			reason := v1alpha1.EventRestarted
			if last.Result != v1alpha1.RequestDone {
				kind = corev1.EventTypeWarning
				reason = v1alpha1.EventRefused
			}

			out = append(out, Event{
				Kind:   kind,
				Reason: reason,
				Note:   "The restart of " + what + " (" + last.ID + "): " + last.Message,
			})
		}
	}

	return out
}

// isStartupReason reports whether a reason describes a normal startup instead of a fault.
func isStartupReason(reason string) bool {
	switch reason {
	case v1alpha1.ReasonInitializing, v1alpha1.ReasonNotInitialized, v1alpha1.ReasonStarting,
		v1alpha1.ReasonRestoringServer:
		return true
	}

	return false
}

// FencedText returns who has fenced a replica, and why.
func FencedText(s *v1alpha1.FenceStatus) string {
	text := "fenced"
	if s.By != "" {
		text += " by " + s.By
	}

	if s.Since != nil {
		text += " at " + humanize.RFC3339(s.Since.Time)
	}

	if s.Reason != "" {
		text += ": " + s.Reason
	}

	return text
}

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Reasons of the condition Available while a primary is running.
const (
	// ReasonCommitsBlocked means that the primary acknowledges no commits.
	ReasonCommitsBlocked = "CommitsBlocked"
	// ReasonCommitsSlow means that commits are waiting, and it is not known yet whether they will succeed.
	ReasonCommitsSlow = "CommitsSlow"
	// ReasonServiceLeadsElsewhere means that the write Service does not route to the primary.
	ReasonServiceLeadsElsewhere = "ServiceLeadsElsewhere"
)

// A period in which applications could not commit through the write Service.
type Outage struct {
	// When commits began to fail. It can be too late if no operator ran then.
	StartedAt metav1.Time `json:"startedAt" keep:"id"`
	// When commits were possible again. Not set while the outage lasts.
	EndedAt *metav1.Time `json:"endedAt,omitempty"`
	// What the operator saw first.
	Cause string `json:"cause,omitempty"`
}

// OngoingOutage returns the outage that has not ended yet, or nil. That can only be the newest one, which is first in
// the list.
func (s *SQLServerAvailabilityGroupStatus) OngoingOutage() *Outage {
	if len(s.Outages) == 0 || s.Outages[0].EndedAt != nil {
		return nil
	}

	return &s.Outages[0]
}

package v1alpha1

import "time"

// ReasonRestartScheduled means that a change is not applied yet, because its restart waits for spec.restartWindow.
const ReasonRestartScheduled = "RestartScheduled"

// RestartWindowSpec says when the operator may restart a server for a change.
type RestartWindowSpec struct {
	// When each window opens: five cron fields in spec.timezone, or in UTC if that is not set. "0 3 * * 6" is Saturday at 03:00.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=200
	Schedule string `json:"schedule"`
	// Seconds in which a restart can begin. The server can be down beyond their end.
	// +kubebuilder:default=3600
	// +kubebuilder:validation:Minimum=60
	// +kubebuilder:validation:Maximum=604800
	DurationSeconds int32 `json:"durationSeconds,omitempty"`
}

// Duration returns how long each window is open.
func (s *RestartWindowSpec) Duration() time.Duration {
	return time.Duration(s.DurationSeconds) * time.Second
}

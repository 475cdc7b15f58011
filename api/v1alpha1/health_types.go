package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Whether failed health checks kill SQL Server.
// +kubebuilder:validation:Enum=Enabled;Disabled
type HealthCheck string

const (
	HealthCheckEnabled  HealthCheck = "Enabled"
	HealthCheckDisabled HealthCheck = "Disabled"
)

// HealthState is the result of a health check in one word.
type HealthState string

const (
	HealthClean   HealthState = "Clean"
	HealthWarning HealthState = "Warning"
	HealthError   HealthState = "Error"
	HealthUnknown HealthState = "Unknown"
)

// ReasonReplicaNotJoined is the reason of ConditionBootstrapFailed when the group exists and a secondary
// does not join it.
const ReasonReplicaNotJoined = "ReplicaNotJoined"

// Result of SQL Server's own health check (sp_server_diagnostics).
type PrimaryHealthStatus struct {
	// Replica that was checked.
	Replica string `json:"replica"`
	// Clean, Warning, Error, or Unknown if the check has no result.
	State HealthState `json:"state"`
	// Component with the worst state: system, resource or query_processing.
	Component string `json:"component,omitempty"`
	// Number of consecutive failed checks, at most healthCheckFailures.
	Failures int32 `json:"failures,omitempty"`
	// Since when the state and the component are the same.
	Since metav1.Time `json:"since"`
	// True if failed checks do not kill this primary, because healthCheck is Disabled.
	Disabled bool `json:"disabled,omitempty"`
}

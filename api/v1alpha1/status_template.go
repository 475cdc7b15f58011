package v1alpha1

import "k8s.io/apimachinery/pkg/runtime"

// TemplateStatus records the pod settings that are known to work, and how changed ones have fared.
type TemplateStatus struct {
	// The latest pod settings of the spec that were ready on all replicas, or on all but one. While changed settings are
	// untried or fail, the other replicas return with these. Their form is internal.
	// +kubebuilder:pruning:PreserveUnknownFields
	Proven runtime.RawExtension `json:"proven"`
	// Version of SQL Server in their image, if it is known.
	Version string `json:"version,omitempty"`
	// Digest of the changed settings that are not proven yet.
	Trial string `json:"trial,omitempty"`
	// Replica that tries them.
	TrialReplica string `json:"trialReplica,omitempty"`
	// Why a pod has failed to start with them. They then replace no further working pod.
	Failure string `json:"failure,omitempty"`
}

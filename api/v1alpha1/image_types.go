package v1alpha1

import "cmp"

// Who moves the primary to a newer major version of SQL Server.
// +kubebuilder:validation:Enum=Automatic;Manual
type MajorVersionRollout string

const (
	MajorVersionAutomatic MajorVersionRollout = "Automatic"
	MajorVersionManual    MajorVersionRollout = "Manual"
)

// How changes of the spec reach the replicas.
type RolloutSpec struct {
	// Who moves the primary to a newer major version of SQL Server, which cannot be undone. Automatic: the operator.
	// Manual: the operator upgrades the secondaries and waits for kubectl mssql failover. Default Manual.
	// +optional
	MajorVersion MajorVersionRollout `json:"majorVersion,omitempty"`
}

// ManualMajorVersion reports whether only a person moves the primary to a newer major version.
func (g *SQLServerAvailabilityGroup) ManualMajorVersion() bool {
	return g.Spec.Rollout == nil || g.Spec.Rollout.MajorVersion != MajorVersionAutomatic
}

// AlwaysNeedsSecondary reports whether the spec forbids a primary to commit without its synchronous secondaries.
func (g *SQLServerAvailabilityGroup) AlwaysNeedsSecondary() bool {
	if required := g.Spec.RequiredSynchronizedSecondariesToCommit; required != nil {
		return *required > 0
	}

	return g.Spec.Durability == DurabilityRequired
}

// NeedsEverySecondary reports whether commits are blocked as soon as one synchronous secondary is down, until it is
// back. That is so if all of them are required, and the spec does not let the operator lower that number.
func (g *SQLServerAvailabilityGroup) NeedsEverySecondary() bool {
	rule := g.Status.CommitRule
	if !g.AlwaysNeedsSecondary() || rule == nil {
		return false
	}

	requiredSecondaries := int(rule.K)
	synchronousSecondaries := len(rule.Set) - 1 // the set includes the primary

	return requiredSecondaries > 0 && requiredSecondaries >= synchronousSecondaries
}

// Result of the check of spec.image.
type ImageStatus struct {
	// Image that new pods get. It becomes spec.image when that has passed the check.
	Accepted string `json:"accepted,omitempty"`
	// Version of SQL Server in that image, if the check has read it.
	Version string `json:"version,omitempty"`
	// Image of the primary while the accepted one has a newer major version.
	Previous string `json:"previous,omitempty"`
	// Image that was refused because of its content.
	Refused string `json:"refused,omitempty"`
	// Version of SQL Server in the refused image. Empty if it has no SQL Server.
	RefusedVersion string `json:"refusedVersion,omitempty"`
}

// AcceptedOr returns the image that the operator has accepted for the servers, or fallback if there is none. The
// receiver may be nil.
func (s *ImageStatus) AcceptedOr(fallback string) string {
	if s == nil {
		return fallback
	}

	return cmp.Or(s.Accepted, fallback)
}

const (
	// ConditionImageReady is true if spec.image can be pulled, and its SQL Server can open the databases.
	ConditionImageReady = "ImageReady"

	ReasonCheckingImage = "CheckingImage"
	ReasonDowngrade     = "Downgrade"
	ReasonNotSQLServer  = "NotSQLServer"
	// ReasonEditionNotInVersion means that the version of SQL Server in spec.image does not have spec.edition.
	ReasonEditionNotInVersion = "EditionNotInVersion"

	EventMajorUpgrade       = "MajorUpgrade"
	EventUpgradedByFailover = "UpgradedByFailover"

	// AnnotationImage is on a pod: the image that the operator asked for. Admission may rewrite the one
	// in the container.
	AnnotationImage = Group + "/image"
	// ComponentImageProbe is the component of the pod that checks a new image. That pod has no LabelInstance.
	ComponentImageProbe = "image-probe"
)

// ProbePodName is the name of the pod that checks a new image of a group or an instance.
func ProbePodName(name string) string { return name + "-probe" }

// Package server gives the operator and the plugin one view of an availability group or a standalone
// instance. It does no I/O. Begin reading at [View].
package server

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// View is a group or an instance: one of its fields is set. It copies nothing, so it shows every change
// of the resource.
type View struct {
	Group    *v1alpha1.SQLServerAvailabilityGroup
	Instance *v1alpha1.SQLServerInstance
}

// Object is a Kubernetes resource.
type Object interface {
	metav1.Object
	runtime.Object
}

// Of returns the view of o, which must be a group or an instance.
func Of(o runtime.Object) (v View) {
	v.Group, _ = o.(*v1alpha1.SQLServerAvailabilityGroup)
	v.Instance, _ = o.(*v1alpha1.SQLServerInstance)

	return v
}

// Object returns the resource.
func (v View) Object() Object {
	if v.Instance != nil {
		return v.Instance
	}

	return v.Group
}

// Copy returns the view of a deep copy.
func (v View) Copy() View { return Of(v.Object().DeepCopyObject()) }

// Meta points to the metadata.
func (v View) Meta() *metav1.ObjectMeta {
	if v.Instance != nil {
		return &v.Instance.ObjectMeta
	}

	return &v.Group.ObjectMeta
}

// RestartWindow returns spec.restartWindow, or nil.
func (v View) RestartWindow() *v1alpha1.RestartWindowSpec {
	if v.Instance != nil {
		return v.Instance.Spec.RestartWindow
	}

	return v.Group.Spec.RestartWindow
}

// ServerSpec points to the part of the spec that both kinds have.
func (v View) ServerSpec() *v1alpha1.ServerSpec {
	if v.Instance != nil {
		return &v.Instance.Spec.ServerSpec
	}

	return &v.Group.Spec.ServerSpec
}

// AdviceObject names the resource in a kubectl command.
func (v View) AdviceObject() advice.Object {
	kind := "sqli"
	if v.Group != nil {
		kind = "sqlag"
	}

	return advice.On(v.Meta().Namespace, kind, v.Meta().Name)
}

// DescribeUnfitAnnotation returns the end of a sentence if an annotation has none of the values that would act, or "".
func (v View) DescribeUnfitAnnotation(key string, fitting ...string) string {
	value, isSet := v.Meta().Annotations[key]
	if !isSet || slices.Contains(fitting, value) {
		return ""
	}

	return fmt.Sprintf("; the annotation %s has no effect with the value %.63q", key, value)
}

// ReplicaNames returns the names of the pods by ordinal.
func (v View) ReplicaNames() []string {
	if v.Instance != nil {
		return []string{v.Instance.ReplicaName()}
	}

	return v.Group.ReplicaNames()
}

// Fences returns the fences in the annotation, without those of replicas that the server does not have: such a fence
// stops nothing until its replica is added. An invalid annotation gives none, and the operator reports it.
func (v View) Fences() []v1alpha1.FencedReplica {
	fences, _ := v1alpha1.ParseFenced(v.Meta().Annotations[v1alpha1.AnnotationFenced])

	return slices.DeleteFunc(fences, func(fence v1alpha1.FencedReplica) bool {
		return !slices.Contains(v.ReplicaNames(), fence.Replica)
	})
}

// PrimaryAndEpoch returns the primary according to the status, or "", and its epoch. For an instance it returns the
// only server and epoch 0.
func (v View) PrimaryAndEpoch() (primary string, epoch int64) {
	if v.Instance != nil {
		return v.Instance.ReplicaName(), 0
	}

	if a := v.Group.Status.Authority; a != nil {
		epoch = a.Epoch
	}

	return v.Group.Status.PrimaryReplica, epoch
}

// Restoring reports whether the server stays closed, because its data is not back from backups yet, or may not be.
func (v View) Restoring() bool {
	if v.Instance != nil {
		return v.Instance.Restoring()
	}

	return v.Group.Restoring()
}

// Status is the part of the status that both kinds have.
type Status struct {
	ObservedGeneration int64
	Phase              v1alpha1.Phase
	Reason, Version    string
	Image              *v1alpha1.ImageStatus
	Backup             *v1alpha1.BackupStatus
	Restore            *v1alpha1.ServerRestoreStatus
	RestoreTest        *v1alpha1.RestoreTestStatus
	PasswordRotation   *v1alpha1.PasswordRotationStatus
	Certificates       *v1alpha1.CertificatesStatus
	LastRequest        *v1alpha1.LastRequestStatus
	Conditions         []metav1.Condition
	Rollout            *v1alpha1.RolloutStatus
	Integrity          *v1alpha1.IntegrityStatus
	Encryption         *v1alpha1.EncryptionStatus
	ClientEncryption   v1alpha1.ClientEncryption
	Hibernation        *v1alpha1.HibernationStatus
	Journal            *v1alpha1.Journal
}

// Status returns the status for reading.
func (v View) Status() Status {
	if v.Instance != nil {
		s := &v.Instance.Status

		return Status{
			ObservedGeneration: s.ObservedGeneration,
			Phase:              s.Phase,
			Reason:             s.Reason,
			Version:            s.Version,
			Image:              s.Image,
			Backup:             s.Backup,
			Restore:            s.Restore,
			RestoreTest:        s.RestoreTest,
			PasswordRotation:   s.PasswordRotation,
			Certificates:       s.Certificates,
			LastRequest:        s.LastRequest,
			Conditions:         s.Conditions,
			Rollout:            s.Rollout,
			Integrity:          s.Integrity,
			Encryption:         s.Encryption,
			ClientEncryption:   s.ClientEncryption,
			Hibernation:        s.Hibernation,
			Journal:            s.Journal,
		}
	}

	s := &v.Group.Status

	return Status{
		ObservedGeneration: s.ObservedGeneration,
		Phase:              s.Phase,
		Reason:             s.Reason,
		Version:            s.Version,
		Image:              s.Image,
		Backup:             s.Backup,
		Restore:            s.Restore,
		RestoreTest:        s.RestoreTest,
		PasswordRotation:   s.PasswordRotation,
		Certificates:       s.Certificates,
		LastRequest:        s.LastRequest,
		Conditions:         s.Conditions,
		Rollout:            s.Rollout,
		Integrity:          s.Integrity,
		Encryption:         s.Encryption,
		ClientEncryption:   s.ClientEncryption,
		Hibernation:        s.Hibernation,
		Journal:            s.Journal,
	}
}

// StatusFields points to the fields of the status that the same code writes for both kinds.
type StatusFields struct {
	Restore          **v1alpha1.ServerRestoreStatus
	RestoreTest      **v1alpha1.RestoreTestStatus
	PasswordRotation **v1alpha1.PasswordRotationStatus
	Certificates     **v1alpha1.CertificatesStatus
	LastRequest      **v1alpha1.LastRequestStatus
	Conditions       *[]metav1.Condition
	Encryption       **v1alpha1.EncryptionStatus
	ClientEncryption *v1alpha1.ClientEncryption
	ViewToken        *string
	ActiveDirectory  **v1alpha1.ActiveDirectoryStatus
	Hibernation      **v1alpha1.HibernationStatus
	Journal          **v1alpha1.Journal
	Diagnosis        **v1alpha1.Diagnosis
	RefusedRequests  *[]v1alpha1.RefusedRequest
}

// StatusFields returns the status for writing.
func (v View) StatusFields() StatusFields {
	if v.Instance != nil {
		s := &v.Instance.Status

		return StatusFields{
			Restore:          &s.Restore,
			RestoreTest:      &s.RestoreTest,
			PasswordRotation: &s.PasswordRotation,
			Certificates:     &s.Certificates,
			LastRequest:      &s.LastRequest,
			Conditions:       &s.Conditions,
			Encryption:       &s.Encryption,
			ClientEncryption: &s.ClientEncryption,
			ViewToken:        &s.ViewToken,
			ActiveDirectory:  &s.ActiveDirectory,
			Hibernation:      &s.Hibernation,
			Journal:          &s.Journal,
			Diagnosis:        &s.Diagnosis,
			RefusedRequests:  &s.RefusedRequests,
		}
	}

	s := &v.Group.Status

	return StatusFields{
		Restore:          &s.Restore,
		RestoreTest:      &s.RestoreTest,
		PasswordRotation: &s.PasswordRotation,
		Certificates:     &s.Certificates,
		LastRequest:      &s.LastRequest,
		Conditions:       &s.Conditions,
		Encryption:       &s.Encryption,
		ClientEncryption: &s.ClientEncryption,
		ViewToken:        &s.ViewToken,
		ActiveDirectory:  &s.ActiveDirectory,
		Hibernation:      &s.Hibernation,
		Journal:          &s.Journal,
		Diagnosis:        &s.Diagnosis,
		RefusedRequests:  &s.RefusedRequests,
	}
}

package login

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// whyMetadataInvalid returns why the connection Secret cannot have the labels and annotations of the spec, or "".
func whyMetadataInvalid(connection v1alpha1.LoginConnection) string {
	path := field.NewPath("spec", "connection")

	errs := slices.Concat(
		metavalidation.ValidateLabels(connection.Labels, path.Child("labels")),
		apivalidation.ValidateAnnotations(connection.Annotations, path.Child("annotations")),
	)
	if len(errs) > 0 {
		// The first in a fixed order, so that the status does not change from pass to pass.
		return slices.MinFunc(errs, func(a, b *field.Error) int {
			return strings.Compare(a.Error(), b.Error())
		}).Error()
	}

	for _, key := range slices.Concat(
		slices.Sorted(maps.Keys(connection.Labels)), slices.Sorted(maps.Keys(connection.Annotations)),
	) {
		if strings.HasPrefix(key, v1alpha1.Group+"/") ||
			slices.Contains([]string{v1alpha1.LabelName, v1alpha1.LabelManagedBy, v1alpha1.LabelInstance}, key) {
			return fmt.Sprintf("the key %s belongs to the operator: remove it from spec.connection", key)
		}
	}

	return ""
}

// whyNotSharable returns why the password must not go into the connection Secret, or "". Labels and annotations in
// spec.connection can make another program copy that Secret elsewhere. The author of a login could use this to read any
// Secret of the namespace. So with such metadata, a user's Secret must carry a label that allows its use.
func whyNotSharable(login *v1alpha1.SQLServerLogin, passwordSecret *corev1.Secret) string {
	connection := login.Spec.Connection
	if len(connection.Labels)+len(connection.Annotations) == 0 ||
		passwordOrigin(login, passwordSecret) == "" ||
		passwordSecret.Labels[v1alpha1.LabelUsable] == "true" {
		return ""
	}

	return fmt.Sprintf("the labels and annotations in spec.connection can make other programs copy the password in "+
		"Secret %s. To allow that: %s",
		passwordSecret.Name,
		advice.On(login.Namespace, "secret", passwordSecret.Name).Label(v1alpha1.LabelUsable, "true"))
}

// passwordOrigin returns the name of the user's Secret that the password in a Secret has come from, or "". A login
// keeps its password when passwordSecretRef is removed, so the operator's Secrets can hold a user's password too.
func passwordOrigin(login *v1alpha1.SQLServerLogin, secret *corev1.Secret) string {
	switch {
	case secret == nil:
		return ""
	case ownsSecret(login, secret):
		return secret.Annotations[v1alpha1.AnnotationPasswordFrom]
	}

	return secret.Name
}

// setPasswordOrigin records the name of the user's Secret that a password has come from. An empty name removes the
// record.
func setPasswordOrigin(objectMeta *metav1.ObjectMeta, name string) {
	delete(objectMeta.Annotations, v1alpha1.AnnotationPasswordFrom)

	if name != "" {
		metav1.SetMetaDataAnnotation(objectMeta, v1alpha1.AnnotationPasswordFrom, name)
	}
}

// applyDeclaredMetadata gives the connection Secret the labels and annotations of the spec, and removes those that the
// spec had before. Two annotations record their keys, so that what others have set stays.
func applyDeclaredMetadata(objectMeta *metav1.ObjectMeta, connection v1alpha1.LoginConnection) {
	// Remove what the previous spec has declared.
	for key := range strings.SplitSeq(objectMeta.Annotations[v1alpha1.AnnotationDeclaredLabels], ",") {
		delete(objectMeta.Labels, key)
	}

	for key := range strings.SplitSeq(objectMeta.Annotations[v1alpha1.AnnotationDeclaredAnnotations], ",") {
		delete(objectMeta.Annotations, key)
	}

	// set adds the entries, and lists their keys in the annotation with the name record.
	set := func(record string, entries map[string]string, put func(objectMeta *metav1.ObjectMeta, key, value string)) {
		delete(objectMeta.Annotations, record)

		for key, value := range entries {
			put(objectMeta, key, value)
		}

		if len(entries) > 0 {
			metav1.SetMetaDataAnnotation(objectMeta, record, strings.Join(slices.Sorted(maps.Keys(entries)), ","))
		}
	}
	set(v1alpha1.AnnotationDeclaredLabels, connection.Labels, metav1.SetMetaDataLabel)
	set(v1alpha1.AnnotationDeclaredAnnotations, connection.Annotations, metav1.SetMetaDataAnnotation)
}

package desired

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// AccountMetadata returns the entries of spec.serviceAccount that Kubernetes accepts, and the keys of the others. An
// invalid entry would make the API server refuse the ServiceAccount, without which no pod can be created.
func (s Server) AccountMetadata() (valid v1alpha1.ServiceAccountSpec, invalid []string) {
	if s.Spec.ServiceAccount == nil {
		return valid, nil
	}

	valid.Annotations = maps.Clone(s.Spec.ServiceAccount.Annotations)
	valid.Labels = maps.Clone(s.Spec.ServiceAccount.Labels)
	drop := func(from map[string]string, faults func(key, value string) []string) {
		for _, key := range slices.Sorted(maps.Keys(from)) {
			if len(faults(key, from[key])) > 0 {
				invalid = append(invalid, key)
				delete(from, key)
			}
		}
	}
	drop(valid.Annotations, func(key, _ string) []string { return validation.IsQualifiedName(strings.ToLower(key)) })
	drop(valid.Labels, func(key, value string) []string {
		return append(validation.IsQualifiedName(key), validation.IsValidLabelValue(value)...)
	})

	return valid, invalid
}

// AccountDigest returns a hash of the ServiceAccount's annotations that the webhook of a cloud identity copies into a
// pod when the pod is created, or "" if there are none. Others, such as that of GKE, apply to running pods.
func (s Server) AccountDigest() string {
	account, _ := s.AccountMetadata()
	maps.DeleteFunc(account.Annotations, func(key, _ string) bool {
		domain, _, _ := strings.Cut(key, "/")
		return domain != "eks.amazonaws.com" && domain != "azure.workload.identity"
	})

	if len(account.Annotations) == 0 {
		return ""
	}

	return DigestOf(account.Annotations)
}

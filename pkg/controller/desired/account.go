package desired

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// AccountMetadata returns the valid labels and annotations of spec.serviceAccount, and the keys of the invalid ones.
// One invalid entry would make the API server refuse the ServiceAccount, and no pod could be created.
func (s Server) AccountMetadata() (valid v1alpha1.ServiceAccountSpec, invalidKeys []string) {
	if s.Spec.ServiceAccount == nil {
		return valid, nil
	}

	valid.Annotations = maps.Clone(s.Spec.ServiceAccount.Annotations)
	valid.Labels = maps.Clone(s.Spec.ServiceAccount.Labels)
	dropInvalid := func(entries map[string]string, validate func(key, value string) []string) {
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			if len(validate(key, entries[key])) > 0 {
				invalidKeys = append(invalidKeys, key)
				delete(entries, key)
			}
		}
	}
	dropInvalid(valid.Annotations, func(key, _ string) []string {
		return validation.IsQualifiedName(strings.ToLower(key))
	})
	dropInvalid(valid.Labels, func(key, value string) []string {
		return append(validation.IsQualifiedName(key), validation.IsValidLabelValue(value)...)
	})

	return valid, invalidKeys
}

// AccountDigest returns a hash of the ServiceAccount's annotations for AWS and Azure identities, or "" if there are
// none. These clouds apply the annotations only when a pod is created, so the hash shows whether a pod has old values.
// Other annotations, such as that of GKE, also apply to running pods.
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

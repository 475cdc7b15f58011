package podcheck

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Kinds of objects that a pod can name.
const (
	kindSecret    = "Secret"
	kindConfigMap = "ConfigMap"
	kindClaim     = "PVC"
)

const fieldProductKey = "spec.productKeySecretRef"

// reference is one use of an object by the spec.
type reference struct {
	field, kind, name string
	// keys are those that the object must have.
	keys     []string
	optional bool
}

// listReferences lists the user's objects that a pod needs for the product key, envFrom and additionalVolumes.
func listReferences(spec *v1alpha1.ServerSpec) []reference {
	var refs []reference
	field := "spec.envFrom"

	add := func(kind, name string, optional *bool, items []corev1.KeyToPath) {
		r := reference{field: field, kind: kind, name: name, optional: optional != nil && *optional}
		for _, item := range items {
			r.keys = append(r.keys, item.Key)
		}

		refs = append(refs, r)
	}
	for _, e := range spec.EnvFrom {
		if s := e.SecretRef; s != nil {
			add(kindSecret, s.Name, s.Optional, nil)
		}

		if c := e.ConfigMapRef; c != nil {
			add(kindConfigMap, c.Name, c.Optional, nil)
		}
	}

	for _, v := range spec.AdditionalVolumes {
		field = "the volume " + v.Name + " in spec.additionalVolumes"
		switch {
		case v.Secret != nil:
			add(kindSecret, v.Secret.SecretName, v.Secret.Optional, v.Secret.Items)
		case v.ConfigMap != nil:
			add(kindConfigMap, v.ConfigMap.Name, v.ConfigMap.Optional, v.ConfigMap.Items)
		case v.PersistentVolumeClaim != nil:
			add(kindClaim, v.PersistentVolumeClaim.ClaimName, nil, nil)
		case v.CSI != nil && v.CSI.NodePublishSecretRef != nil:
			add(kindSecret, v.CSI.NodePublishSecretRef.Name, nil, nil)
		case v.Projected != nil:
			for _, source := range v.Projected.Sources {
				if s := source.Secret; s != nil {
					add(kindSecret, s.Name, s.Optional, s.Items)
				}

				if c := source.ConfigMap; c != nil {
					add(kindConfigMap, c.Name, c.Optional, c.Items)
				}
			}
		}
	}

	if key := spec.ProductKeySecretRef; key != nil {
		refs = append(refs, reference{
			field: fieldProductKey,
			kind:  kindSecret,
			name:  key.Name,
			keys:  []string{key.Key},
		})
	}

	return refs
}

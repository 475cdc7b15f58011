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
	// inSidecar is true if a sidecar gets the object.
	inSidecar bool
}

// listReferences lists the user's objects that a pod needs for the product key, envFrom, additionalVolumes and
// sidecars.
func listReferences(spec *v1alpha1.ServerSpec) []reference {
	refs := listSidecarReferences(spec)
	field := "spec.envFrom"
	inSidecar := false

	// add appends a reference from the current value of field. items are the keys that the object must have.
	add := func(kind, name string, optional *bool, items []corev1.KeyToPath) {
		ref := reference{
			field:     field,
			kind:      kind,
			name:      name,
			optional:  optional != nil && *optional,
			inSidecar: inSidecar,
		}
		for _, item := range items {
			ref.keys = append(ref.keys, item.Key)
		}

		refs = append(refs, ref)
	}
	for _, env := range spec.EnvFrom {
		if secret := env.SecretRef; secret != nil {
			add(kindSecret, secret.Name, secret.Optional, nil)
		}

		if configMap := env.ConfigMapRef; configMap != nil {
			add(kindConfigMap, configMap.Name, configMap.Optional, nil)
		}
	}

	for _, volume := range spec.AdditionalVolumes {
		field = "the volume " + volume.Name + " in spec.additionalVolumes"
		inSidecar = isMountedInSidecar(spec, volume.Name)

		switch {
		case volume.Secret != nil:
			add(kindSecret, volume.Secret.SecretName, volume.Secret.Optional, volume.Secret.Items)
		case volume.ConfigMap != nil:
			add(kindConfigMap, volume.ConfigMap.Name, volume.ConfigMap.Optional, volume.ConfigMap.Items)
		case volume.PersistentVolumeClaim != nil:
			add(kindClaim, volume.PersistentVolumeClaim.ClaimName, nil, nil)
		case volume.CSI != nil && volume.CSI.NodePublishSecretRef != nil:
			add(kindSecret, volume.CSI.NodePublishSecretRef.Name, nil, nil)
		case volume.Projected != nil:
			for _, source := range volume.Projected.Sources {
				if secret := source.Secret; secret != nil {
					add(kindSecret, secret.Name, secret.Optional, secret.Items)
				}

				if configMap := source.ConfigMap; configMap != nil {
					add(kindConfigMap, configMap.Name, configMap.Optional, configMap.Items)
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

package desired

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ConfigMap returns the ConfigMap that holds the instance manager's configuration file under the given key.
func (s Server) ConfigMap(key, text string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: s.ownedObjectMeta(v1alpha1.ConfigMapName(s.Name)),
		Data:       map[string]string{key: text},
	}
}

// KeyTrustStore is the key of the Java trust store in the authority's ConfigMap.
const KeyTrustStore = "truststore.p12"

// CAConfigMap publishes the authorities that clients need: as PEM, and as a trust store for Java.
func (s Server) CAConfigMap(bundle, trustStore []byte) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: s.ownedObjectMeta(v1alpha1.CAConfigMapName(s.Name)),
		Data:       map[string]string{KeyCA: string(bundle)},
		BinaryData: map[string][]byte{KeyTrustStore: trustStore},
	}
}

package e2e

import (
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// bad is a group of one that would work; the cases spoil it.
func (e *env) bad(name string) *v1alpha1.SQLServerAvailabilityGroup {
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	g.Spec.AcceptEula = "Y"
	g.Spec.Image = e.image
	g.Spec.ImagePullPolicy = corev1.PullIfNotPresent
	g.Spec.Replicas = []v1alpha1.AGReplicaSpec{{
		AvailabilityMode: v1alpha1.SynchronousCommit,
		FailoverMode:     v1alpha1.FailoverAutomatic,
	}}
	g.Spec.Storage.DataVolumeSize = resource.MustParse("1Gi")

	return g
}

func memory(q string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(q)}
}

func secretKey(name string) *corev1.SecretKeySelector {
	return &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: name}, Key: "SA_PASSWORD"}
}

func cacheDir() string {
	if d := os.Getenv("KUBECTL_MSSQL_CACHE"); d != "" {
		return d
	}

	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}

	return filepath.Join(home, ".cache", "kubectl-mssql")
}

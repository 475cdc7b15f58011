package upgrade

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestThePlanCountsTheManagersThatKeepTheirVersion(t *testing.T) {
	t.Parallel()
	pod := func(namespace, name, version string) client.Object {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: namespace,
				Name:      name,
				Labels: map[string]string{
					v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
					v1alpha1.LabelName:      v1alpha1.AppName,
				},
			},
			Spec: corev1.PodSpec{
				InitContainers: []corev1.Container{{
					Name:  v1alpha1.InitContainerName,
					Image: "example.com/operator:" + version,
				}},
			},
		}
	}

	c := fake.NewClientBuilder().WithObjects(
		pod("a", "x-0", "1.4.0"), pod("a", "x-1", "1.6.0"), pod("b", "y-0", "1.4.0"), pod("b", "y-1", "1.3.0"),
	).Build()
	for want, watched := range map[string][]string{
		"databases   none restarts; 3 instance managers stay at 1.3.0 and 1.4.0 until their next restart": nil,
		"databases   none restarts; 1 instance manager stays at 1.4.0 until its next restart":             {"a", "a"},
		"databases   none restarts": {"empty"},
	} {
		if got := describeEffectOnServers(t.Context(), c, watched, "1.6.0"); got != want {
			t.Errorf("namespaces %v: got %q, want %q", watched, got, want)
		}
	}
}

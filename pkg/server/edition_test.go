package server

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestBeyondEdition(t *testing.T) {
	t.Parallel()

	limits := func(cpu, memory string) corev1.ResourceRequirements {
		return corev1.ResourceRequirements{
			Limits: corev1.ResourceList{
				corev1.ResourceCPU:    resource.MustParse(cpu),
				corev1.ResourceMemory: resource.MustParse(memory),
			},
		}
	}
	for name, c := range map[string]struct {
		spec          v1alpha1.ServerSpec
		version, want string
	}{
		"the least that starts": {
			spec:    v1alpha1.ServerSpec{Edition: "Express", Resources: limits("4", "2Gi")},
			version: "16",
			want:    "",
		},
		"room for other caches": {
			spec:    v1alpha1.ServerSpec{Edition: "Standard", Resources: limits("24", "192Gi")},
			version: "16",
			want:    "",
		},
		"by the tag": {
			spec:    v1alpha1.ServerSpec{Edition: "Standard", Image: "sql:2022-latest", Resources: limits("30", "2Gi")},
			version: "",
			want:    "Standard uses at most 24 cores, and each server gets 30 CPUs",
		},
		"by the server": {
			spec:    v1alpha1.ServerSpec{Edition: "Standard", Image: "sql:2022-latest", Resources: limits("30", "2Gi")},
			version: "17",
			want:    "",
		},
		"a product key": {
			spec: v1alpha1.ServerSpec{
				Edition:             "Enterprise",
				ProductKeySecretRef: &v1alpha1.SecretKeyRef{},
				Resources:           limits("64", "2Gi"),
			},
			version: "16",
			want:    "",
		},
		"memory in mssqlConf": {
			spec: v1alpha1.ServerSpec{
				Edition:   "Web",
				MSSQLConf: map[string]string{"memory.memorylimitmb": "102400"},
			},
			version: "16",
			want:    "Web uses at most 64GB for its buffer pool, and SQL Server gets 100GB of memory",
		},
	} {
		if got := DescribeUnusedResources(&c.spec, c.version); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

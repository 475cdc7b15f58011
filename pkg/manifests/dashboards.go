package manifests

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/deploy/dashboards"
)

// labelDashboard is the label by which the sidecar of Grafana's Helm chart finds dashboards.
const labelDashboard = "grafana_dashboard"

// IsDashboard reports whether an object is the ConfigMap of a Grafana dashboard.
func IsDashboard(u *unstructured.Unstructured) bool { return u.GetLabels()[labelDashboard] != "" }

// dashboardConfigMaps returns a ConfigMap for each Grafana dashboard. Grafana's sidecar writes the dashboards of all
// products into one folder, so each file name begins with kubectl-mssql.
func dashboardConfigMaps(o Options) []runtime.Object {
	var out []runtime.Object
	for _, d := range dashboards.All() {
		meta := objectMeta(o, "kubectl-mssql-dashboard-"+d.Name)
		meta.Labels[labelDashboard] = "1"
		out = append(out, &corev1.ConfigMap{
			TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
			ObjectMeta: meta,
			Data:       map[string]string{"kubectl-mssql-" + d.Name + ".json": d.JSON},
		})
	}

	return out
}

package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func newExpiries() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "kubectl_mssql_controller_certificate_expiry_timestamp_seconds",
		Help: "When a certificate in use expires, as a Unix time.",
	}, []string{"namespace", "server", "kind", "name"})
}

// ObserveCertificates updates the metric for the certificates of a group or an instance. nil removes it.
func (m *Metrics) ObserveCertificates(key types.NamespacedName, status *v1alpha1.CertificatesStatus) {
	if m == nil {
		return
	}

	var all []series
	if status != nil {
		for _, e := range status.Expiries {
			all = append(all, series{labels: []string{string(e.Kind), e.Name}, value: float64(e.Expires.Unix())})
		}
	}

	m.expiries.setSeries(key, all...)
}

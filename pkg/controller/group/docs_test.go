package group

import (
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
)

func TestTheReferenceNamesEveryConditionAndMetric(t *testing.T) {
	t.Parallel()

	b, err := os.ReadFile("../../../docs/reference/status.md")
	if err != nil {
		t.Fatal(err)
	}

	text := string(b)
	f := threeInStep()
	for _, c := range statusOf(f).Conditions {
		if !strings.Contains(text, "| `"+c.Type+"`") {
			t.Errorf("condition %s is missing", c.Type)
		}
	}

	if b, err = os.ReadFile("../../../docs/reference/metrics.md"); err != nil {
		t.Fatal(err)
	}

	text = string(b)
	registry := prometheus.NewRegistry()

	m, err := metrics.New(registry)
	if err != nil {
		t.Fatal(err)
	}

	(&Reconciler{Metrics: m}).updateMetrics(f, 0)

	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}

	for _, family := range families {
		if name := strings.TrimPrefix(
			family.GetName(), "kubectl_mssql_controller_",
		); !strings.Contains(text, "`"+name+"`") {
			t.Errorf("metric %s is missing", name)
		}
	}
}

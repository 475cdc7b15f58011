package group

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestMetricsShowWhatThisPassHasFound(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewRegistry()

	m, err := metrics.New(registry)
	if err != nil {
		t.Fatal(err)
	}

	f := threeInStep()
	f.Group.Status = statusOf(f)
	f.Report.Authority.Operation = &ag.Operation{Kind: ag.OperationFailover, Target: "shop-1"}
	(&Reconciler{Metrics: m}).updateMetrics(f, time.Second)

	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]float64{}
	for _, family := range families {
		for _, one := range family.GetMetric() {
			name := family.GetName()
			for _, l := range one.GetLabel() {
				if l.GetName() == "phase" || l.GetName() == "replica" {
					name += " " + l.GetValue()
				}
			}

			got[name] = one.GetGauge().GetValue()
		}
	}

	for name, want := range map[string]float64{
		"group_phase FailingOver": 1,
		"group_primary shop-0":    1,
		"group_ready_replicas":    3,
		"group_safe_targets":      2,
	} {
		if v, ok := got["kubectl_mssql_controller_"+name]; !ok || v != want {
			t.Errorf("%s: %v, want %v", name, v, want)
		}
	}
}

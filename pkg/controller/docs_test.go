package controller

import (
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/metrics"
)

func TestTheReferenceNamesEveryConditionAndMetric(t *testing.T) {
	t.Parallel()
	b, err := os.ReadFile("../../docs/reference/controller.md")
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	f := groupThreeInStep()
	for _, c := range groupStatusOf(f).Conditions {
		if !strings.Contains(text, "| `"+c.Type+"`") {
			t.Errorf("condition %s is missing", c.Type)
		}
	}
	registry := prometheus.NewRegistry()
	m, err := metrics.New(registry)
	if err != nil {
		t.Fatal(err)
	}
	(&GroupReconciler{Metrics: m}).observe(f, 0)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		if name := strings.TrimPrefix(family.GetName(), "kubectl_mssql_controller_"); !strings.Contains(text, "`"+name+"`") {
			t.Errorf("metric %s is missing", name)
		}
	}
}

func TestTheReferenceNamesEveryFlag(t *testing.T) {
	t.Parallel()
	b, err := os.ReadFile("../../docs/reference/controller.md")
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	o, flags := Options{}, pflag.NewFlagSet("", pflag.ContinueOnError)
	o.AddFlags(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		if !strings.Contains(text, "`--"+f.Name+"`") {
			t.Errorf("flag --%s is missing", f.Name)
		}
	})
}

func TestOptionsThatCannotWorkAreRefusedTogether(t *testing.T) {
	t.Parallel()
	none := func(string) string { return "" }
	o := DefaultOptions(none)
	o.LogLevel, o.OperatorPullPolicy, o.LogFormat, o.Namespaces = "loud", "Sometimes", "xml", []string{"a", " "}
	err := o.Validate()
	if !contains(err, "--operator-image", "--operator-image-pull-policy", "--log-level", "--log-format", "--leader-election-namespace", "--watch-namespaces") {
		t.Errorf("%v", err)
	}
	good := DefaultOptions(func(k string) string { return map[string]string{"OPERATOR_IMAGE": "x", "POD_NAMESPACE": "y"}[k] })
	if err := good.Validate(); err != nil {
		t.Error(err)
	}
}

package controller

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// The CRD repeats the numbers of the profiles and the checks of Timing.Validate, and must agree with them.
func TestTiming_CanOnlyBeLengthened(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	cfg := rest.CopyConfig(a.cfg)
	cfg.QPS = -1

	quick, err := client.New(cfg, client.Options{Mapper: a.cli.RESTMapper()})
	if err != nil {
		t.Fatal(err)
	}

	starts := []string{"profile: Fast", "", "profile: Tolerant", "leaseSeconds: 20", "renewSeconds: 3"}

	var changes []string
	for _, profile := range []string{"Fast", "Balanced", "Tolerant"} {
		for _, values := range []string{
			"",
			"renewSeconds: 1",
			"renewSeconds: 3",
			"renewSeconds: 3, authoritySeconds: 7",
			"renewSeconds: 6, authoritySeconds: 14",
			"authoritySeconds: 5, renewSeconds: 1", "authoritySeconds: 6", "statementSeconds: 1", "statementSeconds: 2",
			"leaseSeconds: 9", "leaseSeconds: 14", "leaseSeconds: 29", "leaseSeconds: 30", "leaseSeconds: 31",
			"marginMilliseconds: 999",
			"marginMilliseconds: 1499",
			"marginMilliseconds: 1999",
			"leaseSeconds: 60, marginMilliseconds: 2700",
			"marginMilliseconds: 10001", "marginMilliseconds: 10000",
		} {
			changes = append(changes, "profile: "+profile+", "+values)
		}
	}

	parse := func(text string) (v1alpha1.Timing, string) {
		s := v1alpha1.TimingSpec{Profile: v1alpha1.TimingBalanced}
		if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), &s); err != nil {
			t.Fatal(err)
		}

		value, _ := json.Marshal(s)

		return s.Effective(), string(value)
	}
	for i, start := range starts {
		g := object(
			t,
			fmt.Sprintf("kind: SQLServerAvailabilityGroup\nmetadata: {name: g%d}\n"+
				"spec: {acceptEula: \"Y\", replicas: [{}], automaticFailover: {timing: {%s}}}", i, start),
			ns,
		)
		if err := a.cli.Create(t.Context(), g); err != nil {
			t.Fatal(err)
		}

		old, stored := parse(start)
		try := func(change, patch string) {
			next, value := parse(change)

			want := value == stored ||
				(next.A >= old.A && next.Q >= old.Q && next.L >= old.L && next.M >= old.M && next.Validate() == nil &&
					next.M <= 10*time.Second)
			err := quick.Patch(
				t.Context(),
				g.DeepCopy(),
				client.RawPatch("application/json-patch+json", []byte(patch)),
				client.DryRunAll,
			)
			switch {
			case want && err != nil:
				t.Errorf("refused: from {%s} to {%s}: want accepted %t, got %v",
					start, change, want, err)
			case !want && !contains(err, "spec.automaticFailover.timing"):
				t.Errorf("not refused for its timing: from {%s} to {%s}: want accepted %t, got %v",
					start, change, want, err)
			}
		}
		for _, change := range changes {
			_, value := parse(change)
			try(change, `[{"op":"replace","path":"/spec/automaticFailover/timing","value":`+value+`}]`)
		}

		try("", `[{"op":"remove","path":"/spec/automaticFailover"}]`)
	}
}

func TestTiming_OnlyManagersWithAShorterOneAreReplaced(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	// shop-1 does not say
	runs := map[string]v1alpha1.TimingProfile{"shop-0": v1alpha1.TimingBalanced, "shop-2": v1alpha1.TimingTolerant}
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{answer: func(ag.Key) (agops.Report, error) {
		report := healthyReport("shop-1")
		for _, pod := range a.pods(t, ns) {
			m := &report.Snapshot.Find(pod.Name).Manager
			m.PodUID = string(pod.UID)
			if profile, ok := runs[pod.Name]; ok {
				m.Timing = config.NewTiming(v1alpha1.TimingSpec{Profile: profile}.Effective()).AG()
			}
		}

		return report, nil
	}})
	pass(t, r, ns, "shop", 1)
	a.runAll(t, ns, a.node(t, "boot-1", true))
	a.publish(t, ns, "shop-1")
	expect := func(replaced string) {
		t.Helper()
		pass(t, r, ns, "shop", 3)

		for _, pod := range a.pods(t, ns) {
			if ends := pod.DeletionTimestamp != nil; ends != (pod.Name == replaced) {
				t.Fatalf("%s is replaced: %t", pod.Name, ends)
			}
		}
	}
	expect("")

	patch := client.RawPatch("application/merge-patch+json",
		[]byte(`{"spec":{"automaticFailover":{"timing":{"profile":"Tolerant"}}}}`))
	if err := a.cli.Patch(t.Context(), a.group(t, ns, "shop"), patch); err != nil {
		t.Fatal(err)
	}

	expect("shop-0")
}

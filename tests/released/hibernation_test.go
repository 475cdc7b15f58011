package released

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/hibernation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
)

// checkHibernated runs a check with the facts of the hibernated group, and of the hibernated instance, a month later.
func checkHibernated(t *testing.T, check func(r *Release, name string, facts hibernation.Facts)) {
	t.Helper()
	CheckSince(t, "0.5.0", "hibernation", func(t *testing.T, r *Release) {
		const file = "objects/resources.yaml"
		group := Object[v1alpha1.SQLServerAvailabilityGroup](r, file, desired.KindGroup, "sleeper")
		instance := Object[v1alpha1.SQLServerInstance](r, file, desired.KindInstance, "napper")

		check(r, group.Name, hibernationFacts(t, r, desired.For(group), group.Annotations))
		check(r, instance.Name, hibernationFacts(t, r, desired.For(instance), instance.Annotations))
	})
}

func hibernationFacts(t *testing.T, r *Release, s desired.Server, annotations map[string]string) hibernation.Facts {
	t.Helper()

	stored := s.Status().Hibernation
	if stored == nil {
		t.Fatalf("the hibernation record of release %s is not read", r.Version)
	}

	facts := hibernation.Facts{Stored: stored, Now: stored.Since.AddDate(0, 1, 0)}
	facts.Note, facts.Requested = v1alpha1.HibernationRequested(annotations)
	r.KeepRead("annotation hibernation-note", []byte(annotations["kubectl-mssql.io/hibernation-note"]), facts.Note, nil)

	for _, name := range s.Replicas {
		claim := Object[corev1.PersistentVolumeClaim](r, "objects/children.yaml", "PersistentVolumeClaim", "data-"+name)

		last, err := workload.ParseLastPod(claim)
		if err != nil {
			t.Fatal(err)
		}

		facts.Replicas = append(facts.Replicas, hibernation.Replica{Name: name, HasEnded: last.Ended != ""})
	}

	return facts
}

func TestHibernation_AnUpgradeWakesNoServer(t *testing.T) {
	t.Parallel()
	checkHibernated(t, func(r *Release, name string, facts hibernation.Facts) {
		next := hibernation.Next(facts).Status
		if !next.IsAt(v1alpha1.HibernationAsleep) || !next.HoldsServers() {
			r.Broken("the sleep of "+name, "it ends although nobody has asked for that")
		}
	})
}

func TestHibernation_EndsWithItsAnnotation(t *testing.T) {
	t.Parallel()
	checkHibernated(t, func(r *Release, name string, facts hibernation.Facts) {
		facts.Requested = false

		if !hibernation.Next(facts).Status.IsAt(v1alpha1.HibernationWaking) {
			r.Broken("the waking of "+name, "it does not begin")
		}
	})
}

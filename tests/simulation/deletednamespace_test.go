//go:build linux

package simulation

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// The whole operator meets a deleted namespace. The checker finds each acknowledged row again at the end.
func TestAServerOpensOnTheVolumesOfItsDeletedNamespace(t *testing.T) {
	t.Parallel()

	for _, kind := range []string{config.KindAvailabilityGroup, config.KindInstance} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			runAPISweep(t, apiCase{kind: kind, afterCreation: func(s *apiSweep) []sweepStep {
				return []sweepStep{s.backupStep(), s.deletedNamespaceStep()}
			}})
		})
	}
}

func (s *apiSweep) deletedNamespaceStep() sweepStep {
	var takenBackAt time.Duration

	return sweepStep{
		name: "deleted namespace",
		begin: func() {
			s.recreateNamespace()
			s.creationStep().begin()
			s.waitUpTo(time.Minute, func() string { return "at rest" })

			stalled := meta.FindStatusCondition(s.sweptResource().Status().Conditions, v1alpha1.ConditionStalled)
			if stalled == nil || stalled.Reason != v1alpha1.ReasonVolumesRetained ||
				len(allObjects[*corev1.PersistentVolumeClaim](s.store)) > 0 {
				s.failRun("the server does not wait for its volumes")
			}

			for _, volume := range allObjects[*corev1.PersistentVolume](s.store) {
				volume = volume.DeepCopy()
				volume.Spec.ClaimRef.UID = ""
				s.store.putObject(volume)
			}

			takenBackAt = s.world.now()
		},
		lacks: func() string { return lacksUnless(s.checker.lastAck > takenBackAt, "no new commit") },
	}
}

// recreateNamespace empties the namespace twice, because a pass that has begun can still create objects.
func (s *apiSweep) recreateNamespace() {
	s.emptyNamespace()
	s.withoutLock(func() { time.Sleep(30 * time.Second) }) // in virtual time
	s.emptyNamespace()

	clear(s.lastApplied)
	s.store.putObject(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}})
}

func (s *apiSweep) emptyNamespace() {
	for _, table := range s.store.tables {
		for _, name := range sortedKeys(table.byName) {
			stored := table.byName[name]
			if kind := stored.GetObjectKind().GroupVersionKind().Kind; !isClusterWide[kind] || kind == "Namespace" {
				s.store.removeObject(stored.Object)
			}
		}
	}
}

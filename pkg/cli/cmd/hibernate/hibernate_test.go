package hibernate_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// answerHibernation makes the API server answer each write with this phase and step, as an operator would.
func answerHibernation(a *clitest.API, phase v1alpha1.Phase, step v1alpha1.HibernationStep, available string) {
	a.React(func(_ string, u *unstructured.Unstructured) {
		u.Object["status"] = map[string]any{
			"phase":       string(phase),
			"hibernation": map[string]any{"step": string(step), "message": "sales-2 is behind"},
			"conditions":  []any{map[string]any{"type": v1alpha1.ConditionAvailable, "status": available}},
		}
	})
}

func TestHibernate_AsksAndRecordsWhyForBothKinds(t *testing.T) {
	t.Parallel()

	for name, resource := range map[string]string{"sales": verbtest.GroupResource, "reports": "sqlserverinstances"} {
		a := clitest.Start(t)
		a.Add(t, verbtest.Sales(), verbtest.ReportsInstance())
		answerHibernation(a, v1alpha1.PhaseHibernated, v1alpha1.HibernationAsleep, "False")

		verbtest.Run(t, a, "hibernate", name).Want(t, exit.NotConfirmed, "cut off")
		verbtest.Run(t, a, "hibernate", name, "--yes", "--reason", "weekend").Want(t, exit.OK, "wake "+name)

		note, requested := v1alpha1.HibernationRequested(a.Get(resource, "prod", name).GetAnnotations())
		if !requested || note.Reason != "weekend" {
			t.Errorf("%s: requested %t, note %+v", name, requested, note)
		}

		a.Forget()
		verbtest.Run(t, a, "hibernate", name, "-o", "json").Want(t, exit.OK, `"result": "AlreadySo"`)

		if writes := a.Writes(); len(writes) > 0 {
			t.Errorf("%s: the second run has written %v", name, writes)
		}
	}
}

func TestHibernate_SaysForWhatTheOperatorWaits(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(verbtest.WaitingToHibernate))

	verbtest.Run(t, a, "hibernate", "sales", "--timeout=200ms").Want(t, exit.Timeout, "sales-2 is behind")
	verbtest.Run(t, a, "hibernate", "sales", "--wait=false").Want(t, exit.OK, "accepted")
}

func TestHibernate_ThePlanNamesOnlyTheRisksThatApply(t *testing.T) {
	t.Parallel()

	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "prod",
			Name:      "data-sales-0",
			Labels:    map[string]string{v1alpha1.LabelInstance: "sales", v1alpha1.LabelManagedBy: v1alpha1.ManagedBy},
		},
		Spec: corev1.PersistentVolumeClaimSpec{VolumeName: "disk"},
	}
	volumeBoundTo := func(label string) runtime.Object {
		term := corev1.NodeSelectorTerm{
			MatchExpressions: []corev1.NodeSelectorRequirement{{Key: label, Operator: corev1.NodeSelectorOpIn}},
		}
		affinity := &corev1.VolumeNodeAffinity{
			Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
		}

		return &corev1.PersistentVolume{
			ObjectMeta: metav1.ObjectMeta{Name: "disk"},
			Spec:       corev1.PersistentVolumeSpec{NodeAffinity: affinity},
		}
	}

	safe := clitest.Start(t)
	safe.Add(t, verbtest.Sales(), claim, volumeBoundTo(corev1.LabelTopologyZone))

	got := verbtest.Run(t, safe, "hibernate", "sales", "--dry-run")
	if got.Says("risk") {
		t.Errorf("a risk that does not apply: %v", got)
	}

	safe.Forbid("get", "persistentvolumes")
	verbtest.Run(t, safe, "hibernate", "sales", "--dry-run").Want(t, exit.OK, "could not check whether the volumes")

	risky := clitest.Start(t)
	risky.Add(
		t,
		claim,
		volumeBoundTo(corev1.LabelHostname),
		verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "apps"}
			g.Status.Phase = v1alpha1.PhaseStandby
			g.Status.ReplicaStatuses[2].State = "seeding"
			g.Status.Certificates = &v1alpha1.CertificatesStatus{Expiries: []v1alpha1.CertificateExpiry{
				{Kind: v1alpha1.CertificateEndpoint, Name: "sales-0", Expires: metav1.NewTime(verbtest.Began)},
			}}
		}),
	)

	verbtest.Run(t, risky, "hibernate", "sales", "--dry-run").Want(t, exit.OK, "idle node: data-sales-0",
		"expires at 2026-05-06T07:08:09Z", "retention", "Flux", "waits sales-2 is being seeded")
}

func TestWake_SucceedsOnlyWhenWritesWork(t *testing.T) {
	t.Parallel()

	cases := map[string]struct {
		phase     v1alpha1.Phase
		step      v1alpha1.HibernationStep
		available string
		want      exit.Code
	}{
		"back": {
			phase:     v1alpha1.PhaseHealthy,
			step:      v1alpha1.HibernationAwake,
			available: "True",
			want:      exit.OK,
		},
		"a standby": {
			phase:     v1alpha1.PhaseStandby,
			step:      v1alpha1.HibernationAwake,
			available: "False",
			want:      exit.OK,
		},
		"no primary": {
			phase:     v1alpha1.PhaseBlocked,
			step:      v1alpha1.HibernationAwake,
			available: "False",
			want:      exit.Timeout,
		},
		"starting": {
			phase:     v1alpha1.PhaseWaking,
			step:      v1alpha1.HibernationWaking,
			available: "False",
			want:      exit.Timeout,
		},
		"not noticed": {
			phase:     v1alpha1.PhaseHealthy,
			step:      v1alpha1.HibernationBackingUp,
			available: "True",
			want:      exit.Timeout,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			a := clitest.Start(t)
			a.Add(t, verbtest.Sales(verbtest.Hibernated))
			answerHibernation(a, tc.phase, tc.step, tc.available)

			timeout := "--timeout=1m"
			if tc.want == exit.Timeout {
				timeout = "--timeout=200ms"
			}

			verbtest.Run(t, a, "wake", "sales", timeout).Want(t, tc.want)

			annotations := a.Get(verbtest.GroupResource, "prod", "sales").GetAnnotations()
			if len(annotations) != 1 || annotations[v1alpha1.AnnotationChangeNote] == "" {
				t.Errorf("want only the note for the history, got the annotations %v", annotations)
			}
		})
	}
}

func TestHibernateAndWake_NameWhatKeepsThePodsFromStarting(t *testing.T) {
	t.Parallel()

	secretIsMissing := verbtest.WithCondition(
		v1alpha1.ConditionConfigured,
		metav1.ConditionFalse,
		v1alpha1.ReasonSecretMissing,
	)

	waiting := clitest.Start(t)
	waiting.Add(t, verbtest.Sales(verbtest.WaitingToHibernate, secretIsMissing,
		verbtest.WithReplica(2, func(r *v1alpha1.ReplicaStatus) { *r = v1alpha1.ReplicaStatus{Name: r.Name} })))
	verbtest.Run(t, waiting, "hibernate", "sales", "--timeout=200ms").Want(t, exit.Timeout,
		"as the operator says", "wake sales")

	waking := clitest.Start(t)
	waking.Add(t, verbtest.Sales(verbtest.Hibernated, secretIsMissing, func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Annotations = nil
		g.Status.Phase = v1alpha1.PhaseWaking
		g.Status.Hibernation.Step = v1alpha1.HibernationWaking
		g.Status.Hibernation.Message = "starting the servers: as the operator says"
	}))
	verbtest.Run(t, waking, "wake", "sales", "--timeout=200ms").Want(t, exit.Timeout, "as the operator says")
	verbtest.Run(t, waking, "status", "sales").Want(t, exit.OK, "Cause as the operator says (MSSQL1005)")
}

func TestHibernate_ThePlanNamesTheElectionAndAnUnfinishedMove(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
		fences := `[{"replica":"sales-2","rebuildClaimUID":"1234","reason":"reinit of volume 1234"}]`
		metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationFenced, fences)
		g.Status.ReplicaStatuses[1].Volume = &v1alpha1.VolumeStatus{OutdatedClass: "slow"}
	}))

	verbtest.Run(t, a, "hibernate", "sales", "--dry-run").Want(t, exit.OK,
		"can be another replica", "sales-2 is being rebuilt", "resize sales --rebuild")
}

func TestADistantExpiryIsNoRiskOfAHibernation(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales()
	group.Status.Certificates = &v1alpha1.CertificatesStatus{Expiries: []v1alpha1.CertificateExpiry{
		{Kind: v1alpha1.CertificateEndpoint, Expires: metav1.NewTime(time.Now().AddDate(10, 0, 0))},
	}}

	a := clitest.Start(t)
	a.Add(t, group)

	if got := verbtest.Run(t, a, "hibernate", "sales", "--dry-run"); strings.Contains(got.Stdout, "certificate") {
		t.Error(got)
	}
}

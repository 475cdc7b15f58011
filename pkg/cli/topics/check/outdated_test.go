package check

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
)

func TestRowsFromTheStatus_PassOnlyWhileAnOperatorKeepsItUp(t *testing.T) {
	t.Parallel()

	stopped := installation.Installation{Namespace: "mssql-system"}
	running := stopped
	running.Deployment.Status.ReadyReplicas = 1

	conditions := []metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue},
		{Type: v1alpha1.ConditionBackupsHealthy, Status: metav1.ConditionTrue},
		{Type: v1alpha1.ConditionMoveReady, Status: metav1.ConditionTrue},
	}

	g := group(v1alpha1.PhaseHealthy)
	g.Spec.Backup = &v1alpha1.BackupSpec{Mode: v1alpha1.BackupManaged}
	g.Status.Conditions = conditions
	g.Status.Integrity = &v1alpha1.IntegrityStatus{}

	instance := &v1alpha1.SQLServerInstance{ObjectMeta: g.ObjectMeta}
	instance.Spec.NodeLoss = &v1alpha1.NodeLossSpec{Action: "Move"}
	instance.Status.Phase = v1alpha1.PhaseRunning
	instance.Status.Conditions = conditions

	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: instance.Namespace, Name: instance.ReplicaName()}}
	pod.Labels = map[string]string{v1alpha1.LabelInstance: instance.Name, v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}

	for name, tt := range map[string]struct {
		operators []installation.Installation
		wantOK    bool
	}{
		"an operator runs":         {operators: []installation.Installation{running}, wantOK: true},
		"no operator is ready":     {operators: []installation.Installation{stopped}},
		"no operator is installed": {},
	} {
		checker := &Checker{Client: fake.NewFakeClient(pod.DeepCopy())}
		shared := checker.readSharedFacts(t.Context(), &section{}, APIServerInfo{Date: now}, "", true /* hasServers */)
		shared.operators = tt.operators
		rows := slices.Concat(
			checker.checkGroup(t.Context(), g, shared), checker.checkInstance(t.Context(), instance, shared))

		for _, row := range []string{"verdict", "failover", "backups", "integrity", "node loss"} {
			isOK := slices.ContainsFunc(rows, func(r Row) bool { return r.Name == row && r.Status == OK })
			if isOK != tt.wantOK {
				t.Errorf("%s: the row %q passes: %t", name, row, isOK)
			}
		}
	}
}

func TestRowsFromTheStatus_NeedTheEventsOrTheLease(t *testing.T) {
	t.Parallel()

	running := installation.Installation{Namespace: "mssql-system"}
	running.Deployment.Status.ReadyReplicas = 1

	for _, eventsErr := range []error{nil, apierrors.NewForbidden(corev1.Resource("events"), "", nil)} {
		checker := &Checker{Client: fake.NewFakeClient()}
		shared := checker.readSharedFacts(t.Context(), &section{}, APIServerInfo{Date: now}, "", true /* hasServers */)
		shared.operators, shared.unwrittenErr = []installation.Installation{running}, eventsErr

		rows := checker.checkGroup(t.Context(), group(v1alpha1.PhaseHealthy), shared)

		isOK := slices.ContainsFunc(rows, func(r Row) bool { return r.Name == "failover" && r.Status == OK })
		if isOK != (eventsErr == nil) {
			t.Errorf("with the error %v, the row passes: %t", eventsErr, isOK)
		}
	}
}

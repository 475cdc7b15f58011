package controller

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate/podstatetest"
)

func TestSidecars_OneThatCrashesIsAProblemOfARunningInstance(t *testing.T) {
	t.Parallel()

	x := startInstance(t)
	x.patch(`{"spec":{"sidecars":[{"name":"agent","image":"a","command":["a"],"logsMountPath":"/logs"}]}}`)

	if !x.stopped() {
		t.Fatalf("the pod is not replaced: %+v", x.pass().Conditions)
	}

	x.end(t, x.ns, "db-0")
	x.pass()
	x.deletePod(t, x.ns, "db-0", 0)
	x.pass()

	node := x.node(t, "boot-1", true)
	x.run(t, x.ns, "db-0", node)
	x.podStatus(t, &x.pods(t, x.ns)[0], func(s *corev1.PodStatus) {
		*s = podstatetest.CrashingSidecar("db-0", time.Now()).Status
		s.PodIP = "10.0.0.1"
	})

	got := x.pass()
	if got.Phase != v1alpha1.PhaseRunning {
		t.Errorf("the instance is %s: %s", got.Phase, got.Reason)
	}

	problems := status.FindCondition(got.Conditions, v1alpha1.ConditionProblemFound).Message
	if !strings.Contains(problems, v1alpha1.ReasonSidecarFailing) {
		t.Errorf("the problems are %q", problems)
	}

	sidecars := status.FindCondition(got.Conditions, v1alpha1.ConditionSidecarsReady).Message
	if !strings.Contains(sidecars, "db-0: sidecar agent") {
		t.Errorf("the message does not name the sidecar: %q", sidecars)
	}

	x.nodeStatus(t, node, "boot-1", false)

	if got := x.pass(); got.Phase == v1alpha1.PhaseRunning {
		t.Error("the instance counts as running on a lost node")
	}
}

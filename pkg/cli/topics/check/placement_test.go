package check

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func TestControllersOnOneNode_AreAWarningIfThereIsAnother(t *testing.T) {
	t.Parallel()

	readyPod := func(namespace, name, node string, labels map[string]string) *corev1.Pod {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: labels}}
		pod.Spec.NodeName = node
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}

		return pod
	}
	controller := func(name, node string) *corev1.Pod {
		return readyPod("ops", name, node, map[string]string{manifests.LabelPart: manifests.LabelPartValue})
	}
	replica := func(node string) *corev1.Pod {
		return readyPod("prod", "sales-0", node, map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy})
	}

	first, second := controller("first", "a"), controller("second", "a")
	own, other := new(node("a", "amd64", "4Gi", true)), new(node("b", "amd64", "4Gi", true))
	dead := new(node("b", "amd64", "4Gi", false))
	tainted := other.DeepCopy()
	tainted.Spec.Taints = []corev1.Taint{{Key: "control-plane", Effect: corev1.TaintEffectNoSchedule}}

	for name, tt := range map[string]struct {
		objects     []runtime.Object
		wantWarning bool
	}{
		"another node":              {objects: []runtime.Object{first, second, own, other}, wantWarning: true},
		"a replica on another node": {objects: []runtime.Object{first, second, replica("b")}, wantWarning: true},
		"one node":                  {objects: []runtime.Object{first, second, own, replica("a")}},
		"the other node is dead":    {objects: []runtime.Object{first, second, own, dead}},
		"the other node is tainted": {objects: []runtime.Object{first, second, own, tainted}},
		"one controller":            {objects: []runtime.Object{first, own, other}},
		"spread":                    {objects: []runtime.Object{first, controller("second", "b"), own, other}},
	} {
		var objects []runtime.Object
		for _, object := range tt.objects {
			objects = append(objects, object.DeepCopyObject())
		}

		checker := &Checker{Client: fake.NewFakeClient(objects...), Namespace: "prod", Self: program}
		rows := checker.checkOperator(t.Context(), APIServerInfo{}, installation.Installation{Namespace: "ops"}, nil)

		warns := false
		for _, row := range rows {
			warns = warns || (row.Status == Warn && strings.Contains(row.Hint, "-n ops delete pod second"))
		}

		if warns != tt.wantWarning {
			t.Errorf("%s: got %+v", name, rows)
		}
	}
}

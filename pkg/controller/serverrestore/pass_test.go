package serverrestore

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// refusingManager refuses every task, and gives no reason.
type refusingManager struct{}

func (refusingManager) Task(context.Context, ag.Key, string, ag.Pod, ag.Task) (ag.TaskAnswer, error) {
	return ag.TaskAnswer{State: ag.TaskRefused}, nil
}

func TestSendTask_ReportsARefusalWithoutAReason(t *testing.T) {
	t.Parallel()

	instance := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "db", UID: "uid-1"}}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:       "prod",
			Name:            "db-0",
			OwnerReferences: []metav1.OwnerReference{{UID: instance.UID, Controller: new(true)}},
		},
		Status: corev1.PodStatus{PodIP: "127.0.0.1"},
	}
	p := pass{
		Reconciler: &Reconciler{
			Client: &kube.Client{Client: fake.NewClientBuilder().WithObjects(pod).Build()},
			Tasks:  refusingManager{},
		},
		server: desired.For(instance),
	}

	_, err := p.sendTask(t.Context(), pod.Name, ag.RecoverTask{Step: ag.RecoverRestore})

	const want = "db-0 refuses the restore: it gave no reason"
	if err == nil || err.Error() != want {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

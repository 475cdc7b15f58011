package crashes

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate/podstatetest"
)

func TestTimeInService_CountsWhileASidecarKeepsThePodUnready(t *testing.T) {
	t.Parallel()

	now := time.Now()
	pod := podstatetest.CrashingSidecar("a", now)
	exit := &corev1.ContainerStateTerminated{ContainerID: "server", FinishedAt: metav1.NewTime(now)}

	if got := (Run{}).Observe(pod, nil).timeInService(pod, exit); got != time.Hour {
		t.Errorf("the server has served for %s, want an hour", got)
	}
}

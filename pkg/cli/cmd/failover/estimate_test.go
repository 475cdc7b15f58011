package failover

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

func TestThePlanEstimatesTheOutage(t *testing.T) {
	t.Parallel()

	const queue = `{"replica":"sales-1","redoQueueBytes":2097152000`
	for want, report := range map[string]string{
		"redo time on sales-1 unknown, rollback time unknown": `"copies":[` + queue + `},{"replica":"sales-1"}]`,
		"about 20s of redo on sales-1": `"copies":[` + queue +
			`,"redoBytesPerSecond":104857600},` + queue + `,"redoBytesPerSecond":209715200}]`,
		"rate assumed": `"copies":[` + queue + `}]`,
		"under 1s of redo on sales-1, under 1s of rollback": `"copies":[{"replica":"sales-1","redoQueueBytes":0}],"backlog":{"open":{}}`,
		"oldest open transaction 55s":                       `"backlog":{"open":{"oldestSeconds":55,"logBytes":2097152000}}`,
	} {
		c := directOptions(t, nil)
		c.api.Add(t, &corev1.Pod{
			TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
			ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sales-2"},
		})
		c.api.Page("sales-2", v1alpha1.PortProbes, managerapi.PathReport, `{"replica":"sales-2",`+report+`}`)

		if err := c.options.Load(t.Context()); err != nil {
			t.Fatal(err)
		}

		c.options.Group.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
			{Name: "sales-1", FailoverReady: true},
			{Name: "sales-2", Reachable: true},
		}
		if got := fmt.Sprint(c.options.buildPlan(t.Context()).Lines); !strings.Contains(got, want) {
			t.Errorf("%q is missing in %s", want, got)
		}
	}
}

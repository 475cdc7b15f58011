package change_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestVerbsDoNotWaitForAnInstanceWithoutItsVolume(t *testing.T) {
	t.Parallel()

	for _, line := range []string{
		"restart reports", "database add reports crm", "login add reports web", "resize reports --memory 4Gi",
		"fence off reports reports-0", "sql reports -Q SELECT",
	} {
		instance := verbtest.ReportsInstance()
		instance.Status.Conditions[1].Status = metav1.ConditionFalse
		instance.Status.Conditions[1].Reason = v1alpha1.ReasonVolumeLost

		if strings.HasPrefix(line, "fence") {
			instance.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"reports-0"}]`}
		}

		if !strings.HasPrefix(line, "sql") {
			line += " --yes --timeout=2s"
		}

		a := clitest.Start(t)
		a.Add(t, instance)
		verbtest.Run(t, a, strings.Fields(line)...).Want(t, exit.Refused, "lost its volume")

		left := a.Get("sqlserverinstances", "prod", "reports").GetAnnotations()
		if strings.HasPrefix(line, "fence") {
			delete(left, v1alpha1.AnnotationChangeNote) // The fence is lifted all the same.
		}

		if len(left) > 0 {
			t.Errorf("%s leaves %v", line, left)
		}
	}
}

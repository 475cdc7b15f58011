package status

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
)

func TestStatus_BesideAnOlderOperator_PrintsItsConditionsAndNoAllClear(t *testing.T) {
	t.Parallel()

	for version, isOlder := range map[string]bool{"1.3.9": true, "1.4.0-rc.1": false, "latest": false} {
		_, in := group()
		in.Operator.Version = version
		withCondition(&in, v1alpha1.ConditionLogsBackedUp, metav1.ConditionFalse, "LogBackupMissing", "logs fill up")

		text, err := GroupText(status.Build(in), in.Self, now)
		if err != nil {
			t.Fatal(err)
		}

		if strings.Contains(text, "logs fill up") != isOlder || strings.HasPrefix(text, "✔") == isOlder {
			t.Errorf("beside the operator %s:\n%s", version, text)
		}
	}
}

func TestStatus_GivesNoAllClearIfAnOperatorOfUnknownVersionReportsTrouble(t *testing.T) {
	t.Parallel()

	_, in := group()
	in.Operator = nil
	in.Group.Status.Diagnosis = &v1alpha1.Diagnosis{Verdict: "Writes OK, but backups are at risk"}
	withCondition(&in, v1alpha1.ConditionLogsBackedUp, metav1.ConditionFalse, "LogBackupMissing", "logs fill up")

	text, err := GroupText(status.Build(in), in.Self, now)
	if err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(text, "logs fill up") || strings.HasPrefix(text, "✔") {
		t.Errorf("got:\n%s", text)
	}
}

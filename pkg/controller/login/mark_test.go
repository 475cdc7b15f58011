package login

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestMonitoring_KeepsAMarkInThePasswordAndReportsAProblem(t *testing.T) {
	t.Parallel()

	const password = "\ufeff" + toolsPassword

	w := newMonitoringWorld(t, "demo", secret("marked", map[string]string{"password": password + "\r\n"}))
	w.declare("tools", "marked", "password")
	w.says(metav1.ConditionTrue, "begins with a byte order mark")

	if got := string(w.last().Password); got != password {
		t.Errorf("the login gets %q", got)
	}

	found := meta.FindStatusCondition(w.view().Status().Conditions, v1alpha1.ConditionProblemFound)
	if found == nil || !strings.Contains(found.Message, "InvisibleCharacter") {
		t.Errorf("the problems are %+v", found)
	}
}

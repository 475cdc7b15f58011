package check

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	api "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
)

// The condition outlasts a switchover. The row does not.
func TestBackups_AreUnknownWithoutAPrimary(t *testing.T) {
	t.Parallel()
	s := &section{}
	judgeBackups(s, []metav1.Condition{
		{Type: api.ConditionAvailable, Status: metav1.ConditionFalse, Reason: api.ReasonNoPrimary, Message: "primary demo-0 does not respond"},
		{Type: api.ConditionDatabasesBackedUp, Status: metav1.ConditionTrue},
	}, cmdline.Program{Name: "m"})
	if r := s.rows[0]; r.Status != Note || !strings.HasPrefix(r.Message, "unknown: ") || !strings.Contains(r.Message, "demo-0 does not respond") {
		t.Errorf("got %+v", r)
	}
}

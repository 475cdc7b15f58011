package login

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
)

func TestReconcile_ARecoveredLoginGetsItsPasswordBackOnce(t *testing.T) {
	t.Parallel()

	restored := secret("demo-restored-passwords", map[string]string{"web": "Old;Passw0rd", "later": "Other"})
	restored.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}

	w := newWorld(t, login("web"), restored)
	web := w.pass("web")

	if task := w.last(); task.Password != "Old;Passw0rd" || !task.IsGenerated {
		t.Errorf("the task has the password %q, generated: %t", string(task.Password), task.IsGenerated)
	}

	if got := w.read(web.ConnectionSecretName())[keyPassword]; got != "Old;Passw0rd" {
		t.Errorf("applications get the password %q", got)
	}

	if left := w.read(restored.Name); len(left) != 1 || left["later"] == "" {
		t.Errorf("the Secret still has %v", left)
	}
}

func TestReconcile_AUsersPasswordIsNotForTheBackups(t *testing.T) {
	t.Parallel()

	own := secret("web-password", nil)

	for _, passwords := range []passwordState{{}, {passwordSecret: own, originSecret: "mine"}} {
		if buildLoginTask(login("web"), declared.Server{}, passwords).IsGenerated {
			t.Errorf("a password from %q counts as generated", passwords.originSecret)
		}
	}
}

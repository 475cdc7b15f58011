package login_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestAdd_RefusesAPasswordWithAMarkBeforeItWrites(t *testing.T) {
	t.Parallel()

	login := web()
	login.Spec.PasswordSecretRef = &corev1.SecretKeySelector{Key: "password"}
	login.Spec.PasswordSecretRef.Name = "mine"

	a := clitest.Start(t)
	a.Add(t, sales(), login, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "mine"},
		Data:       map[string][]byte{"password": []byte("\ufeffStr0ng-Passw0rd!")},
	})

	code, _, stderr := run(t, a, "login", "add", "sales", "web", "--database", "crm", "--wait=false")

	if code != exit.Usage || len(a.Writes()) > 0 {
		t.Errorf("exit code %d, and it has written %v", code, a.Writes())
	}

	if !strings.Contains(stderr, "byte order mark") || !strings.Contains(stderr, "kubectl get secret mine -n prod") {
		t.Errorf("the user reads %q", stderr)
	}
}

func TestList_ShowsAnInvisibleCharacterInThePassword(t *testing.T) {
	t.Parallel()

	login := web()
	login.Status.Conditions = []metav1.Condition{
		{Type: "Ready", Status: "True", Reason: "InvisibleCharacter", ObservedGeneration: 1},
	}

	a := clitest.Start(t)
	a.Add(t, sales(), login)

	if _, out, _ := run(t, a, "login", "list", "sales"); !strings.Contains(out, "InvisibleCharacter") {
		t.Error(out)
	}
}

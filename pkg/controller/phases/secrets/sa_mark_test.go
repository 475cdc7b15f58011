package secrets

import (
	"encoding/binary"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func checkSAContent(content string) *scope.Scope {
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sa"},
		Data:       map[string][]byte{"password": []byte(content)},
	}

	sc := &scope.Scope{}
	checkPasswordSecret(secret, "password", sc)

	return sc
}

func TestSAPassword_WithAMarkIsNamedAndBlocksNothing(t *testing.T) {
	t.Parallel()

	sc := checkSAContent("\ufeffStr0ng-Passw0rd!\r\n")

	if sc.BlocksPodCreation || len(sc.Problems) > 0 {
		t.Errorf("the server is held back: %+v", sc.Problems)
	}

	if !strings.Contains(sc.SAPasswordFlaw, "begins with a byte order mark") {
		t.Errorf("got %q", sc.SAPasswordFlaw)
	}
}

func TestSAPassword_InUTF16IsRefusedWithTheConversion(t *testing.T) {
	t.Parallel()

	sc := checkSAContent(savedtext.UTF16("\ufeffStr0ng-Passw0rd!\r\n", binary.LittleEndian))

	if message := scope.ProblemText(sc.Problems); !sc.BlocksPodCreation ||
		!strings.Contains(message, "iconv -f UTF-16") {
		t.Errorf("held back: %v; %s", sc.BlocksPodCreation, message)
	}
}

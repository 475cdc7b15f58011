package create_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestCreate_WarnsOfAMissingPullSecret(t *testing.T) {
	t.Parallel()

	api := clitest.Start(t)
	api.Add(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "registry"}})
	verbtest.Run(t, api, "install", "--preflight=false", "--wait=false", "--image-pull-secret=registry").
		Want(t, exit.OK)

	create := func(args ...string) string {
		result := verbtest.Run(
			t,
			api,
			append([]string{"create", "-n", "prod", "--accept-eula", "--wait=false"}, args...)...)
		result.Want(t, exit.OK)

		return verbtest.OneLine(result.String())
	}

	if said := create("ag", "none"); !strings.Contains(said, "names no pull Secret") {
		t.Errorf("without the flag: %s", said)
	}

	if said := create("instance", "other", "--image-pull-secret=absent"); !strings.Contains(said, "does not exist") {
		t.Errorf("with a Secret that does not exist: %s", said)
	}

	if said := create("ag", "good", "--image-pull-secret=registry"); strings.Contains(said, "pull Secret") {
		t.Errorf("with the Secret: %s", said)
	}
}

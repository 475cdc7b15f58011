// Package externalsecrets_test checks the sample for External Secrets on a real API server. That program does not run.
package externalsecrets_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

const (
	sample = "deploy/samples/external-secrets/connection.yaml"
	// apiTypes is the package of External Secrets whose version testdata/go.mod pins.
	apiTypes = "github.com/external-secrets/external-secrets/apis/externalsecrets/v1"
)

func TestSlow_TheSampleFitsTheSchemaAndReadsOneSecret(t *testing.T) {
	long.OnlySlow(t, "it downloads the API types of External Secrets")
	t.Parallel()

	shell := printed.NewShell(t, printed.Start(t).Kubeconfig)
	shell.Link(t, filepath.Join(printed.Root(t), "deploy"), "deploy")

	shell.Run(t, "kubectl create -f "+generateCRDs(t))
	shell.Run(t, "kubectl wait crd --all --for condition=Established")
	shell.Run(t, "kubectl create namespace data && kubectl create namespace shop")
	shell.Run(t, "kubectl apply --validate=strict --warnings-as-errors -f "+sample)

	t.Run("the schema finds mistakes", func(t *testing.T) {
		for edit, want := range map[string]string{
			"s/remoteNamespace/remoteNamespaces/": "unknown field",
			"s/dataFrom/dataForm/":                "unknown field",
			"s/type: ConfigMap/type: File/":       "Unsupported value",
		} {
			out, err := shell.Try(t, "sed '"+edit+"' "+sample+" | kubectl apply --dry-run=server -f -")
			if err == nil || !strings.Contains(out, want) {
				t.Errorf("%s: got %v, want a refusal with %q:\n%s", edit, err, want, out)
			}
		}
	})

	t.Run("the store's account reads only the Secret that is copied", func(t *testing.T) {
		field := func(kind, path string) string {
			return shell.Run(t, "kubectl get "+kind+" web-connection -n shop -o jsonpath='{"+path+"}'")
		}
		account := field("secretstore", ".spec.provider.kubernetes.auth.serviceAccount.name")
		namespace := field("secretstore", ".spec.provider.kubernetes.remoteNamespace")
		secret := field("externalsecret", ".spec.dataFrom[0].extract.key")

		shell.Run(t, "kubectl get serviceaccount -n shop "+account)

		asAccount := " -n " + namespace + " --as system:serviceaccount:shop:" + account
		for request, want := range map[string]string{
			"get secret/" + secret:   "yes",
			"patch secret/" + secret: "no",
			"get secret/demo-sa":     "no",
			"list secrets":           "no",
			"watch secrets":          "no",
			// External Secrets validates a store with this request.
			"create selfsubjectrulesreviews.authorization.k8s.io -A": "yes",
		} {
			answer, _ := shell.Try(t, "kubectl auth can-i "+request+asAccount) // It exits with 1 for "no".
			if strings.TrimSpace(answer) != want {
				t.Errorf("%s: got %q, want %s", request, answer, want)
			}
		}
	})
}

// generateCRDs derives the CRDs of External Secrets from its API types, as that project does, and returns their folder.
func generateCRDs(t *testing.T) string {
	t.Helper()

	controllerGen := run(t, printed.Root(t), "go", "tool", "-modfile=tools.mod", "-n", "controller-gen")
	folder := t.TempDir()
	run(t, "testdata", controllerGen, "crd", "paths="+apiTypes, "output:crd:dir="+folder)

	return folder
}

// run runs a program in a folder with the test's environment, and returns its standard output.
func run(t *testing.T, folder, program string, args ...string) string {
	t.Helper()

	var stderr strings.Builder
	command := exec.CommandContext(t.Context(), program, args...)
	command.Dir = folder
	command.Stderr = &stderr

	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, stderr.String())
	}

	return strings.TrimSpace(string(out))
}

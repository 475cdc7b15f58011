package printed_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/create"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
	"github.com/kubectl-mssql/kubectl-mssql/tests/repo/docs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

// user works in the namespace demo of a cluster that has the operator's objects.
type user struct {
	printed.Cluster
	*printed.Shell
}

func TestSlow_Kubectl(t *testing.T) {
	long.OnlySlow(t, "it runs the manual's commands with kubectl")
	t.Parallel()
	c := printed.Start(t)
	u := user{Cluster: c, Shell: printed.NewShell(t, c.Kubeconfig)}
	u.Link(t, filepath.Join(printed.Root(t), "deploy"), "deploy")
	u.Run(t, "kubectl apply --server-side -f deploy/install.yaml && kubectl wait crd --all --for condition=Established")
	u.Run(t, "kubectl create namespace demo && kubectl config set-context --current --namespace demo")
	t.Run("samples", u.samples)
	t.Run("translated manifests", u.translations)
	t.Run("the image with Kustomize", u.kustomize)
	t.Run("runbooks and pages", u.commands)
	t.Run("files for clients outside the cluster", u.files)
}

func parse(t *testing.T, file string) []*unstructured.Unstructured {
	t.Helper()

	objects, err := manifests.Parse([]byte(printed.Read(t, file)))
	if err != nil || len(objects) == 0 {
		t.Fatalf("%s: %d objects, %v", file, len(objects), err)
	}

	return objects
}

// samples are applied after the command that their comment names, and then find their Secret.
func (u user) samples(t *testing.T) {
	files, err := filepath.Glob("../../../deploy/samples/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no samples: %v", err)
	}

	for _, file := range files {
		file = strings.TrimPrefix(file, "../../../")
		for _, m := range regexp.MustCompile(
			`(?m)^# Before it: (.*)$`,
		).FindAllStringSubmatch(printed.Read(t, file), -1) {
			u.Run(t, m[1])
		}

		if out := u.Run(t, "kubectl apply -f "+file); strings.Contains(out, "Warning") {
			t.Errorf("%s: %s", file, out)
		}

		o := parse(t, file)[0]
		if image, set, _ := unstructured.NestedString(o.Object, "spec", "image"); set && image != create.ServerImage {
			t.Errorf("%s has the image %s, and create writes %s", file, image, create.ServerImage)
		}

		if ref, set, _ := unstructured.NestedStringMap(o.Object, "spec", "saPasswordSecretRef"); set {
			var s corev1.Secret
			err := u.Client.Get(t.Context(), client.ObjectKey{Namespace: o.GetNamespace(), Name: ref["name"]}, &s)
			if password := s.Data[ref["key"]]; err != nil || len(password) < 8 {
				t.Errorf("%s: the password has %d bytes: %v", file, len(password), err)
			}
		}
	}
}

// ofRunbooks are the calls of kubectl itself among the steps that explain prints.
func ofRunbooks() []string {
	var out []string
	for _, e := range append(reasons.All(), reasons.ServerErrors()...) {
		for _, m := range regexp.MustCompile(
			`(?m)(?:^|: )(kubectl [a-z-].*)$`,
		).FindAllStringSubmatch(strings.Join(slices.Concat(e.Look, e.Do), "\n"), -1) {
			if !strings.HasPrefix(m[1], "kubectl mssql") { // tests/repo/docs parses these
				out = append(out, m[1])
			}
		}
	}

	return out
}

// ofPages are the calls of kubectl in the manual that name fields, labels or annotations.
func ofPages(t *testing.T) []string {
	t.Helper()

	names, err := docs.Files(".md")
	if err != nil {
		t.Fatal(err)
	}

	var out []string
	for _, name := range names {
		// these tell of their own time
		if name != "CHANGELOG.md" && !strings.HasPrefix(name, "docs/adr/") && !strings.HasPrefix(name, "tests/") {
			out = append(out, printed.Commands(printed.Read(t, name),
				`kubectl (?:patch|annotate|label|taint) \w+ \w|kubectl explain \w`)...)
		}
	}

	return out
}

// fresh creates what the commands name, unless it is there.
func (u user) fresh(t *testing.T) {
	t.Helper()

	for _, o := range parse(t, "tests/support/printed/testdata/objects.yaml") {
		if err := u.Client.Create(t.Context(), o); client.IgnoreAlreadyExists(err) != nil {
			t.Fatal(err)
		}
	}
}

func (u user) commands(t *testing.T) {
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(ofRunbooks(), ofPages(t)))))
	if len(all) < 30 {
		t.Errorf("only %d commands found", len(all))
	}

	u.fresh(t)

	placement := printed.YAML(t, "docs/tasks/pods-and-nodes.md", "spec:\n  affinity:")[0]
	if err := os.WriteFile(filepath.Join(u.Dir, "placement.yaml"), []byte(placement), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, command := range all {
		line := strings.Replace(command, "VERB RESOURCE", "get pods", 1)
		line = strings.ReplaceAll(line, " KIND ", " sqlag ")

		line = regexp.MustCompile(`\b[A-Z]{3,}\b`).ReplaceAllString(line, "demo")
		if strings.HasSuffix(line, " -w") {
			line += " --request-timeout=1s" // instead of Ctrl-C
		}

		if strings.HasPrefix(line, "kubectl edit ") {
			line = "KUBE_EDITOR=true " + line // an editor that changes nothing
		}

		// Each page changes the replicas of its own example, so these changes must not add up.
		if strings.Contains(line, "/spec/replicas/") {
			line += " --dry-run=server"
		}

		out, err := u.Try(t, line)
		// These answers show that kubectl took the command: the test has neither a kubelet nor the Prometheus operator.
		if strings.Contains(out, "does not have a host assigned") ||
			strings.Contains(out, `resource type "prometheusrules"`) {
			continue
		}

		if err != nil || strings.Contains(out, "Warning:") {
			t.Errorf("%s: %v\n%sIf the command needs another object, add it to testdata/objects.yaml.",
				command, err, out)
		}

		if strings.Contains(line, " delete ") {
			u.fresh(t)
		}
	}
}

// files: connection-string --external and port-forward print a command that fetches the CA into the file
// that the string names.
func (u user) files(t *testing.T) {
	u.fresh(t)
	c := connection.Connection{Server: "demo", Namespace: "demo", Secret: "demo"}

	c.CertificateName = "demo-rw.demo.svc"
	c.Dir = "."
	for d, want := range map[connstr.Driver]string{
		connstr.Go:   "the certificate",
		connstr.ODBC: "the certificate",
		connstr.JDBC: "the trust store",
	} {
		file, line, _ := strings.Cut(c.Requirements(d)[0], ": ")
		u.Run(t, line)

		if got, err := os.ReadFile(filepath.Join(u.Dir, file)); err != nil || string(got) != want {
			t.Errorf("%s: %s has %q, want %q: %v", line, file, got, want, err)
		}
	}
}

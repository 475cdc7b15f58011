package change_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// startManagedByGit starts an API server with a group, an instance, a login and two databases. With labels, a tool
// manages them all.
func startManagedByGit(t *testing.T, labels map[string]string) *clitest.API {
	t.Helper()
	meta := func(kind, name string) (metav1.TypeMeta, metav1.ObjectMeta) {
		return metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: kind},
			metav1.ObjectMeta{Namespace: "prod", Name: name, Labels: labels}
	}
	g := verbtest.Sales()
	i := &v1alpha1.SQLServerInstance{}
	l := &v1alpha1.SQLServerLogin{}
	scripted := &v1alpha1.SQLServerDatabase{}
	imported := &v1alpha1.SQLServerDatabase{}
	g.Labels = labels
	i.TypeMeta, i.ObjectMeta = meta("SQLServerInstance", "solo")
	l.TypeMeta, l.ObjectMeta = meta("SQLServerLogin", "web")
	scripted.TypeMeta, scripted.ObjectMeta = meta("SQLServerDatabase", "shop")
	imported.TypeMeta, imported.ObjectMeta = meta("SQLServerDatabase", "old")
	l.Spec.ServerRef.Name = "sales"
	scripted.Spec.ServerRef.Name = "sales"
	imported.Spec.ServerRef.Name = "sales"
	scripted.Status.Init = &v1alpha1.DatabaseInitStatus{Phase: v1alpha1.InitFailed}
	imported.Spec.ImportFrom = &v1alpha1.DatabaseImportFrom{Source: "win"}
	a := clitest.Start(t)
	a.Add(t, g, i, l, scripted, imported)

	return a
}

// restore needs an instance manager, and has this test in its own package.
func TestVerbsNameTheOwnerAndPrintTheChangeForGit(t *testing.T) {
	t.Parallel()

	script := filepath.Join(t.TempDir(), "a.sql")
	if err := os.WriteFile(script, []byte("SELECT 1"), 0o600); err != nil {
		t.Fatal(err)
	}

	owned := startManagedByGit(t, map[string]string{"argocd.argoproj.io/instance": "shop"})
	free := startManagedByGit(t, nil)
	for _, c := range []struct {
		args, object string
		action       gitops.Action
		yaml         string
	}{
		{
			args:   "resize sales --storage 20Gi",
			object: "SQLServerAvailabilityGroup/sales",
			action: gitops.Patch,
			yaml:   "spec: storage: dataVolumeSize: 20Gi",
		},
		{
			args:   "resize solo --memory 4Gi",
			object: "SQLServerInstance/solo",
			action: gitops.Patch,
			yaml:   "limits: memory: 4Gi",
		},
		{
			args:   "scale sales --replicas 4 --async",
			object: "SQLServerAvailabilityGroup/sales",
			action: gitops.Patch,
			yaml:   "- availabilityMode: AsynchronousCommit",
		},
		{
			args:   "backup configure sales --backup-mode DiscardLog",
			object: "SQLServerAvailabilityGroup/sales",
			action: gitops.Patch,
			yaml:   "mode: DiscardLog",
		},
		{
			args:   "backup configure solo --backup-mode DiscardLog",
			object: "SQLServerInstance/solo",
			action: gitops.Patch,
			yaml:   "mode: DiscardLog",
		},
		{
			args:   "database import sales --source a --source-url s3://sql/a -d crm",
			object: "SQLServerAvailabilityGroup/sales",
			action: gitops.Patch,
			yaml:   "sources: - name: a",
		},
		{
			args:   "database init sales shop --again --init " + script,
			object: "SQLServerDatabase/shop",
			action: gitops.Patch,
			yaml:   "name: shop-init-1",
		},
		{
			args:   "database add sales crm",
			object: "SQLServerDatabase/crm",
			action: gitops.Create,
			yaml:   "serverRef: name: sales",
		},
		{
			args:   "database cancel sales old",
			object: "SQLServerDatabase/old",
			action: gitops.Delete,
			yaml:   "Remove it from Git",
		},
		{
			args:   "login add sales web --database shop --role db_owner",
			object: "SQLServerLogin/web",
			action: gitops.Patch,
			yaml:   "roles: - db_owner",
		},
		{
			args:   "login add sales app",
			object: "SQLServerLogin/app",
			action: gitops.Create,
			yaml:   "kind: SQLServerLogin",
		},
	} {
		args := strings.Fields(c.args + " --dry-run=server")
		got := verbtest.Run(t, owned, args...)
		if text := strings.Join(strings.Fields(got.Stdout), " "); got.Code != exit.OK ||
			!strings.Contains(text, "owner Argo CD (Application shop) manages") ||
			!strings.Contains(text, c.yaml) {
			t.Errorf("%s: want %q\n%s", c.args, c.yaml, got)
		}

		got = verbtest.Run(t, owned, append(args, "-o", "json")...)
		var r change.Result
		if err := json.Unmarshal([]byte(got.Stdout), &r); err != nil {
			t.Fatalf("%s: %v\n%s", c.args, err, got)
		}

		if len(r.Git) != 1 {
			t.Fatalf("%s: want one change for Git\n%s", c.args, got)
		}

		if r.Git[0].Action != c.action {
			t.Errorf("%s: want the action %v\n%s", c.args, c.action, got)
		}

		if r.Git[0].Manifest.Kind+"/"+r.Git[0].Manifest.Metadata.Name != c.object {
			t.Errorf("%s: want the manifest of %s\n%s", c.args, c.object, got)
		}

		if !strings.Contains(got.Stdout, `"label": "owner"`) {
			t.Errorf("%s: the plan does not name the owner\n%s", c.args, got)
		}

		if got := verbtest.Run(t, free, append(args, "-o", "json")...); !strings.Contains(got.Stdout, `"git": []`) {
			t.Errorf("%s without an owner:\n%s", c.args, got)
		}
	}
}

func TestTheOwnerIsNamedBeforeTheQuestion_AndDespiteQuiet(t *testing.T) {
	t.Parallel()

	a := startManagedByGit(t, map[string]string{"app.kubernetes.io/managed-by": "Helm"})

	got := verbtest.Terminal{
		Stdin:       strings.NewReader("n\n"),
		Interactive: true,
	}.Run(t, a, "scale", "sales", "--replicas", "4")
	before, _, asked := strings.Cut(got.Stderr, "Proceed?")
	if !asked {
		t.Errorf("no confirmation was asked for\n%s", got)
	}

	if !strings.Contains(before, "Helm manages sales") {
		t.Errorf("Helm is not named before the question\n%s", got)
	}

	if !strings.Contains(before, "    replicas:\n") {
		t.Errorf("the change for Git is not shown before the question\n%s", got)
	}

	if len(a.Writes()) > 0 {
		t.Errorf("something was written without confirmation\n%s", got)
	}

	if got := verbtest.Run(
		t, a, "login", "add", "sales", "web", "--database", "shop", "--quiet", "--timeout=1ms",
	); !strings.Contains(got.Stderr, "Helm manages web") {
		t.Error(got)
	}
}

// inProd is a factory that has only a namespace and a client.
type inProd struct {
	factory.Factory
	client client.Client
}

func (inProd) Namespace() (string, bool, error) { return "prod", true, nil }
func (f inProd) Client() (client.Client, error) { return f.client, nil }

func TestAVerbThatForgetsGitCannotChangeASpec(t *testing.T) {
	t.Parallel()

	a := startManagedByGit(t, nil)
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	direct, err := client.New(a.Config(), client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}

	group := &change.Call{Factory: inProd{client: direct}, Name: "sales"}
	instance := &change.Call{Factory: inProd{client: direct}, Name: "solo"}
	instance.Client = direct

	instance.Instance = &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "solo"}}
	seen := &v1alpha1.SQLServerLogin{}
	if err := errors.Join(group.Load(t.Context()),
		direct.Get(t.Context(), client.ObjectKey{Namespace: "prod", Name: "web"}, seen)); err != nil {
		t.Fatal(err)
	}

	want := seen.DeepCopy()
	want.Spec.Connection.Database = "shop"
	for _, err := range []error{
		group.Patch(t.Context(), "change", func(g *v1alpha1.SQLServerAvailabilityGroup) error {
			g.Spec.Timezone = "UTC"
			return nil
		}),
		instance.PatchServer(t.Context(), "change", func(s server.View) error {
			s.Instance.Spec.Timezone = "UTC"
			return nil
		}),
		group.PatchObject(t.Context(), want, seen),
	} {
		if err == nil || !strings.Contains(err.Error(), "does not have this change") || len(a.Writes()) > 0 {
			t.Errorf("%v; wrote %v", err, a.Writes())
		}
	}
}

// A verb that patched with the client itself would pass by that check.
func TestVerbsPatchOnlyThroughTheCall(t *testing.T) {
	t.Parallel()
	others := map[string]string{
		"../cmd/backup/key.go":              "a Secret",
		"../cmd/database/scripts.go":        "ConfigMaps",
		"../topics/imagepush/pullsecret.go": "pull Secrets",
	}
	direct := regexp.MustCompile(`\.(Update\(\s*ctx|Patch\(\s*ctx,\s[^"]*client\.|Apply\(\s*ctx)`)
	throughCall := regexp.MustCompile(`\.Apply\(\s*ctx,\s+(\w+\.)?result,`)
	grouped, _ := filepath.Glob("../*/*/*.go")

	shared, _ := filepath.Glob("../*/*.go")
	found := 0
	for _, file := range append(grouped, shared...) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		// The installation is applied as a whole, and has no spec to check.
		text = []byte(strings.ReplaceAll(string(text), "manifests.Apply(", ""))
		text = throughCall.ReplaceAll(text, nil)

		file = filepath.ToSlash(file)
		if strings.HasSuffix(file, "_test.go") || strings.HasPrefix(file, "../change/") || !direct.Match(text) {
			continue
		}

		if found++; others[file] == "" {
			t.Errorf("%s changes an object with the client: use PlanSpec, and Patch, PatchServer or PatchObject "+
				"of change.Call", file)
		}
	}

	if found < len(others) {
		t.Errorf("found only %d of %v", found, others)
	}
}

package check

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// call runs the command line; without an API server the kubeconfig leads nowhere.
func call(t *testing.T, a *clitest.API, args ...string) (string, error) {
	t.Helper()
	flags := genericclioptions.NewConfigFlags(true)

	path := filepath.Join(t.TempDir(), "none")
	if a != nil {
		path = a.Kubeconfig(t, t.TempDir(), "default")
	}

	flags.KubeConfig = &path
	s, _, out, _ := iostreams.Test()
	cmd := New(factory.New(flags, "kubectl mssql"), s)
	flags.AddFlags(cmd.PersistentFlags())
	cmd.SilenceErrors = true
	cmd.SilenceUsage = true
	cmd.SetArgs(append([]string{}, args...)) // without any, cobra would take those of the test
	err := cmd.ExecuteContext(t.Context())

	return out.String(), err
}

var update = flag.Bool("update", false, "rewrite golden files")

func rows() []check.Row {
	return []check.Row{
		{Group: "Kubernetes", Name: "version", Status: check.OK, Message: "v1.36.3"},
		{
			Group:   "Kubernetes",
			Name:    "clock of this machine",
			Status:  check.Warn,
			Message: "is 12s ahead of the API server's",
			Hint:    "synchronize it with NTP",
			Code:    check.CodeLocalClock,
		},
		{
			Group:   "Storage",
			Name:    "classes",
			Status:  check.Fail,
			Message: "the cluster has no StorageClass\nno volume can be created",
			Hint:    "install a CSI driver",
			Code:    check.CodeNoStorageClass,
		},
		{
			Group:   "Storage",
			Name:    "expansion",
			Status:  check.Warn,
			Message: "cannot be checked: forbidden: storageclasses",
			Code:    check.CodeCannotCheck,
		},
	}
}

func TestScreens(t *testing.T) {
	t.Parallel()

	note := check.Row{
		Group:   "Instance default/one",
		Name:    "edition",
		Status:  check.Note,
		Message: "Evaluation is a trial",
		Hint:    "choose a licensed edition",
		Code:    check.CodeEdition,
	}
	for _, tc := range []struct {
		file, format string
		rows         []check.Row
		color, ascii bool
	}{
		{file: "mixed.txt", format: formatText, rows: rows(), color: false, ascii: false},
		{file: "mixed-ascii.txt", format: formatText, rows: rows(), color: false, ascii: true},
		{file: "mixed-color.txt", format: formatText, rows: rows(), color: true, ascii: false},
		{file: "fine.txt", format: formatText, rows: rows()[:1], color: false, ascii: false},
		{file: "notes.txt", format: formatText, rows: append(rows()[:1], note), color: false, ascii: false},
		{file: "notes-ascii.txt", format: formatText, rows: append(rows(), note), color: false, ascii: true},
		{file: "short.txt", format: formatShort, rows: append(rows(), note), color: false, ascii: false},
		{file: "short.txt", format: formatShort, rows: rows(), color: false, ascii: false},
		{file: "mixed.json", format: formatJSON, rows: rows(), color: false, ascii: false},
		{file: "none.json", format: formatJSON, rows: nil, color: false, ascii: false},
	} {
		s, _, out, errOut := iostreams.Test()
		s.ASCII = tc.ascii
		if tc.color {
			s.Color = iostreams.ColorAlways
		}

		if err := writeReport(s, tc.format, check.Summarize(tc.rows), tc.rows, "kubectl mssql"); err != nil {
			t.Fatal(err)
		}

		path := filepath.Join("testdata", tc.file)
		if *update {
			if err := os.WriteFile(path, out.Bytes(), 0o644); err != nil { //nolint:gosec // a golden file
				t.Fatal(err)
			}
		}

		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		if diff := cmp.Diff(string(want), out.String()); diff != "" {
			t.Errorf("%s: %s", tc.file, diff)
		}

		if errOut.Len() > 0 {
			t.Errorf("%s: something on standard error: %s", tc.file, errOut)
		}

		if tc.format == formatJSON && !json.Valid(out.Bytes()) {
			t.Errorf("%s is no JSON", tc.file)
		}
	}
}

const nodeAndClass = `
apiVersion: v1
kind: Node
metadata: {name: a}
status:
  allocatable: {memory: 8Gi}
  nodeInfo: {architecture: amd64}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
allowVolumeExpansion: true
provisioner: x
---
apiVersion: v1
kind: Namespace
metadata: {name: default}
`

func TestCheck_ExitCodes(t *testing.T) {
	t.Parallel()

	installed := func(t *testing.T, a *clitest.API) {
		t.Helper()

		objects, err := manifests.Render(manifests.Default())
		if err != nil {
			t.Fatal(err)
		}

		for _, u := range objects {
			a.Add(t, u)
		}

		a.Add(t, &unstructured.Unstructured{
			Object: map[string]any{
				"apiVersion": "coordination.k8s.io/v1",
				"kind":       "Lease",
				"metadata":   map[string]any{"namespace": manifests.DefaultNamespace, "name": manifests.Name},
				"spec":       map[string]any{"holderIdentity": "c-1"},
			},
		})
	}
	for name, tc := range map[string]struct {
		prepare func(*testing.T, *clitest.API)
		args    []string
		code    exit.Code
		want    string
	}{
		"before: one node is a warning": {
			prepare: nil,
			args:    []string{"--pre"},
			code:    exit.OK,
			want:    check.CodeSpread,
		},
		"before, strict": {
			prepare: nil,
			args:    []string{"--pre", "--strict"},
			code:    exit.Warnings,
			want:    check.CodeSpread,
		},
		"before: a missing right fails": {
			prepare: func(_ *testing.T, a *clitest.API) { a.Forbid("create", "deployments") },
			args:    []string{"--pre"},
			code:    exit.Unexpected,
			want:    "create deployments.apps",
		},
		"before: what may not be seen is no error": {
			prepare: func(_ *testing.T, a *clitest.API) {
				a.Forbid("list", "nodes")
				a.Forbid("list", "storageclasses")
			},
			args: []string{"--pre"},
			code: exit.OK,
			want: check.CodeCannotCheck,
		},
		"nothing is installed": {
			prepare: nil,
			args:    nil,
			code:    exit.Unexpected,
			want:    check.CodeNotInstalled,
		},
		"all well": {
			prepare: installed,
			args:    []string{"--strict"},
			code:    exit.OK,
			want:    "all ",
		},
		"a role was cut": {
			prepare: func(t *testing.T, a *clitest.API) {
				installed(t, a)
				a.Change("clusterroles", "", manifests.Name, func(u *unstructured.Unstructured) {
					u.Object["rules"] = []any{}
				})
			},
			args: nil,
			code: exit.Unexpected,
			want: check.CodeOperatorRules,
		},
		"the operator may not list volumes": {
			prepare: func(t *testing.T, a *clitest.API) {
				installed(t, a)
				a.Change("clusterroles", "", manifests.Name+"-cluster", func(u *unstructured.Unstructured) {
					u.Object["rules"] = []any{}
				})
			},
			code: exit.Unexpected,
			want: "the guard is off",
		},
		"nobody leads": {
			prepare: func(t *testing.T, a *clitest.API) {
				installed(t, a)
				a.Change("leases", manifests.DefaultNamespace, manifests.Name, func(u *unstructured.Unstructured) {
					u.Object["spec"] = map[string]any{}
				})
			},
			args: nil,
			code: exit.Unexpected,
			want: check.CodeLeaderLock,
		},
		"a definition is older than the operator": {
			prepare: func(t *testing.T, a *clitest.API) {
				installed(t, a)
				a.Change("customresourcedefinitions", "", "sqlserverinstances.kubectl-mssql.io",
					func(u *unstructured.Unstructured) {
						versions, _, _ := unstructured.NestedSlice(u.Object, "spec", "versions")
						unstructured.RemoveNestedField(versions[0].(map[string]any), "schema", "openAPIV3Schema", "properties", "spec", "properties", "timezone") //nolint:forcetypeassert // a test
						_ = unstructured.SetNestedSlice(u.Object, versions, "spec", "versions")
					})
			},
			args: []string{"--strict"},
			code: exit.Warnings,
			want: "spec.timezone",
		},
		"a name that nobody has": {
			prepare: installed,
			args:    []string{"other"},
			code:    exit.Unexpected,
			want:    "no availability group or instance of that name",
		},
		"--pre with a name":        {prepare: nil, args: []string{"--pre", "x"}, code: exit.Usage, want: ""},
		"an unknown output format": {prepare: nil, args: []string{"-o", "xml"}, code: exit.Usage, want: ""},
	} {
		a := clitest.Start(t)
		if err := a.AddYAML(nodeAndClass); err != nil {
			t.Fatal(err)
		}

		if tc.prepare != nil {
			tc.prepare(t, a)
		}

		out, err := call(t, a, tc.args...)
		if tc.want == check.CodeOperatorRules && !strings.Contains(out, "--force-conflicts") {
			t.Errorf("%s: the hint lacks --force-conflicts:\n%s", name, out)
		}

		if exit.Of(err) != tc.code || !strings.Contains(out, tc.want) {
			t.Errorf("%s: exit code %d, %v\n%s", name, exit.Of(err), err, out)
		}

		if w := a.Writes(); len(w) > 0 {
			t.Errorf("%s: wrote %v", name, w)
		}
	}
}

func TestCheck_JSONIsWholeWhenSomethingFailed(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)

	out, err := call(t, a, "-o", "json")
	var r check.Report
	if jerr := json.Unmarshal([]byte(out), &r); jerr != nil {
		t.Fatalf("%v\n%s", jerr, out)
	}

	if exit.Of(err) != exit.Unexpected {
		t.Errorf("error = %v, want the exit code Unexpected", err)
	}

	if r.ExitCode != 1 {
		t.Errorf("exit code in the report = %d, want 1", r.ExitCode)
	}

	if r.Status != check.Fail {
		t.Errorf("status = %s, want %s", r.Status, check.Fail)
	}

	if r.Failed == 0 {
		t.Errorf("the report counts no failed check: %+v", r)
	}

	if r.Kind != "CheckReport" {
		t.Errorf("kind = %q, want CheckReport", r.Kind)
	}

	for _, row := range r.Rows {
		if (row.Status == check.OK) != (row.Code == "") {
			t.Errorf("%s: status %s, code %q", row.Name, row.Status, row.Code)
		}
	}
}

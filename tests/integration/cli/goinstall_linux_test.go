package cli_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// linked makes a module cache beside another one: what is in that one need not be unpacked again, and the release
// of this test stays out of it. The folders named are real ones.
func linked(t *testing.T, from, to string, real ...string) {
	t.Helper()

	if err := os.MkdirAll(to, 0o755); err != nil {
		t.Fatal(err)
	}

	entries, err := os.ReadDir(from)
	if err != nil {
		t.Fatal(err)
	}

	for _, e := range entries {
		a := filepath.Join(from, e.Name())
		b := filepath.Join(to, e.Name())
		if slices.Contains(real, e.Name()) && e.IsDir() {
			linked(t, a, b, real...)
		} else if err := os.Symlink(a, b); err != nil {
			t.Fatal(err)
		}
	}
}

// TestGoInstall_GivesAPluginThatKnowsItsVersion installs the last commit as a release, as `go install` at a
// version does, without the checkout: from a module proxy, which is a folder here, and from the repository itself,
// of which this is a copy on disk.
func TestGoInstall_GivesAPluginThatKnowsItsVersion(t *testing.T) {
	t.Parallel()
	long.Only(t, "it compiles the whole product again")
	const module, release = "github.com/kubectl-mssql/kubectl-mssql", "0.99.1"
	run := func(in, program string, env []string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir, cmd.Env = in, append(os.Environ(), env...)

		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, out)
		}

		return string(out)
	}
	url := func(path string) string { return "file://" + filepath.ToSlash(path) }
	root := strings.TrimSpace(run(".", "git", nil, "rev-parse", "--show-toplevel"))

	cache := strings.TrimSpace(run(root, "go", nil, "env", "GOMODCACHE"))
	others := url(filepath.Join(cache, "cache", "download"))
	for _, from := range []struct {
		name string
		env  func(dir string) []string // where the module comes from
	}{
		{
			name: "a module proxy",
			env: func(dir string) []string {
				at := filepath.Join(dir, "proxy", filepath.FromSlash(module), "@v")
				if err := os.MkdirAll(at, 0o755); err != nil {
					t.Fatal(err)
				}

				archive := []string{
					"archive", "--format=zip", "--prefix=" + module + "@v" + release + "/",
					"-o", filepath.Join(at, "v"+release+".zip"), "HEAD", ".",
				}
				// A proxy leaves out the directories that are modules of their own.
				for nested := range strings.FieldsSeq(run(root, "git", nil, "ls-files", "*/go.mod")) {
					archive = append(archive, ":(exclude)"+filepath.Dir(nested))
				}

				run(root, "git", nil, archive...)

				for name, text := range map[string]string{
					"v" + release + ".mod":  run(root, "git", nil, "show", "HEAD:go.mod"),
					"v" + release + ".info": `{"Version":"v` + release + `"}`,
					"list":                  "v" + release + "\n",
				} {
					if err := os.WriteFile(filepath.Join(at, name), []byte(text), 0o600); err != nil {
						t.Fatal(err)
					}
				}

				return []string{"GOPROXY=" + url(filepath.Join(dir, "proxy")) + "," + others, "GONOPROXY=none"}
			},
		},
		{
			name: "the repository",
			env: func(dir string) []string {
				repository := filepath.Join(dir, "repository.git")
				config := filepath.Join(dir, "gitconfig")
				run(root, "git", nil, "clone", "--quiet", "--bare", "--shared", root, repository)
				run(repository, "git", nil, "update-ref", "refs/tags/v"+release,
					strings.TrimSpace(run(root, "git", nil, "rev-parse", "HEAD")))
				run(dir, "git", nil, "config", "--file", config, "url."+url(repository)+".insteadOf", "https://"+module)
				// Git may use files only: nothing is asked outside this machine.
				return []string{
					"GOPROXY=" + others,
					"GONOPROXY=" + module,
					"GIT_CONFIG_GLOBAL=" + config,
					"GIT_ALLOW_PROTOCOL=file",
				}
			},
		},
	} {
		dir := t.TempDir()
		own := filepath.Join(dir, "cache")
		linked(t, cache, own, "cache", "download", "github.com")
		run(dir, "go",
			append(from.env(dir), "GOSUMDB=off", "GOWORK=off", "GOTOOLCHAIN=local", "GOFLAGS=-mod=mod -modcacherw",
				"GOMODCACHE="+own,
				"GOBIN="+filepath.Join(dir, "bin"), "CGO_ENABLED=0"), "install", "-trimpath", "-ldflags=-s -w",
			module+"/cmd/kubectl-mssql@v"+release)

		a := clitest.Start(t)
		a.React(func(verb string, u *unstructured.Unstructured) {
			if u.GetKind() == "SQLServerAvailabilityGroup" && verb == "create" {
				// a map of JSON can be set
				_ = unstructured.SetNestedField(u.Object, string(v1alpha1.PhaseHealthy), "status", "phase")
			}
		})

		env := []string{"HOME=" + dir, "KUBECONFIG=" + a.Kubeconfig(t, dir, "default")}
		for _, c := range []struct{ args, want string }{
			{args: "version --client", want: release},
			{args: "install --dry-run=client -o yaml", want: "kubectl-mssql:" + release},
			{args: "create ag demo --accept-eula", want: "demo"},
			{args: "status demo", want: "demo"},
		} {
			if got := run(
				dir, filepath.Join(dir, "bin", "kubectl-mssql"), env, strings.Fields(c.args)...,
			); !strings.Contains(got, c.want) {
				t.Errorf("installed from %s: %s does not name %s:\n%s", from.name, c.args, c.want, got)
			}
		}
	}
}

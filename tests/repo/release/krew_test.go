package release

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/repo/release/krew"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

const manifest = "krew/mssql.yaml"

// dist is what make release-snapshot has built. Without it, goreleaser builds the archive of this machine alone.
func dist(t *testing.T) string {
	t.Helper()

	root := printed.Root(t)
	if _, err := os.Stat(filepath.Join(root, "dist", manifest)); err == nil {
		t.Log("installing the snapshot in dist/")
		return filepath.Join(root, "dist")
	}

	t.Log("dist/ has no snapshot: building the archive of this machine")
	goreleaser := filepath.Join(clients.Conda(t, "goreleaser=2.11.2"), "goreleaser")
	// The configuration passes through unchanged, so only the fields that the test narrows have a type.
	var whole struct {
		Version     int              `json:"version"`
		ProjectName string           `json:"project_name"`
		Dist        string           `json:"dist"`
		Builds      []map[string]any `json:"builds"`
		Archives    []map[string]any `json:"archives"`
		Krews       []map[string]any `json:"krews"`
		Snapshot    map[string]any   `json:"snapshot"`
		Release     map[string]any   `json:"release"`
	}
	if err := yaml.Unmarshal([]byte(printed.Read(t, ".goreleaser.yaml")), &whole); err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	whole.Dist = filepath.Join(dir, "dist")
	whole.Builds[0]["goos"], whole.Builds[0]["goarch"] = []string{runtime.GOOS}, []string{runtime.GOARCH}
	// The hooks that write man pages and completions into bin/ are left out, and so are their files.
	files, _ := whole.Archives[0]["files"].([]any)
	whole.Archives[0]["files"] = slices.DeleteFunc(files, func(f any) bool {
		file, _ := f.(map[string]any)
		src, _ := file["src"].(string)

		return strings.HasPrefix(src, "bin/")
	})

	text, err := yaml.Marshal(whole)
	if err != nil {
		t.Fatal(err)
	}

	config := filepath.Join(dir, "goreleaser.yaml")
	if err := os.WriteFile(config, text, 0o600); err != nil {
		t.Fatal(err)
	}

	c := exec.CommandContext(t.Context(), goreleaser, "release", "--snapshot", "--config", config)
	c.Dir, c.Env = root, append(os.Environ(), "VERSION=0.99.0", "GITHUB_TOKEN=", "GITLAB_TOKEN=", "GITEA_TOKEN=",
		"RELEASE_OWNER=Some-Corp", "RELEASE_NAME=operator", "RELEASE_IMAGE=ghcr.io/some-corp/kubectl-mssql")
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("goreleaser: %v\n%s", err, out)
	}

	return whole.Dist
}

// The real kubectl and the real krew run the commands of the installation page. krew fetches nothing.
func TestKrew_InstallsThePluginAsDocumented(t *testing.T) {
	t.Parallel()

	if _, err := os.Stat(filepath.Join(printed.Root(t), "dist", manifest)); err != nil {
		long.Only(t, "it builds a release")
	}

	const page = "docs/installation.md"

	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		clients.Program(t, "kubectl", "kubectl")
	}

	program := filepath.Join(clients.Go(t, "sigs.k8s.io/krew/cmd/krew@v0.4.3"), "krew")

	built := dist(t)
	text, err := os.ReadFile(filepath.Join(built, manifest))
	if err != nil {
		t.Fatal(err)
	}

	m, err := krew.Check(manifest, text)
	if err != nil {
		t.Fatal(err)
	}

	s := printed.NewShell(t, clitest.Start(t).Kubeconfig(t, t.TempDir(), "default"))
	s.Link(t, built, "dist")
	s.Link(t, program, "kubectl-krew")
	plugins := filepath.Join(s.Dir, "krew", "bin")
	s.Path = append([]string{plugins, s.Dir}, s.Path...)
	s.Env = append(s.Env, "KREW_ROOT="+filepath.Dir(plugins), "KREW_NO_UPGRADE_CHECK=1")
	// an empty index, instead of the one that krew's own installation fetches
	s.Run(t, "git init --quiet $KREW_ROOT/index/default")

	install := strings.Replace(
		printed.Command(t, page, "kubectl krew install --manifest"), "linux_amd64", runtime.GOOS+"_"+runtime.GOARCH, 1,
	)
	completion := printed.Command(t, page, "kubectl mssql completion")
	if out := s.Run(t, install); !strings.Contains(out, completion) {
		t.Errorf("krew does not advise %s:\n%s", completion, out)
	}

	version := strings.TrimPrefix(m.Spec.Version, "v")
	if out := s.Run(t, "kubectl mssql version"); !strings.Contains(out, version) {
		t.Errorf("the plugin is not of version %s:\n%s", version, out)
	}

	s.Run(t, completion)

	if out := s.Run(t, "kubectl __complete mssql failo"); !strings.Contains(out, "failover") {
		t.Errorf("kubectl does not complete the plugin's verbs:\n%s", out)
	}

	// The documented upgrade.
	s.Run(t, printed.Command(t, page, "rm .*kubectl krew uninstall"))
	s.Run(t, install)
	s.Run(t, completion)
}

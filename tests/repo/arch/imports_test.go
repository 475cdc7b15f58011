// Package arch tests who imports whom: the layers of docs/contributing/code-map.md.
package arch

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

const module = "github.com/kubectl-mssql/kubectl-mssql/"

type pkg struct {
	ImportPath string
	GoFiles    []string
	Imports    []string
	Deps       []string
}

// listPackages runs go list once for all tests, because each run reads the whole tree and its dependencies.
var listPackages = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("go", "list", "-deps=false", "-json=ImportPath,GoFiles,Imports,Deps", "./...")
	cmd.Dir = "../../.."

	return cmd.Output()
})

// packages lists the module's own packages with their direct imports and all dependencies.
func packages(t *testing.T) []pkg {
	t.Helper()

	out, err := listPackages()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	var all []pkg
	dec := json.NewDecoder(bytes.NewReader(out))
	for {
		var p pkg
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}

		// A folder that only groups others has nothing but its comment.
		if onlyGroups := slices.Equal(p.GoFiles, []string{"doc.go"}) && len(p.Imports) == 0; !onlyGroups {
			all = append(all, p)
		}
	}
}

// pureCore decides, and does nothing.
var pureCore = []string{
	"pkg/sql/decide", "pkg/sql/repair", "pkg/sql/rotation", "pkg/sql/scaling", "pkg/sql/lease", "pkg/sql/tsql",
	"pkg/sql/objectsync",
}

// choices of the operator rest on plain values and on objects that its reconcilers have read; the reconcilers
// carry them out. Besides the API each imports the packages that are named here.
var choices = map[string][]string{
	"pkg/controller/status/events": {
		"pkg/controller/status/conditions", "pkg/server", "pkg/server/diagnosis", "pkg/sql/ag",
	},
	"pkg/controller/status/conditions":      {"pkg/messages/reasons", "pkg/server", "pkg/server/diagnosis"},
	"pkg/controller/policy/hibernation":     {"pkg/sql/ag"},
	"pkg/controller/policy/crashes":         {"pkg/server/podstate", "pkg/sql/ag"},
	"pkg/controller/policy/ignoredsettings": {"pkg/controller/desired", "pkg/instance/config", "pkg/sql/ag"},
	"pkg/controller/policy/images":          {"pkg/controller/policy/workload", "pkg/instance/config", "pkg/sql/ag"},
	"pkg/controller/policy/leadership":      {"pkg/sql/ag"},
	"pkg/controller/policy/readers":         {"pkg/controller/policy/workload", "pkg/sql/ag"},
	"pkg/controller/policy/workload":        {"pkg/server/diagnosis", "pkg/server/podstate"},
}

// mayChoose tells whether a choice may import a package: it has no client.
func mayChoose(name, imp string) bool {
	own := strings.TrimPrefix(imp, module)

	return isStd(imp) || strings.HasPrefix(imp, "k8s.io/api/") || strings.HasPrefix(imp, "k8s.io/apimachinery/") ||
		own == "api/v1alpha1" || slices.Contains(choices[name], own)
}

func isStd(path string) bool { return !strings.Contains(strings.SplitN(path, "/", 2)[0], ".") }

func TestImports_FollowTheLayers(t *testing.T) {
	t.Parallel()

	all := packages(t)
	if len(all) < 10 {
		t.Fatalf("go list found only %d packages", len(all))
	}

	for _, p := range all {
		name := strings.TrimPrefix(p.ImportPath, module)
		for _, imp := range p.Imports {
			own, isOwn := strings.CutPrefix(imp, module)
			switch {
			case own == "pkg/messages/advice", own == "pkg/util/humanize":
			case name == "pkg/sql/ag" && own == "pkg/backup":
			case slices.Contains([]string{
				"pkg/messages/advice", "pkg/util/humanize", "pkg/sql/ag", "pkg/backup", "pkg/backup/chain",
				"pkg/util/jsonmerge",
			}, name) &&
				!isStd(imp):
				t.Errorf("%s imports %s: it needs the standard library only", name, imp)
			case name == "pkg/sql/decide" && own == "pkg/sql/repair":
			case name == "pkg/sql/decide" && own == "pkg/sql/scaling",
				name == "pkg/sql/scaling" && own == "pkg/sql/objectsync":
			case slices.Contains(pureCore, name) && !isStd(imp) && own != "pkg/sql/ag":
				t.Errorf("%s imports %s: pure packages import pkg/sql/ag only", name, imp)
			case choices[name] != nil && !mayChoose(name, imp):
				t.Errorf("%s imports %s: choices of the operator read and write nothing", name, imp)
			case strings.Contains(imp, "go-mssqldb") && name != "pkg/sql/mssql" && !strings.HasPrefix(name, "tests/"):
				t.Errorf("%s imports the driver: only pkg/sql/mssql does", name)
			case (strings.HasPrefix(imp, "github.com/minio/") || strings.HasPrefix(imp, "github.com/Azure/")) &&
				name != "pkg/backup/store/cloud" && !strings.HasPrefix(name, "tests/"):
				t.Errorf("%s imports %s: only pkg/backup/store/cloud imports the client of a store", name, imp)
			case strings.HasPrefix(imp, "github.com/grafana/") && name != "cmd/generate/grafana":
				t.Errorf(
					"%s imports %s: only the generator of the dashboards does, so that the product does not link it",
					name, imp,
				)
			case (strings.HasPrefix(imp, "github.com/jcmturner/") || strings.HasPrefix(imp, "github.com/go-ldap/")) &&
				!strings.HasPrefix(name, "tests/"):
				t.Errorf("%s imports %s: only tests do, so that no instance manager loads it", name, imp)
			case isOwn && strings.HasPrefix(own, "tests/") && !strings.HasPrefix(name, "tests/"):
				t.Errorf("%s imports %s: nothing outside tests imports a test double", name, own)
			case isOwn && strings.HasPrefix(name, "pkg/cli") && strings.HasPrefix(own, "pkg/controller"):
				t.Errorf("%s imports %s: the plugin never imports the operator", name, own)
			case isOwn && strings.HasPrefix(name, "pkg/controller") && strings.HasPrefix(own, "pkg/cli"):
				t.Errorf("%s imports %s: the operator never imports the plugin", name, own)
			case isOwn && strings.HasPrefix(name, "pkg/sql/agops") && (own == "api/v1alpha1"):
				t.Errorf("%s imports the API: procedures speak the vocabulary only", name)
			}
		}

		if name == "tests/simulation" && slices.Contains(p.Deps, module+"tests/mssqlsim/readings") {
			t.Errorf("%s depends on what real servers have answered: a seed would no longer give the same schedule",
				name)
		}

		if name == "pkg/sql/agops" || name == "pkg/sql/adapters/idle" {
			for _, dep := range p.Deps {
				if strings.HasPrefix(dep, "sigs.k8s.io/controller-runtime") ||
					strings.HasPrefix(dep, "github.com/spf13/cobra") {
					t.Errorf("%s depends on %s", name, dep)
				}
			}
		}
	}
}

// goFiles walks the module's Go files outside tests.
func goFiles(t *testing.T, visit func(path, text string)) {
	t.Helper()

	seen := 0
	for _, root := range []string{"../../../pkg", "../../../api", "../../../cmd"} {
		err := filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
			if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}

			b, err := os.ReadFile(path)
			if err != nil {
				return err
			}

			seen++
			visit(filepath.ToSlash(strings.TrimPrefix(path, "../../../")), string(b))

			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	if seen < 20 {
		t.Fatalf("only %d files were read", seen)
	}
}

func TestTSQL_IsWrittenInOnePackageOnly(t *testing.T) {
	t.Parallel()
	statement := regexp.MustCompile(
		`(?i)"[^"\n]*\b(ALTER AVAILABILITY GROUP|CREATE AVAILABILITY GROUP|DROP AVAILABILITY GROUP|sp_set_session_context|SELECT .+ FROM sys\.)`,
	)
	wrap := regexp.MustCompile(`" ?\+\n\s*"`)

	goFiles(t, func(path, text string) {
		if strings.HasPrefix(path, "pkg/sql/tsql/") {
			return
		}

		if m := statement.FindString(wrap.ReplaceAllString(text, "")); m != "" {
			t.Errorf("%s holds T-SQL text %q: it belongs in pkg/sql/tsql", path, m)
		}
	})
}

func TestPureCore_NeverReadsAClock(t *testing.T) {
	t.Parallel()
	clock := regexp.MustCompile(`\btime\.(Now|Since|Until|Sleep|After|Tick|NewTimer|NewTicker)\(|math/rand`)
	goFiles(t, func(path, text string) {
		for _, pure := range slices.Concat(
			[]string{"pkg/messages/advice", "pkg/util/humanize", "pkg/sql/ag"},
			pureCore,
			slices.Collect(maps.Keys(choices)),
		) {
			if strings.HasPrefix(path, pure+"/") && clock.MatchString(text) {
				t.Errorf("%s reads a clock or draws a number: %s", path, clock.FindString(text))
			}
		}
	})
}

// Who may write is read in pkg/sql/decide alone: the way back of replicas knows neither the record nor
// the actions that change it, fence or promote.
func TestRepair_CannotGrantFenceOrPromote(t *testing.T) {
	t.Parallel()
	helps := []string{"Reseat", "Reattach", "TakeOffline", "RestartEndpoints", "Rejoin", "Reseed", "ResumeDatabase"}
	var not []string
	actions := regexp.MustCompile(`(?m)^func \((\w+)\) action\(\)`)
	used := regexp.MustCompile(`\bag\.(\w+)`)
	goFiles(t, func(path, text string) {
		if path != "pkg/sql/ag/action.go" {
			return
		}

		for _, m := range actions.FindAllStringSubmatch(text, -1) {
			if !slices.Contains(helps, m[1]) {
				not = append(not, m[1])
			}
		}
	})

	if !slices.Contains(not, "Swap") || !slices.Contains(not, "Promote") {
		t.Fatalf("pkg/sql/ag/action.go was not understood: %v", not)
	}

	not = append(not, "Authority", "Grant", "Operation")
	goFiles(t, func(path, text string) {
		if !strings.HasPrefix(path, "pkg/sql/repair/") {
			return
		}

		for _, m := range used.FindAllStringSubmatch(text, -1) {
			if slices.Contains(not, m[1]) {
				t.Errorf("%s uses ag.%s: that belongs in pkg/sql/decide", path, m[1])
			}
		}
	})
}

func TestProduct_NeverMentionsTheSimulator(t *testing.T) {
	t.Parallel()
	goFiles(t, func(path, text string) {
		if strings.Contains(strings.ToLower(text), "mssqlsim") {
			t.Errorf("%s mentions the simulated server", path)
		}
	})
}

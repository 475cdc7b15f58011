package arch

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// instancePackages are the parts of the instance manager. pkg/instance itself connects them and may import all.
var instancePackages = siblings{
	"config":       nil,
	"exit":         nil,
	"task":         nil,
	"sidecar":      nil,
	"volume":       {"config", "exit"},
	"sqlservr":     {"volume"},
	"local":        {"volume"},
	"ha":           {"local", "task"},
	"objects":      {"local", "task"},
	"backups":      {"objects"},
	"restore":      {"backups"},
	"monitor":      {"local"},
	"instancetest": {"local"},
}

func TestInstance_PackagesImportWhatTheTableAllows(t *testing.T) {
	t.Parallel()
	instancePackages.check(t, "pkg/instance")
}

// SQL Server is killed by the supervisor, through pkg/instance/sqlservr, at the request of pkg/instance/ha/authority.
// Code that copies jobs or joins databases reaches neither, whatever the table above comes to allow.
func TestInstance_OnlyTheAuthorityAndTheSupervisorCanKillTheServer(t *testing.T) {
	t.Parallel()

	canKill := []string{module + "pkg/instance/ha/authority", module + "pkg/instance/sqlservr"}
	for _, p := range packages(t) {
		if !strings.HasPrefix(p.ImportPath, module+"pkg/instance/") {
			continue
		}

		for _, dep := range p.Deps {
			if slices.Contains(canKill, dep) {
				t.Errorf("%s depends on %s, which can kill the server: pass it the methods that it needs",
					p.ImportPath, dep)
			}
		}
	}

	signals := regexp.MustCompile(
		`\b(syscall|unix)\.(Kill|Tgkill|Exit)\(|\bos\.(Exit|FindProcess|StartProcess)\(|"os/exec"`,
	)
	kill := regexp.MustCompile(`(?m)^.*(\.requestKill\b|\.killRequests <-).*$`)
	var uses []string
	goFiles(t, func(path, text string) {
		file, ok := strings.CutPrefix(path, "pkg/instance/")
		if !ok {
			return
		}

		if found := signals.FindString(text); found != "" && !strings.HasPrefix(file, "sqlservr/") {
			t.Errorf("%s uses %s: processes are started and ended in pkg/instance/sqlservr", path, found)
		}

		if !strings.Contains(file, "/") {
			uses = append(uses, kill.FindAllString(text, -1)...)
		}
	})
	// One line sends the request to the supervisor, and one gives that function to the guard.
	given := func(line string) bool { return strings.Contains(line, "authority.NewGuard(") }
	if len(uses) != 2 || !slices.ContainsFunc(uses, given) {
		t.Errorf("pkg/instance must give its function requestKill to authority.NewGuard only, and uses it in %q", uses)
	}
}

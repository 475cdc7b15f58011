package arch

import (
	"slices"
	"strings"
	"testing"
)

// operatorPackages are the folders below pkg/controller. The root package may import all of them.
var operatorPackages = siblings{
	// These have no client.
	"desired": nil,
	"policy":  {"desired"},
	"scope":   {"policy"},
	"status":  {"scope"},

	// The reconcilers share these.
	"infra":    {"status"},
	"phases":   {"infra"},
	"declared": {"infra"},

	// The reconcilers never import each other.
	"group":         {"phases"},
	"standalone":    {"phases"},
	"serverrestore": {"phases"},
	"restoretest":   {"infra"},
	"database":      {"declared", "phases"},
	"login":         {"declared"},
	"journaling":    {"declared", "infra"},
}

func TestController_PackagesImportOnlyWhatTheirRowAllows(t *testing.T) {
	t.Parallel()
	operatorPackages.check(t, "pkg/controller")
}

// The status is a function of the facts. Every call to the API server or to SQL Server needs a context, so forbidding
// that import also catches a client that another package hands over.
func TestController_StatusAndScopeMakeNoCalls(t *testing.T) {
	t.Parallel()
	pure := []string{
		module + "pkg/server",
		module + "pkg/server/running",
		module + "pkg/controller/status/requests",
		module + "pkg/controller/scope",
		module + "pkg/controller/status",
		module + "pkg/controller/status/conditions",
		module + "pkg/controller/status/writable",
	}

	forbidden := []string{"context", "net", "os", "database/sql", "k8s.io/client-go", "sigs.k8s.io/controller-runtime"}
	found := 0
	for _, p := range packages(t) {
		if !slices.Contains(pure, p.ImportPath) {
			continue
		}

		found++

		for _, imp := range p.Imports {
			if slices.ContainsFunc(forbidden, func(f string) bool {
				return imp == f || strings.HasPrefix(imp, f+"/")
			}) {
				t.Errorf("%s imports %s: the reconcilers read and write, and this package only computes",
					p.ImportPath, imp)
			}
		}
	}

	if found != len(pure) {
		t.Errorf("found %d of the packages %v", found, pure)
	}
}

package arch

import (
	"slices"
	"strings"
	"testing"
)

func TestPkg_HoldsOnlyTheProductAndTestHelpers(t *testing.T) {
	t.Parallel()

	all := packages(t)
	binary := slices.IndexFunc(all, func(p pkg) bool { return p.ImportPath == module+"cmd/kubectl-mssql" })
	if binary < 0 {
		t.Fatal("cmd/kubectl-mssql was not found")
	}

	for _, p := range all {
		name := strings.TrimPrefix(p.ImportPath, module)
		linked := slices.Contains(all[binary].Deps, p.ImportPath)
		if strings.HasPrefix(name, "pkg/") && !linked && !strings.HasSuffix(name, "test") {
			t.Errorf("%s is not in the binary: a tool belongs in cmd/, and the name of a test helper ends in test",
				name)
		}

		if strings.HasPrefix(name, "cmd/") && linked {
			t.Errorf("the binary links the tool %s", name)
		}
	}
}

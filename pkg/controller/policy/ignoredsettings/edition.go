package ignoredsettings

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// checkEdition reports servers whose edition differs from the spec. A server can keep the edition of its first start,
// and a product key selects its own.
func checkEdition(running Running) []string {
	want := running.Server.Spec.Edition
	var mismatches []string
	for _, replica := range running.Server.Replicas {
		if actual := editionOf(running.Editions[replica]); actual != "" &&
			want != "" &&
			actual != editionOf(string(want)) {
			mismatches = append(mismatches, replica+" runs "+running.Editions[replica])
		}
	}

	if len(mismatches) == 0 {
		return nil
	}

	return []string{
		fmt.Sprintf("edition is %s, but %s. Check which edition your license covers",
			want, strings.Join(mismatches, ", ")),
	}
}

// editionOf normalizes the name of an edition, so that spec.edition can be compared with what a server reports.
// Enterprise and EnterpriseCore give the same result. An unknown name gives "".
func editionOf(name string) string { return strings.TrimSuffix(ag.EditionOf(name, "").Name, "Core") }

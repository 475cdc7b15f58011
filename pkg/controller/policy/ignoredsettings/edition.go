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
	var others []string
	for _, replica := range running.Server.Replicas {
		if actual := editionOf(running.Editions[replica]); actual != "" &&
			want != "" &&
			actual != editionOf(string(want)) {
			others = append(others, replica+" runs "+running.Editions[replica])
		}
	}

	if len(others) == 0 {
		return nil
	}

	return []string{
		fmt.Sprintf("edition is %s, but %s. Check which edition your license covers", want, strings.Join(others, ", ")),
	}
}

// editionOf returns the edition that a name of the spec or of SERVERPROPERTY('Edition') means, or "" if it is unknown.
// Both licenses of Enterprise count as one.
func editionOf(name string) string { return strings.TrimSuffix(ag.EditionOf(name, "").Name, "Core") }

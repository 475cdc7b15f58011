package backups

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Unproven returns a few lines about the databases that the restore tests leave out, or have not reached yet.
func Unproven(databases []v1alpha1.ProvenDatabase) (lines []string) {
	const maxNamed = 3

	var notTestedYet []string
	notShown := 0
	for _, database := range databases {
		switch name := Printable(database.Name); {
		case database.Omitted == "" && database.ProvenAt == nil && database.Failure == "":
			notTestedYet = append(notTestedYet, name)
		case database.Omitted == "":
		// The database was tested.
		case len(lines) == maxNamed:
			notShown++
		case database.ProvenAt == nil:
			lines = append(lines, name+": never proven: "+database.Omitted)
		default:
			lines = append(lines, name+": no longer tested: "+database.Omitted)
		}
	}

	if notShown > 0 {
		lines = append(lines, fmt.Sprintf("and %d more that the tests leave out", notShown))
	}

	notTestedYet = humanize.First(notTestedYet, maxNamed)
	if len(notTestedYet) > 0 {
		lines = append(lines, "not proven yet: "+strings.Join(notTestedYet, ", "))
	}

	return lines
}

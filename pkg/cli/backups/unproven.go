package backups

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Unproven returns a few lines about the databases that the restore tests leave out, or have not reached yet.
func Unproven(databases []v1alpha1.ProvenDatabase) (lines []string) {
	const most = 3

	var later []string
	omitted := 0
	for _, d := range databases {
		switch name := Printable(d.Name); {
		case d.Omitted == "" && d.ProvenAt == nil && d.Failure == "":
			later = append(later, name)
		case d.Omitted == "":
		case len(lines) == most:
			omitted++
		case d.ProvenAt == nil:
			lines = append(lines, name+": never proven: "+d.Omitted)
		default:
			lines = append(lines, name+": no longer tested: "+d.Omitted)
		}
	}

	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("and %d more that the tests leave out", omitted))
	}

	later = humanize.First(later, most)
	if len(later) > 0 {
		lines = append(lines, "not proven yet: "+strings.Join(later, ", "))
	}

	return lines
}

package arguments

import (
	"unicode/utf16"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxSQLNameUnits is the longest name in SQL Server, in UTF-16 units. An emoji takes two of them.
const maxSQLNameUnits = 128

// CheckSQLNames refuses a name that no database, login or role can have, because it is too long. place is the flag or
// the argument that the names come from.
func CheckSQLNames(place string, names ...string) error {
	for _, name := range names {
		if units := len(utf16.Encode([]rune(name))); units > maxSQLNameUnits {
			return exit.Errorf(exit.Usage, "use a shorter name", "%s %q has %d characters, and SQL Server allows %d",
				place, humanize.CutMiddle(name, 40), units, maxSQLNameUnits)
		}
	}

	return nil
}

package agops

import (
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// backupProgress receives the output of a BACKUP statement, and passes on its percentage.
type backupProgress struct{ onPercent func(percent int) }

// msgPercent is "N percent processed."
const msgPercent = 3211

func (backupProgress) Columns([]mssql.Column) error { return nil }
func (backupProgress) Row([]any) error              { return nil }
func (backupProgress) End() error                   { return nil }
func (backupProgress) Affected(int64) error         { return nil }

func (p backupProgress) Notice(n mssql.Notice) error {
	firstWord, _, _ := strings.Cut(n.Text, " ")
	if percent, err := strconv.Atoi(firstWord); err == nil && n.Number == msgPercent {
		p.onPercent(percent)
	}

	return nil
}

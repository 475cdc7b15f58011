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

// Notice passes on the number from the server's message "N percent processed", and ignores other messages.
func (p backupProgress) Notice(notice mssql.Notice) error {
	firstWord, _, _ := strings.Cut(notice.Text, " ")
	if percent, err := strconv.Atoi(firstWord); err == nil && notice.Number == msgPercent {
		p.onPercent(percent)
	}

	return nil
}

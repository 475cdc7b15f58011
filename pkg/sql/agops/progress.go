package agops

import (
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// backupProgress hears from a BACKUP how far it is.
type backupProgress struct{ onPercent func(percent int) }

// msgPercent is "N percent processed."
const msgPercent = 3211

func (backupProgress) Columns([]mssql.Column) error { return nil }
func (backupProgress) Row([]any) error              { return nil }
func (backupProgress) End() error                   { return nil }
func (backupProgress) Affected(int64) error         { return nil }

func (p backupProgress) Notice(n mssql.Notice) error {
	first, _, _ := strings.Cut(n.Text, " ")
	if percent, err := strconv.Atoi(first); err == nil && n.Number == msgPercent {
		p.onPercent(percent)
	}

	return nil
}

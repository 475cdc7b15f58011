package agops

import (
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// progress hears from a BACKUP how far it is.
type progress struct{ say func(percent int) }

// msgPercent is "N percent processed."
const msgPercent = 3211

func (progress) Columns([]mssql.Column) error { return nil }
func (progress) Row([]any) error              { return nil }
func (progress) End() error                   { return nil }
func (progress) Affected(int64) error         { return nil }

func (p progress) Notice(n mssql.Notice) error {
	first, _, _ := strings.Cut(n.Text, " ")
	if percent, err := strconv.Atoi(first); err == nil && n.Number == msgPercent {
		p.say(percent)
	}

	return nil
}

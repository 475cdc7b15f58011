//go:build linux

package simulation

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestRestoreMayLackTheTableOnlyBeforeItsCreation(t *testing.T) {
	t.Parallel()

	created := time.Date(2000, 1, 1, 12, 0, 0, 0, time.UTC)
	earlier := created.Add(-time.Second)
	l := ledger{tableSince: map[string]time.Time{"app": created}}

	missing := &ag.Error{All: []int32{msgInvalidObjectName}}
	alsoDamaged := &ag.Error{All: []int32{8939, msgInvalidObjectName}}

	for _, c := range []struct {
		name, database string
		at             time.Time
		err            error
		explained      bool
	}{
		{"before the creation", "app", earlier, missing, true},
		{"at the creation", "app", created, missing, false},
		{"the latest moment", "app", time.Time{}, missing, false},
		{"another database", "audit", earlier, missing, false},
		{"a second error", "app", earlier, alsoDamaged, false},
		{"a refused restore", "app", earlier, refusedRestore{ag.TaskAnswer{Error: missing}}, false},
	} {
		if got := l.explainsMissingTable(c.database, c.at, c.err); got != c.explained {
			t.Errorf("%s: explained is %t", c.name, got)
		}
	}
}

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
		{name: "before the creation", database: "app", at: earlier, err: missing, explained: true},
		{name: "at the creation", database: "app", at: created, err: missing, explained: false},
		{name: "the latest moment", database: "app", at: time.Time{}, err: missing, explained: false},
		{name: "another database", database: "audit", at: earlier, err: missing, explained: false},
		{name: "a second error", database: "app", at: earlier, err: alsoDamaged, explained: false},
		{
			name:      "a refused restore",
			database:  "app",
			at:        earlier,
			err:       refusedRestore{ag.TaskAnswer{Error: missing}},
			explained: false,
		},
	} {
		if got := l.explainsMissingTable(c.database, c.at, c.err); got != c.explained {
			t.Errorf("%s: explained is %t", c.name, got)
		}
	}
}

package released

import (
	"fmt"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
)

// TestImports_EndWithTheSameBackup: the files of a full backup and one more give the database that they gave.
func TestImports_EndWithTheSameBackup(t *testing.T) {
	t.Parallel()
	file := func(n uint32, kind chain.Kind, database, server, fork string) foreign.File {
		return foreign.File{Headers: []foreign.Header{{
			Source: server,
			Set: chain.Set{
				Kind:      kind,
				Database:  database,
				SetGUID:   fmt.Sprint(n),
				FirstFork: fork,
				LastFork:  fork,
				FirstLSN:  chain.NewLSN(1, n, 0),
				LastLSN:   chain.NewLSN(1, n+1, 0),
				Finish:    time.Unix(int64(n), 0),
			},
		}}}
	}
	Check(t, "imports", func(_ *testing.T, r *Release) {
		full := file(1, chain.Full, "Sales", "A", "1")
		full.Modified = time.Unix(2, 0)

		d, _ := foreign.NewCatalog([]foreign.File{
			full,
			{Doubtful: true, Modified: time.Unix(1, 0)},
		}).Choose("Sales", "")
		if obstacles := d.Incomplete(d.Backup("1").Set); len(obstacles) > 0 {
			r.Broken("an unreadable backup that was copied before the last one", fmt.Sprint(obstacles))
		}

		for thing, c := range map[string]struct {
			second foreign.File
			last   string
		}{
			"a log of another replica is used": {
				second: file(2, chain.Log, "Sales", "B", "1"),
				last:   "2",
			},
			"a source that was restored is taken": {
				second: file(2, chain.Full, "Sales", "A", "2"),
				last:   "2",
			},
			"a copy under another name is ignored": {
				second: file(2, chain.Full, "Test", "A", "2"),
				last:   "1",
			},
			"a log with another letter case is ignored": {
				second: file(2, chain.Log, "SALES", "A", "1"),
				last:   "1",
			},
			"a log after a rename is ignored": {second: file(2, chain.Log, "Shop", "A", "1"), last: "1"},
			"the newer of an original and its copy is taken": {
				second: file(2, chain.Full, "Sales", "B", "2"),
				last:   "2",
			},
		} {
			d, obstacles := foreign.NewCatalog([]foreign.File{
				file(1, chain.Full, "Sales", "A", "1"),
				c.second,
			}).Choose("Sales", "")
			if d == nil {
				r.Broken(thing, fmt.Sprint(obstacles))
			} else if plan, obstacles := d.Plan(); len(obstacles) > 0 ||
				plan.Steps[len(plan.Steps)-1].Set.ID != c.last {
				r.Broken(thing, "the import does not end with backup "+c.last)
			}
		}
	})
}

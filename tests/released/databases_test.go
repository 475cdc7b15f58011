package released

import (
	"context"
	"errors"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// TestDatabases_JoinByThemselves: whoever declares a database that is there finds it in the group.
func TestDatabases_JoinByThemselves(t *testing.T) {
	t.Parallel()
	Check(t, "databases", func(t *testing.T, r *Release) {
		for thing, bytes := range map[string]int64{
			"a small one joins its group by itself":     8 << 20,
			"one of any size joins its group by itself": 2 << 30,
		} {
			server := mssqltest.New(
				mssqltest.Rule{
					Contains: "AS log_chain",
					Answer: mssqltest.Answer{Results: []mssql.Result{mssqltest.Table(
						[]string{
							tsql.DatabaseName, tsql.DatabaseState, tsql.DatabaseModel, tsql.DatabaseLogChain,
							tsql.DatabasePages,
						},
						[]any{"app", int64(0), int64(1), int64(1), bytes / 8192})}},
				},
				mssqltest.Rule{
					Contains: "AS synchronized",
					Answer: mssqltest.Answer{Results: []mssql.Result{mssqltest.Table(
						[]string{tsql.CopySecondaries, tsql.CopySynchronized, tsql.DatabaseGrouped},
						[]any{int64(1), int64(1), int64(1)})}},
				},
			)
			j := agops.Joining{
				Dial:           func(context.Context) (mssql.Conn, error) { return server, nil },
				Clock:          clocktesting.NewFakeClock(time.Unix(0, 0)),
				Task:           ag.DatabaseTask{Group: "ag1", Name: "app"},
				ReportProgress: func(string, int) {},
			}

			_, err := j.Run(t.Context())
			var e *ag.Error
			if errors.As(err, &e) && e.Kind == ag.ErrPerson {
				r.Broken(thing, e.Error())
			} else if err != nil {
				t.Errorf("%s: %v", thing, err)
			}
		}
	})
}

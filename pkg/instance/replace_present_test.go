//go:build linux

package instance

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestReplace_ToNowKeepsAllRowsAfterAForeignLogBackup(t *testing.T) {
	t.Parallel()

	for name, failover := range map[string]bool{"one primary": false, "a failover during the swap": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := startReplacement(t, 3, false)
				r.run(0, "BACKUP LOG orders TO DISK = N'NUL'")

				r.task.Source.At, r.task.Source.NotBefore = time.Time{}, r.insert(3)
				if failover {
					r.drive(needs(ag.ReplaceSwap))
					// A new primary dates its term back, and backups from after that date do not count.
					taken := time.Now()
					r.until("the backups are old enough", func() bool {
						return time.Since(taken) > r.managers[1].Timing().StatementTimeout+3*time.Second
					})

					for _, x := range interruptions {
						if x.name == "swapped" {
							x.reach(r)
						}
					}

					r.losePrimary()
				}

				if a := r.drive(nil); a.State != ag.TaskDone {
					t.Fatal(a.Error)
				}

				if got := r.values(r.at(), "orders"); !slices.Equal(got, []int{1, 2, 3}) {
					t.Errorf("it has the rows %v", got)
				}
			})
		})
	}
}

package backup_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// idleDatabases returns the listing of databases whose first backups were taken a second apart.
func idleDatabases(count int, first time.Time) (listing backup.Listing) {
	lastLog := time.Now().Add(-40 * time.Minute)

	for i := range count {
		listing.Databases = append(listing.Databases, backup.DatabaseTimeline{
			Name: fmt.Sprintf("db%03d", i),
			Windows: []backup.Window{
				{From: first.Add(time.Duration(i) * time.Second), Until: lastLog, LiveLog: true},
			},
			LastLog: lastLog,
			Live:    backup.Restorable{SavedUntil: time.Now()},
		})
	}

	return listing
}

func TestList_FoldsDatabasesThatAreAlikeIntoTheirCommonTime(t *testing.T) {
	t.Parallel()

	instance := &v1alpha1.SQLServerInstance{ObjectMeta: named("shop")}
	instance.Spec.Backup = policy()

	a := cluster(t, policy())
	a.Add(t, instance)

	first := time.Now().Add(-72 * time.Hour).Truncate(time.Second)
	page(t, a, "shop-0", managerapi.PathBackups, idleDatabases(1, first))
	run(t, a, "backup list shop").want(t, exit.OK, "to now", "only while the server runs", "possible loss ")

	requestsForOne := len(a.Requests())
	a.Forget()

	listing := idleDatabases(100, first)
	listing.Databases[50].Windows[0].LiveLog = false
	listing.Databases[50].Live.State = "OFFLINE"
	listing.Absent = []backup.Restorable{{Database: "a, b", Limit: backup.LimitExcluded}}
	page(t, a, "shop-0", managerapi.PathBackups, listing)

	folded := run(t, a, "backup list shop")
	folded.want(
		t,
		exit.OK,
		"db000, db001, db002 and 96 more",
		"db050 · ",
		"-v shows each",
		"OFFLINE",
		`excluded from backups: "a, b"`,
		first.Add(99*time.Second).Format(time.RFC3339)+" to now",
	)

	if lines, requests := strings.Count(folded.out, "\n"), len(a.Requests()); lines > 25 || requests != requestsForOne {
		t.Errorf("%d lines, and %d requests instead of %d:\n%s", lines, requests, requestsForOne, folded.out)
	}

	run(t, a, "backup list shop -v").want(t, exit.OK, "db001 · ", "db099 · ")
}

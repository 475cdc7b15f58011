//go:build linux

package instance

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// runCloser runs the part of the source that carries out a closure, until the test ends.
func (p *instanceWithStandby) runCloser() {
	var running sync.WaitGroup

	ctx, cancel := context.WithCancel(p.Context())
	running.Go(func() { p.source.managers[0].closer.Loop(ctx) })

	p.Cleanup(func() {
		cancel()
		running.Wait()
	})
}

// askToClose begins a closure, and returns the refusal that the source's instance manager reports to the operator.
func (p *instanceWithStandby) askToClose(closure v1alpha1.Closure) (refusal string) {
	source := p.source.managers[0]

	closure.Stage = v1alpha1.ClosureBegun
	source.applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})
	p.source.until("the check", func() bool { return source.buildStatus().Archive.ClosureCheck.Closure == closure.ID })

	if obstacle := source.closer.Check().Obstacle; obstacle != nil {
		return obstacle.Message
	}

	return ""
}

// finishCutover lets the source take its last backups, and opens the standby.
func (p *instanceWithStandby) finishCutover(closure v1alpha1.Closure) {
	closure.Stage = v1alpha1.ClosureFinal
	p.source.managers[0].applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})

	p.open(backup.Cutover{Closure: closure.ID, Without: closure.Scope.Without})
}

func faultOfRetired(kind string, on int) string {
	return fmt.Sprintf("EXEC mssqlsim.fault @database = N'retired', @kind = N'%s', @on = %d", kind, on)
}

func TestCutover_WaitsForADatabaseThatIsBeingRecovered(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "retired")
		p.runCloser()
		p.source.run(0, faultOfRetired("recovering", 1))

		source := p.source.managers[0]
		closure := v1alpha1.Closure{ID: "a", Stage: v1alpha1.ClosureBegun, Scope: &v1alpha1.ClosureScope{}}
		source.applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})
		p.source.until("the first check has ended", func() bool { return source.closer.Report() != nil })
		p.source.run(0, faultOfRetired("recovering", 0))

		if refusal := p.askToClose(closure); refusal != "" {
			t.Errorf("the refusal is %q", refusal)
		}
	})
}

func TestCutover_AnOlderPluginGivesUpARestoringDatabaseByExcludingIt(t *testing.T) {
	t.Parallel()

	released.CheckSince(t, "0.3.0", "closures", func(_ *testing.T, r *released.Release) {
		r.Broken("any one closes a source with a RESTORING database", "it must give that database up")
	})

	synctest.Test(t, func(t *testing.T) {
		p := startPairWithoutHR(t, []string{"hr"}, nil)
		p.runCloser()
		p.source.run(0, "BACKUP LOG hr TO DISK = N'NUL' WITH NORECOVERY")

		if refusal := p.askToClose(v1alpha1.Closure{ID: "older plugin"}); refusal != "" {
			t.Errorf("the refusal is %q", refusal)
		}
	})
}

func TestCutover_TakesTheLastBackupsAfterARestartOfTheClosedSource(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "ledger")
		p.source.run(0, "INSERT INTO ledger.dbo.t VALUES (1)")

		closure := v1alpha1.Closure{ID: "a", Stage: v1alpha1.ClosureFinal}
		p.source.managers[0].applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})
		p.source.restart()
		p.runCloser()

		p.open(backup.Cutover{Closure: closure.ID})
		p.standby.expect(map[string]string{"SELECT COUNT(*) FROM ledger.dbo.t": "1"})
	})
}

func TestSlow_Cutover_OpensTheStandbyOrLeavesTheSourceOpen(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, "starts two servers for each state")

	const set = "ALTER DATABASE retired SET "

	cases := map[string]struct {
		statements []string
		// state is what sys.databases shows afterward, by default ONLINE. shows is a condition on its other columns.
		state ag.DatabaseState
		shows string
		// refusal is empty if the standby must open. canBeGivenUp says whether it then opens without the database.
		refusal      string
		canBeGivenUp bool
	}{
		"ONLINE, MULTI_USER and FULL": {shows: "user_access = 0 AND recovery_model = 1"},
		"SINGLE_USER":                 {statements: []string{set + "SINGLE_USER"}, shows: "user_access = 1"},
		"RESTRICTED_USER":             {statements: []string{set + "RESTRICTED_USER"}, shows: "user_access = 2"},
		"READ_ONLY":                   {statements: []string{set + "READ_ONLY"}, shows: "is_read_only = 1"},
		"AUTO_CLOSE":                  {statements: []string{set + "AUTO_CLOSE ON"}, shows: "is_auto_close_on = 1"},
		"BULK_LOGGED": {
			statements: []string{set + "RECOVERY BULK_LOGGED"},
			shows:      "recovery_model = 2",
		},
		"SIMPLE":                   {statements: []string{set + "RECOVERY SIMPLE"}, shows: "recovery_model = 3"},
		"FULL without a log chain": {statements: []string{set + "RECOVERY SIMPLE", set + "RECOVERY FULL"}},
		"OFFLINE": {
			statements:   []string{set + "OFFLINE"},
			state:        "OFFLINE",
			refusal:      "OFFLINE",
			canBeGivenUp: true,
		},
		"EMERGENCY": {statements: []string{set + "EMERGENCY"}, state: "EMERGENCY", refusal: "EMERGENCY"},
		"SUSPECT":   {statements: []string{faultOfRetired("suspect", 1)}, state: "SUSPECT", refusal: "SUSPECT"},
		"RECOVERING": {
			statements: []string{faultOfRetired("recovering", 1)},
			state:      "RECOVERING",
			refusal:    "RECOVERING",
		},
		"RECOVERY_PENDING": {
			statements: []string{faultOfRetired("pending", 1)},
			state:      "RECOVERY_PENDING",
			refusal:    "RECOVERY_PENDING",
		},
		"RESTORING": {
			statements:   []string{"BACKUP LOG retired TO DISK = N'NUL' WITH NORECOVERY"},
			state:        "RESTORING",
			refusal:      "RESTORING",
			canBeGivenUp: true,
		},
		"STANDBY": {
			statements: []string{
				"BACKUP LOG retired TO DISK = N'NUL' WITH NORECOVERY",
				"RESTORE DATABASE retired WITH STANDBY = N'retired.undo'",
			},
			shows:        "is_in_standby = 1",
			refusal:      "STANDBY",
			canBeGivenUp: true,
		},
		"after a log backup by other software": {
			statements:   []string{"BACKUP LOG retired TO DISK = N'NUL'"},
			refusal:      "hole",
			canBeGivenUp: true,
		},
	}

	for _, state := range ag.DatabaseStates {
		if _, isCovered := cases[string(state)]; !isCovered && state != ag.DatabaseOnline && state != "" {
			t.Errorf("no case has the state %s", state)
		}
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			synctest.Test(t, func(t *testing.T) {
				p := startPair(t, "ledger", "retired")
				p.runCloser()
				p.source.run(0, append([]string{"INSERT INTO retired.dbo.t VALUES (1)"}, c.statements...)...)

				inState := fmt.Sprintf("%s AND name = N'retired' AND state_desc = N'%s' AND %s",
					userDatabases, cmp.Or(c.state, ag.DatabaseOnline), cmp.Or(c.shows, "1 = 1"))
				p.source.expect(map[string]string{inState: "1"})

				closure := v1alpha1.Closure{
					ID:    "all",
					Scope: &v1alpha1.ClosureScope{Followed: []string{"ledger", "retired"}},
				}
				refusal := p.askToClose(closure)
				p.source.run(0, "INSERT INTO ledger.dbo.t VALUES (1)")

				if (refusal == "") != (c.refusal == "") || !strings.Contains(refusal, c.refusal) {
					t.Fatalf("the refusal is %q, want %q", refusal, c.refusal)
				}

				if refusal == "" {
					p.finishCutover(closure)
					p.standby.expect(map[string]string{
						"SELECT COUNT(*) FROM ledger.dbo.t":  "1",
						"SELECT COUNT(*) FROM retired.dbo.t": "1",
					})

					return
				}

				// A plugin of 0.4.0 names no scope, and refuses a database that is OFFLINE itself.
				if name != "OFFLINE" && p.askToClose(v1alpha1.Closure{ID: "older plugin"}) == "" {
					t.Error("the source closes for an older plugin")
				}

				closure = v1alpha1.Closure{
					ID:    "without",
					Scope: &v1alpha1.ClosureScope{Followed: []string{"ledger"}, Without: []string{"retired"}},
				}
				if refusal := p.askToClose(closure); (refusal == "") != c.canBeGivenUp {
					t.Fatalf("with the database given up, the refusal is %q", refusal)
				}

				if c.canBeGivenUp {
					p.finishCutover(closure)
					p.standby.expect(map[string]string{userDatabases: "1", "SELECT COUNT(*) FROM ledger.dbo.t": "1"})
				}
			})
		})
	}
}

//go:build linux

package instance

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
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

	return source.closer.Check().Refusal
}

// finishCutover lets the source take its last backups, and opens the standby.
func (p *instanceWithStandby) finishCutover(closure v1alpha1.Closure) {
	closure.Stage = v1alpha1.ClosureFinal
	p.source.managers[0].applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})

	p.open(backup.Cutover{Closure: closure.ID, Without: closure.Scope.Without})
}

func TestCI_Cutover_OpensTheStandbyOrLeavesTheSourceOpen(t *testing.T) {
	t.Parallel()
	long.OnlyCI(t, "starts two servers for each state")

	const (
		set   = "ALTER DATABASE retired SET "
		fault = "EXEC mssqlsim.fault @database = N'retired', @on = 1, @kind = "
	)

	for name, c := range map[string]struct {
		statements []string
		// refusal is empty if the standby must open. canBeGivenUp says whether it then opens without the database.
		refusal      string
		canBeGivenUp bool
	}{
		"ONLINE, MULTI_USER and FULL": {},
		"SINGLE_USER":                 {statements: []string{set + "SINGLE_USER"}},
		"RESTRICTED_USER":             {statements: []string{set + "RESTRICTED_USER"}},
		"READ_ONLY":                   {statements: []string{set + "READ_ONLY"}},
		"AUTO_CLOSE":                  {statements: []string{set + "AUTO_CLOSE ON"}},
		"BULK_LOGGED":                 {statements: []string{set + "RECOVERY BULK_LOGGED"}},
		"SIMPLE":                      {statements: []string{set + "RECOVERY SIMPLE"}},
		"FULL without a log chain":    {statements: []string{set + "RECOVERY SIMPLE", set + "RECOVERY FULL"}},
		"OFFLINE":                     {statements: []string{set + "OFFLINE"}, refusal: "OFFLINE", canBeGivenUp: true},
		"EMERGENCY":                   {statements: []string{set + "EMERGENCY"}, refusal: "EMERGENCY"},
		"SUSPECT":                     {statements: []string{fault + "N'suspect'"}, refusal: "SUSPECT"},
		"RECOVERY_PENDING":            {statements: []string{fault + "N'pending'"}, refusal: "RECOVERY_PENDING"},
		"RESTORING": {
			statements:   []string{"BACKUP LOG retired TO DISK = N'NUL' WITH NORECOVERY"},
			refusal:      "RESTORING",
			canBeGivenUp: true,
		},
		"after a log backup by other software": {
			statements:   []string{"BACKUP LOG retired TO DISK = N'NUL'"},
			refusal:      "hole",
			canBeGivenUp: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			synctest.Test(t, func(t *testing.T) {
				p := startPair(t, "ledger", "retired")
				p.runCloser()
				p.source.run(0, append([]string{"INSERT INTO retired.dbo.t VALUES (1)"}, c.statements...)...)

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

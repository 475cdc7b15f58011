//go:build linux

package instance

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func TestCutover_AStandbyThatCannotReadTheStoreDoesNotAcceptIt(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "orders")
		p.source.store.SetFaults(storetest.Faults{Before: func(storetest.Op, string) error {
			return errors.New("403 SignatureDoesNotMatch")
		}})

		got := p.look("the standby misses the store", func(r backup.RecoveryReport) bool {
			return r.Standby.State == backup.StandbyBehind
		})
		if got.Standby.Request != "" {
			t.Error("the standby has accepted the request, so a plugin would close the source")
		}
	})
}

func TestCutover_AStandbyAcceptsItOnlyAfterLookingForNewBackups(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "orders")
		newest := p.write("orders")

		got := p.look("the standby accepts", func(r backup.RecoveryReport) bool { return r.Standby.Request != "" })
		if !reaches(newest)(got) {
			t.Errorf("the answer is from before the request: %+v", got.Databases)
		}
	})
}

func TestCutover_AStandbyNamesADatabaseThatGotNoLastBackup(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "ledger", "retired")
		p.runCloser()
		p.source.run(0, "ALTER DATABASE retired SET OFFLINE")

		source := p.source.managers[0]
		closure := v1alpha1.Closure{ID: "closure-1", Stage: v1alpha1.ClosureFinal}
		source.applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})

		got := p.look("the standby has seen the last backups", func(r backup.RecoveryReport) bool {
			return strings.Contains(r.Standby.Waiting, "--without")
		}).Standby

		if !got.NeedsConsent || !slices.Equal(got.LeftBehind, []string{"retired"}) {
			t.Errorf("nothing tells the plugin to stop waiting: %+v", got)
		}

		p.open(backup.Cutover{Closure: closure.ID, Without: []string{"retired"}})
		p.standby.expect(map[string]string{userDatabases: "1"})
	})
}

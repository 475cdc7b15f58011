//go:build linux

package local

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestARecoveryIsNoticedInBothStatesThatShowIt(t *testing.T) {
	t.Parallel()

	for shown, want := range map[ag.DatabaseState]bool{
		ag.DatabaseRecovering:      true,
		ag.DatabaseRecoveryPending: true,
		ag.DatabaseOffline:         false,
		ag.DatabaseOnline:          false,
	} {
		var state State

		state.addLocalCopy("orders", ag.SyncNotSynchronizing, shown)
		state.addLocalCopy("stock", ag.SyncSynchronized, ag.DatabaseOnline)

		if state.IsRecovering != want {
			t.Errorf("%s: IsRecovering is %t, want %t", shown, state.IsRecovering, want)
		}
	}
}

package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAPrimaryWithAnOpenPortIsNotReplacedWhileItsRecoveryAdvances(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		advances, isPortClosed, isReplaced bool
	}{
		{advances: true},
		{advances: true, isPortClosed: true, isReplaced: true},
		{isReplaced: true},
	} {
		in := settledInput(t)
		primary := in.Snapshot.Find("mssql-0")
		primary.Local.CommitPendingFor = time.Minute
		primary.Manager.Backlog = &ag.Backlog{Work: []ag.Work{{Kind: ag.WorkRecovering, Advancing: c.advances}}}

		for _, name := range []string{"mssql-1", "mssql-2"} {
			secondary := in.Snapshot.Find(name)
			secondary.SeenByPrimary.Connected = false
			secondary.Manager.ReachablePeers = []string{"mssql-1", "mssql-2"}

			if c.isPortClosed {
				secondary.Manager.CutOffFrom = primary.Name
			}
		}

		v := newView(in)
		v.watchSoFar.IsolatedSince = v.input.Clock.Ended - time.Minute

		if isReplaced := ruleIsolatedPrimary(v, newDraft(v)) != tryNextRule; isReplaced != c.isReplaced {
			t.Errorf("%+v: replaced: %t", c, isReplaced)
		}
	}
}

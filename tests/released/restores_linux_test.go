package released

import (
	"errors"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/restores"
)

// TestRestores_ChooseAsReleased covers what 0.3.0 chose when no moment or archive was named.
func TestRestores_ChooseAsReleased(t *testing.T) {
	t.Parallel()
	s := storetest.New()
	rig := restores.New(t, s)
	rig.Create("orders")
	rig.BackUp("orders", chain.Full)
	rig.Insert("orders", 1)
	rig.Run("BACKUP LOG orders TO DISK = N'NUL'")
	rig.Restored(restores.Task("orders", time.Time{}, "copy", ag.RestoreBeside))

	var err error
	for _, life := range []string{"first", "second"} {
		rig.Archive, err = archive.Create(t.Context(), s, archive.Info{
			ID:      "demo-" + life,
			Name:    "demo",
			Created: time.Now(),
		})
		rig.Must(err)
		rig.Create(life)
		rig.BackUp(life, chain.Full)
	}

	_, _, err = serverplan.Make(t.Context(), s, serverplan.Request{Recovery: backup.Recovery{Server: "demo"}})
	Check(t, "restores", func(_ *testing.T, r *Release) {
		if len(rig.Rows("copy")) > 0 {
			r.Broken("now is the end of the backups", "it has later rows")
		}

		if refusal, is := errors.AsType[*serverplan.Refusal](err); is {
			r.Broken("a recovery takes the newest archive", refusal.Message)
		}
	})
}

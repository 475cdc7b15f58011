//go:build linux

package serverobjects

import (
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

func TestLoginTask_ARestartBeforeTheAnswerLosesNoGrant(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE DATABASE [orders]")
		s.done(inOrders("web", "db_owner")) // the answer never reaches the status

		known, err := volume.OpenObjects(s.m.Options.DataDir)
		if err != nil {
			t.Fatal(err)
		}

		s.m.Objects = known
		want := inOrders("web", "db_datareader")
		want.RevokeUndeclared = true
		s.done(want)
		s.has("db_datareader", rolesIn("orders", "web"))
	})
}

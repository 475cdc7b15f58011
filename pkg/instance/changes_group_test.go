//go:build linux

package instance

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/changes"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

func TestChanges_StatementsOfAnAdministratorAreNews(t *testing.T) {
	long.Only(t, "waits for readings in real time")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 2, true)
		g.declared(0, "orders")
		g.synchronized(0)
		ctx, cancel := context.WithCancel(t.Context())
		var rounds sync.WaitGroup
		defer rounds.Wait()
		defer cancel()

		for _, m := range g.managers {
			m.changes = changes.New(m.Server, m.buildStatus)
			rounds.Go(func() { m.changes.Loop(ctx) })
		}

		for _, c := range []struct {
			on    int
			batch string
		}{
			{on: 0, batch: "CREATE DATABASE [other]"},
			{on: 0, batch: "ALTER DATABASE [other] SET RECOVERY SIMPLE"},
			{on: 1, batch: "ALTER DATABASE [orders] SET HADR SUSPEND"},
			{on: 0, batch: "ALTER AVAILABILITY GROUP [ag1] REMOVE DATABASE [orders]"},
		} {
			h := handler{g.managers[c.on]}
			var before ag.ChangePoll
			quiet := func() bool {
				for range 2 {
					if !h.PollChanges(ctx, before.Change).Unchanged(before) {
						return false
					}
				}

				return true
			}
			g.until("the number rests", func() bool {
				status := h.Status(ctx)
				before = status.ChangePoll()

				return quiet()
			})
			g.run(c.on, c.batch)
			g.until(c.batch+" is news", func() bool { return h.PollChanges(ctx, before.Change).Change > before.Change })
		}
	})
}

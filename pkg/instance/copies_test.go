//go:build linux

package instance

import (
	"context"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// slowCopies takes long to tell of the group's copies.
type slowCopies struct {
	mssql.Conn
	batch string
}

func (c slowCopies) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if batch == c.batch {
		select {
		case <-time.After(40 * time.Second):
		case <-ctx.Done():
			return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "no answer in time"}
		}
	}

	return c.Conn.Query(ctx, batch)
}

func TestCopies_AServerWithManyDatabasesGetsTheTimeToTell(t *testing.T) {
	t.Parallel()
	withPreparedManager(t, func(b *managerFixture) {
		usual := b.m.Dial
		b.m.Dial = func(ctx context.Context, user, password string) (mssql.Conn, error) {
			c, err := usual(ctx, user, password)
			return slowCopies{Conn: c, batch: tsql.ManagerCopies(b.m.Config.Group)}, err
		}
	}, func(t *testing.T, b *managerFixture) {
		b.run(3 * time.Minute)

		if c := b.m.View.Snapshot().Copies; len(c.Copies) == 0 {
			t.Error("nothing is known of the copies")
		}
	})
}

package agops

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// rejoinPause between two looks, or two tries, of a replica that is rejoined.
const rejoinPause = 2 * time.Second

// rejoinReplica takes a replica out of the group, in separate steps: DROP takes effect after its answer, and
// until then JOIN is refused and a copy cannot be dropped. drop names the databases to reseed. The setup
// then lets the replica's instance manager join again; only for a manager without tasks is that done here.
func (x SQLExecutor) rejoinReplica(
	ctx context.Context,
	pass Pass,
	replica string,
	g ag.Guard,
	drop []string,
) *ag.Error {
	group, roles := pass.Policy.Group, nonPrimaryRoles()
	if g.Role != ag.RoleUnknown {
		roles = []ag.Role{g.Role}
	}

	return x.withSession(ctx, pass, replica, joinTimeout, func(ctx context.Context, conn mssql.Conn) error {
		if err := x.sendGuarded(ctx, conn, pass, replica, g, roles, tsql.Leave); err != nil {
			return err
		}

		if err := x.retryUntilDone(ctx, func() (bool, error) { return hasLeftGroup(ctx, conn, group) }); err != nil {
			return err
		}

		for _, name := range drop {
			if err := conn.Exec(ctx, tsql.DropCopy(name)); err != nil {
				return err
			}
		}

		seen := pass.Snapshot.Find(replica)
		if seen == nil || seen.Manager.Level >= ag.LevelTasks {
			return nil
		}

		return MakeMember(ctx, conn, x.Clock, ag.MemberTask{
			Group:    group,
			External: pass.Policy.External,
			Replica:  ag.ConfiguredReplica{Server: replica, Mode: seen.Mode},
		}, pass.Policy.Timing.Q, "", func(string) {})
	})
}

func hasLeftGroup(ctx context.Context, conn mssql.Conn, group string) (bool, error) {
	results, err := conn.Query(ctx, tsql.Left(group))
	if err != nil {
		return false, err
	}

	left := len(results) == 1 && len(results[0].Rows) == 1 && results[0].Row(0).Int(tsql.LeftColumn) == 0

	return left, &ag.Error{
		Kind:    ag.ErrMsg,
		Number:  ag.MsgGroupUninitialized,
		Message: "the server has not finished leaving the group yet",
	}
}

// retryUntilDone tries until it is done or the time is over, as long as the server answers with errors of
// its own; it returns what the last try said.
func (x SQLExecutor) retryUntilDone(ctx context.Context, try func() (done bool, err error)) error {
	for {
		done, err := try()
		if done {
			return nil
		}

		if mssql.AsError(err).Kind != ag.ErrMsg {
			return err
		}

		select {
		case <-ctx.Done():
			return err
		case <-x.Clock.After(rejoinPause):
		}
	}
}

//go:build linux

package restore

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// RESTORE turns Service Broker off, and a database in a group cannot turn it on.

const msgBrokerTaken = 9772

// recordBrokerSetting remembers what the newest step that knows it says about Service Broker.
func (j *job) recordBrokerSetting(steps []chain.Step) {
	for i := range steps {
		j.note.Broker = cmp.Or(steps[i].Set.Broker, j.note.Broker)
	}
}

// restoreBrokerSetting turns Service Broker on again, or says why it is off. A copy to look at and a restore test must
// not deliver the messages of their source, and a replacement does this in its swap.
func (j *job) restoreBrokerSetting(ctx context.Context, c mssql.Conn, name string) (remarks []string, err error) {
	replaces := slices.ContainsFunc(j.Objects.Get().Replacements, func(n volume.ReplaceNote) bool {
		return n.Restore == j.task.Identity
	})
	off := func(why, option string) []string {
		return []string{
			"Service Broker was not turned on in database " + name + ": " + why +
				"; if queues or query notifications need it, set " +
				option + " while the database is in no group",
		}
	}
	switch n := j.note; {
	case n.Outcome != ag.RestoreOrdinary, j.Config.RestoreTest, replaces, n.Broker != nil && !*n.Broker:
		return nil, nil
	case n.Broker == nil && n.Report.Import != nil:
		return off("it was imported without --enable-broker (importFrom.enableBroker)", "ENABLE_BROKER"), nil
	case n.Broker == nil:
		return off("its backups do not say whether it was on", "ENABLE_BROKER"), nil
	}

	switch err := execBatch(ctx, c, tsql.EnableBroker(name)); {
	case err == nil, isServerUnreachable(err), ctx.Err() != nil:
		return nil, errors.Join(err, ctx.Err())
	case mssql.AsError(err).Has(msgBrokerTaken):
		return off("another copy on this server has it on", "NEW_BROKER"), nil
	default:
		return off(describeError(err), "ENABLE_BROKER"), nil
	}
}

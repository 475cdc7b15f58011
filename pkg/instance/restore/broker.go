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

// recordBrokerSetting remembers whether Service Broker was on in the source database, because RESTORE turns it off. A
// backup's Broker is nil if it does not say, so the newest backup that does say decides.
func (j *job) recordBrokerSetting(steps []chain.Step) {
	for i := range steps {
		j.note.Broker = cmp.Or(steps[i].Set.Broker, j.note.Broker)
	}
}

// restoreBrokerSetting turns Service Broker on in the restored database if it was on in the source,
// because RESTORE turns it off. If the setting is unknown or SQL Server refuses it, the remarks tell the
// user, and the restore still succeeds.
func (j *job) restoreBrokerSetting(ctx context.Context, conn mssql.Conn, name string) (remarks []string, err error) {
	isReplacement := slices.ContainsFunc(j.Objects.Get().Replacements, func(note volume.ReplaceNote) bool {
		return note.Restore == j.task.Identity
	})
	remarkOff := func(why, option string) []string {
		return []string{
			"Service Broker was not turned on in database " + name + ": " + why +
				"; if queues or query notifications need it, set " +
				option + " while the database is in no group",
		}
	}

	note := j.note
	// A side-by-side copy and a restore test must not deliver the messages of their source. A restore that replaces a
	// live database gets the setting later, when the two databases are swapped.
	mustNotEnable := note.Outcome != ag.RestoreOrdinary || j.Config.RestoreTest || isReplacement
	wasOffInSource := note.Broker != nil && !*note.Broker

	switch {
	case mustNotEnable || wasOffInSource:
		return nil, nil
	case note.Broker == nil && note.Report.Import != nil:
		return remarkOff("it was imported without --enable-broker (importFrom.enableBroker)", "ENABLE_BROKER"), nil
	case note.Broker == nil:
		return remarkOff("its backups do not say whether it was on", "ENABLE_BROKER"), nil
	}

	switch err := execBatch(ctx, conn, tsql.EnableBroker(name)); {
	case err == nil, isServerUnreachable(err), ctx.Err() != nil:
		// This is nil on success. An interruption is returned as an error, not as a remark.
		return nil, errors.Join(err, ctx.Err())
	case mssql.AsError(err).Has(msgBrokerTaken):
		return remarkOff("another copy on this server has it on", "NEW_BROKER"), nil
	default:
		return remarkOff(describeError(err), "ENABLE_BROKER"), nil
	}
}

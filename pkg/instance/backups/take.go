//go:build linux

package backups

import (
	"context"
	"errors"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Messages of SQL Server.
const (
	msgLeftOver      = 983
	msgNoCompression = 1844
	msgNoHistory     = 3009
	msgTerminated    = 3013
	msgSerialized    = 3023
	msgNoBase        = 3035
	msgDamagedPage   = 3043
	msgDamagedLog    = 3049
	msgExpired       = 3096
	msgCannotOpen    = 3201
	msgCannotWrite   = 3202
	msgSimple        = 4208
	msgNoLogChain    = 4214
)

// stopAtStep is a unit that STOPAT can express. The finish of a backup is rounded up to it, because a
// restore to a time between two such values stops at the earlier one, and SQL Server refuses a time
// before the end of the full backup (Msg 4335).
const stopAtStep = 10 * time.Millisecond

func has(err error, numbers ...int32) bool {
	return err != nil && slices.ContainsFunc(numbers, mssql.AsError(err).Has)
}

var errRestoredCopy = errors.New("the database is a restored copy")

// take runs the backup of a job within statement, and describes it within ctx. It returns an entry if a file can be in
// the spool, also with an error.
func (d *archiver) take(ctx, statement context.Context, j *job) (e *entry, err error) {
	err = d.WithSysadmin(statement, func(c mssql.Conn) error {
		if err := d.check(statement, c, j); err != nil {
			return err
		}

		// The draft is durable before the statement, so that a later run knows whose file this is.
		draft := &entry{set: j.set}

		draft.set.Start = d.now()
		draft.set.Quiet = j.facts.Quiet
		if err := d.save(draft.set); err != nil {
			return err
		}

		e = draft
		err := d.execute(statement, c, j, &e.set)
		if err != nil && !has(err, msgNoHistory) {
			// After any other failure, such as the end of the session, the backup can have finished.
			if has(err, msgTerminated) || mssql.AsError(err).Kind == ag.ErrGuard {
				d.remove(e.set)
				e = nil
			}

			return err
		}

		e.set.Finish = d.now().Truncate(stopAtStep).Add(stopAtStep)

		return d.finish(ctx, c, e, true)
	})
	if err != nil && statement.Err() != nil {
		err = context.Cause(statement)
	}

	return e, err
}

func (d *archiver) groupOf(j *job) string {
	if j.facts.Grouped {
		return d.Config.Group
	}

	return ""
}

// execute sends the statement, and again without compression if the edition has none.
func (d *archiver) execute(ctx context.Context, c mssql.Conn, j *job, set *chain.Set) error {
	b := tsql.Backup{
		Group:        d.groupOf(j),
		Database:     set.Database,
		File:         d.site.Disk.Path(d.dataFile(*set)),
		ID:           set.ID,
		Log:          j.Kind == chain.Log,
		Differential: j.Kind == chain.Differential,
		CopyOnly:     j.CopyOnly,
		Compress:     !d.uncompressed.Load(),
		Tail:         j.request != nil && j.request.tail,
		Certificate:  j.certificate,
	}
	err := mssql.ExecGuarded(ctx, c, tsql.TakeBackup(b))
	if has(err, msgNoCompression) && b.Compress {
		d.uncompressed.Store(true)
		b.Compress = false
		err = mssql.ExecGuarded(ctx, c, tsql.TakeBackup(b))
	}

	return err
}

func (d *archiver) discard(ctx context.Context, j *job) error {
	err := d.WithSysadmin(ctx, func(c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, tsql.DiscardLog(d.groupOf(j), j.facts.Name))
	})
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}

	return err
}

// check refuses a data backup that must not begin, and adds the certificates to the draft.
func (d *archiver) check(ctx context.Context, c mssql.Conn, j *job) error {
	if err := d.readEncryption(ctx, c, j); err != nil || j.Kind == chain.Log {
		return err
	}

	// A restore sets the mark a moment after the database opens, so the survey can have missed it.
	if j.request == nil && !j.facts.Grouped && !j.facts.System {
		if restored, _ := isRestoredCopy(ctx, c, j.facts.Name); restored {
			return errRestoredCopy
		}
	}

	return d.checkSpace(ctx, c, j)
}

// refusal is a failure with its sentences for the status.
type refusal struct{ reason, message, remedy string }

func (r *refusal) Error() string { return r.message }

// resize returns the command that enlarges the volume for the files of a kind.
func (d *archiver) resize(kind v1alpha1.VolumeKind) string {
	volumes, _ := d.site.Volumes() // without them, the data volume is named
	return advice.For(d.Config.Namespace, d.Config.Name).Resize(volumes.For(kind).SizeFlag(), "SIZE")
}

// givesWay reports whether a backup is simply taken at the next turn: the next survey shows what to do instead.
func givesWay(err error) bool {
	return mssql.AsError(err).Kind == ag.ErrGuard || has(err, msgSerialized, msgNoBase, msgSimple, msgNoLogChain)
}

// explain turns a failure into sentences that stay the same while it lasts.
func (d *archiver) explain(j *job, err error) *refusal {
	var r *refusal

	var c canceled
	what := j.String()
	switch {
	case errors.As(err, &r):
		return r
	case errors.As(err, &c):
		return &refusal{reason: rules.ReasonCanceled, message: what + " was canceled because " + string(c), remedy: ""}
	case has(err, msgDamagedPage, msgDamagedLog):
		return &refusal{
			reason:  rules.ReasonDamagedPages,
			message: j.facts.Name + " has damaged pages, so " + what + " fails",
			remedy: "run DBCC CHECKDB, and restore the database from the backups before the damage: " +
				advice.For(d.Config.Namespace, d.Config.Name).RestoreDatabase(j.facts.Name),
		}
	case has(err, msgExpired):
		return &refusal{
			reason:  rules.ReasonBackupFailed,
			message: what + " cannot be encrypted, because the certificate has expired",
			remedy:  "put a valid one into the Secret of spec.encryption.certificateSecretRef",
		}
	case errors.Is(err, syscall.ENOSPC), has(err, msgCannotWrite):
		return &refusal{
			reason:  rules.ReasonNoSpace,
			message: what + " cannot be written: the volume of " + d.Identity.Pod + " is full or fails",
			remedy:  d.resize(v1alpha1.VolumeBackup),
		}
	}

	cause, _, _ := strings.Cut(strings.ReplaceAll(err.Error(), j.set.ID, "*"), " | ")

	return &refusal{
		reason:  rules.ReasonBackupFailed,
		message: what + " fails: " + cause,
		remedy:  "read the error log: " + advice.For(d.Config.Namespace, d.Config.Name).Logs(),
	}
}

func kindLabel(k chain.Kind) string { return strings.ToLower(string(k)) }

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

func hasMessage(err error, numbers ...int32) bool {
	return err != nil && slices.ContainsFunc(numbers, mssql.AsError(err).Has)
}

var errRestoredCopy = errors.New("the database is a restored copy")

// takeBackup runs the backup of a job within statement, and describes it within ctx. It returns an entry if a file can
// be in the spool, also with an error.
func (a *archiver) takeBackup(ctx, statement context.Context, j *job) (e *entry, err error) {
	err = a.WithSysadmin(statement, func(c mssql.Conn) error {
		if err := a.checkBeforeBackup(statement, c, j); err != nil {
			return err
		}

		// The draft is durable before the statement, so that a later run knows whose file this is.
		draft := &entry{set: j.set}

		draft.set.Start = a.now()
		draft.set.Quiet = j.facts.Quiet
		if err := a.saveManifest(draft.set); err != nil {
			return err
		}

		e = draft
		err := a.executeBackup(statement, c, j, &e.set)
		if err != nil && !hasMessage(err, msgNoHistory) {
			// After any other failure, such as the end of the session, the backup can have finished.
			if hasMessage(err, msgTerminated) || mssql.AsError(err).Kind == ag.ErrGuard {
				a.removeFromSpool(e.set)
				e = nil
			}

			return err
		}

		e.set.Finish = a.now().Truncate(stopAtStep).Add(stopAtStep)

		return a.completeManifest(ctx, c, e, true)
	})
	if err != nil && statement.Err() != nil {
		err = context.Cause(statement)
	}

	return e, err
}

func (a *archiver) groupOf(j *job) string {
	if j.facts.Grouped {
		return a.Config.Group
	}

	return ""
}

// executeBackup sends the statement, and again without compression if the edition has none.
func (a *archiver) executeBackup(ctx context.Context, c mssql.Conn, j *job, set *chain.Set) error {
	b := tsql.Backup{
		Group:        a.groupOf(j),
		Database:     set.Database,
		File:         a.site.Disk.Path(a.dataFile(*set)),
		ID:           set.ID,
		Log:          j.Kind == chain.Log,
		Differential: j.Kind == chain.Differential,
		CopyOnly:     j.CopyOnly,
		Compress:     !a.uncompressed.Load(),
		Tail:         j.request != nil && j.request.tail,
		Certificate:  j.certificate,
	}
	err := mssql.ExecGuarded(ctx, c, tsql.TakeBackup(b))
	if hasMessage(err, msgNoCompression) && b.Compress {
		a.uncompressed.Store(true)
		b.Compress = false
		err = mssql.ExecGuarded(ctx, c, tsql.TakeBackup(b))
	}

	return err
}

func (a *archiver) discardLog(ctx context.Context, j *job) error {
	err := a.WithSysadmin(ctx, func(c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, tsql.DiscardLog(a.groupOf(j), j.facts.Name))
	})
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}

	return err
}

// checkBeforeBackup refuses a data backup that must not begin, and adds the certificates to the draft.
func (a *archiver) checkBeforeBackup(ctx context.Context, c mssql.Conn, j *job) error {
	if err := a.readEncryption(ctx, c, j); err != nil || j.Kind == chain.Log {
		return err
	}

	// A restore sets the mark a moment after the database opens, so the survey can have missed it.
	if j.request == nil && !j.facts.Grouped && !j.facts.System {
		if restored, _ := isRestoredCopy(ctx, c, j.facts.Name); restored {
			return errRestoredCopy
		}
	}

	return a.checkSpace(ctx, c, j)
}

// explainedError is a failure with its sentences for the status.
type explainedError struct{ reason, message, remedy string }

func (r *explainedError) Error() string { return r.message }

// resizeCommand returns the command that enlarges the volume for the files of a kind.
func (a *archiver) resizeCommand(kind v1alpha1.VolumeKind) string {
	volumes, _ := a.site.Volumes() // without them, the data volume is named
	return advice.For(a.Config.Namespace, a.Config.Name).Resize(volumes.For(kind).SizeFlag(), "SIZE")
}

// isPostponed reports whether a backup is simply taken at the next turn: the next survey shows what to do instead.
func isPostponed(err error) bool {
	return mssql.AsError(err).Kind == ag.ErrGuard || hasMessage(err, msgSerialized, msgNoBase, msgSimple, msgNoLogChain)
}

// explainFailure turns a failure into sentences that stay the same while it lasts.
func (a *archiver) explainFailure(j *job, err error) *explainedError {
	var r *explainedError

	var c canceledError
	what := j.String()
	switch {
	case errors.As(err, &r):
		return r
	case errors.As(err, &c):
		return &explainedError{
			reason:  rules.ReasonCanceled,
			message: what + " was canceled because " + string(c),
			remedy:  "",
		}
	case hasMessage(err, msgDamagedPage, msgDamagedLog):
		return &explainedError{
			reason:  rules.ReasonDamagedPages,
			message: j.facts.Name + " has damaged pages, so " + what + " fails",
			remedy: "run DBCC CHECKDB, and restore the database from the backups before the damage: " +
				advice.For(a.Config.Namespace, a.Config.Name).RestoreDatabase(j.facts.Name),
		}
	case hasMessage(err, msgExpired):
		return &explainedError{
			reason:  rules.ReasonBackupFailed,
			message: what + " cannot be encrypted, because the certificate has expired",
			remedy:  "put a valid one into the Secret of spec.encryption.certificateSecretRef",
		}
	case errors.Is(err, syscall.ENOSPC), hasMessage(err, msgCannotWrite):
		return &explainedError{
			reason:  rules.ReasonNoSpace,
			message: what + " cannot be written: the volume of " + a.Identity.Pod + " is full or fails",
			remedy:  a.resizeCommand(v1alpha1.VolumeBackup),
		}
	}

	cause, _, _ := strings.Cut(strings.ReplaceAll(err.Error(), j.set.ID, "*"), " | ")

	return &explainedError{
		reason:  rules.ReasonBackupFailed,
		message: what + " fails: " + cause,
		remedy:  "read the error log: " + advice.For(a.Config.Namespace, a.Config.Name).Logs(),
	}
}

func kindLabel(k chain.Kind) string { return strings.ToLower(string(k)) }

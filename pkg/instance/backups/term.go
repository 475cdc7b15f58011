//go:build linux

package backups

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/backupheader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// openTimeout is how long a new term waits for its databases to open. A database that opens later has no start in the
// term document, so only its manifests connect it to the previous term.
const openTimeout = 30 * time.Second

// beginTerm reads where the databases stood at the promotion, and puts the term document into the spool. No backup of
// the group's databases begins before that. It does not wait for the store, because a later reading could be from after
// another recovery.
func (a *archiver) beginTerm() {
	primaryTerm := a.serverState.primaryTerm
	isNewTerm := primaryTerm.Epoch != 0 && primaryTerm.Epoch != a.term.Epoch
	if !isNewTerm || !a.scanned {
		return
	}

	if !a.mayBegin(chain.Log, true) || !a.isDue(&a.termStartJob) {
		return
	}

	mayWait := a.monotonicNow()-a.serverState.primaryTermSeenAt < openTimeout

	// The archive shows the last term only if it can be read and no term document is still in the spool.
	var arch *archive.Archive
	if a.opened && !a.storeFailure.Failing() && len(a.pendingTerms) == 0 {
		arch = a.archive
	}

	a.startBackgroundJob(&a.termStartJob, shortPause, 2*statementTimeout, func(ctx context.Context) func() {
		term, err := a.readTerm(ctx, primaryTerm, arch, mayWait)

		return func() { a.recordTermResult(term, err) }
	})
}

// recordTermResult makes the term that readTerm has returned the current one, and queues its document for the store.
// After a failure it schedules another attempt.
func (a *archiver) recordTermResult(term chain.Term, err error) {
	if errors.Is(err, errNotReady) {
		return
	}

	a.recordProblem("TermUnknown", backup.SeverityNote, "cannot read where the databases stood at the promotion",
		"", err)

	if err != nil {
		a.termStartJob.next = a.monotonicNow() + rules.FirstPause
		return
	}

	if !slices.ContainsFunc(a.pendingTerms, func(t chain.Term) bool { return t.Epoch == term.Epoch }) {
		a.pendingTerms = append(a.pendingTerms, term)
	}

	a.term = term
	a.surveyJob.next = 0
	a.hooksJob.next = 0
	a.retentionJob.next = 0
	a.noteForced(term)

	for _, earlier := range term.Earlier {
		a.noteForced(earlier)
	}
}

var errNotReady = errors.New("a database is not open yet, or the Lease does not show the promotion")

// readTerm adds to a term where each database stood at the promotion, and saves the term document in the spool. arch is
// nil while the store cannot be read. If mayWait is true, it returns errNotReady while a database is not open or the
// previous primary is being fenced.
func (a *archiver) readTerm(
	ctx context.Context,
	term chain.Term,
	arch *archive.Archive,
	mayWait bool,
) (chain.Term, error) {
	var opened []rules.Opened

	err := a.WithSysadmin(ctx, func(conn mssql.Conn) error {
		rows, err := queryRows(ctx, conn, tsql.PromotionPoints())
		for _, row := range rows {
			db := rules.Opened{
				Name:     row.Text("name"),
				Family:   backupheader.GUID(row, "family"),
				Fork:     backupheader.GUID(row, "fork"),
				Recovery: backupheader.LSN(row, "start_lsn"),
				NextLog:  backupheader.LSN(row, "next_log"),
			}
			opened = append(opened, db)

			isOpen := db.Fork != ""
			if !isOpen && mayWait {
				return errNotReady
			}
		}

		return err
	})
	if err != nil {
		return term, err
	}

	if a.HasLease() {
		record := a.deps.LeaseState().Record
		if record == nil || record.Epoch != backup.LeaseEpoch(term.Epoch) {
			return term, errNotReady
		}

		isFencing := record.Operation != nil && record.Operation.Phase == ag.PhaseFencing
		if mayWait && isFencing {
			return term, errNotReady
		}

		if a.Omit.Has(ag.FeatureBackupsUseSuccession) {
			record = &ag.Authority{Epoch: record.Epoch}
		}

		term = completeTermFromLease(term, *record, opened)
	} else {
		term = a.completeTermFromArchive(ctx, term, arch, opened)
		err = saveJSON(a.site.Disk, lastTermFile, term.Epoch)
	}

	// A failure to save is only logged. Each manifest repeats its term, so a full volume need not stop the backups that
	// free it.
	saveErr := saveJSON(a.site.Disk, a.termFile(term), term)
	a.LogOnce("backups: term in the spool", errors.Join(err, saveErr))

	return term, nil
}

// completeTermFromLease adds to a term the log positions that the Lease recorded before this promotion and before the
// earlier ones. The Lease has none for a manual promotion, or for one by an older release.
func completeTermFromLease(term chain.Term, record ag.Authority, opened []rules.Opened) chain.Term {
	// The epochs of the archive differ from those of the Lease by a constant. Zero means "none" in both.
	toArchiveEpoch := func(leaseEpoch int64) int64 {
		if leaseEpoch == 0 {
			return 0
		}

		return leaseEpoch + term.Epoch - record.Epoch
	}

	var ownOrigin rules.Origin

	succession, _ := record.Succession()
	for _, start := range succession.Starts {
		origin := rules.Origin{Received: func(database string) chain.LSN {
			lsn, _ := chain.ParseLSN(start.Positions.Of(database)) // zero if there is none
			return lsn
		}}
		if start.Epoch == record.Epoch {
			ownOrigin = origin
			ownOrigin.Again = start.Again
			term.PreviousEpoch = toArchiveEpoch(start.Previous)

			continue
		}

		term.Earlier = append(term.Earlier, chain.Term{
			Epoch:         toArchiveEpoch(start.Epoch),
			PreviousEpoch: toArchiveEpoch(start.Previous),
			Since:         start.At,
			Replica:       start.Replica,
			Forced:        start.Forced,
			Databases:     origin.Databases(opened),
		})
	}

	term.Databases = ownOrigin.Databases(opened)

	return term
}

// lastTermTimeout bounds how long a slow store delays the first backups of a primary without a Lease.
const lastTermTimeout = 5 * time.Second

// completeTermFromArchive adds the starting points of the databases to a term, in a group without a Lease. Every
// promotion there is sent as FORCE, and the instance manager cannot tell whether it lost commits. If the promotion
// began a recovery fork, the term counts as a forced successor of the archive's last term. The first log backup then
// shows which backups of that term it continues.
func (a *archiver) completeTermFromArchive(
	ctx context.Context,
	term chain.Term,
	arch *archive.Archive,
	opened []rules.Opened,
) chain.Term {
	origin := rules.Origin{Again: term.PreviousEpoch != 0}
	if !origin.Again && arch != nil {
		ctx, cancel := context.WithTimeout(ctx, lastTermTimeout)
		defer cancel()
		last, err := arch.LastTerm(ctx)
		a.LogOnce("backups: the last term", err)

		origin.Before = last.Databases
		if last.Epoch < term.Epoch && slices.ContainsFunc(opened, origin.Forked) {
			term.PreviousEpoch = last.Epoch
			term.Forced = true
		}
	}

	term.Databases = origin.Databases(opened)

	return term
}

// copyTermInto repeats in a manifest what the term document says about the manifest's database.
func copyTermInto(set *chain.Set, term chain.Term) {
	set.Epoch = term.Epoch
	set.PreviousEpoch = term.PreviousEpoch
	set.TermSince = term.Since
	set.TermForced = term.Forced

	for _, db := range term.Databases {
		if db.Database == set.Database && (db.Family == set.Family || db.Family == "") {
			set.TermStartLSN = db.StartLSN
			set.TermFork = db.Fork
		}
	}
}

// noteForced remembers a term if it began with the newest forced failover that is known.
func (a *archiver) noteForced(term chain.Term) {
	if term.Forced && (a.lastForcedTerm == nil || term.Epoch > a.lastForcedTerm.Epoch) {
		a.lastForcedTerm = &chain.Term{Epoch: term.Epoch, Since: term.Since}
	}
}

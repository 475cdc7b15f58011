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

// openTimeout is how long a term waits for its databases to open. Only the manifests connect one that opens later.
const openTimeout = 30 * time.Second

// beginTerm reads where the databases stood at the promotion, and puts the term document into the spool.
// No backup of the group's databases begins before that. It does not need the store, because a later
// reading could be from after another recovery.
func (a *archiver) beginTerm() {
	office := a.serverState.primaryTerm
	if office.Epoch == 0 ||
		office.Epoch == a.term.Epoch ||
		!a.scanned ||
		!a.mayBegin(chain.Log, true) ||
		!a.isDue(&a.termStartJob) {
		return
	}

	patient := a.monotonicNow()-a.serverState.primaryTermSeenAt < openTimeout
	var arch *archive.Archive
	if a.opened && !a.storeFailure.Failing() && len(a.pendingTerms) == 0 {
		arch = a.archive
	}

	a.startBackgroundJob(&a.termStartJob, shortPause, 2*statementTimeout, func(ctx context.Context) func() {
		term, err := a.readTerm(ctx, office, arch, patient)

		return func() {
			if errors.Is(err, errNotReady) {
				return
			}

			a.recordProblem("TermUnknown", backup.SeverityNote,
				"cannot read where the databases stood at the promotion",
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
	})
}

var errNotReady = errors.New("a database is not open yet, or the Lease does not show the promotion")

// readTerm completes a term. a is nil while the store cannot be read.
func (a *archiver) readTerm(
	ctx context.Context,
	term chain.Term,
	arch *archive.Archive,
	patient bool,
) (chain.Term, error) {
	var opened []rules.Opened

	err := a.WithSysadmin(ctx, func(c mssql.Conn) error {
		found, err := queryRows(ctx, c, tsql.TermStart())
		for _, row := range found {
			db := rules.Opened{
				Name:     row.Text("name"),
				Family:   backupheader.GUID(row, "family"),
				Fork:     backupheader.GUID(row, "fork"),
				Recovery: backupheader.LSN(row, "start_lsn"),
				NextLog:  backupheader.LSN(row, "next_log"),
			}
			opened = append(opened, db)
			if db.Fork == "" && patient {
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
		if record == nil ||
			record.Epoch != backup.LeaseEpoch(term.Epoch) ||
			(patient && record.Operation != nil && record.Operation.Phase == ag.PhaseFencing) {
			return term, errNotReady
		}

		if a.Omit.Has("succession") {
			record = &ag.Authority{Epoch: record.Epoch}
		}

		term = completeTermFromLease(term, *record, opened)
	} else {
		term = a.completeTermFromArchive(ctx, term, arch, opened)
		err = saveJSON(a.site.Disk, lastTermFile, term.Epoch)
	}

	// Each manifest repeats its term, so a full volume need not stop the backups that free it.
	a.LogOnce("backups: term in the spool", errors.Join(err, saveJSON(a.site.Disk, a.termFile(term), term)))

	return term, nil
}

// completeTermFromLease completes a term with what the Lease has recorded before its promotion, and before the earlier
// ones. A manual promotion or one by an older release has no such note.
func completeTermFromLease(term chain.Term, record ag.Authority, opened []rules.Opened) chain.Term {
	inArchive := func(epoch int64) int64 {
		if epoch == 0 {
			return 0
		}

		return epoch + term.Epoch - record.Epoch
	}

	var own rules.Origin
	succession, _ := record.Succession()
	for _, start := range succession.Starts {
		origin := rules.Origin{Received: func(database string) chain.LSN {
			lsn, _ := chain.ParseLSN(start.Positions.Of(database)) // zero if there is none
			return lsn
		}}
		if start.Epoch == record.Epoch {
			own, own.Again, term.PreviousEpoch = origin, start.Again, inArchive(start.Previous)
			continue
		}

		term.Earlier = append(term.Earlier, chain.Term{
			Epoch:         inArchive(start.Epoch),
			PreviousEpoch: inArchive(start.Previous),
			Since:         start.At,
			Replica:       start.Replica,
			Forced:        start.Forced,
			Databases:     origin.Databases(opened),
		})
	}

	term.Databases = own.Databases(opened)

	return term
}

// lastTermTimeout bounds how long a slow store delays the first backups of a primary without a Lease.
const lastTermTimeout = 5 * time.Second

// completeTermFromArchive completes a term in a group without a Lease. Every promotion there is sent as FORCE, and the
// instance manager cannot tell whether it lost commits. If it began a recovery fork, the first log backup shows which
// backups of the last term it continues.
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

// copyTermInto repeats a term in a manifest.
func copyTermInto(s *chain.Set, t chain.Term) {
	s.Epoch = t.Epoch
	s.PreviousEpoch = t.PreviousEpoch

	s.TermSince = t.Since
	s.TermForced = t.Forced
	for _, db := range t.Databases {
		if db.Database == s.Database && (db.Family == s.Family || db.Family == "") {
			s.TermStartLSN = db.StartLSN
			s.TermFork = db.Fork
		}
	}
}

// noteForced remembers the newest forced failover.
func (a *archiver) noteForced(t chain.Term) {
	if t.Forced && (a.lastForcedTerm == nil || t.Epoch > a.lastForcedTerm.Epoch) {
		a.lastForcedTerm = &chain.Term{Epoch: t.Epoch, Since: t.Since}
	}
}

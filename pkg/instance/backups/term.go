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
func (d *archiver) beginTerm() {
	office := d.standing.office
	if office.Epoch == 0 ||
		office.Epoch == d.term.Epoch ||
		!d.scanned ||
		!d.mayBegin(chain.Log, true) ||
		!d.isDue(&d.termStart) {
		return
	}

	patient := d.mono()-d.standing.officeAt < openTimeout
	var a *archive.Archive
	if d.opened && !d.storeFailure.Failing() && len(d.terms) == 0 {
		a = d.archive
	}

	d.start(&d.termStart, idleTick, 2*statementTimeout, func(ctx context.Context) func() {
		term, err := d.readTerm(ctx, office, a, patient)

		return func() {
			if errors.Is(err, errNotReady) {
				return
			}

			d.trouble("TermUnknown", backup.SeverityNote, "cannot read where the databases stood at the promotion",
				"", err)

			if err != nil {
				d.termStart.next = d.mono() + rules.FirstPause
				return
			}

			if !slices.ContainsFunc(d.terms, func(t chain.Term) bool { return t.Epoch == term.Epoch }) {
				d.terms = append(d.terms, term)
			}

			d.term = term
			d.survey.next = 0
			d.round.next = 0
			d.retention.next = 0
			d.noteForced(term)

			for _, earlier := range term.Earlier {
				d.noteForced(earlier)
			}
		}
	})
}

var errNotReady = errors.New("a database is not open yet, or the Lease does not show the promotion")

// readTerm completes a term. a is nil while the store cannot be read.
func (d *archiver) readTerm(
	ctx context.Context,
	term chain.Term,
	a *archive.Archive,
	patient bool,
) (chain.Term, error) {
	var opened []rules.Opened

	err := d.WithSysadmin(ctx, func(c mssql.Conn) error {
		found, err := rows(ctx, c, tsql.TermStart())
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

	if d.HasLease() {
		record := d.deps.LeaseState().Record
		if record == nil ||
			record.Epoch != backup.LeaseEpoch(term.Epoch) ||
			(patient && record.Operation != nil && record.Operation.Phase == ag.PhaseFencing) {
			return term, errNotReady
		}

		if d.Omit.Has("succession") {
			record = &ag.Authority{Epoch: record.Epoch}
		}

		term = fromRecord(term, *record, opened)
	} else {
		term = d.fromArchive(ctx, term, a, opened)
		err = saveJSON(d.site.Disk, lastTermFile, term.Epoch)
	}

	// Each manifest repeats its term, so a full volume need not stop the backups that free it.
	d.LogOnce("backups: term in the spool", errors.Join(err, saveJSON(d.site.Disk, d.termFile(term), term)))

	return term, nil
}

// fromRecord completes a term with what the Lease has recorded before its promotion, and before the earlier ones. A
// manual promotion or one by an older release has no such note.
func fromRecord(term chain.Term, record ag.Authority, opened []rules.Opened) chain.Term {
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

// fromArchive completes a term in a group without a Lease. Every promotion there is sent as FORCE, and the instance
// manager cannot tell whether it lost commits. If it began a recovery fork, the first log backup shows which backups of
// the last term it continues.
func (d *archiver) fromArchive(
	ctx context.Context,
	term chain.Term,
	a *archive.Archive,
	opened []rules.Opened,
) chain.Term {
	origin := rules.Origin{Again: term.PreviousEpoch != 0}
	if !origin.Again && a != nil {
		ctx, cancel := context.WithTimeout(ctx, lastTermTimeout)
		defer cancel()
		last, err := a.LastTerm(ctx)
		d.LogOnce("backups: the last term", err)

		origin.Before = last.Databases
		if last.Epoch < term.Epoch && slices.ContainsFunc(opened, origin.Forked) {
			term.PreviousEpoch = last.Epoch
			term.Forced = true
		}
	}

	term.Databases = origin.Databases(opened)

	return term
}

// inTerm repeats a term in a manifest.
func inTerm(s *chain.Set, t chain.Term) {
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
func (d *archiver) noteForced(t chain.Term) {
	if t.Forced && (d.forced == nil || t.Epoch > d.forced.Epoch) {
		d.forced = &chain.Term{Epoch: t.Epoch, Since: t.Since}
	}
}

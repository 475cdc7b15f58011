//go:build linux

package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	reasonConflict = "ArchiveConflict"
	// writerSearchInterval is the pause between two searches for another writer. Each looks back twice as
	// far, for late uploads.
	writerSearchInterval = time.Hour
)

// writerSearch is the search for another cluster that writes to the archive (B2).
type writerSearch struct {
	backgroundJob
	// found is true if there is one, and epoch is the term in which it was found.
	found bool
	epoch int64
}

// conflict outlives the archive in which it was found, so that people see why there is a new one.
type conflict struct {
	at      time.Time
	message string
}

func (c conflict) asProblem(now time.Time, active bool) (backup.Problem, bool) {
	return backup.Problem{
		Severity: backup.SeverityConflict,
		Reason:   reasonConflict,
		Since:    c.at,
		Message:  c.message,
		Remedy: "if a copy of this cluster uses the same store, give it another prefix; " +
			"the operator starts a new archive",
	}, active || (!c.at.IsZero() && now.Sub(c.at) < daily)
}

// otherWriterError is the error that names an object of another writer.
type otherWriterError string

func (i otherWriterError) Error() string { return string(i) }

var errNoAuthority = errors.New("this server cannot prove that it is still the primary")

func (a *archiver) hasConflict() bool { return a.writerSearch.found }

// endConflict lets a server that is no longer the primary upload what it has.
func (a *archiver) endConflict() {
	if a.writerSearch.found && a.writerSearch.epoch != a.serverState.primaryTerm.Epoch {
		a.writerSearch.found = false
		a.storeFailure = rules.Failure{}
		a.conflict = conflict{}
		a.needsReplan = true
	}
}

// recordConflictCheck enters the result of work that has looked for another writer, and reports whether
// that work has succeeded.
func (a *archiver) recordConflictCheck(epoch int64, err error) bool {
	other, found := errors.AsType[otherWriterError](err)
	switch {
	case found:
		message := fmt.Sprintf("archive %s has backups of another history than this server's: %s",
			a.policy.Archive, other)
		a.writerSearch.found, a.writerSearch.epoch, a.conflict = true, epoch, conflict{at: a.now(), message: message}
		a.storeFailure.Record(a.now(), reasonConflict, message, "wait for the operator to start a new archive")
		a.Log.Warn("Another server writes to the archive", "archive", a.policy.Archive, "evidence", string(other))
		a.failRequests(errors.New(message))
	case errors.Is(err, errNoAuthority):
		a.termUploadJob.next = a.monotonicNow() + shortPause
	case err != nil:
		a.recordStoreOutage("store", err)
	}

	return err == nil
}

// checkTerms fails if the archive contradicts a term. It does if another run had the same epoch, or one since the
// previous epoch, as when a replaced primary returns in a group without a Lease. A later epoch contradicts only the
// current term: it is then that of a clone.
func (a *archiver) checkTerms(ctx context.Context, arch *archive.Archive, term chain.Term, current bool) error {
	if a.Omit.Has("B2") {
		return nil
	}

	from := term.Epoch
	if term.PreviousEpoch > 0 {
		from = term.PreviousEpoch + 1
	}

	terms, err := arch.Terms(ctx, from)
	for _, t := range terms {
		found := error(otherWriterError(fmt.Sprintf("%s was its primary in epoch %d", t.Replica, t.Epoch)))
		switch {
		case t.Run == term.Run, t.Run == "":
		case t.Epoch <= term.Epoch:
			return found
		case current:
			return cmp.Or(a.confirmAuthority(ctx, term.Epoch, true), found)
		}
	}

	return err
}

// withholdTerm keeps a past term that the archive contradicts, and its sets, out of the store. They stay in
// the spool for people.
func (a *archiver) withholdTerm(term chain.Term, why error) {
	a.pendingTerms = a.pendingTerms[1:]

	n := len(a.entries)
	a.entries = slices.DeleteFunc(a.entries, func(e *entry) bool { return e.set.Epoch == term.Epoch && !e.busy })
	if n == len(a.entries) {
		a.LogOnce("backups: deleting from the spool", a.site.Disk.Remove(a.termFile(term)))
		return
	}

	a.recordProblem("TermWithheld", backup.SeverityNote,
		fmt.Sprintf("the backups of %s from epoch %d do not belong to the archive", a.Identity.Pod, term.Epoch),
		"they are in "+a.site.Disk.Path(a.folder)+"; copy them elsewhere if you need them, then delete them", why)
}

// needsNewArchive gives two primaries without a Lease some time, because the operator demotes one of them.
func (a *archiver) needsNewArchive() bool {
	return a.hasConflict() && (a.HasLease() || a.Config.Group == "" || a.now().Sub(a.conflict.at) >= startupDelay)
}

func (a *archiver) searchForOtherWriterIfDue() {
	if a.writerSearch.next == 0 {
		a.writerSearch.next = a.monotonicNow() + startupDelay
	}

	if !a.ownsArchive() ||
		!a.isStoreReady() ||
		a.currentSurvey == 0 ||
		!a.isDue(&a.writerSearch.backgroundJob) ||
		a.Omit.Has("B2") {
		return
	}

	arch, w := a.archive, archive.Writer{Run: a.Run.Nonce, Epoch: a.term.Epoch, Since: a.deps.LeaseState().StartedAt}
	for _, t := range []time.Time{a.term.Since, a.now().Add(-2 * writerSearchInterval)} {
		if t.After(w.Since) {
			w.Since = t
		}
	}

	for _, db := range a.databases {
		if db.skipReason == "" && a.serverOf(db) == "" {
			w.Databases = append(w.Databases, archive.Database{Name: db.Name, Family: db.Family})
		}
	}

	a.startBackgroundJob(&a.writerSearch.backgroundJob, writerSearchInterval, writerSearchInterval,
		func(ctx context.Context) func() {
			found, err := arch.Intruder(ctx, w)
			if found != nil {
				err = cmp.Or(a.confirmAuthority(ctx, w.Epoch, true), error(otherWriterError("it wrote "+found.Key)))
			}

			return func() { a.recordConflictCheck(w.Epoch, err) }
		})
}

// confirmAuthority waits for a proof of authority in an epoch that was asked for after this call began. A successor's
// objects look like those of another cluster, and only that proof tells them apart. failsafe says whether the word of
// the other instance managers is enough.
func (s *Scheduler) confirmAuthority(ctx context.Context, epoch int64, failsafe bool) error {
	began := s.monotonicNow()
	grant := backup.LeaseEpoch(epoch)
	for s.Config.Group != "" {
		state := s.deps.LeaseState()

		v := s.View.Snapshot()
		p := state.Proof
		switch {
		case v.LastRole != ag.RolePrimary,
			s.HasLease() && state.GrantedEpoch != grant,
			s.monotonicNow()-began > 2*state.Timing.A:
			return errNoAuthority
		case !s.HasLease() && v.LocalKnown, p.Valid && p.Epoch == grant && p.Sent >= began && (failsafe || !p.Failsafe):
			return nil
		case !local.Sleep(ctx, busyTick):
			return ctx.Err()
		}
	}

	return nil
}

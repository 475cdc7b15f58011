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
	// watchPeriod is the pause between two searches for another writer. Each looks back twice as far, for late uploads.
	watchPeriod = time.Hour
)

// watch is the search for another cluster that writes to the archive (B2).
type watch struct {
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

func (c conflict) problem(now time.Time, active bool) (backup.Problem, bool) {
	return backup.Problem{
		Severity: backup.SeverityConflict,
		Reason:   reasonConflict,
		Since:    c.at,
		Message:  c.message,
		Remedy: "if a copy of this cluster uses the same store, give it another prefix; " +
			"the operator starts a new archive",
	}, active || (!c.at.IsZero() && now.Sub(c.at) < daily)
}

// intruder is the error that names an object of another writer.
type intruder string

func (i intruder) Error() string { return string(i) }

var errNoAuthority = errors.New("this server cannot prove that it is still the primary")

func (d *archiver) conflicted() bool { return d.watch.found }

// endConflict lets a server that is no longer the primary upload what it has.
func (d *archiver) endConflict() {
	if d.watch.found && d.watch.epoch != d.standing.office.Epoch {
		d.watch.found = false
		d.storeFailure = rules.Failure{}
		d.conflict = conflict{}
		d.changed = true
	}
}

// afterCheck enters the result of work that has looked for another writer, and reports whether that work has succeeded.
func (d *archiver) afterCheck(epoch int64, err error) bool {
	other, found := errors.AsType[intruder](err)
	switch {
	case found:
		message := fmt.Sprintf("archive %s has backups of another history than this server's: %s",
			d.policy.Archive, other)
		d.watch.found, d.watch.epoch, d.conflict = true, epoch, conflict{at: d.now(), message: message}
		d.storeFailure.Record(d.now(), reasonConflict, message, "wait for the operator to start a new archive")
		d.Log.Warn("Another server writes to the archive", "archive", d.policy.Archive, "evidence", string(other))
		d.failRequests(errors.New(message))
	case errors.Is(err, errNoAuthority):
		d.termPut.next = d.mono() + idleTick
	case err != nil:
		d.storeFailed("store", err)
	}

	return err == nil
}

// checkTerms fails if the archive contradicts a term. It does if another run had the same epoch, or one since the
// previous epoch, as when a replaced primary returns in a group without a Lease. A later epoch contradicts only the
// current term: it is then that of a clone.
func (d *archiver) checkTerms(ctx context.Context, a *archive.Archive, term chain.Term, current bool) error {
	if d.Omit.Has("B2") {
		return nil
	}

	from := term.Epoch
	if term.PreviousEpoch > 0 {
		from = term.PreviousEpoch + 1
	}

	terms, err := a.Terms(ctx, from)
	for _, t := range terms {
		found := error(intruder(fmt.Sprintf("%s was its primary in epoch %d", t.Replica, t.Epoch)))
		switch {
		case t.Run == term.Run, t.Run == "":
		case t.Epoch <= term.Epoch:
			return found
		case current:
			return cmp.Or(d.confirm(ctx, term.Epoch, true), found)
		}
	}

	return err
}

// withhold keeps a past term that the archive contradicts, and its sets, out of the store. They stay in
// the spool for people.
func (d *archiver) withhold(term chain.Term, why error) {
	d.terms = d.terms[1:]

	n := len(d.entries)
	d.entries = slices.DeleteFunc(d.entries, func(e *entry) bool { return e.set.Epoch == term.Epoch && !e.busy })
	if n == len(d.entries) {
		d.LogOnce("backups: deleting from the spool", d.site.Disk.Remove(d.termFile(term)))
		return
	}

	d.trouble("TermWithheld", backup.SeverityNote,
		fmt.Sprintf("the backups of %s from epoch %d do not belong to the archive", d.Identity.Pod, term.Epoch),
		"they are in "+d.site.Disk.Path(d.folder)+"; copy them elsewhere if you need them, then delete them", why)
}

// needsNewArchive gives two primaries without a Lease some time, because the operator demotes one of them.
func (d *archiver) needsNewArchive() bool {
	return d.conflicted() && (d.HasLease() || d.Config.Group == "" || d.now().Sub(d.conflict.at) >= afterStart)
}

func (d *archiver) watchIfDue() {
	if d.watch.next == 0 {
		d.watch.next = d.mono() + afterStart
	}

	if !d.leads() || !d.storeIsOurs() || d.seen == 0 || !d.isDue(&d.watch.backgroundJob) || d.Omit.Has("B2") {
		return
	}

	a, w := d.archive, archive.Writer{Run: d.Run.Nonce, Epoch: d.term.Epoch, Since: d.deps.LeaseState().StartedAt}
	for _, t := range []time.Time{d.term.Since, d.now().Add(-2 * watchPeriod)} {
		if t.After(w.Since) {
			w.Since = t
		}
	}

	for _, db := range d.databases {
		if db.skipped == "" && d.serverOf(db) == "" {
			w.Databases = append(w.Databases, archive.Database{Name: db.Name, Family: db.Family})
		}
	}

	d.start(&d.watch.backgroundJob, watchPeriod, watchPeriod, func(ctx context.Context) func() {
		found, err := a.Intruder(ctx, w)
		if found != nil {
			err = cmp.Or(d.confirm(ctx, w.Epoch, true), error(intruder("it wrote "+found.Key)))
		}

		return func() { d.afterCheck(w.Epoch, err) }
	})
}

// confirm waits for a proof of authority in an epoch that was asked for after this call began. A successor's objects
// look like those of another cluster, and only that proof tells them apart. failsafe says whether the word of the other
// instance managers is enough.
func (k *Scheduler) confirm(ctx context.Context, epoch int64, failsafe bool) error {
	began := k.mono()
	grant := backup.LeaseEpoch(epoch)
	for k.Config.Group != "" {
		state := k.deps.LeaseState()

		v := k.View.Snapshot()
		p := state.Proof
		switch {
		case v.LastRole != ag.RolePrimary,
			k.HasLease() && state.GrantedEpoch != grant,
			k.mono()-began > 2*state.Timing.A:
			return errNoAuthority
		case !k.HasLease() && v.LocalKnown, p.Valid && p.Epoch == grant && p.Sent >= began && (failsafe || !p.Failsafe):
			return nil
		case !local.Sleep(ctx, busyTick):
			return ctx.Err()
		}
	}

	return nil
}

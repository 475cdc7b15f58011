//go:build linux

package backups

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

const (
	// logUploads files of logs and those of the data backups go to the store at the same time, so a large
	// one holds up no log.
	logUploads = 4
	// storeTimeout limits work that consists of a few small requests.
	storeTimeout = 5 * time.Minute
	// longestStall ends an upload that does not advance. It is long, because a store shows no progress
	// while it joins the parts.
	longestStall = 48 * time.Hour
)

// catalog is the state of the store.
type catalog struct {
	own     spool.Own
	archive *archive.Archive
	// opened is true while no request has failed since the archive was opened.
	opened       bool
	storeFailure rules.Failure
	open         backgroundJob

	// term is the one in which the group's databases are backed up now, and forced the newest that began
	// with a forced failover.
	term               chain.Term
	forced             *chain.Term
	termStart, termPut backgroundJob

	uploads, readings int
	watch             watch
}

// connect follows the credentials. A change makes all that has failed try again at once (B9).
func (d *archiver) connect() {
	own, err := d.site.Of(&d.policy)
	switch {
	case err != nil:
		d.storeFailed("store", err)
	case d.own.Store == nil || own.Generation != d.own.Generation:
		d.opened = false
		d.retryNow()
	}

	d.own = own
}

func (d *archiver) retryNow() {
	d.storeFailure.Retry = time.Time{}
	for _, e := range d.entries {
		e.failure.Retry = time.Time{}
	}
}

func (d *archiver) storeFailed(kind string, err error) {
	d.opened = false
	d.changed = true
	if !d.conflicted() {
		d.recordStore(&d.storeFailure, kind, err)
	}

	d.failRequests(withRemedy(err))
}

func (d *archiver) recordStore(f *rules.Failure, kind string, err error) {
	reason := string(store.ReasonOf(err))
	if !f.Waits(d.now()) {
		d.failures.WithLabelValues(kind, reason).Inc()
	}

	f.Record(d.now(), reason, err.Error(), store.RemedyOf(err))
	d.LogOnce("backups: store", err)
}

func withRemedy(err error) error {
	if remedy := store.RemedyOf(err); remedy != "" {
		return fmt.Errorf("%w; %s", err, remedy)
	}

	return err
}

func (d *archiver) storeWorks() {
	if !d.conflicted() {
		d.storeFailure = rules.Failure{}
		d.LogOnce("backups: store", nil)
	}
}

// storeIsOurs reports whether the store works, has all terms, and shows no other writer.
func (d *archiver) storeIsOurs() bool {
	return d.opened &&
		!d.storeFailure.Failing() &&
		len(d.terms) == 0 &&
		(d.Config.Group == "" || d.term.Epoch == d.standing.office.Epoch)
}

// useStore starts the work with the store, in its order: the archive, terms, and then sets.
func (d *archiver) useStore() {
	d.endConflict()

	switch {
	case d.own.Store == nil, !d.scanned, d.conflicted(), d.storeFailure.Waits(d.now()):
	case !d.opened:
		d.openArchive()
	case len(d.terms) > 0:
		d.putTerm()
	default:
		// A store can answer and still refuse writes, so what waits must arrive, or vanish, before the failure ends.
		if d.storeFailure.Failing() && !slices.ContainsFunc(d.entries, (*entry).isFinishedLog) {
			d.storeWorks()
			d.changed = true
		}

		d.beginUploads()
		d.beginReadings()
		d.beginSpans()
		d.watchIfDue()
	}
}

func (d *archiver) openArchive() {
	if !d.isDue(&d.open) {
		return
	}

	own := d.own
	info := archive.Info{
		ID:        d.policy.Archive,
		Kind:      d.Config.Kind,
		Namespace: d.Config.Namespace,
		Name:      d.Config.Name,
		UID:       d.Config.UID,
		Created:   d.now(),
		Release:   version.Get().Version,
	}
	d.start(&d.open, 0, storeTimeout, func(ctx context.Context) func() {
		a, err := archive.Create(ctx, own.Store, info)
		if err == nil {
			_, err = a.Terms(ctx, math.MaxInt64) // proves the right to list
		}

		return func() {
			switch {
			case own.Generation != d.own.Generation:
			case err != nil:
				d.storeFailed("store", err)
			default:
				d.archive = a
				d.opened = true
				d.timeline.use(a)
			}
		}
	})
}

// putTerm uploads the oldest term document. It first makes sure that the archive has no other history (B2).
func (d *archiver) putTerm() {
	if !d.isDue(&d.termPut) {
		return
	}

	term := d.terms[0]
	a := d.archive
	own := term.Epoch == d.standing.office.Epoch && term.Run == d.Run.Nonce
	d.start(&d.termPut, 0, storeTimeout, func(ctx context.Context) func() {
		err := d.checkTerms(ctx, a, term, own)
		if err == nil {
			err = a.PutTerm(ctx, term)
		}

		if err == nil {
			d.LogOnce("backups: deleting from the spool", d.site.Disk.Remove(d.termFile(term)))
		}

		return func() {
			if _, contradicted := errors.AsType[intruder](err); contradicted && !own {
				d.withhold(term, err)
			} else if d.afterCheck(term.Epoch, err) {
				d.terms = d.terms[1:]
				d.storeWorks()
			}
		}
	})
}

// beginUploads starts uploads, those of each database's logs in their order.
func (d *archiver) beginUploads() {
	now := d.now()
	for _, e := range d.entries {
		if e.set.Kind != chain.Log && e.finished() && !e.busy && !e.failure.Waits(now) {
			d.upload(e)
		}
	}

	taken := map[archive.Database]bool{}
	for _, e := range d.entries {
		if d.uploads >= logUploads {
			return
		}

		if db := archive.DatabaseOf(e.set); e.isFinishedLog() && !taken[db] {
			taken[db] = true

			if !e.busy && !e.failure.Waits(now) {
				d.uploads++
				d.upload(e)
			}
		}
	}
}

func (d *archiver) upload(e *entry) {
	e.busy = true
	set := e.set
	a := d.archive
	mover := d.own.Mover
	size := e.bytes

	manifestKey := d.manifestKey()
	var progress store.Progress
	if set.Kind != chain.Log && size > 0 {
		progress = func(done int64) {
			d.post(func() {
				if percent := int(100 * done / size); percent != e.percent {
					e.percent = percent
					d.changed = true
				}
			})
		}
	}

	var wanted context.Context
	wanted, e.stopUpload = context.WithCancel(context.Background())
	certify := d.saveCertificates(d.untried(thumbprints(&set)))
	d.spawn(math.MaxInt64, func(ctx context.Context) func() {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stall := time.AfterFunc(longestStall, cancel)
		reached := int64(0)
		defer stall.Stop()
		defer context.AfterFunc(wanted, cancel)()
		certified := certify(ctx) // before the manifest; a failure holds up no backup

		err := d.store(ctx, a, mover, manifestKey, &set, func(done int64) {
			if done > reached {
				reached = done
				stall.Reset(longestStall)
				progress.Report(done)
			}
		})
		if err != nil && !stall.Stop() {
			err = fmt.Errorf("the upload of a backup of %s has not advanced for %s; check the volume of %s",
				set.Database, humanize.Age(longestStall), d.Identity.Pod)
		}

		return func() {
			certified()
			e.set = set
			e.busy = false

			if set.Kind == chain.Log {
				d.uploads--
			}

			d.uploaded(e, err)
		}
	})
}

// store moves one set to the archive: the file, then the manifest (B1), and only then is the spool cleared.
func (d *archiver) store(
	ctx context.Context, a *archive.Archive, mover spool.Mover, manifestKey backup.ManifestKey, set *chain.Set,
	progress store.Progress,
) error {
	if len(set.Files) == 0 {
		key := archive.DataKey(*set)
		file, err := mover.Upload(ctx, d.site.Disk.Path(d.dataFile(*set)), a.Key(key), progress)
		if errors.Is(err, fs.ErrNotExist) {
			d.remove(*set)
		}

		if err != nil {
			return err
		}

		file.Key = key
		set.Files = []chain.File{file}
		// so that a later run does not write the object again
		d.LogOnce("backups: manifests in the spool", d.save(*set))
	}

	set.MAC = macOf(a, manifestKey, *set)
	err := a.PutSet(ctx, *set)
	if _, lacksFile := errors.AsType[*archive.Problem](err); lacksFile {
		set.Files = nil // as after a change of the store
	}

	if err == nil {
		d.remove(*set)
	}

	return err
}

func (d *archiver) uploaded(e *entry, err error) {
	_, ofStore := errors.AsType[*store.Error](err)
	switch {
	case err == nil:
		d.drop(e)
		d.storeWorks()
		d.stored(e.set)
		d.answer(e.request, e.set, nil)
	case e.evicted:
	case errors.Is(err, fs.ErrNotExist):
		d.drop(e)
		d.failures.WithLabelValues(kindLabel(e.set.Kind), "SpoolFileLost").Inc()
		d.Log.Warn("Backup has vanished from the spool", "database", e.set.Database, "set", e.set.ID)
		d.answer(e.request, chain.Set{},
			fmt.Errorf("the backup of %s has vanished from the spool: %w", e.set.Database, err))
	case ofStore && e.set.Kind == chain.Log:
		d.storeFailed(kindLabel(e.set.Kind), err)
	default:
		// The failure is this file's. A store can refuse a large one and still take logs.
		d.recordStore(&e.failure, kindLabel(e.set.Kind), err)

		for _, r := range slices.Clone(d.requests) {
			if r == e.request || (r.kind != chain.Log && e.set.Kind != chain.Log) {
				d.close(r, withRemedy(err))
			}
		}
	}
}

// stored enters a set that the store has.
func (d *archiver) stored(set chain.Set) {
	d.timeline.outdate()

	if set.Kind != chain.Log {
		d.fullTaken = d.fullTaken || set.Kind == chain.Full
		d.Log.Info("Backup is in the store", "database", set.Database, "kind", string(set.Kind), "set", set.ID, "bytes",
			set.Bytes())
	}

	db := d.databaseOf(set)
	if db == nil {
		return
	}

	if db.read.busy {
		db.meanwhile = append(db.meanwhile, set)
	}

	if db.tail != nil {
		db.tail.Add(set)
		db.uses.Add(set)

		if s := &db.span; (set.Kind == chain.Log && (!s.Extend(set) || s.read.busy)) ||
			(db.tail.Log != nil && s.Until.Before(db.tail.Log.End)) {
			s.wanted = true
		}

		d.enterTail(db)
	}
}

//go:build linux

package backups

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

const (
	readingsAtOnce = 4
	// A hole is looked at every holeEvery while an upload can still close it, and then every rules.LongestPause.
	holeEvery = 20 * time.Second
)

// reading is what was read of one database in the archive.
type reading struct {
	read backgroundJob
	tail *archive.CheckedTail
	// outdated asks for another reading, and meanwhile has the sets that were stored during one.
	outdated  bool
	meanwhile []chain.Set
	span      spanReading
	uses      archive.CertificateUses
	losses
}

// beginReadings reads the end of each history that is unknown or has a hole, and checks the files of the others.
func (d *archiver) beginReadings() {
	for _, db := range d.databases {
		if d.readings >= readingsAtOnce {
			return
		}

		wanted := db.tail == nil || db.outdated || !db.HoleSince.IsZero()

		inTerm := !db.Grouped || d.term.Epoch == d.standing.office.Epoch
		backedUp := db.skipped == "" || db.skipped == skippedAsNew || db.skipped == skippedAsBusy
		switch {
		case !inTerm || !backedUp || db.Family == "" || !d.isDue(&db.read):
		case wanted:
			d.readTail(db)
		case !db.System && d.mono() >= db.nextCheck && !d.Omit.Has("file checks"):
			d.checkFiles(db)
		}
	}
}

func (d *archiver) inArchive(db *database) archive.Database {
	return archive.Database{Name: db.Name, Family: db.Family, Server: d.serverOf(db)}
}

func (d *archiver) readTail(db *database) {
	a, id, damaged := d.archive, d.inArchive(db), db.damaged

	var hole *chain.Hole
	pause := time.Duration(0)
	if !db.HoleSince.IsZero() {
		hole = db.History.Hole
		pause = holeEvery
		if d.now().Sub(db.HoleSince) > rules.HoleGracePeriod {
			pause = rules.LongestPause
		}
	}

	d.readings++
	db.outdated, db.meanwhile, db.nextCheck = false, nil, d.mono()+checkEvery
	d.start(&db.read, pause, storeTimeout, func(ctx context.Context) func() {
		var strays []archive.Stray

		tail, err := a.CheckedTail(ctx, id, damaged)
		if err == nil && d.Omit.Has("file checks") {
			tail.Tail, err = a.Tail(ctx, id)
		}

		if err == nil && hole != nil && !d.Omit.Has("B3") {
			strays, err = a.Strays(ctx, id, hole.From)
		}

		return func() {
			if d.readings--; err != nil {
				db.outdated = true
				d.storeFailed("store", err)

				return
			}

			for _, set := range db.meanwhile {
				tail.Add(set)
			}

			d.adopt(db, strays)
			d.compare(db, tail)
			db.tail = tail
			db.meanwhile = nil
			db.span.wanted = true
			d.enterTail(db)

			if db.skipped != "" && !db.History.Empty() {
				d.survey.next = 0 // it is not new
			}
		}
	})
}

func (d *archiver) enterTail(db *database) {
	t := db.tail
	db.LacksProvenFull = d.lacksProvenFull(db)
	db.SetHistory(rules.History{
		From:         t.From,
		Until:        t.Until(),
		Full:         rules.MarkOf(t.Full),
		Differential: rules.MarkOf(t.Differential),
		Log:          rules.MarkOf(t.Log),
		HasBase:      t.HasBase,
		Hole:         t.Hole(),
		Span:         rules.Span{From: db.span.From, Until: db.span.Until, Current: !db.span.Until.Before(t.Until())},
	}, d.now())
	d.expectCertificates(db)

	for _, s := range []*chain.Set{t.Differential, t.Log} {
		if s != nil {
			d.noteForced(chain.Term{Epoch: s.Epoch, Since: s.TermSince, Forced: s.TermForced})
		}
	}
}

// adopt fetches log backups whose writer died between file and manifest (B3). In the spool they are backups of unknown
// outcome, which get their manifest from their header.
func (d *archiver) adopt(db *database, strays []archive.Stray) {
	for _, stray := range strays {
		set := chain.Set{
			ID:       stray.ID,
			Kind:     chain.Log,
			Database: db.Name,
			Family:   db.Family,
			Server:   d.serverOf(db),
			Start:    stray.End,
			End:      stray.End,
			Epoch:    stray.Epoch,
			Zone:     d.policy.Zone,
			Files:    []chain.File{{Key: stray.Key, Bytes: stray.Bytes}},
		}
		known := func(s chain.Set) bool { return s.ID == set.ID }
		if stray.ID == "" ||
			archive.DataKey(set) != stray.Key ||
			stray.Bytes > d.space.Of(v1alpha1.VolumeBackup).Spare() ||
			slices.ContainsFunc(db.meanwhile, known) ||
			slices.ContainsFunc(d.entries, func(e *entry) bool { return known(e.set) }) {
			continue
		}

		if set.Epoch == d.term.Epoch {
			inTerm(&set, d.term)
			set.Run = d.Run.Nonce // any other would look like that of a second writer
		}

		e, mover, object := &entry{set: set, busy: true}, d.own.Mover,
			chain.File{Key: d.archive.Key(stray.Key), Bytes: stray.Bytes}
		d.add(e)
		d.spawn(longestLog, func(ctx context.Context) func() {
			err := d.save(set)
			if err == nil {
				err = mover.Download(ctx, object, d.site.Disk.Path(d.dataFile(set)), nil)
			}

			if d.LogOnce("backups: file without a manifest", err); err != nil {
				d.remove(set)
			}

			return func() {
				e.busy = false
				if err != nil {
					d.drop(e)
				}
			}
		})
	}
}

//go:build linux

package backups

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// outFolder has a folder for each archive, so that the backups of one never reach another. There, a backup is a file
// ID.bak or ID.trn beside its manifest ID.json, and a term is a file EPOCH.term.
const (
	outFolder      = "out"
	manifestSuffix = ".json"
	termSuffix     = ".term"
)

// outbox is what waits in the spool for the store.
type outbox struct {
	scan    backgroundJob
	scanned bool
	// entries are in the order in which they were taken.
	entries []*entry
	// terms go to the store before any set.
	terms    []chain.Term
	recovery backgroundJob
}

// entry is a backup in the spool.
type entry struct {
	// set is a draft until it has LSNs, and has files once the store has them.
	set   chain.Set
	bytes int64
	// busy is true while a worker has it.
	busy    bool
	failure rules.Failure
	percent int
	request *request
	// evicted is true if it is deleted to make room.
	evicted    bool
	stopUpload context.CancelFunc
}

func (e *entry) finished() bool { return !e.set.LastLSN.IsZero() }

func (e *entry) isFinishedLog() bool { return e.finished() && e.set.Kind == chain.Log }

func (d *archiver) dataFile(s chain.Set) string {
	if s.Kind == chain.Log {
		return path.Join(d.folder, s.ID+".trn")
	}

	return path.Join(d.folder, s.ID+".bak")
}

func (d *archiver) manifestFile(s chain.Set) string { return path.Join(d.folder, s.ID+manifestSuffix) }

func (d *archiver) termFile(t chain.Term) string {
	return path.Join(d.folder, strconv.FormatInt(t.Epoch, 10)+termSuffix)
}

// save keeps a manifest beside its file, so that any later run can complete the set (B1).
func (d *archiver) save(s chain.Set) error {
	if d.Omit.Has("B1") {
		return d.site.Disk.Prepare(d.folder)
	}

	return saveJSON(d.site.Disk, d.manifestFile(s), s)
}

func saveJSON[T chain.Set | chain.Term | int64](disk spool.Disk, name string, value T) error {
	text, err := json.Marshal(value)
	if err == nil {
		err = disk.Prepare(path.Dir(name))
	}

	if err == nil {
		err = disk.Write(name, text)
	}

	return err
}

// remove deletes the manifest last, so that no file stays behind without one.
func (d *archiver) remove(s chain.Set) {
	err := d.site.Disk.Remove(d.dataFile(s))
	if err == nil {
		err = d.site.Disk.Remove(d.manifestFile(s))
	}

	d.LogOnce("backups: deleting from the spool", err)
}

func (d *archiver) add(e *entry) { d.entries = append(d.entries, e) }

func (d *archiver) drop(e *entry) {
	if i := slices.Index(d.entries, e); i >= 0 {
		d.entries = slices.Delete(d.entries, i, i+1)
	}
}

func (d *archiver) dataEntry() *entry {
	if i := slices.IndexFunc(d.entries, func(e *entry) bool { return e.set.Kind != chain.Log }); i >= 0 {
		return d.entries[i]
	}

	return nil
}

// backlog is for how long the oldest log backup has waited for the store.
func (d *archiver) backlog() time.Duration {
	if i := slices.IndexFunc(d.entries, (*entry).isFinishedLog); i >= 0 {
		return d.now().Sub(d.entries[i].set.Finish)
	}

	return 0
}

// scanIfDue reads what earlier runs have left in the spool, and later looks for the folders of other archives again.
func (d *archiver) scanIfDue() {
	if _, others := d.troubles[reasonOtherArchive]; (d.scanned && !others) || !d.isDue(&d.scan) {
		return
	}

	own := d.managed() && !d.scanned
	d.start(&d.scan, time.Minute, time.Hour, func(context.Context) func() {
		var left outbox
		others, err := d.otherArchives()
		if err == nil && own {
			left, err = d.readSpool()
		}

		return func() {
			d.trouble("SpoolUnreadable", backup.SeverityFailing, "cannot read the spool",
				"check the volume of "+d.Identity.Pod, err)
			d.trouble(reasonOtherArchive, backup.SeverityNote,
				d.Identity.Pod+" has backups that never reached the store, and are not for this archive",
				"copy them elsewhere if you need them, then delete that folder", others)

			if err == nil && !d.scanned {
				d.scanned = true
				d.entries = left.entries
				d.terms = left.terms
			}
		}
	})
}

const reasonOtherArchive = "SpoolOfOtherArchive"

// otherArchives names the first folder of another archive that has backups.
func (d *archiver) otherArchives() (found, err error) {
	folders, err := d.site.Disk.List(outFolder)
	for _, f := range folders {
		if name := path.Join(outFolder, f.Name); f.Folder && name != d.folder {
			files, err := d.site.Disk.List(name)
			if err != nil {
				return nil, err
			}

			if slices.ContainsFunc(files, func(f spool.File) bool {
				return strings.HasSuffix(f.Name, manifestSuffix)
			}) {
				return errors.New(d.site.Disk.Path(name)), nil
			}
		}
	}

	return nil, err
}

// Waiting counts the files on a disk that are still to be uploaded under a policy, which can be nil.
func Waiting(disk spool.Disk, p *backup.Policy) (n int, _ error) {
	if p == nil || p.Mode != backup.ModeManaged {
		return 0, nil
	}

	files, err := disk.List(path.Join(outFolder, p.Archive))
	for _, f := range files {
		if slices.Contains([]string{manifestSuffix, termSuffix, ".bak", ".trn"}, path.Ext(f.Name)) {
			n++
		}
	}

	return n, err
}

func (d *archiver) readSpool() (left outbox, err error) {
	files, err := d.site.Disk.List(d.folder)
	sizes := map[string]int64{}
	for _, f := range files {
		sizes[path.Join(d.folder, f.Name)] = f.Bytes
	}

	for _, f := range files {
		name := path.Join(d.folder, f.Name)

		suffix := path.Ext(f.Name)
		if suffix != manifestSuffix && suffix != termSuffix {
			continue
		}

		text, err := d.site.Disk.Read(name)
		if err != nil {
			return left, err
		}

		var e entry
		var term chain.Term
		switch {
		case suffix == termSuffix && json.Unmarshal(text, &term) == nil && d.termFile(term) == name:
			left.terms = append(left.terms, term)
		case json.Unmarshal(text, &e.set) == nil && d.manifestFile(e.set) == name:
			e.bytes = sizes[d.dataFile(e.set)]
			left.entries = append(left.entries, &e)
		default:
			d.Log.Warn("A file in the spool is damaged and stays there", "file", d.site.Disk.Path(name))
		}
	}

	slices.SortStableFunc(left.entries, func(a, b *entry) int { return a.set.Start.Compare(b.set.Start) })

	return left, err
}

// unfinishedLogFor is how long a log backup of unknown outcome stays in the spool. SQL Server can still be writing it,
// and it can be the only copy of its log.
const unfinishedLogFor = 24 * time.Hour

// recoverEntries finds out what became of a backup whose end was not seen.
func (d *archiver) recoverEntries() {
	if !d.standing.serving || d.standing.stopping || !d.isDue(&d.recovery) {
		return
	}

	now := d.now()

	i := slices.IndexFunc(d.entries, func(e *entry) bool { return !e.finished() && !e.busy && !e.failure.Waits(now) })
	if i < 0 {
		return
	}

	e := d.entries[i]
	result := entry{set: e.set}
	isLog := e.set.Kind == chain.Log
	d.start(&d.recovery, 0, longestLog, func(ctx context.Context) func() {
		err := d.WithSysadmin(ctx, func(c mssql.Conn) error { return d.finish(ctx, c, &result, isLog) })

		age := now.Sub(result.set.Start)
		lost := errors.Is(err, errUnfinished) &&
			(!isLog || age > unfinishedLogFor || (age > rules.HoleGracePeriod && has(err, msgCannotOpen)))
		if lost {
			d.remove(result.set)
		}

		return func() {
			switch {
			case err == nil:
				e.set = result.set
				e.bytes = result.bytes
				e.failure = rules.Failure{}
			case lost:
				d.drop(e)
			default:
				e.failure.Record(d.now(), "", "", "")
			}
		}
	})
}

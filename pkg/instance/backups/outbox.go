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
	scanJob backgroundJob
	scanned bool
	// entries are in the order in which they were taken.
	entries []*entry
	// pendingTerms go to the store before any set.
	pendingTerms []chain.Term
	recoveryJob  backgroundJob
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

func (e *entry) isFinished() bool { return !e.set.LastLSN.IsZero() }

func (e *entry) isFinishedLog() bool { return e.isFinished() && e.set.Kind == chain.Log }

func (a *archiver) dataFile(s chain.Set) string {
	if s.Kind == chain.Log {
		return path.Join(a.folder, s.ID+".trn")
	}

	return path.Join(a.folder, s.ID+".bak")
}

func (a *archiver) manifestFile(s chain.Set) string { return path.Join(a.folder, s.ID+manifestSuffix) }

func (a *archiver) termFile(t chain.Term) string {
	return path.Join(a.folder, strconv.FormatInt(t.Epoch, 10)+termSuffix)
}

// saveManifest keeps a manifest beside its file, so that any later run can complete the set (B1).
func (a *archiver) saveManifest(s chain.Set) error {
	if a.Omit.Has("B1") {
		return a.site.Disk.Prepare(a.folder)
	}

	return saveJSON(a.site.Disk, a.manifestFile(s), s)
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

// removeFromSpool deletes the manifest last, so that no file stays behind without one.
func (a *archiver) removeFromSpool(s chain.Set) {
	err := a.site.Disk.Remove(a.dataFile(s))
	if err == nil {
		err = a.site.Disk.Remove(a.manifestFile(s))
	}

	a.LogOnce("backups: deleting from the spool", err)
}

func (a *archiver) addEntry(e *entry) { a.entries = append(a.entries, e) }

func (a *archiver) dropEntry(e *entry) {
	if i := slices.Index(a.entries, e); i >= 0 {
		a.entries = slices.Delete(a.entries, i, i+1)
	}
}

func (a *archiver) dataEntry() *entry {
	if i := slices.IndexFunc(a.entries, func(e *entry) bool { return e.set.Kind != chain.Log }); i >= 0 {
		return a.entries[i]
	}

	return nil
}

// logBacklog is for how long the oldest log backup has waited for the store.
func (a *archiver) logBacklog() time.Duration {
	if i := slices.IndexFunc(a.entries, (*entry).isFinishedLog); i >= 0 {
		return a.now().Sub(a.entries[i].set.Finish)
	}

	return 0
}

// scanIfDue reads what earlier runs have left in the spool, and later looks for the folders of other archives again.
func (a *archiver) scanIfDue() {
	if _, others := a.problemsByReason[reasonOtherArchive]; (a.scanned && !others) || !a.isDue(&a.scanJob) {
		return
	}

	own := a.isManaged() && !a.scanned
	a.startBackgroundJob(&a.scanJob, time.Minute, time.Hour, func(context.Context) func() {
		var left outbox
		others, err := a.findFolderOfOtherArchive()
		if err == nil && own {
			left, err = a.readSpool()
		}

		return func() {
			a.recordProblem("SpoolUnreadable", backup.SeverityFailing, "cannot read the spool",
				"check the volume of "+a.Identity.Pod, err)
			a.recordProblem(reasonOtherArchive, backup.SeverityNote,
				a.Identity.Pod+" has backups that never reached the store, and are not for this archive",
				"copy them elsewhere if you need them, then delete that folder", others)

			if err == nil && !a.scanned {
				a.scanned = true
				a.entries = left.entries
				a.pendingTerms = left.pendingTerms
			}
		}
	})
}

const reasonOtherArchive = "SpoolOfOtherArchive"

// findFolderOfOtherArchive names the first folder of another archive that has backups.
func (a *archiver) findFolderOfOtherArchive() (found, err error) {
	folders, err := a.site.Disk.List(outFolder)
	for _, f := range folders {
		if name := path.Join(outFolder, f.Name); f.Folder && name != a.folder {
			files, err := a.site.Disk.List(name)
			if err != nil {
				return nil, err
			}

			if slices.ContainsFunc(files, func(f spool.File) bool {
				return strings.HasSuffix(f.Name, manifestSuffix)
			}) {
				return errors.New(a.site.Disk.Path(name)), nil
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

func (a *archiver) readSpool() (left outbox, err error) {
	files, err := a.site.Disk.List(a.folder)
	sizes := map[string]int64{}
	for _, f := range files {
		sizes[path.Join(a.folder, f.Name)] = f.Bytes
	}

	for _, f := range files {
		name := path.Join(a.folder, f.Name)

		suffix := path.Ext(f.Name)
		if suffix != manifestSuffix && suffix != termSuffix {
			continue
		}

		text, err := a.site.Disk.Read(name)
		if err != nil {
			return left, err
		}

		var e entry
		var term chain.Term
		switch {
		case suffix == termSuffix && json.Unmarshal(text, &term) == nil && a.termFile(term) == name:
			left.pendingTerms = append(left.pendingTerms, term)
		case json.Unmarshal(text, &e.set) == nil && a.manifestFile(e.set) == name:
			e.bytes = sizes[a.dataFile(e.set)]
			left.entries = append(left.entries, &e)
		default:
			a.Log.Warn("A file in the spool is damaged and stays there", "file", a.site.Disk.Path(name))
		}
	}

	slices.SortStableFunc(left.entries, func(arch, b *entry) int { return arch.set.Start.Compare(b.set.Start) })

	return left, err
}

// unfinishedLogRetention is how long a log backup of unknown outcome stays in the spool. SQL Server can still be
// writing it, and it can be the only copy of its log.
const unfinishedLogRetention = 24 * time.Hour

// recoverEntries finds out what became of a backup whose end was not seen.
func (a *archiver) recoverEntries() {
	if !a.serverState.serving || a.serverState.stopping || !a.isDue(&a.recoveryJob) {
		return
	}

	now := a.now()

	i := slices.IndexFunc(a.entries, func(e *entry) bool { return !e.isFinished() && !e.busy && !e.failure.Waits(now) })
	if i < 0 {
		return
	}

	e := a.entries[i]
	result := entry{set: e.set}
	isLog := e.set.Kind == chain.Log
	a.startBackgroundJob(&a.recoveryJob, 0, logBackupTimeout, func(ctx context.Context) func() {
		err := a.WithSysadmin(ctx, func(c mssql.Conn) error { return a.completeManifest(ctx, c, &result, isLog) })

		age := now.Sub(result.set.Start)
		lost := errors.Is(err, errUnfinished) &&
			(!isLog || age > unfinishedLogRetention || (age > rules.HoleGracePeriod && hasMessage(err, msgCannotOpen)))
		if lost {
			a.removeFromSpool(result.set)
		}

		return func() {
			switch {
			case err == nil:
				e.set = result.set
				e.bytes = result.bytes
				e.failure = rules.Failure{}
			case lost:
				a.dropEntry(e)
			default:
				e.failure.Record(a.now(), "", "", "")
			}
		}
	})
}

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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// outFolder has a folder for each archive, so that the backups of one never reach another. There, a backup is a file
// ID.bak or ID.trn beside its manifest ID.json, and a term is a file EPOCH.term.
const (
	outFolder      = "out"
	manifestSuffix = ".json"
	termSuffix     = ".term"
)

// outbox holds what waits in the spool for its upload to the store.
type outbox struct {
	scanJob backgroundJob
	// scanned is true once the files of earlier runs have been read.
	scanned bool
	// entries are the backups, in the order in which they were taken.
	entries []*entry
	// pendingTerms are the term documents, which go to the store before any backup.
	pendingTerms []chain.Term
	recoveryJob  backgroundJob
}

// entry is a backup in the spool.
type entry struct {
	// set is a draft until it has LSNs, and has files once the store has them.
	set   chain.Set
	bytes int64
	// busy is true while a worker uses the entry.
	busy    bool
	failure rules.Failure
	percent int
	request *request
	// evicted is true if the backup is being deleted to free its space.
	evicted    bool
	stopUpload context.CancelFunc
}

// isFinished reports whether the backup is known to have ended, so that its manifest is no longer a draft.
func (e *entry) isFinished() bool { return !e.set.LastLSN.IsZero() }

func (e *entry) isFinishedLog() bool { return e.isFinished() && e.set.Kind == chain.Log }

func (a *archiver) dataFile(set chain.Set) string {
	if set.Kind == chain.Log {
		return path.Join(a.folder, set.ID+".trn")
	}

	return path.Join(a.folder, set.ID+".bak")
}

func (a *archiver) manifestFile(set chain.Set) string {
	return path.Join(a.folder, set.ID+manifestSuffix)
}

func (a *archiver) termFile(t chain.Term) string {
	return path.Join(a.folder, strconv.FormatInt(t.Epoch, 10)+termSuffix)
}

// saveManifest writes a manifest beside its backup file in the spool. A backup counts only once its manifest is
// uploaded (B1), and this file lets any later run do that.
func (a *archiver) saveManifest(set chain.Set) error {
	if a.Omit.Has(ag.RuleBackupCountsOnceUploaded) {
		return a.site.Disk.Prepare(a.folder)
	}

	return saveJSON(a.site.Disk, a.manifestFile(set), set)
}

// saveJSON writes a value as a JSON file in the spool, and creates its folder if needed.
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

// removeFromSpool deletes the files of a backup. It deletes the manifest last, so that no backup file
// stays without one.
func (a *archiver) removeFromSpool(set chain.Set) {
	err := a.site.Disk.Remove(a.dataFile(set))
	if err == nil {
		err = a.site.Disk.Remove(a.manifestFile(set))
	}

	a.LogOnce("backups: deleting from the spool", err)
}

func (a *archiver) addEntry(e *entry) { a.entries = append(a.entries, e) }

func (a *archiver) dropEntry(e *entry) {
	if i := slices.Index(a.entries, e); i >= 0 {
		a.entries = slices.Delete(a.entries, i, i+1)
	}
}

// dataEntry returns the oldest full or differential backup in the spool, or nil.
func (a *archiver) dataEntry() *entry {
	if i := slices.IndexFunc(a.entries, func(e *entry) bool { return e.set.Kind != chain.Log }); i >= 0 {
		return a.entries[i]
	}

	return nil
}

// logBacklog returns how long the oldest log backup in the spool has waited for the store.
func (a *archiver) logBacklog() time.Duration {
	if i := slices.IndexFunc(a.entries, (*entry).isFinishedLog); i >= 0 {
		return a.now().Sub(a.entries[i].set.Finish)
	}

	return 0
}

// scanIfDue reads, once, what earlier runs have left in the spool. While the spool has backups for another archive, it
// repeats the search for those every minute, so that the problem clears when they are deleted.
func (a *archiver) scanIfDue() {
	_, hasOtherArchive := a.problemsByReason[reasonOtherArchive]
	if (a.scanned && !hasOtherArchive) || !a.isDue(&a.scanJob) {
		return
	}

	readsOwnFolder := a.isManaged() && !a.scanned
	a.startBackgroundJob(&a.scanJob, time.Minute, time.Hour, func(context.Context) func() {
		var leftOver outbox

		otherFolder, err := a.findFolderOfOtherArchive()
		if err == nil && readsOwnFolder {
			leftOver, err = a.readSpool()
		}

		return func() {
			a.recordProblem("SpoolUnreadable", backup.SeverityFailing, "cannot read the spool",
				"check the volume of "+a.Identity.Pod, err)
			a.recordProblem(reasonOtherArchive, backup.SeverityNote,
				a.Identity.Pod+" has backups that never reached the store, and are not for this archive",
				"copy them elsewhere if you need them, then delete that folder", otherFolder)

			if err == nil && !a.scanned {
				a.scanned = true
				a.entries = leftOver.entries
				a.pendingTerms = leftOver.pendingTerms
			}
		}
	})
}

const reasonOtherArchive = "SpoolOfOtherArchive"

// findFolderOfOtherArchive looks for a folder in the spool that has backups for another archive. found is nil if there
// is none. Otherwise its text is the path of the first one, in the form of an error that recordProblem takes.
func (a *archiver) findFolderOfOtherArchive() (found, err error) {
	isManifest := func(file spool.File) bool { return strings.HasSuffix(file.Name, manifestSuffix) }

	children, err := a.site.Disk.List(outFolder)
	for _, child := range children {
		folder := path.Join(outFolder, child.Name)
		if !child.Folder || folder == a.folder {
			continue
		}

		files, err := a.site.Disk.List(folder)
		if err != nil {
			return nil, err
		}

		if slices.ContainsFunc(files, isManifest) {
			return errors.New(a.site.Disk.Path(folder)), nil
		}
	}

	return nil, err
}

// CountPendingUploads counts the files on a disk that are still to be uploaded under a policy, which can be nil.
func CountPendingUploads(disk spool.Disk, policy *backup.Policy) (count int, _ error) {
	if policy == nil || policy.Mode != backup.ModeManaged {
		return 0, nil
	}

	files, err := disk.List(path.Join(outFolder, policy.Archive))
	for _, file := range files {
		if slices.Contains([]string{manifestSuffix, termSuffix, ".bak", ".trn"}, path.Ext(file.Name)) {
			count++
		}
	}

	return count, err
}

// readSpool reads the term documents and the manifests in the archive's folder of the spool, the oldest backup first.
func (a *archiver) readSpool() (leftOver outbox, err error) {
	files, err := a.site.Disk.List(a.folder)
	sizes := map[string]int64{}
	for _, file := range files {
		sizes[path.Join(a.folder, file.Name)] = file.Bytes
	}

	for _, file := range files {
		name := path.Join(a.folder, file.Name)

		suffix := path.Ext(file.Name)
		if suffix != manifestSuffix && suffix != termSuffix {
			continue
		}

		text, err := a.site.Disk.Read(name)
		if err != nil {
			return leftOver, err
		}

		var spooled entry
		var term chain.Term
		switch {
		case suffix == termSuffix && json.Unmarshal(text, &term) == nil && a.termFile(term) == name:
			leftOver.pendingTerms = append(leftOver.pendingTerms, term)
		case json.Unmarshal(text, &spooled.set) == nil && a.manifestFile(spooled.set) == name:
			spooled.bytes = sizes[a.dataFile(spooled.set)]
			leftOver.entries = append(leftOver.entries, &spooled)
		default:
			a.Log.Warn("A file in the spool is damaged and stays there", "file", a.site.Disk.Path(name))
		}
	}

	slices.SortStableFunc(leftOver.entries, func(x, y *entry) int { return x.set.Start.Compare(y.set.Start) })

	return leftOver, err
}

// unfinishedLogRetention is how long a log backup of unknown outcome stays in the spool. SQL Server can still be
// writing it, and it can be the only copy of its log.
const unfinishedLogRetention = 24 * time.Hour

// recoverEntries finds out what became of one backup whose end was not seen, as after a restart. It completes the
// manifest if the backup finished, deletes the backup if it did not, and otherwise tries again later.
func (a *archiver) recoverEntries() {
	if !a.serverState.serving || a.serverState.stopping || !a.isDue(&a.recoveryJob) {
		return
	}

	now := a.now()

	i := slices.IndexFunc(a.entries, func(e *entry) bool { return !e.isFinished() && e.isAvailable(now) })
	if i < 0 {
		return
	}

	unfinished := a.entries[i]
	result := entry{set: unfinished.set} // The worker changes only this copy.
	isLog := unfinished.set.Kind == chain.Log

	a.startBackgroundJob(&a.recoveryJob, 0, logBackupTimeout, func(ctx context.Context) func() {
		mayReadHeader := isLog
		err := a.WithSysadmin(ctx, func(conn mssql.Conn) error {
			return a.completeManifest(ctx, conn, &result, mayReadHeader)
		})

		age := now.Sub(result.set.Start)
		fileIsMissing := age > rules.HoleGracePeriod && hasMessage(err, msgCannotOpen)
		logMayStillFinish := isLog && age <= unfinishedLogRetention && !fileIsMissing

		isLost := errors.Is(err, errUnfinished) && !logMayStillFinish
		if isLost {
			a.removeFromSpool(result.set)
		}

		return func() {
			switch {
			case err == nil:
				unfinished.set = result.set
				unfinished.bytes = result.bytes
				unfinished.failure = rules.Failure{}
			case isLost:
				a.dropEntry(unfinished)
			default:
				unfinished.failure.Record(a.now(), "", "", "") // This only delays the next attempt.
			}
		}
	})
}

// isAvailable reports whether a worker may take the entry: none has it, and the pause after its last failure is over.
func (e *entry) isAvailable(now time.Time) bool { return !e.busy && !e.failure.IsBackingOff(now) }

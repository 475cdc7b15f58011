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
	// spoolWasScanned is true once the files of earlier runs have been read.
	spoolWasScanned bool
	// spooledBackups are the backups, in the order in which they were taken.
	spooledBackups []*spooledBackup
	// pendingTerms are the term documents, which go to the store before any backup.
	pendingTerms []chain.Term
	recoveryJob  backgroundJob
}

// spooledBackup is a backup in the spool.
type spooledBackup struct {
	// set is a draft until it has LSNs, and has files once the store has them.
	set   chain.Set
	bytes int64
	// isInUse is true while a worker uses the entry.
	isInUse bool
	failure rules.Failure
	// describeErr is why it is not known whether the backup has finished.
	describeErr error
	percent     int
	request     *request
	// evicted is true if the backup is being deleted to free its space.
	evicted    bool
	stopUpload context.CancelFunc
}

// isFinished reports whether the backup is known to have ended. Only then does its manifest have LSNs.
func (b *spooledBackup) isFinished() bool { return !b.set.LastLSN.IsZero() }

func (b *spooledBackup) isFinishedLog() bool { return b.isFinished() && b.set.Kind == chain.Log }

// dataFile returns the name of a backup's file in the spool.
func (a *archiver) dataFile(set chain.Set) string {
	if set.Kind == chain.Log {
		return path.Join(a.spoolFolder, set.ID+".trn")
	}

	return path.Join(a.spoolFolder, set.ID+".bak")
}

// manifestFile returns the name of a backup's manifest in the spool.
func (a *archiver) manifestFile(set chain.Set) string {
	return path.Join(a.spoolFolder, set.ID+manifestSuffix)
}

// termFile returns the name of a term's document in the spool.
func (a *archiver) termFile(term chain.Term) string {
	return path.Join(a.spoolFolder, strconv.FormatInt(term.Epoch, 10)+termSuffix)
}

// saveManifest writes a backup's manifest beside its file in the spool. A backup counts only once its manifest is in
// the store (B1). With this copy, the upload can still be completed after a restart.
func (a *archiver) saveManifest(set chain.Set) error {
	// Only tests omit the rule, to show that it is needed.
	if a.Omit.Has(ag.RuleBackupCountsOnceUploaded) {
		return a.site.Disk.Prepare(a.spoolFolder)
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

func (a *archiver) addSpooledBackup(spooled *spooledBackup) {
	a.spooledBackups = append(a.spooledBackups, spooled)
}

// forgetSpooledBackup removes a backup from the list of those in the spool. It does not delete its files.
func (a *archiver) forgetSpooledBackup(spooled *spooledBackup) {
	if i := slices.Index(a.spooledBackups, spooled); i >= 0 {
		a.spooledBackups = slices.Delete(a.spooledBackups, i, i+1)
	}
}

// oldestSpooledDataBackup returns the oldest full or differential backup in the spool, or nil.
func (a *archiver) oldestSpooledDataBackup() *spooledBackup {
	if i := slices.IndexFunc(a.spooledBackups, func(e *spooledBackup) bool { return e.set.Kind != chain.Log }); i >= 0 {
		return a.spooledBackups[i]
	}

	return nil
}

// logBacklog returns how long the oldest log backup in the spool has waited for the store.
func (a *archiver) logBacklog() time.Duration {
	if i := slices.IndexFunc(a.spooledBackups, (*spooledBackup).isFinishedLog); i >= 0 {
		return a.now().Sub(a.spooledBackups[i].set.Finish)
	}

	return 0
}

// scanSpoolIfDue reads, in a worker, the backups that earlier runs have left in the spool, so that they are uploaded.
// That is needed only once. It also reports leftover backups that are for another archive. While there are any, it
// looks again every minute, so that the problem clears when a user deletes them.
func (a *archiver) scanSpoolIfDue() {
	_, hasOtherArchive := a.problemsByReason[reasonOtherArchive]
	if (a.spoolWasScanned && !hasOtherArchive) || !a.isDue(&a.scanJob) {
		return
	}

	readsOwnFolder := a.isManaged() && !a.spoolWasScanned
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

			if err == nil && !a.spoolWasScanned {
				a.spoolWasScanned = true
				a.spooledBackups = leftOver.spooledBackups
				a.pendingTerms = leftOver.pendingTerms
			}
		}
	})
}

const reasonOtherArchive = "SpoolOfOtherArchive"

// findFolderOfOtherArchive looks for a folder in the spool that has backups for another archive than the current one.
// finding names the first such folder, and is nil if there is none. It is an error value only because problems are
// recorded from errors. err is a failure to read the spool.
func (a *archiver) findFolderOfOtherArchive() (finding, err error) {
	isManifest := func(file spool.File) bool { return strings.HasSuffix(file.Name, manifestSuffix) }

	children, err := a.site.Disk.List(outFolder)
	for _, child := range children {
		folder := path.Join(outFolder, child.Name)
		if !child.IsFolder || folder == a.spoolFolder {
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

// CountPendingUploads counts the files in a spool that have not reached the store yet. It is zero if the policy is nil
// or names no store.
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

// readSpool returns what earlier runs have left in the spool for this archive: the term documents, and the backups with
// the oldest first. A file that cannot be parsed is logged and left alone.
func (a *archiver) readSpool() (leftOver outbox, err error) {
	files, err := a.site.Disk.List(a.spoolFolder)
	sizes := map[string]int64{}
	for _, file := range files {
		sizes[path.Join(a.spoolFolder, file.Name)] = file.Bytes
	}

	for _, file := range files {
		name := path.Join(a.spoolFolder, file.Name)

		suffix := path.Ext(file.Name)
		if suffix != manifestSuffix && suffix != termSuffix {
			continue
		}

		text, err := a.site.Disk.Read(name)
		if err != nil {
			return leftOver, err
		}

		var spooled spooledBackup
		var term chain.Term
		switch {
		case suffix == termSuffix && json.Unmarshal(text, &term) == nil && a.termFile(term) == name:
			leftOver.pendingTerms = append(leftOver.pendingTerms, term)
		case json.Unmarshal(text, &spooled.set) == nil && a.manifestFile(spooled.set) == name:
			spooled.bytes = sizes[a.dataFile(spooled.set)]
			leftOver.spooledBackups = append(leftOver.spooledBackups, &spooled)
		default:
			a.Log.Warn("A file in the spool is damaged and stays there", "file", a.site.Disk.Path(name))
		}
	}

	slices.SortStableFunc(leftOver.spooledBackups, func(x, y *spooledBackup) int {
		return x.set.Start.Compare(y.set.Start)
	})

	return leftOver, err
}

// unfinishedLogRetention is how long a log backup of unknown outcome stays in the spool. SQL Server can still be
// writing it, and it can be the only copy of its log.
const unfinishedLogRetention = 24 * time.Hour

// resolveUnfinishedBackup finds out, in a worker, what became of one backup in the spool whose end was not seen, as
// after a restart. If the backup finished, its manifest is completed so that it can be uploaded. If it provably did
// not, its files are deleted. While that is uncertain, it is checked again later.
func (a *archiver) resolveUnfinishedBackup() {
	if !a.serverState.serving || a.serverState.stopping || !a.isDue(&a.recoveryJob) {
		return
	}

	now := a.now()

	i := slices.IndexFunc(a.spooledBackups, func(e *spooledBackup) bool {
		return !e.isFinished() && e.isAvailable(now)
	})
	if i < 0 {
		return
	}

	unfinished := a.spooledBackups[i]
	result := spooledBackup{set: unfinished.set} // The worker changes only this copy.
	isLog := unfinished.set.Kind == chain.Log

	a.startBackgroundJob(&a.recoveryJob, 0, logBackupTimeout, func(ctx context.Context) func() {
		err := a.WithSysadmin(ctx, func(conn mssql.Conn) error {
			return a.completeManifest(ctx, conn, &result)
		})

		// SQL Server may still be writing a log backup, which can be the only copy of that log. So it is kept for a
		// day, unless its file does not even exist.
		age := now.Sub(result.set.Start)
		fileIsMissing := err != nil && age > rules.HoleGracePeriod && a.isFileProvenMissing(result.set, err)
		logMayStillFinish := isLog && age <= unfinishedLogRetention

		isLost := fileIsMissing || (errors.Is(err, errUnfinished) && !logMayStillFinish)
		if isLost {
			a.Log.Warn("An unfinished backup is deleted from the spool", "database", result.set.Database,
				"file", a.site.Disk.Path(a.dataFile(result.set)), "error", err)
			a.removeFromSpool(result.set)
		}

		return func() {
			unfinished.describeErr = err

			switch {
			case err == nil:
				unfinished.set = result.set
				unfinished.bytes = result.bytes
				unfinished.failure = rules.Failure{}
			case isLost:
				a.forgetSpooledBackup(unfinished)
			default:
				a.delayNextAttempt(&unfinished.failure)
			}
		}
	})
}

// isFileProvenMissing reports whether the spool lacks the file of a backup. Msg 3201 alone does not prove that, because
// it also stands for denied access. An empty folder alone does not either, because it should have the manifest.
func (a *archiver) isFileProvenMissing(set chain.Set, headerErr error) bool {
	files, err := a.site.Disk.List(a.spoolFolder)
	isDataFile := func(file spool.File) bool { return file.Name == path.Base(a.dataFile(set)) }

	if err != nil || slices.ContainsFunc(files, isDataFile) {
		return false
	}

	return len(files) > 0 || hasMessage(headerErr, msgCannotOpen)
}

// unreadableBackupProblems returns a note for the oldest backup in the spool that SQL Server keeps failing to describe.
func (a *archiver) unreadableBackupProblems(now time.Time) []backup.Problem {
	for _, entry := range a.spooledBackups {
		isUnreadable := entry.describeErr != nil && !errors.Is(entry.describeErr, errUnfinished)
		if !isUnreadable || now.Sub(entry.failure.Since) <= a.policy.Tolerance() {
			continue
		}

		return []backup.Problem{{
			Severity: backup.SeverityNote,
			Reason:   "SpooledBackupUnreadable",
			Database: entry.set.Database,
			Since:    entry.failure.Since,
			Message: "a backup of " + entry.set.Database + " cannot be uploaded until SQL Server describes it: " +
				entry.describeErr.Error(),
			Remedy: "remove the cause, or give the backup up: delete " + a.site.Disk.Path(a.dataFile(entry.set)) +
				" in " + a.Identity.Pod,
		}}
	}

	return nil
}

// isAvailable reports whether a worker may take the backup: no other worker uses it, and the pause after its last
// failure is over.
func (b *spooledBackup) isAvailable(now time.Time) bool {
	return !b.isInUse && !b.failure.IsBackingOff(now)
}

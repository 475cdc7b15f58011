//go:build linux

package backups

import (
	"context"
	"fmt"
	"path"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// spaceBudget holds what a data backup needs on the volumes. Backups must leave the server the space for
// its writes (B5).
type spaceBudget struct {
	forecast rules.Forecast
	// reserve is the number of bytes that must stay free on the volume of the spool.
	reserve int64
	// expectedCost is the estimate of checkSpace. The worker sets it.
	expectedCost rules.Cost
	// neededVolumeSizes has, for each volume that is too small, the size that it would need. The worker sets it.
	neededVolumeSizes map[string]int64
	// passedSpaceCheck is true once checkSpace has passed. Until then there is nothing to cancel, or to learn from.
	passedSpaceCheck atomic.Bool
	// costAtCancel is set by the loop when it cancels the backup for lack of space.
	costAtCancel rules.Cost
}

// checkSpace estimates the space that a full or differential backup needs, and returns an error if the transaction log
// or a volume is too small. It records the estimate in job, and the size that each too small volume would need.
func (w *backupWriter) checkSpace(ctx context.Context, conn mssql.Conn, job *job) error {
	volumes, err := w.site.Volumes()
	if err != nil {
		return err
	}

	// If the pages cannot be counted, the estimate relies on the last backup.
	var pages int64
	if rows, _ := queryRows(ctx, conn, tsql.UsedPages(job.facts.Name)); len(rows) > 0 {
		pages = rows[0].Int("pages")
		if job.Kind == chain.Differential {
			pages = rows[0].Int("modified")
		}
	}

	job.expectedCost = job.forecast.Cost(pages*pageBytes, w.willCompress(ctx, conn, job))
	job.neededVolumeSizes = map[string]int64{}

	var refusal error

	// The transaction log cannot be truncated during the backup, so it must be able to grow.
	log := job.facts.Log
	logGrowth := min(job.expectedCost.Log, max(0, log.Limit-log.Size))

	// Refuse only after an earlier attempt was canceled for lack of space. Least holds the cost of such attempts.
	if logGrowth < job.expectedCost.Log && job.forecast.Least.Takes > 0 {
		refusal = &explainedError{
			reason: rules.ReasonLogFull,
			message: fmt.Sprintf("during %s its transaction log needs about %s, and its files allow %s",
				job, humanize.Size(log.Size+job.expectedCost.Log), humanize.Size(log.Limit)),
			steps: []advice.Step{advice.Do(enlargeLog, "")},
		}
	}

	// The backup file and the growth of the log must fit, whether or not they share a volume.
	need := spool.Need{v1alpha1.VolumeBackup: job.expectedCost.File, v1alpha1.VolumeLog: logGrowth}
	if job.set.Sealed.Recipient != "" { // While a backup is sealed, the spool has it twice.
		need[v1alpha1.VolumeBackup] *= 2
	}

	reserve := spool.Need{v1alpha1.VolumeBackup: job.reserve}

	for _, volume := range []v1alpha1.VolumeKind{
		volumes.VolumeFor(v1alpha1.VolumeLog),
		volumes.VolumeFor(v1alpha1.VolumeBackup),
	} {
		needed := need.BytesOn(volumes, volume)
		available := volumes[volume].Free - reserve.BytesOn(volumes, volume)

		if needed > available {
			job.neededVolumeSizes[string(volume)] = volumes[volume].Total + needed - available
			refusal = &explainedError{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf("%s needs about %s on the %s volume of %s, which has %s to spare",
					job, humanize.Size(needed), volume, w.Identity.Pod, humanize.Size(max(0, available))),
				steps: w.stepsToExpand(volume),
			}
		}
	}

	job.passedSpaceCheck.Store(refusal == nil)

	return refusal
}

// willCompress reports whether SQL Server will compress a backup, which the estimate of its size depends on. Some
// editions cannot compress, and older versions do not compress a database with TDE.
func (w *backupWriter) willCompress(ctx context.Context, conn mssql.Conn, job *job) bool {
	if w.editionLacksCompression.Load() {
		return false
	}

	if !job.facts.Encrypted {
		return true
	}

	rows, _ := queryRows(ctx, conn, tsql.ProductVersion()) // without the version, the full size is expected

	return len(rows) > 0 && compressesTDE(rows[0].Text("product_version"))
}

// compressesTDE reports whether a version of SQL Server compresses the backups of a database with TDE by default. That
// is so from 2019 CU5 on; earlier versions need the option MAXTRANSFERSIZE.
func compressesTDE(version string) bool {
	const major2019, buildCU5 = 15, 4043

	var major, minor, build int
	if _, err := fmt.Sscanf(version, "%d.%d.%d", &major, &minor, &build); err != nil {
		return false
	}

	return major > major2019 || (major == major2019 && build >= buildCU5)
}

const enlargeLog = "Enlarge the log file or its MAXSIZE, or schedule the backup for a time with fewer writes"

// freeSpaceForWrites keeps full and differential backups from taking the space that the server needs for its writes. It
// cancels a running backup when the volume or the transaction log is nearly full. It also deletes finished backups that
// still wait in the spool, if their space is needed.
func (r *jobRunner) freeSpaceForWrites() {
	if r.queue.runningDataBackup() == nil && r.outbox.oldestDataBackup() == nil {
		return
	}

	space, err := r.site.Disk.Space()
	situation := r.queue.currentSituation()
	isMeasured := err == nil && !r.Omit.Has(ag.RuleBackupsSpareResources)
	situation.SpoolFree = space.Free
	situation.SpoolTotal = space.Total

	for _, job := range r.queue.running {
		// cancelForLackOfSpace sets this duration.
		isAlreadyCanceled := job.costAtCancel.Takes > 0
		if !job.passedSpaceCheck.Load() || isAlreadyCanceled {
			continue
		}

		switch {
		case isMeasured && space.Free < rules.Reserve(space.Total, r.inventory.scheduledDatabases):
			r.cancelForLackOfSpace(job, &explainedError{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf("%s was canceled before it filled the %s volume of %s",
					job, r.volumeFor(v1alpha1.VolumeBackup), r.Identity.Pod),
				steps: r.stepsToExpand(v1alpha1.VolumeBackup),
			})
		case job.db.MustCancelDataBackup(situation):
			r.cancelForLackOfSpace(job, &explainedError{
				reason:  rules.ReasonLogFull,
				message: job.String() + " was canceled because its transaction log was 90% full",
				steps:   r.stepsToExpand(v1alpha1.VolumeLog),
			})
		}
	}

	for _, entry := range r.outbox.backups {
		if entry.set.Kind == chain.Log || !entry.isFinished() {
			continue
		}

		if entry.evicted ||
			(isMeasured && rules.MustEvictFromSpool(entry.bytes, situation, r.inventory.scheduledDatabases)) {
			r.evictFromSpool(entry)
		}
	}
}

// cancelForLackOfSpace cancels a running backup. It first records in job how long the backup would have taken and how
// large its file is, so that the estimate for the next attempt is high enough.
func (r *jobRunner) cancelForLackOfSpace(job *job, cause *explainedError) {
	// The duration is extrapolated from the progress, which counts as at least 10%.
	job.costAtCancel.Takes = (r.monotonicNow() - job.began) * 100 / time.Duration(max(job.percent, 10))

	// The size is not extrapolated, because SQL Server allocates a compressed file in advance.
	files, _ := r.site.Disk.List(r.files.folder) // without them, the estimate grows from the last one
	for _, file := range files {
		if file.Name == path.Base(r.files.dataFile(job.set)) {
			job.costAtCancel.File = file.Bytes
		}
	}

	job.cancel(cause)
}

// evictFromSpool deletes a full or differential backup from the spool to free its space, and records the backup as
// failed. The log chain does not depend on it. If the backup is being uploaded, this call only cancels the upload, and
// a later call deletes it.
func (r *jobRunner) evictFromSpool(entry *spooledBackup) {
	entry.evicted = true
	if entry.stopUpload != nil {
		entry.stopUpload()
	}

	if entry.isInUse {
		return
	}

	entry.isInUse = true
	set := entry.set
	r.startWorker(storeTimeout, func(context.Context) func() {
		r.files.removeBackup(set)

		return func() {
			explained := &explainedError{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf(
					"the %s backup of %s was deleted before the store had it, because writes needed its space",
					kindLabel(set.Kind), set.Database,
				),
				steps: r.stepsToExpand(v1alpha1.VolumeBackup),
			}
			if db := r.inventory.databaseOf(set); db != nil {
				db.RecordCanceledForSpace(set.Kind, rules.Cost{}, rules.Cost{File: entry.bytes})
				db.DataFailure.IsCostly = true
				explained.recordIn(&db.DataFailure, r.now())
				db.DataFailure.OfferRetry(advice.For(r.Config.Namespace, r.Config.Name).BackUpDatabase(db.Name))
			}

			r.failureCounter.WithLabelValues(kindLabel(set.Kind), explained.reason).Inc()
			r.Log.Warn("Backup was deleted from the spool to make room", "database", set.Database, "set", set.ID)
			r.outbox.forgetBackup(entry)
			r.requests.recordRequestResult(entry.request, chain.Set{}, explained)
		}
	})
}

// neededSizes returns, for each volume that is too small for the backups, the size in bytes that it would need. The
// operator uses these sizes to expand the volumes.
func (inv *inventory) neededSizes(situation rules.Situation) map[string]int64 {
	sizes := map[string]int64{}
	spoolVolume := string(inv.volumes.VolumeFor(v1alpha1.VolumeBackup))
	for _, db := range inv.databases {
		for kind, size := range db.neededSizes {
			sizes[kind] = max(sizes[kind], size)
		}

		if missingBytes := db.BytesLackingForLogBackup(situation); missingBytes > 0 && db.skipReason == "" {
			sizes[spoolVolume] = max(sizes[spoolVolume], situation.SpoolTotal+missingBytes)
		}
	}

	return sizes
}

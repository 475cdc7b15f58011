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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// spaceBudget is what a data backup knows about space (B5).
type spaceBudget struct {
	forecast rules.Forecast
	reserve  int64
	// The worker sets expected, and sizes: what each volume that is too small would have to measure.
	expected rules.Cost
	sizes    map[string]int64
	// admitted is true once the check has passed. Until then there is nothing to cancel, or to learn from.
	admitted atomic.Bool
	// The loop sets took when it cancels the backup for lack of space.
	costAtCancel rules.Cost
}

// checkSpace refuses a data backup for which a volume has no room.
func (a *archiver) checkSpace(ctx context.Context, c mssql.Conn, j *job) (refused error) {
	volumes, err := a.site.Volumes()
	if err != nil {
		return err
	}

	var pages int64
	if found, _ := queryRows(ctx, c, tsql.UsedPages(j.facts.Name)); len(found) > 0 { // otherwise the last backup counts
		pages = found[0].Int("pages")
		if j.Kind == chain.Differential {
			pages = found[0].Int("modified")
		}
	}

	j.expected = j.forecast.Cost(pages*pageBytes, a.willCompress(ctx, c, j))
	j.sizes = map[string]int64{}

	log := j.facts.Log
	growth := min(j.expected.Log, max(0, log.Limit-log.Size))
	if growth < j.expected.Log && j.forecast.Least.Takes > 0 {
		refused = &explainedError{
			reason: rules.ReasonLogFull,
			message: fmt.Sprintf("during %s its transaction log needs about %s, and its files allow %s",
				j, humanize.Size(log.Size+j.expected.Log), humanize.Size(log.Limit)),
			remedy: enlargeLog,
		}
	}

	need := spool.Need{v1alpha1.VolumeBackup: j.expected.File, v1alpha1.VolumeLog: growth}
	reserve := spool.Need{v1alpha1.VolumeBackup: j.reserve}
	for _, kind := range []v1alpha1.VolumeKind{volumes.For(v1alpha1.VolumeLog), volumes.For(v1alpha1.VolumeBackup)} {
		if bytes, room := need.On(volumes, kind), volumes[kind].Free-reserve.On(volumes, kind); bytes > room {
			j.sizes[string(kind)] = volumes[kind].Total + bytes - room
			refused = &explainedError{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf("%s needs about %s on the %s volume of %s, which has %s to spare",
					j, humanize.Size(bytes), kind, a.Identity.Pod, humanize.Size(max(0, room))),
				remedy: a.resizeCommand(kind),
			}
		}
	}

	j.admitted.Store(refused == nil)

	return refused
}

// willCompress reports whether a backup can be expected to be smaller than its pages.
func (a *archiver) willCompress(ctx context.Context, c mssql.Conn, j *job) bool {
	if a.uncompressed.Load() {
		return false
	}

	if !j.facts.Encrypted {
		return true
	}

	found, _ := queryRows(ctx, c, tsql.ProductVersion()) // without the version, the full size is expected

	return len(found) > 0 && compressesTDE(found[0].Text("product_version"))
}

// compressesTDE reports whether a version compresses the backups of a database with TDE without being given a
// MAXTRANSFERSIZE, as those from 2019 CU5 on do.
func compressesTDE(version string) bool {
	const major2019, buildCU5 = 15, 4043

	var major, minor, build int
	if _, err := fmt.Sscanf(version, "%d.%d.%d", &major, &minor, &build); err != nil {
		return false
	}

	return major > major2019 || (major == major2019 && build >= buildCU5)
}

const enlargeLog = "enlarge the log file or its MAXSIZE, or schedule the backup for a time with fewer writes"

// watchSpace gives up the data backups that take the space which writes need.
func (a *archiver) watchSpace() {
	if a.dataJob() == nil && a.dataEntry() == nil {
		return
	}

	space, err := a.site.Disk.Space()
	s := a.currentSituation()
	measured := err == nil && !a.Omit.Has("B5")

	s.SpoolFree = space.Free
	s.SpoolTotal = space.Total
	for _, j := range a.jobs {
		switch {
		case !j.admitted.Load(), j.costAtCancel.Takes > 0:
		case measured && space.Free < rules.Reserve(space.Total, a.active):
			a.cancelForLackOfSpace(j, &explainedError{
				reason:  rules.ReasonNoSpace,
				message: j.String() + " was canceled before it filled the volume",
				remedy:  a.resizeCommand(v1alpha1.VolumeBackup),
			})
		case j.db.Starves(s):
			a.cancelForLackOfSpace(j, &explainedError{
				reason:  rules.ReasonLogFull,
				message: j.String() + " was canceled because its transaction log was 90% full",
				remedy:  a.resizeCommand(v1alpha1.VolumeLog),
			})
		}
	}

	for _, e := range a.entries {
		if e.set.Kind != chain.Log &&
			e.isFinished() &&
			(e.evicted || (measured && rules.Crowds(e.bytes, s, a.active))) {
			a.evictEntry(e)
		}
	}
}

// cancelForLackOfSpace cancels a backup, and notes how far it has come. Its size is not extrapolated, because SQL
// Server allocates a compressed file ahead.
func (a *archiver) cancelForLackOfSpace(j *job, why *explainedError) {
	j.costAtCancel.Takes = (a.monotonicNow() - j.began) * 100 / time.Duration(max(j.percent, 10))
	files, _ := a.site.Disk.List(a.folder) // without them, the estimate grows from the last one
	for _, f := range files {
		if f.Name == path.Base(a.dataFile(j.set)) {
			j.costAtCancel.File = f.Bytes
		}
	}

	j.cancel(why)
}

// evictEntry ends the upload of a data backup, and at a later call deletes it. The log chain does not depend on it.
func (a *archiver) evictEntry(e *entry) {
	e.evicted = true
	if e.stopUpload != nil {
		e.stopUpload()
	}

	if e.busy {
		return
	}

	e.busy = true
	set := e.set
	a.startWorker(storeTimeout, func(context.Context) func() {
		a.removeFromSpool(set)

		return func() {
			r := &explainedError{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf(
					"the %s backup of %s was deleted before the store had it, because writes needed its space",
					kindLabel(set.Kind), set.Database,
				),
				remedy: a.resizeCommand(v1alpha1.VolumeBackup),
			}
			if db := a.databaseOf(set); db != nil {
				db.GaveWay(set.Kind, rules.Cost{}, rules.Cost{File: e.bytes})
				db.DataFailure.Record(a.now(), r.reason, r.message, r.remedy)
			}

			a.failures.WithLabelValues(kindLabel(set.Kind), r.reason).Inc()
			a.Log.Warn("Backup was deleted from the spool to make room", "database", set.Database, "set", set.ID)
			a.dropEntry(e)
			a.recordRequestResult(e.request, chain.Set{}, r)
		}
	})
}

// neededSizes is [backup.Summary.NeededSizes].
func (a *archiver) neededSizes(s rules.Situation) map[string]int64 {
	sizes := map[string]int64{}
	ofSpool := string(a.space.For(v1alpha1.VolumeBackup))
	for _, db := range a.databases {
		for kind, size := range db.neededSizes {
			sizes[kind] = max(sizes[kind], size)
		}

		if lacks := db.LogLacks(s); lacks > 0 && db.skipReason == "" {
			sizes[ofSpool] = max(sizes[ofSpool], s.SpoolTotal+lacks)
		}
	}

	return sizes
}

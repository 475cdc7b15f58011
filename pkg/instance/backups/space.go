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

// budget is what a data backup knows about space (B5).
type budget struct {
	forecast rules.Forecast
	reserve  int64
	// The worker sets expected, and sizes: what each volume that is too small would have to measure.
	expected rules.Cost
	sizes    map[string]int64
	// admitted is true once the check has passed. Until then there is nothing to cancel, or to learn from.
	admitted atomic.Bool
	// The loop sets took when it cancels the backup for lack of space.
	took rules.Cost
}

// checkSpace refuses a data backup for which a volume has no room.
func (d *archiver) checkSpace(ctx context.Context, c mssql.Conn, j *job) (refused error) {
	volumes, err := d.site.Volumes()
	if err != nil {
		return err
	}

	var pages int64
	if found, _ := rows(ctx, c, tsql.UsedPages(j.facts.Name)); len(found) > 0 { // otherwise the last backup counts
		pages = found[0].Int("pages")
		if j.Kind == chain.Differential {
			pages = found[0].Int("modified")
		}
	}

	j.expected = j.forecast.Cost(pages*pageBytes, d.willCompress(ctx, c, j))
	j.sizes = map[string]int64{}

	log := j.facts.Log
	growth := min(j.expected.Log, max(0, log.Limit-log.Size))
	if growth < j.expected.Log && j.forecast.Least.Takes > 0 {
		refused = &refusal{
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
			refused = &refusal{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf("%s needs about %s on the %s volume of %s, which has %s to spare",
					j, humanize.Size(bytes), kind, d.Identity.Pod, humanize.Size(max(0, room))),
				remedy: d.resize(kind),
			}
		}
	}

	j.admitted.Store(refused == nil)

	return refused
}

// willCompress reports whether a backup can be expected to be smaller than its pages.
func (d *archiver) willCompress(ctx context.Context, c mssql.Conn, j *job) bool {
	if d.uncompressed.Load() {
		return false
	}

	if !j.facts.Encrypted {
		return true
	}

	found, _ := rows(ctx, c, tsql.ProductVersion()) // without the version, the full size is expected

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
func (d *archiver) watchSpace() {
	if d.dataJob() == nil && d.dataEntry() == nil {
		return
	}

	space, err := d.site.Disk.Space()
	s := d.situation()
	measured := err == nil && !d.Omit.Has("B5")

	s.SpoolFree = space.Free
	s.SpoolTotal = space.Total
	for _, j := range d.jobs {
		switch {
		case !j.admitted.Load(), j.took.Takes > 0:
		case measured && space.Free < rules.Reserve(space.Total, d.active):
			d.giveUp(j, &refusal{
				reason:  rules.ReasonNoSpace,
				message: j.String() + " was canceled before it filled the volume",
				remedy:  d.resize(v1alpha1.VolumeBackup),
			})
		case j.db.Starves(s):
			d.giveUp(j, &refusal{
				reason:  rules.ReasonLogFull,
				message: j.String() + " was canceled because its transaction log was 90% full",
				remedy:  d.resize(v1alpha1.VolumeLog),
			})
		}
	}

	for _, e := range d.entries {
		if e.set.Kind != chain.Log && e.finished() && (e.evicted || (measured && rules.Crowds(e.bytes, s, d.active))) {
			d.evict(e)
		}
	}
}

// giveUp cancels a backup, and notes how far it has come. Its size is not extrapolated, because SQL Server allocates a
// compressed file ahead.
func (d *archiver) giveUp(j *job, why *refusal) {
	j.took.Takes = (d.mono() - j.began) * 100 / time.Duration(max(j.percent, 10))
	files, _ := d.site.Disk.List(d.folder) // without them, the estimate grows from the last one
	for _, f := range files {
		if f.Name == path.Base(d.dataFile(j.set)) {
			j.took.File = f.Bytes
		}
	}

	j.cancel(why)
}

// evict ends the upload of a data backup, and at a later call deletes it. The log chain does not depend on it.
func (d *archiver) evict(e *entry) {
	e.evicted = true
	if e.stopUpload != nil {
		e.stopUpload()
	}

	if e.busy {
		return
	}

	e.busy = true
	set := e.set
	d.spawn(storeTimeout, func(context.Context) func() {
		d.remove(set)

		return func() {
			r := &refusal{
				reason: rules.ReasonNoSpace,
				message: fmt.Sprintf(
					"the %s backup of %s was deleted before the store had it, because writes needed its space",
					kindLabel(set.Kind), set.Database,
				),
				remedy: d.resize(v1alpha1.VolumeBackup),
			}
			if db := d.databaseOf(set); db != nil {
				db.GaveWay(set.Kind, rules.Cost{}, rules.Cost{File: e.bytes})
				db.DataFailure.Record(d.now(), r.reason, r.message, r.remedy)
			}

			d.failures.WithLabelValues(kindLabel(set.Kind), r.reason).Inc()
			d.Log.Warn("Backup was deleted from the spool to make room", "database", set.Database, "set", set.ID)
			d.drop(e)
			d.answer(e.request, chain.Set{}, r)
		}
	})
}

// neededSizes is [backup.Summary.NeededSizes].
func (d *archiver) neededSizes(s rules.Situation) map[string]int64 {
	sizes := map[string]int64{}
	ofSpool := string(d.space.For(v1alpha1.VolumeBackup))
	for _, db := range d.databases {
		for kind, size := range db.sizes {
			sizes[kind] = max(sizes[kind], size)
		}

		if lacks := db.LogLacks(s); lacks > 0 && db.skipped == "" {
			sizes[ofSpool] = max(sizes[ofSpool], s.SpoolTotal+lacks)
		}
	}

	return sizes
}

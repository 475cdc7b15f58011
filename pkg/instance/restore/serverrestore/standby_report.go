//go:build linux

package serverrestore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// idleLogEvery is how often a source backs up the log of a database that does not change.
const idleLogEvery = time.Hour

// whyBehind says why a database does not have all backups, or returns "".
func whyBehind(s restore.Standing) string {
	if s.Problem != "" || s.Newer.IsZero() {
		return s.Problem
	}

	cause := s.Reason.Cause()
	if s.Reason == chain.NoLogs {
		cause = "it has no log backups"
	}

	return cause + ", and no full or differential backup leads further yet"
}

// backupRemedy names the backup that leads across a broken chain. source is NAMESPACE/NAME, or empty.
func backupRemedy(source, database string, s restore.Standing) string {
	if s.Problem != "" {
		return ""
	}

	namespace, name, _ := strings.Cut(source, "/")

	return "; to take one now, run in the source's cluster: " + advice.For(namespace, name).BackUpDatabase(database)
}

// describeStandbyDatabase describes a database before the cutover.
func (r *Recoverer) describeStandbyDatabase(rec *record, i int) backup.RecoveredDatabase {
	planned := rec.Plan.Databases[i]
	p := r.progress[i]

	s := r.follower.standings[planned.Name]
	d := backup.RecoveredDatabase{Name: planned.Name, State: backup.DatabaseWaiting, Message: planned.Failure}
	switch {
	case p == nil:
	case p.State != ag.TaskRunning:
		d.State, d.Message = backup.DatabaseFailed, p.Error.Error()
	case s.Usable:
		d.State, d.Percent, d.Until, d.Message = backup.DatabaseRestored, 100, s.Last.Reach(), whyBehind(s)
	default:
		d.State = backup.DatabaseRestoring
		d.Percent = p.Percent
		d.Message = p.Step
	}

	return d
}

// dataTime is the moment of a standby's data. While all databases have all backups, it is that of the newest, because
// an idle one has only one an hour. Otherwise it is that of the oldest one that lacks some.
func (f *follower) dataTime(rec *record) time.Time {
	var newest, lagging time.Time
	for _, d := range rec.Plan.Databases {
		s := f.standings[d.Name]
		switch reach := s.Last.Reach(); {
		case !s.Usable:
		case !s.Newer.IsZero() && (lagging.IsZero() || reach.Before(lagging)):
			lagging = reach
		case reach.After(newest):
			newest = reach
		}
	}

	if lagging.IsZero() {
		return newest
	}

	return lagging
}

// describeStandby completes the report of a record that follows, or has followed.
func (r *Recoverer) describeStandby(rec *record, report *backup.RecoveryReport) {
	f := &r.follower

	s := &backup.StandbyReport{
		Source:             rec.Standby.Source,
		LogIntervalSeconds: rec.Standby.LogIntervalSeconds,
		State:              backup.StandbyFollowing,
		Opened:             rec.Standby.Opened,
		Closure:            rec.Standby.Closure,
		Set:                rec.Plan.Set,
	}
	report.Standby = s
	if s.Opened {
		return
	}

	if left := f.databasesLeftBehind(rec); len(left) > 0 {
		s.NeedsConsent = true
		s.Waiting = r.askForConsent(left)
	} else if q := f.cutover.request; q != nil {
		s.Request = q.ID
		s.Waiting = f.cutover.waiting
	}

	report.Until = f.dataTime(rec)
	var oldestLook time.Time

	s.State, s.Problem, oldestLook = r.standbyState(rec)
	times := standbyTimes{restored: report.Until}
	if before := r.times.Load(); before != nil {
		times.synced = before.synced
	}

	if s.State == backup.StandbyFollowing &&
		!slices.ContainsFunc(rec.Plan.Databases, func(d serverplan.Database) bool { return d.Failure != "" }) {
		times.synced = oldestLook
	}

	r.times.Store(&times)
}

// standbyState returns the worst state of a database with its explanation, and when the oldest of their
// last looks began.
func (r *Recoverer) standbyState(rec *record) (state backup.StandbyState, problem string, oldestLook time.Time) {
	f := &r.follower
	patience := idleLogEvery + backup.Policy{LogIntervalSeconds: rec.Standby.LogIntervalSeconds}.Tolerance()
	behind := withPrefix("cannot read the backups: ", f.problem)
	silent := ""

	loading := f.listedAt.IsZero()
	oldestLook = f.listedAt
	for i, planned := range rec.Plan.Databases {
		d := r.describeStandbyDatabase(rec, i)
		s := f.standings[planned.Name]
		switch {
		case planned.Failure != "":
			continue
		case d.State == backup.DatabaseFailed:
			behind = cmp.Or(behind, d.Name+": "+d.Message)
		case whyBehind(s) != "":
			behind = cmp.Or(behind, d.Name+": "+whyBehind(s)+backupRemedy(rec.Standby.Source, d.Name, s))
		case !s.Current():
			loading = true
		case s.Last.RecoveryModel != chain.Simple && s.Looked.Sub(d.Until) > patience:
			silent = cmp.Or(silent,
				fmt.Sprintf("the archive has no backup of %s since %s", d.Name, humanize.RFC3339(d.Until)))
		}

		if s.Looked.Before(oldestLook) {
			oldestLook = s.Looked
		}
	}

	switch {
	case behind != "":
		return backup.StandbyBehind, behind, oldestLook
	case loading:
		return backup.StandbyLoading, "", oldestLook
	case silent != "":
		return backup.StandbySilent, silent, oldestLook
	}

	return backup.StandbyFollowing, "", oldestLook
}

// standbyTimes are the values of the metrics.
type standbyTimes struct{ restored, synced time.Time }

// Collector returns the metrics of a standby, for the caller to register. Other servers have none.
func (r *Recoverer) Collector() prometheus.Collector {
	restored := prometheus.NewDesc("mssql_standby_restored_timestamp_seconds",
		"Moment whose data the standby has, as a Unix time; 0 if it is unknown.", nil, nil)
	synced := prometheus.NewDesc("mssql_standby_synced_timestamp_seconds",
		"When the standby last had all backups of a source that still writes them, as a Unix time; "+
			"0 if not since the start.", nil, nil)

	return collector{
		all: []*prometheus.Desc{restored, synced},
		collect: func(ch chan<- prometheus.Metric) {
			if rec := r.record.Load(); rec == nil || !rec.isFollowing() {
				return
			}

			times := cmp.Or(r.times.Load(), &standbyTimes{})
			ch <- prometheus.MustNewConstMetric(restored, prometheus.GaugeValue, float64(max(times.restored.Unix(), 0)))
			ch <- prometheus.MustNewConstMetric(synced, prometheus.GaugeValue, float64(max(times.synced.Unix(), 0)))
		},
	}
}

type collector struct {
	all     []*prometheus.Desc
	collect func(chan<- prometheus.Metric)
}

// Describe implements prometheus.Collector.
func (c collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.all {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c collector) Collect(ch chan<- prometheus.Metric) { c.collect(ch) }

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
func whyBehind(standing restore.FollowStatus) string {
	if standing.Problem != "" || standing.Newer.IsZero() {
		return standing.Problem
	}

	cause := standing.Reason.Cause()
	if standing.Reason == chain.NoLogs {
		cause = "it has no log backups"
	}

	return cause + ", and no full or differential backup leads further yet"
}

// backupRemedy returns the advice to take a backup that bridges a gap in the log chain, or "" if the database is behind
// because of a failure. source is NAMESPACE/NAME, or empty.
func backupRemedy(source, database string, standing restore.FollowStatus) string {
	if standing.Problem != "" {
		return ""
	}

	namespace, name, _ := strings.Cut(source, "/")

	return "; to take one now, run in the source's cluster: " + advice.For(namespace, name).BackUpDatabase(database)
}

// describeStandbyDatabase describes a database before the cutover.
func (r *Recoverer) describeStandbyDatabase(rec *record, i int) backup.RecoveredDatabase {
	planned := rec.Plan.Databases[i]
	answer := r.progress[i]

	standing := r.follower.standings[planned.Name]
	described := backup.RecoveredDatabase{Name: planned.Name, State: backup.DatabaseWaiting, Message: planned.Failure}
	switch {
	case answer == nil:
	case answer.State != ag.TaskRunning:
		described.State = backup.DatabaseFailed
		described.Message = answer.Error.Error()
	case standing.Usable:
		described.State = backup.DatabaseRestored
		described.Percent = 100
		described.Until = standing.Last.Reach()
		described.Message = whyBehind(standing)
	default:
		described.State = backup.DatabaseRestoring
		described.Percent = answer.Percent
		described.Message = answer.Step
	}

	return described
}

// dataTime returns the time up to which the standby has the source's data. While all databases have all backups, that
// is the time of the newest backup, because an idle database gets only one an hour. Otherwise it is the time of the
// oldest database that lacks backups.
func (f *follower) dataTime(rec *record) time.Time {
	var newest, lagging time.Time
	for _, db := range rec.Plan.Databases {
		standing := f.standings[db.Name]
		switch reach := standing.Last.Reach(); {
		case !standing.Usable:
		case !standing.Newer.IsZero() && (lagging.IsZero() || reach.Before(lagging)):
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

// describeStandby adds the state of a standby to its report. Before the cutover, it also updates the metrics.
func (r *Recoverer) describeStandby(rec *record, report *backup.RecoveryReport) {
	follower := &r.follower

	standby := &backup.StandbyReport{
		Source:             rec.Standby.Source,
		LogIntervalSeconds: rec.Standby.LogIntervalSeconds,
		State:              backup.StandbyFollowing,
		Opened:             rec.Standby.Opened,
		Closure:            rec.Standby.Closure,
		Set:                rec.Plan.Set,
	}
	report.Standby = standby
	if standby.Opened {
		return
	}

	if left := follower.databasesLeftBehind(rec); len(left) > 0 {
		standby.NeedsConsent = true
		standby.Waiting = r.askForConsent(left)
	} else if request := follower.cutover.request; request != nil {
		standby.Request = request.ID
		standby.Waiting = follower.cutover.waiting
	}

	report.Until = follower.dataTime(rec)
	var oldestPoll time.Time

	standby.State, standby.Problem, oldestPoll = r.standbyState(rec)
	times := standbyTimes{restored: report.Until}
	if before := r.times.Load(); before != nil {
		times.synced = before.synced
	}

	awaitsBackup := slices.ContainsFunc(rec.Plan.Databases, func(db serverplan.Database) bool {
		return db.Failure != ""
	})
	if standby.State == backup.StandbyFollowing && !awaitsBackup {
		times.synced = oldestPoll
	}

	r.times.Store(&times)
}

// standbyState returns the worst state among the databases, with its explanation. oldestPoll is the earliest start
// among their last polls.
func (r *Recoverer) standbyState(rec *record) (state backup.StandbyState, problem string, oldestPoll time.Time) {
	follower := &r.follower
	maxBackupAge := idleLogEvery + backup.Policy{LogIntervalSeconds: rec.Standby.LogIntervalSeconds}.Tolerance()
	behind := withPrefix("cannot read the backups: ", follower.problem)
	staleArchive := ""

	loading := follower.listedAt.IsZero()
	oldestPoll = follower.listedAt
	for i, planned := range rec.Plan.Databases {
		described := r.describeStandbyDatabase(rec, i)
		standing := follower.standings[planned.Name]
		switch {
		case planned.Failure != "":
			continue
		case described.State == backup.DatabaseFailed:
			behind = cmp.Or(behind, described.Name+": "+described.Message)
		case whyBehind(standing) != "":
			behind = cmp.Or(behind,
				described.Name+": "+whyBehind(standing)+backupRemedy(rec.Standby.Source, described.Name, standing))
		case !standing.Current():
			loading = true
		case standing.Last.RecoveryModel != chain.Simple && standing.PolledAt.Sub(described.Until) > maxBackupAge:
			staleArchive = cmp.Or(staleArchive,
				fmt.Sprintf("the archive has no backup of %s since %s",
					described.Name, humanize.RFC3339(described.Until)))
		}

		if standing.PolledAt.Before(oldestPoll) {
			oldestPoll = standing.PolledAt
		}
	}

	switch {
	case behind != "":
		return backup.StandbyBehind, behind, oldestPoll
	case loading:
		return backup.StandbyLoading, "", oldestPoll
	case staleArchive != "":
		return backup.StandbySilent, staleArchive, oldestPoll
	}

	return backup.StandbyFollowing, "", oldestPoll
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
	for _, desc := range c.all {
		ch <- desc
	}
}

// Collect implements prometheus.Collector.
func (c collector) Collect(ch chan<- prometheus.Metric) { c.collect(ch) }

//go:build linux

package backups

import (
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func newFailureCounter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "mssql_backup_failures_total",
		Help: "Backups and requests to the backup store that failed, by type and reason.",
	}, []string{"type", "reason"})
}

// Collectors returns the metrics of backups, for the caller to register.
func (s *Scheduler) Collectors() []prometheus.Collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, labels, nil)
	}

	return []prometheus.Collector{s.failureCounter, &collector{
		published: &s.publishedReport,
		newest: desc("mssql_backup_timestamp_seconds",
			"When the newest backup in the store finished, as a Unix time; 0 if there is none.", "database", "type"),
		restorable: desc("mssql_backup_restorable_timestamp_seconds",
			"Up to when nothing is missing in the store, as a Unix time; 0 if the database cannot be restored.",
			"database"),
		tolerance: desc("mssql_backup_tolerance_seconds",
			"How old a change that is not in the store may be before backups count as failing."),
		spool: desc("mssql_backup_spool_bytes", "Backups on this server's volume that are not in the store yet."),
		untilFull: desc("mssql_log_until_full_seconds",
			"Time until the transaction log is full at its recent rate; absent if it does not grow.", "database"),
	}}
}

// collector exports the published report.
type collector struct {
	published                                       *atomic.Pointer[report]
	newest, restorable, tolerance, spool, untilFull *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.newest, c.restorable, c.tolerance, c.spool, c.untilFull} {
		ch <- d
	}
}

// Collect implements prometheus.Collector. It exports the last published report: the size of the spool and, for each
// database, the times of its newest backups and how soon its log is full.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	published := c.published.Load()
	if published == nil {
		return
	}

	emit := func(desc *prometheus.Desc, value float64, labels ...string) {
		// The metric is left out if the name of its database is invalid UTF-8.
		if metric, err := prometheus.NewConstMetric(desc, prometheus.GaugeValue, value, labels...); err == nil {
			ch <- metric
		}
	}
	// The tolerance is how long a change may wait for its backup. Only a server with a store has a tolerance and a
	// spool.
	if published.tolerance > 0 {
		emit(c.tolerance, published.tolerance.Seconds())
		emit(c.spool, float64(published.SpoolBytes))
	}

	for _, db := range published.databases {
		if db.timeUntilLogFull > 0 {
			emit(c.untilFull, db.timeUntilLogFull.Seconds(), db.name)
		}

		if !db.backupsAreKnown {
			continue
		}

		emit(c.newest, unixSeconds(db.lastFullAt), db.name, "full")
		emit(c.newest, unixSeconds(db.lastDifferentialAt), db.name, "differential")

		if db.hasLogs {
			emit(c.newest, unixSeconds(db.lastLogAt), db.name, "log")
		}

		// A database without log backups gets this metric only to show that it cannot be restored at all.
		if db.hasLogs || db.savedUntil.IsZero() {
			emit(c.restorable, unixSeconds(db.savedUntil), db.name)
		}
	}
}

// unixSeconds returns t as a Unix time for a metric. The zero time becomes 0.
func unixSeconds(t time.Time) float64 { return float64(max(0, t.Unix())) }

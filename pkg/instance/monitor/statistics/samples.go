//go:build linux

package statistics

import (
	"fmt"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// maxNamedDatabases is the number of user databases that get series of their own. The rest share othersLabel.
	maxNamedDatabases = 100
	othersLabel       = "(others)"
	// lastSystemDatabase is the ID of msdb.
	lastSystemDatabase = 4
	kilobyte           = 1024
)

// samplesOf turns the result of [tsql.Statistics] into samples. A value that the server does not report gets no sample.
func samplesOf(results []mssql.Result) ([]sample, error) {
	if len(results) != tsql.StatisticsSets {
		return nil, fmt.Errorf("the server returned %d result sets instead of %d", len(results), tsql.StatisticsSets)
	}

	values := countersOf(results[tsql.StatisticsCounters])

	return mergeDuplicateSeries(slices.Concat(
		memorySamples(results), values.serverSamples(), databaseSamples(results, values),
	)), nil
}

func floatColumn(row mssql.Row, column string) float64 { return float64(row.Int(column)) }

// memorySamples returns the samples for the memory of SQL Server and of the system, and one with the server's version
// and edition.
func memorySamples(results []mssql.Result) []sample {
	var samples []sample
	for _, row := range results[tsql.StatisticsProcess].All() {
		samples = append(samples,
			info.newSample(1, row.Text("version"), row.Text("edition")),
			residentMemory.newSample(kilobyte*floatColumn(row, "physical_memory_in_use_kb")),
			virtualMemory.newSample(kilobyte*floatColumn(row, "virtual_address_space_committed_kb")),
			memoryResident.newSample(floatColumn(row, "memory_utilization_percentage")),
			pageFaults.newSample(floatColumn(row, "page_fault_count")))
	}

	for _, row := range results[tsql.StatisticsMemory].All() {
		for memoryMetric, column := range map[*metric]string{
			systemMemory:   "physical_memory_kb",
			systemPageFile: "page_file_kb",
		} {
			total := kilobyte * floatColumn(row, "total_"+column)
			available := kilobyte * floatColumn(row, "available_"+column)
			samples = append(
				samples,
				memoryMetric.newSample(max(total-available, 0), "used"),
				memoryMetric.newSample(available, "available"),
			)
		}
	}

	return samples
}

// databaseSamples returns the samples of each database. The user databases beyond maxNamedDatabases share one label.
func databaseSamples(results []mssql.Result, perfCounters counters) []sample {
	sessions := indexByDatabaseID(results[tsql.StatisticsSessions])
	files := indexByDatabaseID(results[tsql.StatisticsFiles])

	var samples []sample
	userDatabases := 0
	for _, row := range results[tsql.StatisticsDatabases].All() {
		id := row.Int("database_id")
		name := row.Text("name")
		label := strings.ToValidUTF8(name, "\uFFFD")

		if id > lastSystemDatabase {
			userDatabases++
		}

		if userDatabases > maxNamedDatabases {
			label = othersLabel
		}

		samples = append(samples, connections.newSample(floatColumn(sessions[id], "sessions"), label))
		for stateMetric, column := range map[*metric]string{
			databaseState: "state_desc",
			logReuseWait:  "log_reuse_wait_desc",
		} {
			if state := row.Text(column); state != "" {
				samples = append(samples, stateMetric.newSample(1, label, state))
			}
		}

		samples = append(samples, logSamples(perfCounters, name, label)...)
		if fileRow, ok := files[id]; ok {
			samples = append(samples, fileSamples(fileRow, label)...)
		}
	}

	// A sum of counters falls when one of its databases is dropped, and Prometheus would take that for a
	// burst after a restart.
	return slices.DeleteFunc(samples, func(s sample) bool {
		return s.kind == prometheus.CounterValue && s.labels[0] == othersLabel
	})
}

func indexByDatabaseID(result mssql.Result) map[int64]mssql.Row {
	rows := map[int64]mssql.Row{}
	for _, row := range result.All() {
		rows[row.Int("database_id")] = row
	}

	return rows
}

// logSamples returns the samples for the size, the use and the growths of one database's transaction log. label is the
// name under which the database appears in the metrics.
func logSamples(perfCounters counters, database, label string) []sample {
	var samples []sample
	if growths, ok := perfCounters.databaseCounter(growthCounter, database); ok {
		samples = append(samples, logGrowths.newSample(growths, label))
	}

	size, _ := perfCounters.databaseCounter(logSizeCounter, database)
	if used, ok := perfCounters.databaseCounter(logUsedCounter, database); ok && size > 0 {
		samples = append(
			samples,
			logSize.newSample(kilobyte*size, label),
			logUsed.newSample(kilobyte*used, label),
			logUsedRatio.newSample(min(used/size, 1), label),
		)
	}

	return samples
}

// fileSamples returns the samples for the reads and writes of one database's files: their number, and the seconds
// waited.
func fileSamples(row mssql.Row, databaseLabel string) []sample {
	readStallMillis := floatColumn(row, "io_stall_read_ms")
	writeStallMillis := floatColumn(row, "io_stall_write_ms")

	return []sample{
		ioStall.newSample(readStallMillis/1000, databaseLabel, "read"),
		ioStall.newSample(writeStallMillis/1000, databaseLabel, "write"),
		ioStallTotal.newSample((readStallMillis+writeStallMillis)/1000, databaseLabel),
		ioOperations.newSample(floatColumn(row, "num_of_reads"), databaseLabel, "read"),
		ioOperations.newSample(floatColumn(row, "num_of_writes"), databaseLabel, "write"),
	}
}

// mergeDuplicateSeries returns one sample for each series, because a series that appears twice would fail the whole
// scrape. It adds up the values, but takes the highest of ratios. Duplicates come from databases that share
// othersLabel, or whose names differ only in invalid characters.
func mergeDuplicateSeries(samples []sample) []sample {
	type series struct {
		*metric
		labels string
	}

	var merged []sample
	indexOf := map[series]int{}
	for _, s := range samples {
		key := series{metric: s.metric, labels: strings.Join(s.labels, "\xff")}
		switch i, seen := indexOf[key]; {
		case !seen:
			indexOf[key] = len(merged)
			merged = append(merged, s)
		case s.metric == logUsedRatio:
			merged[i].value = max(merged[i].value, s.value)
		default:
			merged[i].value += s.value
		}
	}

	return merged
}

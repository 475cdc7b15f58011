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
		for m, column := range map[*metric]string{systemMemory: "physical_memory_kb", systemPageFile: "page_file_kb"} {
			total := kilobyte * floatColumn(row, "total_"+column)
			available := kilobyte * floatColumn(row, "available_"+column)
			samples = append(samples, m.newSample(max(total-available, 0), "used"), m.newSample(available, "available"))
		}
	}

	return samples
}

// databaseSamples returns the samples of each database. The user databases beyond maxNamedDatabases share one label.
func databaseSamples(results []mssql.Result, values counters) []sample {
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
		for m, column := range map[*metric]string{databaseState: "state_desc", logReuseWait: "log_reuse_wait_desc"} {
			if word := row.Text(column); word != "" {
				samples = append(samples, m.newSample(1, label, word))
			}
		}

		samples = append(samples, logSamples(values, name, label)...)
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

func logSamples(values counters, name, label string) []sample {
	var samples []sample
	if growths, ok := values.databaseCounter(growthCounter, name); ok {
		samples = append(samples, logGrowths.newSample(growths, label))
	}

	size, _ := values.databaseCounter(logSizeCounter, name)
	if used, ok := values.databaseCounter(logUsedCounter, name); ok && size > 0 {
		samples = append(
			samples,
			logSize.newSample(kilobyte*size, label),
			logUsed.newSample(kilobyte*used, label),
			logUsedRatio.newSample(min(used/size, 1), label),
		)
	}

	return samples
}

func fileSamples(row mssql.Row, label string) []sample {
	read := floatColumn(row, "io_stall_read_ms")
	write := floatColumn(row, "io_stall_write_ms")

	return []sample{
		ioStall.newSample(read/1000, label, "read"),
		ioStall.newSample(write/1000, label, "write"),
		ioStallTotal.newSample((read+write)/1000, label),
		ioOperations.newSample(floatColumn(row, "num_of_reads"), label, "read"),
		ioOperations.newSample(floatColumn(row, "num_of_writes"), label, "write"),
	}
}

// mergeDuplicateSeries returns one sample for each series, because a series that appears twice would fail
// the whole scrape.
// It adds up the values, except that it takes the highest of ratios. Databases share a series if they have othersLabel,
// or if their names differ only in invalid characters.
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

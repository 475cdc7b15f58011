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
	// maxNamedDatabases is the number of user databases that get series of their own. The rest has the name others.
	maxNamedDatabases = 100
	othersLabel       = "(others)"
	// lastSystemDatabase is the ID of msdb.
	lastSystemDatabase = 4
	kilobyte           = 1024
)

// samplesOf turns the answer to [tsql.Statistics] into samples. What the server does not report has none.
func samplesOf(results []mssql.Result) ([]sample, error) {
	if len(results) != tsql.StatisticsSets {
		return nil, fmt.Errorf("the server returned %d result sets instead of %d", len(results), tsql.StatisticsSets)
	}

	c := countersOf(results[tsql.StatisticsCounters])

	return mergeDuplicateSeries(slices.Concat(
		memorySamples(results), c.serverSamples(), databaseSamples(results, c),
	)), nil
}

func floatColumn(row mssql.Row, column string) float64 { return float64(row.Int(column)) }

func memorySamples(results []mssql.Result) []sample {
	var out []sample
	for _, row := range results[tsql.StatisticsProcess].All() {
		out = append(out,
			info.newSample(1, row.Text("version"), row.Text("edition")),
			residentMemory.newSample(kilobyte*floatColumn(row, "physical_memory_in_use_kb")),
			virtualMemory.newSample(kilobyte*floatColumn(row, "virtual_address_space_committed_kb")),
			memoryResident.newSample(floatColumn(row, "memory_utilization_percentage")),
			pageFaults.newSample(floatColumn(row, "page_fault_count")))
	}

	for _, row := range results[tsql.StatisticsMemory].All() {
		for m, column := range map[*metric]string{systemMemory: "physical_memory_kb", systemPageFile: "page_file_kb"} {
			total, available := kilobyte*floatColumn(row, "total_"+column),
				kilobyte*floatColumn(row, "available_"+column)
			out = append(out, m.newSample(max(total-available, 0), "used"), m.newSample(available, "available"))
		}
	}

	return out
}

func databaseSamples(results []mssql.Result, c counters) []sample {
	sessions := indexByDatabaseID(results[tsql.StatisticsSessions])
	files := indexByDatabaseID(results[tsql.StatisticsFiles])

	var out []sample
	users := 0
	for _, row := range results[tsql.StatisticsDatabases].All() {
		id := row.Int("database_id")
		name := row.Text("name")
		label := strings.ToValidUTF8(name, "\uFFFD")

		if id > lastSystemDatabase {
			users++
		}

		if users > maxNamedDatabases {
			label = othersLabel
		}

		out = append(out, connections.newSample(floatColumn(sessions[id], "sessions"), label))
		for m, column := range map[*metric]string{databaseState: "state_desc", logReuseWait: "log_reuse_wait_desc"} {
			if word := row.Text(column); word != "" {
				out = append(out, m.newSample(1, label, word))
			}
		}

		out = append(out, logSamples(c, name, label)...)
		if f, ok := files[id]; ok {
			out = append(out, fileSamples(f, label)...)
		}
	}

	// A sum of counters falls when one of its databases is dropped, and Prometheus would take that for a
	// burst after a restart.
	return slices.DeleteFunc(out, func(s sample) bool {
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

func logSamples(c counters, name, label string) []sample {
	var out []sample
	if growths, ok := c.databaseCounter(growthCounter, name); ok {
		out = append(out, logGrowths.newSample(growths, label))
	}

	size, _ := c.databaseCounter(logSizeCounter, name)
	if used, ok := c.databaseCounter(logUsedCounter, name); ok && size > 0 {
		out = append(
			out,
			logSize.newSample(kilobyte*size, label),
			logUsed.newSample(kilobyte*used, label),
			logUsedRatio.newSample(min(used/size, 1), label),
		)
	}

	return out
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

// mergeDuplicateSeries returns one sample for each series: the sum, or the highest of ratios. Besides the
// others, databases share a series if their names differ only in invalid characters. A series that
// appears twice would fail the whole scrape.
func mergeDuplicateSeries(samples []sample) []sample {
	type series struct {
		*metric
		labels string
	}

	var out []sample
	place := map[series]int{}
	for _, s := range samples {
		key := series{metric: s.metric, labels: strings.Join(s.labels, "\xff")}
		switch i, seen := place[key]; {
		case !seen:
			place[key], out = len(out), append(out, s)
		case s.metric == logUsedRatio:
			out[i].value = max(out[i].value, s.value)
		default:
			out[i].value += s.value
		}
	}

	return out
}

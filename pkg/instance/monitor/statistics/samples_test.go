//go:build linux

package statistics

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func (a answer) scrape(t testing.TB) scraped {
	t.Helper()

	srv, _ := instancetest.NewServer(t, t.TempDir())
	samples, err := samplesOf(a)
	if err != nil {
		t.Fatal(err)
	}

	r := New(srv)
	r.lastReading.Store(&reading{at: srv.Clock.Now(), samples: samples})

	return scrape(t, r)
}

func TestSamples_CountersAreFoundByObjectAndInstance(t *testing.T) {
	t.Parallel()

	for _, prefix := range []string{"SQLServer:", "MSSQL$SALES:"} {
		a := newAnswer()
		for _, row := range [][]any{
			{prefix + "Buffer Manager", pageLifeCounter, "", 300},
			{prefix + "Buffer Node", pageLifeCounter, "000", 7},
			{prefix + "Buffer Manager", hitCounter, "", 30},
			{prefix + "Buffer Manager", hitBaseCounter, "", 40},
			{prefix + "Locks", deadlockCounter, "_Total", 5},
			{prefix + "Locks", deadlockCounter, "Key", 2},
			{prefix + "SQL Errors", errorCounter, "User Errors", 9},
			{prefix + "SQL Errors", errorCounter, "Kill Connection Errors", 1},
			{prefix + "SQL Errors", errorCounter, "_Total", 99},
			{"SQLPAL:Host Memory", errorCounter, nil, 1},
			{prefix + "Databases", growthCounter, "mssqlsystemresource", 1},
		} {
			a.add(tsql.StatisticsCounters, row...)
		}

		want := scraped{
			"mssql_page_life_expectancy_seconds": 300,
			"mssql_buffer_cache_hit_ratio":       75,
			"mssql_deadlocks":                    5,
			"mssql_user_errors":                  9,
			"mssql_kill_connection_errors":       1,
		}
		got := a.scrape(t)
		if got.has(t, want); len(got) != len(want)+1 {
			t.Errorf("what the server does not report must be absent: %v", got)
		}
	}
}

func TestSamples_NoRatioWithoutABase(t *testing.T) {
	t.Parallel()
	a := newAnswer()
	a.add(tsql.StatisticsCounters, "SQLServer:Buffer Manager", hitCounter, "", 0)
	a.add(tsql.StatisticsCounters, "SQLServer:Buffer Manager", hitBaseCounter, "", 0)
	a.add(tsql.StatisticsDatabases, 5, "closed", "OFFLINE", nil)
	a.add(tsql.StatisticsCounters, "SQLServer:Databases", logSizeCounter, "closed", 0)
	a.add(tsql.StatisticsCounters, "SQLServer:Databases", logUsedCounter, "closed", 0)
	got := a.scrape(t)
	got.has(t, scraped{
		`mssql_database_state{database="closed",state="OFFLINE"}`: 1,
		`mssql_connections{db="closed"}`:                          0,
	})

	if len(got) != 3 {
		t.Errorf("unknown values must be absent: %v", got)
	}
}

func TestSamples_DatabasesBeyondTheLimitShareAName(t *testing.T) {
	t.Parallel()

	a := newAnswer()
	for id := 1; id <= lastSystemDatabase+maxNamedDatabases; id++ {
		a.database(id, "db"+strconv.Itoa(id), "ONLINE", 250)
	}

	a.database(200, "late", "ONLINE", 100)
	a.database(201, "later", "SUSPECT", 900)
	a.database(202, "latest", "ONLINE", 200)
	got := a.scrape(t)
	got.has(t, scraped{
		`mssql_log_used_ratio{database="db104"}`:                  0.25,
		`mssql_log_size_bytes{database="db104"}`:                  1024000,
		`mssql_log_used_bytes{database="db104"}`:                  256000,
		`mssql_io_stall_seconds{db="db104",operation="read"}`:     0.5,
		`mssql_io_stall_seconds{db="db104",operation="write"}`:    1.5,
		`mssql_io_stall_total_seconds{db="db104"}`:                2,
		`mssql_io_operations_total{db="db104",operation="write"}`: 8,

		`mssql_database_state{database="(others)",state="ONLINE"}`:      2,
		`mssql_database_state{database="(others)",state="SUSPECT"}`:     1,
		`mssql_log_reuse_wait{database="(others)",reason="LOG_BACKUP"}`: 3,
		`mssql_log_used_ratio{database="(others)"}`:                     0.9,
		`mssql_connections{db="(others)"}`:                              3,
	})

	if got.count(`mssql_log_growths{db="(others)"}`) > 0 {
		t.Error("a counter is a sum that can fall")
	}

	if n := got.count("mssql_connections{"); n != lastSystemDatabase+maxNamedDatabases+1 || got.count("late") > 0 {
		t.Errorf("%d databases have series, and %d series are of the late ones", n, got.count("late"))
	}
}

func TestSamples_OddNamesFailNoScrape(t *testing.T) {
	t.Parallel()

	a := newAnswer()
	for i, name := range []string{
		"a\"b\\c\nd", "Shop", "shop", "x:y ", "注文", "bad\xff", "bad\xfe", othersLabel, allInstances,
	} {
		a.database(5+i, name, "ONLINE", 100*(i+1))
	}

	got := a.scrape(t)
	got.has(t, scraped{
		`mssql_log_used_ratio{database="a\"b\\c\nd"}`: 0.1,
		`mssql_log_used_ratio{database="Shop"}`:       0.2,
		`mssql_log_used_ratio{database="shop"}`:       0.3,
		`mssql_log_used_ratio{database="x:y "}`:       0.4,
		`mssql_log_used_ratio{database="注文"}`:         0.5,
		"mssql_connections{db=\"bad\uFFFD\"}":         2,
		`mssql_connections{db="(others)"}`:            1,
		`mssql_connections{db="_Total"}`:              1,
	})

	if got.count(`mssql_log_size_bytes{database="_Total"}`) > 0 {
		t.Error("the sum of all logs is taken for the log of a database")
	}
}

var metricName = regexp.MustCompile(`mssql_\w+`)

func (m *metric) name() string { return metricName.FindString(m.desc.String()) }

func TestMetrics_AreInTheReference(t *testing.T) {
	t.Parallel()

	page, err := os.ReadFile("../../../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, m := range metrics {
		row := regexp.MustCompile("(?m)^\\| [^|]*`" + m.name() + "`[^|]*\\| " +
			strings.ToLower(m.kind.ToDTO().String()) + " \\|")
		if !row.Match(page) {
			t.Errorf("the reference has no row for the %s %s", m.kind.ToDTO(), m.name())
		}
	}
}

// BenchmarkSamples is the work of one reading on a server with three databases.
func BenchmarkSamples(b *testing.B) {
	a := newAnswer()
	for id := 1; id <= lastSystemDatabase+3; id++ {
		a.database(id, "db"+strconv.Itoa(id), "ONLINE", 250)
	}

	for b.Loop() {
		if _, err := samplesOf(a); err != nil {
			b.Fatal(err)
		}
	}
}

//go:build linux

package statistics

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// scraped has the values of a scrape by series, written as in the response.
type scraped map[string]float64

func scrape(t testing.TB, r *Reader) scraped {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(r)
	w := httptest.NewRecorder()
	promhttp.HandlerFor(registry,
		promhttp.HandlerOpts{}).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))

	if w.Code != http.StatusOK {
		t.Fatalf("the scrape failed: %s", w.Body)
	}

	out := scraped{}
	for line := range strings.Lines(w.Body.String()) {
		if i := strings.LastIndexByte(line, ' '); line[0] != '#' {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[i:]), 64)
			if err != nil {
				t.Fatal(err)
			}

			out[line[:i]] = value
		}
	}

	return out
}

func (s scraped) has(t *testing.T, want scraped) {
	t.Helper()

	for series, value := range want {
		if got, ok := s[series]; !ok || got != value {
			t.Errorf("%s is %v (present: %t), want %v", series, got, ok, value)
		}
	}
}

// count returns the number of series whose text contains part.
func (s scraped) count(part string) int {
	n := 0
	for series := range s {
		if strings.Contains(series, part) {
			n++
		}
	}

	return n
}

// answer is a server's answer to the batch.
type answer []mssql.Result

func newAnswer() answer {
	a := make(answer, tsql.StatisticsSets)
	a[tsql.StatisticsCounters].Columns = []string{"object_name", "counter_name", "instance_name", "cntr_value"}
	a[tsql.StatisticsDatabases].Columns = []string{"database_id", "name", "state_desc", "log_reuse_wait_desc"}
	a[tsql.StatisticsSessions].Columns = []string{"database_id", "sessions"}
	a[tsql.StatisticsFiles].Columns = []string{
		"database_id", "num_of_reads", "io_stall_read_ms", "num_of_writes", "io_stall_write_ms",
	}

	return a
}

func (a answer) add(set int, row ...any) { a[set].Rows = append(a[set].Rows, row) }

// database adds one with a session, and with a log of 1,000 kilobytes.
func (a answer) database(id int, name, state string, usedKB int) {
	a.add(tsql.StatisticsDatabases, id, name, state, "LOG_BACKUP")
	a.add(tsql.StatisticsSessions, id, 1)
	a.add(tsql.StatisticsFiles, id, 4, 500, 8, 1500)

	for counter, value := range map[string]int{logSizeCounter: 1000, logUsedCounter: usedKB, growthCounter: 2} {
		a.add(tsql.StatisticsCounters, "SQLServer:Databases", counter, strings.TrimRight(name, " "), value)
	}
}

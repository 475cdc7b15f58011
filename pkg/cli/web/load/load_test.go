package load

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web/chart"
)

var start = time.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC)

func scraped(t *testing.T, format string, args ...any) scrape {
	t.Helper()

	s, err := parseMetrics(fmt.Appendf(nil, format, args...))
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func TestRate_FollowsTheReadingsAndBreaksAtAReset(t *testing.T) {
	t.Parallel()

	var r recording
	for i, c := range []struct {
		readAt, value, starts int
		want                  string
	}{
		{readAt: 1000, value: 500, starts: 1, want: "measuring"},
		{readAt: 1000, value: 500, starts: 1, want: "measuring"},
		{readAt: 1030, value: 800, starts: 1, want: "10"},
		{readAt: 1030, value: 800, starts: 1, want: "10"},
		// a new container
		{readAt: 1060, value: 90, starts: 1, want: "measuring"},
		{readAt: 1090, value: 150, starts: 1, want: "2"},
		// a restart after which the counter has passed its old value
		{readAt: 1120, value: 9000, starts: 2, want: "measuring"},
		{readAt: 1150, value: 9000, starts: 2, want: "0"},
		{readAt: 2000, value: 9900, starts: 2, want: "measuring"},
	} {
		now := start.Add(time.Duration(i) * scrapeInterval)
		scrapes := map[string]scrape{
			"demo-0": scraped(t, "%s %d\n%s %d\n%s %d\n", readAt, c.readAt, batchRequests, c.value, starts, c.starts),
		}
		if got := newData(
			r.addScrapes(now, scrapes), []string{"demo-0"}, scrapes, nil, now,
		).Plots[0].Lines[0].Now; got != c.want {
			t.Errorf("scrape %d: %s, want %s", i, got, c.want)
		}
	}
}

func TestRecording_IsBounded(t *testing.T) {
	t.Parallel()

	var r recording
	now := start
	for _, pause := range []time.Duration{scrapeInterval, time.Second, -time.Minute} {
		for range 2 * retention / scrapeInterval {
			now = now.Add(pause)
			if len(r.addScrapes(now, nil)) > int(retention/minPause)+1 {
				t.Fatalf("%d points with a scrape every %s", len(r.points), pause)
			}
		}
	}
}

func TestPaths_BreakWhereNothingIsKnown(t *testing.T) {
	t.Parallel()
	k := lineKey{metric: lag}
	at := func(seconds int, v float64) point {
		return point{at: start.Add(time.Duration(seconds) * time.Second), values: map[lineKey]float64{k: v}}
	}
	points := []point{at(0, 0), at(10, 5), {at: start.Add(20 * time.Second)}, at(30, 10), at(100, 5)}

	line, _ := svgPaths(points, k, chart.Axis{From: start, Until: start.Add(100 * time.Second)}, 10)
	if want := "M0 100 100 50 h0M300 0 h0M1000 50 h0"; line != want {
		t.Errorf("%q, want %q", line, want)
	}
}

const ofPrimary = `# HELP mssql_replica_role 1 for the role that the server reports.
mssql_replica_role{role="primary"} 1
mssql_database_synchronized{database="a",target="demo-0"} 1
mssql_database_synchronized{database="a",target="demo-1"} 1
mssql_database_synchronized{database="b \"}",target="demo-1"} 1
mssql_database_synchronized{database="a",target="demo-2"} 1
mssql_database_synchronized{database="b \"}",target="demo-2"} 0
mssql_database_lag_seconds{database="a",target="demo-1"} 3
mssql_database_lag_seconds{database="b \"}",target="demo-1"} 40
mssql_database_lag_seconds{database="a",target="demo-2"} 0
mssql_volume_size_bytes{volume="log"} 1e+09
mssql_volume_available_bytes{volume="log"} 2.5e+08
`

func TestPlots_ShowNoValueThatMayBeTooLow(t *testing.T) {
	t.Parallel()

	values := func(scrapes map[string]scrape, title string) (all []string) {
		d := newData(
			new(recording).addScrapes(start, scrapes),
			[]string{"demo-0", "demo-1", "demo-2"},
			scrapes,
			nil,
			start,
		)
		if i := slices.IndexFunc(d.Plots, func(p plot) bool { return p.Title == title }); i >= 0 {
			for _, l := range d.Plots[i].Lines {
				all = append(all, l.Now)
			}
		}

		return all
	}
	s := scraped(t, ofPrimary)
	for title, want := range map[string]string{
		"Lag":                  "– 40s unknown",
		"Connections":          "unknown unknown unknown",
		"Log volume in use":    "75% unknown unknown",
		"Tempdb volume in use": "",
	} {
		if got := strings.Join(values(map[string]scrape{"demo-0": s}, title), " "); got != want {
			t.Errorf("%s: %q, want %q", title, got, want)
		}
	}

	if got := values(map[string]scrape{"demo-0": s, "demo-2": s}, "Lag"); got[1] != "unknown" {
		t.Errorf("with two primaries the lag is %q", got)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(ofPrimary))
	f.Add([]byte(
		"mssql_batch_requests NaN\nmssql_log_used_bytes 1e308\nmssql_log_used_bytes 1e308\nmssql_connections{db=",
	))
	f.Fuzz(func(t *testing.T, text []byte) {
		if s, err := parseMetrics(text); err == nil {
			scrapes := map[string]scrape{"demo-0": s}
			if _, err := page.Render(newData(
				new(recording).addScrapes(start, scrapes), []string{"demo-0", "demo-1"}, scrapes, nil, start,
			)); err != nil {
				t.Error(err)
			}
		}
	})
}

package load

import (
	"cmp"
	_ "embed" // for the template
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web/chart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

//go:embed page.html
var text string

var page = web.MustParse(text, nil)

const (
	// shortest is the length of the axis while there are few points.
	shortest = time.Minute
	// gap is the time between two points from which on they are not joined.
	gap = 5 * every / 2
	// maxLogs is how many transaction logs the table has.
	maxLogs = 8
	// width and height are those of the viewBox in page.html.
	width, height = 1000, 100
)

// kind describes a plot.
type kind struct {
	title, metric, volume string
	format                func(float64) string
	// least is the lowest top of the scale, so that noise does not look like a peak. The top is least
	// times a power of two.
	least float64
	// secondaries is true if the primary has no such value.
	secondaries bool
}

func number(v float64) string {
	if v < 10 && v != math.Round(v) {
		return fmt.Sprintf("%.1f", v)
	}

	return fmt.Sprintf("%.0f", v)
}

func size(v float64) string    { return humanize.Size(int64(v)) }
func seconds(v float64) string { return humanize.Seconds(int64(v)) }
func percent(v float64) string { return fmt.Sprintf("%.0f%%", v) }

var kinds = []kind{
	{
		title:       "Batch requests per second",
		metric:      batchRequests,
		volume:      "",
		format:      number,
		least:       10,
		secondaries: false,
	},
	{title: "Connections", metric: connections, volume: "", format: number, least: 10, secondaries: false},
	{title: "Transaction log in use", metric: logUsed, volume: "", format: size, least: 1 << 20, secondaries: false},
	{title: "Lag", metric: lag, volume: "", format: seconds, least: 15, secondaries: true},
	{title: "Send queue", metric: sendQueue, volume: "", format: size, least: 1 << 20, secondaries: true},
	{title: "Redo queue", metric: redoQueue, volume: "", format: size, least: 1 << 20, secondaries: true},
	{title: "Data volume in use", metric: volumeSize, volume: "data", format: percent, least: 100, secondaries: false},
	{title: "Log volume in use", metric: volumeSize, volume: "log", format: percent, least: 100, secondaries: false},
	{
		title:       "Tempdb volume in use",
		metric:      volumeSize,
		volume:      "tempdb",
		format:      percent,
		least:       100,
		secondaries: false,
	},
	{
		title:       "Backup volume in use",
		metric:      volumeSize,
		volume:      "backup",
		format:      percent,
		least:       100,
		secondaries: false,
	},
}

type data struct {
	Since, Zone string
	Unseen      []string
	Ticks       []chart.Tick
	Plots       []plot
	// Logs are the largest transaction logs on LogsOf.
	Logs   []transactionLog
	LogsOf string
}

type plot struct {
	ID, Title, Top string
	Lines          []line
}

type line struct {
	Replica string
	Primary bool
	// Now is the newest value, or a word for why there is none. Path, Area and Dot are for SVG.
	Now, Peak, Path, Area, Dot string
	Known                      bool
}

type transactionLog struct {
	Database, Wait string
	Used, Size     int64
}

func newData(points []point, pods []string, scrapes map[string]scrape, unseen []string, now time.Time) data {
	d := data{Since: humanize.Stamp(points[0].at, now.Location()), Zone: humanize.Zone(now), Unseen: unseen}
	axis := chart.Axis{From: now.Add(-max(now.Round(0).Sub(points[0].at), shortest)), Until: now}

	d.Ticks = axis.Ticks(4)
	primary := primaryOf(scrapes)
	for _, k := range kinds {
		p, measured := k.plot(points, axis, pods, primary)
		switch {
		case k.secondaries && len(pods) == 1, k.volume != "" && k.volume != "data" && !measured:
		default:
			d.Plots = append(d.Plots, p)
		}
	}

	d.LogsOf = primary
	if len(pods) == 1 {
		d.LogsOf = pods[0]
	}

	d.Logs = largestLogs(scrapes[d.LogsOf])

	return d
}

// plot draws a line for each replica, all to the same scale. measured is false if none has a point.
func (k kind) plot(points []point, axis chart.Axis, pods []string, primary string) (p plot, measured bool) {
	top := k.least
	peaks := map[string]float64{}
	for _, pod := range pods {
		for _, pt := range points {
			if v, ok := pt.values[key{metric: k.metric, replica: pod, volume: k.volume}]; ok {
				peaks[pod] = max(peaks[pod], v)
			}
		}

		for top < peaks[pod] {
			top *= 2
		}
	}

	p = plot{ID: k.metric + k.volume, Title: k.title, Top: k.format(top)}
	for _, pod := range pods {
		l := line{Replica: pod, Primary: pod == primary, Now: "unknown"}

		of := key{metric: k.metric, replica: pod, volume: k.volume}
		l.Path, l.Area = paths(points, of, axis, top)
		if peak, ok := peaks[pod]; ok {
			l.Peak = k.format(peak)
		}

		newest := points[len(points)-1:]
		_, read := newest[0].values[key{metric: connections, replica: pod}]
		switch v, ok := newest[0].values[of]; {
		case ok:
			l.Now = k.format(v)
			l.Known = true
			l.Dot, _ = paths(newest, of, axis, top)
		case k.secondaries && l.Primary:
			l.Now = "–"
		case k.metric == batchRequests && read:
			l.Now = "measuring"
		}

		p.Lines = append(p.Lines, l)
	}

	return p, len(peaks) > 0
}

// paths returns a line and the area below it. Both break where a value is missing, or where no scrape was taken.
func paths(points []point, of key, axis chart.Axis, top float64) (line, area string) {
	var l, a, run strings.Builder
	var first, x int

	var previous time.Time
	end := func() {
		if run.Len() > 0 {
			// The step of no length makes a single point a dot.
			fmt.Fprintf(&l, "M%sh0", run.String())
			fmt.Fprintf(&a, "M%d %d %s%d %dz", first, height, run.String(), x, height)
			run.Reset()
		}
	}
	for _, p := range points {
		v, ok := p.values[of]
		if !ok || p.at.Sub(previous) > gap {
			end()
		}

		previous = p.at

		if !ok {
			continue
		}

		x = int(math.Round(width * axis.Share(p.at)))
		if run.Len() == 0 {
			first = x
		}

		fmt.Fprintf(&run, "%d %.0f ", x, height*(1-max(v, 0)/top))
	}

	end()

	return l.String(), a.String()
}

func largestLogs(s scrape) (all []transactionLog) {
	byUse := slices.SortedFunc(slices.Values(s[logUsed]), func(a, b sample) int {
		return cmp.Or(cmp.Compare(b.value, a.value), cmp.Compare(a.label("database"), b.label("database")))
	})
	for _, use := range byUse[:min(len(byUse), maxLogs)] {
		name := use.label("database")
		var waits []string
		for _, w := range s[logWait].with("database", name) {
			waits = append(waits, w.label("reason"))
		}

		all = append(all, transactionLog{
			Database: name,
			Wait:     strings.Join(waits, ", "),
			Used:     int64(use.value),
			Size:     int64(s[logSize].with("database", name).sum()),
		})
	}

	return all
}

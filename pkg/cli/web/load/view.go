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
	// minAxisLength is the length of the axis while there are few points.
	minAxisLength = time.Minute
	// maxJoinedGap is the time between two points from which on they are not joined.
	maxJoinedGap = 5 * scrapeInterval / 2
	// maxLogs is how many transaction logs the table has.
	maxLogs = 8
	// width and height are those of the viewBox in page.html.
	width, height = 1000, 100
)

// plotKind describes a plot.
type plotKind struct {
	title, metric, volume string
	format                func(float64) string
	// minTop is the lowest top of the scale, so that noise does not look like a peak. The top is minTop
	// times a power of two.
	minTop float64
	// onlySecondaries is true if the primary has no such value.
	onlySecondaries bool
}

// formatNumber rounds to a whole number, but keeps one decimal of a fraction below 10.
func formatNumber(v float64) string {
	if v < 10 && v != math.Round(v) {
		return fmt.Sprintf("%.1f", v)
	}

	return fmt.Sprintf("%.0f", v)
}

func formatSize(v float64) string    { return humanize.Size(int64(v)) }
func formatSeconds(v float64) string { return humanize.Seconds(int64(v)) }
func formatPercent(v float64) string { return fmt.Sprintf("%.0f%%", v) }

var plotKinds = []plotKind{
	{
		title:           "Batch requests per second",
		metric:          batchRequests,
		volume:          "",
		format:          formatNumber,
		minTop:          10,
		onlySecondaries: false,
	},
	{title: "Connections", metric: connections, volume: "", format: formatNumber, minTop: 10, onlySecondaries: false},
	{
		title:           "Transaction log in use",
		metric:          logUsed,
		volume:          "",
		format:          formatSize,
		minTop:          1 << 20,
		onlySecondaries: false,
	},
	{title: "Lag", metric: lag, volume: "", format: formatSeconds, minTop: 15, onlySecondaries: true},
	{title: "Send queue", metric: sendQueue, volume: "", format: formatSize, minTop: 1 << 20, onlySecondaries: true},
	{title: "Redo queue", metric: redoQueue, volume: "", format: formatSize, minTop: 1 << 20, onlySecondaries: true},
	{
		title:           "Data volume in use",
		metric:          volumeSize,
		volume:          "data",
		format:          formatPercent,
		minTop:          100,
		onlySecondaries: false,
	},
	{
		title:           "Log volume in use",
		metric:          volumeSize,
		volume:          "log",
		format:          formatPercent,
		minTop:          100,
		onlySecondaries: false,
	},
	{
		title:           "Tempdb volume in use",
		metric:          volumeSize,
		volume:          "tempdb",
		format:          formatPercent,
		minTop:          100,
		onlySecondaries: false,
	},
	{
		title:           "Backup volume in use",
		metric:          volumeSize,
		volume:          "backup",
		format:          formatPercent,
		minTop:          100,
		onlySecondaries: false,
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

// newData returns the data of the Server page: a plot for each metric, and the primary's largest transaction logs. It
// leaves out plots that do not apply, such as the lag of a single server. points must not be empty.
func newData(points []point, pods []string, scrapes map[string]scrape, readFailures []string, now time.Time) data {
	pageData := data{
		Since:  humanize.Stamp(points[0].at, now.Location()),
		Zone:   humanize.Zone(now),
		Unseen: readFailures,
	}
	axis := chart.Axis{From: now.Add(-max(now.Round(0).Sub(points[0].at), minAxisLength)), Until: now}

	pageData.Ticks = axis.Ticks(4)
	primary := primaryOf(scrapes)
	for _, kind := range plotKinds {
		drawn, hasPoints := kind.drawPlot(points, axis, pods, primary)

		lacksSecondaries := kind.onlySecondaries && len(pods) == 1
		lacksVolume := kind.volume != "" && kind.volume != "data" && !hasPoints
		if !lacksSecondaries && !lacksVolume {
			pageData.Plots = append(pageData.Plots, drawn)
		}
	}

	pageData.LogsOf = primary
	if len(pods) == 1 {
		pageData.LogsOf = pods[0]
	}

	pageData.Logs = largestLogs(scrapes[pageData.LogsOf])

	return pageData
}

// drawPlot draws one metric with a line for each replica, all to the same scale. hasPoints is false if no replica has a
// value.
func (k plotKind) drawPlot(
	points []point,
	axis chart.Axis,
	pods []string,
	primary string,
) (drawn plot, hasPoints bool) {
	scaleTop := k.minTop
	peaks := map[string]float64{}
	for _, pod := range pods {
		for _, recorded := range points {
			if value, ok := recorded.values[lineKey{metric: k.metric, replica: pod, volume: k.volume}]; ok {
				peaks[pod] = max(peaks[pod], value)
			}
		}

		for scaleTop < peaks[pod] {
			scaleTop *= 2
		}
	}

	drawn = plot{ID: k.metric + k.volume, Title: k.title, Top: k.format(scaleTop)}
	for _, pod := range pods {
		podLine := k.drawLine(points, axis, pod, primary, scaleTop)
		if peak, ok := peaks[pod]; ok {
			podLine.Peak = k.format(peak)
		}

		drawn.Lines = append(drawn.Lines, podLine)
	}

	return drawn, len(peaks) > 0
}

// drawLine draws one replica's line of a plot, and labels it with the newest value, or with a word for why there is
// none. scaleTop is the value at the top of the plot.
func (k plotKind) drawLine(points []point, axis chart.Axis, pod, primary string, scaleTop float64) line {
	podLine := line{Replica: pod, Primary: pod == primary, Now: "unknown"}

	key := lineKey{metric: k.metric, replica: pod, volume: k.volume}
	podLine.Path, podLine.Area = svgPaths(points, key, axis, scaleTop)

	newest := points[len(points)-1:]
	_, hasStatistics := newest[0].values[lineKey{metric: connections, replica: pod}]
	switch value, ok := newest[0].values[key]; {
	case ok:
		podLine.Now = k.format(value)
		podLine.Known = true
		podLine.Dot, _ = svgPaths(newest, key, axis, scaleTop)
	case k.onlySecondaries && podLine.Primary:
		podLine.Now = "–"
	case k.metric == batchRequests && hasStatistics:
		podLine.Now = "measuring" // a rate needs two readings
	}

	return podLine
}

// svgPaths returns the SVG paths of one plotted line and of the area below it. scaleTop is the value at the top of the
// plot. Both paths have a gap where a value is missing, or where two points are too far apart in time.
func svgPaths(points []point, key lineKey, axis chart.Axis, scaleTop float64) (line, area string) {
	var linePath, areaPath, segment strings.Builder
	var firstX, x int

	var previous time.Time
	endSegment := func() {
		if segment.Len() > 0 {
			// The step of no length makes a single point a dot.
			fmt.Fprintf(&linePath, "M%sh0", segment.String())
			fmt.Fprintf(&areaPath, "M%d %d %s%d %dz", firstX, height, segment.String(), x, height)
			segment.Reset()
		}
	}
	for _, recorded := range points {
		value, ok := recorded.values[key]
		if !ok || recorded.at.Sub(previous) > maxJoinedGap {
			endSegment()
		}

		previous = recorded.at

		if !ok {
			continue
		}

		x = int(math.Round(width * axis.Share(recorded.at)))
		if segment.Len() == 0 {
			firstX = x
		}

		fmt.Fprintf(&segment, "%d %.0f ", x, height*(1-max(value, 0)/scaleTop))
	}

	endSegment()

	return linePath.String(), areaPath.String()
}

// largestLogs returns the maxLogs transaction logs with the most bytes in use, each with its size and what its reuse
// waits for.
func largestLogs(metrics scrape) (logs []transactionLog) {
	byUse := slices.SortedFunc(slices.Values(metrics[logUsed]), func(a, b sample) int {
		return cmp.Or(cmp.Compare(b.value, a.value), cmp.Compare(a.labelValue("database"), b.labelValue("database")))
	})
	for _, use := range byUse[:min(len(byUse), maxLogs)] {
		name := use.labelValue("database")
		var waits []string
		for _, w := range metrics[logWait].withLabel("database", name) {
			waits = append(waits, w.labelValue("reason"))
		}

		logs = append(logs, transactionLog{
			Database: name,
			Wait:     strings.Join(waits, ", "),
			Used:     int64(use.value),
			Size:     int64(metrics[logSize].withLabel("database", name).sumValues()),
		})
	}

	return logs
}

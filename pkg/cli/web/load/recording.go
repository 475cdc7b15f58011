package load

import (
	"slices"
	"sync"
	"time"
)

// retention is how far back the plots reach. With a scrape at most each minPause, it bounds the number of points.
const (
	retention = time.Hour
	minPause  = scrapeInterval / 2
)

// maxRateIntervalSeconds is the longest time between two readings of a counter that still gives a rate, in seconds.
const maxRateIntervalSeconds = 120

// lineKey names one line: a metric, the replica that it describes, and for a volume its kind.
type lineKey struct{ metric, replica, volume string }

// point has the values that were known at one time.
type point struct {
	at     time.Time
	values map[lineKey]float64
}

// counter is the last reading of a replica's batch requests, and the rate that led to it.
type counter struct {
	readAt, value, serverStarts, rate float64
	rateKnown                         bool
}

// recording holds the points of one group or instance. It is safe for concurrent use.
type recording struct {
	mu       sync.Mutex
	points   []point
	counters map[string]counter
}

// addScrapes records one point for the plots from the metrics of the replicas that have responded, and returns all
// points, oldest first. It drops the points that are too old, or too close to the new one.
func (r *recording) addScrapes(now time.Time, scrapes map[string]scrape) []point {
	r.mu.Lock()
	defer r.mu.Unlock()
	now = now.Round(0) // the monotonic clock stands still while a laptop sleeps

	newest := point{at: now, values: map[lineKey]float64{}}
	counters := map[string]counter{}
	for pod, metrics := range scrapes {
		newest.addReplicaValues(pod, metrics)

		if len(metrics[batchRequests]) > 0 {
			counters[pod] = r.counters[pod].withReading(metrics)
			if counters[pod].rateKnown {
				newest.values[lineKey{metric: batchRequests, replica: pod}] = counters[pod].rate
			}
		}
	}

	if primary := primaryOf(scrapes); primary != "" {
		newest.addSecondaryValues(primary, scrapes[primary])
	}

	r.points = slices.DeleteFunc(r.points, func(old point) bool {
		return now.Sub(old.at) > retention || now.Sub(old.at) < minPause
	})
	r.points = append(r.points, newest)
	r.counters = counters

	return slices.Clone(r.points)
}

// primaryOf returns the one replica that reports the role PRIMARY, or "".
func primaryOf(scrapes map[string]scrape) (primary string) {
	for pod, metrics := range scrapes {
		if !metrics.isPrimary() {
			continue
		}

		if primary != "" {
			return ""
		}

		primary = pod
	}

	return primary
}

// withReading returns the counter of batch requests after a new scrape, with the rate per second since the previous
// reading. It uses the instance manager's timestamps, because several scrapes can see the same reading. After a restart
// of SQL Server, which resets the counter, the rate is unknown.
func (c counter) withReading(metrics scrape) counter {
	next := counter{
		readAt:       metrics[readAt].sumValues(),
		value:        metrics[batchRequests].sumValues(),
		serverStarts: metrics[starts].sumValues(),
	}
	wasReset := next.value < c.value || next.serverStarts != c.serverStarts

	switch elapsed := next.readAt - c.readAt; {
	case elapsed == 0:
		return c
	case elapsed > 0 && elapsed <= maxRateIntervalSeconds && !wasReset:
		next.rate = (next.value - c.value) / elapsed
		next.rateKnown = true
	}

	return next
}

// addReplicaValues adds what a replica measures about itself: its connections, its log use and how full
// its volumes are.
func (p point) addReplicaValues(pod string, metrics scrape) {
	if len(metrics[batchRequests]) > 0 {
		p.values[lineKey{metric: connections, replica: pod}] = metrics[connections].sumValues()
	}

	if len(metrics[logUsed]) > 0 {
		p.values[lineKey{metric: logUsed, replica: pod}] = metrics[logUsed].sumValues()
	}

	for _, size := range metrics[volumeSize] {
		kind := size.labelValue("volume")
		if free := metrics[volumeFree].withLabel("volume", kind); len(free) > 0 && size.value > 0 {
			p.values[lineKey{metric: volumeSize, replica: pod, volume: kind}] = 100 * (1 - free.sumValues()/size.value)
		}
	}
}

// addSecondaryValues adds each secondary's lag, send queue and redo queue from the primary's metrics. It leaves a value
// out if any database lacks it, as a suspended one lacks the lag, because the value would be too low.
func (p point) addSecondaryValues(primary string, metrics scrape) {
	// The metric synchronized has a sample for each copy of a database. Its label "target" names the replica.
	databaseCounts := map[string]int{}
	for _, copyState := range metrics[synchronized] {
		databaseCounts[copyState.labelValue("target")]++
	}

	delete(databaseCounts, primary)

	combiners := map[string]func(series) float64{
		lag:       series.maxValue,
		sendQueue: series.sumValues,
		redoQueue: series.sumValues,
	}

	for secondary, count := range databaseCounts {
		for metric, combine := range combiners {
			if samples := metrics[metric].withLabel("target", secondary); len(samples) >= count {
				p.values[lineKey{metric: metric, replica: secondary}] = combine(samples)
			}
		}
	}
}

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
	readAt, value, starts, rate float64
	rateKnown                   bool
}

// recording holds the points of one group or instance. It is safe for concurrent use.
type recording struct {
	mu       sync.Mutex
	points   []point
	counters map[string]counter
}

// addScrapes records the scrapes of the replicas that have responded, and returns all points, oldest first.
func (r *recording) addScrapes(now time.Time, scrapes map[string]scrape) []point {
	r.mu.Lock()
	defer r.mu.Unlock()
	now = now.Round(0) // the monotonic clock stands still while a laptop sleeps

	p := point{at: now, values: map[lineKey]float64{}}
	counters := map[string]counter{}
	for pod, s := range scrapes {
		p.addReplicaValues(pod, s)

		if len(s[batchRequests]) > 0 {
			counters[pod] = r.counters[pod].withReading(s)
			if counters[pod].rateKnown {
				p.values[lineKey{metric: batchRequests, replica: pod}] = counters[pod].rate
			}
		}
	}

	if primary := primaryOf(scrapes); primary != "" {
		p.addSecondaryValues(primary, scrapes[primary])
	}

	r.points = slices.DeleteFunc(r.points, func(old point) bool {
		return now.Sub(old.at) > retention || now.Sub(old.at) < minPause
	})
	r.points = append(r.points, p)
	r.counters = counters

	return slices.Clone(r.points)
}

// primaryOf returns the one replica that reports the role PRIMARY, or "".
func primaryOf(scrapes map[string]scrape) (primary string) {
	for pod, s := range scrapes {
		if s.isPrimary() && primary != "" {
			return ""
		} else if s.isPrimary() {
			primary = pod
		}
	}

	return primary
}

// withReading computes the rate from the instance manager's own times, because several scrapes see the same reading. After a
// restart of SQL Server, which resets its counters, the rate is unknown until the second reading.
func (c counter) withReading(s scrape) counter {
	n := counter{readAt: s[readAt].sumValues(), value: s[batchRequests].sumValues(), starts: s[starts].sumValues()}
	switch elapsed := n.readAt - c.readAt; {
	case elapsed == 0:
		return c
	case elapsed > 0 && elapsed <= maxRateIntervalSeconds && n.value >= c.value && n.starts == c.starts:
		n.rate = (n.value - c.value) / elapsed
		n.rateKnown = true
	}

	return n
}

func (p point) addReplicaValues(pod string, s scrape) {
	if len(s[batchRequests]) > 0 {
		p.values[lineKey{metric: connections, replica: pod}] = s[connections].sumValues()
	}

	if len(s[logUsed]) > 0 {
		p.values[lineKey{metric: logUsed, replica: pod}] = s[logUsed].sumValues()
	}

	for _, size := range s[volumeSize] {
		kind := size.labelValue("volume")
		if free := s[volumeFree].withLabel("volume", kind); len(free) > 0 && size.value > 0 {
			p.values[lineKey{metric: volumeSize, replica: pod, volume: kind}] = 100 * (1 - free.sumValues()/size.value)
		}
	}
}

// addSecondaryValues adds what the primary knows about each secondary. A value that is missing for one database, as the lag of a
// suspended one is, makes the replica's value unknown instead of too low.
func (p point) addSecondaryValues(primary string, s scrape) {
	databases := map[string]int{}
	for _, c := range s[synchronized] {
		databases[c.labelValue("target")]++
	}

	delete(databases, primary)

	for target, count := range databases {
		for metric, combine := range map[string]func(series) float64{
			lag:       series.maxValue,
			sendQueue: series.sumValues,
			redoQueue: series.sumValues,
		} {
			if all := s[metric].withLabel("target", target); len(all) >= count {
				p.values[lineKey{metric: metric, replica: target}] = combine(all)
			}
		}
	}
}

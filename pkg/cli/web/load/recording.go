package load

import (
	"slices"
	"sync"
	"time"
)

// span is how far back the plots reach. With a scrape at most each minPause, it bounds the number of points.
const (
	span     = time.Hour
	minPause = every / 2
)

// longestRate is the longest time between two readings of a counter that still gives a rate, in seconds.
const longestRate = 120

// key names one line: a metric, the replica that it describes, and for a volume its kind.
type key struct{ metric, replica, volume string }

// point has the values that were known at one time.
type point struct {
	at     time.Time
	values map[key]float64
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

// add records the scrapes of the replicas that have responded, and returns all points, oldest first.
func (r *recording) add(now time.Time, scrapes map[string]scrape) []point {
	r.mu.Lock()
	defer r.mu.Unlock()
	now = now.Round(0) // the monotonic clock stands still while a laptop sleeps

	p := point{at: now, values: map[key]float64{}}
	counters := map[string]counter{}
	for pod, s := range scrapes {
		p.addOwn(pod, s)

		if len(s[batchRequests]) > 0 {
			counters[pod] = r.counters[pod].next(s)
			if counters[pod].rateKnown {
				p.values[key{metric: batchRequests, replica: pod}] = counters[pod].rate
			}
		}
	}

	if primary := primaryOf(scrapes); primary != "" {
		p.addCopies(primary, scrapes[primary])
	}

	r.points = slices.DeleteFunc(r.points, func(old point) bool {
		return now.Sub(old.at) > span || now.Sub(old.at) < minPause
	})
	r.points = append(r.points, p)
	r.counters = counters

	return slices.Clone(r.points)
}

// primaryOf returns the one replica that reports the role PRIMARY, or "".
func primaryOf(scrapes map[string]scrape) (primary string) {
	for pod, s := range scrapes {
		if s.primary() && primary != "" {
			return ""
		} else if s.primary() {
			primary = pod
		}
	}

	return primary
}

// next computes the rate from the instance manager's own times, because several scrapes see the same reading. After a
// restart of SQL Server, which resets its counters, the rate is unknown until the second reading.
func (c counter) next(s scrape) counter {
	n := counter{readAt: s[readAt].sum(), value: s[batchRequests].sum(), starts: s[starts].sum()}
	switch elapsed := n.readAt - c.readAt; {
	case elapsed == 0:
		return c
	case elapsed > 0 && elapsed <= longestRate && n.value >= c.value && n.starts == c.starts:
		n.rate = (n.value - c.value) / elapsed
		n.rateKnown = true
	}

	return n
}

func (p point) addOwn(pod string, s scrape) {
	if len(s[batchRequests]) > 0 {
		p.values[key{metric: connections, replica: pod}] = s[connections].sum()
	}

	if len(s[logUsed]) > 0 {
		p.values[key{metric: logUsed, replica: pod}] = s[logUsed].sum()
	}

	for _, size := range s[volumeSize] {
		kind := size.label("volume")
		if free := s[volumeFree].with("volume", kind); len(free) > 0 && size.value > 0 {
			p.values[key{metric: volumeSize, replica: pod, volume: kind}] = 100 * (1 - free.sum()/size.value)
		}
	}
}

// addCopies adds what the primary knows about each secondary. A value that is missing for one database, as the lag of a
// suspended one is, makes the replica's value unknown instead of too low.
func (p point) addCopies(primary string, s scrape) {
	databases := map[string]int{}
	for _, c := range s[synchronized] {
		databases[c.label("target")]++
	}

	delete(databases, primary)

	for target, count := range databases {
		for metric, combine := range map[string]func(series) float64{
			lag:       series.highest,
			sendQueue: series.sum,
			redoQueue: series.sum,
		} {
			if all := s[metric].with("target", target); len(all) >= count {
				p.values[key{metric: metric, replica: target}] = combine(all)
			}
		}
	}
}

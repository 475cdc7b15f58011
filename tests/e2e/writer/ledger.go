package main

import (
	"maps"
	"sync"
	"time"
)

// Range of numbers from First to Last, both included.
type Range struct {
	First int64 `json:"first"`
	Last  int64 `json:"last"`
}

// Gap is a time in which nothing was acknowledged.
type Gap struct {
	From    time.Time `json:"from"`
	Seconds float64   `json:"seconds"`
	// Failed is when the first write after From failed; zero when none did.
	Failed time.Time `json:"failed"`
	// Attempts are the connections that failed in the gap, the one that broke first.
	Attempts []Attempt `json:"attempts,omitempty"`
	// Connected is the last successful login in the gap; zero when the connection has lasted.
	Connected time.Time `json:"connected"`
}

// Attempt is the time that one connection has spent without an acknowledged row before it failed.
type Attempt struct {
	From    time.Time `json:"from"`
	Seconds float64   `json:"seconds"`
	Error   string    `json:"error"`
}

// Report is what a checker needs: which rows the server said yes to, and when it said nothing.
type Report struct {
	Client string `json:"client"`
	// Acknowledged rows: each must be in the surviving history.
	Acknowledged []Range `json:"acknowledged"`
	Count        int64   `json:"count"`
	// Unknown rows got no answer: they may or may not be there.
	Unknown []int64 `json:"unknown"`
	// Gaps between acknowledgements longer than a second, longest last.
	Gaps []Gap `json:"gaps"`
	// LongestGap in seconds, the running one included.
	LongestGap float64 `json:"longestGap"`
	// Waited is the sum of all pauses that anybody would notice, in seconds.
	Waited    float64   `json:"waited"`
	LastAck   time.Time `json:"lastAck"`
	LastError string    `json:"lastError"`
	// Readings by the server that answered.
	Readings map[string]int `json:"readings,omitempty"`
}

// ledger records what the server acknowledged. Time is a parameter.
type ledger struct {
	mu      sync.Mutex
	client  string
	acked   []Range
	count   int64
	unknown []int64
	gaps    []Gap
	longest time.Duration
	waited  time.Duration
	lastAck time.Time
	failed  time.Time // the first failure since lastAck
	lastErr string
	reads   map[string]int

	// These describe the time since lastAck.
	attempts  []Attempt
	connected time.Time
}

const (
	longGap = time.Second
	// noticed is how long a pause between two acknowledgements must be to count in Waited.
	noticed = 250 * time.Millisecond
)

func (l *ledger) ack(n int64, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.count++
	if !l.lastAck.IsZero() {
		d := now.Sub(l.lastAck)
		l.longest = max(l.longest, d)
		if d >= noticed {
			l.waited += d
		}

		if d >= longGap {
			l.gaps = append(l.gaps, Gap{
				From:      l.lastAck,
				Seconds:   d.Seconds(),
				Failed:    l.failed,
				Attempts:  l.attempts,
				Connected: l.connected,
			})
		}
	}

	l.lastAck = now
	l.failed = time.Time{}
	l.attempts = nil
	l.connected = time.Time{}

	if k := len(l.acked); k > 0 && l.acked[k-1].Last == n-1 {
		l.acked[k-1].Last = n
		return
	}

	l.acked = append(l.acked, Range{First: n, Last: n})
}

func (l *ledger) fail(n int64, sent bool, err error, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.failed.IsZero() {
		l.failed = now
	}

	if sent {
		l.unknown = append(l.unknown, n)
	}

	l.lastErr = err.Error()
}

func (l *ledger) noteLogin(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.connected = now
}

func (l *ledger) noteFailedConnection(began time.Time, err error, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if began.Before(l.lastAck) {
		began = l.lastAck
	}

	l.attempts = append(l.attempts, Attempt{From: began, Seconds: now.Sub(began).Seconds(), Error: err.Error()})
}

func (l *ledger) read(server string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.reads == nil {
		l.reads = map[string]int{}
	}

	l.reads[server]++
}

func (l *ledger) report(now time.Time) Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := Report{
		Client:       l.client,
		Acknowledged: append([]Range{}, l.acked...),
		Count:        l.count,
		Unknown:      append([]int64{}, l.unknown...),
		Gaps:         append([]Gap{}, l.gaps...),
		LastAck:      l.lastAck,
		LastError:    l.lastErr,
		Readings:     maps.Clone(l.reads),
	}

	longest := l.longest
	waited := l.waited
	if !l.lastAck.IsZero() {
		present := now.Sub(l.lastAck)
		longest = max(longest, present)
		if present >= noticed {
			waited += present
		}
	}

	r.LongestGap = longest.Seconds()
	r.Waited = waited.Seconds()

	return r
}

// reset forgets the gaps: a checker starts a new measurement.
func (l *ledger) reset(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.gaps = nil
	l.longest = 0

	l.waited = 0
	l.reads = nil
	if !l.lastAck.IsZero() {
		l.lastAck = now
	}
}

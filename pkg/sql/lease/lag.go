package lease

import (
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// LagReading is what a primary said about its secondaries in one query.
type LagReading struct {
	// AskedAt is when the query was sent. It is 0 before the first response.
	AskedAt time.Duration
	// Databases of the group, in order.
	Databases []string
	// Replicas has the secondaries that are connected.
	Replicas map[string]ReplicaLag
}

// ReplicaLag is the state of all copies on one secondary. If no field is set, they are all SYNCHRONIZED.
type ReplicaLag struct {
	// Behind: some copies are SYNCHRONIZING, the worst of them by Seconds.
	Behind  bool
	Seconds int64
	// Stands: a copy does not receive changes, and the server does not tell how far it is behind.
	Stands bool
	// Lacks: a database has no copy there that only needs newer log.
	Lacks bool
}

// Lags is what the holder knows of the commits that its secondaries have (ADR 0053). The zero value knows nothing.
type Lags struct {
	// epoch is the grant in which this run was PRIMARY last.
	epoch     int64
	askedAt   time.Duration
	databases []string
	// completeUntil has, by replica, a moment before which it has every acknowledged commit.
	completeUntil map[string]time.Duration
	lastInstant   Instant
	jumps         []jumpBack
}

// jumpBack is a step back of the wall clock, by which SQL Server measures lag.
type jumpBack struct{ seenAt, size time.Duration }

const (
	// minJump is the smallest step of the wall clock that is no inaccuracy of reading two clocks.
	minJump  = 100 * time.Millisecond
	maxJumps = 16
)

// Report takes in the newest reading, and returns the report for a proof that is asked for now. It is nil
// until the server has been PRIMARY in this grant, so that a nominee leaves the report of the last
// primary alone; from then on it never is.
// The caller adds what it knows of the server's configuration.
func (l *Lags) Report(s State, role ag.Role, reading LagReading, now Instant) *ag.LagReport {
	l.recordClockJump(now)

	if role == ag.RolePrimary && s.GrantedEpoch != l.epoch {
		l.epoch = s.GrantedEpoch
		l.completeUntil = map[string]time.Duration{}
	}

	if s.GrantedEpoch == 0 || s.GrantedEpoch != l.epoch {
		return nil
	}

	if role == ag.RolePrimary && reading.AskedAt > l.askedAt {
		l.applyReading(reading)
	}

	r := &ag.LagReport{Replica: s.Self.Replica, Epoch: l.epoch, At: now.Mono, Behind: map[string]int64{}}
	for name, until := range l.completeUntil {
		r.Behind[name] = int64((now.Mono - until + time.Second - 1) / time.Second)
	}

	return r
}

// applyReading leaves a replica that is disconnected or stands where it was, so that its lag grows with the time.
func (l *Lags) applyReading(reading LagReading) {
	if slices.ContainsFunc(reading.Databases, func(name string) bool { return !slices.Contains(l.databases, name) }) {
		clear(l.completeUntil) // a new database brings commits of any age
	}

	l.askedAt = reading.AskedAt
	l.databases = reading.Databases
	for _, name := range slices.Sorted(maps.Keys(reading.Replicas)) {
		switch r := reading.Replicas[name]; {
		case r.Lacks:
			delete(l.completeUntil, name)
		case r.Stands:
		case r.Behind: // the server rounds down
			l.completeUntil[name] = reading.AskedAt - time.Duration(r.Seconds+1)*time.Second - l.hiddenLag(name)
		default:
			l.completeUntil[name] = reading.AskedAt
		}
	}
}

// hiddenLag is how much lag the server may not see, because its clock went back after a commit that the replica lacks.
func (l *Lags) hiddenLag(replica string) time.Duration {
	until, known := l.completeUntil[replica]
	var sum time.Duration
	for _, j := range l.jumps {
		if !known || j.seenAt > until {
			sum += j.size
		}
	}

	return sum
}

func (l *Lags) recordClockJump(now Instant) {
	if by := (now.Mono - l.lastInstant.Mono) - now.Wall.Round(0).Sub(l.lastInstant.Wall.Round(0)); !l.lastInstant.Wall.IsZero() &&
		by > minJump {
		l.jumps = append(l.jumps, jumpBack{seenAt: now.Mono, size: by})
	}

	if len(l.jumps) > maxJumps { // counted later than it was, a jump hides no less
		l.jumps[1].size += l.jumps[0].size
		l.jumps = slices.Delete(l.jumps, 0, 1)
	}

	l.lastInstant = now
}

// Heard keeps the newest report that a run has got, from the Lease or with a failsafe question.
type Heard struct {
	newest *ag.LagReport
	// count is how often a newer one has come, up to reportsUntilComplete.
	count int
}

// reportsUntilComplete reports, each newer than the one before, a run knows that it began before the newest was made: the
// third followed the second, which was not in the Lease yet when this run read the first. Two are too few, because an
// API server can carry out a renewal long after it was sent.
const reportsUntilComplete = 3

// Hear takes in a report, which may be nil.
func (h Heard) Hear(r *ag.LagReport) Heard {
	if !r.Newer(h.newest) {
		return h
	}

	return Heard{newest: r, count: min(h.count+1, reportsUntilComplete)}
}

// Told is what the run's status says.
func (h Heard) Told() ag.HeardLag {
	return ag.HeardLag{Report: h.newest, Complete: h.count >= reportsUntilComplete}
}

package wiring

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

const (
	// patience is how much longer than usual a pass may take before the primary is read, and the pause
	// between two readings.
	patience = 500 * time.Millisecond
	// soon is the pause before the next pass when this one ends while the primary is late with an answer,
	// or commits are about to wait.
	soon = 200 * time.Millisecond
	// maxReadingAge is how old the primary's newest answer may be when the next pass begins. That pass can wait almost
	// two seconds for the primary, and "writes OK" must be withdrawn within five.
	maxReadingAge = 2750 * time.Millisecond
)

// PrimaryReader reads the primary's server again, into a copy of a snapshot.
type PrimaryReader interface {
	Again(ctx context.Context, key ag.Key, p ag.Policy, s ag.Snapshot, primary string) ag.Snapshot
}

// Doubt hears during a pass that commits may have begun to fail, and which replicas can no longer take over.
type Doubt func(ctx context.Context, key ag.Key, w ag.Writes, unready []ag.Readiness)

// WriteProbe is an engine that keeps "writes OK" true while a pass takes long. A pass may wait for seconds for a silent
// replica or for a statement, and the status is written only when it has ended. Meanwhile the lookout
// reads the primary by itself and reports a doubt at once. It decides nothing and changes no server.
type WriteProbe struct {
	*agops.Engine
	reader PrimaryReader
	clock  clock.Clock
	doubt  Doubt

	mu     sync.Mutex
	groups map[ag.Key]writable
}

// writable is a group whose newest verdict was "writes OK".
type writable struct {
	pass decide.Pass
	// usual is how long a pass takes in which every replica answers and nothing is done. It has a limit, or one pass
	// with a slow API server would keep the primary from being read during the next ones.
	usual time.Duration
}

// NewWriteProbe adds a lookout to an engine. doubt is called during a pass, at most once; with nil there is no lookout.
func NewWriteProbe(e *agops.Engine, r PrimaryReader, c clock.Clock, doubt Doubt) *WriteProbe {
	return &WriteProbe{Engine: e, reader: r, clock: c, doubt: doubt, groups: map[ag.Key]writable{}}
}

// Step runs one pass. A doubt that arose after the pass had read the primary is in the report.
func (e *WriteProbe) Step(ctx context.Context, key ag.Key) (agops.Report, error) {
	if e.doubt == nil {
		return e.Engine.Step(ctx, key)
	}

	e.mu.Lock()
	g, watched := e.groups[key]
	e.mu.Unlock()
	var seen sighting

	var done sync.WaitGroup
	watching, stop := context.WithCancel(ctx)
	if watched {
		done.Go(func() { seen = e.watch(watching, key, g) })
	}

	began := e.clock.Now()
	r, err := e.Engine.Step(ctx, key)
	stop()
	done.Wait()

	if r.Pass().Holder() == g.pass.Holder() {
		seen.addTo(&r)
	}

	silent := aboutToWait(&r)
	if seen.late && silent {
		r.Doubt = &ag.Writes{
			State: ag.WritesUnknown,
			Why:   "primary " + r.Pass().Holder() + " is slow to respond, and a secondary does not respond",
		}
	}

	if seen.late || silent {
		r.Next = min(r.Next, soon)
	}

	if !r.Overtaken() {
		e.remember(&r, err, g.usual, e.clock.Since(began))
	}

	if r.Writes().State == ag.WritesOK {
		r.Next = min(r.Next, e.timeUntilReadingIsStale(began, seen))
	}

	return r, err
}

// timeUntilReadingIsStale returns the longest pause before the next pass. A pass reads the primary when it begins, so
// after a long pass "writes OK" rests on an old answer, unless the lookout has got a newer one.
func (e *WriteProbe) timeUntilReadingIsStale(passBegan time.Time, seen sighting) time.Duration {
	readAt := passBegan
	if seen.confirmedAt.After(readAt) {
		readAt = seen.confirmedAt
	}

	return max(maxReadingAge-e.clock.Since(readAt), soon)
}

// aboutToWait reports whether writes count as OK although a synchronous secondary is silent, and the
// primary has yet to notice.
func aboutToWait(r *agops.Report) bool {
	return slices.ContainsFunc(r.Snapshot.Replicas, func(x ag.Replica) bool {
		return x.Mode == ag.ModeSynchronous && x.Local.Reach == ag.ReachTimeout && x.Remote != nil && x.Remote.Connected
	}) && r.Writes().State == ag.WritesOK
}

// remember keeps a pass after which the status says "writes OK".
func (e *WriteProbe) remember(r *agops.Report, err error, usual, took time.Duration) {
	silent := slices.ContainsFunc(r.Snapshot.Replicas, func(x ag.Replica) bool {
		return x.Local.Reach == ag.ReachTimeout || x.Manager.Reach == ag.ReachTimeout
	})
	if !silent && len(r.Outcomes) == 0 && r.Next > time.Second { // a step of the setup asks for the next pass sooner
		usual = min(took, patience)
	}

	e.mu.Lock()
	defer e.mu.Unlock()

	if err != nil || r.Writes().State != ag.WritesOK {
		delete(e.groups, r.Key)
		return
	}

	e.groups[r.Key] = writable{pass: r.Pass(), usual: usual}
}

// sighting is what the lookout saw during one pass.
type sighting struct {
	doubt *ag.Writes
	// unready are the replicas that could take over before, and cannot according to the reading that raised the doubt.
	unready []ag.Readiness
	// late: the pass ended while the primary had owed an answer for longer than usual.
	late bool
	// confirmedAt is when the lookout sent the newest reading that showed working commits, or zero.
	confirmedAt time.Time
}

// addTo puts the sighting into the report of its pass. Where the doubt replaces the pass's verdict on writes, the
// readiness comes from the same reading, so that the two do not contradict each other.
func (s sighting) addTo(r *agops.Report) {
	r.Doubt = s.doubt
	if len(s.unready) == 0 || r.Pass().Writes().State != ag.WritesOK {
		return
	}

	all := slices.Clone(r.Decision.Readiness)
	for _, x := range s.unready {
		if i := slices.IndexFunc(all, func(y ag.Readiness) bool { return y.Replica == x.Replica }); i >= 0 {
			all[i].Ready, all[i].Rule, all[i].Message = false, x.Rule, x.Message
		}
	}

	r.Decision.Readiness = all
}

// watch reads the primary until it doubts that commits succeed, or the pass ends.
func (e *WriteProbe) watch(ctx context.Context, key ag.Key, g writable) sighting {
	var confirmedAt time.Time

	pause := g.usual + patience
	for e.sleep(ctx, pause) {
		asked := e.clock.Now()
		p := g.pass

		p.Snapshot = e.reader.Again(ctx, key, p.Policy, p.Snapshot, p.Holder())
		if ctx.Err() != nil {
			return sighting{late: e.clock.Since(asked) >= pause, confirmedAt: confirmedAt}
		}

		w := p.Writes()
		if w.State == ag.WritesOK {
			confirmedAt = asked
			continue
		}

		// Only a whole pass can tell that writes are down.
		doubt := ag.Writes{State: ag.WritesUnknown, Why: w.Why}
		if w.PrimaryUp() {
			doubt.State = ag.WritesSlow
		}

		unready := p.NoLongerReady()
		e.doubt(ctx, key, doubt, unready)

		return sighting{doubt: &doubt, unready: unready}
	}

	return sighting{confirmedAt: confirmedAt}
}

func (e *WriteProbe) sleep(ctx context.Context, d time.Duration) bool {
	t := e.clock.NewTimer(d)
	defer t.Stop()

	select {
	case <-t.C():
		return true
	case <-ctx.Done():
		return false
	}
}

// Forget drops what is kept of a resource that is gone.
func (e *WriteProbe) Forget(uid string) {
	e.Engine.Forget(uid)
	e.mu.Lock()
	defer e.mu.Unlock()

	for key, g := range e.groups {
		if g.pass.Policy.UID == uid {
			delete(e.groups, key)
		}
	}
}

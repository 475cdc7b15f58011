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
	// probeDelay is how much longer than usual a pass may take before the primary is read, and the pause
	// between two readings.
	probeDelay = 500 * time.Millisecond
	// shortPause is the pause before the next pass when this one ends while the primary is late with an answer,
	// or commits are about to wait.
	shortPause = 200 * time.Millisecond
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
	reader      PrimaryReader
	clock       clock.Clock
	reportDoubt Doubt

	mu             sync.Mutex
	writableGroups map[ag.Key]writableGroup
}

// writableGroup is a group whose newest verdict was "writes OK".
type writableGroup struct {
	lastPass decide.Pass
	// usualDuration is how long a pass takes in which every replica answers and nothing is done. It has a limit, or one
	// pass with a slow API server would keep the primary from being read during the next ones.
	usualDuration time.Duration
}

// NewWriteProbe adds a lookout to an engine. doubt is called during a pass, at most once; with nil there is no lookout.
func NewWriteProbe(e *agops.Engine, r PrimaryReader, c clock.Clock, doubt Doubt) *WriteProbe {
	return &WriteProbe{Engine: e, reader: r, clock: c, reportDoubt: doubt, writableGroups: map[ag.Key]writableGroup{}}
}

// Step runs one pass. A doubt that arose after the pass had read the primary is in the report.
func (e *WriteProbe) Step(ctx context.Context, key ag.Key) (agops.Report, error) {
	if e.reportDoubt == nil {
		return e.Engine.Step(ctx, key)
	}

	e.mu.Lock()
	g, watched := e.writableGroups[key]
	e.mu.Unlock()
	var seen probeResult

	var done sync.WaitGroup
	watching, stop := context.WithCancel(ctx)
	if watched {
		done.Go(func() { seen = e.probePrimary(watching, key, g) })
	}

	began := e.clock.Now()
	r, err := e.Engine.Step(ctx, key)
	stop()
	done.Wait()

	if r.Pass().Holder() == g.lastPass.Holder() {
		seen.addToReport(&r)
	}

	silent := areCommitsAboutToBlock(&r)
	if seen.isPrimaryLate && silent {
		r.Doubt = &ag.Writes{
			State: ag.WritesUnknown,
			Why:   "primary " + r.Pass().Holder() + " is slow to respond, and a secondary does not respond",
		}
	}

	if seen.isPrimaryLate || silent {
		r.Next = min(r.Next, shortPause)
	}

	if !r.Overtaken() {
		e.recordPass(&r, err, g.usualDuration, e.clock.Since(began))
	}

	if r.Writes().State == ag.WritesOK {
		r.Next = min(r.Next, e.timeUntilReadingIsStale(began, seen))
	}

	return r, err
}

// timeUntilReadingIsStale returns the longest pause before the next pass. A pass reads the primary when it begins, so
// after a long pass "writes OK" rests on an old answer, unless the lookout has got a newer one.
func (e *WriteProbe) timeUntilReadingIsStale(passBegan time.Time, seen probeResult) time.Duration {
	readAt := passBegan
	if seen.confirmedAt.After(readAt) {
		readAt = seen.confirmedAt
	}

	return max(maxReadingAge-e.clock.Since(readAt), shortPause)
}

// areCommitsAboutToBlock reports whether writes count as OK although a synchronous secondary is silent, and the
// primary has yet to notice.
func areCommitsAboutToBlock(r *agops.Report) bool {
	return slices.ContainsFunc(r.Snapshot.Replicas, func(x ag.Replica) bool {
		return x.Mode == ag.ModeSynchronous && x.Local.Reach == ag.ReachTimeout && x.Remote != nil && x.Remote.Connected
	}) && r.Writes().State == ag.WritesOK
}

// recordPass keeps a pass after which the status says "writes OK".
func (e *WriteProbe) recordPass(r *agops.Report, err error, usual, took time.Duration) {
	silent := slices.ContainsFunc(r.Snapshot.Replicas, func(x ag.Replica) bool {
		return x.Local.Reach == ag.ReachTimeout || x.Manager.Reach == ag.ReachTimeout
	})
	if !silent && len(r.Outcomes) == 0 && r.Next > time.Second { // a step of the setup asks for the next pass sooner
		usual = min(took, probeDelay)
	}

	e.mu.Lock()
	defer e.mu.Unlock()

	if err != nil || r.Writes().State != ag.WritesOK {
		delete(e.writableGroups, r.Key)
		return
	}

	e.writableGroups[r.Key] = writableGroup{lastPass: r.Pass(), usualDuration: usual}
}

// probeResult is what the lookout saw during one pass.
type probeResult struct {
	doubt *ag.Writes
	// unready are the replicas that could take over before, and cannot according to the reading that raised the doubt.
	unready []ag.Readiness
	// isPrimaryLate: the pass ended while the primary had owed an answer for longer than usual.
	isPrimaryLate bool
	// confirmedAt is when the lookout sent the newest reading that showed working commits, or zero.
	confirmedAt time.Time
}

// addToReport puts the sighting into the report of its pass. Where the doubt replaces the pass's verdict on writes, the
// readiness comes from the same reading, so that the two do not contradict each other.
func (s probeResult) addToReport(r *agops.Report) {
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

// probePrimary reads the primary until it doubts that commits succeed, or the pass ends.
func (e *WriteProbe) probePrimary(ctx context.Context, key ag.Key, g writableGroup) probeResult {
	var confirmedAt time.Time

	pause := g.usualDuration + probeDelay
	for e.sleepUnlessCanceled(ctx, pause) {
		asked := e.clock.Now()
		p := g.lastPass

		p.Snapshot = e.reader.Again(ctx, key, p.Policy, p.Snapshot, p.Holder())
		if ctx.Err() != nil {
			return probeResult{isPrimaryLate: e.clock.Since(asked) >= pause, confirmedAt: confirmedAt}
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
		e.reportDoubt(ctx, key, doubt, unready)

		return probeResult{doubt: &doubt, unready: unready}
	}

	return probeResult{confirmedAt: confirmedAt}
}

func (e *WriteProbe) sleepUnlessCanceled(ctx context.Context, d time.Duration) bool {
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

	for key, g := range e.writableGroups {
		if g.lastPass.Policy.UID == uid {
			delete(e.writableGroups, key)
		}
	}
}

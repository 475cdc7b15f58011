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
	// probeDelay is how much longer than usual a pass may take before the write probe reads the primary. The pause
	// between two readings is as long as the one before the first.
	probeDelay = 500 * time.Millisecond
	// shortPause is the pause before the next pass if this one ends while the primary's response is late, or while
	// commits are about to block.
	shortPause = 200 * time.Millisecond
	// maxReadingAge is how old the primary's newest response may be when the next pass begins. That pass can wait
	// almost two seconds for the primary, and "writes OK" must be withdrawn within five.
	maxReadingAge = 2750 * time.Millisecond
)

// PrimaryReader reads the primary's server again, into a copy of a snapshot.
type PrimaryReader interface {
	RereadPrimary(ctx context.Context, key ag.Key, p ag.Policy, s ag.Snapshot, primary string) ag.Snapshot
}

// DoubtFunc is called during a pass when commits may have begun to fail. It gets the new state of writes, and the
// replicas that can no longer take over.
type DoubtFunc func(ctx context.Context, key ag.Key, w ag.Writes, unready []ag.Readiness)

// WriteProbe wraps an engine so that the status does not keep saying "writes OK" wrongly during a long pass. A pass may
// wait for seconds for an unreachable replica or for a statement, and the status is written only at its end. Meanwhile
// the write probe reads the primary by itself, and reports a doubt at once. It decides nothing and changes no server.
type WriteProbe struct {
	*agops.Engine
	reader      PrimaryReader
	clock       clock.Clock
	reportDoubt DoubtFunc

	mu             sync.Mutex
	writableGroups map[ag.Key]writableGroup
}

// writableGroup is a group whose last pass ended with "writes OK".
type writableGroup struct {
	lastPass decide.Pass
	// usualDuration is how long a pass takes in which every replica responds and nothing is done. It is at most
	// probeDelay, or one pass with a slow API server would keep the primary from being read during the next ones.
	usualDuration time.Duration
	// unreportedDoubt is what an outdated pass has seen of the primary, or nil. No status is built from such a pass, so
	// the probe reports it when the next one begins.
	unreportedDoubt *ag.Writes
}

// NewWriteProbe adds a write probe to an engine. reportDoubt is called at most once during a pass. With nil, the engine
// runs without the probe.
func NewWriteProbe(engine *agops.Engine, reader PrimaryReader, clk clock.Clock, reportDoubt DoubtFunc) *WriteProbe {
	return &WriteProbe{
		Engine:         engine,
		reader:         reader,
		clock:          clk,
		reportDoubt:    reportDoubt,
		writableGroups: map[ag.Key]writableGroup{},
	}
}

// Step runs one pass of the engine. A pass can take seconds, in which the status would keep saying "writes OK". So if
// the last pass ended that way, Step reads the primary in parallel (the probe). If the probe doubts that commits
// succeed, it reports that at once, and the doubt is added to the pass's report.
func (p *WriteProbe) Step(ctx context.Context, key ag.Key) (agops.Report, error) {
	if p.reportDoubt == nil {
		return p.Engine.Step(ctx, key)
	}

	p.mu.Lock()
	group, wasWritable := p.writableGroups[key]
	p.mu.Unlock()

	var probed probeResult
	var probing sync.WaitGroup

	probeCtx, stopProbing := context.WithCancel(ctx)
	if wasWritable {
		probing.Go(func() { probed = p.probePrimary(probeCtx, key, group) })
	}

	began := p.clock.Now()
	report, err := p.Engine.Step(ctx, key)

	stopProbing()
	probing.Wait()

	// The probe has read the primary of the last pass, so its result does not apply after a role change.
	if report.Pass().Holder() == group.lastPass.Holder() {
		probed.addToReport(&report)
	}

	commitsAboutToBlock := areCommitsAboutToBlock(&report)
	if probed.isPrimaryLate && commitsAboutToBlock {
		report.LaterWriteProblem = &ag.Writes{
			State: ag.WritesUnknown,
			Why:   "primary " + report.Pass().Holder() + " is slow to respond, and a secondary does not respond",
		}
	}

	// report.Next is the pause before the next pass. Look again soon if commits may be in trouble.
	if probed.isPrimaryLate || commitsAboutToBlock {
		report.Next = min(report.Next, shortPause)
	}

	// A pass during which the Lease changed has decided nothing, so the previous pass remains the one to compare with.
	if !report.IsOutdated() {
		p.recordPass(&report, err, group.usualDuration, p.clock.Since(began))
	} else if wasWritable {
		p.recordOutdatedPass(&report, group)
	}

	// "Writes OK" needs a recent reading of the primary, so the next pass must come before this one is too old.
	if acceptsWrites(&report) {
		report.Next = min(report.Next, p.maxPauseBeforeNextPass(began, probed))
	}

	return report, err
}

// maxPauseBeforeNextPass returns how long the next pass may be delayed before the last reading of the primary is too
// old to support "writes OK". That reading is from the start of the pass, unless the write probe has made a later one.
func (p *WriteProbe) maxPauseBeforeNextPass(passBegan time.Time, probed probeResult) time.Duration {
	readAt := passBegan
	if probed.confirmedAt.After(readAt) {
		readAt = probed.confirmedAt
	}

	return max(maxReadingAge-p.clock.Since(readAt), shortPause)
}

// acceptsWrites reports whether writes work, at least to the databases that have their secondaries. The status calls
// a group available while only a new database waits.
func acceptsWrites(report *agops.Report) bool {
	return report.LaterWriteProblem == nil && sawWorkingCommits(report.Pass())
}

// sawWorkingCommits reports whether the pass itself has seen a database that accepts writes.
func sawWorkingCommits(pass decide.Pass) bool {
	if pass.Writes().State == ag.WritesOK {
		return true
	}

	served := pass.ServedDatabases()

	return len(served) > 0 && pass.WritesTo(served).State == ag.WritesOK
}

// areCommitsAboutToBlock reports whether writes count as OK although a synchronous secondary is unreachable, which the
// primary has not noticed yet.
func areCommitsAboutToBlock(report *agops.Report) bool {
	isUnnoticedLoss := func(replica ag.Replica) bool {
		primarySeesConnection := replica.SeenByPrimary != nil && replica.SeenByPrimary.Connected
		return replica.Mode == ag.ModeSynchronous && replica.Local.Reach == ag.ReachTimeout && primarySeesConnection
	}

	return slices.ContainsFunc(report.Snapshot.Replicas, isUnnoticedLoss) && acceptsWrites(report)
}

// recordPass remembers a pass that ended with "writes OK", so that the primary is probed during the next one. After any
// other pass it forgets the group.
//
// It also stores how long a pass usually takes, which decides when probing begins. Only a pass without work or timeouts
// changes that value.
func (p *WriteProbe) recordPass(report *agops.Report, passErr error, usualDuration, passDuration time.Duration) {
	hadTimeout := slices.ContainsFunc(report.Snapshot.Replicas, func(r ag.Replica) bool {
		return r.Local.Reach == ag.ReachTimeout || r.Manager.Reach == ag.ReachTimeout
	})

	// A setup step leaves no outcome, but asks for the next pass within a second.
	didWork := len(report.Outcomes) > 0 || report.Next <= time.Second
	if !hadTimeout && !didWork {
		usualDuration = min(passDuration, probeDelay)
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if passErr != nil || !acceptsWrites(report) {
		delete(p.writableGroups, report.Key)
		return
	}

	p.writableGroups[report.Key] = writableGroup{lastPass: report.Pass(), usualDuration: usualDuration}
}

// recordOutdatedPass keeps a doubt about the primary from a pass that has decided nothing. Otherwise "writes OK" would
// stay until the next pass has waited for a silent primary once more.
func (p *WriteProbe) recordOutdatedPass(report *agops.Report, group writableGroup) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if _, isKnown := p.writableGroups[report.Key]; isKnown {
		group.unreportedDoubt = group.findDoubt(report.Snapshot)
		p.writableGroups[report.Key] = group
	}
}

// findDoubt judges the last pass again with a newer snapshot, and returns nil if commits still succeed.
func (g writableGroup) findDoubt(snapshot ag.Snapshot) *ag.Writes {
	pass := g.lastPass
	pass.Snapshot = snapshot

	// A database that joins the group has no secondary at first. The pass reports that.
	writes := pass.WritesTo(g.lastPass.ServedDatabases())

	// Only a whole pass can tell that writes are down, so the probe says at most that they are unknown or slow.
	switch {
	case writes.State == ag.WritesOK:
		return nil
	case writes.PrimaryUp():
		return &ag.Writes{State: ag.WritesSlow, Why: writes.Why}
	}

	return &ag.Writes{State: ag.WritesUnknown, Why: writes.Why}
}

// probeResult is what the write probe saw during one pass.
type probeResult struct {
	// doubtfulWrites is the state of writes that the probe has reported, or nil.
	doubtfulWrites *ag.Writes
	// noLongerPromotable are the replicas that could take over before, and cannot according to the
	// reading that raised the doubt.
	noLongerPromotable []ag.Readiness
	// isPrimaryLate is true if the pass ended while a reading of the primary had been running for longer than usual.
	isPrimaryLate bool
	// confirmedAt is when the probe began the newest reading that showed working commits, or zero.
	confirmedAt time.Time
}

// addToReport copies the write probe's doubt that commits succeed into the report of the pass. If the pass itself saw
// working commits, its list of promotable replicas is outdated too. The replicas that the probe has found unready are
// then marked in that list.
func (r probeResult) addToReport(report *agops.Report) {
	report.LaterWriteProblem = r.doubtfulWrites
	if len(r.noLongerPromotable) == 0 || !sawWorkingCommits(report.Pass()) {
		return
	}

	readiness := slices.Clone(report.Decision.Readiness)
	for _, unready := range r.noLongerPromotable {
		i := slices.IndexFunc(readiness, func(entry ag.Readiness) bool { return entry.Replica == unready.Replica })
		if i >= 0 {
			readiness[i].CanBePromoted = false
			readiness[i].Rule = unready.Rule
			readiness[i].Message = unready.Message
			readiness[i].OnlyByName = false
			readiness[i].ForceOffer = nil
		}
	}

	report.Decision.Readiness = readiness
}

// probePrimary checks during a slow pass whether commits still succeed. It begins when the pass has taken longer than
// usual, and then reads the primary at intervals. It returns when the pass ends and cancels ctx, or after it has
// reported a doubt.
func (p *WriteProbe) probePrimary(ctx context.Context, key ag.Key, group writableGroup) probeResult {
	if doubt := group.unreportedDoubt; doubt != nil {
		p.reportDoubt(ctx, key, *doubt, nil)
		return probeResult{doubtfulWrites: doubt}
	}

	var confirmedAt time.Time

	pause := group.usualDuration + probeDelay
	for p.sleepUnlessCanceled(ctx, pause) {
		askedAt := p.clock.Now()

		// The snapshot of the last pass gets a new reading of the primary.
		pass := group.lastPass

		pass.Snapshot = p.reader.RereadPrimary(ctx, key, pass.Policy, pass.Snapshot, pass.Holder())
		if ctx.Err() != nil {
			// The pass has ended during this reading.
			return probeResult{isPrimaryLate: p.clock.Since(askedAt) >= pause, confirmedAt: confirmedAt}
		}

		doubt := group.findDoubt(pass.Snapshot)
		if doubt == nil {
			confirmedAt = askedAt
			continue
		}

		unready := pass.NoLongerReady()
		p.reportDoubt(ctx, key, *doubt, unready)

		return probeResult{doubtfulWrites: doubt, noLongerPromotable: unready}
	}

	return probeResult{confirmedAt: confirmedAt}
}

// sleepUnlessCanceled waits for the duration and returns true, or returns false as soon as ctx ends.
func (p *WriteProbe) sleepUnlessCanceled(ctx context.Context, duration time.Duration) bool {
	timer := p.clock.NewTimer(duration)
	defer timer.Stop()

	select {
	case <-timer.C():
		return true
	case <-ctx.Done():
		return false
	}
}

// Forget drops what the engine and the write probe remember about the deleted resource with this UID.
func (p *WriteProbe) Forget(uid string) {
	p.Engine.Forget(uid)
	p.mu.Lock()
	defer p.mu.Unlock()

	for key, group := range p.writableGroups {
		if group.lastPass.Policy.UID == uid {
			delete(p.writableGroups, key)
		}
	}
}

package agops

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
)

// Engine runs passes. One engine serves many groups, one pass a group at a time.
type Engine struct {
	observer Observer
	store    Store
	executor Executor
	setup    *Setup
	rotator  *Rotator
	nodes    Nodes
	clock    clock.PassiveClock
	identity string
	progress func(Done)
	omit     ag.Omit
	started  time.Time
	// failoverOnly is never nil.
	failoverOnly func(context.Context) bool

	failovers openFailovers

	mu      sync.Mutex
	watches map[string]ag.Watch
	trust   map[string]*trustState
	relays  map[string]*relayState
}

// Options make an engine.
type Options struct {
	Observer Observer
	Store    Store
	Executor Executor
	Setup    *Setup
	// Rotator replaces endpoint certificates; with nil they stay, and those of encrypted databases are not copied.
	Rotator *Rotator
	// Nodes are read again where their state proves that a server has ended; nil trusts the snapshot.
	Nodes Nodes
	Clock clock.PassiveClock
	// Identity is the owner of the operations that this process starts:
	// "controller/<pod>" or "direct/<user>@<host>".
	Identity string
	// FailoverOnly reports that another controller may lead. A pass then neither repairs, sets up, rotates nor begins a
	// switchover. It may be nil.
	FailoverOnly func(context.Context) bool
	// Progress hears of every action once it was tried; nil for no report.
	Progress func(Done)
	// Omit leaves rules out: empty but in proofs that a rule is needed.
	Omit ag.Omit
}

// Done is one thing that was tried.
type Done struct {
	Key  ag.Key
	What string
	Err  *ag.Error
	Took time.Duration
}

// NewEngine makes an engine.
func NewEngine(options Options) *Engine {
	if options.FailoverOnly == nil {
		options.FailoverOnly = func(context.Context) bool { return false }
	}

	return &Engine{
		failoverOnly: options.FailoverOnly,
		observer:     options.Observer,
		store:        options.Store,
		executor:     options.Executor,
		setup:        options.Setup,
		rotator:      options.Rotator,
		nodes:        options.Nodes,
		clock:        options.Clock,
		identity:     options.Identity,
		progress:     options.Progress,
		omit:         options.Omit,
		started:      options.Clock.Now(),
		watches:      map[string]ag.Watch{},
		trust:        map[string]*trustState{},
		relays:       map[string]*relayState{},
	}
}

// Report is what one pass saw, decided and did.
type Report struct {
	Key       ag.Key
	Now       time.Time
	Policy    ag.Policy
	Authority ag.Authority
	// NoProof says why there is no record, when Authority.Exists is false.
	NoProof  string
	Snapshot ag.Snapshot
	// Decision of pkg/sql/decide; empty while the group is not made.
	Decision ag.Decision
	// Setup: what is missing of group, members and databases.
	Setup SetupReport
	// Rotation is the state of the endpoint certificates.
	Rotation rotation.Progress
	// Memory after the pass, as saved.
	Memory   ag.Memory
	Outcomes []ag.Outcome
	// Events to be told, in order; what they say is true now.
	Events []ag.Event
	// Conflict: another process changed the record or the status; nothing after it was done.
	Conflict bool
	// Doubt is what a later reading of the primary showed while the pass was under way; nil when all was well.
	Doubt *ag.Writes
	// Next is when to call again at the latest.
	Next time.Duration
}

// Intervals between passes.
const (
	// idleInterval is the pass period when all is well: failures that no event tells of are seen by it.
	idleInterval = 2 * time.Second
	// followUpInterval after an action: its effect is about to be seen.
	followUpInterval = time.Second
	// roleChangeInterval is the pause between passes while an operation makes progress. Clients cannot write meanwhile.
	roleChangeInterval = 200 * time.Millisecond
	// conflictInterval is short: the object that won is already there.
	conflictInterval = 200 * time.Millisecond
	// recordTimeout for the last write of a pass whose own context has ended.
	recordTimeout = 5 * time.Second
)

// Step runs one pass. It fails only when the API server cannot be read or written,
// or the resource contradicts itself; everything else is in the report.
func (e *Engine) Step(ctx context.Context, key ag.Key) (Report, error) {
	began := e.clock.Now()
	r, err := e.runPass(ctx, key)
	if err == nil && !e.failoverOnly(ctx) {
		e.relayCertificates(&r, began)
		err = e.rotateCertificates(ctx, &r, began)
	}

	return r, err
}

// runPass is a pass without the rotation of certificates.
func (e *Engine) runPass(ctx context.Context, key ag.Key) (Report, error) {
	began := e.clock.Since(e.started)

	loaded, err := e.store.Load(ctx, key)
	if err != nil {
		return Report{Key: key, Next: idleInterval}, err
	}

	loaded.Policy = e.setup.omitDatabasesWithObjects(ctx, key, loaded.Policy)

	r := Report{
		Key:       key,
		Policy:    loaded.Policy,
		Authority: loaded.Authority,
		NoProof:   loaded.NoProof,
		Memory:    loaded.Memory,
		Next:      idleInterval,
	}
	snapshot, outdated, err := e.takeSnapshot(ctx, key, loaded, began)
	if err != nil {
		return r, err
	}

	e.refreshNodes(ctx, loaded.Authority, &snapshot)
	r.Snapshot = snapshot
	ended := e.clock.Since(e.started)
	r.Now = e.clock.Now().UTC().Truncate(time.Second)

	if changed, err := e.isPassOutdated(ctx, key, loaded.Authority, snapshot); outdated || changed || err != nil {
		r.Conflict = outdated || changed
		r.Next = conflictInterval

		return r, err
	}

	if applyRebootstrapRequest(&loaded, r.Now) {
		if err := e.saveMemory(ctx, &r, loaded.Memory); err != nil {
			return r, absorbConflict(&r, err)
		}
	}

	if again, err := e.rememberReplicas(ctx, &r); again || err != nil {
		r.Conflict = again
		r.Next = conflictInterval

		return r, absorbConflict(&r, err)
	}

	loaded.Memory = r.Memory
	if !r.Memory.Initialized {
		return r, e.stepSetup(ctx, &r, loaded.Request)
	}

	if late := e.failovers.collectLateOutcome(loaded.Policy.UID, loaded.Authority, snapshot); late != nil {
		loaded.Memory = decide.Record(loaded.Memory, late, r.Now)
	}

	loaded.Memory.Certificates = e.trackCertificates(&r)
	in := decide.Input{
		Now:          r.Now,
		Clock:        ag.Clock{Began: began, Ended: ended},
		Observer:     e.identity,
		Authority:    loaded.Authority,
		Snapshot:     snapshot,
		Policy:       loaded.Policy,
		Memory:       loaded.Memory,
		Watch:        e.watchOf(loaded.Policy.UID),
		Request:      loaded.Request,
		Omit:         e.omit,
		FailoverOnly: e.failoverOnly(ctx),
	}
	r.Decision = decide.Decide(in)
	e.storeWatch(loaded.Policy.UID, in.Watch, loaded.Authority, r.Decision.Watch)

	if err := e.saveMemory(ctx, &r, r.Decision.Memory); err != nil {
		return r, absorbConflict(&r, err)
	}

	e.copyObjectsBeforeSwitchover(ctx, &r)
	e.executeActions(ctx, &r, r.Decision.Actions)

	after := decide.Record(r.Memory, r.Outcomes, r.Now)
	if err := e.saveMemoryDespiteCancel(ctx, &r, after); err != nil {
		return r, absorbConflict(&r, err)
	}

	if !r.Conflict {
		r.Events = append(r.Events, r.Decision.Events...)
	}

	if w := r.Decision.Wait; w != nil {
		r.Next = min(r.Next, max(w.Until.Sub(r.Now), followUpInterval))
	}

	if len(r.Outcomes) > 0 {
		r.Next = followUpInterval
	}

	if isRoleChangeProgressing(r) {
		r.Next = pauseDuringRoleChange(r.Decision.Wait, e.clock.Since(e.started)-began)
	}

	switch {
	case r.Conflict:
		r.Next = conflictInterval
	case hasTimeForSetup(r):
		return r, e.stepSetup(ctx, &r, nil)
	}

	return r, nil
}

// isPassOutdated: a manager has seen a later record than the one that this pass began with. Where
// the Lease has it by now this pass is out of date; else the Lease is a restored one (R4).
func (e *Engine) isPassOutdated(ctx context.Context, key ag.Key, read ag.Authority, s ag.Snapshot) (bool, error) {
	if read.Swaps <= 0 || s.HighestSwaps() <= read.Swaps {
		return false, nil
	}

	again, err := e.store.Load(ctx, key)

	return err == nil && again.Authority.Swaps != read.Swaps, err
}

// isRoleChangeProgressing: a role change is under way, and nothing that it waits for is missing.
func isRoleChangeProgressing(report Report) bool {
	op := report.Authority.Operation
	return op != nil && op.Phase != ag.PhaseCreating && len(report.Decision.Blocks) == 0
}

// pauseDuringRoleChange is the pause before the next pass of a hurried operation, after one that took so
// long: short, but when the wait ends before a pass like this one would have ended, until
// that very moment.
func pauseDuringRoleChange(w *ag.Wait, took time.Duration) time.Duration {
	if w == nil || w.Left <= 0 {
		return roleChangeInterval
	}

	if left := w.Left - took; left > 0 && left < roleChangeInterval+took {
		return left
	}

	return roleChangeInterval
}

// hasTimeForSetup tells whether the pass has neither cut a connection nor failed, and the primary is not
// suspected. Then there is time for a step of the setup, which may take seconds.
func hasTimeForSetup(report Report) bool {
	for _, o := range report.Outcomes {
		if o.Err != nil || o.Action.Disruptive() {
			return false
		}
	}

	return report.Memory.PrimaryFailure == nil
}

// stepSetup makes one step towards the group, its members and its databases.
func (e *Engine) stepSetup(ctx context.Context, report *Report, order *ag.Request) error {
	if e.setup == nil || e.failoverOnly(ctx) {
		return nil
	}

	e.setup.resolveDatabaseNames(ctx, report)
	stalled := repair.Stalled(e.watchOf(report.Policy.UID), e.clock.Since(e.started))

	plan := e.setup.Plan(report.Policy, report.Memory, report.Snapshot, report.Authority, stalled, report.Now)
	report.Setup = plan.Report
	if !report.Memory.Initialized {
		report.Events = append(report.Events, decide.Refuse(&plan.Memory, order, plan.Report.Blocks, report.Now)...)
	}

	if err := e.saveMemory(ctx, report, plan.Memory); err != nil { // attempts are counted before they are made
		return absorbConflict(report, err)
	}

	if plan.Step == nil {
		e.renewTrust(ctx, report)
		return nil
	}

	if plan.Step.kind == stepRecreateEndpoint {
		e.forgetTrust(report.Policy.UID)
	}

	started := e.clock.Now()
	result, err := e.setup.Run(ctx, e.store, report, *plan.Step)
	report.Setup.Err = mssql.AsError(err)
	e.reportProgress(Done{
		Key:  report.Key,
		What: plan.Step.String(),
		Err:  report.Setup.Err,
		Took: e.clock.Since(started),
	})

	report.Next = followUpInterval
	if errors.Is(err, ErrChanged) {
		report.Conflict = true
		report.Next = conflictInterval
	}

	if err == nil {
		if plan.Step.kind == stepSeed {
			e.resetSeedingTimer(report.Policy.UID, plan.Step.replica)
		}

		report.Events = append(report.Events, result.Events...)
		if result.Authority != nil {
			report.Authority = *result.Authority
		}
	}

	return absorbConflict(report,
		e.saveMemoryDespiteCancel(ctx, report,
			withReplicas(e.setup.Record(report.Memory, *plan.Step, result, err, report.Now), report.Policy)))
}

// executeActions carries out the actions in order and stops at the first error; promises that were
// given are recorded although others were not.
func (e *Engine) executeActions(ctx context.Context, report *Report, actions []ag.Action) {
	pass := Pass{
		Key:       report.Key,
		Policy:    report.Policy,
		Snapshot:  report.Snapshot,
		Authority: report.Authority,
		failovers: &e.failovers,
	}
	var asked, answered []string
	for _, action := range actions {
		started := e.clock.Now()
		var failed *ag.Error
		if swap, ok := action.(ag.Swap); ok {
			swap = swap.Promised(asked, answered)
			action = swap
			if !e.omit.Has("R9 spec") {
				swap.Timing = report.Policy.Timing
			}

			next, err := swapRecord(ctx, e.store, report, pass.Authority, swap)
			failed = asSwapError(err)
			if failed == nil {
				pass.Authority = next
				report.Authority = next
				pass.Swapped = started
			}
		} else {
			failed = e.executor.Execute(ctx, pass, action)
		}

		o := ag.Outcome{Action: action, Err: failed, StartedAt: started, Took: e.clock.Since(started)}
		report.Outcomes = append(report.Outcomes, o)
		e.reportProgress(Done{Key: report.Key, What: action.String(), Err: failed, Took: o.Took})

		if p, ok := action.(ag.Promise); ok {
			asked, answered = p.Replicas, p.Answered(failed)
			if len(answered) > 0 {
				continue
			}
		}

		if failed != nil {
			report.Conflict = failed.Kind == ag.ErrConflict
			return
		}
	}
}

func (e *Engine) reportProgress(d Done) {
	if e.progress != nil {
		e.progress(d)
	}
}

func asSwapError(err error) *ag.Error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrChanged):
		return &ag.Error{Kind: ag.ErrConflict, Message: err.Error()}
	}

	return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
}

// swapRecord swaps the record to one whose count of swaps is above all that was seen (R4): a
// record of a release that did not count begins again where the count has stopped.
func swapRecord(ctx context.Context, s Store, report *Report, before ag.Authority, swap ag.Swap) (ag.Authority, error) {
	swap.Next.Swaps = max(swap.Next.Swaps, report.Snapshot.HighestSwaps(), report.Memory.Swaps)
	return s.Swap(ctx, report.Key, before, swap)
}

// saveMemory writes the memory when it differs, with the highest count of swaps in it; the report
// carries what is saved.
func (e *Engine) saveMemory(ctx context.Context, report *Report, after ag.Memory) error {
	after.Swaps = max(after.Swaps, report.Memory.Swaps, report.Authority.Swaps)
	if reflect.DeepEqual(normalizeMemory(report.Memory), normalizeMemory(after)) {
		report.Memory = after
		return nil
	}

	if err := e.store.Save(ctx, report.Key, report.Memory, after); err != nil {
		return fmt.Errorf("save the memory of %s/%s: %w", report.Key.Namespace, report.Key.Name, err)
	}

	report.Memory = after

	return nil
}

// saveMemoryDespiteCancel saves even when the pass' own time is over: what was done must be known.
func (e *Engine) saveMemoryDespiteCancel(ctx context.Context, report *Report, after ag.Memory) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()

	return e.saveMemory(ctx, report, after)
}

// absorbConflict turns a lost race into data.
func absorbConflict(report *Report, err error) error {
	if err != nil && errors.Is(err, ErrChanged) {
		report.Conflict = true
		report.Next = conflictInterval

		return nil
	}

	return err
}

// normalizeMemory makes empty and nil lists equal.
func normalizeMemory(memory ag.Memory) ag.Memory {
	if len(memory.Recoveries) == 0 {
		memory.Recoveries = nil
	}

	if len(memory.Blocks) == 0 {
		memory.Blocks = nil
	}

	if len(memory.History) == 0 {
		memory.History = nil
	}

	if len(memory.Refusals) == 0 {
		memory.Refusals = nil
	}

	if len(memory.Setup) == 0 {
		memory.Setup = nil
	}

	return memory
}

// Look reads the record of one group and does no more: for a process that does not
// act, but shall not start from nothing when it does. What it has seen counts in its
// first pass.
func (e *Engine) Look(ctx context.Context, key ag.Key) error {
	began := e.clock.Since(e.started)

	loaded, err := e.store.Load(ctx, key)
	if err != nil {
		return err
	}

	ended := e.clock.Since(e.started)
	e.mu.Lock()
	defer e.mu.Unlock()
	uid := loaded.Policy.UID
	e.watches[uid] = decide.Look(
		e.watches[uid], loaded.Authority, ag.Clock{Began: began, Ended: ended}, loaded.Policy.Timing.Renew,
	)

	return nil
}

// Sighted takes in a record that was not asked for: an event of the Lease. It may be late,
// which only makes what it shows count from later on.
func (e *Engine) Sighted(a ag.Authority) {
	if !a.Exists || a.AGUID == "" {
		return
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	now := e.clock.Since(e.started)

	old := e.watches[a.AGUID]
	if a.Epoch < old.Epoch {
		return // of a grant that is known to be over
	}

	e.watches[a.AGUID] = decide.Look(old, a, ag.Clock{Began: now, Ended: now}, 0)
}

func (e *Engine) watchOf(uid string) ag.Watch {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.watches[uid]
}

// storeWatch keeps what a pass has seen, which began with what was seen before. When an event
// has shown another renewal while the pass was under way, that one is the newer, and was
// first seen when the event came.
func (e *Engine) storeWatch(uid string, before ag.Watch, read ag.Authority, w ag.Watch) {
	e.mu.Lock()
	defer e.mu.Unlock()

	now := e.watches[uid]
	if event := now.Renewals != before.Renewals; event &&
		now.Epoch == read.Epoch &&
		now.Renewals != read.Renewals &&
		now.Renewals != "" {
		w.Renewals = now.Renewals
		w.Seen = now.Seen
		w.Reads = now.Reads
	}

	e.watches[uid] = w
}

// resetSeedingTimer resets the time since which a restarted seeding has made no progress.
func (e *Engine) resetSeedingTimer(uid, replica string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	w := e.watches[uid]
	w.Seedings = repair.Restarted(w, replica, e.clock.Since(e.started))
	e.watches[uid] = w
}

// Forget drops what this process has seen of a resource that is gone.
func (e *Engine) Forget(uid string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.watches, uid)
	delete(e.trust, uid)
	delete(e.relays, uid)
	e.rotator.forgetGroup(uid)
	e.failovers.closeFailover(uid)
}

// applyRebootstrapRequest answers the request that closes the setup's circuit breaker again.
func applyRebootstrapRequest(l *Loaded, now time.Time) bool {
	if l.Request == nil || l.Request.Kind != requestRebootstrap {
		return false
	}

	request := *l.Request
	l.Request = nil
	if l.Memory.HandledRequest == request.ID {
		return false
	}

	l.Memory.Setup = nil
	l.Memory.HandledRequest = request.ID
	l.Memory.LastResult = &ag.Result{
		ID:          request.ID,
		Kind:        request.Kind,
		Result:      decide.ResultDone,
		Message:     "attempts are counted from zero again",
		CompletedAt: now,
	}

	return true
}

const requestRebootstrap = "rebootstrap"

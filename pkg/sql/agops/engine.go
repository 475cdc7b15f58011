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

	// mu guards the maps below, whose keys are the UIDs of groups.
	mu      sync.Mutex
	watches map[string]ag.Watch
	trust   map[string]*trustState
	relays  map[string]*relayState
}

// Options configure an [Engine].
type Options struct {
	Observer Observer
	Store    Store
	Executor Executor
	Setup    *Setup
	// Rotator replaces endpoint certificates. If it is nil, they are never replaced, and the certificates of encrypted
	// databases are not copied.
	Rotator *Rotator
	// Nodes rereads a node whose state proves that a server has stopped. If it is nil, the snapshot is trusted.
	Nodes Nodes
	Clock clock.PassiveClock
	// Identity is the owner of the operations that this process starts:
	// "controller/<pod>" or "direct/<user>@<host>".
	Identity string
	// FailoverOnly reports that another controller may lead. A pass then neither repairs, sets up, rotates nor begins a
	// switchover. It may be nil.
	FailoverOnly func(context.Context) bool
	// Progress is called after every action that was tried. It may be nil.
	Progress func(Done)
	// Omit turns safety rules off. It is empty except in tests that prove that a rule is needed.
	Omit ag.Omit
}

// Done describes an action or step that was tried, and how it ended.
type Done struct {
	Key  ag.Key
	What string
	Err  *ag.Error
	Took time.Duration
}

// NewEngine returns an engine that has not seen any group yet.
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
	// Decision is the result of decide.Decide. It is empty until the group is created.
	Decision ag.Decision
	// Setup says what is still missing of the group, its replicas and its databases.
	Setup SetupReport
	// Rotation is the state of the endpoint certificates.
	Rotation rotation.Progress
	// Memory is the memory after the pass, as it was saved.
	Memory   ag.Memory
	Outcomes []ag.Outcome
	// Events are to be published in this order. What they say has already happened.
	Events []ag.Event
	// Conflict is true if another process changed the record or the status. The pass stopped at that point.
	Conflict bool
	// Doubt is a problem with writes that a later reading of the primary showed during the pass, or nil.
	Doubt *ag.Writes
	// Next is the longest time until the next pass is due.
	Next time.Duration
}

// Intervals between passes.
const (
	// idleInterval applies when all is well. These passes find the failures that cause no event.
	idleInterval = 2 * time.Second
	// followUpInterval applies after an action, whose effect is about to become visible.
	followUpInterval = time.Second
	// roleChangeInterval is the pause between passes while an operation makes progress. Clients cannot write meanwhile.
	roleChangeInterval = 200 * time.Millisecond
	// conflictInterval is short, because the other process has already written its change.
	conflictInterval = 200 * time.Millisecond
	// recordTimeout limits the last write of a pass, whose own context may have ended.
	recordTimeout = 5 * time.Second
)

// Step runs one pass. It fails only when the API server cannot be read or written,
// or the resource contradicts itself; everything else is in the report.
func (e *Engine) Step(ctx context.Context, key ag.Key) (Report, error) {
	began := e.clock.Now()

	report, err := e.runPass(ctx, key)
	if err != nil || e.failoverOnly(ctx) {
		return report, err
	}

	e.relayCertificates(&report, began)
	err = e.rotateCertificates(ctx, &report, began)

	return report, err
}

// runPass does all of a pass except the work on certificates. It loads the stored state, observes the replicas, and
// then either continues the creation of the group or decides and acts.
func (e *Engine) runPass(ctx context.Context, key ag.Key) (Report, error) {
	began := e.clock.Since(e.started)

	loaded, err := e.store.Load(ctx, key)
	if err != nil {
		return Report{Key: key, Next: idleInterval}, err
	}

	loaded.Policy = e.setup.omitDatabasesWithObjects(ctx, key, loaded.Policy)
	report := Report{
		Key:       key,
		Policy:    loaded.Policy,
		Authority: loaded.Authority,
		NoProof:   loaded.NoProof,
		Memory:    loaded.Memory,
		Next:      idleInterval,
	}

	snapshot, inputChanged, err := e.takeSnapshot(ctx, key, loaded, began)
	if err != nil {
		return report, err
	}

	e.refreshNodes(ctx, loaded.Authority, &snapshot)
	report.Snapshot = snapshot
	observed := ag.Clock{Began: began, Ended: e.clock.Since(e.started)}
	report.Now = e.clock.Now().UTC().Truncate(time.Second)

	recordChanged, err := e.isPassOutdated(ctx, key, loaded.Authority, snapshot)
	if inputChanged || recordChanged || err != nil {
		report.Conflict = inputChanged || recordChanged
		report.Next = conflictInterval

		return report, err
	}

	if applyRebootstrapRequest(&loaded, report.Now) {
		if err := e.saveMemory(ctx, &report, loaded.Memory); err != nil {
			err = absorbConflict(&report, err)
			return report, err
		}
	}

	foundMore, err := e.rememberReplicas(ctx, &report)
	if foundMore || err != nil {
		report.Conflict = foundMore
		report.Next = conflictInterval
		err = absorbConflict(&report, err)

		return report, err
	}

	loaded.Memory = report.Memory
	if !report.Memory.Initialized {
		err = e.stepSetup(ctx, &report, loaded.Request)
		return report, err
	}

	report.Decision = e.makeDecision(ctx, &report, loaded, observed)
	err = e.applyDecision(ctx, &report, began)

	return report, err
}

// makeDecision calls decide.Decide for the report's snapshot, and keeps the updated watch for the next pass.
// observed is the time span in which the snapshot was taken.
func (e *Engine) makeDecision(ctx context.Context, report *Report, loaded Loaded, observed ag.Clock) ag.Decision {
	uid := loaded.Policy.UID

	// The FAILOVER of an earlier pass may have returned since.
	if late := e.failovers.collectLateOutcome(uid, loaded.Authority, report.Snapshot); late != nil {
		loaded.Memory = decide.RecordOutcomes(loaded.Memory, late, report.Now)
	}

	loaded.Memory.Certificates = e.trackCertificates(report)

	input := decide.Input{
		Now:          report.Now,
		Clock:        observed,
		Observer:     e.identity,
		Authority:    loaded.Authority,
		Snapshot:     report.Snapshot,
		Policy:       loaded.Policy,
		Memory:       loaded.Memory,
		Watch:        e.watchOf(uid),
		Request:      loaded.Request,
		Omit:         e.omit,
		FailoverOnly: e.failoverOnly(ctx),
	}
	decision := decide.Decide(input)
	e.storeWatch(uid, input.Watch, loaded.Authority, decision.Watch)

	return decision
}

// applyDecision persists the report's decision, executes its actions, records their outcomes, and schedules the next
// pass. If there is time left, it also runs a step of the setup.
func (e *Engine) applyDecision(ctx context.Context, report *Report, passBegan time.Duration) error {
	if err := e.saveMemory(ctx, report, report.Decision.Memory); err != nil {
		return absorbConflict(report, err)
	}

	e.copyObjectsBeforeSwitchover(ctx, report)
	e.executeActions(ctx, report, report.Decision.Actions)

	withOutcomes := decide.RecordOutcomes(report.Memory, report.Outcomes, report.Now)
	if err := e.saveMemoryDespiteCancel(ctx, report, withOutcomes); err != nil {
		return absorbConflict(report, err)
	}

	e.scheduleNextPass(report, passBegan)

	if report.Conflict {
		report.Next = conflictInterval
		return nil
	}

	report.Events = append(report.Events, report.Decision.Events...)

	if hasTimeForSetup(*report) {
		return e.stepSetup(ctx, report, nil)
	}

	return nil
}

// scheduleNextPass sets report.Next. Each case overrides the ones above it.
func (e *Engine) scheduleNextPass(report *Report, passBegan time.Duration) {
	if wait := report.Decision.Wait; wait != nil {
		untilWaitEnds := max(wait.Until.Sub(report.Now), followUpInterval)
		report.Next = min(report.Next, untilWaitEnds)
	}

	if len(report.Outcomes) > 0 {
		report.Next = followUpInterval
	}

	if isRoleChangeProgressing(*report) {
		report.Next = pauseDuringRoleChange(report.Decision.Wait, e.clock.Since(e.started)-passBegan)
	}
}

// isPassOutdated reports whether the record has changed since this pass read it. It reads the Lease again only if an
// instance manager has seen a later record. If the Lease is unchanged even then, the pass is current, and the Lease
// was restored to an older state (R4).
func (e *Engine) isPassOutdated(
	ctx context.Context,
	key ag.Key,
	read ag.Authority,
	snapshot ag.Snapshot,
) (bool, error) {
	if read.ChangeCount <= 0 || snapshot.HighestChangeCount() <= read.ChangeCount {
		return false, nil
	}

	current, err := e.store.Load(ctx, key)
	if err != nil {
		return false, err
	}

	return current.Authority.ChangeCount != read.ChangeCount, nil
}

// isRoleChangeProgressing reports whether a switchover or failover is in progress and not blocked.
func isRoleChangeProgressing(report Report) bool {
	operation := report.Authority.Operation
	return operation != nil && operation.Phase != ag.PhaseCreating && len(report.Decision.Blocks) == 0
}

// pauseDuringRoleChange returns the pause before the next pass of a switchover or failover. That is normally
// roleChangeInterval. If the decision's wait would end before another pass of the same duration is over, the next pass
// starts exactly at the end of the wait instead.
func pauseDuringRoleChange(wait *ag.Wait, passDuration time.Duration) time.Duration {
	if wait == nil || wait.ExactDelay <= 0 {
		return roleChangeInterval
	}

	remaining := wait.ExactDelay - passDuration
	if remaining > 0 && remaining < roleChangeInterval+passDuration {
		return remaining
	}

	return roleChangeInterval
}

// hasTimeForSetup reports whether the pass can afford a step of the setup, which may take seconds. It cannot if an
// action has failed or has cut connections, or if the primary is suspected to be down.
func hasTimeForSetup(report Report) bool {
	for _, outcome := range report.Outcomes {
		if outcome.Err != nil || outcome.Action.Disruptive() {
			return false
		}
	}

	return report.Memory.PrimaryFailure == nil
}

// stepSetup plans and runs one step toward a complete group with all its replicas and databases. While the group does
// not exist, it also refuses the user's request, if there is one.
func (e *Engine) stepSetup(ctx context.Context, report *Report, request *ag.Request) error {
	if e.setup == nil || e.failoverOnly(ctx) {
		return nil
	}

	e.setup.resolveDatabaseNames(ctx, report)
	stalled := repair.FindStalledSeedings(e.watchOf(report.Policy.UID), e.clock.Since(e.started))

	plan := e.setup.Plan(report.Policy, report.Memory, report.Snapshot, report.Authority, stalled, report.Now)
	report.Setup = plan.Report

	if !report.Memory.Initialized {
		refusals := decide.RefuseRequestBeforeCreation(&plan.Memory, request, plan.Report.Blocks, report.Now)
		report.Events = append(report.Events, refusals...)
	}

	// The attempt is saved before it is made, so that it counts even after a crash.
	if err := e.saveMemory(ctx, report, plan.Memory); err != nil {
		return absorbConflict(report, err)
	}

	if plan.Step == nil {
		e.renewTrust(ctx, report)
		return nil
	}

	return e.runSetupStep(ctx, report, *plan.Step)
}

// runSetupStep runs a step and saves how it ended. A failure of the step goes into the report, and is not returned.
func (e *Engine) runSetupStep(ctx context.Context, report *Report, step SetupStep) error {
	if step.kind == stepRecreateEndpoint {
		e.forgetTrust(report.Policy.UID)
	}

	started := e.clock.Now()
	result, stepErr := e.setup.Run(ctx, e.store, report, step)
	report.Setup.Err = mssql.AsError(stepErr)
	e.reportProgress(Done{Key: report.Key, What: step.String(), Err: report.Setup.Err, Took: e.clock.Since(started)})

	report.Next = followUpInterval
	if errors.Is(stepErr, ErrChanged) {
		report.Conflict = true
		report.Next = conflictInterval
	}

	if stepErr == nil {
		if step.kind == stepSeed {
			e.resetSeedingTimer(report.Policy.UID, step.replica)
		}

		report.Events = append(report.Events, result.Events...)
		if result.Authority != nil {
			report.Authority = *result.Authority
		}
	}

	memory := e.setup.Record(report.Memory, step, result, stepErr, report.Now)
	memory = withReplicas(memory, report.Policy)

	return absorbConflict(report, e.saveMemoryDespiteCancel(ctx, report, memory))
}

// executeActions carries out the actions in order, and stops at the first error. The exception is an [ag.Promise] that
// only some replicas gave: the pass continues, so that the following swap records those promises.
func (e *Engine) executeActions(ctx context.Context, report *Report, actions []ag.Action) {
	pass := Pass{
		Key:       report.Key,
		Policy:    report.Policy,
		Snapshot:  report.Snapshot,
		Authority: report.Authority,
		failovers: &e.failovers,
	}

	var askedToPromise, promised []string
	for _, action := range actions {
		started := e.clock.Now()

		var failure *ag.Error
		if swap, ok := action.(ag.Swap); ok {
			swap = swap.WithConfirmedPromises(askedToPromise, promised)
			action = swap
			failure = e.executeSwap(ctx, report, &pass, swap, started)
		} else {
			failure = e.executor.Execute(ctx, pass, action)
		}

		outcome := ag.Outcome{Action: action, Err: failure, StartedAt: started, Took: e.clock.Since(started)}
		report.Outcomes = append(report.Outcomes, outcome)
		e.reportProgress(Done{Key: report.Key, What: action.String(), Err: failure, Took: outcome.Took})

		if promise, ok := action.(ag.Promise); ok {
			askedToPromise = promise.Replicas
			promised = promise.ConfirmedReplicas(failure)

			if len(promised) > 0 {
				continue
			}
		}

		if failure != nil {
			report.Conflict = failure.Kind == ag.ErrConflict
			return
		}
	}
}

// executeSwap replaces the record in the Lease. On success, the report and the later actions of the pass get the new
// record.
func (e *Engine) executeSwap(
	ctx context.Context,
	report *Report,
	pass *Pass,
	swap ag.Swap,
	started time.Time,
) *ag.Error {
	if !e.omit.Has(ag.RuleSwapChecksTiming) {
		swap.Timing = report.Policy.Timing
	}

	record, err := swapRecord(ctx, e.store, report, pass.Authority, swap)
	if err != nil {
		return asSwapError(err)
	}

	pass.Authority = record
	pass.Swapped = started
	report.Authority = record

	return nil
}

func (e *Engine) reportProgress(done Done) {
	if e.progress != nil {
		e.progress(done)
	}
}

// asSwapError classifies an error of the [Store] as a conflict or as a failure of the API server.
func asSwapError(err error) *ag.Error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrChanged):
		return &ag.Error{Kind: ag.ErrConflict, Message: err.Error()}
	}

	return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
}

// swapRecord replaces the record with one whose count of swaps is above every count seen so far (R4). If a release
// that did not count swaps wrote the record, the count thus continues where it had stopped.
func swapRecord(
	ctx context.Context,
	store Store,
	report *Report,
	before ag.Authority,
	swap ag.Swap,
) (ag.Authority, error) {
	swap.Next.ChangeCount = max(
		swap.Next.ChangeCount, report.Snapshot.HighestChangeCount(), report.Memory.HighestChangeCount,
	)

	return store.Swap(ctx, report.Key, before, swap)
}

// saveMemory writes the memory, with the highest known count of swaps, unless it is unchanged. On success,
// report.Memory is what is stored.
func (e *Engine) saveMemory(ctx context.Context, report *Report, after ag.Memory) error {
	after.HighestChangeCount = max(
		after.HighestChangeCount, report.Memory.HighestChangeCount, report.Authority.ChangeCount,
	)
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

// saveMemoryDespiteCancel saves the memory even if ctx has ended, because the next pass must know what was done.
func (e *Engine) saveMemoryDespiteCancel(ctx context.Context, report *Report, after ag.Memory) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()

	return e.saveMemory(ctx, report, after)
}

// absorbConflict turns [ErrChanged] into a conflict in the report, and returns nil for it: losing a race with another
// process is no failure. It returns any other error unchanged.
func absorbConflict(report *Report, err error) error {
	if !errors.Is(err, ErrChanged) {
		return err
	}

	report.Conflict = true
	report.Next = conflictInterval

	return nil
}

// normalizeMemory replaces empty lists with nil, so that reflect.DeepEqual does not tell them apart.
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

// ReadRecord reads the record of one group and notes its renewals, without acting. A controller that is not the leader
// calls it, so that the time for which it has watched the Lease counts in its first pass as the leader.
func (e *Engine) ReadRecord(ctx context.Context, key ag.Key) error {
	began := e.clock.Since(e.started)

	loaded, err := e.store.Load(ctx, key)
	if err != nil {
		return err
	}

	readTime := ag.Clock{Began: began, Ended: e.clock.Since(e.started)}
	uid := loaded.Policy.UID

	e.mu.Lock()
	defer e.mu.Unlock()

	e.watches[uid] = decide.UpdateWatch(e.watches[uid], loaded.Authority, readTime, loaded.Policy.Timing.RenewInterval)

	return nil
}

// NoteLeaseEvent notes a record that arrived as a watch event of the Lease. A late event is harmless: the waits that
// depend on it only start later.
func (e *Engine) NoteLeaseEvent(record ag.Authority) {
	if !record.Exists || record.AGUID == "" {
		return
	}

	e.mu.Lock()
	defer e.mu.Unlock()

	now := e.clock.Since(e.started)

	watch := e.watches[record.AGUID]
	if record.Epoch < watch.Epoch {
		return // The event is about a grant that is known to be over.
	}

	e.watches[record.AGUID] = decide.UpdateWatch(watch, record, ag.Clock{Began: now, Ended: now}, 0)
}

// watchOf returns what this process has seen of a group over time, such as the last renewal of its Lease.
func (e *Engine) watchOf(uid string) ag.Watch {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.watches[uid]
}

// storeWatch stores the watch that a pass has updated. before is the watch that the pass started from, and read is
// the record that it read. If an event showed another renewal of the Lease during the pass, that renewal is the newer
// one, so it is kept with the time at which the event arrived.
func (e *Engine) storeWatch(uid string, before ag.Watch, read ag.Authority, updated ag.Watch) {
	e.mu.Lock()
	defer e.mu.Unlock()

	current := e.watches[uid]
	changedByEvent := current.RenewalStamp != before.RenewalStamp
	showsOtherRenewal := current.Epoch == read.Epoch &&
		current.RenewalStamp != read.RenewalStamp &&
		current.RenewalStamp != ""

	if changedByEvent && showsOtherRenewal {
		updated.RenewalStamp = current.RenewalStamp
		updated.RenewalSeenAt = current.RenewalSeenAt
		updated.Reads = current.Reads
	}

	e.watches[uid] = updated
}

// resetSeedingTimer gives a restarted seeding the full time before it counts as stalled again.
func (e *Engine) resetSeedingTimer(uid, replica string) {
	e.mu.Lock()
	defer e.mu.Unlock()

	watch := e.watches[uid]
	watch.Seedings = repair.WithRestartedSeeding(watch, replica, e.clock.Since(e.started))
	e.watches[uid] = watch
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

// applyRebootstrapRequest handles the request "rebootstrap", which resets the setup's count of failed attempts. It
// removes such a request from loaded, and reports whether it has changed loaded.Memory.
func applyRebootstrapRequest(loaded *Loaded, now time.Time) bool {
	if loaded.Request == nil || loaded.Request.Kind != requestRebootstrap {
		return false
	}

	request := *loaded.Request
	loaded.Request = nil

	if loaded.Memory.HandledRequest == request.ID {
		return false
	}

	loaded.Memory.Setup = nil
	loaded.Memory.HandledRequest = request.ID
	loaded.Memory.LastResult = &ag.Result{
		ID:          request.ID,
		Kind:        request.Kind,
		Result:      decide.ResultDone,
		Message:     "attempts are counted from zero again",
		CompletedAt: now,
	}

	return true
}

const requestRebootstrap = "rebootstrap"

package agops

import (
	"context"
	"errors"
	"fmt"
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
	observer     Observer
	store        Store
	executor     Executor
	setup        *Setup
	rotator      *Rotator
	promotions   *PromotionWatcher
	nodes        Nodes
	clock        clock.PassiveClock
	identity     string
	onProgress   func(Done)
	omittedRules ag.Omit
	started      time.Time
	// failoverOnly is never nil.
	failoverOnly func(context.Context) bool

	failovers    openFailovers
	heldMemories heldMemories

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
	// Promotions starts a pass as soon as a promoted server is ready. If it is nil, passes poll for that.
	Promotions *PromotionWatcher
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
		promotions:   options.Promotions,
		nodes:        options.Nodes,
		clock:        options.Clock,
		identity:     options.Identity,
		onProgress:   options.Progress,
		omittedRules: options.Omit,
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
	// SnapshotSpan is when the snapshot was taken, on the clock of Decision.Watch.
	SnapshotSpan ag.Clock
	// Decision is the result of decide.Decide. It is empty until the group is created.
	Decision ag.Decision
	// Setup says what is still missing of the group, its replicas and its databases.
	Setup SetupReport
	// Rotation is the state of the endpoint certificates.
	Rotation rotation.Progress
	// Memory is the memory after the pass. During a role change, some of its notes may not be saved yet.
	Memory   ag.Memory
	Outcomes []ag.Outcome
	// Events are to be published in this order. What they say has already happened.
	Events []ag.Event
	// Conflict is true if another process changed the record or the status. The pass stopped at that point.
	Conflict bool
	// LaterWriteProblem is a problem with writes that a later reading of the primary showed during the pass, or nil.
	LaterWriteProblem *ag.Writes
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
	// finalSaveTimeout limits the last write of a pass, whose own context may have ended.
	finalSaveTimeout = 5 * time.Second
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

	loaded.Memory = e.heldMemories.restore(loaded.Policy.UID, loaded.Memory)

	// A database with its own SQLServerDatabase object is managed by that object, not by the group's spec.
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

	// A cached node must not serve as proof that a primary has stopped, so such nodes are read again (R8).
	e.refreshNodes(ctx, loaded.Authority, &snapshot)
	report.Snapshot = snapshot
	snapshotSpan := ag.Clock{Began: began, Ended: e.clock.Since(e.started)}
	report.Now = e.clock.Now().UTC().Truncate(time.Second)

	// If another process has changed the Lease or the resource meanwhile, the pass ends and is soon repeated.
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

	// The pass also ends if the group has replicas that it has not observed.
	foundNewReplicas, err := e.rememberReplicas(ctx, &report)
	if foundNewReplicas || err != nil {
		report.Conflict = foundNewReplicas
		report.Next = conflictInterval
		err = absorbConflict(&report, err)

		return report, err
	}

	loaded.Memory = report.Memory
	if !report.Memory.Initialized {
		err = e.stepSetup(ctx, &report, loaded.Request)
		return report, err
	}

	report.SnapshotSpan = snapshotSpan
	report.Decision = e.makeDecision(ctx, &report, loaded)
	err = e.applyDecision(ctx, &report, began)

	return report, err
}

// makeDecision decides what this pass does, by calling decide.Decide. It also stores the watch (what this process has
// seen of the group over time) for the next pass.
func (e *Engine) makeDecision(ctx context.Context, report *Report, loaded Loaded) ag.Decision {
	uid := loaded.Policy.UID

	// The FAILOVER of an earlier pass may have returned since.
	if lateOutcomes := e.failovers.collectLateOutcome(uid, loaded.Authority, report.Snapshot); lateOutcomes != nil {
		loaded.Memory = decide.RecordOutcomes(loaded.Memory, lateOutcomes, report.Now)
	}

	loaded.Memory.Certificates = e.trackCertificates(report)

	input := decide.Input{
		Now:          report.Now,
		Clock:        report.SnapshotSpan,
		Observer:     e.identity,
		Authority:    loaded.Authority,
		Snapshot:     report.Snapshot,
		Policy:       loaded.Policy,
		Memory:       loaded.Memory,
		Watch:        e.watchOf(uid),
		Request:      loaded.Request,
		Omit:         e.omittedRules,
		FailoverOnly: e.failoverOnly(ctx),
	}
	decision := decide.Decide(input)
	e.storeWatch(uid, input.Watch, loaded.Authority, decision.Watch)

	return decision
}

// applyDecision persists the report's decision, executes its actions, records their outcomes, and schedules the next
// pass. It also runs a step of the setup, unless an action has failed or has cut connections, or the primary is
// suspected to be down.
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

// scheduleNextPass sets report.Next, the pause before the next pass. The pause is shortened when a wait is about to
// end, after an action, and during a switchover or failover. The last of these that applies wins. None applies while
// the promotion is being watched.
func (e *Engine) scheduleNextPass(report *Report, passBegan time.Duration) {
	if e.promotions.follow(*report) {
		return
	}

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

// isPassOutdated reports whether the Lease has changed since this pass loaded it.
//
// The Lease is read again only if an instance manager has seen a higher change count than the loaded one. If it still
// has the loaded count, it was restored to an older state (R4), and the pass is not outdated.
func (e *Engine) isPassOutdated(
	ctx context.Context,
	key ag.Key,
	loadedRecord ag.Authority,
	snapshot ag.Snapshot,
) (bool, error) {
	if loadedRecord.ChangeCount <= 0 || snapshot.HighestChangeCount() <= loadedRecord.ChangeCount {
		return false, nil
	}

	current, err := e.store.Load(ctx, key)
	if err != nil {
		return false, err
	}

	return current.Authority.ChangeCount != loadedRecord.ChangeCount, nil
}

// isRoleChangeProgressing reports whether a switchover or failover is in progress and not blocked.
func isRoleChangeProgressing(report Report) bool {
	operation := report.Authority.Operation
	return operation != nil && operation.Phase != ag.PhaseCreating && len(report.Decision.Blocks) == 0
}

// pauseDuringRoleChange returns the pause before the next pass of a switchover or failover, normally
// roleChangeInterval.
//
// If the decision waits for a timer that would expire during that pause or the next pass, the pause lasts exactly until
// the timer expires. No time is then lost while clients cannot write.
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
	stalledReplicas := repair.FindStalledSeedings(e.watchOf(report.Policy.UID), e.clock.Since(e.started))

	plan := e.setup.Plan(report.Policy, report.Memory, report.Snapshot, report.Authority, stalledReplicas, report.Now)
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
		// With no step to run, the pass checks that the servers still trust each other's endpoint certificates.
		e.renewTrust(ctx, report)
		return nil
	}

	return e.runSetupStep(ctx, report, *plan.Step)
}

// runSetupStep runs a step and saves how it ended. A failure of the step goes into the report, and is not returned.
func (e *Engine) runSetupStep(ctx context.Context, report *Report, step SetupStep) error {
	if step.kind == stepRecreateEndpoint {
		// A later pass then exchanges the endpoint certificates again, even if this step fails halfway.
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
		if step.kind == stepRestartSeeding {
			e.resetSeedingTimer(report.Policy.UID, step.replica)
		}

		report.Events = append(report.Events, result.Events...)
		if result.Authority != nil {
			report.Authority = *result.Authority
		}
	}

	memory := e.setup.Record(report.Memory, step, result, stepErr, report.Now)
	memory = withInitialReplicaList(memory, report.Policy)

	return absorbConflict(report, e.saveMemoryDespiteCancel(ctx, report, memory))
}

// executeActions carries out the actions in order, and adds their outcomes to the report. It stops at the first error.
//
// There is one exception. If only some of the replicas that were asked for a promise give it, the pass continues. The
// next write to the Lease (an [ag.Swap]) then records only the promises that were given.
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
// record. started is when the swap began, and the time limit of a promotion counts from then.
func (e *Engine) executeSwap(
	ctx context.Context,
	report *Report,
	pass *Pass,
	swap ag.Swap,
	started time.Time,
) *ag.Error {
	// The store refuses the swap if the spec's timing is no longer the one with which this pass has decided.
	if !e.omittedRules.Has(ag.RuleSwapChecksTiming) {
		swap.Timing = report.Policy.Timing
	}

	record, err := swapRecord(ctx, e.store, report, pass.Authority, swap)
	if err != nil {
		return asSwapError(err)
	}

	pass.Authority = record
	pass.LeaseWrittenAt = started
	report.Authority = record

	return nil
}

func (e *Engine) reportProgress(done Done) {
	if e.onProgress != nil {
		e.onProgress(done)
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

// swapRecord writes swap.Next to the Lease, provided that the Lease still holds expectedRecord.
//
// The change count must never go back (R4), but an older release may have written the Lease without it. So the count is
// first raised to the highest value that an instance manager or the memory knows.
func swapRecord(
	ctx context.Context,
	store Store,
	report *Report,
	expectedRecord ag.Authority,
	swap ag.Swap,
) (ag.Authority, error) {
	swap.Next.ChangeCount = max(
		swap.Next.ChangeCount, report.Snapshot.HighestChangeCount(), report.Memory.HighestChangeCount,
	)

	return store.Swap(ctx, report.Key, expectedRecord, swap)
}

// saveMemory stores newMemory in the resource's status, and sets report.Memory to it. It skips the write if nothing has
// changed, or if the change can wait for a later step of a failover. The memory always keeps the highest change count
// of the Lease seen so far.
func (e *Engine) saveMemory(ctx context.Context, report *Report, newMemory ag.Memory) error {
	newMemory.HighestChangeCount = max(
		newMemory.HighestChangeCount, report.Memory.HighestChangeCount, report.Authority.ChangeCount,
	)

	stored, isHeld := e.heldMemories.holdOrRelease(report, newMemory, e.clock.Now())
	if isHeld || isSameMemory(stored, newMemory) {
		report.Memory = newMemory
		return nil
	}

	if err := e.store.Save(ctx, report.Key, stored, newMemory); err != nil {
		return fmt.Errorf("save the memory of %s/%s: %w", report.Key.Namespace, report.Key.Name, err)
	}

	report.Memory = newMemory

	return nil
}

// saveMemoryDespiteCancel saves the memory even if ctx has ended, because the next pass must know what was done.
func (e *Engine) saveMemoryDespiteCancel(ctx context.Context, report *Report, newMemory ag.Memory) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finalSaveTimeout)
	defer cancel()

	return e.saveMemory(ctx, report, newMemory)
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

// ReadRecord reads a group's Lease and notes when it was last renewed, without acting. A controller that is not the
// leader calls it regularly. If it becomes the leader, the time for which it has already watched the Lease counts
// toward the failover wait.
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

// NoteLeaseEvent notes a renewal of the Lease that arrived as a Kubernetes watch event, between passes. A late event is
// harmless: it only makes the failover wait start later.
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

	const noRenewInterval = 0 // The event then does not count as a reading of the Lease.
	e.watches[record.AGUID] = decide.UpdateWatch(watch, record, ag.Clock{Began: now, Ended: now}, noRenewInterval)
}

// watchOf returns what this process has seen of a group over time, such as the last renewal of its Lease.
func (e *Engine) watchOf(uid string) ag.Watch {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.watches[uid]
}

// storeWatch stores newWatch, which a pass has computed, as what this process has seen of the group.
//
// A Kubernetes event may have reported a renewal of the Lease while the pass ran. That renewal is newer than the one in
// loadedRecord, so it must not be overwritten.
func (e *Engine) storeWatch(uid string, watchAtStart ag.Watch, loadedRecord ag.Authority, newWatch ag.Watch) {
	e.mu.Lock()
	defer e.mu.Unlock()

	current := e.watches[uid]
	changedByEvent := current.RenewalStamp != watchAtStart.RenewalStamp
	showsOtherRenewal := current.Epoch == loadedRecord.Epoch &&
		current.RenewalStamp != loadedRecord.RenewalStamp &&
		current.RenewalStamp != ""

	if changedByEvent && showsOtherRenewal {
		newWatch.RenewalStamp = current.RenewalStamp
		newWatch.RenewalSeenAt = current.RenewalSeenAt
		newWatch.Reads = current.Reads
	}

	e.watches[uid] = newWatch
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
	e.promotions.forgetGroup(uid)
	e.heldMemories.forgetGroup(uid)
}

// applyRebootstrapRequest handles the request "rebootstrap", which lets the setup try again by resetting its count of
// failed attempts. It removes the request from loaded, so that the rest of the pass does not see it. It returns true if
// it has changed loaded.Memory, which the caller must then save.
func applyRebootstrapRequest(loaded *Loaded, now time.Time) bool {
	if loaded.Request == nil || loaded.Request.Kind != requestRebootstrap {
		return false
	}

	request := *loaded.Request
	loaded.Request = nil

	if loaded.Memory.HandledRequest == request.ID {
		return false // An earlier pass has handled it.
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

package agops

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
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
	Memory ag.Memory
	// IsMemoryUnsaved is true if the API server has refused to save Memory, or has not answered yet.
	IsMemoryUnsaved bool
	Outcomes        []ag.Outcome
	// Events are to be published in this order. What they say has already happened.
	Events []ag.Event
	// Conflict is true if another process changed the record or the status. The pass stopped at that point.
	Conflict bool
	// LaterWriteProblem is a problem with writes that a later reading of the primary showed during the pass, or nil.
	LaterWriteProblem *ag.Writes
	// Next is the longest time until the next pass is due.
	Next time.Duration
}

// Step runs one pass. It fails only when the API server cannot be read,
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

	loaded.Memory = restartOutdatedGracePeriod(loaded.Memory, loaded.Authority, report.Now)
	hasNewGracePeriod := !loaded.Memory.BlockedSince.Equal(report.Memory.BlockedSince)

	if applyRebootstrapRequest(&loaded, report.Now) || hasNewGracePeriod {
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
	loaded.Policy.Initialized = loaded.Memory.Initialized // The status may not say so yet.

	input := decide.Input{
		Now:          report.Now,
		Clock:        report.SnapshotSpan,
		Observer:     e.identity,
		Authority:    loaded.Authority,
		Snapshot:     report.Snapshot,
		Policy:       loaded.Policy,
		Memory:       loaded.Memory,
		StaleStatus:  e.heldMemories.staleStatus(uid),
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

	finishFinalCopy := e.startFinalCopy(ctx, report)
	e.executeActions(ctx, report, report.Decision.Actions)
	finishFinalCopy()

	withOutcomes := decide.RecordOutcomes(report.Memory, report.Outcomes, report.Now)
	if err := e.saveMemory(ctx, report, withOutcomes); err != nil {
		return absorbConflict(report, err)
	}

	e.scheduleNextPass(report, passBegan)

	if report.Conflict {
		report.Next = conflictInterval
		return nil
	}

	if !slices.ContainsFunc(report.Outcomes, isFailedSwap) {
		report.Events = append(report.Events, report.Decision.Events...)
	}

	if hasTimeForSetup(*report) {
		return e.stepSetup(ctx, report, nil)
	}

	return nil
}

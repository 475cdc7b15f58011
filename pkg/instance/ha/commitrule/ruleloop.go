//go:build linux

package commitrule

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// urgentInterval is the pause between two rounds of RuleLoop while commits or a stop are waiting for it.
const urgentInterval = 250 * time.Millisecond

// ruleLoop is the state of RuleLoop. The loop maintains the commit rule while this run holds the Lease and its server
// is PRIMARY (safety rules R14 to R19), so that the primary does not depend on the controller.
type ruleLoop struct {
	reconciler *Reconciler
	session    *local.Session
	// databases reads in the background, because the query can take longer than a round.
	databases *local.DatabaseReader
	// ruleMemory is what the planning of the commit rule remembers from one round to the next.
	ruleMemory lease.CommitRuleMemory
	// alterResult receives the result of the ALTER in progress, and is nil if there is none. There is no timeout: the
	// statement waits for a quorum, and a canceled one could take effect after the next one (R18).
	alterResult chan error
	// alterFailures counts consecutive failures of ALTER. After one, no step is planned before retryAt, because each
	// step writes the Lease first.
	alterFailures int
	retryAt       time.Duration
}

// maxRetryDelay caps the exponential backoff after a failed ALTER.
const maxRetryDelay = 16 * time.Second

// maxRetryDoublings limits how often that backoff doubles, so that the shift cannot overflow.
const maxRetryDoublings = 5

// RuleLoop maintains the commit rule while this run is the primary, until ctx ends.
func (r *Reconciler) RuleLoop(ctx context.Context) {
	loop := &ruleLoop{reconciler: r, session: r.NewSession(), databases: r.NewDatabaseReader()}
	defer loop.session.Close()
	defer loop.databases.Close()

	for loop.waitForNextRound(ctx) {
		if !r.mayMaintainRule() {
			loop.forgetPrimaryState()
			continue
		}

		err := loop.runRound(ctx)
		r.LogOnce("commit rule", err)

		if err != nil {
			loop.session.Close()
		}
	}
}

// forgetPrimaryState closes the sessions and discards what only a primary needs, so that a later promotion starts
// without it.
func (l *ruleLoop) forgetPrimaryState() {
	l.ruleMemory = lease.CommitRuleMemory{}
	l.alterFailures = 0
	l.session.Close()
	l.databases.CloseIfIdle()
	l.reconciler.asideRequests.removeAll()
	l.reconciler.View.Update(func(v *local.View) { v.CommitPending, v.StaysAtZero = false, false })
}

// waitForNextRound blocks until the next round is due, a slow reading of the databases has ended, or a secondary asks
// to step aside. It returns false if ctx ends first.
func (l *ruleLoop) waitForNextRound(ctx context.Context) bool {
	timer := time.NewTimer(l.timeUntilNextRound())
	defer timer.Stop()

	select {
	case <-timer.C:
		return true
	case <-l.databases.Ended():
		return true
	case <-l.reconciler.asideRequests.newRequest:
		return true
	case <-ctx.Done():
		return false
	}
}

// timeUntilNextRound returns how long the loop that maintains the commit rule pauses. The pause is short while
// something waits for the loop: a promotion, a secondary that wants to step aside, or blocked commits.
func (l *ruleLoop) timeUntilNextRound() time.Duration {
	r := l.reconciler
	facts := r.View.Snapshot()

	// Commits on a new primary are blocked until the commit rule is met or lowered.
	newPrimaryIsBlocked := facts.PrimaryKnown && !l.ruleMemory.WasMetSincePromotion &&
		r.Clock.Now().Mono-facts.PrimaryAt < local.NewPrimaryPeriod
	_, _, asideIsPending := r.asideRequests.listCurrent(r.Clock.Now().Mono)
	awaitsSlowServer := l.isWaitingForSlowServer(facts)

	switch {
	case r.authority.IsBeingPromoted(), asideIsPending, awaitsSlowServer:
		return urgentInterval
	case newPrimaryIsBlocked && r.mayMaintainRule():
		return urgentInterval
	case l.ruleMemory.WasMetSincePromotion: // Enough secondaries are synchronized for the commit rule.
		// Wake together with the other loops, which saves CPU. Before the rule is met, that could delay a new
		// primary: each round might run just before the Lease is read.
		return r.UntilNextRound(r.Timing().RenewInterval)
	}

	return r.Timing().RenewInterval
}

// isWaitingForSlowServer reports whether this primary is slow, and a query of its databases or an ALTER of the commit
// rule is still running. The loop then pauses only briefly, so that it does not add to the delay.
func (l *ruleLoop) isWaitingForSlowServer(facts local.Facts) bool {
	isSlow := facts.Local.SlowQueryTime > 0
	if !isSlow || !l.reconciler.mayMaintainRule() {
		return false
	}

	return l.databases.Busy() || l.alterResult != nil
}

// mayMaintainRule reports whether this run holds the Lease and its server is PRIMARY or being promoted.
func (r *Reconciler) mayMaintainRule() bool {
	facts := r.View.Snapshot()
	if !facts.Serving() || !r.authority.HoldsLease() {
		return false
	}

	isPrimary := facts.LocalKnown && facts.Local.Role == ag.RolePrimary

	return isPrimary || r.authority.IsBeingPromoted()
}

// runRound runs one round of the loop that maintains the commit rule. It reads the primary's state, updates the list of
// secondaries that step aside, and then plans and applies the changes of the rule.
func (l *ruleLoop) runRound(ctx context.Context) error {
	r := l.reconciler
	aside, leaving, _ := r.asideRequests.listCurrent(r.Clock.Now().Mono)

	// A reading is discarded if an ALTER's result is collected after it. On a slow server that wastes much time, so
	// collect the result first.
	if r.View.Snapshot().Local.SlowQueryTime > 0 && !l.databases.Busy() {
		if _, err := l.collectAlterResult(); err != nil {
			return err
		}
	}

	reading, usable, err := l.readPrimary(ctx)
	if !usable {
		return err
	}

	// Delete the requests to step aside that are no longer needed.
	r.requireReturnedSecondaries(reading.Synchronized)
	r.asideRequests.removeDeparted(reading.Configured)

	// Commits must wait for a returned secondary from this round on, because another secondary may be asking to stop.
	stillAside, _, _ := r.asideRequests.listCurrent(r.Clock.Now().Mono)
	hasReturned := func(replica string) bool { return !slices.Contains(stillAside, replica) }
	aside = slices.DeleteFunc(aside, hasReturned)
	leaving = slices.DeleteFunc(leaving, hasReturned)

	r.updateStaysAtZero(reading)
	r.LogOnce("idle databases", r.checkpointIdleDatabases(ctx, reading.Idle))

	// Plan nothing while an ALTER is running, has just ended, or has failed a moment ago.
	readingIsCurrent, err := l.collectAlterResult()
	if !readingIsCurrent || err != nil {
		return err
	}

	if l.alterFailures > 0 && r.Clock.Now().Mono < l.retryAt {
		return nil
	}

	err = l.adjustRule(ctx, reading, aside, leaving)
	if !errors.Is(err, kubestore.ErrSwapLost) {
		return err
	}

	// The controller has just changed the Lease. Plan once more at once, because a new reading can take seconds.
	if err := r.authority.RefreshRecord(ctx); err != nil {
		return err
	}

	return l.adjustRule(ctx, reading, aside, leaving)
}

// updateStaysAtZero notes that a basic group allows no required secondary, and forgets a refusal when its witness has
// left.
func (r *Reconciler) updateStaysAtZero(reading local.State) {
	isWitness := func(replica ag.ConfiguredReplica) bool { return replica.Mode == ag.ModeConfigurationOnly }

	stayedAtZero := r.View.Snapshot().StaysAtZero
	staysAtZero := reading.IsBasic || (stayedAtZero && slices.ContainsFunc(reading.Configured, isWitness))

	if staysAtZero != stayedAtZero {
		r.View.Update(func(v *local.View) { v.StaysAtZero = staysAtZero })
	}
}

// adjustRule plans the changes of the commit rule from the reading and the Lease as last read, and applies them.
func (l *ruleLoop) adjustRule(ctx context.Context, reading local.State, aside, leaving []string) error {
	record, err := l.reconciler.authority.RecordIfNoOperation(ctx)
	if record == nil || err != nil {
		return err // During a switchover or failover, that operation sets the rule.
	}

	steps := l.planSteps(record, reading, aside, leaving)

	return l.applySteps(ctx, record, steps)
}

// readPrimary reads the state of the local server and of its databases. On the way, it reacts to a change of the
// group's configuration that is stuck without a quorum.
//
// usable is true only if the server is PRIMARY and both readings have arrived. The commit rule is never changed on the
// basis of an older reading.
func (l *ruleLoop) readPrimary(ctx context.Context) (reading local.State, usable bool, err error) {
	r := l.reconciler

	reading, err = l.session.Read(ctx)
	if err != nil {
		return reading, false, fmt.Errorf("read the local server: %w", err)
	}

	if reading.Role != ag.RolePrimary {
		return reading, false, nil
	}

	r.View.RecordReading(reading)

	if err := r.authority.HandlePendingConfigChange(ctx, l.session, reading); err != nil {
		return reading, false, err
	}

	hasDatabases, err := l.databases.Await(ctx, &reading)
	if err != nil {
		return reading, false, fmt.Errorf("read the databases of the group: %w", err)
	}

	return reading, hasDatabases, nil
}

// planSteps returns the steps that lead to the right commit rule. It also answers the secondaries that ask to step
// aside. asideReplicas lists all of those, and leavingReplicas the ones that will stop being synchronous.
func (l *ruleLoop) planSteps(
	record *ag.Authority,
	reading local.State,
	asideReplicas, leavingReplicas []string,
) []lease.RuleStep {
	r := l.reconciler
	facts := r.View.Snapshot()
	observed := lease.RuleObservation{
		Record:                       record.CommitRule,
		ServerK:                      reading.RequiredSecondaries,
		Self:                         r.Identity.Pod,
		Configured:                   reading.Configured,
		Synchronized:                 reading.Synchronized,
		PromotedAt:                   facts.PrimaryAt,
		PromotedKnown:                facts.PrimaryKnown,
		SteppingAside:                asideReplicas,
		Leaving:                      leavingReplicas,
		Disconnected:                 reading.Disconnected,
		NotSuspended:                 reading.NotSuspended,
		Stale:                        record.StaleReplicas,
		IsConfigurationChangePending: reading.ConfigChangePendingFor > 0,
		IsRecovering:                 reading.IsRecovering,
		StaysAtZero:                  facts.StaysAtZero,
	}
	commit := r.CurrentCommit()
	spec := lease.RuleSpec{
		DurabilityIsRequired: commit.Required,
		ExplicitK:            commit.ExplicitRequiredSecondaries,
		RelaxAfter:           commit.RelaxAfter.Duration,
		Omit:                 r.Omit,
	}

	var steps []lease.RuleStep
	l.ruleMemory, steps = l.ruleMemory.Plan(spec, observed, r.Clock.Now().Mono)

	// ExplicitK is negative unless the spec names the number of required secondaries.
	policyForbidsLowering := spec.DurabilityIsRequired || spec.ExplicitK >= 0
	switch {
	case observed.IsMetWithoutStopping(): // Commits no longer need the secondaries that ask.
		r.asideRequests.answerPending(asideReplicas, ag.TaskAnswer{State: ag.TaskDone})
	case len(steps) == 0 && policyForbidsLowering && !r.expectsSynchronousReplacement(observed):
		// The rule cannot be lowered, and no other replica can take their place.
		refusal := task.Refused("each commit must wait for %d secondaries, and fewer would remain", observed.ServerK)
		r.asideRequests.answerPending(asideReplicas, refusal)
	}

	return steps
}

// applySteps carries out the steps in order, and stops at the first failure. A step either records a rule in the Lease
// or alters the group. An ALTER runs in the background, so a later round plans the steps that follow it.
func (l *ruleLoop) applySteps(ctx context.Context, record *ag.Authority, steps []lease.RuleStep) error {
	for _, step := range steps {
		if step.Kind == lease.StepAlter {
			l.startAlter(ctx, step)
			return nil
		}

		if err := l.reconciler.authority.RecordRule(ctx, *record, step.Rule); err != nil {
			return fmt.Errorf("%s: %w", step.Kind, err)
		}

		l.reconciler.Log.Info("Number of required secondaries was changed", "step", step.String())
	}

	return nil
}

// startAlter sets the server's number of required secondaries to that of the step. The ALTER runs in the background on
// its own session, so that it blocks no other session or round. collectAlterResult picks up its result.
func (l *ruleLoop) startAlter(ctx context.Context, step lease.RuleStep) {
	result := make(chan error, 1)
	l.alterResult = result

	go func() {
		session := l.reconciler.NewSession()
		defer session.Close()

		conn, err := session.Open(ctx)
		if err == nil {
			guard := tsql.Guard{Group: l.reconciler.Config.Group, Roles: []ag.Role{ag.RolePrimary}}
			err = mssql.ExecGuarded(ctx, conn, tsql.SetCommitRule(guard, step.K))
		}

		if err != nil {
			result <- fmt.Errorf("%s: %w", step.Kind, err)
			return
		}

		l.reconciler.Log.Info("Number of required secondaries was changed", "step", step.String())

		result <- nil
	}()
}

// collectAlterResult checks, without waiting, whether the background ALTER of the commit rule has ended. If it has
// failed, the error is returned once, and the next attempt is delayed.
//
// readingIsCurrent says whether the caller may trust its reading of the server. That is so only if there was no ALTER,
// because a reading may be from before the ALTER took effect.
func (l *ruleLoop) collectAlterResult() (readingIsCurrent bool, err error) {
	if l.alterResult == nil {
		return true, nil
	}

	select {
	case err = <-l.alterResult:
		l.alterResult = nil
	default: // The ALTER is still running.
		return false, nil
	}

	if err == nil {
		l.alterFailures = 0
		return false, nil
	}

	if mssql.AsError(err).Has(ag.MsgWitnessRule) {
		l.reconciler.View.Update(func(v *local.View) { v.StaysAtZero = true })
	}

	backoff := l.reconciler.Timing().RenewInterval << min(l.alterFailures, maxRetryDoublings)
	l.retryAt = l.reconciler.Clock.Now().Mono + min(backoff, maxRetryDelay)
	l.alterFailures++

	return false, err
}

//go:build linux

package commitrule

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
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
	l.reconciler.View.Update(func(v *local.View) { v.CommitPending = false })
}

// waitForNextRound blocks until the next round is due or a secondary asks to step aside. It returns false if ctx ends
// first.
func (l *ruleLoop) waitForNextRound(ctx context.Context) bool {
	timer := time.NewTimer(l.timeUntilNextRound())
	defer timer.Stop()

	select {
	case <-timer.C:
		return true
	case <-l.reconciler.asideRequests.newRequest:
		return true
	case <-ctx.Done():
		return false
	}
}

// timeUntilNextRound returns the pause before the next round. It is short while commits or a stop are waiting.
func (l *ruleLoop) timeUntilNextRound() time.Duration {
	r := l.reconciler
	facts := r.View.Snapshot()

	// Commits on a new primary are blocked until the commit rule is met or lowered.
	newPrimaryIsBlocked := facts.PrimaryKnown && !l.ruleMemory.Met &&
		r.Clock.Now().Mono-facts.PrimaryAt < local.NewPrimaryPeriod
	_, _, asideIsPending := r.asideRequests.listCurrent(r.Clock.Now().Mono)
	awaitsSlowServer := l.isWaitingForSlowServer(facts)

	switch {
	case r.authority.IsBeingPromoted(), asideIsPending, awaitsSlowServer:
		return urgentInterval
	case newPrimaryIsBlocked && r.mayMaintainRule():
		return urgentInterval
	case l.ruleMemory.Met:
		// The pause is aligned with those of the other loops only once the rule is met. Before that, an aligned round
		// could always come just before the loop that reads the Lease learns of a promotion.
		return r.UntilNextRound(r.Timing().RenewInterval)
	}

	return r.Timing().RenewInterval
}

// isWaitingForSlowServer reports whether this primary reads its databases slowly, and a reading or an ALTER is in
// progress. The pause between two rounds must not add to that delay.
func (l *ruleLoop) isWaitingForSlowServer(facts local.Facts) bool {
	if facts.Local.Slow <= 0 || !l.reconciler.mayMaintainRule() {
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

// runRound reads the server's state, and changes the commit rule if that is needed and safe.
func (l *ruleLoop) runRound(ctx context.Context) error {
	r := l.reconciler
	aside, leaving, _ := r.asideRequests.listCurrent(r.Clock.Now().Mono)

	// A reading counts only if it began after the result of the last ALTER was collected. Where readings are slow,
	// collect the result now, so that the next reading is not wasted.
	if r.View.Snapshot().Local.Slow > 0 && !l.databases.Busy() {
		if _, err := l.collectAlterResult(); err != nil {
			return err
		}
	}

	reading, usable, err := l.readPrimary(ctx)
	if !usable {
		return err
	}

	r.requireReturnedSecondaries(reading.Synchronized)
	r.asideRequests.removeDeparted(reading.Configured)

	// A secondary that this reading shows to be back must count for commits in this very round, because the round may
	// have been started by the request of the next secondary that wants to stop.
	stillAside, _, _ := r.asideRequests.listCurrent(r.Clock.Now().Mono)
	hasReturned := func(replica string) bool { return !slices.Contains(stillAside, replica) }
	aside = slices.DeleteFunc(aside, hasReturned)
	leaving = slices.DeleteFunc(leaving, hasReturned)

	r.LogOnce("idle databases", r.checkpointIdleDatabases(ctx, reading.Idle))

	readingIsCurrent, err := l.collectAlterResult()
	if !readingIsCurrent || err != nil {
		return err
	}

	if l.alterFailures > 0 && r.Clock.Now().Mono < l.retryAt {
		return nil
	}

	record, err := r.authority.RecordIfNoOperation(ctx)
	if record == nil || err != nil {
		return err // During a switchover or failover, that operation sets the rule.
	}

	steps := l.planSteps(record, reading, aside, leaving)

	return l.applySteps(ctx, record, steps)
}

// readPrimary reads the state of the local server and of its databases, and handles a configuration change that lacks
// its quorum. usable is false after an error, if the server is not PRIMARY, and if the databases have not been read
// yet: the commit rule is never changed on the basis of an older reading.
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

// planSteps returns the steps that lead to the right commit rule, and grants or refuses the pending requests to step
// aside. aside are the replicas with such a request, and leaving those among them that are to stop being synchronous.
func (l *ruleLoop) planSteps(record *ag.Authority, reading local.State, aside, leaving []string) []lease.RuleStep {
	r := l.reconciler
	facts := r.View.Snapshot()
	seen := lease.RuleObservation{
		Record:        record.CommitRule,
		ServerK:       reading.K,
		Self:          r.Identity.Pod,
		Configured:    reading.Configured,
		Synchronized:  reading.Synchronized,
		PromotedAt:    facts.PrimaryAt,
		PromotedKnown: facts.PrimaryKnown,
		Aside:         aside,
		Leaving:       leaving,
		Disconnected:  reading.Disconnected,
		Stale:         record.StaleReplicas,
		Pending:       reading.Pending > 0,
	}
	want := lease.RuleSpec{
		Required:   r.Config.Commit.Required,
		K:          r.Config.Commit.K,
		RelaxAfter: r.Config.Commit.RelaxAfter.Duration,
		Omit:       r.Omit,
	}

	var steps []lease.RuleStep
	l.ruleMemory, steps = l.ruleMemory.Plan(want, seen, r.Clock.Now().Mono)

	// K is negative unless the spec names the number of required secondaries.
	policyForbidsLowering := want.Required || want.K >= 0
	switch {
	case seen.IsMetWithoutStopping():
		r.asideRequests.answerPending(aside, ag.TaskAnswer{State: ag.TaskDone})
	case len(steps) == 0 && policyForbidsLowering && !r.expectsReplacement(seen):
		refusal := task.Refused("each commit must wait for %d secondaries, and fewer would remain", seen.ServerK)
		r.asideRequests.answerPending(aside, refusal)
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

// collectAlterResult picks up the result of the background ALTER without waiting, and returns its error once.
// readingIsCurrent is true only if there was no ALTER to wait for. It is false even if the ALTER has just succeeded,
// because this round's reading may be from before it took effect.
func (l *ruleLoop) collectAlterResult() (readingIsCurrent bool, err error) {
	if l.alterResult == nil {
		return true, nil
	}

	select {
	case err = <-l.alterResult:
		l.alterResult = nil
	default:
		return false, nil
	}

	if err == nil {
		l.alterFailures = 0
		return false, nil
	}

	backoff := l.reconciler.Timing().RenewInterval << min(l.alterFailures, maxRetryDoublings)
	l.retryAt = l.reconciler.Clock.Now().Mono + min(backoff, maxRetryDelay)
	l.alterFailures++

	return false, err
}

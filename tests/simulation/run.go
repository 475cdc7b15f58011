//go:build linux

package simulation

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// result is the outcome of one run.
type result struct {
	seed       uint64
	plan       plan
	violations []string
	// knownLimits describes each loss that is a known limit, and so no violation.
	knownLimits       []string
	trace             []string
	digest            uint64
	commits           int
	toleratedCommits  int // of a second writer
	promotions        int
	handovers         int // of the controllers' lock
	forced            forcedTally
	commands          commandTally
	longestWritePause time.Duration
	lease             *coordinationv1.Lease                     // at the end
	status            v1alpha1.SQLServerAvailabilityGroupStatus // at the end
	// lastSnapshot is what the acting controller's newest pass has observed.
	lastSnapshot ag.Snapshot
	verdicts     verdictCheck
	exam         examResults
	simulated    time.Duration
	took         time.Duration

	certificates certificateTally
	// forcedLoss is the longest period of commits that a policy with maxReplicationLagSeconds has lost.
	forcedLoss   time.Duration
	keptStatuses keptStatuses
	idlePeriods  idleTally
	passes       []passRecord
	outages      []outage
	restarts     restartLog

	// These are those of [healingCheck].
	lastUnsynchronizedAt time.Duration
	hasRecordedZeroK     bool

	// panicked is set if a panic has ended the run. The result then has no measurements.
	panicked *panicReport
}

func (r result) hasFailed() bool { return len(r.violations) > 0 }

// summaryLine returns a line that is the same for every run of a schedule.
func (r result) summaryLine() string {
	return fmt.Sprintf("%s: digest %016x, %d commits, %d promotions", r.plan.name(), r.digest, r.commits, r.promotions)
}

// writePasswordFiles writes the passwords that instance managers read, and returns options that name those files.
func writePasswordFiles(t testing.TB) config.Options {
	t.Helper()
	options := config.DefaultOptions()
	dir := t.TempDir()

	options.OperatorPasswordFile = filepath.Join(dir, "password")
	options.SAPasswordFile = filepath.Join(dir, "sa")

	files := map[string]string{options.OperatorPasswordFile: operatorPassword, options.SAPasswordFile: saPassword}
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	return options
}

// simulate runs a plan in a bubble of its own. A panic ends the test, because some tests expect a violation and must
// not take a panic for one.
func simulate(t *testing.T, p plan, options config.Options, tracing bool) result {
	t.Helper()

	r := simulateOrRecover(t, p, options, tracing)
	if r.panicked != nil {
		t.Fatalf("%s%s", r.fullReport(), r.panicked)
	}

	return r
}

// simulateOrRecover runs a plan in a bubble of its own, and returns a panic as part of the result.
func simulateOrRecover(t *testing.T, p plan, options config.Options, tracing bool) result {
	t.Helper()

	began := time.Now()

	var r result
	if report := runInBubble(t, p, tracing, func(w *world) { r = runPlan(w, p, options) }); report != nil {
		return result{seed: p.seed, plan: p, panicked: report, trace: report.trace, took: time.Since(began)}
	}

	r.took = time.Since(began)

	return r
}

// waitForStart moves the bubble's clock to the date on which the plan begins.
func (p plan) waitForStart() {
	if p.backups != nil {
		time.Sleep(time.Until(p.backups.begins))
	}
}

// runPlan builds a cluster in the world, runs the plan to its end, and stops the world.
func runPlan(w *world, p plan, options config.Options) result {
	r := result{seed: p.seed, plan: p}
	c := newCluster(w, p, options)
	w.startGoroutine(w.runEvents)

	longest := p.deadline + maxRemedies*remedyTimeout + time.Minute
	if p.size != nil {
		longest += setupWithin + 2*longestWork
	}

	select {
	case <-c.stopped:
	case <-time.After(longest):
	}

	if p.script == nil {
		c.backups.examineArchive()
	}

	w.mu.Lock()
	if c.backups != nil {
		r.exam = c.backups.results
	}

	r.simulated = w.now()
	r.violations = c.checker.violations
	r.knownLimits = c.checker.knownLimit.losses
	r.forced = c.checker.histories.tally
	r.commands = c.checker.commands
	r.commits = c.checker.commitCount
	r.toleratedCommits = c.checker.toleratedCount
	r.promotions = c.checker.promotionCount
	r.handovers = len(c.handovers.times)
	r.longestWritePause = c.checker.longestWritePause
	r.digest = w.digest
	r.lease = c.api.lease

	r.status = c.api.group.Status
	r.verdicts = c.checker.verdicts
	if acting := c.faults.actingController(); acting != nil {
		r.lastSnapshot = acting.report.Snapshot
	}

	r.certificates = c.countCertificates()
	r.forcedLoss = c.checker.lag.lost
	r.keptStatuses = c.faults.keptStatuses
	r.idlePeriods = c.idle.tally
	r.restarts = c.restarts
	r.lastUnsynchronizedAt = c.checker.healing.lastUnsynchronizedAt
	r.hasRecordedZeroK = c.checker.healing.hasRecordedZeroK
	r.passes = c.idle.passes
	r.outages = c.checker.outages.listEnded()
	r.violations = append(r.violations, judgeLoss(r)...)
	c.killAllProcesses()
	w.mu.Unlock()

	w.stop()

	// Some timers outlive a whole instance manager. This sleep is on the simulated clock.
	if p.wholeManagers {
		time.Sleep(time.Hour)
	}

	r.trace = w.traceLines

	return r
}

// fullReport returns the whole trace, followed by the schedule and the violations.
func (r result) fullReport() string {
	var b strings.Builder
	for _, l := range r.trace {
		b.WriteString(l + "\n")
	}

	fmt.Fprintf(&b, "schedule of %s, %s:\n", r.plan.name(), r.plan.topology.name)

	if len(r.plan.managers080) > 0 {
		fmt.Fprintf(&b, "  managers of 0.8.0: %v\n", r.plan.managers080)
	}

	if s := r.plan.size; s != nil {
		fmt.Fprintf(
			&b,
			"  %d databases, %d GB, %d MiB/s, promotions of %s, %+v\n",
			len(
				r.plan.topology.databaseNames(),
			),
			s.gigabytes,
			s.rate,
			r.plan.timings.PromotionMax,
			r.plan.timings.Costs,
		)
	}

	for _, f := range r.plan.faults {
		fmt.Fprintf(&b, "  %s\n", f)
	}

	fmt.Fprintf(&b, "%d promotions, %d commits, %s simulated in %s, digest %016x\n",
		r.promotions, r.commits, r.simulated.Round(time.Second), r.took.Round(time.Millisecond), r.digest)

	for _, l := range r.knownLimits {
		b.WriteString(l + "\n")
	}

	for _, v := range r.violations {
		fmt.Fprintf(&b, "VIOLATED %s\n", v)
	}

	return b.String()
}

//go:build linux

package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// The sweep takes a group from three empty servers through a switchover, a failover and a wake. It does so once for
// each batch that the product sends on that path, with servers that refuse this batch. The other paths are in
// sweep_tasks_test.go.

const (
	// shownWithin is the time from the first refusal until status has the error.
	shownWithin = time.Minute
	// essentialRefusalLasts is long enough for leases to expire, and for attempts to fail several times.
	essentialRefusalLasts = 90 * time.Second
	// optionalRefusalWaits gives the product the time to kill a server or to undo a join before the path goes on.
	optionalRefusalWaits = 45 * time.Second
	// continuesWithin is the time from the end of a refusal to the end of the step that it has held up: a minute for
	// the next attempt, and one for the work.
	continuesWithin = 2 * time.Minute
	// costlyStepWithin applies instead if status has offered the command that ends the pause of a database, and
	// while hangingBatch may still run.
	costlyStepWithin = 12 * time.Minute

	invalidBatch = "SELECT no_such_column FROM sys.databases"
	// hangingBatch outlasts the time for a step. It does end, because the product gives a BACKUP unlimited time.
	hangingBatch = "WAITFOR DELAY '00:10:00'; THROW 50000, N'The statement has hung.', 1"
)

// sweepPath returns the steps of one run.
type sweepPath func(*sweep) []sweepStep

// disagreement says which batches the servers do not run.
type disagreement struct {
	path sweepPath
	// name is the statement that status must report.
	name    string
	matches func(batch string) bool
	hangs   bool
	// onceHealthy is true if the servers run the batches until the group is complete.
	onceHealthy bool
}

// sweepStep is one step of the path. Its functions run with mu held.
type sweepStep struct {
	name  string
	begin func()
	// lacks returns why the step is not done, or "".
	lacks func() string
}

// sweep is one run along the path.
type sweep struct {
	disagreement
	c *cluster
	// instance is nil on the paths of a group.
	instance *spareInstance

	steps     []sweepStep
	stepBegan time.Duration
	// sent has the shape of each batch, and whether it was also sent after the group was complete.
	sent       map[string]bool
	isComplete bool
	// isOnPath is false during the steps whose batches another path covers.
	isOnPath bool

	firstRefusal, refusalEnded time.Duration
	wasOfferedRetry            bool
	wasShown, isLifted         bool
}

var bracketedName = regexp.MustCompile(`\[[^]]*]`)

// shapeOf returns a batch without its values and without the names of objects.
func shapeOf(batch string) string {
	return bracketedName.ReplaceAllString(tsql.WithoutValues(batch), "[]")
}

func runSweep(t *testing.T, d disagreement) *sweep {
	t.Helper()

	s := &sweep{disagreement: d, sent: map[string]bool{}}

	p := backupsPlanWith(2)
	p.topology = allTopologies()[threeSync]
	p.wholeManagers = true
	p.needsWholeGroup = true
	p.replaceBatch = s.replaceBatch
	p.script = s.start
	p.deadline = 3 * time.Hour

	options := writePasswordFiles(t)
	options.DataDir = t.TempDir()

	if r := simulate(t, p, options, os.Getenv("SIM_TRACE") != ""); r.hasFailed() || len(s.steps) > 0 {
		t.Error(r.fullReport())
	}

	return s
}

func (s *sweep) replaceBatch(batch string) string {
	switch {
	case tsql.NameOf(batch) == "":
		return batch
	case tsql.NameOf(batch) == "RemoveDatabase" && !s.isEssential():
		s.c.reportViolation("a database is taken out of the group without the optional statement %s", s.name)
		return batch
	case s.isNeedlessDrop(tsql.NameOf(batch)):
		s.c.reportViolation("%s is sent because %s has failed", tsql.NameOf(batch), s.name)
		return batch
	case !s.isOnPath && s.firstRefusal == 0:
		return batch
	case s.matches == nil:
		s.sent[shapeOf(batch)] = s.isComplete
		return batch
	case s.isLifted || (s.onceHealthy && !s.isComplete) || !s.matches(batch):
		return batch
	}

	s.firstRefusal = cmp.Or(s.firstRefusal, s.c.world.now())
	if s.hangs {
		return hangingBatch
	}

	return invalidBatch
}

// isNeedlessDrop reports whether a batch drops a login, or the database of a restore whose RESTORE has not failed.
func (s *sweep) isNeedlessDrop(name string) bool {
	hasRestoreFailed := s.name == "Restore" || s.name == "RecoverRestored"
	return name == "DropLogin" || (name == "DropUnfinished" && !hasRestoreFailed)
}

func (s *sweep) start(c *cluster) {
	s.c = c
	s.steps = s.path(s)
	s.steps[0].begin()

	c.world.runAfter(time.Second, s.tick)
	c.world.runAfter(copyCheckInterval, c.checker.checkCopies)
}

func groupPath(s *sweep) []sweepStep {
	var liftedAt time.Time

	return []sweepStep{
		{name: "setup", begin: func() { s.isOnPath = true }, lacks: s.whyNotWhole},
		s.roleChangeStep("switchover", fault{kind: "move", target: "secondary:0"}),
		s.failoverStep(),
		{
			name:  "wake",
			begin: func() { s.c.faults.injectFault(fault{kind: "hibernate", length: 25 * time.Second}) },
			lacks: s.whyNotWhole,
		},
		{
			name: "backups without the refusal",
			begin: func() {
				s.isLifted = true
				s.refusalEnded = s.c.world.now()
				liftedAt = time.Now()
			},
			lacks: func() string { return s.c.backups.whyNotCaughtUp(liftedAt) },
		},
	}
}

func (s *sweep) failoverStep() sweepStep {
	return s.roleChangeStep("failover", fault{kind: "poweroff", target: "primary", length: time.Minute})
}

func (s *sweep) roleChangeStep(name string, cause fault) sweepStep {
	var formerPrimary *node

	return sweepStep{
		name: name,
		begin: func() {
			s.isComplete = true
			formerPrimary = s.c.currentPrimary()
			s.c.faults.injectFault(cause)
		},
		lacks: func() string {
			if s.c.currentPrimary() == formerPrimary {
				return "the primary has not changed"
			}

			return s.whyNotWhole()
		},
	}
}

// whyNotWhole returns what keeps the group from accepting writes and from surviving the next step, or "".
func (s *sweep) whyNotWhole() string {
	record := s.c.checker.healing.record

	switch {
	case s.c.world.now()-s.stepBegan < 30*time.Second:
		return "the step has just begun"
	case record.Operation != nil || record.CommitRule.RequiredSecondaries != 1:
		return "the Lease is not ready for a failover"
	}

	return s.c.checker.whyUnhealthy()
}

func (s *sweep) tick() {
	if s.c.checker.finished {
		return
	}

	s.c.world.runAfter(2*time.Second, s.tick)

	if s.firstRefusal > 0 && !s.isLifted && s.watchRefusal() {
		return
	}

	step := s.steps[0]
	if lacks := step.lacks(); lacks != "" {
		s.awaitStep(step, lacks)
		return
	}

	if s.steps = s.steps[1:]; len(s.steps) == 0 {
		s.c.checker.checkCopies()
		s.c.checker.finishRun()

		return
	}

	s.stepBegan = s.c.world.now()
	s.steps[0].begin()
}

// watchRefusal checks that status shows the error in time, and ends the refusal of an essential batch. It reports
// whether the path must wait for either.
func (s *sweep) watchRefusal() (mustWait bool) {
	lasted := s.c.world.now() - s.firstRefusal

	if !s.wasShown && !s.hangs {
		screen := unwrap(s.screen())

		s.wasShown = regexp.MustCompile(`statement ` + s.name + ` fails on .*no_such_column.*Msg 207`).
			MatchString(screen)
		if (!s.wasShown && lasted > shownWithin) || (s.wasShown && strings.Contains(screen, "Nothing to do")) {
			s.c.reportViolation("status does not report the error of %s:\n%s", s.name, screen)
		}

		return true
	}

	if !s.isEssential() {
		s.checkNobodyWasKilled()
		return lasted < optionalRefusalWaits
	}

	if lasted > essentialRefusalLasts {
		s.checkNoLossIsTrue()
		s.refusalEnded = s.c.world.now()
		s.wasOfferedRetry = strings.Contains(s.screen(), "kubectl mssql database add")
		s.isLifted = true
	}

	return true
}

func (d disagreement) isEssential() bool {
	purpose, _ := tsql.PurposeOf(d.name)
	return purpose.Essential
}

// checkNobodyWasKilled fails the run if an instance manager has killed its server. It may for a health check that
// hangs.
func (s *sweep) checkNobodyWasKilled() {
	if s.hangs && s.name == tsql.NameOf(tsql.Diagnostics()) {
		return
	}

	for _, n := range s.c.nodes {
		if n.lastTermination != nil &&
			(n.lastTermination.ExitCode == exit.HealthKill || n.lastTermination.ExitCode == exit.LeaseKill) {
			s.c.reportViolation("%s was killed without the optional statement %s", n.name, s.name)
		}
	}
}

// checkNoLossIsTrue fails the run if status promises a failover without loss while no secondary has any commit.
func (s *sweep) checkNoLossIsTrue() {
	hasCommits := func(n *node) bool { return n != s.c.currentPrimary() && len(hardenedValues(n.disk)) > 0 }
	if s.c.checker.commitCount == 0 || slices.ContainsFunc(s.c.nodes, hasCommits) {
		return
	}

	if screen := s.screen(); regexp.MustCompile(`no loss|[1-9] can take over without data loss`).
		MatchString(unwrap(screen)) {
		s.c.reportViolation("only the primary has the commits, but status says:\n%s", screen)
	}
}

// awaitStep fails the run if a step takes too long. After the refusal of an essential batch, a person runs the commands
// that status prints, and repeats a role change that has failed.
func (s *sweep) awaitStep(step sweepStep, lacks string) {
	waited := s.c.world.now() - s.stepBegan

	limit := healWithin
	if s.wasOfferedRetry || (s.hangs && s.isLifted) {
		limit = costlyStepWithin
	} else if heldUpFor := s.refusalEnded - s.stepBegan; s.refusalEnded > 0 && heldUpFor >= 0 {
		limit = heldUpFor + continuesWithin
	}

	if waited > limit {
		s.c.reportViolation("%s: %s\n%s", step.name, lacks, s.screen())
		return
	}

	isLastStep := len(s.steps) == 1
	if personLooks := waited%time.Minute < 2*time.Second; !personLooks || !s.isLifted || isLastStep {
		return
	}

	if s.whyNotWhole() == "" {
		step.begin()
	} else if request := printedRequest.FindStringSubmatch(s.screen()); request != nil {
		s.c.api.annotateGroup(v1alpha1.AnnotationRequest, request[1])
	}
}

// printedRequest matches the command that starts a failed setup again.
var printedRequest = regexp.MustCompile(`kubectl annotate .*` + v1alpha1.AnnotationRequest + `='([^']*)'`)

func (s *sweep) screen() string {
	if s.instance != nil {
		return s.instance.describeRefusals()
	}

	if leader := s.c.faults.actingController(); leader == nil || !leader.hasReport {
		return "no controller has finished a pass"
	}

	shown, err := s.c.checker.statusScreen()
	if err != nil {
		s.c.reportViolation("status: %v", err)
	}

	return shown.text
}

// disagreements returns each way in which the sweep lets a batch of the path fail, by the name of its test.
func disagreements(t *testing.T, path sweepPath) map[string]disagreement {
	t.Helper()

	sent := runSweep(t, disagreement{path: path}).sent
	all := map[string]disagreement{}
	shapesOfName := map[string]int{}

	for _, shape := range slices.Sorted(maps.Keys(sent)) {
		name := tsql.NameOf(shape)
		matches := func(batch string) bool { return tsql.NameOf(batch) == name && shapeOf(batch) == shape }

		shapesOfName[name]++
		title := fmt.Sprint(name, shapesOfName[name])

		all[title+"/refused"] = disagreement{path: path, name: name, matches: matches}
		if sent[shape] {
			all[title+"/later"] = disagreement{path: path, name: name, matches: matches, onceHealthy: true}
		}

		if !tsql.IsEssential(shape) {
			all[title+"/hangs"] = disagreement{path: path, name: name, matches: matches, hangs: true}
		}
	}

	return all
}

// groupDisagreements adds some wrong columns to those of the group's path. Each fails every batch that has it.
func groupDisagreements(t *testing.T) map[string]disagreement {
	t.Helper()

	all := disagreements(t, groupPath)

	for column, name := range map[string]string{
		"redo_rate":               "ObserveRedoRate",
		"age_minutes":             "ObserveDatabaseAges",
		"expiry_date":             "ObserveCertificateExpiry",
		"secondary_lag":           "ObserveLag",
		"is_failover_ready":       "ObserveEssentials",
		"mssql: ManagerDatabases": "ManagerDatabasesWithoutLag",
		"commit_wait_ms":          "ObserveCommitWaits",
		"alter_ms":                "ObserveOldestAlter",
		"lock_wait_ms":            "ObserveLockWaits",
		"last_connect_error":      "ObserveConnectErrors",
		"database_size_bytes":     "ObserveSeedings",
	} {
		all[column+"/refused"] = disagreement{
			path:    groupPath,
			name:    name,
			matches: func(batch string) bool { return strings.Contains(batch, column) },
		}
	}

	return all
}

func sweepCases(t *testing.T, all map[string]disagreement, titles []string) {
	t.Helper()

	for _, title := range titles {
		t.Run(title, func(t *testing.T) {
			t.Parallel()

			d, isOnPath := all[title]
			if !isOnPath {
				t.Fatal("the path has no such batch")
			}

			// The loops of whole instance managers do not run in a fixed order, so a few batches are not in every run.
			if runSweep(t, d).firstRefusal == 0 {
				t.Skip("this run has not sent the batch")
			}
		})
	}
}

func TestSweep_ASample(t *testing.T) {
	t.Parallel()

	sweepCases(t, groupDisagreements(t), []string{
		"database_size_bytes/refused", "Diagnostics1/refused", "SetGroupOwner1/refused", "SetCommitRule1/refused",
		"AddDatabase1/refused",
	})
}

func TestSlow_Sweep(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, "it takes minutes")

	all := groupDisagreements(t)
	sweepCases(t, all, slices.Sorted(maps.Keys(all)))
}

// Both errors are normal answers while the write lease lasts, or if the group has none.
func TestARefusedRenewalIsShownOnceTheWriteLeaseHasLapsed(t *testing.T) {
	t.Parallel()

	for _, number := range []string{"47116", "47119"} {
		var screen string

		p := scriptedPlan(threeSync)
		p.script = func(c *cluster) {
			c.world.runAfter(settledAt, func() {
				c.faults.runSQLAsPerson(c.currentPrimary(),
					"EXEC mssqlsim.fault @kind = N'refuse', @text = N'RenewWriteLease', @number = N'"+number+"'")
			})
			c.world.runAfter(settledAt+shownWithin/2, func() {
				shown, _ := c.checker.statusScreen()
				screen = unwrap(shown.text)
				c.checker.finishRun()
			})
		}

		r := simulate(t, p, writePasswordFiles(t), false)
		if r.hasFailed() ||
			!strings.Contains(screen, "Msg "+number) {
			t.Errorf("want Msg %s in\n%s\n%s", number, screen, r.fullReport())
		}
	}
}

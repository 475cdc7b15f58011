//go:build linux

package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	plugin "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

const (
	// healedWithin is the time after a refusal, beyond what the step takes without one.
	healedWithin = time.Minute
	// noticedWithin is how long the plugin may still call a server healthy.
	noticedWithin = 15 * time.Second
	// persistsIfRepeatedWithin is the longest pause between the refusals of a request that counts as persisting.
	persistsIfRepeatedWithin = 35 * time.Second
	// pluginInterval is how often the plugin is asked while it must not say that the server is healthy.
	pluginInterval = 5 * time.Second
)

// refusalWords are in the errors of the API server, and must reach the screen.
const refusalWords = "no-such-luck"

// silenceWords are how a request without an answer reaches the screen.
var silenceWords = regexp.MustCompile(`no answer in time|api\.invalid`)

// failureModes are the ways in which a request fails.
var failureModes = map[string]error{
	"forbidden": apierrors.NewForbidden(schema.GroupResource{}, "", errors.New(refusalWords)),
	"500":       apierrors.NewInternalError(errors.New(refusalWords)),
	"silent":    errNeverAnswered,
}

// apiCase says what fails in one run. With only a kind, nothing does.
type apiCase struct {
	kind    string
	call    apiCall
	failure error
	// fromStart is true if the request fails before the resource exists. The run then ends after the crash, or after a
	// creation that was blocked.
	fromStart bool
	// restartsOperator is true if a new operator starts during the refusal of a watch, before the crash. Each list of
	// that kind fails too, and the run ends after the deleted pod.
	restartsOperator bool
	// afterCreation replaces the rest of the usual path. It may be nil.
	afterCreation func(*apiSweep) []sweepStep
	// usualTimes has the duration of each step without a refusal.
	usualTimes map[string]time.Duration
}

// apiSweep is one run along the path. One goroutine walks it, and holds mu except while it waits.
type apiSweep struct {
	apiCase
	platform
	collector    *plugin.Collector
	stopOperator context.CancelFunc

	stepName, requestID string
	stepTimes           map[string]time.Duration
	// sentAtStart has the calls until the end of the creation, and sentLater those after it.
	sentAtStart, sentLater map[apiCall]bool
	// blocked has the steps that were not done during the refusal.
	blocked []string

	isRefusing bool
	// firstRefusal and lastRefusal span the newest series of refused requests.
	firstRefusal, lastRefusal time.Duration
	wasShown                  bool
	// nextLookAt is when the plugin is asked next, unless the server is healthy until then.
	nextLookAt time.Duration
	wasUntrue  bool
}

func runAPISweep(t *testing.T, c apiCase) *apiSweep {
	t.Helper()
	prepareForOperators()

	s := &apiSweep{apiCase: c, sentAtStart: map[apiCall]bool{}, sentLater: map[apiCall]bool{}}
	s.stepTimes = map[string]time.Duration{}
	s.admit = s.admitCall
	s.isRefused = func(call apiCall) bool { return s.isRefusing && s.coversCall(call) }

	p := backupsPlanWith(2)
	p.wholeManagers = true
	p.needsWholeGroup = true
	p.backOff = &backOffPlan{}
	p.idleInterval = time.Minute
	p.deadline = time.Hour
	p.connectManager = s.connectManager
	p.script = func(c *cluster) {
		s.takeOver(c)
		c.clients.spawnGoroutine(s.keepOperatorRunning)
		c.clients.spawnGoroutine(s.walkPath)
		c.world.runAfter(copyCheckInterval, c.checker.checkCopies)
	}

	p.topology = allTopologies()[oneSync]
	if s.isGroup() {
		p.topology = allTopologies()[threeSync]
	}

	// The instance managers get a folder of the test, and take the simulated /var/opt/mssql for another volume.
	options := writePasswordFiles(t)
	options.DataDir = t.TempDir()
	options.VolumesDir = "/var/opt"
	options.Volumes = []v1alpha1.VolumeKind{"mssql"}

	if r := simulate(t, p, options, os.Getenv("SIM_TRACE") != ""); r.hasFailed() || !s.checker.finished {
		t.Fatal(r.fullReport())
	}

	if len(s.blocked) > 0 {
		t.Logf("blocked: %q", s.blocked)
	}

	return s
}

func (c apiCase) coversCall(call apiCall) bool {
	isListOfKind := call == apiCall{caller: byOperator, verb: "list", resource: c.call.resource}
	return call == c.call || (c.restartsOperator && isListOfKind)
}

// keepOperatorRunning starts a new operator after each stopOperator. It takes mu.
func (s *apiSweep) keepOperatorRunning(ctx context.Context) {
	for ctx.Err() == nil {
		life, stop := context.WithCancel(ctx)

		s.world.mu.Lock()
		s.stopOperator = stop
		s.world.mu.Unlock()

		s.runOperator(life)
	}
}

func (s *apiSweep) admitCall(call apiCall) error {
	if call.caller == byPlugin {
		return nil
	}

	isCreated := s.stepTimes[stepCreation] > 0
	if !isCreated {
		s.sentAtStart[call] = true
	}

	if isCreated || call.verb == "watch" {
		s.sentLater[call] = true
	}

	if !s.isRefused(call) {
		return nil
	}

	s.world.traceLine("api", "refuses %s", call)

	if s.firstRefusal == 0 || s.world.now()-s.lastRefusal > persistsIfRepeatedWithin {
		s.firstRefusal = s.world.now()
	}

	s.lastRefusal = s.world.now()

	return s.failure
}

func (s *apiSweep) walkPath(context.Context) {
	s.world.mu.Lock()
	defer s.world.mu.Unlock()

	s.collector = s.newCollector()
	s.withoutLock(func() { time.Sleep(5 * time.Second) }) // in virtual time, for the start of the operator

	for _, step := range s.pathSteps() {
		s.stepName = step.name
		s.requestID = ""

		if step.name != stepCreation || s.fromStart {
			s.beginRefusal()
		}

		if step.name == stepCrash {
			s.restBeforeCrash()
		}

		if s.takeStep(step); s.fromStart && (step.name == stepCrash || !s.isRefusing) {
			break
		}

		if step.name == stepDeletedPod && s.restartsOperator {
			break
		}
	}

	s.endRefusal(instantStep(nil))
	s.checker.checkCopies()
	s.checker.finishRun()
}

// restBeforeCrash lets what the product has read before the refusal expire.
func (s *apiSweep) restBeforeCrash() {
	if s.restartsOperator {
		s.stopOperator()
	}

	s.outdateAppliedObjects()
	s.waitUpTo(shownWithin+pluginInterval, func() string { return "at rest" })

	if s.restartsOperator {
		s.checkErrorIsShown()
	}
}

// takeStep ends the refusal if it blocks the step. The next step begins it again.
func (s *apiSweep) takeStep(step sweepStep) {
	began := s.world.now()

	s.world.traceLine("sweep", "%s begins", step.name)
	step.begin()

	patience := cmp.Or(s.usualTimes[step.name], healWithin) + shownWithin + pluginInterval
	lacks := s.waitUpTo(patience, func() string { return s.pursueStep(step) })
	s.stepTimes[step.name] = s.world.now() - began

	switch {
	case lacks == "":
		return
	case s.firstRefusal == 0:
		s.failRun("nothing is refused, but %s", lacks)
	case !s.mayBlock(step.name):
		s.failRun("the step does not need the request, but %s", lacks)
	case s.whyNoWrites() != "" && !s.mayStopWrites(step.name):
		s.failRun("the request is not essential, but %s", s.whyNoWrites())
	}

	s.blocked = append(s.blocked, step.name+": "+lacks)

	untilDue := s.firstRefusal + shownWithin - s.world.now()
	if s.waitUpTo(untilDue, func() string { return s.pursueStep(step) }) != "" {
		s.checkErrorIsShown()
	}

	s.endRefusal(step)
}

// pursueStep returns why a step is not done, or "". Like a person, it repeats a request that was turned down.
func (s *apiSweep) pursueStep(step sweepStep) string {
	wasTurnedDown := slices.Contains([]string{v1alpha1.RequestRefused, v1alpha1.RequestFailed}, s.requestState())
	if wasTurnedDown && step.lacks() != "" && s.whyNotHealthy() == "" {
		s.world.traceLine("sweep", "turned down: %s", s.sweptResource().Status().LastRequest.Message)
		step.begin()
	}

	return cmp.Or(step.lacks(), s.whyNotHealthy())
}

func (s *apiSweep) beginRefusal() {
	s.isRefusing = true

	for _, table := range s.store.tables {
		table.wakeWatches()
	}
}

// endRefusal checks that the step is done in time, and that the plugin then has no complaint.
func (s *apiSweep) endRefusal(step sweepStep) {
	s.world.traceLine("sweep", "the refusal ends")
	s.isRefusing = false
	s.wasShown = false
	s.firstRefusal = 0

	lacks := s.waitUpTo(s.usualTimes[step.name]+healedWithin+s.extraHealingTime(), func() string {
		if lacks := s.pursueStep(step); lacks != "" {
			return lacks
		}

		shown := s.askPlugin()
		isWell := isCalledHealthy(shown) || (s.isEssentialCall() && onlyRecallsFailovers(shown))

		return lacksUnless(isWell && !s.showsError(shown), "status still complains")
	})
	if lacks != "" {
		s.failRun("the refusal has ended, but %s", lacks)
	}
}

// waitUpTo waits until nothing lacks, and otherwise returns what still does. It checks the plugin meanwhile.
func (s *apiSweep) waitUpTo(limit time.Duration, lacks func() string) string {
	for end := s.world.now() + limit; ; {
		s.withoutLock(func() { time.Sleep(2 * time.Second) }) // in virtual time
		s.openInstanceToWriter()
		s.checkHealthyIsTrue()

		if s.firstRefusal > 0 && s.lastRefusal-s.firstRefusal >= shownWithin && !s.wasShown {
			s.checkErrorIsShown()
		}

		if lack := lacks(); lack == "" || s.world.now() >= end {
			return lack
		}
	}
}

// checkHealthyIsTrue fails the run at the second untrue answer in a row, because the writer can be later than the
// plugin to notice a recovery.
func (s *apiSweep) checkHealthyIsTrue() {
	if s.whyNotHealthy() == "" {
		s.nextLookAt = s.world.now() + noticedWithin - pluginInterval
		s.wasUntrue = false
	}

	if s.world.now() < s.nextLookAt {
		return
	}

	s.nextLookAt = s.world.now() + pluginInterval

	isUntrue := isCalledHealthy(s.askPlugin()) && s.whyNotHealthy() != ""
	if isUntrue && s.wasUntrue {
		s.failRun("status says healthy, but %s", s.whyNotHealthy())
	}

	s.wasUntrue = isUntrue
}

func isCalledHealthy(shown plugin.Snapshot) bool {
	return diagnosis.IsGoodPhase(v1alpha1.Phase(shown.Verdict().Phase))
}

// onlyRecallsFailovers reports whether the only finding is that of repeated failovers, which stays for ten minutes.
func onlyRecallsFailovers(shown plugin.Snapshot) bool {
	causes := shown.Verdict().Diagnosis.Causes
	return len(causes) == 1 && causes[0].Findings[0].Reason == v1alpha1.ConditionRepeatedFailovers
}

func (s *apiSweep) checkErrorIsShown() {
	if s.isTakenForOutage() || s.hidesResource() {
		return
	}

	if s.wasShown = s.showsError(s.askPlugin()); !s.wasShown {
		s.failRun("status does not show the error")
	}
}

func (s *apiSweep) showsError(shown plugin.Snapshot) bool {
	text := unwrap(snapshotText(shown))
	if errors.Is(s.failure, errNeverAnswered) {
		return silenceWords.MatchString(text)
	}

	return strings.Contains(text, refusalWords)
}

func (s *apiSweep) askPlugin() (shown plugin.Snapshot) {
	var err error

	s.withoutLock(func() { shown, err = s.collector.ReadSnapshot(s.clients.ctx, groupName) })

	return orPanic(shown, err)
}

// withoutLock lets the world go on during wait. It does not return if the run has ended meanwhile.
func (s *apiSweep) withoutLock(wait func()) {
	func() {
		s.world.mu.Unlock()
		defer s.world.mu.Lock()

		wait()
	}()

	if s.checker.finished || s.clients.dead {
		runtime.Goexit()
	}
}

// failRun does not return.
func (s *apiSweep) failRun(format string, args ...any) {
	s.reportViolation("%s: %s\n%s", s.stepName, fmt.Sprintf(format, args...), snapshotText(s.askPlugin()))
	runtime.Goexit()
}

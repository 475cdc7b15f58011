//go:build linux

package simulation

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/screencheck"
)

var update = flag.Bool("update", false, "rewrite golden files")

const (
	// lookAfter is how long after an incident has begun the person reads status.
	lookAfter = 90 * time.Second
	// endsWithin is how long after the cure the group must be healthy again.
	endsWithin = 3 * time.Minute
)

// incident is one question of the exam. Its faults last until they are cured.
type incident struct {
	topology int
	settings userSettings
	// adjust changes the plan. It can be nil.
	adjust func(*plan)
	faults []fault
	// causes are the reasons of the root causes, in the order of the screen.
	causes []string
	// hidesWrites is true if the operator does not judge writes, as during a pause without a primary.
	hidesWrites bool
	// remaining are the causes that are left when the cure has brought writes back.
	remaining []string
	// endsSoonerThan replaces endsWithin where the cure leaves nothing slow to do.
	endsSoonerThan time.Duration
	// cure ends the incident. It runs with mu held.
	cure func(*cluster, screen)
}

func lasting(kind, target string, at time.Duration) fault {
	return fault{at: at, kind: kind, target: target, length: time.Hour}
}

func off(target string) fault { return lasting("poweroff", target, 0) }

// incidents returns the questions of the exam, by the names of their golden files.
func incidents() map[string]incident {
	all := incidentsOfGroup()
	maps.Copy(all, incidentsOfServers())

	return all
}

// incidentsOfGroup returns those that machines, the network and people cause.
func incidentsOfGroup() map[string]incident {
	const s = time.Second

	missing := []string{v1alpha1.ReasonReplicasMissing}

	return map[string]incident{
		"fence": {
			topology: threeSync,
			faults:   []fault{{kind: "fence", target: "node:2"}},
			causes:   []string{v1alpha1.ReasonReplicaFenced},
			cure:     runFirstSteps,
		},
		"fence_and_primary_off": {
			topology: threeSync,
			faults:   []fault{{kind: "fence", target: "node:2"}, off("node:2"), off("node:0")},
			causes:   []string{v1alpha1.ReasonReplicasMissing, v1alpha1.ReasonReplicaFenced},
			cure:     runFirstStepsAndMend,
		},
		"pause": {
			topology: threeSync,
			faults:   []fault{{kind: "pause"}},
			causes:   []string{v1alpha1.ReasonPaused},
			cure:     runFirstSteps,
		},
		"secondary_off": {topology: threeSync, faults: []fault{off("node:2")}, causes: missing, cure: mendFaults},
		"both_secondaries_off_under_required": {
			topology: threeSyncRequired,
			faults:   []fault{off("node:1"), off("node:2")},
			causes:   missing,
			cure:     mendFaults,
		},
		"partition": {
			topology: threeSyncRequired,
			faults:   []fault{lasting("cut-all-endpoints", "", 0)},
			causes:   []string{ag.ReasonAttemptsUsedUp},
			cure:     mendFaults,
		},
		"primary_and_secondary_off": {
			topology: threeSync,
			faults:   []fault{off("node:0"), off("node:1")},
			causes:   missing,
			cure:     mendFaults,
		},
		"primary_off_without_automatic_failover": {
			topology: threeSync,
			settings: userSettings{areDrawn: true, disablesAutomaticFailover: true},
			faults:   []fault{off("node:0")},
			causes:   missing,
			cure:     mendFaults,
		},
		"witness_off": {topology: withWitness, faults: []fault{off("node:2")}, causes: missing, cure: mendFaults},
		"secondary_of_a_pair_off_under_required": {
			topology: twoSync,
			adjust:   func(p *plan) { p.topology.requiresDurability = true },
			faults:   []fault{off("node:1")},
			causes:   missing,
			cure:     mendFaults,
		},
		"suspended_by_a_person": {
			topology: threeSync,
			faults:   []fault{{kind: "hand-suspend", target: "node:2"}},
			causes:   []string{ag.ReasonCopySuspended},
			cure:     runFirstSteps,
		},
		"suspended_by_a_forced_failover": {
			topology: twoSync,
			settings: userSettings{areDrawn: true},
			faults: []fault{
				{kind: "cast-off", target: "node:1", length: 50 * s},
				{at: 45 * s, kind: "order-force", target: "node:1"},
			},
			causes: []string{ag.ReasonCopySuspended},
			cure:   runFirstSteps,
		},
		"copy_opened_after_a_forced_failover": {
			topology: twoSync,
			settings: userSettings{areDrawn: true},
			faults: []fault{
				{kind: "cast-off", target: "node:1", length: 50 * s},
				{at: 45 * s, kind: "order-force", target: "node:1"},
				{at: 65 * s, kind: "open-copy", target: "node:0"},
			},
			causes: []string{ag.ReasonCopyInTheWay},
			cure:   runLastStep,
		},
		"lease_lost_and_primary_off": {
			topology: threeSync,
			faults:   []fault{off("node:0"), {at: 2 * s, kind: "lease-delete"}},
			causes:   []string{ag.ReasonAuthorityLost},
			cure:     mendFaults,
		},
		"pause_and_primary_off": {
			topology:    threeSync,
			faults:      []fault{{kind: "pause"}, lasting("poweroff", "node:0", 5*s)},
			causes:      []string{v1alpha1.ReasonPaused, v1alpha1.ReasonReplicasMissing},
			hidesWrites: true,
			cure:        runFirstStepsAndMend,
		},
		"suspended_copy_and_secondary_off": {
			topology: threeSyncRequired,
			faults:   []fault{{kind: "hand-suspend", target: "node:1"}, off("node:2")},
			causes:   []string{ag.ReasonCopySuspended, v1alpha1.ReasonReplicasMissing},
			cure:     runFirstStepsAndMend,
		},
	}
}

// incidentsOfServers returns those that begin in a server's process, its databases or its volume.
func incidentsOfServers() map[string]incident {
	suspect := func(target string) fault { return fault{kind: "suspect", target: target} }
	backOff := func(p *plan) { p.backOff = &backOffPlan{} }

	return map[string]incident{
		"suspect_secondary": {
			topology: threeSync,
			faults:   []fault{suspect("node:2")},
			causes:   []string{v1alpha1.ReasonVolumeDamaged},
			cure:     runFirstSteps,
		},
		"suspect_primary_without_automatic_failover": {
			topology:  threeSync,
			settings:  userSettings{areDrawn: true, disablesAutomaticFailover: true},
			adjust:    func(p *plan) { p.wholeManagers = true },
			faults:    []fault{suspect("node:0")},
			causes:    []string{v1alpha1.ReasonDatabaseUnusable},
			remaining: []string{v1alpha1.ReasonVolumeDamaged},
			cure:      runFirstSteps,
		},
		"crash_loop_of_the_primary": {
			topology: threeSync,
			adjust:   backOff,
			faults:   []fault{lasting("crash-loop", "node:0", 0)},
			causes:   []string{v1alpha1.ReasonServerDoesNotStart},
			cure:     mendFaults,
		},
		"hung_secondary": {
			topology: threeSync,
			faults:   []fault{lasting("freeze", "node:2", 0)},
			causes:   []string{v1alpha1.ReasonReplicasMissing},
			cure:     mendFaults,
		},
		"refused_statement_after_a_wiped_volume": {
			topology: threeSync,
			faults: []fault{
				{kind: "refuse", target: "node:0", argument: "CREATE CERTIFICATE", length: time.Hour},
				{at: time.Second, kind: "wipe-volume", target: "node:2"},
			},
			causes:         []string{v1alpha1.ReasonStatementRefused},
			endsSoonerThan: time.Minute,
			cure:           mendFaults,
		},
		"suspect_secondary_and_witness_off": {
			topology: withWitness,
			faults:   []fault{suspect("node:1"), off("node:2")},
			causes:   []string{v1alpha1.ReasonReplicasMissing, v1alpha1.ReasonVolumeDamaged},
			cure:     runFirstStepsAndMend,
		},
		"fence_and_crash_loop": {
			topology: threeSync,
			adjust:   backOff,
			faults:   []fault{{kind: "fence", target: "node:1"}, lasting("crash-loop", "node:2", 0)},
			causes:   []string{v1alpha1.ReasonServerDoesNotStart, v1alpha1.ReasonReplicaFenced},
			cure:     runFirstStepsAndMend,
		},
	}
}

// mendFaults starts the machines, and repairs the network. Nobody follows any advice afterwards.
func mendFaults(c *cluster, _ screen) { c.faults.undoAllFaults() }

// runFirstSteps runs the first step of each cause, if that has a command that changes something.
func runFirstSteps(c *cluster, shown screen) {
	offers, err := readScreen(shown)
	if err != nil {
		c.reportViolation("status: %v", err)
	}

	c.checker.runStep(slices.DeleteFunc(offers, func(o offer) bool {
		return o.line != o.cause.Steps[0].Command || effectsByVerb()[o.verb] == nil
	}))
}

// runLastStep runs the last command on the screen.
func runLastStep(c *cluster, shown screen) {
	offers, err := readScreen(shown)
	if err != nil || len(offers) == 0 {
		c.reportViolation("status has no command: %v", err)
		return
	}

	c.checker.runStep(offers[len(offers)-1:])
}

func runFirstStepsAndMend(c *cluster, shown screen) {
	runFirstSteps(c, shown)
	mendFaults(c, shown)
}

// sitting is one run of an incident. Its methods run with mu held.
type sitting struct {
	incident

	cluster *cluster
	// shown is what the person has read, and clientWrote whether commits succeeded at that time.
	shown       screen
	clientWrote bool
	hasEnded    bool
}

func (s *sitting) stage(c *cluster) {
	s.cluster = c
	c.world.runAt(faultsBeginAt, c.checker.storeStatusLoop)

	for _, f := range s.faults {
		c.world.runAt(settledAt+f.at, func() { c.faults.injectFault(f) })
	}

	c.world.runAt(settledAt+lookAfter, func() {
		s.shown = s.look()
		s.clientWrote = c.checker.acceptsWrites()
		s.cure(c, s.shown)
		s.awaitEnd()
	})
}

func (s *sitting) look() screen {
	if leader := s.cluster.faults.actingController(); leader == nil || !leader.hasReport {
		return screen{text: "no controller has finished a pass"}
	}

	shown, err := s.cluster.checker.statusScreen()
	if err != nil {
		s.cluster.reportViolation("status: %v", err)
	}

	return shown
}

func (s *sitting) awaitEnd() {
	c := s.cluster
	shown := s.look()
	isWell := shown.found.Writes == diagnosis.WritesOK && slices.Equal(causesOn(shown), s.remaining)

	limit := endsWithin
	if s.endsSoonerThan > 0 {
		limit = s.endsSoonerThan
	}

	switch {
	case isWell && c.checker.acceptsWrites():
		s.hasEnded = true
		c.checker.finishRun()
	case c.world.now() > settledAt+lookAfter+limit:
		c.reportViolation("the cure has not ended the incident:\n%s", shown.text)
	default:
		c.world.runAfter(5*time.Second, s.awaitEnd)
	}
}

// For each incident, status names the root causes, agrees with the client about writes, and leads to the cure.
func TestSlow_StatusPassesTheExam(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for name, question := range incidents() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := sit(t, question)
			s.checkAnswers(t)
			compareWithGoldenFile(t, filepath.Join("testdata", "exam", name+".txt"), s.shown.text)
		})
	}
}

// sit runs an incident, and fails the test unless the cure ends it.
func sit(t *testing.T, question incident) *sitting {
	t.Helper()

	s := &sitting{incident: question}
	p := scriptedPlan(s.topology)
	p.settings = s.settings
	p.script = s.stage

	if s.adjust != nil {
		s.adjust(&p)
	}

	options := writePasswordFiles(t)
	options.DataDir = t.TempDir()

	if r := simulate(t, p, options, os.Getenv("SIM_TRACE") != ""); r.hasFailed() || !s.hasEnded {
		t.Error(r.fullReport())
	}

	return s
}

func (s *sitting) checkAnswers(t *testing.T) {
	t.Helper()

	found := s.shown.found

	if causes := causesOn(s.shown); !slices.Equal(causes, s.causes) {
		t.Errorf("the causes are %s, want %s", strings.Join(causes, ", "), strings.Join(s.causes, ", "))
	}

	writes, downFor := diagnosis.WritesOK, time.Duration(0)
	if !s.clientWrote {
		writes, downFor = diagnosis.WritesFail, screencheck.ExplainedWithin
	}

	if s.hidesWrites {
		writes = diagnosis.WritesUnknown
	}

	if found.Writes != writes {
		t.Errorf("writes are %s for status, and %s for the client", found.Writes, writes)
	}

	if err := screencheck.Check(found, downFor); err != nil {
		t.Error(err)
	}
}

func causesOn(shown screen) (reasons []string) {
	for _, cause := range shown.found.Causes {
		reasons = append(reasons, cause.Reason())
	}

	return reasons
}

func compareWithGoldenFile(t *testing.T, path, got string) {
	t.Helper()

	if *update {
		if err := os.WriteFile(path, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

// While the secondaries of a group under Required stay away, the last resorts on the screen bring writes back.
func TestSlow_LastResortsEndAnOutageUnderRequired(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for _, name := range []string{
		"both_secondaries_off_under_required", "secondary_of_a_pair_off_under_required", "partition",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			question := incidents()[name]
			question.cure = runLastResorts
			question.remaining = question.causes

			sit(t, question)
		})
	}
}

// runLastResorts runs the steps that can lose data one after the other, until writes work.
func runLastResorts(c *cluster, shown screen) {
	offers, err := readScreen(shown)
	if err != nil {
		c.reportViolation("status: %v", err)
	}

	for i, o := range slices.DeleteFunc(offers, func(o offer) bool { return !o.step.LosesData() }) {
		c.world.runAfter(time.Duration(i)*30*time.Second, func() {
			if !c.checker.acceptsWrites() {
				c.checker.runStep([]offer{o})
			}
		})
	}
}

//go:build linux

package simulation

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestManagersOf040AreDrawnOnlyAboveTheirThreshold(t *testing.T) {
	t.Parallel()

	expectDrawnOnlyAbove(t, seedsBefore040, func(p plan) []int { return p.managers040 })
}

// expectDrawnOnlyAbove checks which replicas get managers of one release in the seeds around its threshold.
func expectDrawnOnlyAbove(t *testing.T, threshold uint64, ofRelease func(plan) []int) {
	t.Helper()

	for _, draw := range []func(uint64) plan{mixedPlan, backupsPlan} {
		var none, some, all int

		for n := range uint64(300) {
			if p := draw(threshold - n); ofRelease(p) != nil {
				t.Fatalf("%s has managers of the release: %v", p.name(), ofRelease(p))
			}

			p := draw(threshold + 1 + n)

			older := slices.Concat(
				p.managers010, p.managers020, p.managers030, p.managers040, p.managers050, p.managers060, p.managers070,
				p.managers080,
			)
			for i, replica := range older {
				if slices.Contains(older[:i], replica) {
					t.Errorf("in %s, replica %d has a manager of two releases", p.name(), replica)
				}
			}

			switch len(ofRelease(p)) {
			case 0:
				none++
			case len(p.topology.modes):
				all++
			default:
				some++
			}
		}

		if min(none, some, all) < 5 {
			t.Errorf("schedules in which no manager is of the release: %d, some: %d, all: %d", none, some, all)
		}
	}
}

func TestAManagerOf040AnswersAsThatRelease(t *testing.T) {
	t.Parallel()

	want := ag.ManagerStatus{
		Version:       "0.4.0",
		Level:         4,
		Nonce:         "run",
		ChangeCounter: 7,
		Uploading:     true,
		Backlog:       &ag.Backlog{},
	}
	today := want
	today.Version = "9.0.0"
	today.Level = 9

	if diff := cmp.Diff(want, status040(today)); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}

	answer, err := newHandler040(nil).Task(t.Context(), ag.Task{Kind: "later"})
	if err != nil || answer.State != ag.TaskRefused {
		t.Errorf("a later kind of task: %+v, %v", answer, err)
	}
}

func TestOnlyTheChosenReplicasGetOlderManagers(t *testing.T) {
	t.Parallel()

	p := ordinaryPlanWith(2)
	p.managers040 = []int{1}
	p.managers050 = []int{2}
	options := writePasswordFiles(t)

	versions := map[int]string{}

	report := runInBubble(t, p, false, func(w *world) {
		c := newCluster(w, p, options)

		w.mu.Lock()
		for _, n := range c.nodes {
			n.startContainer()

			if h, ok := n.manager.handler.(olderHandler); ok {
				versions[n.index] = h.status(ag.ManagerStatus{}).Version
			}
		}

		c.killAllProcesses()
		w.mu.Unlock()

		w.stop()
	})
	if report != nil {
		t.Fatal(report)
	}

	if diff := cmp.Diff(map[int]string{1: "0.4.0", 2: "0.5.0"}, versions); diff != "" {
		t.Errorf("versions by replica (-want +got):\n%s", diff)
	}
}

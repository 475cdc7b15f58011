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

	for _, draw := range []func(uint64) plan{newPlan, backupsPlan} {
		var none, some, all int

		for n := range uint64(100) {
			if p := draw(seedsBefore040 - n); p.of040 != nil {
				t.Fatalf("%s has managers of 0.4.0: %v", p.name(), p.of040)
			}

			p := draw(seedsBefore040 + 1 + n)
			for _, replica := range slices.Concat(p.released, p.of020, p.of030) {
				if slices.Contains(p.of040, replica) {
					t.Errorf("in %s, replica %d has a manager of two releases", p.name(), replica)
				}
			}

			switch len(p.of040) {
			case 0:
				none++
			case len(p.topology.modes):
				all++
			default:
				some++
			}
		}

		if min(none, some, all) < 5 {
			t.Errorf("schedules in which no manager is of 0.4.0: %d, some: %d, all: %d", none, some, all)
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

	answer, err := handler040{}.Task(t.Context(), ag.Task{Kind: "later"})
	if err != nil || answer.State != ag.TaskRefused {
		t.Errorf("a later kind of task: %+v, %v", answer, err)
	}
}

func TestOnlyTheChosenReplicasGetManagersOf040(t *testing.T) {
	t.Parallel()

	p := ordinaryWith(2)
	p.of040 = []int{1}
	options := passwords(t)

	var of040 []int

	report := runInBubble(t, p, false, func(w *world) {
		c := newCluster(w, p, options)

		w.mu.Lock()
		for _, n := range c.nodes {
			n.startContainer()

			if _, ok := n.manager.handler.(handler040); ok {
				of040 = append(of040, n.index)
			}
		}

		c.kill()
		w.mu.Unlock()

		w.stop()
	})
	if report != nil {
		t.Fatal(report)
	}

	if !slices.Equal(of040, p.of040) {
		t.Errorf("replicas %v answer as 0.4.0, want %v", of040, p.of040)
	}
}

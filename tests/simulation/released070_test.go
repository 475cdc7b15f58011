//go:build linux

package simulation

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestManagersOf070AreDrawnOnlyAboveTheirThreshold(t *testing.T) {
	t.Parallel()

	expectDrawnOnlyAbove(t, seedsBefore070, func(p plan) []int { return p.managers070 })
}

func TestAManagerOf070AnswersAsThatRelease(t *testing.T) {
	t.Parallel()

	want := ag.ManagerStatus{
		Version:         "0.7.0",
		Level:           5,
		Term:            ag.Term{Epoch: 3, Primary: "ag1-0"},
		NominatedIn:     4,
		RefusedRequests: []ag.RefusedRequest{{Verb: "update", Resource: "leases"}},
		StaysAtZero:     true,
	}
	today := want
	today.Version = "9.0.0"
	today.Level = 9

	if diff := cmp.Diff(want, status070(today)); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}

	answer, err := newHandler070(nil).Task(t.Context(), ag.Task{Kind: "later"})
	if err != nil || answer.State != ag.TaskRefused {
		t.Errorf("a later kind of task: %+v, %v", answer, err)
	}
}

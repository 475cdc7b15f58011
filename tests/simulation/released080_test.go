//go:build linux

package simulation

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestManagersOf080AreDrawnOnlyAboveTheirThreshold(t *testing.T) {
	t.Parallel()

	expectDrawnOnlyAbove(t, seedsBefore080, func(p plan) []int { return p.managers080 })
}

type handlerWithObjects struct{ managerapi.Handler }

func (handlerWithObjects) Objects(context.Context, string, managerapi.ObjectsRequest) ([]byte, error) {
	return []byte("{}"), nil
}

func TestAManagerOf080AnswersAsThatRelease(t *testing.T) {
	t.Parallel()

	want := ag.ManagerStatus{Version: "0.8.0", Level: 5, NominatedIn: 4, EarlierNominations: []int64{3}}
	today := want
	today.Version = "9.0.0"
	today.Level = 9

	if diff := cmp.Diff(want, status080(today)); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}

	if diff := cmp.Diff(ag.ManagerStatus{NominatedIn: 4}, withOnlyMembers(today, []string{"nominatedIn"})); diff != "" {
		t.Errorf("status without later members (-want +got):\n%s", diff)
	}

	handler := newHandler080(handlerWithObjects{})
	if _, err := handler.Objects(t.Context(), "ag1-1", managerapi.ObjectsRequest{Final: true}); err != nil {
		t.Errorf("the final list of logins and jobs: %v", err)
	}

	answer, err := handler.Task(t.Context(), ag.Task{Kind: "later"})
	if err != nil || answer.State != ag.TaskRefused {
		t.Errorf("a later kind of task: %+v, %v", answer, err)
	}
}

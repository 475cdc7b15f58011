package events

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestRunningJobs_AreNamedOnceWhenThePrimaryMoves(t *testing.T) {
	t.Parallel()

	var status v1alpha1.SQLServerAvailabilityGroupStatus
	var events []string
	for _, x := range []struct {
		primary string
		running []string
		silent  bool
	}{
		{primary: "ag1-0", running: []string{"short"}},
		{primary: "ag1-0", running: []string{"etl", "backup"}},
		{primary: "ag1-0", silent: true},
		{},
		{primary: "ag1-1", silent: true},
		{primary: "ag1-1"},
		{primary: "ag1-0"},
	} {
		var snap ag.Snapshot
		if !x.silent {
			snap.Replicas = []ag.Replica{{
				Name:    x.primary,
				Manager: ag.ManagerStatus{Objects: &ag.ServerObjects{RunningJobs: x.running}},
			}}
		}

		next := status

		next.PrimaryReplica = x.primary
		next.RunningJobs = RunningJobs(status.RunningJobs, snap, x.primary)
		for _, e := range interruptedJobEvents(status, next) {
			events = append(events, e.Reason+" "+e.Note)
		}

		status = next
	}

	if len(events) != 1 ||
		!strings.HasPrefix(events[0], "JobInterrupted running on ag1-0 when ag1-1 became the primary: etl, backup") {
		t.Errorf("events: %q", events)
	}
}

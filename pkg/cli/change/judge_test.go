package change_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

func TestInStep_NeedsEveryDatabase(t *testing.T) {
	t.Parallel()
	behind := func(sync string) []v1alpha1.ReplicaDatabaseStatus {
		return []v1alpha1.ReplicaDatabaseStatus{{Name: "orders", SynchronizationState: sync}}
	}
	for name, c := range map[string]struct {
		mode      v1alpha1.AvailabilityMode
		worst     string
		databases []v1alpha1.ReplicaDatabaseStatus
		want      bool
	}{
		"a group without databases":           {v1alpha1.SynchronousCommit, "", nil, true},
		"every database":                      {v1alpha1.SynchronousCommit, "SYNCHRONIZED", nil, true},
		"behind":                              {v1alpha1.SynchronousCommit, "SYNCHRONIZING", behind("SYNCHRONIZING"), false},
		"its only database is being seeded":   {v1alpha1.SynchronousCommit, "", behind(""), false},
		"one of its databases is seeded":      {v1alpha1.SynchronousCommit, "SYNCHRONIZED", behind(""), false},
		"asynchronous":                        {v1alpha1.AsynchronousCommit, "SYNCHRONIZING", nil, true},
		"asynchronous, and being seeded":      {v1alpha1.AsynchronousCommit, "SYNCHRONIZING", behind(""), false},
		"asynchronous, and does not go on":    {v1alpha1.AsynchronousCommit, "NOT SYNCHRONIZING", behind("NOT SYNCHRONIZING"), false},
		"a witness, which never has any data": {v1alpha1.ConfigurationOnly, "", nil, true},
	} {
		r := v1alpha1.ReplicaStatus{Role: "SECONDARY", Ready: true, Connected: true, AvailabilityMode: c.mode, SynchronizationState: c.worst, Databases: c.databases}
		if got := change.InStep(&r); got != c.want {
			t.Errorf("%s: in step %t, want %t", name, got, c.want)
		}
	}
}

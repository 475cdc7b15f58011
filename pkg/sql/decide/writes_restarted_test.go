package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The primary keeps the session of a restarted secondary until that times out, and commits wait meanwhile.
func TestAShortWaitIsSlowIfASynchronizedSecondaryHasLostItsRole(t *testing.T) {
	t.Parallel()

	cases := map[string]struct {
		role                 ag.Role
		commitWait, lockWait time.Duration
		want                 bool
	}{
		"a commit waits":                 {ag.RoleResolving, time.Millisecond, 0, true},
		"a canceled commit holds a lock": {ag.RoleResolving, 0, time.Millisecond, true},
		"the secondary follows":          {ag.RoleSecondary, time.Millisecond, time.Millisecond, false},
		"nothing waits":                  {ag.RoleResolving, 0, 0, false},
	}

	for name, c := range cases {
		in := settledInput(t)
		in.Snapshot.Find("mssql-1").Local.Role = c.role

		primary := in.Snapshot.Find("mssql-0")
		primary.Local.CommitWait = c.commitWait
		primary.Local.LockWait = c.lockWait

		if got := (Pass{Snapshot: in.Snapshot}).commitsAreSlow(primary); got != c.want {
			t.Errorf("%s: commits are slow: %t, want %t", name, got, c.want)
		}
	}
}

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

// A primary that was frozen can keep a session that its secondary has already given up.
func TestAShortWaitIsSlowIfASecondaryHasGivenUpItsSession(t *testing.T) {
	t.Parallel()

	for seenByPrimary, want := range map[ag.SyncState]bool{ag.SyncSynchronized: true, ag.SyncNotSynchronizing: false} {
		in := settledInput(t)

		secondary := in.Snapshot.Find("mssql-1")
		secondary.Local.Databases = append(secondary.Local.Databases,
			ag.Database{Name: "other", Sync: ag.SyncNotSynchronizing})
		secondary.SeenByPrimary.Databases = append(secondary.SeenByPrimary.Databases,
			ag.Database{Name: "other", Sync: seenByPrimary})

		primary := in.Snapshot.Find("mssql-0")
		primary.Local.LockWait = time.Millisecond

		if got := (Pass{Snapshot: in.Snapshot}).commitsAreSlow(primary); got != want {
			t.Errorf("the primary shows the copy as %s: commits are slow: %t, want %t", seenByPrimary, got, want)
		}
	}
}

package observe_test

import (
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func primaryAndSecondary() ag.Snapshot {
	return ag.Snapshot{Replicas: []ag.Replica{
		{
			Name: "ag1-0",
			Local: ag.Local{
				Reach:          ag.ReachOK,
				Role:           ag.RolePrimary,
				LeaseRemaining: 9 * time.Second,
				Databases:      []ag.Database{{Name: "app", HardenedLSN: "1"}},
				UserDatabases:  []ag.UserDatabase{{Name: "app"}},
			},
			Manager: ag.ManagerStatus{
				Reach:           ag.ReachOK,
				StartedAgo:      time.Hour,
				LastFailsafeAgo: -1,
				Objects:         &ag.ServerObjects{},
				Archive:         &backup.Summary{},
				Volumes:         []ag.VolumeUse{{Kind: "data", UsedBytes: 41, AvailableBytes: 59}},
			},
		},
		{
			Name: "ag1-1",
			SeenByPrimary: &ag.Remote{
				Connected: true,
				Databases: []ag.Database{{Name: "app", Sync: ag.SyncSynchronized}},
			},
		},
	}}
}

func TestStableDropsOnlyWhatChangesWhileNothingHappens(t *testing.T) {
	t.Parallel()

	type change func(l *ag.Local, m *ag.ManagerStatus, r *ag.Remote)
	for name, tt := range map[string]struct {
		change  change
		differs bool
	}{
		"time passes": {
			change: func(l *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) {
				l.At = time.Unix(5, 0)
				l.LeaseRemaining = time.Second
				l.UserDatabases[0].AgeMinutes = 3
				m.StartedAgo = 2 * time.Hour
				m.GrantedAgo = time.Hour
				m.MeasuredAgo = time.Second
				m.Objects.SyncedAgo = time.Second
				m.Volumes[0].Ago = time.Second
				m.Diagnostics = &ag.Diagnostics{Ago: time.Second, System: 1}
			},
			differs: false,
		},
		"clients write": {
			change: func(l *ag.Local, m *ag.ManagerStatus, r *ag.Remote) {
				l.Databases[0].HardenedLSN = "2"
				l.CommitWait = 20 * time.Millisecond
				l.LockWait = time.Minute
				r.Databases[0].SendQueueKB, r.Databases[0].RedoQueueKB, r.Databases[0].LagSeconds = 1, 2, 3
				m.Volumes[0].UsedBytes, m.Volumes[0].AvailableBytes = 44, 56
			},
			differs: false,
		},
		"a log backup": {
			change: func(_ *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) {
				m.Archive.Until = time.Unix(5, 0)
				m.Archive.SpoolFiles = 1
				m.Backups = &ag.BackupHistory{}
			},
			differs: false,
		},
		"a commit waits": {
			change:  func(l *ag.Local, _ *ag.ManagerStatus, _ *ag.Remote) { l.CommitWait = time.Second },
			differs: true,
		},
		"the write lease runs out": {
			change:  func(l *ag.Local, _ *ag.ManagerStatus, _ *ag.Remote) { l.LeaseRemaining = 0 },
			differs: true,
		},
		"a configuration commit": {
			change:  func(l *ag.Local, _ *ag.ManagerStatus, _ *ag.Remote) { l.CommitPendingFor = time.Millisecond },
			differs: true,
		},
		"a suspect database": {
			change:  func(l *ag.Local, _ *ag.ManagerStatus, _ *ag.Remote) { l.Databases[0].State = ag.DatabaseSuspect },
			differs: true,
		},
		"a suspended copy": {
			change:  func(_ *ag.Local, _ *ag.ManagerStatus, r *ag.Remote) { r.Databases[0].Suspended = true },
			differs: true,
		},
		"a failsafe answer": {
			change:  func(_ *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) { m.LastFailsafeAgo = time.Second },
			differs: true,
		},
		"a failed health check": {
			change: func(_ *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) {
				m.Diagnostics = &ag.Diagnostics{Failures: 1}
			},
			differs: true,
		},
		"an error that fails no health check": {
			change: func(_ *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) {
				m.Diagnostics = &ag.Diagnostics{Resource: ag.ComponentError}
			},
			differs: true,
		},
		"backups fail": {
			change:  func(_ *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) { m.Archive.Problems = []backup.Problem{{}} },
			differs: true,
		},
		"a volume fills": {
			change:  func(_ *ag.Local, m *ag.ManagerStatus, _ *ag.Remote) { m.Volumes[0].AvailableBytes = 40 },
			differs: true,
		},
	} {
		before := primaryAndSecondary()
		after := primaryAndSecondary()
		tt.change(&after.Replicas[0].Local, &after.Replicas[0].Manager, after.Replicas[1].SeenByPrimary)

		if differs := !observe.StableStateOf(before, "ag1-0").Equal(
			observe.StableStateOf(after, "ag1-0"),
		); differs != tt.differs {
			t.Errorf("%s: differs = %t", name, differs)
		}

		if r := before.Replicas[0]; r.Local.Databases[0].HardenedLSN != "1" || r.Manager.Volumes[0].UsedBytes != 41 {
			t.Errorf("%s: the snapshot was changed", name)
		}
	}
}

func TestStableCountsTheLogOfAFailingBackupInSteps(t *testing.T) {
	t.Parallel()

	with := func(percent int) observe.StableState {
		s := primaryAndSecondary()
		s.Replicas[0].Manager.Archive.Problems = []backup.Problem{{
			LogPercent: percent,
			LogFullAt:  time.Unix(int64(percent), 0),
		}}

		return observe.StableStateOf(s, "ag1-0")
	}
	if !with(41).Equal(with(44)) || with(44).Equal(with(45)) {
		t.Error("only a multiple of 5 % is a difference")
	}
}

func TestAnOverdueReplicaGetsTheRestOfItsTimeButAtLeastHalf(t *testing.T) {
	t.Parallel()

	const ms = time.Millisecond
	for overdue, want := range map[time.Duration]time.Duration{
		0:           1900 * ms,
		400 * ms:    1500 * ms,
		time.Minute: 950 * ms,
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &delayedServer{fixture: &fixture{}}
			s.pods = []ag.Pod{{Exists: true, IP: "10.0.0.1"}}
			o := observe.Observer{
				Cluster:  s,
				Servers:  s,
				Managers: s,
				Clock:    clock.RealClock{},
				Overdue:  func(ag.Key, string) time.Duration { return overdue },
			}

			p := ag.Policy{
				GroupName: "ag1",
				Timing:    ag.Timing{RenewInterval: 2 * time.Second},
				Replicas:  []ag.ReplicaPolicy{{Name: "ag1-0"}},
			}
			began := time.Now()
			if _, err := o.Observe(t.Context(), ag.Key{}, p, "ag1-0"); err != nil || time.Since(began) != want {
				t.Errorf("overdue for %s: the pass took %s, want %s: %v", overdue, time.Since(began), want, err)
			}
		})
	}
}

// A snapshot has the view of one primary only, and which one depends on the Lease.
func TestStableGivesNoPrimaryTheViewOfAnother(t *testing.T) {
	t.Parallel()

	s := primaryAndSecondary()
	s.Replicas[1].Local.Role = ag.RolePrimary
	if others := observe.StableStateOf(s, "ag1-1").Others; others != nil {
		t.Errorf("ag1-1 is said to report %+v", others)
	}
}

//go:build linux

package instance

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func (p managerPeers) BackupFacts(ctx context.Context, peer managerapi.Peer) (managerapi.BackupFacts, error) {
	m, err := p.manager(peer.Name)
	if err != nil {
		return managerapi.BackupFacts{}, err
	}

	return handler{m}.BackupFacts(ctx)
}

// The scheduler beside the real loops for the Lease and for joining: package backups has the scenarios,
// with stand-ins for those.
func TestBackups_FollowTheLeaseThroughAFailover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 2, true)
		bucket := storetest.New()
		policy := backup.Policy{
			Mode:               backup.ModeManaged,
			Archive:            "ag1-test01",
			Full:               backup.Never,
			Differential:       backup.Never,
			LogIntervalSeconds: 3600,
			RetentionDays:      1,
		}
		ctx, cancel := context.WithCancel(t.Context())
		var loops sync.WaitGroup
		t.Cleanup(func() { cancel(); loops.Wait() })
		g.declared(0, "orders")

		for _, m := range g.managers {
			m.site.Ports = spool.Ports{
				Disk:        spool.Directory(t.TempDir()),
				Policy:      func() *backup.Policy { return &policy },
				Credentials: func() (backup.Credentials, error) { return backup.Credentials{}, nil },
				Connect: func(backup.Location, backup.Credentials) (spool.Remote, error) {
					return spool.InProcess(bucket), nil
				},
			}
			loops.Go(func() { m.backups.Loop(ctx) })
			loops.Go(func() { m.backups.TaskLoop(ctx) })
		}

		defer loops.Wait() // before the spools are removed
		defer cancel()
		restorable := func(i int, after time.Time) {
			g.until("the store has orders", func() bool {
				s := g.managers[i].buildStatus().Archive
				return s != nil && s.Known && s.Databases == 1 && s.Until.After(after)
			})
		}
		restorable(0, time.Time{})
		g.run(0, "USE orders; CREATE TABLE t (v int)")
		written := time.Now()
		g.failover(0, 1)
		restorable(1, written)
		g.until("a requested log backup is done", func() bool {
			a, err := handler{g.managers[1]}.Task(ctx, ag.Task{
				ID:     "log",
				Kind:   ag.TaskBackup,
				AGUID:  g.managers[1].Config.UID,
				Epoch:  g.epoch(),
				Backup: &ag.BackupTask{Log: true},
			})
			if err != nil || a.Error != nil {
				t.Fatalf("%+v, %v", a.Error, err)
			}

			return a.State == ag.TaskDone
		})

		a, err := archive.Open(ctx, bucket, policy.Archive)
		if err != nil {
			t.Fatal(err)
		}

		plan, err := a.Plan(ctx, archive.Request{Database: "orders", At: written})
		if err != nil {
			t.Fatal(err)
		}

		first := plan.Steps[0].Set
		last := plan.Steps[len(plan.Steps)-1].Set
		if first.Epoch != 1 {
			t.Errorf("the first set is not of epoch 1: %+v", plan.Steps)
		}

		if last.Epoch > 2 {
			t.Errorf("the last set is of an epoch after 2: %+v", plan.Steps)
		}

		if last.PreviousEpoch != last.Epoch-1 {
			t.Errorf("the last set does not follow the epoch before its own: %+v", plan.Steps)
		}

		if last.Kind != chain.Log {
			t.Errorf("the last set is not a log backup: %+v", plan.Steps)
		}
	})
}

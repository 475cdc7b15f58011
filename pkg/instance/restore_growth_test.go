//go:build linux

package instance

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestRestore_AsksTheOperatorForALargerVolume(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const gib = 1 << 30

		var space atomic.Pointer[spool.Space]
		space.Store(&spool.Space{Total: gib, Free: gib})

		g := restoreGroup(t, func(b *managerFixture) {
			b.m.Config.MaxSizes = map[v1alpha1.VolumeKind]int64{v1alpha1.VolumeData: 10 * gib}
			b.spool.Measure = func() (spool.Volumes, error) {
				return spool.Volumes{v1alpha1.VolumeData: *space.Load()}, nil
			}
		})
		primary := g.managers[0]
		go primary.meter.Loop(t.Context())

		space.Store(&spool.Space{Total: gib, Free: 1 << 20})

		task := ag.RestoreTask{
			Identity: "copy",
			Name:     "copy",
			Outcome:  ag.RestoreBeside,
			Source:   backup.Source{Database: "orders"},
		}
		g.until("the status asks for a larger volume", func() bool {
			if answer := primary.restorer.Ask(task); answer.State != ag.TaskRunning {
				t.Fatalf("the restore does not wait for the volume: %s, %v", answer.State, answer.Error)
			}

			volumes := primary.buildStatus().Volumes

			return len(volumes) > 0 && volumes[0].AwaitedBytes > gib
		})

		space.Store(&spool.Space{Total: 4 * gib, Free: 3 * gib})

		if rows := g.restore("orders", "copy", ag.RestoreBeside); rows != "1" {
			t.Errorf("the restored database has %s rows, want 1", rows)
		}
	})
}

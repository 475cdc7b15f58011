//go:build linux

package benchbackup

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/restores"
)

const (
	chainLogs = 300
	// downloadsAtOnce is as many as a restore has under way.
	downloadsAtOnce = 4
	// overlapLimit bounds a restore, as a multiple of the longer of its two halves.
	overlapLimit = 1.3
)

// distant delays each download, as a store does that is not on the same machine.
type distant struct {
	spool.Mover
	latency time.Duration
}

func (d distant) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	local.Sleep(ctx, d.latency)
	return d.Mover.Download(ctx, object, path, progress)
}

// restore compares a restore of a long chain with its downloads alone and with its RESTORE statements alone. The
// simulated server and a store on the same machine take almost no time, so both are slowed until they take about as
// long as each other. A restore that does one after the other then has a ratio near 2.
func (b bench) restore(t *testing.T) {
	r := restores.New(t, b.open(t, b.weed.Endpoint))
	r.Create("orders")
	r.BackUp("orders", chain.Full)

	for i := range chainLogs {
		r.Insert("orders", i)
		r.BackUp("orders", chain.Log)
	}

	r.Run("DROP DATABASE orders")
	dir := t.TempDir()
	downloadAll(t, r, dir)
	const perLog = 20 * time.Millisecond
	r.Run("EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'%d'", r.Sets[1].RawBytes*int64(time.Second/perLog))
	restoring := timed(func() { restoreAll(r, dir) })
	r.Remote.Mover = distant{Mover: r.Remote.Mover, latency: restoring * downloadsAtOnce / time.Duration(len(r.Sets))}
	downloading := timed(func() { downloadAll(t, r, dir) })

	both := timed(func() { r.Restored(restores.Task("orders", time.Time{}, "orders", ag.RestoreOrdinary)) })
	ratio := float64(both) / float64(max(downloading, restoring))
	t.Logf("%d logs: downloading alone %s, restoring alone %s, the restore with its plan and checks %s: "+
		"%.2f of the longer (limit %.1f)",
		chainLogs, downloading, restoring, both, ratio, overlapLimit)

	if rows := len(r.Rows("orders")); rows != chainLogs || ratio > overlapLimit {
		t.Errorf("%d rows, ratio %.2f", rows, ratio)
	}
}

func timed(work func()) time.Duration {
	began := time.Now()
	work()

	return time.Since(began).Round(time.Millisecond)
}

func downloadAll(t *testing.T, r *restores.Rig, dir string) {
	var all sync.WaitGroup
	slots := make(chan struct{}, downloadsAtOnce)
	for _, s := range r.Sets {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()

			object := s.Files[0]
			object.Key = r.Archive.Key(object.Key)
			if err := r.Remote.Mover.Download(t.Context(), object, dir+"/"+s.ID, nil); err != nil {
				t.Error(err)
			}
		})
	}

	all.Wait()
}

// restoreAll sends only the statements that a person with the files would.
func restoreAll(r *restores.Rig, dir string) {
	full := dir + "/" + r.Sets[0].ID
	files := r.Run("%s", tsql.BackupFiles([]string{full}, 0))
	r.Run("RESTORE DATABASE alone FROM DISK = N'%s' WITH NORECOVERY, MOVE N'%s' TO N'/d/alone.mdf', "+
		"MOVE N'%s' TO N'/d/alone.ldf'",
		full, files[0].Text(tsql.FileLogical), files[1].Text(tsql.FileLogical))

	for _, s := range r.Sets[1:] {
		r.Run("RESTORE LOG alone FROM DISK = N'%s/%s' WITH NORECOVERY", dir, s.ID)
	}

	r.Run("RESTORE DATABASE alone WITH RECOVERY")
}

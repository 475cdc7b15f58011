//go:build linux

package archives

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/serverrestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/restores"
)

// Each line of rows.txt has a moment and the rows that the release's server returned then.
func TestArchives_RestoreTheRowsOfEachMoment(t *testing.T) {
	t.Parallel()

	releases, err := filepath.Glob("restorable/[0-9]*")
	if err != nil || len(releases) == 0 {
		t.Fatalf("no release is there: %v", err)
	}

	for _, release := range releases {
		t.Run(filepath.Base(release), func(t *testing.T) { restoreMoments(t, release) })
	}
}

func restoreMoments(t *testing.T, release string) {
	s, a := open(t, release)
	checkServerSet(t, release, a)
	rig := restores.New(t, s)
	installCertificates(t, rig, release, a)
	moments, err := os.ReadFile(filepath.Join(release, "rows.txt"))
	rig.Must(err)

	var differential, switchover bool
	for i, line := range strings.Split(strings.TrimSpace(string(moments)), "\n") {
		when, want, _ := strings.Cut(line, " ")
		task := restoreTask(a, moment(t, when), fmt.Sprintf("orders_%d", i))
		rig.Restored(task)

		if got := fmt.Sprint(rig.Rows(task.Name)); got != "["+want+"]" {
			t.Errorf("%s has the rows %s, and had [%s]", when, got, want)
		}

		plan, err := a.Plan(t.Context(), archive.Request{Database: "orders", At: task.Source.At})
		rig.Must(err)

		for j, step := range plan.Steps[1:] {
			before := plan.Steps[j].Set
			differential = differential || before.Kind == chain.Differential
			switchover = switchover || before.Epoch != step.Set.Epoch
		}
	}

	if !differential || !switchover {
		t.Errorf("a restore has used logs after a differential backup: %t; backups of two primaries: %t",
			differential, switchover)
	}
}

// restoreTask restores the database orders of another server's archive under a name.
func restoreTask(a *archive.Archive, at time.Time, name string) ag.RestoreTask {
	task := restores.Task("orders", at, name, ag.RestoreBeside)
	task.Source.Archive = a.Info().ID
	task.Source.Store = &backup.Location{}
	task.Source.Credentials = &backup.Credentials{}

	return task
}

// installCertificates gives the rig's server the certificates of an archive as a recovery does, from the store and
// the recovery key alone.
func installCertificates(t *testing.T, rig *restores.Rig, release string, a *archive.Archive) {
	t.Helper()

	key, err := os.ReadFile(filepath.Join(release, "example-key.txt"))
	rig.Must(err)

	rig.View.Update(func(v *local.View) { v.LocalKnown = true })
	recoverer := serverrestore.New(rig.Server, serverrestore.Deps{Site: rig.Site})

	ctx, stop := context.WithCancel(t.Context())
	var loop sync.WaitGroup
	loop.Go(func() { recoverer.Loop(ctx) })
	defer loop.Wait()
	defer stop()

	task := ag.RecoverTask{
		Step:  ag.RecoverCertificates,
		From:  backup.Recovery{Archive: a.Info().ID},
		Store: &backup.Credentials{},
		Key:   ag.Password(key),
	}
	rig.Until("the certificates are installed", func() bool {
		report := recoverer.Ask(task).Recovery
		if len(report.Obstacles) > 0 || len(report.Notes) > 0 {
			t.Fatalf("the certificates are refused: %v %v", report.Obstacles, report.Notes)
		}

		return report.Stage == backup.RecoveryDone
	})
}

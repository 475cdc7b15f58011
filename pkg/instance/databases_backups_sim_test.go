//go:build linux

package instance

import (
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestBackups_OnlyThoseCountThatUsersCanRestore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 2, true)
		file := func(name string) string { return tsql.Literal(filepath.Join(t.TempDir(), name)) }
		expect := func(when string, want ...string) {
			t.Helper()

			var histories []ag.BackupHistory
			for _, m := range g.managers {
				s := m.NewSession()
				m.databases.ReadBackups(t.Context(), s)
				s.Close()

				h := m.buildStatus().Backups
				if h == nil || h.Problem != "" {
					t.Fatalf("%s: %s reports %+v", when, m.Identity.Pod, h)
				}

				histories = append(histories, *h)
			}

			var got []string
			for _, d := range histories[0].Databases {
				if at := objectsync.LastFullBackup(d.Name, histories[0], histories[1:]); !at.IsZero() {
					got = append(got, d.Name)
					if time.Since(at).Abs() > time.Hour {
						t.Errorf("%s: %s was backed up at %s", when, d.Name, at)
					}
				}
			}

			if !slices.Equal(got, want) {
				t.Errorf("%s: backed up are %q, want %q", when, got, want)
			}
		}
		g.run(0, "CREATE DATABASE [adopted]", "CREATE DATABASE [local]")
		g.declared(0, "adopted", "created")
		g.synchronized(0)

		if n := g.ask(0, "SELECT COUNT(*) FROM msdb.dbo.backupset WHERE type = 'D'"); n != "2" {
			t.Fatalf("the operator took %s full backups", n)
		}

		g.run(0, "BACKUP LOG [created] TO DISK = "+file("created.trn"), "BACKUP DATABASE [local] TO DISK = N'nul'")
		expect("after the operator's backups, a log backup and one to the null device")

		g.run(0, "BACKUP DATABASE [local] TO DISK = "+file("local.bak"))
		g.run(1, "BACKUP DATABASE [created] TO DISK = "+file("created.bak")+" WITH COPY_ONLY")
		expect("after a backup on each server", "created", "local")

		g.run(0, "DROP DATABASE [local]", "CREATE DATABASE [local]", tsql.CheckDatabase("created", true),
			tsql.CheckProgress())
		expect("after another database took the name", "created")

		if checked := g.managers[0].buildStatus().Backups.Checked; len(checked) != 1 ||
			time.Since(checked["created"]).Abs() > time.Hour {
			t.Errorf("after one DBCC CHECKDB: %v", checked)
		}
	})
}

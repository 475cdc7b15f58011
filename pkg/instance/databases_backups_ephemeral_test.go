//go:build linux

package instance

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestBackups_AFileThatIsLostWithThePodIsNone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if !slices.Contains(config.DefaultOptions().Ephemeral, "/tmp") {
			t.Error("a backup in /tmp counts")
		}

		scratch := filepath.Join(t.TempDir(), "tmp")

		g := startDatabaseGroup(t, 2, true, func(b *managerFixture) { b.m.Options.Ephemeral = []string{scratch} })
		m := g.managers[0]
		for database, dir := range map[string]string{
			"lost":  scratch,
			"below": scratch + "/below",
			"kept":  scratch + "2",
		} {
			if err := os.MkdirAll(dir, 0o700); err != nil {
				t.Fatal(err)
			}

			g.run(0, "CREATE DATABASE "+tsql.Ident(database),
				"BACKUP DATABASE "+tsql.Ident(database)+" TO DISK = "+tsql.Literal(dir+"/full.bak"))
		}

		session := m.NewSession()
		defer session.Close()
		m.databases.ReadBackups(t.Context(), session)

		if h := m.buildStatus().Backups; len(h.Full) != 1 || h.Full[0].Name != "kept" {
			t.Errorf("got %+v", h)
		}
	})
}

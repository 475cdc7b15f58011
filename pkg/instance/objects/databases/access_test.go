//go:build linux

package databases

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestReadStates_SaysWhichDatabasesKeepWritersOut(t *testing.T) {
	t.Parallel()

	m, db := onExpress(t)
	survey := newSurvey(m)
	defer survey.session.Close()

	only := func(shop ag.LimitedDatabase) ag.DatabaseAccess {
		shop.Name = "shop"
		return ag.DatabaseAccess{Limited: []ag.LimitedDatabase{shop}}
	}

	for _, step := range []struct {
		batch string
		busy  []string
		want  ag.DatabaseAccess
	}{
		{batch: "SELECT 1"},
		{batch: "CREATE DATABASE shop", want: ag.DatabaseAccess{HasOpen: true}},
		{
			batch: "ALTER DATABASE shop SET READ_ONLY",
			want:  only(ag.LimitedDatabase{State: ag.DatabaseOnline, IsReadOnly: true}),
		},
		{
			batch: "ALTER DATABASE shop SET READ_WRITE WITH ROLLBACK IMMEDIATE; ALTER DATABASE shop SET SINGLE_USER",
			want:  only(ag.LimitedDatabase{State: ag.DatabaseOnline, UserAccess: ag.SingleUser}),
		},
		{
			batch: "ALTER DATABASE shop SET RESTRICTED_USER",
			want:  only(ag.LimitedDatabase{State: ag.DatabaseOnline, UserAccess: ag.RestrictedUser}),
		},
		{
			batch: "ALTER DATABASE shop SET MULTI_USER; ALTER DATABASE shop SET OFFLINE",
			want:  only(ag.LimitedDatabase{State: ag.DatabaseOffline}),
		},
		{batch: "SELECT 1", busy: []string{"shop"}, want: ag.DatabaseAccess{HasOpen: true}},
		{
			batch: "EXEC mssqlsim.fault @kind = N'refuse', @text = N'DatabaseStates'",
			want:  ag.DatabaseAccess{HasOpen: true}, // A refusal leaves the last reading.
		},
	} {
		if _, err := db.ExecContext(t.Context(), step.batch); err != nil {
			t.Fatalf("%s: %v", step.batch, err)
		}

		m.deps.Busy = func() []string { return step.busy }
		survey.readStates(t.Context())

		if diff := cmp.Diff(&step.want, m.View.Snapshot().Access); diff != "" {
			t.Errorf("after %s: %s", step.batch, diff)
		}
	}
}

func TestReadFileLimits_FindsAFullFileUntilItMayGrow(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		options, refusal string
		want             ag.FullFile
	}{
		"data at MAXSIZE": {
			options: "NAME = shop, SIZE = 16MB, MAXSIZE = 16MB",
			refusal: "filegroup is full",
			want:    ag.FullFile{Database: "shop", Name: "shop", MaxBytes: 16 << 20},
		},
		"data without growth": {
			options: "NAME = shop, FILEGROWTH = 0",
			refusal: "filegroup is full",
			want:    ag.FullFile{Database: "shop", Name: "shop", IsFixed: true},
		},
		"log at MAXSIZE": {
			options: "NAME = shop_log, MAXSIZE = 9MB",
			refusal: "transaction log",
			want:    ag.FullFile{Database: "shop", Name: "shop_log", IsLog: true, MaxBytes: 9 << 20},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			m, db := onExpress(t, "CREATE DATABASE shop", "ALTER DATABASE shop SET AUTO_CLOSE OFF, RECOVERY FULL",
				"BACKUP DATABASE shop TO DISK = "+tsql.Literal(t.TempDir()+"/shop.bak"),
				"CREATE TABLE shop.dbo.t (v varchar(max))",
				"ALTER DATABASE shop MODIFY FILE (NAME = shop_log, MAXSIZE = 10MB)")
			survey := newSurvey(m)
			defer survey.session.Close()

			run := func(batch string) error {
				_, err := db.ExecContext(t.Context(), batch)
				return err
			}
			expect := func(when string, want ...ag.FullFile) {
				t.Helper()

				if err := survey.readFileLimits(t.Context()); err != nil {
					t.Fatal(err)
				}

				if diff := cmp.Diff(want, m.View.Snapshot().FileLimits.Full); diff != "" {
					t.Errorf("%s: %s", when, diff)
				}
			}

			expect("with room below a limit")

			const insert = "INSERT shop.dbo.t VALUES (REPLICATE(CONVERT(varchar(max), 'x'), 500000))"

			err := run("ALTER DATABASE shop MODIFY FILE (" + c.options + ")")
			for i := 0; err == nil && i < 40; i++ {
				err = run(insert)
			}

			if err == nil || !strings.Contains(err.Error(), c.refusal) {
				t.Fatalf("the inserts ended with %v", err)
			}

			expect("when writes fail", c.want)

			if err := run(tsql.LetFileGrowManually("shop", c.want.Name, c.want.IsFixed) + "; " + insert); err != nil {
				t.Fatal(err)
			}

			expect("after the advised statement")
		})
	}
}

func TestReadFileLimits_ADatabaseThatCannotBeReadHidesNoOther(t *testing.T) {
	t.Parallel()

	m, _ := onExpress(t,
		"CREATE DATABASE archive", "ALTER DATABASE archive SET AUTO_CLOSE OFF",
		"ALTER DATABASE archive MODIFY FILE (NAME = archive, FILEGROWTH = 0)",
		"CREATE DATABASE shop", "ALTER DATABASE shop SET AUTO_CLOSE OFF",
		"ALTER DATABASE shop MODIFY FILE (NAME = shop, FILEGROWTH = 0)",
		"EXEC mssqlsim.fault @kind = N'refuse', @text = N'[archive]'")
	survey := newSurvey(m)
	defer survey.session.Close()

	unread := ag.FullFile{Database: "archive", Name: "archive", IsFixed: true}
	dropped := ag.FullFile{Database: "gone", Name: "gone", IsFixed: true}
	m.View.Update(func(v *local.View) { v.FileLimits = &ag.FileLimits{Full: []ag.FullFile{unread, dropped}} })

	if err := survey.readFileLimits(t.Context()); err == nil || !m.View.Snapshot().FileLimits.IsOutdated {
		t.Error("the refusal is not reported")
	}

	if full := m.View.Snapshot().FileLimits.Full; !slices.Contains(full, unread) || slices.Contains(full, dropped) {
		t.Errorf("got %v, want a new result in which only the unread file stays", full)
	}
}

func TestDatabasesWithFilesOf_FindsARenamedDatabase(t *testing.T) {
	t.Parallel()

	inFolders := tsql.NewDatabase{DataFolder: "/var/opt/mssql/data", LogFolder: "/var/opt/mssql/data"}
	_, db := onExpress(t, "CREATE DATABASE shop", "CREATE DATABASE workshop", tsql.CreateDatabase("", "erp", inFolders),
		tsql.RenameDatabaseManually("shop", "shop_old"), tsql.RenameDatabaseManually("erp", "erp_old"))

	for name, want := range map[string]string{"shop": "shop_old", "erp": "erp_old", "hop": ""} {
		var got string
		if err := db.QueryRowContext(t.Context(), tsql.DatabasesWithFilesOf(name)).Scan(&got); got != want {
			t.Errorf("the files of %s belong to %q (%v), want %q", name, got, err, want)
		}
	}
}

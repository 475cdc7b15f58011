//go:build linux

package archives

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/restores"
)

// forEachEncryptedArchive runs a test for each restorable archive since 0.4.0. Those have TDE, encrypted backups and
// named backups.
func forEachEncryptedArchive(t *testing.T, test func(t *testing.T, release string)) {
	t.Helper()

	files, err := filepath.Glob("restorable/[0-9]*/named-rows.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has named backups: %v", err)
	}

	for _, file := range files {
		release := filepath.Dir(file)
		t.Run(filepath.Base(release), func(t *testing.T) { test(t, release) })
	}
}

// Each line of named-rows.txt has the name of a backup and the rows that the release's server returned then.
func TestArchives_RestoreTheRowsOfEachNamedBackup(t *testing.T) {
	t.Parallel()
	forEachEncryptedArchive(t, func(t *testing.T, release string) {
		s, a := open(t, release)
		rig := restores.New(t, s)
		installCertificates(t, rig, release, a)

		lines, err := os.ReadFile(filepath.Join(release, "named-rows.txt"))
		rig.Must(err)

		for i, line := range strings.Split(strings.TrimSpace(string(lines)), "\n") {
			name, want, _ := strings.Cut(line, " ")
			task := restoreTask(a, backup.NoMoment(), fmt.Sprintf("orders_%d", i))
			task.Source.Backup = name
			rig.Restored(task)

			if got := fmt.Sprint(rig.Rows(task.Name)); got != "["+want+"]" {
				t.Errorf("%s has the rows %s, and had [%s]", name, got, want)
			}
		}
	})
}

func TestArchives_AreNotRestoredWithoutTheRecoveryKey(t *testing.T) {
	t.Parallel()
	forEachEncryptedArchive(t, func(t *testing.T, release string) {
		s, a := open(t, release)

		answer := restores.New(t, s).Restore(restoreTask(a, time.Time{}, "orders"))

		if answer.State == ag.TaskDone || !strings.Contains(fmt.Sprint(answer.Error), "certificate") {
			t.Errorf("the restore ends as %s with %v, want a missing certificate", answer.State, answer.Error)
		}
	})
}

// This shows that the restores of the moments cover both kinds of encryption, and a rotation.
func TestArchives_NeedTheCertificatesOfBothSidesOfARotation(t *testing.T) {
	t.Parallel()
	forEachEncryptedArchive(t, func(t *testing.T, release string) {
		_, a := open(t, release)
		lines, err := os.ReadFile(filepath.Join(release, "rows.txt"))
		if err != nil {
			t.Fatal(err)
		}

		ofBackups := map[string]bool{}
		ofTDE := map[string]bool{}
		for line := range strings.Lines(string(lines)) {
			when, _, _ := strings.Cut(line, " ")

			plan, err := a.Plan(t.Context(), archive.Request{Database: "orders", At: moment(t, when)})
			if err != nil {
				t.Fatal(err)
			}

			for _, step := range plan.Steps {
				ofBackups[step.Set.Encryptor] = true
				ofTDE[step.Set.TDE] = true
			}
		}

		delete(ofTDE, "") // the first backup can precede TDE

		if ofBackups[""] || len(ofBackups) != 2 {
			t.Errorf("the backups are encrypted with %v, want two certificates", ofBackups)
		}

		if len(ofTDE) != 2 {
			t.Errorf("TDE uses %v, want two certificates", ofTDE)
		}
	})
}

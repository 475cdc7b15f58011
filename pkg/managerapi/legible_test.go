package managerapi

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Release 0.1.0 reads answers of up to 64 KiB.
func TestLegible_AProblemOfEachDatabaseFitsAnyRelease(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("run the jobs of change data capture in database Bücher: SQL Server Agent is not running\n",
		1000)
	own := ag.ManagerStatus{Nonce: "n", Objects: &ag.ServerObjects{Logins: 3, Problem: long}}
	told := truncateStatus(own)

	text, err := json.Marshal(SealAnswer{Sealed: true, Manager: told})
	if err != nil || len(text) > 1<<16 {
		t.Errorf("%d bytes, %v", len(text), err)
	}

	if !strings.HasPrefix(told.Objects.Problem, long[:1000]) {
		t.Errorf("the problem has lost its beginning: %q", told.Objects.Problem)
	}

	if !utf8.ValidString(told.Objects.Problem) {
		t.Error("the problem was cut inside a character")
	}

	if told.Objects.Logins != 3 {
		t.Errorf("%d logins, want 3", told.Objects.Logins)
	}

	if told.Nonce != "n" {
		t.Errorf("the nonce is %q, want n", told.Nonce)
	}

	if own.Objects.Problem != long {
		t.Error("the manager's own text was changed")
	}

	if short := (ag.ManagerStatus{
		Objects: &ag.ServerObjects{Problem: "x"},
	}); truncateStatus(short).Objects != short.Objects {
		t.Error("a short text is changed")
	}
}

func TestLegible_ProblemsOfBackupsFitAnyRelease(t *testing.T) {
	t.Parallel()
	name := strings.Repeat("<", 128)
	problem := backup.Problem{Database: name, Message: strings.Repeat(name, 4), Remedy: name}
	own := ag.ManagerStatus{
		Archive: &backup.Summary{
			Problems:     slices.Repeat([]backup.Problem{problem}, backup.MaxProblems),
			MoreProblems: 5,
		},
	}

	told := truncateStatus(own).Archive

	text, err := json.Marshal(told)
	if err != nil {
		t.Fatal(err)
	}

	if len(text) > 20<<10 {
		t.Errorf("%d bytes, want at most 20 KiB", len(text))
	}

	if len(told.Problems) == 0 {
		t.Error("no problem remains")
	}

	if total := len(told.Problems) + told.MoreProblems; total != backup.MaxProblems+5 {
		t.Errorf("%d problems are listed or counted, want %d", total, backup.MaxProblems+5)
	}

	if len(own.Archive.Problems) != backup.MaxProblems {
		t.Error("the manager's own summary was changed")
	}
}

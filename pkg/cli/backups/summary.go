package backups

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// ProofLines returns lines that say what the restore tests have shown. The details of a failure are among the problems.
func ProofLines(tests *v1alpha1.RestoreTestStatus, now time.Time) (rows []string) {
	if tests == nil {
		return nil
	}

	switch success := tests.LastSuccess; {
	case tests.LastFailure != nil:
		rows = append(rows, "not proven: the restore test failed "+MomentAgo(tests.LastFailure.CompletedAt.Time, now))
	case success != nil:
		rows = append(rows,
			"proven "+MomentAgo(success.CompletedAt.Time, now)+" in "+
				humanize.Age(success.CompletedAt.Sub(success.StartedAt.Time)))
	default:
		rows = append(rows, "not proven by a restore test yet")
	}

	rows = append(rows, RestoreTime(RestoreSeconds(tests, "")))
	switch {
	case tests.Current != nil:
		return append(rows,
			"restore test in progress for "+humanize.Age(now.Sub(tests.Current.StartedAt.Time))+": "+
				Printable(tests.Current.Message))
	case tests.Waiting != "":
		rows = append(rows, "restore test due: "+tests.Waiting)
	case tests.Last != nil && tests.Last.Result == v1alpha1.RestoreTestSkipped:
		rows = append(rows,
			"restore test skipped "+MomentAgo(tests.Last.CompletedAt.Time, now)+": "+Printable(tests.Last.Message))
	}

	return append(rows, Unproven(tests.Proofs())...)
}

// ProblemText says what is wrong, with which database, and for how long.
func ProblemText(problem status.BackupProblem, now time.Time) string {
	text := problem.Message
	if problem.Database != "" && !strings.Contains(text, problem.Database) {
		text = problem.Database + ": " + text
	}

	text = Printable(text)
	if problem.Since != nil {
		text += " · for " + humanize.Age(now.Sub(*problem.Since))
	}

	return text
}

// Effect says what a problem means for the applications, or nothing.
func Effect(problem status.BackupProblem, writable bool, now time.Time) string {
	writes := ""
	log := ""

	if writable && problem.Severity == backup.SeverityFailing {
		writes = "writes continue"
	}

	if problem.LogPercent != nil {
		log = fmt.Sprintf("the transaction log is %d%% full", *problem.LogPercent)
		if problem.LogFullAt != nil {
			log += " and lasts about " + humanize.Age(problem.LogFullAt.Sub(now))
		}
	}

	return JoinClauses(writes, log)
}

// JoinClauses joins two clauses, of which either can be empty.
func JoinClauses(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}

	return first + "; " + second
}

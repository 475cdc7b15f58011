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

// ProofLines say what the restore tests have shown. The details of a failure are among the problems.
func ProofLines(s *v1alpha1.RestoreTestStatus, now time.Time) (rows []string) {
	if s == nil {
		return nil
	}

	switch ok := s.LastSuccess; {
	case s.LastFailure != nil:
		rows = append(rows, "not proven: the restore test failed "+MomentAgo(s.LastFailure.CompletedAt.Time, now))
	case ok != nil:
		rows = append(rows,
			"proven "+MomentAgo(ok.CompletedAt.Time, now)+" in "+humanize.Age(ok.CompletedAt.Sub(ok.StartedAt.Time)))
	default:
		rows = append(rows, "not proven by a restore test yet")
	}

	rows = append(rows, RestoreTime(RestoreSeconds(s, "")))
	switch {
	case s.Current != nil:
		return append(rows,
			"restore test in progress for "+humanize.Age(now.Sub(s.Current.StartedAt.Time))+": "+
				Printable(s.Current.Message))
	case s.Waiting != "":
		rows = append(rows, "restore test due: "+s.Waiting)
	case s.Last != nil && s.Last.Result == v1alpha1.RestoreTestSkipped:
		rows = append(rows,
			"restore test skipped "+MomentAgo(s.Last.CompletedAt.Time, now)+": "+Printable(s.Last.Message))
	}

	return append(rows, Unproven(s.Proofs())...)
}

// ProblemText says what is wrong, with which database, and for how long.
func ProblemText(p status.BackupProblem, now time.Time) string {
	text := p.Message
	if p.Database != "" && !strings.Contains(text, p.Database) {
		text = p.Database + ": " + text
	}

	text = Printable(text)
	if p.Since != nil {
		text += " · for " + humanize.Age(now.Sub(*p.Since))
	}

	return text
}

// Effect says what a problem means for the applications, or nothing.
func Effect(p status.BackupProblem, writable bool, now time.Time) string {
	writes := ""
	log := ""

	if writable && p.Severity == backup.SeverityFailing {
		writes = "writes continue"
	}

	if p.LogPercent != nil {
		log = fmt.Sprintf("the transaction log is %d%% full", *p.LogPercent)
		if p.LogFullAt != nil {
			log += " and lasts about " + humanize.Age(p.LogFullAt.Sub(now))
		}
	}

	return Clauses(writes, log)
}

// Clauses joins two clauses, of which either can be empty.
func Clauses(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}

	return first + "; " + second
}

package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// maxNamedDifferences is the number of differences that a condition names.
const maxNamedDifferences = 5

// copyFailureGracePeriod is how long an instance manager must fail to copy before the condition reports it. SQL Server Agent
// refuses changes of jobs for up to three minutes after each start of a server.
const copyFailureGracePeriod = 3 * time.Minute

// judgeServerObjectsInSync returns the verdict for ServerObjectsInSync from the instance managers' reports on logins and
// jobs, and whether it is known. It is never True unless the primary's instance manager has reported.
func judgeServerObjectsInSync(f GroupFacts) (Verdict, bool) {
	var failed, differ, outdated, lost, idle, jobs []string
	logins := 0
	replicas := 0
	count := 0

	jobCount := 0
	source := false
	for i := range f.Report.Snapshot.Replicas {
		r := &f.Report.Snapshot.Replicas[i]
		if r.Mode == ag.ModeConfigurationOnly || r.Manager.Reach != ag.ReachOK {
			continue
		}

		o := r.Manager.Objects
		switch {
		case r.Manager.Level < ag.LevelLogins:
			outdated = append(outdated, r.Name)
			continue
		case o == nil:
			continue
		case strings.HasPrefix(o.Problem, advice.OwnLoginFailed):
			return falseVerdict(v1alpha1.ReasonManagerLoginFailed,
				r.Name+": "+strings.TrimPrefix(o.Problem, advice.OwnLoginFailed)), true
		case r.Name == f.Holder() && !o.Complete && o.Problem != "":
			return falseVerdict(v1alpha1.ReasonSourceIncomplete, r.Name+": "+o.Problem), true
		case o.Problem != "" && o.ProblemFor >= copyFailureGracePeriod:
			failed = append(failed, r.Name+": "+shortenToOneLine(o.Problem))
		}

		for _, name := range o.Lost {
			lost = append(lost, name+" on "+r.Name)
		}

		if r.Name == f.Holder() {
			source = true
			idle = o.Idle
		}

		replicas++
		logins = max(logins, o.Logins)

		count += o.Count
		jobCount += o.JobCount
		for _, j := range o.Jobs {
			jobs = append(jobs, r.Name+": "+j)
		}

		for _, d := range o.Differences {
			differ = append(differ, fmt.Sprintf("%s on %s %s", d.Login, r.Name, d.What))
		}
	}

	switch {
	// copying is expected to fail while the primary is down or a manager is too old
	case len(failed) > 0 && source && len(outdated) == 0:
		return falseVerdict(v1alpha1.ReasonCopyingFailed, "logins or jobs are not copied. "+strings.Join(failed, "; ")), true
	case len(lost) > 0:
		return falseVerdict(v1alpha1.ReasonLoginChangeLost,
			"changed too late before the failover, so that the new primary lacks the change: "+
				strings.Join(lost, ", ")), true
	case len(idle) > 0:
		return falseVerdict(v1alpha1.ReasonBackupJobsIdle, fmt.Sprintf("these jobs make no backup: %s. "+
			"They are enabled on the primary only, and the group prefers another replica for backups. "+
			"Run on the primary: %s",
			strings.Join(idle[:min(len(idle), maxNamedDifferences)], ", "),
			tsql.PreferPrimaryForBackups(f.Group.TSQLName()))), true
	case count > 0:
		more := ""
		if len(differ) > maxNamedDifferences {
			differ, more = differ[:maxNamedDifferences], fmt.Sprintf(" and %d more", count-maxNamedDifferences)
		}

		if jobCount > 0 {
			more += ". Also, " + otherDifferences(jobs, jobCount)
		}

		return falseVerdict(v1alpha1.ReasonLoginsDiffer, fmt.Sprintf("%d of %d logins not in sync: %s%s",
			count, max(logins, count), strings.Join(differ, "; "), more+copyHint(f))), true
	case jobCount > 0:
		return falseVerdict(v1alpha1.ReasonJobsDiffer, otherDifferences(jobs, jobCount)), true
	case len(outdated) > 0:
		return unknownVerdict(v1alpha1.ReasonManagerOutdated, fmt.Sprintf(
			"logins are not copied to %s, which runs an older instance manager", strings.Join(outdated, ", "),
		)), true
	case !source:
		return Verdict{}, false
	}

	return trueVerdict(v1alpha1.ReasonAsExpected, fmt.Sprintf("%d logins are the same on %d replicas", logins, replicas)), true
}

// comparisonGracePeriod is the time that replicas need to compare their logins and jobs with those of a new primary.
const comparisonGracePeriod = 15 * time.Second

// mustKeepDifference reports whether ServerObjectsInSync must keep showing a difference, because not every replica has
// compared itself with the primary yet. After a failover, only the former primary can tell what the new one lacks.
func mustKeepDifference(f GroupFacts, v Verdict, verdicts map[string]Verdict) bool {
	before := f.Group.Status.Conditions

	was := FindCondition(before, v1alpha1.ConditionServerObjectsInSync).Reason
	if v.reason != v1alpha1.ReasonAsExpected ||
		(was != v1alpha1.ReasonLoginsDiffer && was != v1alpha1.ReasonJobsDiffer) {
		return false
	}

	return hasAvailableChanged(verdicts, before, f.Now, comparisonGracePeriod) ||
		slices.ContainsFunc(f.Report.Snapshot.Replicas, func(r ag.Replica) bool {
			return r.Mode != ag.ModeConfigurationOnly && (r.Manager.Reach != ag.ReachOK || r.Manager.Objects == nil)
		})
}

// copyHint returns advice for a login that exists only on a secondary, or "". Logins are copied only from the primary.
func copyHint(f GroupFacts) string {
	if spec := f.Group.Spec.ServerObjects; spec != nil && spec.Logins == v1alpha1.ServerObjectsReport {
		return ""
	}

	for _, r := range f.Report.Snapshot.Replicas {
		if o := r.Manager.Objects; o != nil &&
			slices.ContainsFunc(o.Differences, func(d ag.LoginDifference) bool {
				return d.What == objectsync.OnlyHere
			}) {
			return fmt.Sprintf(". A login that is only on %s fails on the primary (Msg 18456). "+
				"To copy such logins to every replica, make %s the primary: %s",
				r.Name, r.Name, advice.For(f.Group.Namespace, f.Group.Name).FailoverTo(r.Name))
		}
	}

	return ""
}

// otherDifferences returns the text that lists the jobs and other server objects that differ between replicas.
func otherDifferences(names []string, count int) string {
	more := ""
	if len(names) > maxNamedDifferences {
		names, more = names[:maxNamedDifferences], fmt.Sprintf(" and %d more", count-maxNamedDifferences)
	}

	return "jobs or other objects differ: " + strings.Join(names, "; ") + more
}

// shortenToOneLine joins the lines of an error, which may have one for each job or database, and truncates the result.
func shortenToOneLine(problem string) string {
	const most = 1000
	problem = strings.ReplaceAll(problem, "\n", "; ")
	if len(problem) > most {
		problem = strings.ToValidUTF8(problem[:most], "") + "…"
	}

	return problem
}

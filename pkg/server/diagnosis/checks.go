package diagnosis

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// This file has the findings of checks, which have no condition of their own. Such a finding stands while the condition
// ProblemFound lists its reason, and status.diagnosis only adds the details. So it survives an outdated CRD, and ends
// with a rollback, because an older operator writes that condition without it.

// maxFindingsOfCheck keeps a check of many databases from taking the room of the others.
const maxFindingsOfCheck = 5

// ReportCheck replaces the findings with this reason, whose row must name a check. A call without findings clears them,
// and they stay while there is no call. A finding needs no reason, and by default has the impact of the row.
// [Store] must follow.
func ReportCheck(view server.View, reason string, now time.Time, findings ...Finding) {
	row := reasons.Of(reason)
	stored := view.StatusFields().Diagnosis

	next := *cmp.Or(*stored, &v1alpha1.Diagnosis{})
	next.Findings = slices.DeleteFunc(slices.Clone(next.Findings), func(earlier v1alpha1.ReportedFinding) bool {
		return earlier.Reason == reason
	})

	findings = Merge(findings)
	for _, finding := range findings[:min(len(findings), maxFindingsOfCheck)] {
		entry := toStored(finding, []string{Source{kind: kindCheck, key: row.Check}.name()}, "")
		entry.Reason, entry.Impact = reason, cmp.Or(finding.Impact, row.Impact).String()
		next.Findings = append(next.Findings, entry)
	}

	*stored = &next

	listed := slices.DeleteFunc(reasonList(view, v1alpha1.ConditionProblemFound), func(other string) bool {
		return other == reason
	})
	if len(findings) > 0 {
		listed = append(listed, reason)
	}

	setReasonList(view, v1alpha1.ConditionProblemFound, listed, now)
}

// ChecksFindWritesDown reports whether a check has found that writes fail, whatever the condition Available says.
func ChecksFindWritesDown(view server.View) bool {
	return slices.ContainsFunc(checkFindings(view), func(f Finding) bool { return f.Impact == WritesDown })
}

// CommitsSucceedSlowly reports whether the condition Available is in doubt only because of slow commits, and a check
// has seen those succeed.
func CommitsSucceedSlowly(view server.View) bool {
	available := meta.FindStatusCondition(view.Status().Conditions, v1alpha1.ConditionAvailable)

	return available != nil && available.Reason == v1alpha1.ReasonCommitsSlow &&
		slices.Contains(listedReasons(view), reasons.SecondarySlow)
}

// checkFindings returns the findings of all checks, also those of a newer operator.
func checkFindings(view server.View) (findings []Finding) {
	for _, reason := range listedReasons(view) {
		row := reasons.Of(reason)

		details := storedByCheck(view, reason)
		if len(details) == 0 && row.Check != "" {
			details = []v1alpha1.ReportedFinding{{Reason: reason, Sentence: row.Summary}}
		}

		for _, stored := range details {
			finding := fromStored(stored)
			finding.Impact = cmp.Or(reasons.ImpactNamed(stored.Impact), row.Impact)
			finding.Topic = cmp.Or(checkOf(stored), row.Check)
			finding.WaitsFor = row.EndedBy
			findings = append(findings, finding)
		}
	}

	return findings
}

// reasonsOfChecks returns the reasons that the checks of this release have reported. It leaves out those of a
// newer operator, which nothing would ever clear.
func reasonsOfChecks(view server.View) []string {
	return slices.DeleteFunc(listedReasons(view), func(reason string) bool { return reasons.Of(reason).Check == "" })
}

// listedReasons returns the reasons in the condition ProblemFound, in an order that does not depend on earlier passes.
func listedReasons(view server.View) []string {
	listed := reasonList(view, v1alpha1.ConditionProblemFound)
	slices.Sort(listed)

	return listed
}

func storedByCheck(view server.View, reason string) (found []v1alpha1.ReportedFinding) {
	for _, stored := range storedFindings(*view.StatusFields().Diagnosis) {
		if stored.Reason == reason && checkOf(stored) != "" {
			found = append(found, stored)
		}
	}

	return found
}

// checkOf returns the name of the check that has reported a stored finding, or "".
func checkOf(stored v1alpha1.ReportedFinding) string {
	for _, source := range stored.Sources {
		if check, found := strings.CutPrefix(source, kindCheck+"/"); found {
			return check
		}
	}

	return ""
}

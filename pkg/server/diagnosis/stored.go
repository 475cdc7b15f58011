package diagnosis

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// These limit the size of status.diagnosis.
const (
	maxStoredFindings   = 64
	maxFindingsOfSource = 9
	maxStoredSteps      = 8
	maxSentenceBytes    = 4000
	maxErrorBytes       = 1000
)

// SetCondition stores the findings of a condition in place of its earlier ones, and sets the condition. One without a
// message gets the text of the findings.
func SetCondition(
	conditions *[]metav1.Condition,
	stored **v1alpha1.Diagnosis,
	condition metav1.Condition,
	findings ...Finding,
) {
	condition.Message = cmp.Or(condition.Message, Text(findings...))
	meta.SetStatusCondition(conditions, condition)
	Report(stored, InCondition(condition.Type), findings...)
}

// Report replaces the findings of a source. A call without findings clears them. They stay while there is no call,
// until their source leaves the status.
func Report(stored **v1alpha1.Diagnosis, source Source, findings ...Finding) {
	var entries []v1alpha1.ReportedFinding

	for _, finding := range worstOfSource(Merge(findings)) {
		entries = append(entries, toStored(finding, source))
	}

	replaceFindings(stored, func(earlier v1alpha1.ReportedFinding) bool { return sourceOf(earlier) == source }, entries)
}

// worstOfSource limits the findings of one source. If it leaves some out, the last one says how many.
func worstOfSource(findings []Finding) []Finding {
	surplus := len(findings) - maxFindingsOfSource
	if surplus <= 0 {
		return findings
	}

	byImpact := func(a, b Finding) int { return cmp.Compare(b.Impact, a.Impact) }
	worst := slices.SortedStableFunc(slices.Values(findings), byImpact)[:maxFindingsOfSource]
	worst[len(worst)-1].Sentence += " (and " + humanize.Count(surplus, "more problem") + ", not listed)"

	return worst
}

// replaceFindings keeps the findings in an order that does not depend on the order of the calls.
func replaceFindings(
	stored **v1alpha1.Diagnosis,
	isReplaced func(v1alpha1.ReportedFinding) bool,
	entries []v1alpha1.ReportedFinding,
) {
	next := *cmp.Or(*stored, &v1alpha1.Diagnosis{})
	next.Findings = slices.Concat(slices.DeleteFunc(storedFindings(*stored), isReplaced), entries)
	slices.SortStableFunc(next.Findings, func(a, b v1alpha1.ReportedFinding) int {
		return cmp.Compare(sortKey(a), sortKey(b))
	})

	setDiagnosis(stored, next)
}

// sortKey also has the reason for a check, because each of its reasons is reported apart.
func sortKey(stored v1alpha1.ReportedFinding) string {
	if checkOf(stored) != "" {
		return string(sourceOf(stored)) + "/" + stored.Reason
	}

	return string(sourceOf(stored))
}

func setDiagnosis(stored **v1alpha1.Diagnosis, next v1alpha1.Diagnosis) {
	*stored = &next
	if next.Verdict == "" && len(next.Findings)+len(next.ObjectReasons) == 0 {
		*stored = nil
	}
}

// storedFindings returns a copy of the stored findings. It is also the migration of those of 0.7.0 and 0.8.0, which
// had an impact only for a check: it leaves them out, and their sources report them again in the next pass.
func storedFindings(stored *v1alpha1.Diagnosis) []v1alpha1.ReportedFinding {
	all := slices.Clone(cmp.Or(stored, &v1alpha1.Diagnosis{}).Findings)

	return slices.DeleteFunc(
		all,
		func(f v1alpha1.ReportedFinding) bool { return f.Impact == "" || len(f.Sources) == 0 },
	)
}

func sourceOf(stored v1alpha1.ReportedFinding) Source { return Source(stored.Sources[0]) }

func toStored(finding Finding, source Source) v1alpha1.ReportedFinding {
	stored := v1alpha1.ReportedFinding{
		Reason:   finding.Reason,
		Replicas: finding.Replicas,
		Database: finding.Database,
		Impact:   finding.Impact.String(),
		Title:    finding.Title,
		Sentence: humanize.Shorten(finding.Sentence, maxSentenceBytes),
		Error:    humanize.Shorten(finding.Error, maxErrorBytes),
		Sources:  []string{string(source)},
	}
	for _, step := range finding.Steps[:min(len(finding.Steps), maxStoredSteps)] {
		stored.Steps = append(stored.Steps, v1alpha1.FindingStep{
			Action:    step.Action,
			Command:   step.Command,
			Risk:      string(step.Risk),
			Cost:      step.Cost,
			OnlyLooks: step.OnlyLooks,
			Continues: step.Continues,
		})
	}

	return stored
}

// Reported returns the stored findings of a source.
func Reported(stored *v1alpha1.Diagnosis, source Source) (findings []Finding) {
	for _, entry := range storedFindings(stored) {
		if sourceOf(entry) == source {
			findings = append(findings, fromStored(entry))
		}
	}

	return findings
}

// ReportedFor is [Reported] for the status of a server.
func ReportedFor(view server.View, source Source) []Finding {
	return Reported(*view.StatusFields().Diagnosis, source)
}

func fromStored(stored v1alpha1.ReportedFinding) Finding {
	finding := Finding{Reason: stored.Reason, Replicas: stored.Replicas, Database: stored.Database}
	finding.Impact = reasons.ImpactNamed(stored.Impact)
	finding.Explanation = advice.Explanation{Title: stored.Title, Sentence: stored.Sentence, Error: stored.Error}

	for _, step := range stored.Steps {
		finding.Steps = append(finding.Steps, advice.Step{
			Action:    step.Action,
			Command:   step.Command,
			Risk:      advice.Risk(step.Risk),
			Cost:      step.Cost,
			OnlyLooks: step.OnlyLooks,
			Continues: step.Continues,
		})
	}

	return finding
}

// Of returns the diagnosis that follows from the status alone.
func Of(view server.View) Diagnosis {
	return Diagnose(StateOf(view), AddNew(fullVolumeFindings(view), Collect(view, Trusted)...))
}

// Store drops the findings whose source is gone, and writes what kubectl get shows: the verdict, and the conditions
// that list reasons. It is the last step of each change of a status.
func Store(view server.View, now time.Time) {
	stored := view.StatusFields().Diagnosis
	sources := sourcesOf(view)

	next := v1alpha1.Diagnosis{ObjectReasons: ObjectProblems(view)}
	next.Findings = keepWorst(slices.DeleteFunc(storedFindings(*stored), func(f v1alpha1.ReportedFinding) bool {
		return checkOf(f) == "" && !slices.Contains(sources, sourceOf(f))
	}))
	*stored = &next

	diagnosis := Of(view)
	next.Verdict = diagnosis.Verdict()

	var roots []string
	for _, cause := range diagnosis.Causes {
		roots = append(roots, cause.reasonsForColumn()...)
	}

	setReasonList(view, v1alpha1.ConditionObjectProblemFound, next.ObjectReasons, now)
	setReasonList(view, v1alpha1.ConditionProblemFound,
		slices.Concat(roots, reasonsOfBlocks(view), reasonsOfChecks(view), next.ObjectReasons), now)
	setDiagnosis(stored, next)

	if diagnosis.LacksFindings() {
		*stored = nil // An outdated CRD can refuse the whole status for a finding.
	}
}

// keepWorst leaves out the findings that cost least if there are too many.
func keepWorst(all []v1alpha1.ReportedFinding) []v1alpha1.ReportedFinding {
	if len(all) <= maxStoredFindings {
		return all
	}

	slices.SortStableFunc(all, func(a, b v1alpha1.ReportedFinding) int {
		return cmp.Compare(reasons.ImpactNamed(b.Impact), reasons.ImpactNamed(a.Impact))
	})

	return all[:maxStoredFindings]
}

// setReasonList sets a condition whose message is a list of distinct reasons, or removes it if there are none.
func setReasonList(view server.View, conditionType string, listed []string, now time.Time) {
	conditions := view.StatusFields().Conditions
	if len(listed) == 0 {
		meta.RemoveStatusCondition(conditions, conditionType)
		return
	}

	var distinct []string
	for _, reason := range listed {
		if !slices.Contains(distinct, reason) {
			distinct = append(distinct, reason)
		}
	}

	meta.SetStatusCondition(conditions, metav1.Condition{
		Type:               conditionType,
		Status:             metav1.ConditionTrue,
		Reason:             distinct[0],
		Message:            strings.Join(distinct, ","),
		ObservedGeneration: view.Status().ObservedGeneration,
		LastTransitionTime: metav1.NewTime(now),
	})
}

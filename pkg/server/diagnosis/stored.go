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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// These limit the size of status.diagnosis. A message whose findings do not fit is shown as it is.
const (
	maxStoredFindings = 32
	maxStoredSteps    = 8
	maxTextBytes      = 1000
)

// Report stores the findings that a message in the status stands for: that of a condition, or the sentence of a block
// or of a replica. They count only while the status has that very message, because an older operator can change it and
// keep the findings.
func Report(stored **v1alpha1.Diagnosis, message string, findings ...Finding) {
	if len(findings) == 0 {
		return
	}

	digest := advice.Digest(message)
	next := cmp.Or((*stored).DeepCopy(), &v1alpha1.Diagnosis{})
	next.Findings = slices.DeleteFunc(next.Findings, func(f v1alpha1.ReportedFinding) bool {
		return f.TextDigest == digest
	})

	for _, finding := range Merge(findings) {
		next.Findings = append(next.Findings, toStored(finding, digest))
	}

	*stored = next
}

func toStored(finding Finding, digest string) v1alpha1.ReportedFinding {
	stored := v1alpha1.ReportedFinding{
		Reason:     finding.Reason,
		Replicas:   finding.Replicas,
		Title:      finding.Title,
		Sentence:   humanize.Shorten(finding.Sentence, maxTextBytes),
		Error:      humanize.Shorten(finding.Error, maxTextBytes),
		TextDigest: digest,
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

// reportedFor returns the findings that the operator has stored for a message.
func reportedFor(view server.View, message string) []Finding {
	return findingsFor(cmp.Or(*view.StatusFields().Diagnosis, &v1alpha1.Diagnosis{}).Findings, message)
}

// LacksReport reports whether the status has no findings for the message, although its CRD can keep them.
func LacksReport(view server.View, message string) bool {
	return len(reportedFor(view, message)) == 0 &&
		!meta.IsStatusConditionTrue(view.Status().Conditions, v1alpha1.ConditionDefinitionOutdated)
}

func findingsFor(all []v1alpha1.ReportedFinding, message string) []Finding {
	var findings []Finding

	digest := advice.Digest(message)
	for _, stored := range all {
		if stored.TextDigest != digest {
			continue
		}

		finding := Finding{Reason: stored.Reason, Replicas: stored.Replicas}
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

		findings = append(findings, finding)
	}

	return findings
}

// Of returns the diagnosis that follows from the status alone.
func Of(view server.View) Diagnosis {
	return Diagnose(StateOf(view), AddNew(fullVolumeFindings(view), Collect(view, Trusted)...))
}

// Store writes what kubectl get shows: the verdict, and the condition ProblemFound. It is the last step of each change
// of a status.
func Store(view server.View, now time.Time) {
	stored := view.StatusFields().Diagnosis
	next := &v1alpha1.Diagnosis{Findings: findingsInUse(view)}
	*stored = next

	diagnosis := Of(view)
	next.Verdict = diagnosis.Verdict()

	// An older CRD drops the field, and each pass would write it again.
	isDropped := meta.IsStatusConditionTrue(view.Status().Conditions, v1alpha1.ConditionDefinitionOutdated)
	if isDropped || (next.Verdict == "" && len(next.Findings) == 0) {
		*stored = nil
	}

	var roots []string
	for _, cause := range diagnosis.Causes {
		roots = append(roots, cause.reasonsForColumn()...)
	}

	// Plugins up to 0.6.0 ignore status.blocks unless this condition has their reasons.
	all := slices.Concat(roots, reasonsOfBlocks(view), ObjectProblems(view))
	setReasonList(view, v1alpha1.ConditionProblemFound, all, now)
}

// findingsInUse returns the stored findings whose message is still in the status, in an order that does not vary.
func findingsInUse(view server.View) []v1alpha1.ReportedFinding {
	// The backups come first, because they have few findings, and only these tell that a full log stops writes.
	var messages []string
	for _, problem := range backupProblems(view) {
		messages = append(messages, problem.Message)
	}

	if view.Group != nil {
		for _, block := range view.Group.Status.Blocks {
			messages = append(messages, block.Sentence())
		}

		for _, replica := range view.Group.Status.ReplicaStatuses {
			messages = append(messages, ReplicaSentence(replica))
		}
	}

	for _, source := range conditionSources {
		if condition := source.problemIn(view); condition != nil {
			messages = append(messages, condition.Message)
		}
	}

	// The condition Restored gets this message a moment later.
	if restore := view.Status().Restore; restore != nil {
		messages = append(messages, restore.Message)
	}

	var inUse []v1alpha1.ReportedFinding

	left := slices.Clone(cmp.Or(*view.StatusFields().Diagnosis, &v1alpha1.Diagnosis{}).Findings)
	for _, message := range messages {
		digest := advice.Digest(message)
		isOfMessage := func(f v1alpha1.ReportedFinding) bool { return f.TextDigest == digest }
		isOfOther := func(f v1alpha1.ReportedFinding) bool { return !isOfMessage(f) }

		if found := slices.DeleteFunc(slices.Clone(left), isOfOther); len(inUse)+len(found) <= maxStoredFindings {
			inUse = append(inUse, found...)
		}

		left = slices.DeleteFunc(left, isOfMessage)
	}

	return inUse
}

// setReasonList sets a condition whose message is a list of distinct reasons, or removes it if there are none.
func setReasonList(view server.View, conditionType string, reasons []string, now time.Time) {
	conditions := view.StatusFields().Conditions
	if len(reasons) == 0 {
		meta.RemoveStatusCondition(conditions, conditionType)
		return
	}

	var distinct []string
	for _, reason := range reasons {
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

// reasonList returns the reasons that setReasonList has recorded.
func reasonList(view server.View, conditionType string) []string {
	condition := meta.FindStatusCondition(view.Status().Conditions, conditionType)
	if condition == nil {
		return nil
	}

	return strings.Split(condition.Message, ",")
}

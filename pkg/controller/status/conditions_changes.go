package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// judgeSettingsIgnored returns the verdict that lists the settings without effect. If there are none it returns false,
// and the resource does not have the condition.
func judgeSettingsIgnored(settings []advice.Explanation) (Verdict, bool) {
	if len(settings) == 0 {
		return Verdict{}, false
	}

	var findings []diagnosis.Finding
	for _, setting := range settings {
		findings = append(findings, diagnosis.Finding{Reason: v1alpha1.ReasonSettingsIgnored, Explanation: setting})
	}

	return verdictOf(metav1.ConditionTrue, findings...).asProblem(diagnosis.NoImpact), true
}

// judgeConfigured returns the verdict for the condition Configured. It is False if the pass has found a problem with
// the spec, or has ended with an error. A flaw in the sa password is only mentioned, and leaves the condition True.
func judgeConfigured(sc *scope.Scope, passErr error) Verdict {
	if len(sc.Problems) > 0 {
		problems := sc.Problems
		if passErr != nil {
			problems = append(slices.Clone(problems), failedPass(passErr))
		}

		return notConfigured(sc, scope.Findings(problems)...)
	}

	if passErr != nil {
		return notConfigured(sc, failedPass(passErr).Finding)
	}

	if sc.SAPasswordFlaw != "" {
		return trueVerdict(v1alpha1.ReasonInvisibleCharacter, sc.SAPasswordFlaw).asProblem(diagnosis.NoImpact)
	}

	return trueVerdict(v1alpha1.ReasonAsExpected, "all objects and settings in the spec are available")
}

// notConfigured returns the False verdict for Configured. A finding about a replica keeps that replica out.
func notConfigured(sc *scope.Scope, findings ...diagnosis.Finding) Verdict {
	verdict := verdictOf(metav1.ConditionFalse, findings...).asProblem(diagnosis.ChangeWaits)

	for i, finding := range verdict.findings {
		switch {
		case finding.Reason == v1alpha1.ReasonVolumeLost && sc.Server.Instance != nil:
			verdict.findings[i].Impact = diagnosis.Impaired
		case len(finding.Replicas) > 0:
			verdict.findings[i].Impact = diagnosis.ReplicaOut
		}
	}

	return verdict
}

func failedPass(err error) scope.Problem {
	return scope.ProblemOf(
		v1alpha1.ReasonControllerError,
		"",
		advice.Explanation{Sentence: "the operator has failed", Error: err.Error()},
	)
}

// judgeStorageResizing returns the verdict for StorageResizing, which is True while a volume is being expanded.
func judgeStorageResizing(sc *scope.Scope) Verdict {
	switch {
	case len(sc.CannotGrow) > 0 && sc.CannotGrow[0].Reason == v1alpha1.ReasonExpansionUnsupported:
		return verdictOf(metav1.ConditionFalse, scope.Findings(sc.CannotGrow)...).asProblem(diagnosis.ChangeWaits)
	// A file system grows only when its pod is replaced, and that waits for the restart window.
	case len(sc.Remount) > 0 && sc.Window.Scheduled != "":
		return trueVerdict(v1alpha1.ReasonRestartScheduled, sc.Window.Scheduled)
	case len(sc.Growing) > 0:
		message := "volumes are growing: " + strings.Join(sc.Growing, ", ")
		if len(sc.CannotGrow) > 0 {
			message += "; " + scope.ProblemText(sc.CannotGrow)
		}

		return trueVerdict(v1alpha1.ReasonResizeInProgress, message)
	}

	return falseVerdict(v1alpha1.ReasonResizeComplete,
		cmp.Or(strings.Join(sc.VolumeRemarks, "; "), "every volume has the size in the spec"))
}

// judgeRollingChange returns the verdict for RollingChange of a group, which is True during scaling and during a
// rollout. A rollout lasts until all pods are updated and the group is healthy again.
func judgeRollingChange(f GroupFacts) Verdict {
	if verdict, scaling := judgeScaling(f); scaling {
		return verdict
	}

	if len(f.Scope.Outdated) > 0 {
		return judgeRolloutProgress(f)
	}

	stored := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRollingChange)
	if v1alpha1.RollingOut(stored) && f.Report != nil {
		if why := f.WhyUnhealthy(); why != "" {
			return trueVerdict(v1alpha1.ReasonRolloutInProgress, "all pods are updated; waiting because "+why)
		}
	}

	return falseVerdict(v1alpha1.ReasonRolloutComplete, "every pod is up to date with the spec")
}

// judgeRolloutProgress returns the verdict for RollingChange of a group that has outdated pods. The message says how
// many pods are updated, and what the rollout is doing or waiting for.
func judgeRolloutProgress(f GroupFacts) Verdict {
	message := updatedPodsText(f)
	stored := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRollingChange)

	switch {
	case f.Scope.Paused:
		return trueVerdict(v1alpha1.ReasonRolloutWaits, message+"; the group is paused").
			asProblem(diagnosis.ChangeWaits)
	case f.Scope.PauseRequested:
		return trueVerdict(v1alpha1.ReasonRolloutInProgress,
			message+"; the pause begins when the stopped replica is back")
	case f.Scope.Replacing != "":
		return trueVerdict(v1alpha1.ReasonRolloutInProgress, message+"; "+f.Scope.Replacing+" is being replaced")
	case f.Scope.WhyRolloutWaits.Sentence != "":
		return waitingVerdict(f.Scope.WhyRolloutWaits, message, stepsPastDatabase(f)...)
	case f.Scope.Window.Scheduled != "":
		return trueVerdict(v1alpha1.ReasonRestartScheduled, f.Scope.Window.Scheduled)
	// Without an observation the pass has not checked the restart window, so the stored verdict stays.
	case f.Report == nil && stored.Reason == v1alpha1.ReasonRestartScheduled:
		return storedVerdict(stored)
	}

	return trueVerdict(v1alpha1.ReasonRolloutInProgress, message)
}

// waitingVerdict returns the verdict for RollingChange of a rollout that waits. progress says how far it has come.
func waitingVerdict(why advice.Explanation, progress string, moreSteps ...advice.Step) Verdict {
	why.Sentence = "the rollout is waiting because " + why.Sentence + ". " + progress
	why.Steps = slices.Concat(why.Steps, moreSteps)

	return explainedVerdict(metav1.ConditionTrue, v1alpha1.ReasonRolloutWaits, why).asProblem(diagnosis.ChangeWaits)
}

// updatedPodsText says how many pods a rollout has updated, and which remain.
func updatedPodsText(f GroupFacts) string {
	if len(f.Scope.Outdated) == 0 {
		return "all pods are updated"
	}

	total := len(f.Scope.Server.Replicas)
	updated := total - len(f.Scope.Outdated)

	return fmt.Sprintf("%d of %d pods updated; remaining: %s", updated, total, strings.Join(f.Scope.Outdated, ", ")) +
		blockedWritesWarning(f.Group)
}

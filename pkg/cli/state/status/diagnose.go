package status

import (
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// diagnose sets the verdict and the problems of a group.
func (d *Document) diagnose(in Input) {
	outlook := func(worst diagnosis.Cause) string { return d.outlookOf(in, worst) }
	d.common().conclude(server.Of(in.Group), in.CommonInput, d.replicaFindings(in), outlook)

	writes := d.Diagnosis.Writes
	d.Writable = writes == diagnosis.WritesOK
	d.WritesKnown = writes != diagnosis.WritesUnknown && writes != diagnosis.WritesInDoubt && !d.writes.isPrimarySilent

	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked {
		d.Advice = adviceOf(d.Diagnosis)
	}
}

// outlookOf says what to expect while the worst cause lasts or once it is removed, or returns "".
func (d *Document) outlookOf(in Input, worst diagnosis.Cause) string {
	areWritesUnconfirmed := d.writes.state == diagnosis.WritesUnknown && d.writes.primaryLooksWritable

	switch {
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked:
		return d.lossWhenUnblocked(in, worst)
	case areWritesUnconfirmed && in.doubtAboutUpdates() != nil:
		return "The primary responds and reports no fault, so writes probably work."
	}

	return ""
}

// lossWhenUnblocked says whether data is lost once the cause of a blocked failover is removed. It is "" if that is not
// known.
func (d *Document) lossWhenUnblocked(in Input, cause diagnosis.Cause) string {
	// The operator forces nothing beside a running primary, or without a Lease.
	forcesNothing := slices.Contains(
		[]string{ag.ReasonCommitPending, ag.ReasonCommitsWait, ag.ReasonAuthorityLost}, d.BlockedReason)
	if forcesNothing || in.Lease == nil || in.Lease.Problem != "" {
		return ""
	}

	record := in.Lease.Authority

	switch {
	case (record.Operation != nil && record.Operation.Kind == ag.OperationForced) || record.IsForceUnfinished():
		return "The forced failover to " + record.Holder.Replica + " continues afterward, and what it lacks is lost."
	case in.Group.Spec.AutomaticFailover.AllowDataLoss:
		return "Until enough replicas are back, allowDataLoss can force one that lacks commits."
	case cause.Reason() == v1alpha1.ReasonReplicasMissing && cause.Steps[0].OnlyLooks: // no step says so
		return "No data is lost if the missing replicas come back."
	}

	return ""
}

// diagnose sets the verdict and the problems of an instance.
func (d *InstanceDocument) diagnose(in InstanceInput) {
	d.common().conclude(server.Of(in.Instance), in.CommonInput, d.podFindings(in), nil)
	d.Writable = d.Diagnosis.Writes == diagnosis.WritesOK
}

// conclude makes the diagnosis from the operator's findings and the plugin's own. The obstacles to writes take the
// place of the operator's findings with the same reason, and those in further count only if the operator has no such
// finding. outlook may be nil.
func (p commonParts) conclude(
	view server.View,
	in CommonInput,
	further []diagnosis.Finding,
	outlook func(worst diagnosis.Cause) string,
) {
	trust := diagnosis.Trust(!p.isStatusUntrusted(in))

	// The state of the backups already includes the operator's condition.
	reported := diagnosis.Collect(in.withLatestRefusals(view), trust)
	reported = slices.DeleteFunc(reported, func(f diagnosis.Finding) bool { return f.Topic == diagnosis.TopicBackups })

	doubts := p.doubtFindings(in, directFailoverSteps(view, in, p.writes.state))

	findings := slices.Concat(doubts, olderOperatorFindings(view, in), closureFindings(view, in),
		heldCutoverFindings(view, in.Self), p.writes.obstacles)
	findings = diagnosis.AddNew(findings, adoptCommands(in.Self, reported...)...)
	findings = diagnosis.AddNew(findings, further...)
	findings = append(findings, p.Backups.findings(view, in)...)
	findings = diagnosis.AddNew(findings,
		adoptCommands(in.Self, diagnosis.OfObjects(view, in.Databases, in.Logins)...)...)

	for i := range findings {
		finding := &findings[i]
		if finding.Reason == v1alpha1.ReasonReplicasMissing && len(finding.Replicas) == 1 && finding.Error == "" {
			finding.Error = in.Pods[finding.Replicas[0]].Waiting
		}

		quoteSeedingFailure(finding, further)
		in.Taints.complete(finding, in.Self)
	}

	p.Diagnosis = diagnosis.Diagnose(p.stateOf(view, outlook), findings)
	for i, cause := range p.Diagnosis.Causes {
		p.Diagnosis.Causes[i].Steps = gitops.NameOwners(cause.Steps, in.objectsBeside(view)...)
	}

	p.fillFromDiagnosis(in.Self)
}

// objectsBeside returns a server, and the databases and logins of its namespace.
func (in CommonInput) objectsBeside(view server.View) []client.Object {
	objects := []client.Object{view.Object()}
	for i := range in.Databases {
		objects = append(objects, &in.Databases[i])
	}

	for i := range in.Logins {
		objects = append(objects, &in.Logins[i])
	}

	return slices.DeleteFunc(objects, func(o client.Object) bool { return o.GetNamespace() != view.Meta().Namespace })
}

// stateOf returns the state of a server by the plugin's judgment.
func (p commonParts) stateOf(view server.View, outlook func(worst diagnosis.Cause) string) diagnosis.State {
	phase := v1alpha1.Phase(p.Phase)
	reported := diagnosis.StateOf(view)

	isAtRest := reported.IsAtRest && phase == view.Status().Phase
	if !p.ExpectsServers() {
		isAtRest = p.Hibernation.isAsleepAsRequested()
	}

	return diagnosis.State{
		Writes:          p.writes.state,
		IsAtRest:        isAtRest,
		IsChangingRoles: diagnosis.IsChangingRoles(phase),
		IsOpening:       reported.IsOpening,
		Outlook:         outlook,
	}
}

// adoptCommands gives the commands of the operator's findings the flags of the current run.
func adoptCommands(self cmdline.Program, findings ...diagnosis.Finding) []diagnosis.Finding {
	for i := range findings {
		findings[i].Steps = slices.Clone(findings[i].Steps)
		for j, step := range findings[i].Steps {
			findings[i].Steps[j].Command = self.Adopt(step.Command)
		}
	}

	return findings
}

// fillFromDiagnosis sets the keys of the document that follow from the diagnosis.
func (p commonParts) fillFromDiagnosis(self cmdline.Program) {
	found := p.Diagnosis

	switch found.Health {
	case diagnosis.Healthy:
		p.Level, p.ExitCode = LevelOK, exitHealthy
	case diagnosis.Degraded:
		p.Level, p.ExitCode = LevelWarn, exitDegraded
	case diagnosis.Interrupted:
		p.Level, p.ExitCode = LevelWarn, exitWritesDown
	case diagnosis.Down:
		p.Level, p.ExitCode = LevelBad, exitWritesDown
	}

	p.Trouble.Verdict = found.Verdict()
	p.Reason = chooseReason(v1alpha1.Phase(p.Phase), p.reasonOfPhase, found)

	for _, cause := range found.Causes {
		for _, finding := range cause.Facts() {
			p.Problems = append(p.Problems, rootProblem(cause, finding, self))
		}

		for _, effect := range cause.Effects {
			problem := problemOf(effect, self)
			problem.CausedBy = cause.Reason()
			p.Problems = append(p.Problems, problem)
		}
	}
}

func problemOf(finding diagnosis.Finding, self cmdline.Program) Problem {
	return Problem{
		Code:     reasons.Code(finding.Reason),
		Reason:   finding.Reason,
		Message:  finding.Statement(),
		Fix:      []string{self.Name + " explain " + finding.Reason},
		WaitsFor: finding.WaitsFor,
		Replicas: finding.Replicas,
		Impact:   finding.Impact.String(),
	}
}

// rootProblem returns the problem of a root cause. Its fix has no command that ends an outage with a loss of data.
func rootProblem(cause diagnosis.Cause, finding diagnosis.Finding, self cmdline.Program) Problem {
	problem := problemOf(finding, self)
	problem.Impact = cause.Impact.String()
	problem.Effects = cause.Consequences()
	problem.Steps = cause.Steps

	var commands []string
	for _, step := range cause.Steps {
		isLastResort := step.LosesData() && cause.Impact == diagnosis.WritesDown
		if step.Command == "" || isLastResort || step.Command == self.Adopt(advice.Explain(problem.Code)) {
			continue
		}

		if commands = append(commands, step.Command); len(commands) == 1 {
			problem.Remedy = step.Action
		}
	}

	problem.Fix = append(commands, problem.Fix...)

	return problem
}

// adviceOf lists the steps of the causes that keep writes down, with those that lose data last.
func adviceOf(found diagnosis.Diagnosis) []Advice {
	safe, lossy := []Advice{}, []Advice{}

	for _, cause := range found.Causes {
		for _, step := range cause.Steps {
			entry := Advice{Text: step.Action + ".", Details: []string{}, Commands: []string{}}
			if step.Cost != "" {
				entry.Details = append(entry.Details, step.Cost)
			}

			if step.Owner != "" {
				entry.Details = append(entry.Details, step.Owner)
			}

			if step.Command != "" {
				entry.Commands = append(entry.Commands, step.Command)
			}

			switch {
			case cause.Impact < diagnosis.ReplicaOut:
			case step.LosesData():
				lossy = append(lossy, entry)
			default:
				safe = append(safe, entry)
			}
		}
	}

	return append(safe, lossy...)
}

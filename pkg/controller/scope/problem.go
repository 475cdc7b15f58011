package scope

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// Problem is a fault that the operator cannot fix by itself, and what it prevents.
type Problem struct {
	// Finding is about one replica, or about the whole resource.
	diagnosis.Finding
	// BlocksPods is true if no new pod is created, or none could start, while the problem lasts.
	BlocksPods bool
	// BlocksEmptyReplicas is true if a replica could not start on an empty volume, even if the others can.
	BlocksEmptyReplicas bool
	// IsBeingRetried is true while the kubelet tries a failed container again. Such a problem is only shown.
	IsBeingRetried bool
}

// NewProblem returns a problem of the whole resource.
func NewProblem(reason, sentence string, steps ...advice.Step) Problem {
	return ProblemOf(reason, "", advice.Say(sentence, steps...))
}

// ProblemOf returns a problem of a replica, or of the whole resource if replica is "".
func ProblemOf(reason, replica string, explanation advice.Explanation) Problem {
	finding := diagnosis.Finding{Reason: reason, Explanation: explanation}
	if replica != "" {
		finding = finding.Of(replica)
	}

	return Problem{Finding: finding}
}

// Replica returns the affected replica, or "" if the problem concerns the whole resource.
func (p Problem) Replica() string {
	if len(p.Replicas) == 0 {
		return ""
	}

	return p.Replicas[0]
}

// AffectsPods reports whether the problem concerns the pod of a replica, or blocks all new pods.
func (p Problem) AffectsPods() bool { return p.Replica() != "" || p.BlocksPods }

// BlocksRebuild reports whether a replica that gives up its volume would not come back.
func (p Problem) BlocksRebuild() bool { return p.BlocksPods || p.BlocksEmptyReplicas }

// ProblemsThat returns the problems that pass the test.
func (s *Scope) ProblemsThat(test func(Problem) bool) []Problem {
	return slices.DeleteFunc(slices.Clone(s.Problems), func(p Problem) bool { return !test(p) })
}

// ArePodsRefused reports whether a problem blocks new pods. Unlike BlocksPodCreation it ignores errors, which may be
// gone in the next pass.
func (s *Scope) ArePodsRefused() bool {
	return slices.ContainsFunc(s.Problems, func(p Problem) bool { return p.BlocksPods })
}

// Findings returns the findings of the problems.
func Findings(problems []Problem) (findings []diagnosis.Finding) {
	for _, problem := range problems {
		findings = append(findings, problem.Finding)
	}

	return findings
}

// ProblemText returns the problems as the message of a condition.
func ProblemText(problems []Problem) string { return diagnosis.Text(Findings(problems)...) }

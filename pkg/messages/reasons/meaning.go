package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// Role says what can explain a finding.
type Role int

const (
	// A Fact is explained only by a reason whose row lists it.
	Fact Role = iota
	// A Symptom says that a replica is unwell. Any fact about that replica explains it.
	Symptom
	// A Consequence is what happens while replicas are out. Whatever keeps one out explains it.
	Consequence
	// A Summary only says that the server is unwell. Any other trouble explains it.
	Summary
)

// Standing says whether a reason is shown as a problem.
type Standing int

const (
	// A Problem costs what the row's impact says.
	Problem Standing = iota
	// A Warning is shown as a problem, and costs nothing yet.
	Warning
	// NoFinding is never a cause in a status. It reports progress, answers a request, or belongs to an event.
	NoFinding
)

// GitOps says whether a tool such as Flux keeps waiting for a resource. Flux may roll a release back once it stops, so
// the zero value is a fault that does not make the resource Stalled.
type GitOps int

const (
	// InProgress is a step of a database or a login on its way to Ready.
	InProgress GitOps = iota + 1
	// AwaitsDependency is a wait for something that another controller, or a later part of the same manifests, provides.
	// A group or an instance is Stalled after a long grace period.
	AwaitsDependency
	// StallsSoon is a fault that the kubelet's next tries can end. It has a short grace period.
	StallsSoon
	// StallsAtOnce is a fault that waiting does not end.
	StallsAtOnce
)

// PodTrouble says why a pod does not start. It is zero for all other reasons.
type PodTrouble int

const (
	// PodWaits can be part of a normal start.
	PodWaits PodTrouble = iota + 1
	// PodFails is never part of a normal start.
	PodFails
)

// UsualCost returns sentences on what a finding with this reason usually costs and on who ends it, or "".
func (m Meaning) UsualCost() string {
	ending := map[v1alpha1.WaitsFor]string{
		v1alpha1.WaitsForUser:     "A person must act.",
		v1alpha1.WaitsForRepair:   "It ends once its cause is repaired.",
		v1alpha1.WaitsForOperator: "The operator usually ends it by itself.",
	}[m.EndedBy]

	if m.Impact == NoImpact {
		return ending
	}

	return "Usual impact: " + impacts[m.Impact].words + ". " + ending
}

package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// InstanceInput holds what BuildInstance needs: the instance and the related state that was read.
type InstanceInput struct {
	CommonInput

	Instance *v1alpha1.SQLServerInstance
	// PodsRead is true if the pods could be listed, so that a pod that is not in Pods does not exist.
	PodsRead bool
}

// BuildInstance derives the status of a standalone instance. It is pure.
func BuildInstance(in InstanceInput) InstanceDocument {
	instance := in.Instance
	view := server.Of(instance)

	d := InstanceDocument{Endpoint: instance.Status.Endpoint, State: StateUnknown}
	d.common().copyFromInput(KindInstance, view, in.CommonInput, judgeInstance(in))

	// Describe the only pod, and the SQL Server in it.
	pod := instance.ReplicaName()
	if facts, ok := in.Pods[pod]; ok {
		d.Since = humanize.Instant(facts.Created)
		d.Node = facts.Node
		d.Ready = facts.Ready
		d.Waiting = facts.Waiting
	} else if instance.Status.Phase == v1alpha1.PhaseHibernated {
		d.State = StateHibernated
	} else if in.PodsRead {
		d.State = ag.StateMissing
	}

	if report, ok := in.Reports[pod]; ok {
		d.State = ag.ReplicaState(report.Server)
	}

	d.Fenced = len(view.Fences()) > 0
	d.OldLevels = oldCompatibilityLevels(in.Reports[pod])
	d.Drain = drainOf(instance.Status.Drain)
	d.setBackups(in)
	d.common().setFeatures(view, in.CommonInput)
	d.diagnose(in)

	return d
}

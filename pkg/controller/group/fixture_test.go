package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
)

// threeInStep returns the facts of a healthy group of three.
func threeInStep() status.GroupFacts {
	g, sc, report := statustest.HealthyGroup()
	return status.GroupFacts{Group: g, Scope: sc, Report: report, Now: statustest.Now}
}

// statusOf returns the status that the facts produce.
func statusOf(f status.GroupFacts) v1alpha1.SQLServerAvailabilityGroupStatus {
	s := *f.Group.Status.DeepCopy()
	f.Fill(&s)

	return s
}

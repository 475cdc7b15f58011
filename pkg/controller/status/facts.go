package status

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// bootstrapLimit is how often a step of the bootstrap is tried before its breaker opens.
const bootstrapLimit = 3

// GroupFacts is all that the status of a group is made from.
type GroupFacts struct {
	Group *v1alpha1.SQLServerAvailabilityGroup
	Scope *scope.Scope
	// Report of this pass, or nil when the servers were not looked at or the look failed.
	Report *agops.Report
	Now    time.Time
	// Err of this pass, all of it; nil when everything was done.
	Err error
	// Unchecked: no upkeep of the group has ended in this process yet, so Scope has nothing but the pods.
	Unchecked bool
	// CutOff is set while the write Service is not known to lead to a primary that accepts writes.
	CutOff *CutOff
}

func (f GroupFacts) Initialized() bool {
	if f.Report != nil && f.Report.Memory.Initialized {
		return true
	}
	return f.Group.Status.InitializationComplete
}

// Holder is the replica that may write.
func (f GroupFacts) Holder() string {
	if f.Report == nil {
		return ""
	}
	return f.Report.Pass().Holder()
}

func (f GroupFacts) Operation() *ag.Operation {
	if f.Report == nil {
		return nil
	}
	return f.Report.Authority.Operation
}

func roleText(r ag.Role) string {
	if r == ag.RoleUnknown {
		return "unknown"
	}
	return string(r)
}

// SafeTargets counts the replicas that would be promoted now without loss.
func (f GroupFacts) SafeTargets() int {
	n := 0
	if f.Report != nil {
		for _, r := range f.Report.Decision.Readiness {
			if r.Ready {
				n++
			}
		}
	}
	return n
}

// bootstrapFailure is the step whose breaker is open, or nil.
func (f GroupFacts) bootstrapFailure() *ag.SetupStep {
	if f.Report == nil || f.Initialized() {
		return nil
	}
	for i, s := range f.Report.Memory.Setup {
		if s.Attempts >= bootstrapLimit && s.LastError != "" {
			return &f.Report.Memory.Setup[i]
		}
	}
	return nil
}

// Overtaken reports whether the record changed while the pass looked at the servers.
func (f GroupFacts) Overtaken() bool {
	return f.Report != nil && f.Report.Overtaken()
}

// Unhealthy returns why the group is not healthy, or "" if it is. It requires a Report.
func (f GroupFacts) Unhealthy() string {
	if v := healthy(f); v.reason != v1alpha1.ReasonAllGood {
		return v.message
	}
	return ""
}

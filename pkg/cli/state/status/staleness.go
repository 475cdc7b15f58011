package status

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Doubt is why the state in the resource may be wrong.
type Doubt struct {
	// Message is one sentence.
	Message string `json:"message"`
	// LastPhase is the phase in the resource.
	LastPhase string `json:"lastPhase"`
	// SilentSeconds is how long there has been no heartbeat from the operator or the primary, by
	// the API server's clock; null if a server itself contradicts the resource.
	SilentSeconds *float64 `json:"silentSeconds"`
}

// isStatusUntrusted reports whether the resource's status may be out of date, because no operator is running or because
// there is evidence against the status. Callers then rely on the servers' own reports.
func (a *Assessment) isStatusUntrusted(in CommonInput) bool {
	return in.isOperatorDown() || a.Doubt != nil
}

// withLastPhase stores the phase that is in doubt, so that the user still sees what was reported last. It returns nil
// for nil.
func (d *Doubt) withLastPhase(phase v1alpha1.Phase) *Doubt {
	if d == nil {
		return nil
	}

	return &Doubt{Message: d.Message, LastPhase: string(phase), SilentSeconds: d.SilentSeconds}
}

// doubtAboutGroup returns the evidence that a group's status is out of date, or nil. The age of the status is no
// evidence, because the operator writes nothing while the group is healthy. A leader Lease or a primary's Lease that is
// not renewed is evidence.
func doubtAboutGroup(in Input) *Doubt {
	status := &in.Group.Status
	if in.isOperatorDown() || status.Phase == "" {
		return nil
	}

	doubt := in.doubtAboutUpdates()

	claimsWorkingPrimary := currentOperation(in) == nil && server.IsServing(status.Conditions) &&
		status.PrimaryReplica != ""
	if doubt == nil && claimsWorkingPrimary {
		doubt = in.doubtAboutPrimary(status.PrimaryReplica)
	}

	return doubt.withLastPhase(phaseDuring(unreportedRoleChange(in), status.Phase))
}

// doubtAboutUpdates returns a doubt if the operator does not keep the status of the group up to date, or nil.
func (in Input) doubtAboutUpdates() *Doubt {
	return cmp.Or(in.doubtAboutOperator(), in.doubtAboutWrite(in.Group.UID), in.doubtAboutHealth())
}

// doubtAboutOperator returns a doubt if the operator has stopped renewing its leader Lease, or nil.
func (in CommonInput) doubtAboutOperator() *Doubt {
	if in.Operator == nil {
		return nil
	}

	return doubtAboutLeaderLease(in.Operator.Leader)
}

// doubtAboutLeaderLease returns a doubt if the renewal of the leader Lease is overdue, or nil.
func doubtAboutLeaderLease(lease cluster.LeaderLease) *Doubt {
	if !lease.IsExpired() {
		return nil
	}

	return &Doubt{
		Message:       "no heartbeat from the operator for " + humanize.Age(lease.Age),
		SilentSeconds: inSeconds(lease.Age),
	}
}

// inSeconds converts a duration to seconds, for a field of the document that can be null.
func inSeconds(duration time.Duration) *float64 {
	seconds := duration.Seconds()
	return &seconds
}

// doubtAboutPrimary checks the primary that the status names against that server's own report and the age of the Lease.
// It returns why the server may no longer be the primary, or nil if nothing suggests that.
func (in Input) doubtAboutPrimary(primary string) *Doubt {
	maxLeaseAge := in.Group.Spec.AutomaticFailover.Timing.Effective().A // how long a renewal proves authority
	report, responded := in.Reports[primary]

	leaseAge := time.Duration(0)
	ageKnown := false
	if in.Lease != nil && in.Lease.Authority.Holder.Replica == primary {
		leaseAge = in.Lease.Age
		ageKnown = in.Lease.AgeKnown
	}

	// If no instance manager responds, the fault may be on this side, so the Lease must be overdue for longer.
	anyResponded := len(in.Reports) > 0

	switch {
	case responded && report.Problem == "" && report.Role == ag.RolePrimary:
		// The age of the Lease does not matter: a primary cannot renew it while the API server is unreachable.
		return nil
	case responded && report.Problem != "":
		return &Doubt{Message: primary + ": " + report.Problem}
	case ageKnown && leaseAge <= maxLeaseAge:
		// A manager stops renewing when its server is not PRIMARY (R3). So a recent renewal outweighs the reported
		// role, which can be two seconds old and date from before a promotion.
		return nil
	case responded && report.Role != ag.RoleUnknown:
		return &Doubt{Message: describeRoleMismatch(primary, report, in.Reports)}
	case ageKnown && (anyResponded || leaseAge > 2*maxLeaseAge):
		return doubtAboutRenewal(primary, leaseAge)
	case !ageKnown && !responded && anyResponded:
		return &Doubt{Message: primary + " does not respond, but others do"}
	}

	return nil
}

func doubtAboutRenewal(primary string, leaseAge time.Duration) *Doubt {
	return &Doubt{
		Message:       fmt.Sprintf("%s has not renewed its Lease for %s", primary, humanize.Age(leaseAge)),
		SilentSeconds: inSeconds(leaseAge),
	}
}

// describeRoleMismatch describes how the roles that the servers report differ from the status.
func describeRoleMismatch(primary string, report managerapi.Report, reports map[string]managerapi.Report) string {
	text := primary + " reports role " + string(report.Role) + ", not PRIMARY"
	if report.Role == ag.RoleNone {
		text = primary + " reports that it is not in the group"
	}

	if actual := primaryReport(reports); actual != nil && actual.Replica != primary {
		text += "; " + actual.Replica + " reports PRIMARY"
	}

	return text
}

// doubtAboutInstance returns a doubt if the operator has no heartbeat, or if the pod or its manager contradicts the
// phase Running. Otherwise it returns nil.
func doubtAboutInstance(in InstanceInput) *Doubt {
	phase := in.Instance.Status.Phase
	if in.isOperatorDown() || phase == "" {
		return nil
	}

	pod := in.Instance.ReplicaName()

	report, responded := in.Reports[pod]
	facts, podExists := in.Pods[pod]
	isPodUnready := podExists && !facts.Ready
	doubt := cmp.Or(in.doubtAboutOperator(), in.doubtAboutWrite(in.Instance.UID))

	if doubt == nil && phase == v1alpha1.PhaseRunning {
		switch {
		case responded && report.Problem != "":
			doubt = &Doubt{Message: report.Problem}
		case in.PodsRead && !podExists:
			doubt = &Doubt{Message: pod + " does not exist"}
		case !responded && isPodUnready:
			doubt = &Doubt{Message: pod + " is not ready and does not respond"}
		case isPodUnready:
			doubt = &Doubt{Message: pod + " is not ready"}
		}
	}

	return doubt.withLastPhase(phase)
}

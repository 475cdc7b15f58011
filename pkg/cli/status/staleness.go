package status

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// PhaseUnknown is a phase that only the plugin sets: the resource's status is out of date, or the servers
// contradict it.
const PhaseUnknown = "Unknown"

// ReasonOutdated is the reason of the problem that accompanies PhaseUnknown.
const ReasonOutdated = "StatusOutdated"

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

func (x Doubt) reasonText() string { return x.Message + " (last: " + PhaseWord(x.LastPhase) + ")" }

// isStatusUntrusted reports whether the document is built from the servers' reports, because the resource's status cannot be
// trusted.
func (d *Document) isStatusUntrusted(in Input) bool { return in.isOperatorDown() || d.Doubt != nil }

// detectOutdatedStatus sets the phase to Unknown if there is evidence that the group's status is out of date. The age of the status is
// no evidence, because the operator writes nothing while the group is healthy. A leader Lease or a primary's Lease that
// is not renewed is evidence.
func (d *Document) detectOutdatedStatus(in Input) {
	st := in.Group.Status
	if in.isOperatorDown() || st.Phase == "" {
		return
	}

	x := in.doubtAboutOperator()
	if x == nil && d.Operation == nil && d.Writable && st.PrimaryReplica != "" {
		x = in.doubtAboutPrimary(st.PrimaryReplica)
	}

	if x == nil {
		return
	}

	x.LastPhase = d.Phase
	d.Doubt, d.Phase, d.Reason = x, PhaseUnknown, x.reasonText()
	_, answered := in.Reports[st.PrimaryReplica]
	d.setPrimaryFromReports(in)
	d.WritesKnown = d.WritesKnown && answered
}

func (in Input) doubtAboutOperator() *Doubt {
	if in.Operator == nil {
		return nil
	}

	return doubtAboutLeaderLease(in.Operator.Leader)
}

func doubtAboutLeaderLease(l cluster.LeaderLease) *Doubt {
	if !l.Silent() {
		return nil
	}

	return &Doubt{Message: "no heartbeat from the operator for " + humanize.Age(l.Age), SilentSeconds: inSeconds(l.Age)}
}

func inSeconds(d time.Duration) *float64 {
	s := d.Seconds()
	return &s
}

// doubtAboutPrimary returns why the primary named in the status may no longer be primary, or nil. A server that reports the
// role PRIMARY is trusted, because it cannot renew its Lease while the API server is unreachable. A server that renews
// its Lease is trusted too, unless it reports a problem: its manager stops renewing when the server is not PRIMARY
// (R3), and the reported role can be two seconds old, from before a promotion.
func (in Input) doubtAboutPrimary(primary string) *Doubt {
	proof := in.Group.Spec.AutomaticFailover.Timing.Effective().A
	r, answered := in.Reports[primary]

	silent := time.Duration(0)
	known := false
	if in.Lease != nil && in.Lease.Authority.Holder.Replica == primary {
		silent, known = in.Lease.Silent, in.Lease.SilentKnown
	}

	switch {
	case answered && r.Problem == "" && r.Role == ag.RolePrimary:
		return nil
	case answered && r.Problem != "":
		return &Doubt{Message: primary + ": " + r.Problem}
	case known && silent <= proof:
		return nil
	case answered && r.Role != ag.RoleUnknown:
		return &Doubt{Message: describeRoleMismatch(primary, r, in.Reports)}
	case known && (answered || len(in.Reports) > 0 || silent > 2*proof):
		return &Doubt{
			Message:       fmt.Sprintf("%s has not renewed its Lease for %s", primary, humanize.Age(silent)),
			SilentSeconds: inSeconds(silent),
		}
	case !known && !answered && len(in.Reports) > 0:
		return &Doubt{Message: primary + " does not respond, but others do"}
	}

	return nil
}

// describeRoleMismatch describes how the roles that the servers report differ from the status.
func describeRoleMismatch(primary string, r managerapi.Report, all map[string]managerapi.Report) string {
	text := primary + " reports role " + string(r.Role) + ", not PRIMARY"
	if r.Role == ag.RoleNone {
		text = primary + " reports that it is not in the group"
	}

	if p := primaryReport(all); p != nil && p.Replica != primary {
		text += "; " + p.Replica + " reports PRIMARY"
	}

	return text
}

// setPrimaryFromReports sets the primary and the availability of writes from the servers' reports.
func (d *Document) setPrimaryFromReports(in Input) {
	p := primaryReport(in.Reports)
	d.setWritesFromReports(in)

	d.WritesDownSeconds = nil
	switch {
	case p == nil:
		d.Primary = ""
		d.PrimarySince = nil
		d.PrimaryBy = ""
	case p.Replica != d.Primary:
		d.Primary = p.Replica
		d.LastPrimary = p.Replica
		d.PrimarySince = nil
		d.PrimaryBy = ""
	}
}

// addOutdatedProblem adds the problem that says that the status may be out of date.
func (d *Document) addOutdatedProblem(in Input) {
	x := d.Doubt
	if x == nil {
		return
	}

	fix := []string{in.Self.Command("status", in.Group.Name, "-w")}
	if s := in.doubtAboutOperator(); s != nil {
		fix = append(fix, in.Self.Kubectl("get pods -n %s", in.Operator.Namespace))
	}

	d.addProblem(ReasonOutdated, x.Message+"; the last reported state ("+PhaseWord(x.LastPhase)+") may be out of date", fix...)
}

// detectOutdatedStatus sets the phase of an instance to Unknown if the operator has no heartbeat, or if the pod or its manager
// contradicts the phase Running.
func (d *InstanceDocument) detectOutdatedStatus(in InstanceInput) {
	if (in.Operator != nil && in.Operator.Ready == 0) ||
		(d.Phase == string(v1alpha1.PhasePending) && in.Instance.Status.Phase == "") {
		return
	}

	pod := d.Name + "-0"

	r, answered := in.Reports[pod]
	var x *Doubt
	if in.Operator != nil {
		x = doubtAboutLeaderLease(in.Operator.Leader)
	}

	if x == nil && v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning {
		f, there := in.Pods[pod]
		switch {
		case answered && r.Problem != "":
			x = &Doubt{Message: r.Problem}
		case in.PodsRead && !there:
			x = &Doubt{Message: pod + " does not exist"}
		case !answered && there && !f.Ready:
			x = &Doubt{Message: pod + " is not ready and does not respond"}
		}
	}

	if x == nil {
		return
	}

	x.LastPhase = d.Phase
	d.Doubt, d.Phase, d.Reason = x, PhaseUnknown, x.reasonText()
	if in.Reports != nil { // List does not ask the managers
		d.Writable = answered && r.Problem == "" && len(r.Unusable) == 0
	}

	d.addProblem(ReasonOutdated, x.Message+"; the last reported state ("+x.LastPhase+") may be out of date",
		in.Self.Command("status", d.Name, "-w"))
}

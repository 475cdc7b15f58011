package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleLabels publishes roles: the old primary's label goes before the new one's comes,
// and only a replica that is PRIMARY, serving and holds the Lease gets that label. What
// is not known is left as it is, but for a primary's label: a replica that lost the
// Lease loses it at once.
func ruleLabels(v *view, d *draft) bool {
	primary := v.primaryToLabel()
	if p := v.snapshot.Find(primary); v.omits("old label first") &&
		p != nil &&
		p.Pod.Exists &&
		p.Pod.RoleLabel != ag.RolePrimary {
		d.setLabel(primary, ag.RolePrimary)
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Pod.Exists && r.Name != primary {
			v.labelNonPrimary(d, r)
		}
	}

	if p := v.snapshot.Find(primary); p != nil && p.Pod.Exists && p.Pod.RoleLabel != ag.RolePrimary {
		d.setLabel(primary, ag.RolePrimary)
	}

	// After a manual failover there is no operation that asks for the next pass.
	if p := v.confirmedPrimary(); p != nil &&
		primary == "" &&
		v.authority.Operation == nil &&
		timeBetween(v.input.Memory.LastRoleChangeAt, v.now) < recoverySlack*second {
		d.checkAgainSoon("the databases of %s to come ONLINE", p.Name)
	}

	return false
}

// primaryToLabel is the replica that may carry the primary's label, or nothing.
func (v *view) primaryToLabel() string {
	p := v.confirmedPrimary()
	if p == nil {
		return ""
	}

	if op := v.authority.Operation; op != nil && (op.Phase == ag.PhaseDemoting || op.Phase == ag.PhaseFencing) {
		return ""
	}

	// One that carries it keeps it while a database is in trouble: clients of the others need it.
	if !v.isServing(p) && p.Pod.RoleLabel != ag.RolePrimary && !v.omits("online first") {
		return ""
	}

	return p.Name
}

func (v *view) labelNonPrimary(d *draft, r *ag.Replica) {
	want := r.Pod.RoleLabel
	switch {
	case v.policy.Leaves(r.Name) && !mayBeRun(r, v.authority.Holder), v.input.Memory.Returning(r.Name):
		want = ag.RoleUnknown // it gets no readers
	case isReachable(r) && r.Local.Role == ag.RoleSecondary && !mayBeRun(r, v.authority.Holder):
		want = ag.RoleSecondary
	case isReachable(r):
		want = ag.RoleUnknown
	case r.Pod.RoleLabel == ag.RolePrimary && !mayBeRun(r, v.authority.Holder):
		want = ag.RoleUnknown
	}

	if want != r.Pod.RoleLabel {
		d.setLabel(r.Name, want)
	}
}

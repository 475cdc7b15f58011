package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// mayOnlyRepromote tells whether the operation may promote no other replica than the last primary, which
// restarted or was taken offline while automatic failover is off.
func (v *view) mayOnlyRepromote(op *ag.Operation) bool {
	return !v.policy.AutoFailover && op.Kind == ag.OperationFailover && op.RequestID == "" && isSelfPromotion(op)
}

// otherTargetRequested tells whether a person has requested a failover to another replica while the operation
// runs. The last primary may be lost for good by then, and its operation must not be in the way.
func (v *view) otherTargetRequested(op *ag.Operation) bool {
	q := v.input.Request
	return q != nil && q.Kind == requestFailover && q.ID != v.input.Memory.HandledRequest && q.Target != op.Target
}

package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// mayOnlyRepromote reports whether the operation may promote no replica but the last primary.
//
// With automatic failover off, the operator still promotes the last primary again after a restart, or after it was
// taken offline. Such an operation has no request behind it, and must not move the role to another replica.
func (v *view) mayOnlyRepromote(op *ag.Operation) bool {
	isAutomaticFailover := op.Kind == ag.OperationFailover && op.RequestID == ""
	return !v.policy.AutoFailover && isAutomaticFailover && isSelfPromotion(op)
}

// otherTargetRequested reports whether a person has requested a failover to a replica other than the operation's
// target. An operation that only tries to promote the last primary again must then give way, because that primary may
// be lost for good.
func (v *view) otherTargetRequested(op *ag.Operation) bool {
	request := v.unansweredFailoverRequest()
	return request != nil && request.Target != op.Target
}

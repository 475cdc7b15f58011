package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// mayOnlyRepromote reports whether the operation may promote only the last primary, and no other replica.
//
// That is so if automatic failover is off, and the operator has started the operation by itself to give the last
// primary its role back, for example after a restart.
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

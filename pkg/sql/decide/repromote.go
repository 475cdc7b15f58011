package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// mayOnlyRepromote reports whether the operation may promote no replica but the last primary. That is so if the
// operator started it by itself while automatic failover is off, because that primary restarted or was taken offline.
func (v *view) mayOnlyRepromote(op *ag.Operation) bool {
	isAutomaticFailover := op.Kind == ag.OperationFailover && op.RequestID == ""
	return !v.policy.AutoFailover && isAutomaticFailover && isSelfPromotion(op)
}

// otherTargetRequested reports whether a person has requested a failover to another replica while the operation runs.
// The last primary may be lost for good by then, and its operation must not be in the way.
func (v *view) otherTargetRequested(op *ag.Operation) bool {
	request := v.unansweredFailoverRequest()
	return request != nil && request.Target != op.Target
}

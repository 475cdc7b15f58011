package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// onlyAgain tells whether the operation may promote no other replica than the last primary, which
// restarted or was taken offline while automatic failover is off.
func (v *view) onlyAgain(op *ag.Operation) bool {
	return !v.pol.AutoFailover && op.Kind == ag.OperationFailover && op.RequestID == "" && renewing(op)
}

// movedMeanwhile tells whether a person has requested a failover to another replica while the operation
// runs. The last primary may be lost for good by then, and its operation must not be in the way.
func (v *view) movedMeanwhile(op *ag.Operation) bool {
	q := v.in.Request
	return q != nil && q.Kind == requestFailover && q.ID != v.in.Memory.HandledRequest && q.Target != op.Target
}

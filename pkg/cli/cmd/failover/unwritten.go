package failover

import (
	"cmp"
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// readRecordIfStatusIsUnwritten returns the record of the group's Lease. It does not exist if the operator can write the
// status, or if the Lease cannot be read.
func (o *Options) readRecordIfStatusIsUnwritten(ctx context.Context) ag.Authority {
	if o.WhyStatusIsUnwritten(ctx, o.Group) == "" {
		return ag.Authority{}
	}

	return change.ReadLease(ctx, o.Client, o.Factory, o.Group).Authority
}

// correctUnwrittenStatus updates o.Group from the Lease, in memory only, while the operator cannot write the status.
func (o *Options) correctUnwrittenStatus() {
	record := o.evidence.Lease.Authority
	if o.evidence.WhyUnwritten == "" || !record.Exists {
		return
	}

	adoptAnswer(o.Group, record)

	status := &o.Group.Status
	holder := record.Holder.Replica
	stored := cmp.Or(status.Authority, &v1alpha1.AuthorityStatus{})
	haveRolesChanged := stored.Epoch != record.Epoch || stored.Holder != holder || stored.Operation != nil

	overwriteAuthority(status, record)

	switch {
	case !haveRolesChanged:
	case holder == status.TargetPrimary:
		change.SetPrimary(status, "")
	default:
		change.SetPrimary(status, holder)
	}
}

// adoptAnswer copies the Lease's answer to the pending request into the status, and reports whether there is one.
func adoptAnswer(group *v1alpha1.SQLServerAvailabilityGroup, record ag.Authority) bool {
	pending := server.Of(group).PendingRequest()
	if pending == nil || record.LastRequest == nil || record.LastRequest.ID != pending.ID {
		return false
	}

	group.Status.LastRequest = new(answerOf(record.LastRequest))

	return true
}

func answerOf(result *ag.Result) v1alpha1.LastRequestStatus {
	return v1alpha1.LastRequestStatus{
		ID:      result.ID,
		Target:  result.Target,
		Result:  result.Result,
		Reason:  result.Reason,
		Message: result.Message,
	}
}

// addUnwrittenStatus warns in the plan if its other rows rest on a status that the operator cannot write.
func (o *Options) addUnwrittenStatus(plan *change.Plan) {
	if o.evidence.WhyUnwritten == "" {
		return
	}

	plan.Add("checks", "the status is out of date: %s; the operator checks the request itself", o.evidence.WhyUnwritten)

	if o.isForced() {
		o.addRenewals(plan)
		plan.Add("risk", "if the primary does not respond, it may keep accepting writes, and those are lost too. "+
			"First make sure that it responds or is stopped")
	}
}

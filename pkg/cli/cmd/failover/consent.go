package failover

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// refuseBlindForce returns an error if nothing could tell that the outage for which a loss is accepted has ended. The
// operator notices that by itself if the status shows the outage.
func (o *Options) refuseBlindForce() error {
	status := &o.Group.Status
	showsOutage := status.PrimaryReplica == "" ||
		meta.IsStatusConditionFalse(status.Conditions, v1alpha1.ConditionAvailable)

	if o.isForced() && o.evidence.IsBlind() && !showsOutage {
		return o.BlindError(o.evidence)
	}

	return nil
}

// addConsent names in a forced request the state of the Lease for which the user accepts a loss, if that is known.
func (o *Options) addConsent(request *v1alpha1.Request) {
	if lease := o.evidence.Lease; o.isForced() && lease.Err == nil {
		request.ExpectedEpoch = &lease.Epoch
		request.ExpectedRenewal = lease.DescribeRenewal(lease.SilentFor > 0)
	}
}

// addRenewals says in the plan of a forced failover what the Lease shows of the primary.
func (o *Options) addRenewals(plan *change.Plan) {
	switch lease := o.evidence.Lease; {
	case lease.Holder.IsEmpty(), lease.RenewalStamp == "":
		// No replica has used a right to write, or the Lease is unknown.
	case lease.SilentFor > 0:
		plan.Add("checks", "%s has not renewed its Lease for %s", lease.Holder.Replica, humanize.Age(lease.SilentFor))
	default:
		plan.Add("risk", "the Lease of %s was renewed seconds ago, so it may be accepting writes", lease.Holder.Replica)
	}
}

// checkConsentHolds reads the Lease again, and returns a Refused error if a primary may have returned since the plan of
// a forced failover was made. The status cannot tell that, because it may be frozen.
func (o *Options) checkConsentHolds(ctx context.Context, request *v1alpha1.Request) error {
	if request.ExpectedEpoch == nil {
		return nil
	}

	why := describeReturn(request, change.ReadLease(ctx, o.Client, o.Factory, o.Group))
	if why == "" {
		return nil
	}

	return exit.Errorf(exit.Refused,
		"see whether the loss is still needed: "+o.Command("status", o.Name)+"; if so, run the command again",
		"the failover was not forced: %s", why)
}

// describeReturn says why a primary may have returned since the state that a request names, or returns "".
func describeReturn(request *v1alpha1.Request, now change.Lease) string {
	hasOtherEpoch := now.Epoch != *request.ExpectedEpoch

	switch {
	case now.Err != nil:
		return fmt.Sprintf("the Lease cannot be read again: %v", now.Err)
	case hasOtherEpoch && !now.Holder.IsEmpty():
		return now.Holder.Replica + " was granted the Lease after the plan was made"
	case hasOtherEpoch:
		return "the Lease has changed after the plan was made"
	case now.HasConfirmedHolder() && now.HasRenewalResumed(request.ExpectedRenewal):
		return now.Holder.Replica + " is the primary now, and renews its Lease"
	}

	return ""
}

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

// expectedEpoch returns the epoch for which the user accepts a loss, or nil if the failover is not forced or the Lease
// is unreadable.
func (o *Options) expectedEpoch() *int64 {
	if lease := o.evidence.Lease; o.isForced() && lease.Err == nil {
		return &lease.Epoch
	}

	return nil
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
func (o *Options) checkConsentHolds(ctx context.Context) error {
	if o.expectedEpoch() == nil {
		return nil
	}

	why := describeReturn(o.evidence.Lease, change.ReadLease(ctx, o.Client, o.Factory, o.Group))
	if why == "" {
		return nil
	}

	return exit.Errorf(exit.Refused,
		"see whether the loss is still needed: "+o.Command("status", o.Name)+"; if so, run the command again",
		"the failover was not forced: %s", why)
}

// describeReturn says why a primary may have returned between two readings of the Lease, or returns "".
func describeReturn(shown, now change.Lease) string {
	holder := now.Holder.Replica
	wasSilent := shown.SilentFor > 0 || shown.RenewalStamp == ""
	hasResumed := wasSilent && holder != "" && now.RenewalStamp != shown.RenewalStamp
	isPromotionOver := shown.Operation != nil && now.Operation == nil && holder != ""

	switch {
	case now.Err != nil:
		return fmt.Sprintf("the Lease cannot be read again: %v", now.Err)
	case now.Epoch != shown.Epoch && holder != "":
		return holder + " was granted the Lease after the plan was made"
	case now.Epoch != shown.Epoch:
		return "the Lease has changed after the plan was made"
	case isPromotionOver:
		return holder + " has become the primary after the plan was made"
	case hasResumed:
		return holder + " renews its Lease again"
	}

	return ""
}

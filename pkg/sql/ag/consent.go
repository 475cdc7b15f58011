package ag

import "cmp"

// RenewalOngoing is the [Request.ExpectedRenewal] of a person who forces a failover beside a primary that is at work.
const RenewalOngoing = "ongoing"

// DescribeRenewal returns the [Request.ExpectedRenewal] for a person who is shown this record. isSilent says that the
// holder has stopped renewing the Lease.
func (a Authority) DescribeRenewal(isSilent bool) string {
	if isSilent || a.RenewalStamp == "" || a.isAwaitingPromotion() {
		return a.lastRenewal()
	}

	return RenewalOngoing
}

// HasRenewalResumed reports whether the Lease was renewed after [Authority.DescribeRenewal] had found no primary at
// work, and returned expected.
func (a Authority) HasRenewalResumed(expected string) bool {
	return expected != "" && expected != RenewalOngoing && expected != a.lastRenewal()
}

// HasConfirmedHolder reports whether the holder was seen as PRIMARY, and no promotion is open. It may be down now.
func (a Authority) HasConfirmedHolder() bool {
	isLastPrimary := !a.Holder.IsEmpty() && a.Holder.Replica == a.LastPrimary
	return isLastPrimary && len(a.MaybePrimary) == 0 && !a.isAwaitingPromotion()
}

func (a Authority) lastRenewal() string { return cmp.Or(a.RenewalStamp, "none") }

// isAwaitingPromotion reports whether the holder is still to become PRIMARY. It already renews the Lease then.
func (a Authority) isAwaitingPromotion() bool {
	return a.Operation != nil && (a.Operation.Phase == PhaseFencing || a.Operation.Phase == PhasePromoting)
}

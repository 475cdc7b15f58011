package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A forced failover of the policy is bounded by maxReplicationLagSeconds. Two bounds for its loss can be known, and the
// lower one counts: from what this process has seen, and from the reports of the primary's manager (ADR 0053).

// ruleLag keeps, in this process only, how far every replica was behind by the primary's last words, and until when
// that primary can have had authority.
func ruleLag(v *view, d *draft) bool {
	w := &d.result.Watch
	if v.holderState() != holderWriting {
		w.NotWriting, w.Died = v.lastProofOfAuthority()
		return false
	}

	w.NotWriting = 0
	w.Died = false
	w.Lags = nil

	if v.policy.MaxLag <= 0 {
		return false
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if seconds, known := v.currentLagOf(r); known {
			w.Lags = append(w.Lags, ag.LagSighting{Replica: r.Name, Seconds: seconds, Seen: v.input.Clock.Began})
		}
	}

	return false
}

// currentLagOf is how far a secondary is behind the primary that writes. Of a copy that is not SYNCHRONIZED the server
// says too little after its clock went back, which only its manager knows.
func (v *view) currentLagOf(r *ag.Replica) (int64, bool) {
	seconds, known := worstLagOf(r)
	report := v.newestReport()
	if !known || report == nil || report.Epoch != v.authority.Epoch ||
		!slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return d.Sync != ag.SyncSynchronized }) {
		return seconds, known
	}

	reported, known := report.Behind[r.Name]

	return max(seconds, reported), known
}

// lastProofOfAuthority is the latest moment, by this process' clock, at which the primary that it saw last can have had
// a proof of authority, and whether it was dead by then. Out of sight, a primary keeps writing for as long as it renews
// the Lease or its peers confirm it.
func (v *view) lastProofOfAuthority() (until time.Duration, died bool) {
	now := v.input.Clock.Ended

	w := v.watch
	dead, wrote := v.proofOfDeath(v.authority.Holder) != "", contains(v.possiblePrimaries(), v.authority.Holder.Replica)
	if w.NotWriting == 0 {
		return now, dead && wrote
	}

	until = w.NotWriting
	if w.Died && (dead || !wrote) { // else a later run of it may be promoted
		return until, true
	}

	if wrote {
		until = max(until, w.Seen)
	}

	if vouched := v.failsafeValidUntil(); !vouched.IsZero() {
		until = max(until, now-v.now.Sub(vouched)-v.timing.A)
	}

	if v.whyHolderMayStillWrite() != "" {
		until = now
	}

	return until, false
}

// whyLossExceedsLimit is why this replica may lack more than the policy lets be lost, or nothing.
func (v *view) whyLossExceedsLimit(r *ag.Replica) string {
	if v.policy.MaxLag <= 0 {
		return ""
	}

	most, unknown := v.reportedLoss(r.Name)
	if seen, known := v.observedLoss(r.Name); known && (unknown != "" || seen < most) {
		most = seen
		unknown = ""
	}

	switch {
	case unknown != "":
		return fmt.Sprintf("how far it was behind is not known, because %s; maxReplicationLagSeconds allows %d",
			unknown, v.policy.MaxLag/second)
	case most > v.policy.MaxLag:
		return fmt.Sprintf("it may lack up to %ds of commits; maxReplicationLagSeconds allows %d",
			(most+second-1)/second, v.policy.MaxLag/second)
	}

	return ""
}

// observedLoss is what the replica lacked when this process last heard the primary speak of it, and what the primary
// can have acknowledged since: until it was seen to be dead, or else for the full wait after its last proof.
func (v *view) observedLoss(replica string) (time.Duration, bool) {
	i := slices.IndexFunc(v.watch.Lags, func(s ag.LagSighting) bool { return s.Replica == replica })
	if i < 0 || len(v.authority.MaybePrimary) > 0 || len(v.authority.Manual) > 0 {
		return 0, false
	}

	s := v.watch.Lags[i]

	until, died := v.lastProofOfAuthority()
	most := time.Duration(s.Seconds)*second + max(until-s.Seen, 0)
	if !died {
		most += v.timing.D()
	}

	return most, died || !v.authority.NoWriteLease
}

// reportedLoss is the lag in the newest report plus the full wait, or why that is no bound. Every proof of authority
// comes with a report, and nothing is acknowledged later than D after the last proof (R7).
func (v *view) reportedLoss(replica string) (most time.Duration, unknown string) {
	r := v.newestReport()
	switch {
	case r == nil:
		return 0, "the last primary has not reported it"
	case v.mayHaveWriterAfter(r):
		return 0, "another promotion has followed the last report of " + r.Replica
	case v.authority.NoWriteLease:
		return 0, "the group has no write lease"
	}

	seconds, known := r.Behind[replica]
	if !known {
		return 0, r.Replica + " has not reported it"
	}

	if why := v.whyReportMayBeOutdated(r); why != "" && !v.omits("lag witnesses") {
		return 0, why
	}

	return time.Duration(seconds)*second + v.timing.D(), ""
}

// newestReport is the newest of those in the Lease and with the managers, or nil.
func (v *view) newestReport() *ag.LagReport {
	newest := v.authority.Lag
	for i := range v.snapshot.Replicas {
		if m := &v.snapshot.Replicas[i].Manager; m.Reach == ag.ReachOK &&
			m.Lag.Report.Newer(newest) &&
			!v.omits("lag failsafe") {
			newest = m.Lag.Report
		}
	}

	return newest
}

// mayHaveWriterAfter tells whether a server may have been primary in a later grant than that of the report. Grants to
// mere nominees do not count. A promotion of the same replica shows in its recorded sequence number.
func (v *view) mayHaveWriterAfter(r *ag.LagReport) bool {
	a := v.authority
	switch {
	case r.Replica != a.LastPrimary || r.Epoch > a.Epoch || len(a.MaybePrimary) > 0 || len(a.Manual) > 0:
		return true
	case r.Epoch == a.Epoch:
		return false
	case a.Holder.Replica == r.Replica,
		slices.ContainsFunc(a.Abandoned, func(g ag.AbandonedPromotion) bool { return g.Epoch > r.Epoch }):
		return true
	}

	recorded := v.recordedSequence(r.Replica)

	return !a.Rule.Has(r.Replica) || recorded == 0 || recorded > r.Sequence
}

// whyReportMayBeOutdated is how the primary can have had a proof after this report, or nothing. That takes as many
// peers as it needs, none of which can tell of it now: by its own list, or by the record.
func (v *view) whyReportMayBeOutdated(r *ag.LagReport) string {
	if r.Need == 0 {
		return r.Replica + " can keep writing without the API server and without any other replica"
	}

	var mute []string
	asked := 0
	for i := range v.snapshot.Replicas {
		o := &v.snapshot.Replicas[i]
		if o.Manager.Reach == ag.ReachOK && o.Manager.Lag.Complete && contains(r.Peers, o.Name) {
			asked++
		} else if o.Name != r.Replica && (contains(r.Peers, o.Name) || v.authority.Rule.Has(o.Name)) {
			mute = append(mute, o.Name)
		}
	}

	recorded := slices.DeleteFunc(slices.Clone(mute), func(name string) bool { return !v.authority.Rule.Has(name) })
	if len(r.Peers)-asked < r.Need && v.mayWriteWithText(r.Replica, recorded) == "" {
		return ""
	}

	return fmt.Sprintf("%s may have kept writing with the confirmation of %s, whose instance manager is down, "+
		"has restarted or is older",
		r.Replica, cmp.Or(strings.Join(mute, " or "), "a former replica"))
}

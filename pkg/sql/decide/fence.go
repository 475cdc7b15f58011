package decide

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// statusUnknown is a termination that the kubelet inferred and did not see.
const statusUnknown = "ContainerStatusUnknown"

// proofOfDeath is R8: why this run is proven dead, or nothing. A Pod object that vanished and a
// node that is silent prove nothing.
func (v *view) proofOfDeath(run ag.Run) string {
	if run.Zero() || v.omits("R8") {
		return ""
	}

	if v.omits("R8 proof") && !isReachable(v.snapshot.Find(run.Replica)) {
		return "it does not respond"
	}

	if r := v.snapshot.Find(run.Replica); r != nil && r.Pod.UID == run.PodUID && r.Pod.UID != "" {
		c := r.Pod.Container
		alive := r.Manager.Reach == ag.ReachOK && r.Manager.Nonce == run.Nonce
		switch {
		case alive:
			return "" // whatever a status says that may be older
		case run.ContainerID != "" && c.TerminatedID == run.ContainerID && c.TerminatedReason != statusUnknown:
			return "its container has ended (" + cmp.Or(c.TerminatedReason, fmt.Sprintf("exit code %d", c.ExitCode)) +
				")"
		case r.Manager.Reach == ag.ReachOK &&
			r.Manager.Nonce != "" &&
			r.Manager.PodUID == run.PodUID &&
			r.Manager.HasVolumeLock:
			return "its container has restarted"
		}
	}

	if v.laterPodHoldsVolume(run) {
		return "its pod was replaced, and the new pod has taken over the data volume"
	}

	for _, n := range v.snapshot.Nodes {
		if why := n.Ended(run); why != "" {
			return why
		}
	}

	return ""
}

// laterPodHoldsVolume: another pod of the replica runs on the very data volume, and its manager holds the
// lock there. It was made only when the end of the one before was proven, or on the same
// node, where the lock keeps two servers apart (docs/adr/0014-pods-and-volumes.md).
func (v *view) laterPodHoldsVolume(run ag.Run) bool {
	r := v.snapshot.Find(run.Replica)
	if r == nil ||
		r.Pod.UID == "" ||
		r.Pod.UID == run.PodUID ||
		r.Manager.Reach != ag.ReachOK ||
		r.Manager.Nonce == "" ||
		r.Manager.Nonce == run.Nonce {
		return false
	}

	pvc, recorded := v.recordedPVC(r.Name)

	return recorded && pvc != "" && pvc == r.Pod.PVCUID && r.Manager.PodUID == r.Pod.UID && r.Manager.HasVolumeLock
}

// fence is what is known about the end of one grant that was taken away (R9).
type fence struct {
	grant ag.Grant
	proof ag.Proof
	why   string
	// remaining of the full wait, when there is no proof yet and time can give one.
	remaining time.Duration
}

// fencesOfOldHolders looks at every unfenced grant.
func (v *view) fencesOfOldHolders() []fence {
	var out []fence
	for _, g := range v.authority.Unfenced {
		out = append(out, v.fenceOf(g))
	}

	return out
}

func (v *view) fenceOf(g ag.Grant) fence {
	f := fence{grant: g, proof: g.Proven, why: "proven before"}
	if why := v.proofOfDeath(g.Run); why != "" {
		f.proof = ag.ProofDeath
		f.why = why

		return f
	}

	if f.proof != ag.ProofNone {
		return f
	}

	if v.omits("R9") {
		f.proof = ag.ProofTime
		f.why = "not asked"

		return f
	}

	seen := v.sightingOf(g.Epoch)
	if why := v.proofOfDemotion(g, seen); why != "" {
		f.proof = ag.ProofDemoted
		f.why = why

		return f
	}

	if v.abandonedFailoverWaits(g) {
		f.why = "its FAILOVER still waits"
		return f
	}

	if v.authority.NoWriteLease || !v.policy.External {
		f.why = "the group has no working write lease: only proof of death counts"
		return f
	}

	if why := v.whyWaitProvesNothing(g); why != "" {
		f.why = why
		return f
	}

	d := v.timing.D()
	answered := v.lastFailsafeConfirmation(seen)
	if h := v.leaseHolder(); h != nil &&
		isCertainlyRun(h, v.authority.Holder) &&
		h.Manager.GrantedAgo >= d &&
		v.timeSince(answered) >= d {
		f.proof = ag.ProofTime
		f.why = "its successor has been granted the Lease for longer than the full wait"

		return f
	}

	f.remaining = d - v.timeSince(max(seen.From, answered))
	if f.remaining <= 0 {
		f.proof, f.why, f.remaining = ag.ProofTime, fmt.Sprintf("the full wait of %s is over", humanize.Duration(d)), 0
		return f
	}

	f.why = fmt.Sprintf("the full wait of %s is not over", humanize.Duration(d))

	return f
}

func (v *view) sightingOf(epoch int64) ag.Sighting {
	for _, s := range v.watch.Unfenced {
		if s.Epoch == epoch {
			return s
		}
	}

	return ag.Sighting{Epoch: epoch, Seen: v.input.Clock.Ended, From: v.input.Clock.Ended}
}

// isProvenNeverPrimary: FAILOVER was sent to it, OFFLINE or the end of its server has ended what there was
// of it, and its sequence number is what it was before: a promotion raises it (FG 5.1). The end was
// known before this snapshot, so that what answers now is a later server.
func (v *view) isProvenNeverPrimary(g ag.Grant) bool {
	r := v.snapshot.Find(g.Run.Replica)
	if !g.Promoted || g.Before <= 0 || !hasOtherRole(r) || r.Local.FailoverWaits || r.Local.Sequence != g.Before {
		return false
	}

	return (g.Offline && isCertainlyRun(r, g.Run)) || (g.Proven == ag.ProofDeath && v.whyNotOnOwnVolume(r).isZero())
}

// proofOfDemotion: its server says another role, after every statement that could have made it
// PRIMARY has expired: a FAILOVER is sent at most q after its swap and expires q later, a
// renewal of the write lease expires q after it was sent.
func (v *view) proofOfDemotion(g ag.Grant, seen ag.Sighting) string {
	wait := v.timing.Q
	if g.Promoted {
		wait = 2*v.timing.Q + v.timing.M
	}

	if v.timeSince(seen.Seen) < wait {
		return ""
	}

	if g.Run.Zero() {
		// An unknown holder, of a Lease that was lost: every replica must say so.
		for _, p := range v.policy.Replicas {
			if r := v.snapshot.Find(p.Name); p.Mode == ag.ModeSynchronous && !hasOtherRole(r) {
				return ""
			}
		}

		return "every synchronous replica says that it is not PRIMARY"
	}

	r := v.snapshot.Find(g.Run.Replica)
	if !isCertainlyRun(r, g.Run) || !hasOtherRole(r) {
		return ""
	}

	if g.Promoted && (!g.Offline || r.Local.FailoverWaits) {
		return "" // an accepted FAILOVER changes the role later
	}

	return "its server says " + string(r.Local.Role)
}

// lastFailsafeConfirmation is the latest moment at which a manager can have told that holder that it may go on,
// on this process' clock: its last failsafe answer. Its own start counts as one. A sealed manager
// answers that holder no more.
func (v *view) lastFailsafeConfirmation(seen ag.Sighting) time.Duration {
	last := time.Duration(math.MinInt64 / 2) // before this process began
	for i := range v.snapshot.Replicas {
		m := v.snapshot.Replicas[i].Manager
		if m.Reach != ag.ReachOK {
			continue
		}

		ago := m.StartedAgo
		if m.LastFailsafeAgo >= 0 {
			ago = m.LastFailsafeAgo
		}

		answered := v.input.Clock.Ended - ago
		for _, s := range seen.Sealed {
			if s.Replica == v.snapshot.Replicas[i].Name {
				answered = min(answered, s.Seen)
			}
		}

		last = max(last, answered)
	}

	return last
}

// trackSeals carries forward which managers refuse each earlier holder.
func (v *view) trackSeals() {
	for i := range v.watch.Unfenced {
		s := &v.watch.Unfenced[i]
		s.Sealed = slices.Clone(s.Sealed)
		for j := range v.snapshot.Replicas {
			r := &v.snapshot.Replicas[j]
			if isSealed(r.Manager, s.Epoch+1) &&
				!slices.ContainsFunc(s.Sealed, func(x ag.SealSighting) bool { return x.Replica == r.Name }) {
				s.Sealed = append(s.Sealed, ag.SealSighting{Replica: r.Name, Seen: v.input.Clock.Ended})
			}
		}
	}
}

// whyWaitProvesNothing is why no wait proves the end of this holder, or nothing: it may be cut off together
// with managers that still tell it to go on. A person's FORCE is exempt: its
// plan says so.
func (v *view) whyWaitProvesNothing(g ag.Grant) string {
	if op := v.authority.Operation; (op != nil &&
		op.Kind == ag.OperationForced &&
		(op.RequestID != "" || v.omits("R22 force"))) ||
		!v.mayHaveBeenPrimary(g) || g.Run.Same(v.authority.Holder) || v.omits("R22") {
		return ""
	}

	var open []string
	for _, name := range v.authority.Rule.Names() {
		r := v.snapshot.Find(name)
		if name != g.Run.Replica && (r == nil || !isSealed(r.Manager, g.Epoch+1)) {
			open = append(open, name)
		}
	}

	return v.mayWriteWithText(cmp.Or(g.Run.Replica, "an unknown holder"), open)
}

// mayWriteWithText says with whom a primary may go on writing while it is cut off, when these do not
// refuse it.
func (v *view) mayWriteWithText(holder string, open []string) string {
	others := len(withoutName(v.authority.Rule.Names(), holder))
	k := int(v.authority.Rule.K)
	if k <= 0 {
		k = others // with k = 0 it asks them all
	}

	if len(open) < k {
		return ""
	}

	if len(open) == 0 {
		return holder + " can keep writing without any other replica"
	}

	return fmt.Sprintf("%s can keep writing together with %s", holder, strings.Join(open, ", "))
}

// isSealed: this manager refuses failsafe answers to holders below that epoch.
func isSealed(m ag.ManagerStatus, epoch int64) bool {
	return m.Reach == ag.ReachOK && max(m.SealedEpoch, m.HighestEpoch) >= epoch
}

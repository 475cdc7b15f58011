package decide

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// refusal is why a replica may not do something: which rule, and in words.
type refusal struct {
	rule ag.Rule
	why  string
	// forceTargets are the replicas to which why offers a forced failover.
	forceTargets []string
	// bySQLServer: SQL Server itself has refused FAILOVER.
	bySQLServer bool
}

// isZero is the absence of a refusal.
func (r refusal) isZero() bool { return r.why == "" }

func newRefusal(rule ag.Rule, format string, args ...any) refusal {
	return refusal{rule: rule, why: fmt.Sprintf(format, args...)}
}

// whyNotCounted is the first half of R12: whether this replica's numbers count. It must be
// reached, be who it should be, on the recorded volume, and not be stale.
func (v *view) whyNotCounted(r *ag.Replica) refusal {
	if x := v.whyNotOnOwnVolume(r); !x.isZero() {
		return x
	}

	if contains(v.authority.Stale, r.Name) && !v.omits("stale") {
		return newRefusal("R12",
			"stale: it may have log of a former primary and has not resynchronized with the current one")
	}

	return refusal{}
}

// whyNotOnOwnVolume is the same but for stale: all that R13 asks of the last primary.
func (v *view) whyNotOnOwnVolume(r *ag.Replica) refusal {
	if r == nil {
		return newRefusal("R12", "it is not in the spec")
	}

	if r.Mode != ag.ModeSynchronous {
		return newRefusal("R12", "it is %s", modeText(r.Mode))
	}

	pvc, recorded := v.recordedPVC(r.Name)
	switch {
	case !recorded:
		return newRefusal("R12", "it is not in the recorded set of synchronous replicas")
	case !isReachable(r):
		return newRefusal("R13", "%s", unreachableText(r))
	case pvc != "" && pvc != r.Pod.PVCUID:
		return newRefusal("R12", "its data volume is not the recorded one")
	}

	return v.whyNotTrusted(r)
}

// whyNotTrusted: the server that answered is this replica of this group, and its
// configuration is not older than one that was recorded for it.
func (v *view) whyNotTrusted(r *ag.Replica) refusal {
	if x := v.whyNotThisReplica(r); !x.isZero() {
		return x
	}

	l := r.Local
	switch {
	case l.Sequence <= 0:
		return newRefusal("R12", "it has no sequence number: its volume is blank")
	case l.Sequence < v.recordedSequence(r.Name):
		return newRefusal("R12",
			"its sequence number %d is below %d, which was recorded for it: it was joined to the group again, "+
				"or its volume was restored",
			l.Sequence, v.recordedSequence(r.Name))
	}

	return refusal{}
}

// whyNotThisReplica: the server that answered is this replica of this group.
func (v *view) whyNotThisReplica(r *ag.Replica) refusal {
	l := r.Local
	switch {
	case l.Role == ag.RoleNone:
		return newRefusal("R12", "its server has no replica of the group")
	case l.ServerName != "" && !isSameServer(l.ServerName, r.Name):
		return newRefusal("R12", "the server that answers is called %s", l.ServerName)
	case l.GroupID != "" && v.authority.GroupID != "" && !isSameServer(l.GroupID, v.authority.GroupID):
		return newRefusal("R12", "its group_id is not the recorded one")
	}

	return refusal{}
}

// asOwnerOfVolume is r under the name of the replica whose volume its pod has. What a misplaced volume shows may
// forbid a promotion, though it never counts for one.
func (v *view) asOwnerOfVolume(r ag.Replica) ag.Replica {
	for i := range v.snapshot.Replicas {
		if o := &v.snapshot.Replicas[i]; isSameServer(r.Local.ServerName, o.Name) {
			r.Name = o.Name
			r.Mode = o.Mode
		}
	}

	return r
}

// whyCannotWin is the second half of R12: what else a candidate needs. Planned moves by a
// person's word may go to a replica with failoverMode Manual; and one that was primary last, which
// a person has chosen, is promoted again: that moves nothing.
func (v *view) whyCannotWin(r *ag.Replica, planned bool) refusal {
	p := v.policyOf(r.Name)
	switch {
	case p == nil:
		return newRefusal("R12", "it is not in the spec")
	case !p.Auto && !planned && !v.wasLastPrimary(r):
		return newRefusal("R12", "%s", advice.FailoverModeManual)
	case p.Fenced || r.Fenced:
		return newRefusal("R12", "it is fenced")
	case r.Pod.Terminating:
		return newRefusal("R12", "its pod is terminating")
	case suspectDatabase(r) != "" && !v.wasLastPrimary(r):
		return newRefusal("R12", "database %s is SUSPECT there", suspectDatabase(r))
	case v.input.Memory.Certificates.Unfit(r) != "" && !v.wasLastPrimary(r):
		return newRefusal("R12", "%s", v.input.Memory.Certificates.Unfit(r))
	case runOf(r).Zero():
		return newRefusal("R12", "its instance manager does not answer: no run can be granted the Lease")
	}

	if x, ok := v.currentServerRefusal(r); ok {
		no := newRefusal("R12", "it answered FAILOVER with Msg %d at sequence number %d",
			ag.MsgNotSynchronized, x.Sequence)
		no.bySQLServer = true

		return no
	}

	if x := v.refuseLeavingReplica(r); !x.isZero() {
		return x
	}

	return v.refuseOlderVersion(r)
}

// wasLastPrimary: this replica was, or may have been, primary last. Where no record tells that any more, its
// own server says so, until it is told to let go of its role: then its nomination does.
func (v *view) wasLastPrimary(r *ag.Replica) bool {
	last := v.possiblePrimaries()
	op := v.authority.Operation

	return contains(last, r.Name) || (len(last) == 0 && (r.NamesItself() || (op != nil && op.Target == r.Name)))
}

// serverRefusalTimeout is how long a 41142 keeps a replica from being asked again while its
// configuration does not change.
const serverRefusalTimeout = time.Minute

// currentServerRefusal finds a 41142 that still holds for this replica.
func (v *view) currentServerRefusal(r *ag.Replica) (ag.Refusal, bool) {
	for _, x := range v.input.Memory.Refusals {
		if x.Replica == r.Name && x.Sequence == r.Local.Sequence && timeBetween(x.At, v.now) < serverRefusalTimeout {
			return x, true
		}
	}

	return ag.Refusal{}, false
}

// countedWitness: the configuration-only replica's number counts, if it has voted since the last primary
// was promoted. Another one cannot tell which secondaries that has gone on without.
func (v *view) countedWitness() (*ag.Replica, refusal) {
	w := v.witnessReplica()
	switch {
	case w == nil:
		return nil, newRefusal("R13", "there is no configuration-only replica")
	case !isReachable(w):
		return w, newRefusal("R13", "%s", unreachableText(w))
	}

	if x := v.whyNotTrusted(w); !x.isZero() {
		return w, x
	}

	if last := v.authority.LastPrimary; v.recordedSequence(last)>>32 > w.Local.Sequence>>32 {
		return w, newRefusal("R13", "it has not voted since %s became primary", last)
	}

	return w, v.refuseFormerWitness(w)
}

func modeText(m ag.Mode) string {
	switch m {
	case ag.ModeSynchronous:
		return "SynchronousCommit"
	case ag.ModeAsynchronous:
		return "AsynchronousCommit: it may lack commits"
	case ag.ModeConfigurationOnly:
		return "ConfigurationOnly: it has no databases"
	case ag.ModeUnknown:
	}

	return "of unknown availability mode"
}

// timeBetween is never negative: clocks step, and nodes differ.
func timeBetween(from, to time.Time) time.Duration {
	return max(to.Sub(from), 0)
}

package decide

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleReadiness says for every replica whether it would be promoted now, and if not
// which rule refuses it: with the code that would decide it.
func ruleReadiness(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	q := electionOptions{}
	if p != nil {
		q = electionOptions{assumeLost: []string{p.Name}, primaryIsLive: true}
	}

	b := v.holdElection(q)
	d.result.Elected = b.winner
	for i := range v.snapshot.Replicas {
		d.result.Readiness = append(d.result.Readiness, v.readinessOf(&v.snapshot.Replicas[i], p, b))
	}

	d.result.Successor = v.handoverTarget(p, d.result.Readiness)

	return false
}

// handoverTarget is the replica to which a primary whose pod is deleted hands its role over. Where it
// does not wait for that, it is one that is promoted as soon as SQL Server has stopped.
func (v *view) handoverTarget(p *ag.Replica, ready []ag.Readiness) string {
	if p == nil || !v.policy.External {
		return ""
	}

	if v.policy.Handover {
		return v.switchoverTarget()
	}

	for _, r := range ready {
		if r.Ready {
			return r.Replica
		}
	}

	return ""
}

func (v *view) readinessOf(r, p *ag.Replica, b election) ag.Readiness {
	out := ag.Readiness{Replica: r.Name}
	if x := v.whyCannotForce(r); !x.isZero() {
		out.ForceRule = x.rule
		out.ForceMessage = x.why
	}

	if p != nil && r.Name == p.Name {
		out.Message = "it is the primary"
		return out
	}

	// A fenced replica does not answer; that it is fenced is what people want to hear.
	var x refusal
	if r.Fenced {
		x = newRefusal("R12", "it is fenced")
	}

	if x.isZero() {
		x = v.whyNotCounted(r)

		if !x.isZero() && isReachable(r) && v.hasAbandonedHistory(r) {
			x.why += ". If it is forced, mind that " + abandonedHistoryCost
		}
	}

	if x.isZero() {
		x.why = v.promotionError(r)
	}

	var manual refusal // the last word: only a replica that lacks nothing can be named by a person
	if x.isZero() {
		x = v.whyCannotWin(r, true)
		if x.isZero() {
			manual = v.whyCannotWin(r, false)
		}
	}

	if x.isZero() && manual.isZero() {
		x, _ = b.refusalOf(r.Name)
	}

	if x.isZero() && p != nil {
		x = v.whyNotSynchronized(r)
	}

	if x.isZero() {
		x = manual
	}

	if x.isZero() && !b.hasQuorum {
		x = refusal{rule: b.rule, why: b.why}
		if p != nil && b.reason == ag.ReasonNotEnoughAnswers && len(v.authority.Rule.Set) > 0 {
			x.why = v.whyNoQuorumWithout(b)
		}
	}

	if x.isZero() && p == nil && b.winner != r.Name {
		x = newRefusal("R12", "%s", cmp.Or(wouldWinText(b.winner), b.why))
	}

	if x.isZero() && p != nil && v.authority.NoWriteLease {
		x = newRefusal("R9",
			"the group has no working write lease: only proof of the primary's end would let it be promoted")
	}

	if x.isZero() && !(v.policy.External && v.policy.AutoFailover) {
		x = newRefusal("", "%s", advice.AutomaticFailoverOff)
	}

	out.Ready = x.isZero()
	out.Rule = x.rule
	out.Message = x.why

	return out
}

// NoLongerReady lists the replicas that the decision found ready, and that the primary does not show as synchronized in
// a snapshot that is newer than the decision. A primary that does not respond says nothing against them.
func (p Pass) NoLongerReady() []ag.Readiness {
	primary := p.Snapshot.Find(p.Holder())
	if primary == nil || primary.Local.Reach != ag.ReachOK || primary.Local.Role != ag.RolePrimary {
		return nil
	}

	var out []ag.Readiness
	for _, was := range p.Decision.Readiness {
		r := p.Snapshot.Find(was.Replica)
		if r == nil || (!was.Ready && was.Message != advice.AutomaticFailoverOff) {
			continue
		}

		if x := whyNotSynchronizedWith(primary, r); !x.isZero() {
			was.Ready = false
			was.Rule = x.rule
			was.Message = x.why
			out = append(out, was)
		}
	}

	return out
}

// whyNoQuorumWithout is why too few replicas would be left if the present primary were lost. The
// replicas that are missing have refusals of their own.
func (v *view) whyNoQuorumWithout(b election) string {
	w, wx := v.countedWitness()
	if w == nil && v.authority.Rule.K == 0 {
		return "commits do not wait for a secondary at present, so it may lack the newest ones"
	}

	why := fmt.Sprintf("no quorum without the primary: %d of %d required synchronous replicas available",
		len(b.counted), b.quorum)
	if w != nil && !wx.isZero() {
		why += "; " + w.Name + ": " + wx.why
	}

	return why
}

func wouldWinText(name string) string {
	if name == "" {
		return ""
	}

	return name + " would win"
}

// readinessText is the same in one line, without the primary.
func (v *view) readinessText(primary string) string {
	b := v.holdElection(electionOptions{assumeLost: []string{primary}, primaryIsLive: true})

	p := v.confirmedPrimary()
	var parts []string
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name == primary {
			continue
		}

		if x := v.readinessOf(r, p, b); !x.Ready {
			parts = append(parts, r.Name+": "+x.Message)
		}
	}

	return strings.Join(parts, "; ")
}

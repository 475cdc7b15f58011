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
	p := v.primary()
	q := question{}
	if p != nil {
		q = question{without: []string{p.Name}, live: true}
	}

	b := v.elect(q)
	d.d.Elected = b.winner
	for i := range v.snap.Replicas {
		d.d.Readiness = append(d.d.Readiness, v.readiness(&v.snap.Replicas[i], p, b))
	}

	d.d.Successor = v.successor(p, d.d.Readiness)

	return false
}

// successor is the replica to which a primary whose pod is deleted hands its role over. Where it
// does not wait for that, it is one that is promoted as soon as SQL Server has stopped.
func (v *view) successor(p *ag.Replica, ready []ag.Readiness) string {
	if p == nil || !v.pol.External {
		return ""
	}

	if v.pol.Handover {
		return v.plannedTarget()
	}

	for _, r := range ready {
		if r.Ready {
			return r.Replica
		}
	}

	return ""
}

func (v *view) readiness(r, p *ag.Replica, b ballot) ag.Readiness {
	out := ag.Readiness{Replica: r.Name}
	if x := v.forcible(r); !x.none() {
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
		x = refuse("R12", "it is fenced")
	}

	if x.none() {
		x = v.answers(r)

		if !x.none() && reached(r) && v.hasAbandonedHistory(r) {
			x.why += ". If it is forced, mind that " + abandonedHistoryCost
		}
	}

	if x.none() {
		x.why = v.refusedPromotion(r)
	}

	var manual refusal // the last word: only a replica that lacks nothing can be named by a person
	if x.none() {
		x = v.mayWin(r, true)
		if x.none() {
			manual = v.mayWin(r, false)
		}
	}

	if x.none() && manual.none() {
		x, _ = b.refusalOf(r.Name)
	}

	if x.none() && p != nil {
		x = v.notSynchronized(r)
	}

	if x.none() {
		x = manual
	}

	if x.none() && !b.enough {
		x = refusal{rule: b.rule, why: b.why}
		if p != nil && b.reason == ag.ReasonNotEnoughAnswers && len(v.auth.Rule.Set) > 0 {
			x.why = v.noQuorumWithout(b)
		}
	}

	if x.none() && p == nil && b.winner != r.Name {
		x = refuse("R12", "%s", cmp.Or(wins(b.winner), b.why))
	}

	if x.none() && p != nil && v.auth.NoWriteLease {
		x = refuse("R9",
			"the group has no working write lease: only proof of the primary's end would let it be promoted")
	}

	if x.none() && !(v.pol.External && v.pol.AutoFailover) {
		x = refuse("", "%s", advice.AutomaticFailoverOff)
	}

	out.Ready = x.none()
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

		if x := notSynchronizedWith(primary, r); !x.none() {
			was.Ready = false
			was.Rule = x.rule
			was.Message = x.why
			out = append(out, was)
		}
	}

	return out
}

// noQuorumWithout is why too few replicas would be left if the present primary were lost. The
// replicas that are missing have refusals of their own.
func (v *view) noQuorumWithout(b ballot) string {
	w, wx := v.witnessAnswers()
	if w == nil && v.auth.Rule.K == 0 {
		return "commits do not wait for a secondary at present, so it may lack the newest ones"
	}

	why := fmt.Sprintf("no quorum without the primary: %d of %d required synchronous replicas available",
		len(b.answers), b.needed)
	if w != nil && !wx.none() {
		why += "; " + w.Name + ": " + wx.why
	}

	return why
}

func wins(name string) string {
	if name == "" {
		return ""
	}

	return name + " would win"
}

// readinessText is the same in one line, without the primary.
func (v *view) readinessText(primary string) string {
	b := v.elect(question{without: []string{primary}, live: true})

	p := v.primary()
	var parts []string
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name == primary {
			continue
		}

		if x := v.readiness(r, p, b); !x.Ready {
			parts = append(parts, r.Name+": "+x.Message)
		}
	}

	return strings.Join(parts, "; ")
}

package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// election is one election: which replica would win on this snapshot, and if none, why.
type election struct {
	winner string
	// reliesOnLastPrimary: the answers are enough because the last primary itself answers.
	reliesOnLastPrimary bool
	// counted that count, synchronous ones, and how many are needed.
	counted   []string
	quorum    int
	hasQuorum bool
	// refusals per replica of the spec, in order.
	refusals []replicaRefusal
	// reason and why no replica wins.
	reason string
	rule   ag.Rule
	why    string
}

type replicaRefusal struct {
	replica string
	refusal
}

// electionOptions says who is asked in an election.
type electionOptions struct {
	// assumeLost are replicas that are not asked at all: a primary assumed lost.
	assumeLost []string
	// avoid is not chosen while there is another, keep is chosen among equals.
	avoid, prefer string
	// requestedByPerson: by a person's word, failoverMode Manual is no hindrance.
	requestedByPerson bool
	// primaryIsLive: there is a healthy primary; positions in the log move, and are not compared.
	primaryIsLive bool
	// onlyLastPrimary: only the last primary itself may win, and only if no other replica was told to become
	// PRIMARY since.
	onlyLastPrimary bool
}

// holdElection is R12 and R13 on this snapshot.
func (v *view) holdElection(q electionOptions) election {
	var b election
	var answered []*ag.Replica
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Mode != ag.ModeSynchronous || contains(q.assumeLost, r.Name) {
			continue
		}

		if x := v.whyNotCounted(r); !x.isZero() {
			b.addRefusal(r.Name, x)
			continue
		}

		answered = append(answered, r)
		b.counted = append(b.counted, r.Name)
	}

	w, wx := v.countedWitness()

	b.quorum, b.hasQuorum = v.hasQuorum(len(answered), wx.isZero())
	highest := maxSequence(answered)
	if w != nil && wx.isZero() {
		highest = max(highest, w.Local.Sequence)
	}

	last := v.lastPrimaryOnOwnVolume(q)
	candidates := b.eligibleCandidates(v, q, answered, highest)
	if q.onlyLastPrimary && last != nil && (last.Name != v.authority.LastPrimary || len(v.authority.MaybePrimary) > 0) {
		last = nil
	}

	if b.hasQuorum && !q.onlyLastPrimary {
		b.winner = v.bestCandidate(q, candidates, nil)
	}

	if b.winner == "" && last != nil {
		b.hasQuorum = true
		b.reliesOnLastPrimary = true

		candidates = b.replicasWithAllCommitsOf(v, q, answered, last)
		if q.onlyLastPrimary {
			candidates = slices.DeleteFunc(candidates, func(r *ag.Replica) bool { return r.Name != last.Name })
		}

		b.winner = v.bestCandidate(q, candidates, last)
	}

	if x := v.whyPersonMustChoose(nil); !x.isZero() {
		if len(x.forceTargets) == 0 && !q.primaryIsLive {
			x.why += "; bring back the replica that is missing" + v.lastResortAdvice()
		}

		b.winner = ""
		b.reason = ag.ReasonTwoPrimaries
		b.rule = x.rule
		b.why = x.why

		return b
	}

	b.explainNoWinner(v, q, len(candidates), highest, w, wx)

	return b
}

// replicasWithAllCommitsOf are those that hold all that the last primary itself holds, which answers.
func (b *election) replicasWithAllCommitsOf(
	v *view,
	q electionOptions,
	answered []*ag.Replica,
	last *ag.Replica,
) []*ag.Replica {
	var out []*ag.Replica
	for _, r := range withReplica(answered, last) {
		x := v.whyCannotWin(r, q.requestedByPerson)
		switch {
		case !x.isZero():
			b.addRefusal(r.Name, x)
		case !q.primaryIsLive && v.isLeftOut(r, []*ag.Replica{last}):
			b.addRefusal(r.Name, refuseNotFailoverReady(r))
		case r.Name == last.Name || (r.Local.Sequence == last.Local.Sequence && !r.Behind(last)):
			out = append(out, r)
		}
	}

	return out
}

// addRefusal enters a refusal, the first one of each replica.
func (b *election) addRefusal(name string, x refusal) {
	if _, ok := b.refusalOf(name); !ok {
		b.refusals = append(b.refusals, replicaRefusal{replica: name, refusal: x})
	}
}

// hasQuorum is R13: how many answers a promotion needs, and whether there are that many.
func (v *view) hasQuorum(sync int, witness bool) (needed int, ok bool) {
	needed = v.authority.Rule.AnswersNeeded()
	if v.omits("R13") {
		needed = 1
	}

	if sync == 0 || len(v.authority.Rule.Set) == 0 {
		return needed, false
	}

	if sync >= needed {
		return needed, true
	}

	if v.witnessReplica() != nil {
		voters := len(v.authority.Rule.Set) + 1
		return voters/2 + 1, witness && sync+1 >= voters/2+1
	}

	return needed, false
}

// lastPrimaryOnOwnVolume is the newest that was, or may have been, primary, if all of
// reliesOnLastPrimary and maybePrimary answer with their own volumes. It is complete by
// definition: the last one was elected when every earlier one could no longer write. That
// holds for a record recreated without a holder, too, where reliesOnLastPrimary is empty, if the newest
// was promoted under that record: all replicas had to answer before (R4).
func (v *view) lastPrimaryOnOwnVolume(q electionOptions) *ag.Replica {
	if v.omits("last") {
		return nil
	}

	var newest *ag.Replica
	var highest int64
	for _, name := range v.possiblePrimaries() {
		r := v.snapshot.Find(name)
		if contains(q.assumeLost, name) || !v.whyNotOnOwnVolume(r).isZero() {
			return nil
		}

		newest = r
		highest = max(highest, r.Local.Sequence)
	}

	if newest == nil ||
		(v.authority.LastPrimary == "" && !v.wasPromotedUnderRecord(newest.Name)) ||
		v.hasUnknownLaterPromotion(highest) {
		return nil
	}

	return newest
}

// hasUnknownLaterPromotion: a configuration is of a later promotion than all that the record knows of. A person has
// promoted a replica unseen, and what it has acknowledged the last primary lacks. A number that was recorded for its
// replica is known: the last primary was promoted all the same.
func (v *view) hasUnknownLaterPromotion(highest int64) bool {
	return !v.omits("overtaken") && slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		r = v.asOwnerOfVolume(r)

		return r.Mode != ag.ModeAsynchronous &&
			isReachable(&r) &&
			v.whyNotTrusted(&r).isZero() &&
			r.Local.Sequence>>32 > highest>>32 &&
			r.Local.Sequence > v.recordedSequence(r.Name) &&
			!v.sequenceIsExplained(&r)
	})
}

// eligibleCandidates are those of the pool that may win and hold the highest number.
func (b *election) eligibleCandidates(v *view, q electionOptions, pool []*ag.Replica, highest int64) []*ag.Replica {
	var out []*ag.Replica
	for _, r := range pool {
		if x := v.whyCannotWin(r, q.requestedByPerson); !x.isZero() {
			b.addRefusal(r.Name, x)
			continue
		}

		if r.Local.Sequence < highest && !v.omits("max") {
			b.addRefusal(r.Name, newRefusal("R12", "its sequence number %d is below %d: it lacks a change of the group",
				r.Local.Sequence, highest))

			continue
		}

		if unmarkedDatabase(r) != "" &&
			b.hasQuorum &&
			(len(pool) < v.authority.Rule.AnswersNeeded() || (!q.primaryIsLive && v.isLeftOut(r, pool))) {
			b.addRefusal(r.Name, refuseNotFailoverReady(r))
			continue
		}

		if o := v.ineligibleReplicaAhead(q, r, pool); o != nil {
			b.addRefusal(r.Name, newRefusal("R12",
				"%s has commits that it lacks, and no record tells whether clients were told of them: "+
					"%s cannot take over (%s)",
				o.Name, o.Name, v.whyCannotWin(o, q.requestedByPerson).why))

			continue
		}

		out = append(out, r)
	}

	return out
}

// ineligibleReplicaAhead is a replica that may not win and has hardened more than r, which has no more in any database.
// While the record does not know the last primary, that may be it, and commits may have waited for no other replica.
func (v *view) ineligibleReplicaAhead(q electionOptions, r *ag.Replica, pool []*ag.Replica) *ag.Replica {
	if q.primaryIsLive || len(v.possiblePrimaries()) > 0 {
		return nil
	}

	for _, o := range pool {
		if o != r && !v.whyCannotWin(o, q.requestedByPerson).isZero() && isStrictlyBehind(r, o) {
			return o
		}
	}

	return nil
}

// bestCandidate chooses among equals: none that is behind another in any database, then the oldest major version, then
// one whose node stays, then one with clearly less redo, then the most preferred one, then the lowest ordinal.
func (v *view) bestCandidate(q electionOptions, candidates []*ag.Replica, last *ag.Replica) string {
	pool := candidates
	if !q.primaryIsLive {
		var ahead []*ag.Replica
		for _, r := range candidates {
			if (last != nil && r.Name == last.Name) || !isBehindAny(r, candidates) {
				ahead = append(ahead, r)
			}
		}

		// Two that are each behind the other in some database: what is missing was never
		// acknowledged where k overlaps every two answers.
		if len(ahead) > 0 || !v.isMutualLagHarmless() {
			pool = ahead
		}
	}

	if !slices.ContainsFunc(pool, func(r *ag.Replica) bool { return r.Name == q.prefer }) {
		pool = withOldestVersion(pool, q.avoid)
	}

	choice := ""

	stays := slices.ContainsFunc(pool, func(r *ag.Replica) bool { return nodeStays(r) && r.Name != q.avoid })
	fits := func(r *ag.Replica) bool { return r.Name != q.avoid && (!stays || nodeStays(r)) }
	for _, r := range pool {
		switch {
		case r.Name == q.prefer:
			return r.Name
		case !fits(r), slices.ContainsFunc(pool, func(o *ag.Replica) bool { return fits(o) && r.RedoesLonger(o) }):
		case choice == "", v.policy.Prefers(r.Name, choice):
			choice = r.Name
		}
	}

	if choice == "" && len(pool) > 0 {
		return pool[0].Name
	}

	return choice
}

// isMutualLagHarmless: every acknowledged commit is on every replica of the newest set (k at
// most half, or all others).
func (v *view) isMutualLagHarmless() bool {
	ns := len(v.authority.Rule.Set)
	k := int(v.authority.Rule.K)

	return k <= ns/2 || k >= ns-1
}

// isStrictlyBehind: o has hardened more than r, and less in no database.
func isStrictlyBehind(r, o *ag.Replica) bool { return r.Behind(o) && !o.Behind(r) }

func isBehindAny(r *ag.Replica, others []*ag.Replica) bool {
	for _, o := range others {
		if o.Name != r.Name && r.Behind(o) {
			return true
		}
	}

	return false
}

func findDatabase(list []ag.Database, name string) *ag.Database {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}

	return nil
}

func maxSequence(list []*ag.Replica) int64 {
	var n int64
	for _, r := range list {
		n = max(n, r.Local.Sequence)
	}

	return n
}

func withReplica(list []*ag.Replica, r *ag.Replica) []*ag.Replica {
	for _, x := range list {
		if x.Name == r.Name {
			return list
		}
	}

	out := append([]*ag.Replica(nil), list...)
	for i, x := range out {
		if x.Ordinal > r.Ordinal {
			return append(out[:i], append([]*ag.Replica{r}, out[i:]...)...)
		}
	}

	return append(out, r)
}

// explainNoWinner says why no replica wins.
func (b *election) explainNoWinner(
	v *view,
	q electionOptions,
	candidates int,
	highest int64,
	w *ag.Replica,
	wx refusal,
) {
	switch {
	case b.winner != "":
	case q.onlyLastPrimary:
		b.reason = ag.ReasonAutomaticFailoverOff
		b.why = fmt.Sprintf("automatic failover is off, and the last primary %s cannot be promoted again now%s",
			v.authority.LastPrimary, b.missingReplicasText(w, wx))
	case len(v.authority.Rule.Set) == 0:
		b.reason = ag.ReasonNotEnoughAnswers
		b.rule = "R13"
		b.why = "no commit rule is recorded: it is not known who may have answered commits"
	case !b.hasQuorum:
		b.reason = ag.ReasonNotEnoughAnswers
		b.rule = "R13"
		b.why = fmt.Sprintf("no quorum: %d of %d required synchronous replicas available%s%s",
			len(b.counted), b.quorum, b.missingReplicasText(w, wx), v.recoveryAdvice(q))
	case candidates > 0:
		b.reason, b.rule, b.why = ag.ReasonNoSafeCandidate, "R12", "each candidate is behind another one "+
			"in some database"+v.recoveryAdvice(q)
	case b.wasAnyRefusedByServer():
		b.reason = ag.ReasonAllCandidatesRefused
		b.rule = "R12"
		b.why = fmt.Sprintf("every candidate with the highest sequence number %d answered FAILOVER with Msg %d%s",
			highest, ag.MsgNotSynchronized, v.recoveryAdvice(q))
	default:
		b.reason = ag.ReasonNoSafeCandidate
		b.rule = "R12"
		b.why = fmt.Sprintf("no replica with the newest configuration (%d) can be promoted%s%s",
			highest, b.missingReplicasText(nil, refusal{}), v.recoveryAdvice(q))
	}
}

func (b *election) wasAnyRefusedByServer() bool {
	return slices.ContainsFunc(b.refusals, func(x replicaRefusal) bool { return x.bySQLServer })
}

// missingReplicasText lists who does not answer, or may not win, and why.
func (b *election) missingReplicasText(w *ag.Replica, wx refusal) string {
	var parts []string
	for _, x := range b.refusals {
		parts = append(parts, x.replica+": "+x.why)
	}

	if w != nil && !wx.isZero() {
		parts = append(parts, w.Name+": "+wx.why)
	}

	if len(parts) == 0 {
		return ""
	}

	return "; " + strings.Join(parts, "; ")
}

// refusalOf is why this replica did not win, if it was refused by name.
func (b *election) refusalOf(name string) (refusal, bool) {
	for _, x := range b.refusals {
		if x.replica == name {
			return x.refusal, true
		}
	}

	return refusal{}, false
}

package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ballot is one election: which replica would win on this snapshot, and if none, why.
type ballot struct {
	winner string
	// lastPrimary: the answers are enough because the last primary itself answers.
	lastPrimary bool
	// answers that count, synchronous ones, and how many are needed.
	answers []string
	needed  int
	enough  bool
	// refusals per replica of the spec, in order.
	refusals []refused
	// reason and why no replica wins.
	reason string
	rule   ag.Rule
	why    string
}

type refused struct {
	replica string
	refusal
}

// question says who is asked in an election.
type question struct {
	// without are replicas that are not asked at all: a primary assumed lost.
	without []string
	// avoid is not chosen while there is another, keep is chosen among equals.
	avoid, keep string
	// planned: by a person's word, failoverMode Manual is no hindrance.
	planned bool
	// live: there is a healthy primary; positions in the log move, and are not compared.
	live bool
	// again: only the last primary itself may win, and only if no other replica was told to become
	// PRIMARY since.
	again bool
}

// elect is R12 and R13 on this snapshot.
func (v *view) elect(q question) ballot {
	var b ballot
	var answered []*ag.Replica
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Mode != ag.ModeSynchronous || contains(q.without, r.Name) {
			continue
		}

		if x := v.answers(r); !x.none() {
			b.add(r.Name, x)
			continue
		}

		answered = append(answered, r)
		b.answers = append(b.answers, r.Name)
	}

	w, wx := v.witnessAnswers()

	b.needed, b.enough = v.enough(len(answered), wx.none())
	highest := maxSequence(answered)
	if w != nil && wx.none() {
		highest = max(highest, w.Local.Sequence)
	}

	last := v.lastOnOwnVolume(q)
	candidates := b.candidates(v, q, answered, highest)
	if q.again && last != nil && (last.Name != v.auth.LastPrimary || len(v.auth.MaybePrimary) > 0) {
		last = nil
	}

	if b.enough && !q.again {
		b.winner = v.best(q, candidates, nil)
	}

	if b.winner == "" && last != nil {
		b.enough = true
		b.lastPrimary = true

		candidates = b.complete(v, q, answered, last)
		if q.again {
			candidates = slices.DeleteFunc(candidates, func(r *ag.Replica) bool { return r.Name != last.Name })
		}

		b.winner = v.best(q, candidates, last)
	}

	if x := v.mayBeForced(nil); !x.none() {
		if len(x.offers) == 0 && !q.live {
			x.why += "; bring back the replica that is missing" + v.lastResort()
		}

		b.winner = ""
		b.reason = ag.ReasonTwoPrimaries
		b.rule = x.rule
		b.why = x.why

		return b
	}

	b.explain(v, q, len(candidates), highest, w, wx)

	return b
}

// complete are those that hold all that the last primary itself holds, which answers.
func (b *ballot) complete(v *view, q question, answered []*ag.Replica, last *ag.Replica) []*ag.Replica {
	var out []*ag.Replica
	for _, r := range withReplica(answered, last) {
		x := v.mayWin(r, q.planned)
		switch {
		case !x.none():
			b.add(r.Name, x)
		case !q.live && v.leftOut(r, []*ag.Replica{last}):
			b.add(r.Name, refuseUnmarked(r))
		case r.Name == last.Name || (r.Local.Sequence == last.Local.Sequence && !r.Behind(last)):
			out = append(out, r)
		}
	}

	return out
}

// add enters a refusal, the first one of each replica.
func (b *ballot) add(name string, x refusal) {
	if _, ok := b.refusalOf(name); !ok {
		b.refusals = append(b.refusals, refused{replica: name, refusal: x})
	}
}

// enough is R13: how many answers a promotion needs, and whether there are that many.
func (v *view) enough(sync int, witness bool) (needed int, ok bool) {
	needed = v.auth.Rule.AnswersNeeded()
	if v.without("R13") {
		needed = 1
	}

	if sync == 0 || len(v.auth.Rule.Set) == 0 {
		return needed, false
	}

	if sync >= needed {
		return needed, true
	}

	if v.witness() != nil {
		voters := len(v.auth.Rule.Set) + 1
		return voters/2 + 1, witness && sync+1 >= voters/2+1
	}

	return needed, false
}

// lastOnOwnVolume is the newest that was, or may have been, primary, if all of
// lastPrimary and maybePrimary answer with their own volumes. It is complete by
// definition: the last one was elected when every earlier one could no longer write. That
// holds for a record recreated without a holder, too, where lastPrimary is empty, if the newest
// was promoted under that record: all replicas had to answer before (R4).
func (v *view) lastOnOwnVolume(q question) *ag.Replica {
	if v.without("last") {
		return nil
	}

	var newest *ag.Replica
	var highest int64
	for _, name := range v.mayHaveWritten() {
		r := v.snap.Find(name)
		if contains(q.without, name) || !v.answersOwnVolume(r).none() {
			return nil
		}

		newest = r
		highest = max(highest, r.Local.Sequence)
	}

	if newest == nil || (v.auth.LastPrimary == "" && !v.promotedHere(newest.Name)) || v.overtaken(highest) {
		return nil
	}

	return newest
}

// overtaken: a configuration is of a later promotion than all that the record knows of. A person has promoted
// a replica unseen, and what it has acknowledged the last primary lacks. A number
// that was recorded for its replica is known: the last primary was promoted all the same.
func (v *view) overtaken(highest int64) bool {
	return !v.without("overtaken") && slices.ContainsFunc(v.snap.Replicas, func(r ag.Replica) bool {
		r = v.byVolume(r)

		return r.Mode != ag.ModeAsynchronous &&
			reached(&r) &&
			v.identity(&r).none() &&
			r.Local.Sequence>>32 > highest>>32 &&
			r.Local.Sequence > v.recordedSequence(r.Name) &&
			!v.explained(&r)
	})
}

// candidates are those of the pool that may win and hold the highest number.
func (b *ballot) candidates(v *view, q question, pool []*ag.Replica, highest int64) []*ag.Replica {
	var out []*ag.Replica
	for _, r := range pool {
		if x := v.mayWin(r, q.planned); !x.none() {
			b.add(r.Name, x)
			continue
		}

		if r.Local.Sequence < highest && !v.without("max") {
			b.add(r.Name, refuse("R12", "its sequence number %d is below %d: it lacks a change of the group",
				r.Local.Sequence, highest))

			continue
		}

		if unmarked(r) != "" &&
			b.enough &&
			(len(pool) < v.auth.Rule.AnswersNeeded() || (!q.live && v.leftOut(r, pool))) {
			b.add(r.Name, refuseUnmarked(r))
			continue
		}

		if o := v.aheadAlone(q, r, pool); o != nil {
			b.add(r.Name, refuse("R12",
				"%s has commits that it lacks, and no record tells whether clients were told of them: "+
					"%s cannot take over (%s)",
				o.Name, o.Name, v.mayWin(o, q.planned).why))

			continue
		}

		out = append(out, r)
	}

	return out
}

// aheadAlone is a replica that may not win and has hardened more than r, which has no more in any database. While the
// record does not know the last primary, that may be it, and commits may have waited for no other replica.
func (v *view) aheadAlone(q question, r *ag.Replica, pool []*ag.Replica) *ag.Replica {
	if q.live || len(v.mayHaveWritten()) > 0 {
		return nil
	}

	for _, o := range pool {
		if o != r && !v.mayWin(o, q.planned).none() && onlyBehind(r, o) {
			return o
		}
	}

	return nil
}

// best chooses among equals: none that is behind another in any database, then the oldest major version, then one whose
// node stays, then one with clearly less redo, then the most preferred one, then the lowest ordinal.
func (v *view) best(q question, candidates []*ag.Replica, last *ag.Replica) string {
	pool := candidates
	if !q.live {
		var ahead []*ag.Replica
		for _, r := range candidates {
			if (last != nil && r.Name == last.Name) || !behindAny(r, candidates) {
				ahead = append(ahead, r)
			}
		}

		// Two that are each behind the other in some database: what is missing was never
		// acknowledged where k overlaps every two answers.
		if len(ahead) > 0 || !v.overlapping() {
			pool = ahead
		}
	}

	if !slices.ContainsFunc(pool, func(r *ag.Replica) bool { return r.Name == q.keep }) {
		pool = oldest(pool, q.avoid)
	}

	choice := ""

	stays := slices.ContainsFunc(pool, func(r *ag.Replica) bool { return staying(r) && r.Name != q.avoid })
	fits := func(r *ag.Replica) bool { return r.Name != q.avoid && (!stays || staying(r)) }
	for _, r := range pool {
		switch {
		case r.Name == q.keep:
			return r.Name
		case !fits(r), slices.ContainsFunc(pool, func(o *ag.Replica) bool { return fits(o) && r.RedoesLonger(o) }):
		case choice == "", v.pol.Prefers(r.Name, choice):
			choice = r.Name
		}
	}

	if choice == "" && len(pool) > 0 {
		return pool[0].Name
	}

	return choice
}

// overlapping: every acknowledged commit is on every replica of the newest set (k at
// most half, or all others).
func (v *view) overlapping() bool {
	ns := len(v.auth.Rule.Set)
	k := int(v.auth.Rule.K)

	return k <= ns/2 || k >= ns-1
}

// onlyBehind: o has hardened more than r, and less in no database.
func onlyBehind(r, o *ag.Replica) bool { return r.Behind(o) && !o.Behind(r) }

func behindAny(r *ag.Replica, others []*ag.Replica) bool {
	for _, o := range others {
		if o.Name != r.Name && r.Behind(o) {
			return true
		}
	}

	return false
}

func database(list []ag.Database, name string) *ag.Database {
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

// explain says why no replica wins.
func (b *ballot) explain(v *view, q question, candidates int, highest int64, w *ag.Replica, wx refusal) {
	switch {
	case b.winner != "":
	case q.again:
		b.reason = ag.ReasonAutomaticFailoverOff
		b.why = fmt.Sprintf("automatic failover is off, and the last primary %s cannot be promoted again now%s",
			v.auth.LastPrimary, b.missing(w, wx))
	case len(v.auth.Rule.Set) == 0:
		b.reason = ag.ReasonNotEnoughAnswers
		b.rule = "R13"
		b.why = "no commit rule is recorded: it is not known who may have answered commits"
	case !b.enough:
		b.reason = ag.ReasonNotEnoughAnswers
		b.rule = "R13"
		b.why = fmt.Sprintf("no quorum: %d of %d required synchronous replicas available%s%s",
			len(b.answers), b.needed, b.missing(w, wx), v.wayOut(q))
	case candidates > 0:
		b.reason, b.rule, b.why = ag.ReasonNoSafeCandidate, "R12", "each candidate is behind another one "+
			"in some database"+v.wayOut(q)
	case b.onlyRefused():
		b.reason = ag.ReasonAllCandidatesRefused
		b.rule = "R12"
		b.why = fmt.Sprintf("every candidate with the highest sequence number %d answered FAILOVER with Msg %d%s",
			highest, ag.MsgNotSynchronized, v.wayOut(q))
	default:
		b.reason = ag.ReasonNoSafeCandidate
		b.rule = "R12"
		b.why = fmt.Sprintf("no replica with the newest configuration (%d) can be promoted%s%s",
			highest, b.missing(nil, refusal{}), v.wayOut(q))
	}
}

func (b *ballot) onlyRefused() bool {
	return slices.ContainsFunc(b.refusals, func(x refused) bool { return x.byServer })
}

// missing lists who does not answer, or may not win, and why.
func (b *ballot) missing(w *ag.Replica, wx refusal) string {
	var parts []string
	for _, x := range b.refusals {
		parts = append(parts, x.replica+": "+x.why)
	}

	if w != nil && !wx.none() {
		parts = append(parts, w.Name+": "+wx.why)
	}

	if len(parts) == 0 {
		return ""
	}

	return "; " + strings.Join(parts, "; ")
}

// refusalOf is why this replica did not win, if it was refused by name.
func (b *ballot) refusalOf(name string) (refusal, bool) {
	for _, x := range b.refusals {
		if x.replica == name {
			return x.refusal, true
		}
	}

	return refusal{}, false
}

package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// whyCopiesAreNeeded is why the copies of this replica must not be given up, or nothing (I4): they may hold
// what no other has. All that counts is on the primary p, unless a forced failover, or a
// configuration that nothing of ours explains, says otherwise.
func (v *view) whyCopiesAreNeeded(r, p *ag.Replica) string {
	switch {
	case v.omits("I4"):
	case v.mayHoldMore(r):
		return fmt.Sprintf("another replica was forced to primary, and what that has lost may be on %s alone. "+
			"When you need nothing on it: %s",
			r.Name, v.commands().Reinit(r.Name))
	case r.Mode == ag.ModeConfigurationOnly && r.Local.Sequence <= v.recordedSequence(r.Name):
		// A witness has no data, and its sequence number is recorded. It is ahead only because of a forced failover.
	case repair.Ahead(r, p) && !v.sequenceIsExplained(r) && !v.wroteNothingMissingOn(r, p):
		return fmt.Sprintf("no promotion of the record explains its configuration (sequence number %d, "+
			"the primary's %d): it may have been promoted manually, and hold what the primary does not. "+
			"If you need nothing on it: %s. To keep it instead%s",
			r.Local.Sequence, p.Local.Sequence, v.commands().Reinit(r.Name), v.forceAdvice(r.Name))
	}

	return ""
}

// wroteNothingMissingOn: r, whose configuration is later than that of the primary p, has acknowledged
// nothing in it that p lacks. Its commits would have waited for as many secondaries as that
// configuration asks for. Where it asks for all others, p was one of them. Else fewer can have
// followed it: the others hold an earlier one, of an earlier promotion, or of no later number
// than r had itself before (FG 5.1). p is none of them: had it followed r, its own promotion
// would be a later one than r's. An asynchronous r waits for no other (FG 4.8).
func (v *view) wroteNothingMissingOn(r, p *ag.Replica) bool {
	if r.Mode == ag.ModeAsynchronous {
		return false
	}

	if _, chosen := v.recordedManualPromotion(r.Name); !chosen && v.allCommitsWaitedFor(r, p) {
		return true
	}

	before := v.recordedSequence(r.Name)
	if before > p.Local.Sequence {
		before = 0 // not from before
	}

	followers := 0
	cleared := 0
	for _, name := range v.authority.Rule.Names() {
		z := v.snapshot.Find(name)
		if name == p.Name &&
			p.Local.Sequence>>32 > 0 &&
			p.Local.Sequence < r.Local.Sequence &&
			v.whyNotOnOwnVolume(z).isZero() {
			continue
		}

		switch {
		case name == r.Name:
		case !v.whyNotOnOwnVolume(z).isZero() ||
			(z.Local.Sequence>>32 >= r.Local.Sequence>>32 && z.Local.Sequence > before):
			followers++
		default:
			cleared++
		}
	}

	if r.Mode == ag.ModeConfigurationOnly && cleared == 0 && followers > 0 {
		followers-- // one of them was the primary itself, which the witness cannot have been
	}

	return followers < int(r.Local.RequiredToCommit)
}

// allCommitsWaitedFor: every commit in the configuration of r waits for all other synchronous replicas, p
// among them, which is on its own volume. What was acknowledged there is on p too: it was
// before p was promoted, and p has followed no other since.
func (v *view) allCommitsWaitedFor(r, p *ag.Replica) bool {
	others := 0
	member := false
	for _, c := range r.Local.Configured {
		if c.Mode == ag.ModeSynchronous {
			others++
			member = member || isSameServer(c.Server, p.Name)
		}
	}

	others = max(others, len(v.authority.Rule.Set)) - 1

	return r.Mode == ag.ModeSynchronous &&
		member &&
		others > 0 &&
		int(r.Local.RequiredToCommit) >= others &&
		v.whyNotOnOwnVolume(p).isZero()
}

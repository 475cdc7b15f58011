package decide

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const second = time.Second

const (
	// minStrikes is how many readings of a silent primary make a suspicion. Where as many
	// readings of the Lease have found it unrenewed, two looks at the primary are enough: the
	// earlier ones may have been made by a controller that did not act yet, and asked no server.
	minStrikes = 3
	// strikeRenewals is how many renew intervals lie between two readings that count.
	strikeRenewals = 2
	// strikeGapRenewals in renew intervals: after a longer gap the readings are no longer in a row.
	strikeGapRenewals = 10
)

// rulePrimary looks at the primary: writing, gone, or silent.
func rulePrimary(v *view, d *draft) bool {
	m := &d.result.Memory
	st := v.holderState()
	if st == holderWriting {
		m.HeadlessSince = time.Time{}
		v.reportFailsafeWrites(d)

		return v.failOverOnLostStorage(d)
	}

	if st != holderUnreachable {
		v.noteNoPrimary(d)
	}

	cause, act := v.causeForFailover(d, st)
	if !act {
		return false
	}

	// With automatic failover off a primary that has restarted, or was taken offline (R7), becomes
	// primary again: that moves nothing.
	again := !v.policy.AutoFailover
	if !v.policy.External ||
		(again &&
			(st == holderUnreachable ||
				v.omits("again") ||
				v.holdElection(electionOptions{onlyLastPrimary: true}).winner == "")) {
		d.addBlock(ag.ReasonAutomaticFailoverOff, "", v.authority.Holder.Replica,
			"there is no primary (%s) and automatic failover is off: bring %s back, or promote another replica%s",
			cause, cmp.Or(v.authority.Holder.Replica, "the last primary"), v.promoteOtherCommand())

		return false
	}

	if st == holderUnreachable && v.authority.NoWriteLease {
		d.addBlock(ag.ReasonWriteLeaseUnusable, "R9", v.authority.Holder.Replica,
			"%s, and the group has no working write lease: only proof of its end lets another be promoted", cause)

		return true
	}

	if left := v.crashLoopDelay(m); left > 0 {
		return v.awaitRestart(d, cause, left)
	}

	b := v.holdElection(electionOptions{onlyLastPrimary: again})
	if b.winner == "" {
		v.blockOnElection(d, b)
		return v.forceByPolicy(d)
	}

	if left := v.remainingWaitForManualFailover(st, m.HeadlessSince); left > 0 {
		d.reportFinding(v.authority.Holder.Replica, ag.SymptomNone, "%s: a person may be moving the primary", cause)
		d.checkAgainIn(left, "a manual FAILOVER to show")

		return true
	}

	return v.startFailover(d, b, ag.OperationFailover, cause, nil)
}

// promoteOtherCommand is the command by which a person gives the primary's place to another replica.
func (v *view) promoteOtherCommand() string {
	if v.policy.External {
		return ": " + v.commands().Failover()
	}

	if r := v.mostCompleteReplica(); r != nil {
		return v.forceAdvice(r.Name)
	}

	return v.ungroupedCopyAdvice("; ")
}

// noteNoPrimary: there is certainly no primary. The first moment at which that is seen is kept, unless another replica
// was promoted since: it may have written until now, unseen.
func (v *view) noteNoPrimary(d *draft) {
	m := &d.result.Memory

	op := v.authority.Operation
	promoted := op != nil &&
		op.Phase == ag.PhasePromoting &&
		len(op.Steps) > 0 &&
		!m.HeadlessSince.After(op.Steps[len(op.Steps)-1].At)
	if m.HeadlessSince.IsZero() || promoted {
		m.HeadlessSince = v.now
	}
}

// causeForFailover says whether the primary's place is free to be given to another, and why.
func (v *view) causeForFailover(d *draft, st primaryState) (cause string, act bool) {
	name := v.authority.Holder.Replica
	switch st {
	case holderNone:
		return "no replica holds the Lease", true
	case holderDead:
		return fmt.Sprintf("%s: %s", name, v.proofOfDeath(v.authority.Holder)), true
	case holderNotPrimary:
		return fmt.Sprintf("%s says %s", name, v.leaseHolder().Local.Role), true
	case holderUnreachable, holderWriting:
	}

	return v.trackUnreachablePrimary(d)
}

// trackUnreachablePrimary counts the time in which this observer's own reads succeed and the primary
// neither answers nor renews.
func (v *view) trackUnreachablePrimary(d *draft) (string, bool) {
	m := &d.result.Memory

	name := v.authority.Holder.Replica
	f := m.PrimaryFailure
	if f != nil && f.Renewals != v.authority.Renewals {
		// Its manager still renews the Lease: whatever hides it from here is not its death.
		m.PrimaryFailure = &ag.Failure{
			Since:        v.now,
			LastStrikeAt: v.now,
			Strikes:      1,
			Renewals:     v.authority.Renewals,
			Evidence:     unreachableText(v.leaseHolder()) + ", and its manager renews the Lease",
		}
		d.reportFinding(name, ag.SymptomUnreachable, "%s; its manager renews the Lease: no failover",
			unreachableText(v.leaseHolder()))
		d.checkAgainIn(strikeRenewals*v.timing.Renew, "the next reading of %s", name)

		return "", false
	}

	gap := max(strikeGapRenewals*v.timing.Renew, 10*second)
	fresh := false

	if slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool { return r.Local.Slow != nil }) {
		gap += v.input.Clock.Ended - v.input.Clock.Began // the pass has kept looking at the primary while it waited
	}

	switch {
	case f == nil || timeBetween(f.LastStrikeAt, v.now) > gap:
		fresh = true
		f = &ag.Failure{Since: v.now, LastStrikeAt: v.now, Strikes: 1, Renewals: v.authority.Renewals}
	case timeBetween(f.LastStrikeAt, v.now) >= strikeRenewals*v.timing.Renew:
		c := *f
		c.Strikes = min(f.Strikes+1, 1000)
		c.LastStrikeAt = v.now
		f = &c
	}

	f.Evidence = unreachableText(v.leaseHolder())
	m.PrimaryFailure = f
	// The Lease's readings count from before this suspicion too: also those that were made
	// while another controller was the acting one, so that its end restarts no count.
	lasted := max(timeBetween(f.Since, v.now), v.timeSince(v.watch.Reads.From))
	left := min(v.policy.Threshold, v.maxWriteTimeAfterRenewal()) - lasted
	switch known := v.watch.Reads.Counted >= minStrikes; {
	case f.Strikes >= minStrikes, known && timeBetween(f.Since, v.now) >= second:
	case known:
		left = max(left, second)
	default:
		left = max(left, strikeRenewals*v.timing.Renew)
	}

	if left > 0 {
		d.reportFinding(name, ag.SymptomUnreachable, "%s and its Lease is not renewed: suspected since %s",
			unreachableText(v.leaseHolder()), humanize.RFC3339(f.Since))
		d.checkAgainIn(left, "%s to be confirmed down", name)

		if fresh {
			d.addEvent(ag.EventWarning, ag.EventSuspected, "%s: %s and its Lease is not renewed", name, f.Evidence)
		}

		return "", false
	}

	if by := v.confirmingManager(); by != "" {
		if hold := v.policy.FailsafeHold - timeBetween(f.Since, v.now); hold > 0 {
			d.addBlock(ag.ReasonPrimaryCutOff, "", name,
				"it is cut off from the API server, and %s has just agreed that it keeps writing: "+
					"failover after %s, or on request", by, humanize.Duration(v.policy.FailsafeHold))
			d.checkAgainIn(hold, "%s to come back", name)

			return "", false
		}
	}

	mayWrite := v.timeSince(v.watch.Seen) < v.maxWriteTimeAfterRenewal()
	if left := v.policy.MinBetween - timeBetween(m.LastRoleChangeAt, v.now); left > 0 &&
		!m.LastRoleChangeAt.IsZero() &&
		mayWrite {
		d.reportFinding(name, ag.SymptomNone, "suspected, but the last role change was less than %s ago",
			humanize.Duration(v.policy.MinBetween))
		d.checkAgainIn(left, "minTimeBetweenFailovers")

		return "", false
	}

	return fmt.Sprintf("%s: %s and its Lease is not renewed", name, f.Evidence), true
}

// maxWriteTimeAfterRenewal is how long after its last renewal a primary is over: its write lease has
// ended, and its own manager kills the server (R7). Neither threshold nor damping
// outlasts it, as no replica can write from there on; to be proven it takes the full wait (R9).
func (v *view) maxWriteTimeAfterRenewal() time.Duration { return v.timing.A + v.timing.L }

// reportFailsafeWrites: the primary answers here and writes, but not by the Lease: its manager
// lives on what the others agree to.
func (v *view) reportFailsafeWrites(d *draft) {
	if v.authority.Operation != nil || v.timeSince(v.watch.Seen) < v.timing.A {
		return
	}

	if by := v.confirmingManager(); by != "" {
		d.addBlock(ag.ReasonPrimaryCutOff, "", v.authority.Holder.Replica,
			"its manager is cut off from the API server; it keeps writing because %s and others agree, "+
				"and stops when it cannot ask them", by)
	}
}

// confirmingManager is a manager that gave a failsafe answer within the last A.
func (v *view) confirmingManager() string {
	for i := range v.snapshot.Replicas {
		m := v.snapshot.Replicas[i].Manager
		if m.Reach == ag.ReachOK && m.LastFailsafeAgo >= 0 && m.Answered() && m.LastFailsafeAgo <= v.timing.A {
			return v.snapshot.Replicas[i].Name
		}
	}

	return ""
}

// failOverOnLostStorage: the primary answers, but a database of the group is in a state that does
// not end by itself. It counts like silence; the primary is then taken offline first.
func (v *view) failOverOnLostStorage(d *draft) bool {
	m, p := &d.result.Memory, v.leaseHolder()
	db := stuckDatabase(p)
	if db == "" {
		m.PrimaryFailure = nil
		return false
	}

	evidence := fmt.Sprintf("database %s is %s", db, findDatabase(p.Local.Databases, db).State)
	f := m.PrimaryFailure
	if f == nil || f.Renewals != storageFailureMarker {
		f = &ag.Failure{Since: v.now, LastStrikeAt: v.now, Renewals: storageFailureMarker}
		d.addEvent(ag.EventWarning, ag.EventSuspected, "%s: %s", p.Name, evidence)
	}

	c := *f
	if c.Strikes == 0 || timeBetween(c.LastStrikeAt, v.now) >= strikeRenewals*v.timing.Renew {
		c.Strikes = min(c.Strikes+1, 1000)
		c.LastStrikeAt = v.now
	}

	c.Evidence = evidence
	m.PrimaryFailure = &c
	d.reportFinding(p.Name, ag.SymptomNone, "%s on the primary since %s", evidence, humanize.RFC3339(c.Since))

	if !v.policy.External || !v.policy.AutoFailover {
		return false
	}

	left := max(v.policy.Threshold-timeBetween(c.Since, v.now), 0)
	if !m.LastRoleChangeAt.IsZero() {
		left = max(left, v.policy.MinBetween-timeBetween(m.LastRoleChangeAt, v.now))
	}

	if lostDatabase(p) == "" && !m.LastRoleChangeAt.IsZero() {
		left = max(left, databaseStartTimeout-timeBetween(m.LastRoleChangeAt, v.now))
	}

	if left > 0 || c.Strikes < minStrikes {
		d.checkAgainIn(max(min(left, strikeRenewals*v.timing.Renew), second), "%s to be confirmed down", p.Name)
		return false
	}

	b := v.holdElection(electionOptions{assumeLost: []string{p.Name}, primaryIsLive: true})
	t := v.snapshot.Find(b.winner)
	if b.winner == "" || !v.hasHealthyCopy(t, db) {
		d.reportFinding(p.Name, ag.SymptomNone, "no other replica can take over without data loss")
		return false
	}

	return v.startFailover(d, b, ag.OperationFailover, p.Name+": "+evidence, nil)
}

// stuckDatabase is [badDatabase] without those that read RECOVERY_PENDING while their recovery advances.
func stuckDatabase(p *ag.Replica) string {
	if !p.Manager.Backlog.Advancing() {
		return badDatabase(p)
	}

	rest := *p
	rest.Local.Databases = slices.DeleteFunc(slices.Clone(p.Local.Databases), func(d ag.Database) bool {
		return d.State == ag.DatabaseRecoveryPending &&
			slices.ContainsFunc(p.Manager.Backlog.Work, func(w ag.Work) bool {
				return w.Database == d.Name && w.Advancing
			})
	})

	return badDatabase(&rest)
}

// databaseStartTimeout is how long databases of a new primary may read RECOVERY_PENDING or OFFLINE.
const databaseStartTimeout = 2 * time.Minute

// storageFailureMarker stands in Failure.Renewals for a suspicion that has nothing to do with renewals.
const storageFailureMarker = "storage"

// hasHealthyCopy: the replica's own copy of this database is not in such a state itself.
func (v *view) hasHealthyCopy(t *ag.Replica, db string) bool {
	if t == nil || badDatabase(t) != "" {
		return false
	}

	return findDatabase(t.Local.Databases, db) != nil
}

// Package repair decides how to bring back replicas that do not follow the primary: what is wrong with each of them,
// and which repair step is next. Like pkg/sql/decide, which calls it in every pass, it is pure: no clock, no I/O.
//
// It does not decide which replica may write: it cannot grant the Lease, fence or promote (tests/repo/arch). The caller
// also tells it whether a copy may hold commits that no other replica has.
//
// An [ag.Recovery] is the stored state of one replica's repair, and its Rung is the kind of its last step.
// Of an [ag.Replica], Local is what its own server reports, and SeenByPrimary is what the primary reports about it.
//
// Begin with [Next] in repair.go. Then read symptom.go (what is wrong), reattach.go (the first seconds of a new
// primary), steps.go (the steps), help.go (which step is next) and discard.go (the last steps, which can discard a
// copy). The other files handle one special case each.
package repair

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Group is what one pass has seen of the group.
type Group struct {
	Now    time.Time
	Clock  ag.Clock
	Policy ag.Policy
	Memory ag.Memory
	// Epoch is the epoch in the Lease.
	Epoch int64
	// Replicas are sorted by ordinal.
	Replicas []Replica
	// Primary is the primary, if it accepts writes and no operation is in progress. Otherwise it is nil, and no
	// symptom can be determined.
	Primary *ag.Replica
	// MayRepair is true if replicas may be repaired in this pass. Otherwise they are only diagnosed.
	MayRepair bool
	// OnlyReseat is true while no database of the primary is ONLINE. Primary is then set even during an operation.
	OnlyReseat bool
	// Seedings is the result of [TrackSeedings] for this pass.
	Seedings []ag.SeedingSighting
	// Recovering is the result of [TrackRecoveries] for this pass.
	Recovering []ag.RecoverySighting
	// EarlierReseats is [Plan].Reseats of the previous pass.
	EarlierReseats ag.ReseatTimes
	// Omit turns rules off. It is empty except in tests that prove that a rule is needed.
	Omit ag.Omit
}

// Replica is one replica with the caller's conclusions about it, which are filled in only if [Group.MayRepair] is true.
type Replica struct {
	*ag.Replica
	// WhyForeign says why the server that responds is not this replica, for example on another volume.
	// Usually it is "".
	WhyForeign string
	// Stale is true if the replica was, or may have been, the primary, and has not caught up since.
	Stale bool
	// Synchronized is true if the primary reports all of the replica's copies as synchronized.
	Synchronized bool
	// IsChosenByPerson is true if a person has chosen the replica as primary. Only a person can then judge its data.
	IsChosenByPerson bool
	// MayHoldLostCommits is true if the replica may be the only one with commits that a forced failover has lost.
	MayHoldLostCommits bool
	// WouldLoseCommitsByFollowing is true if it may hold such commits, and following the primary now would undo them.
	WouldLoseCommitsByFollowing bool
	// RivalPrimary names an earlier primary that the replica might follow instead of the present one after a re-seat.
	RivalPrimary string
	// WhyCopiesAreNeeded says why the replica's copies must not be discarded (I4). It is "" if the
	// primary has all their data.
	WhyCopiesAreNeeded string
	// StepsForCopies are what a person can do about WhyCopiesAreNeeded.
	StepsForCopies []advice.Step
	// ForceOffer has the forced failovers among StepsForCopies, or is nil.
	ForceOffer *ag.ForceOffer
}

// Plan is what to do for the replicas now, and what to report about them.
type Plan struct {
	// Recoveries has one entry for each unhealthy replica, to be stored for the next pass.
	Recoveries []ag.Recovery
	// Actions run in this order. At most one of them is disruptive.
	Actions  []ag.Action
	Waits    []Wait
	Blocks   []ag.Block
	Findings []ag.Finding
	Events   []ag.Event
	// ManualResumes are the statements with which a person ends the blocks of suspended copies.
	ManualResumes []ag.ManualResume
	// AwaitsSecondaries is that of [ag.Decision].
	AwaitsSecondaries bool
	Reseats           ag.ReseatTimes
}

// Wait asks for another pass after Left at the latest. For says what is awaited.
type Wait struct {
	Left time.Duration
	For  string
}

// Next diagnoses every replica except the primary, and plans the next repair step for the unhealthy ones.
func Next(group Group) Plan {
	p := &pass{Group: group, Plan: Plan{Reseats: group.EarlierReseats}}
	p.diagnoseReplicas()

	if group.MayRepair && group.Primary != nil {
		p.repairReplicas()
	}

	return p.Plan
}

// pass holds the input of one call of [Next], and the plan that is being built.
type pass struct {
	Group
	Plan
}

// addAction adds an action to the plan. It refuses a second disruptive action, and then reports false.
func (p *pass) addAction(action ag.Action) bool {
	for _, planned := range p.Actions {
		if action.Disruptive() && planned.Disruptive() {
			return false
		}
	}

	p.Actions = append(p.Actions, action)

	return true
}

// addWait asks for another pass after delay at the latest. The formatted text says what is awaited.
func (p *pass) addWait(delay time.Duration, format string, args ...any) {
	p.Waits = append(p.Waits, Wait{Left: delay, For: fmt.Sprintf(format, args...)})
}

// hindrance says why a repair cannot continue, and what a person can do. Its zero value is no hindrance.
type hindrance struct {
	advice.Explanation
	// offer has the forced failovers among the steps, or is nil.
	offer *ag.ForceOffer
}

func newHindrance(sentence string, steps ...advice.Step) hindrance {
	return hindrance{Explanation: advice.Explanation{Sentence: sentence, Steps: steps}}
}

func (h hindrance) exists() bool { return h.Sentence != "" }

// addBlock reports why the repair of a replica cannot continue.
func (p *pass) addBlock(reason, replica string, why hindrance) {
	block := ag.NewBlock(reason, replica, why.Explanation)
	block.ForceOffer = why.offer

	p.Blocks = append(p.Blocks, block)
}

func (p *pass) addFinding(replica string, symptom ag.Symptom, message string) {
	p.Findings = append(p.Findings, ag.Finding{Replica: replica, Symptom: symptom, Message: message})
}

func (p *pass) addEvent(reason, format string, args ...any) {
	p.Events = append(p.Events, ag.Event{Type: ag.EventNormal, Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// timeSince returns how long ago t was. The result is never negative, even if the clock was set back.
func (p *pass) timeSince(t time.Time) time.Duration { return max(p.Now.Sub(t), 0) }

// findReplica returns the replica of this name, or nil.
func (p *pass) findReplica(name string) *Replica {
	for i := range p.Replicas {
		if p.Replicas[i].Name == name {
			return &p.Replicas[i]
		}
	}

	return nil
}

// isConnected reports whether the primary has a connection to the replica.
func isConnected(replica *ag.Replica) bool {
	return replica.SeenByPrimary != nil && replica.SeenByPrimary.Connected
}

// isConnectedSecondary reports whether the replica is SECONDARY, and the primary has a connection to it.
func isConnectedSecondary(replica *ag.Replica) bool {
	return replica.Local.Role == ag.RoleSecondary && isConnected(replica)
}

// isStopping reports whether the replica's pod or its SQL Server is shutting down.
func isStopping(replica *ag.Replica) bool {
	return replica.Pod.Terminating || replica.Manager.ServerState == ag.ServerStopping
}

// hasUserDatabase reports whether the replica's server has a database of this name, in the group or outside it.
func hasUserDatabase(replica *ag.Replica, name string) bool {
	return slices.ContainsFunc(replica.Local.UserDatabases, func(db ag.UserDatabase) bool { return db.Name == name })
}

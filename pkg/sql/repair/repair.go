// Package repair is the way back of replicas that do not follow the primary: what is wrong with
// each of them, and the next step that may help. Like pkg/sql/decide, which calls it in every
// pass, it is a pure function: no clock, no I/O.
//
// Who may write is not decided here: this package can neither grant the Lease nor fence nor
// promote (tests/repo/arch). Whether a copy may hold commits that no other has is told to it, too.
//
// The files in reading order: repair.go, symptom.go, ladder.go (the steps), help.go (which one is
// next), discard.go (the last steps, which cost a copy), network.go, resume.go, seeding.go, recovering.go,
// returning.go.
package repair

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Group is what one pass has seen of the group.
type Group struct {
	Now    time.Time
	Clock  ag.Clock
	Policy ag.Policy
	Memory ag.Memory
	// Epoch is that of the Lease's record.
	Epoch int64
	// Replicas by ordinal.
	Replicas []Replica
	// Primary writes, and no operation runs; nil otherwise: then no replica can be found to be ill.
	Primary *ag.Replica
	// Helping: replicas may be helped in this pass, and not only looked at.
	Helping bool
	// Seedings are those of this pass.
	Seedings []ag.SeedingSighting
	// Recovering are the recoveries of copies that this pass has seen.
	Recovering []ag.RecoverySighting
	// Omit leaves rules out: empty but in proofs that a rule is needed.
	Omit ag.Omit
}

// Replica is one replica with what the record tells of it. That is filled in where replicas are helped.
type Replica struct {
	*ag.Replica
	// Foreign is why the server that answers is not this replica; empty when it is.
	Foreign string
	// Stale: it was, or may have been, primary, and has not caught up since.
	Stale bool
	// Synchronized: the primary says so of all its copies.
	Synchronized bool
	// Contested: a person has chosen it as primary, and only a person can say what it holds.
	Contested bool
	// MayHoldMore: what a forced failover has lost may be on it, and nowhere else.
	MayHoldMore bool
	// Overwritten: the same, and following the primary now would undo it.
	Overwritten bool
	// Rival is an earlier primary that it might follow instead of the present one, if it were told to follow now.
	Rival string
	// Needed is why its copies must not be given up (I4); empty when the primary has all that they hold.
	Needed string
}

// Plan is what is to be done for the replicas now, and told of them.
type Plan struct {
	Recoveries []ag.Recovery
	// Actions in order; one of them at most is disruptive.
	Actions  []ag.Action
	Waits    []Wait
	Blocks   []ag.Block
	Findings []ag.Finding
	Events   []ag.Event
}

// Wait is a wish to be called again after that long at the latest.
type Wait struct {
	Left time.Duration
	For  string
}

// Next looks at every replica but the primary: a healthy one loses its entry in the memory, a
// sick one gets one, and one of them is helped one step.
func Next(g Group) Plan {
	p := &pass{Group: g}
	p.diagnoseReplicas()

	if g.Helping && g.Primary != nil {
		p.repairOneReplica()
	}

	return p.Plan
}

// pass is a plan in the making.
type pass struct {
	Group
	Plan
}

// addAction adds an action; a second disruptive one is refused.
func (p *pass) addAction(a ag.Action) bool {
	for _, b := range p.Actions {
		if a.Disruptive() && b.Disruptive() {
			return false
		}
	}

	p.Actions = append(p.Actions, a)

	return true
}

func (p *pass) addWait(left time.Duration, format string, args ...any) {
	p.Waits = append(p.Waits, Wait{Left: left, For: fmt.Sprintf(format, args...)})
}

func (p *pass) addBlock(reason, replica, format string, args ...any) {
	p.Blocks = append(p.Blocks, ag.Block{Reason: reason, Replica: replica, Message: fmt.Sprintf(format, args...)})
}

func (p *pass) addFinding(replica string, s ag.Symptom, message string) {
	p.Findings = append(p.Findings, ag.Finding{Replica: replica, Symptom: s, Message: message})
}

func (p *pass) addEvent(reason, format string, args ...any) {
	p.Events = append(p.Events, ag.Event{Type: ag.EventNormal, Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// timeSince is how long ago that was; never negative, as clocks step.
func (p *pass) timeSince(t time.Time) time.Duration { return max(p.Now.Sub(t), 0) }

func (p *pass) findReplica(name string) *Replica {
	for i := range p.Replicas {
		if p.Replicas[i].Name == name {
			return &p.Replicas[i]
		}
	}

	return nil
}

package repair

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// recoveryTimeout is how long copies may recover without any progress before their replica is
// helped all the same. Each step of the ladder would begin the recovery again.
const recoveryTimeout = time.Hour

// isBusyRecovering: SQL Server is busy with copies of this replica, and is not to be interrupted. One that is not connected
// needs measured progress, and gets its first re-seat all the same: that interrupts nothing.
func (p *pass) isBusyRecovering(r *Replica) bool {
	if describeRecoveringCopies(r.Replica) != "" {
		return r.Reverting() || !p.isRecoveryStalled(r)
	}

	rec := p.Memory.Recovery(r.Name)

	return r.Manager.Backlog.Advancing() && (hasStuckCopy(r) || (rec != nil && rec.Attempts > 0))
}

// reportStalledRevert asks for a person if a revert stands still.
func (p *pass) reportStalledRevert(r *Replica) {
	if r.Reverting() && p.isRecoveryStalled(r) {
		p.addBlock(ag.ReasonAttemptsUsedUp, r.Name,
			"a database is REVERTING, and no progress was seen for an hour. It is not interrupted, "+
				"because that can damage the copy. "+
				"Wait while the counter \"Log remaining for undo\" falls on %s; otherwise rebuild it: %s",
			r.Name, p.Policy.Commands().Reinit(r.Name))
	}
}

func (p *pass) isRecoveryStalled(r *Replica) bool {
	copies := describeRecoveringCopies(r.Replica)
	for _, s := range p.Recovering {
		if s.Replica == r.Name && s.Copies == copies && max(p.Clock.Began-s.Seen, 0) >= recoveryTimeout {
			return true
		}
	}

	return false
}

// describeRecoveringCopies names the copies that a connected secondary recovers after a restart, or from which
// it undoes what the primary lacks. One that is not connected cannot end that by itself.
func describeRecoveringCopies(r *ag.Replica) string {
	if r.Local.Role != ag.RoleSecondary || r.Remote == nil || !r.Remote.Connected {
		return ""
	}

	var copies []string
	for _, db := range r.Local.Databases {
		if db.State == ag.DatabaseRecovering || db.Sync == ag.SyncReverting || db.Sync == ag.SyncInitializing {
			copies = append(copies, fmt.Sprintf("%s %s %s %d", db.Name, db.State, db.Sync, db.RedoQueueKB))
		}
	}

	return strings.Join(copies, ", ")
}

// Recovering are the recoveries of copies, each with the time at which it last went on. One that is
// interrupted by a step of the ladder gets no new patience; that of a server that was away does.
func Recovering(s ag.Snapshot, w ag.Watch, c ag.Clock) []ag.RecoverySighting {
	var out []ag.RecoverySighting
	for i := range s.Replicas {
		r := &s.Replicas[i]
		x := ag.RecoverySighting{Replica: r.Name, Copies: describeRecoveringCopies(r), Seen: c.Ended}
		for _, old := range w.Recoveries {
			if old.Replica == x.Replica &&
				old.Seen <= x.Seen &&
				(old.Copies == x.Copies || (x.Copies == "" && r.Local.Answered() && !isReceivingAllCopies(r))) {
				x = old
			}
		}

		if r.Manager.Backlog.Advancing() {
			x.Seen = c.Ended
		}

		if x.Copies != "" {
			out = append(out, x)
		}
	}

	return out
}

// isReceivingAllCopies: the primary sees every copy of the replica move.
func isReceivingAllCopies(r *ag.Replica) bool {
	if r.Remote == nil || !r.Remote.Connected {
		return false
	}

	for _, db := range r.Remote.Databases {
		if db.Sync == ag.SyncNotSynchronizing {
			return false
		}
	}

	return true
}

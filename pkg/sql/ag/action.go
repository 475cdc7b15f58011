package ag

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Action is one effect that a [Decision] asks for. The set of actions is closed: a type switch that misses one is a
// lint error.
//
//sumtype:decl
type Action interface {
	action()
	// Disruptive reports whether the action changes a role or cuts a connection. A pass has at most one such action.
	Disruptive() bool
	// String returns one line for logs, events and golden files.
	String() string
}

// Guard is what must still be true on the server when an action takes effect. A zero field is not checked.
//
// The executor also adds an expiry of q, by the server's own clock, to every statement that changes a role (R5). For a
// [Promote], q counts from the success of the [Swap] in the same pass.
type Guard struct {
	Role     Role  `json:"role,omitempty"`
	Sequence int64 `json:"sequence,omitempty"`
}

// Swap replaces the record in the Lease by compare-and-swap (R1). It succeeds if the Lease is unchanged since the
// snapshot, or was only renewed. The actions after it run only if it has succeeded.
type Swap struct {
	Next Authority
	Why  string
	// RenewalsMatter makes the swap fail after a renewal too. It is set if missing renewals are the reason for the
	// swap.
	RenewalsMatter bool
	// Timing is the spec's timing on which the decision is based. If it is set, the swap fails once the spec has a
	// different timing (R9).
	Timing Timing
	// Change and Result are written to the [Memory] once the swap has succeeded.
	Change *RoleChange
	Result *Result
}

// Promote makes a replica the primary. It sends the renewal of the write lease, the session key and FAILOVER in one
// batch that has an expiry (R5).
type Promote struct {
	Replica string
	Epoch   int64
	// Lease is the duration of the write lease.
	Lease time.Duration
	// Force sends FORCE_FAILOVER_ALLOW_DATA_LOSS instead of FAILOVER.
	Force bool
	// Lossless is true if Force loses no commits: both replicas were compared (R20), or the target is the last primary
	// itself. It is only used in messages.
	Lossless bool
	Guard    Guard
}

// TakeOffline makes a replica give up its role. It sends OFFLINE with an expiry.
type TakeOffline struct {
	Replica string
	Why     string
	Guard   Guard
}

// Reseat tells a resolving replica to follow the primary. It sends SET (ROLE = SECONDARY).
type Reseat struct {
	Replica string
	Guard   Guard
}

// Reattach sends a [Reseat] to several replicas at once, and waits only as long as a new primary needs to connect. Its
// failure does not end the pass.
type Reattach struct {
	Replicas []string
}

// RestartEndpoints stops and starts the mirroring endpoints of the replicas, all at once.
type RestartEndpoints struct {
	Replicas []string
}

// StartEndpoints starts the mirroring endpoint of each replica.
type StartEndpoints struct {
	Replicas []string
}

// Rejoin drops the group on a replica and joins it again (OFFLINE, DROP, JOIN, GRANT). The replica's log chain must
// allow that.
type Rejoin struct {
	Replica string
	Guard   Guard
}

// Reseed is a [Rejoin] that also drops the replica's copies of these databases, so that they are seeded again (FG 4.9,
// 4.10). It drops them between DROP and JOIN, while they are RESTORING and in no group.
type Reseed struct {
	Replica   string
	Databases []string
	Guard     Guard
}

// ResumeDatabase sends SET HADR RESUME on one replica.
type ResumeDatabase struct {
	Replica, Database string
	// Held is true if only the primary shows the copy as suspended. RESUME then has no effect on the replica unless
	// SUSPEND is sent first.
	Held bool
}

// SetRoleLabel sets the role label of a replica's pod. RoleUnknown removes the label.
type SetRoleLabel struct {
	Replica string
	Role    Role
}

// Promise makes replicas stop following the old primary, so that it cannot commit with them after the election (R11).
// It sends OFFLINE to each of them (ADR 0012), even to one that is already RESOLVING (FG 4.1).
//
// It has succeeded when all of them have responded. If only some have, the [Swap] after it records those, and the next
// snapshot confirms them.
type Promise struct {
	Replicas []string
}

// Seal asks the replicas' instance managers to stop giving failsafe confirmations to holders below Epoch (R22). All of
// them are asked. The action fails, and with it the pass, if fewer than Need have stored the seal.
type Seal struct {
	Replicas []string
	Need     int
	Epoch    int64
	// Version is the version of the Lease that the following [Swap] replaces.
	Version string
	// Nominee is the replica that is to be promoted in Epoch.
	Nominee string
}

func (Swap) action()             {}
func (Promote) action()          {}
func (TakeOffline) action()      {}
func (Reseat) action()           {}
func (Reattach) action()         {}
func (RestartEndpoints) action() {}
func (StartEndpoints) action()   {}
func (Rejoin) action()           {}
func (Reseed) action()           {}
func (ResumeDatabase) action()   {}
func (SetRoleLabel) action()     {}
func (Seal) action()             {}
func (Promise) action()          {}

func (Swap) Disruptive() bool             { return false }
func (Promote) Disruptive() bool          { return true }
func (TakeOffline) Disruptive() bool      { return true }
func (Reseat) Disruptive() bool           { return true }
func (Reattach) Disruptive() bool         { return true }
func (RestartEndpoints) Disruptive() bool { return true }
func (StartEndpoints) Disruptive() bool   { return false }
func (Rejoin) Disruptive() bool           { return true }
func (Reseed) Disruptive() bool           { return true }
func (ResumeDatabase) Disruptive() bool   { return false }
func (SetRoleLabel) Disruptive() bool     { return false }
func (Seal) Disruptive() bool             { return false }
func (Promise) Disruptive() bool          { return true }

func (a Swap) String() string {
	holder := cmp.Or(a.Next.Holder.Replica, "none")

	text := fmt.Sprintf("record: %s (holder %s, epoch %d", a.Why, holder, a.Next.Epoch)
	if operation := a.Next.Operation; operation != nil {
		text += fmt.Sprintf(", %s %s", operation.Kind, operation.Phase)
	}

	return text + ")"
}

func (a Promote) String() string {
	if a.Force && a.Lossless {
		return fmt.Sprintf("promote %s with the forced statement, nothing is lost (epoch %d)", a.Replica, a.Epoch)
	}

	if a.Force {
		return fmt.Sprintf("force %s to primary, data may be lost (epoch %d)", a.Replica, a.Epoch)
	}

	return fmt.Sprintf("promote %s (epoch %d, lease %s)", a.Replica, a.Epoch, a.Lease)
}
func (a TakeOffline) String() string { return fmt.Sprintf("take offline %s: %s", a.Replica, a.Why) }
func (a Reseat) String() string      { return "re-seat " + a.Replica }
func (a Reattach) String() string    { return "re-seat " + strings.Join(a.Replicas, " and ") }
func (a RestartEndpoints) String() string {
	return "restart endpoints [" + strings.Join(a.Replicas, " ") + "]"
}

func (a StartEndpoints) String() string {
	return "start endpoints [" + strings.Join(a.Replicas, " ") + "]"
}
func (a Rejoin) String() string { return "rejoin " + a.Replica }
func (a Reseed) String() string {
	return "re-seed " + a.Replica + " [" + strings.Join(a.Databases, " ") + "]"
}

func (a ResumeDatabase) String() string { return fmt.Sprintf("resume %s on %s", a.Database, a.Replica) }

func (a SetRoleLabel) String() string {
	if a.Role == RoleUnknown {
		return "label " + a.Replica + ": none"
	}

	return fmt.Sprintf("label %s: %s", a.Replica, strings.ToLower(string(a.Role)))
}

func (a Seal) String() string {
	return fmt.Sprintf("seal [%s] below epoch %d, at least %d", strings.Join(a.Replicas, " "), a.Epoch, a.Need)
}

func (a Promise) String() string {
	return "promise [" + strings.Join(a.Replicas, " ") + "]: stop following the old primary"
}

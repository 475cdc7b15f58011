package status

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// The values in this file are the same in the table of replicas and in JSON, so they never change.

// Role is the role of a replica. One that has no constant here is spelled as SQL Server does.
type Role string

const (
	RolePrimary   Role = "PRIMARY"
	RoleSecondary Role = "secondary"
	RoleResolving Role = "RESOLVING"
	// RoleLastPrimary is the role of the last primary while its present one is unknown.
	RoleLastPrimary Role = "(primary)"
	RoleUnknown     Role = "?"
)

// Mode is the short name of an availability mode.
type Mode string

const (
	ModeSync    Mode = "sync"
	ModeAsync   Mode = "async"
	ModeWitness Mode = "config"
)

// The states that only the plugin gives a replica or an instance.
const (
	StateUnknown    ag.ReplicaState = "?"
	StateDamaged    ag.ReplicaState = "damaged"
	StateNoPrimary  ag.ReplicaState = "no primary"
	StateHibernated ag.ReplicaState = "hibernated"
	// StateRunning is what an instance manager reports about the process.
	StateRunning ag.ReplicaState = "running"
)

// Loss is what the promotion of a replica would cost.
type Loss string

const (
	LossNone Loss = "no loss"
	// LossOfLag is printed with the lag, and LossOfDatabases with the number of databases outside the group.
	LossOfLag       Loss = "loses"
	LossOfDatabases Loss = "lacks"
	LossPossible    Loss = "may lose"
	// LossNever means that not even a forced failover promotes the replica.
	LossNever Loss = "never"
	// LossFencing and LossFenced tell during a role change whether the old primary can still write.
	LossFencing       Loss = "fencing"
	LossFenced        Loss = "fenced"
	LossNotApplicable Loss = "-"
	LossUnknown       Loss = "?"
)

// LosesCommits reports whether the promotion is known to lose commits, or may.
func (l Loss) LosesCommits() bool { return l == LossOfLag || l == LossPossible }

// keepsCommits reports whether the replica can take over with every commit of the group's databases.
func (l Loss) keepsCommits() bool { return l == LossNone || l == LossOfDatabases }

// IsRestricted reports whether the promotion is refused, or would leave databases behind.
func (l Loss) IsRestricted() bool { return l == LossNever || l == LossOfDatabases }

// fillTexts prints the state and the loss. leftBehind is the number of databases outside the group.
func (row *ReplicaRow) fillTexts(leftBehind int) {
	row.State = string(row.StateKind)
	if row.Fenced && row.StateKind == ag.StateFenced {
		row.State = strings.ToUpper(row.State)
	}

	if row.stateDetail != "" {
		row.State += " " + row.stateDetail
	}

	row.IfPromoted = string(row.Loss)
	if row.Loss == LossOfLag {
		row.IfPromoted += " ~" + humanize.Seconds(*row.Lag)
	} else if row.Loss == LossOfDatabases {
		row.IfPromoted += " " + humanize.Count(leftBehind, "database")
	}
}

package tsql

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Guard holds the preconditions that the server checks at the instant at which it executes a batch. If one fails, the
// batch skips its statements and returns one row with the single column [RefusedColumn]. A batch that ran its
// statements returns no rows.
type Guard struct {
	// Group is the group whose local replica is tested.
	Group string
	// Until is when the batch expires, by the server's own clock, so that a delayed batch does nothing (R5). The caller
	// reads [ServerTime] in the same session and adds the time that it allows. Zero means no expiry, and is only for
	// statements that change neither a role nor a lease.
	Until time.Time
	// Roles are the roles that the local replica may have; empty means any. ag.RoleNone means that the server has no
	// replica of the group.
	Roles []ag.Role
	// Sequence is the sequence number that the local configuration must have; 0 means any.
	Sequence int64
}

// RefusedColumn names the column of a refusal. Its value is RefusedExpired or RefusedGuard.
const (
	RefusedColumn  = "refused"
	RefusedExpired = "expired"
	RefusedGuard   = "guard"
)

// ServerTimeColumn names the column of [ServerTime].
const ServerTimeColumn = "server_time"

// ServerTime reads the server's clock, UTC, as datetime2(7).
func ServerTime() string {
	return named("ServerTime", "SELECT SYSUTCDATETIME() AS "+ServerTimeColumn+";")
}

// Wrap returns a batch that runs the statements only if the guard holds. It tests the expiry last, directly before the
// statements, so that slow catalog reads cannot let an expired batch through. It turns XACT_ABORT off, because a server
// whose "user options" turn it on would end the batch at its first error.
func (g Guard) Wrap(statements ...string) string {
	var b strings.Builder
	b.WriteString("SET NOCOUNT ON;\nSET XACT_ABORT OFF;\n")

	if condition := g.sqlCondition(); condition != "" {
		fmt.Fprintf(&b, "IF NOT (%s)\nBEGIN\n  SELECT N'%s' AS %s;\n  RETURN;\nEND;\n",
			condition, RefusedGuard, RefusedColumn)
	}

	if !g.Until.IsZero() {
		fmt.Fprintf(&b, "IF SYSUTCDATETIME() >= %s\nBEGIN\n  SELECT N'%s' AS %s;\n  RETURN;\nEND;\n",
			Time(g.Until), RefusedExpired, RefusedColumn)
	}

	b.WriteString(batch(statements...))

	return b.String()
}

// sqlCondition returns the T-SQL condition for the guard's roles and sequence number, or "" if it requires neither.
func (g Guard) sqlCondition() string {
	roleTests := g.roleTests()
	hasRole := strings.Join(roleTests, " OR ")
	if g.Sequence == 0 {
		return hasRole
	}

	hasSequence := fmt.Sprintf(
		"EXISTS (SELECT 1 FROM sys.availability_groups AS g WHERE g.name = %s AND g.sequence_number = %d)",
		Literal(g.Group), g.Sequence,
	)

	switch len(roleTests) {
	case 0:
		return hasSequence
	case 1:
		return hasRole + " AND " + hasSequence
	default:
		return "(" + hasRole + ") AND " + hasSequence
	}
}

// roleTests returns up to two T-SQL conditions, of which one must hold: the local replica has one of the guard's roles,
// or, for ag.RoleNone, the server does not have the group.
func (g Guard) roleTests() []string {
	allowsNoReplica := false
	var quotedRoles []string
	for _, role := range g.Roles {
		if role == ag.RoleNone {
			allowsNoReplica = true
			continue
		}

		quotedRoles = append(quotedRoles, Literal(string(role)))
	}

	var tests []string
	if len(quotedRoles) > 0 {
		tests = append(tests, "EXISTS (SELECT 1 FROM sys.availability_groups AS g"+
			" JOIN sys.dm_hadr_availability_replica_states AS rs ON rs.group_id = g.group_id"+
			" WHERE g.name = "+Literal(g.Group)+" AND rs.is_local = 1"+
			" AND rs.role_desc IN ("+strings.Join(quotedRoles, ", ")+"))")
	}

	if allowsNoReplica {
		tests = append(tests,
			"NOT EXISTS (SELECT 1 FROM sys.availability_groups AS g WHERE g.name = "+Literal(g.Group)+")")
	}

	return tests
}

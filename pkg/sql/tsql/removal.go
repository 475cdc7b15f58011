package tsql

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// DropFormerGroup drops the group on a server that was removed from it, but still lists it (FG 1.7). Such a server may
// show no role at all, so the batch only tests that it is not PRIMARY. The batch does nothing after the expiry.
func DropFormerGroup(group string, expiry time.Time) string {
	exists := "EXISTS (SELECT 1 FROM sys.availability_groups WHERE name = " + Literal(group) + ")"
	isPrimary := Guard{Group: group, Roles: []ag.Role{ag.RolePrimary}}.sqlCondition()

	return named(
		"DropFormerGroup",
		Guard{Group: group, Until: expiry}.Wrap(sqlIf(exists+" AND NOT ("+isPrimary+")", dropGroup(group))),
	)
}

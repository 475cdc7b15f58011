package tsql

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// DropFormerGroup drops the group on a server that was removed from it and still has its row (FG 1.7). Such a server
// may show no role at all, so the statement only tests that it is not PRIMARY. It does nothing after until.
func DropFormerGroup(group string, until time.Time) string {
	exists := "EXISTS (SELECT 1 FROM sys.availability_groups WHERE name = " + Literal(group) + ")"
	primary := Guard{Group: group, Roles: []ag.Role{ag.RolePrimary}}.sqlCondition()

	return Guard{Group: group, Until: until}.Wrap(sqlIf(exists+" AND NOT ("+primary+")", dropGroup(group)))
}

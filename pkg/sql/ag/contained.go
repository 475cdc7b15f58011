package ag

import "strings"

// Contained is the name of a contained group, or empty for any other server. Such a group has its own master and msdb.
// A session is inside the group if its login names one of the group's databases, and then sees those two in place of
// the server's. From outside they look like user databases of the group.
type Contained string

// ContainedIf returns the group's name if the group is contained, and otherwise "".
func ContainedIf(contained bool, group string) Contained {
	if !contained {
		return ""
	}

	return Contained(group)
}

// Master returns the name under which the group's master appears outside the group.
func (c Contained) Master() string { return string(c) + "_master" }

// MSDB returns the name under which the group's msdb appears outside the group.
func (c Contained) MSDB() string { return string(c) + "_msdb" }

// IsSystemDatabase reports whether a database is the group's master or msdb.
func (c Contained) IsSystemDatabase(database string) bool {
	database = strings.TrimRight(database, " ") // as SQL Server compares names
	return c != "" && (strings.EqualFold(database, c.Master()) || strings.EqualFold(database, c.MSDB()))
}

// Containment returns the group's name as a [Contained], which gives the names of its system databases. It is empty if
// the group is not contained.
func (p Policy) Containment() Contained { return ContainedIf(p.Contained, p.GroupName) }

// FirstContainedMajor is the major version of SQL Server 2022, the first with contained groups.
const FirstContainedMajor = 16

// InsideLogin is the login of the instance managers inside a contained group, a member of sysadmin there. The replicas
// share it, because they share the group's master.
const InsideLogin = "kubectl_mssql_contained"

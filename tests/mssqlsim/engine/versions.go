package engine

import "cmp"

// Replicas of different major versions (FG 7.10). The databases of a group have the format of the newest
// major version that has been its primary.

// These are the major versions of SQL Server.
const (
	sql2017 = 14
	sql2019 = 15
	sql2022 = 16
	sql2025 = 17
)

// ProductVersion returns the version that a server with this configuration reports.
func (c Config) ProductVersion() string { return c.withDefaults().Version }

// databaseMajorVersion returns the major version whose format the group's databases have. If the configuration records
// none, it is the server's.
func (g *group) databaseMajorVersion() int { return cmp.Or(g.stored.Config.Major, g.in.cfg.Major) }

// awaitsUpgrade reports whether this secondary takes the log of an older primary: it cannot open the databases.
func (g *group) awaitsUpgrade() bool {
	return g.role == RoleSecondary && g.in.cfg.Major > g.databaseMajorVersion()
}

// hasOlderVersion reports whether a peer cannot read the log of this primary.
func (p *peer) hasOlderVersion() bool {
	return p.status.Major != 0 && p.status.Major < p.group.in.cfg.Major
}

func (g *group) olderVersionError() *Error {
	return msg(41191, 16, 1,
		"The local availability replica of availability group '%s' cannot become the primary replica. "+
			"The last-known primary availability replica is of a higher version than the local availability replica. "+
			"Upgrade the local instance of SQL Server to the same or later version as the one on which the current "+
			"primary availability replica is running, and then retry the command.", g.stored.Config.Name)
}

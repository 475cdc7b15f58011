package ag

import "github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"

// Level is what an instance manager can do. Pods keep their manager until they restart for
// another reason, so that managers of many releases run beside one controller: it asks for
// the level before it relies on a duty, and below it does what it did before, or names the
// manager with [OlderManager]. A release that gives managers a new duty raises the level;
// none ever takes a duty away.
//
//	Level  Comes with  Brings
//	0      0.1.0       /v1/status, /v1/seal, /v1/failsafe, /v1/seen; says no level
//	1      0.2.0       version, level, boot ID and timing in /v1/status; /v1/task
//	2      0.2.0       a login of its own; logins and jobs follow the primary; /v1/objects; the task login; cutOffFrom
//	3      0.3.0       scheduled backups; the tasks backup, restore, replace, recover and proof; reaches
//	4      0.4.0       named backups
type Level int32

const (
	// ManagerLevel is the level of this build.
	ManagerLevel Level = 4
	// LevelTasks is the one from which on managers carry out tasks (see [Task]).
	LevelTasks Level = 1
	// LevelLogins is the one from which on logins follow the primary.
	LevelLogins Level = 2
	// LevelBackups is the first level at which managers take and restore backups.
	LevelBackups Level = 3
	// LevelDayTwo is the first level with the duties for volumes, upgrades and certificates.
	LevelDayTwo Level = 3
	// LevelNamedBackups is the first level at which managers take, keep and restore named backups.
	LevelNamedBackups Level = 4
	// LevelMoves is the first level at which a manager kills a server whose volume was detached.
	LevelMoves Level = 4
	// LevelRebuilds: it knows FromStore and NoSeeding of a [MemberTask].
	LevelRebuilds Level = 4
	// LevelKeys is the first level at which managers report [Keys], export certificates and encrypt.
	LevelKeys Level = 4
)

// OlderManager names a manager that answers and is below a level that is needed, and the
// way out. Both are empty when the level is reached or the manager does not answer:
// then its level is not known.
func OlderManager(r *Replica, need Level, server advice.Server) (message, hint string) {
	if r.Manager.Reach != ReachOK || r.Manager.Level >= need {
		return "", ""
	}

	return r.Name + " runs an older instance manager", server.RestartReplica(r.Name)
}

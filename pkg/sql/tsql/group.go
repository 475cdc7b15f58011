package tsql

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Group describes an availability group at its creation (FG 1.1).
type Group struct {
	Name string
	// External: CLUSTER_TYPE = EXTERNAL, else NONE.
	External bool
	// Lease is WRITE_LEASE_VALIDITY, whole seconds; 0 leaves the option out. It
	// cannot be added later (47116).
	Lease time.Duration
	// Contained: the group gets its own master and msdb. Reuse: those are the ones that an earlier group
	// has left (47142).
	Contained, Reuse bool
	// First is the only replica that CREATE lists, and the local server; the others
	// are added with [AddReplica] (FG 1.2 reference form, 1.10).
	First Replica
}

// CreateGroup is CREATE AVAILABILITY GROUP with one replica and k = 0, where the
// server has no group of that name, until the guard's expiry. CREATE is reported not
// to work inside BEGIN … END (FG 1.3): it follows its guard and stands in no block.
func CreateGroup(g Group, until time.Time) string {
	// Backup jobs of users ask for the preferred replica. Their copies on secondaries are disabled.
	options := []string{
		"CLUSTER_TYPE = " + clusterType(g.External),
		"AUTOMATED_BACKUP_PREFERENCE = PRIMARY",
		"DB_FAILOVER = ON",
		"REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = 0",
	}
	options = append(containmentOptions(g), options...)
	if g.External && g.Lease > 0 {
		options = append(options, fmt.Sprintf("WRITE_LEASE_VALIDITY = %d", wholeSeconds(g.Lease)))
	}

	return Guard{Group: g.Name, Until: until, Roles: []ag.Role{ag.RoleNone}}.Wrap(
		fmt.Sprintf("CREATE AVAILABILITY GROUP %s\nWITH (%s)\nFOR REPLICA ON %s",
			Ident(g.Name), strings.Join(options, ", "), replicaSpec(g.First, g.External)))
}

// DropGroup removes the group's local metadata where it is there (FG 1.7). It runs
// on every replica, secondaries first.
func DropGroup(group string) string {
	return sqlIf("EXISTS (SELECT 1 FROM sys.availability_groups WHERE name = "+Literal(group)+")", dropGroup(group)) +
		";"
}

// Join makes this server a replica of a group whose primary already lists it (FG 1.5).
// While there is no link to the primary yet it is refused at once: see [ag.NotReadyYet].
func Join(group string, external bool) string {
	return Guard{Group: group, Roles: []ag.Role{ag.RoleNone}}.Wrap(joinGroup(group, external))
}

// GrantCreateAnyDatabase lets automatic seeding create databases for the group on this
// server (FG 1.6), where the catalog shows the group already: that takes a moment after
// JOIN. It may be repeated; 47111 on a configuration-only replica.
func GrantCreateAnyDatabase(group string) string {
	return guardIsReplica(group).Wrap(grantCreateAnyDatabase(group))
}

// GrantCreateAnyDatabaseAsSA does the same as sa, whatever it is called now: the copies belong to the login that lets
// the group create them, and must have the same owner on every server. For members of sysadmin.
func GrantCreateAnyDatabaseAsSA(group string) string {
	return guardIsReplica(group).Wrap("DECLARE @sa sysname = SUSER_SNAME(0x01)",
		"EXECUTE AS LOGIN = @sa", grantCreateAnyDatabase(group), "REVERT")
}

// DenyCreateAnyDatabase keeps automatic seeding from creating databases on this server (FG 1.6).
func DenyCreateAnyDatabase(group string) string {
	return guardIsReplica(group).Wrap(alterGroup(group, "DENY CREATE ANY DATABASE"))
}

// HandOver gives the group on this server to another login, which may then change it
// without being a member of sysadmin. It may be repeated.
func HandOver(group, login string) string {
	return guardIsReplica(group).Wrap("ALTER AUTHORIZATION ON AVAILABILITY GROUP::" + Ident(group) + " TO " + Ident(login))
}

// guardIsReplica tests that this server has a replica of the group.
func guardIsReplica(group string) Guard {
	return Guard{Group: group, Roles: []ag.Role{ag.RolePrimary, ag.RoleSecondary, ag.RoleResolving}}
}

// SetRoleSecondary re-seats a RESOLVING replica; it returns before the role has
// changed (FG 1.3); 41104 is the latch of FG 4.7.
func SetRoleSecondary(guard Guard) string {
	return guard.Wrap(alterGroup(guard.Group, "SET (ROLE = SECONDARY)"))
}

// Offline takes the local replica to RESOLVING (FG 4.1); it needs no session key.
func Offline(guard Guard) string {
	return guard.Wrap(alterGroup(guard.Group, "OFFLINE"))
}

// Failover promotes the local replica: session key and FAILOVER in one batch (FG 1.4). Its
// write lease is renewed before, in a batch of its own and the same session (FG 5.2 steps
// 5–6), because the driver returns at the first statement that failed: the answer to
// FAILOVER behind a tolerated one would never be seen. Force sends
// FORCE_FAILOVER_ALLOW_DATA_LOSS.
func Failover(guard Guard, force bool) string {
	verb := "FAILOVER"
	if force {
		verb = "FORCE_FAILOVER_ALLOW_DATA_LOSS"
	}

	return guard.Wrap(
		setExternalClusterKey,
		alterGroup(guard.Group, verb),
	)
}

// FailoverManually is the same for a person to type, in one line.
func FailoverManually(group string) string {
	return setExternalClusterKey + "; " + alterGroup(group, "FAILOVER")
}

const setExternalClusterKey = "EXEC sp_set_session_context @key = N'external_cluster', @value = N'yes'"

// RenewWriteLease makes writes valid for lease from now (FG 5.5); harmless 47119
// when the one in force is longer; 47116 when the group was made without.
func RenewWriteLease(guard Guard, lease time.Duration) string {
	return guard.Wrap(setWriteLease(guard.Group, lease))
}

// SetCommitRule sets REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT (FG 5.3) on the
// primary; it blocks without a configuration quorum; 41140 elsewhere.
func SetCommitRule(guard Guard, k int32) string {
	return guard.Wrap(alterGroup(guard.Group, fmt.Sprintf("SET (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = %d)", k)))
}

// Leave takes this server out of the group: OFFLINE, then DROP of its local metadata (FG 1.7).
// DROP takes effect after its answer: see [Left].
func Leave(guard Guard) string {
	return guard.Wrap(alterGroup(guard.Group, "OFFLINE"), dropGroup(guard.Group))
}

// LeftColumn names the column of [Left].
const LeftColumn = "remaining"

// Left counts what still ties this server to a group that it has left: the group itself, and
// copies of its databases. Those of another group do not count.
func Left(group string) string {
	return batch("SELECT (SELECT COUNT(*) FROM sys.availability_groups WHERE name = " + Literal(group) + ")" +
		" + (SELECT COUNT(*) FROM sys.databases AS d WHERE d.replica_id IS NOT NULL" +
		" AND NOT EXISTS (SELECT 1 FROM sys.availability_replicas AS r JOIN sys.availability_groups AS g ON " +
		"g.group_id = r.group_id" +
		" WHERE r.replica_id = d.replica_id)) AS " + LeftColumn)
}

// DropCopy drops a copy that [Leave] has left behind RESTORING, so that automatic seeding
// finds its name free (FG 4.10).
func DropCopy(database string) string {
	return batch(sqlIf("EXISTS (SELECT 1 FROM sys.databases WHERE name = "+Literal(database)+
		" AND state_desc = N'RESTORING' AND replica_id IS NULL)", "DROP DATABASE "+Ident(database)))
}

func alterGroup(group, verb string) string {
	return "ALTER AVAILABILITY GROUP " + Ident(group) + " " + verb
}

func dropGroup(group string) string { return "DROP AVAILABILITY GROUP " + Ident(group) }

func joinGroup(group string, external bool) string {
	return alterGroup(group, "JOIN WITH (CLUSTER_TYPE = "+clusterType(external)+")")
}

func grantCreateAnyDatabase(group string) string {
	return alterGroup(group, "GRANT CREATE ANY DATABASE")
}

func setWriteLease(group string, lease time.Duration) string {
	return alterGroup(group, fmt.Sprintf("SET (WRITE_LEASE_VALIDITY = %d)", wholeSeconds(lease)))
}

func clusterType(external bool) string {
	if external {
		return "EXTERNAL"
	}

	return "NONE"
}

// wholeSeconds rounds down: a write lease must never be longer than what the fence waits for. At least 1.
func wholeSeconds(d time.Duration) int64 {
	return max(1, int64(d/time.Second))
}

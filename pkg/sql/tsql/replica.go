package tsql

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Replica is one replica's specification (FG 1.2).
type Replica struct {
	// Server is the replica's @@SERVERNAME.
	Server string
	// URL of its mirroring endpoint: TCP://host:port.
	URL  string
	Mode ag.Mode
	// Readable: clients may read while it is a secondary (ALLOW_CONNECTIONS = ALL).
	Readable bool
	// IntentOnly: those clients need a read-only intent (READ_ONLY).
	IntentOnly bool
}

// AddReplica is ADD REPLICA, on the primary; nothing when the configuration lists it (35282).
func AddReplica(guard Guard, external bool, r Replica) string {
	return guard.Wrap(sqlIf("NOT EXISTS ("+configuredReplicaQuery(guard.Group, r.Server)+")",
		alterGroup(guard.Group, "ADD REPLICA ON "+replicaSpec(r, external))))
}

// RemoveReplica is REMOVE REPLICA, on the primary; nothing when it is not listed
// (35283). The removed copies become RESTORING (FG 1.3).
func RemoveReplica(group, server string) string {
	return sqlIf("EXISTS ("+configuredReplicaQuery(group, server)+")",
		alterGroup(group, "REMOVE REPLICA ON "+Literal(server))) + ";"
}

// The MODIFY REPLICA statements set one option each, as the grammar wants (FG 1.3);
// all run on the primary.

// ModifyReplicaURL moves a replica to another endpoint address.
func ModifyReplicaURL(group, server, url string) string {
	return modifyReplica(group, server, "ENDPOINT_URL = "+Literal(url))
}

// ModifyReplicaMode changes the availability mode; not from or to CONFIGURATION_ONLY (47112).
func ModifyReplicaMode(guard Guard, server string, mode ag.Mode) string {
	return guard.Wrap(alterGroup(guard.Group,
		"MODIFY REPLICA ON "+Literal(server)+" WITH (AVAILABILITY_MODE = "+string(mode)+")"))
}

// ModifyReplicaReadable opens or closes a secondary for readers.
func ModifyReplicaReadable(group string, r Replica) string {
	return modifyReplica(group, r.Server, secondaryRole(r))
}

// RetrySeeding starts automatic seeding to a replica again, after a final failure or where
// one never ends (FG 4.10, 19495). AUTOMATIC alone does nothing where it is set already, so
// that MANUAL comes first; it cancels what is being seeded to that replica.
func RetrySeeding(group, server string) []string {
	return []string{
		modifyReplica(group, server, "SEEDING_MODE = MANUAL"),
		modifyReplica(group, server, "SEEDING_MODE = AUTOMATIC"),
	}
}

func modifyReplica(group, server, option string) string {
	return batch(alterGroup(group, "MODIFY REPLICA ON "+Literal(server)+" WITH ("+option+")"))
}

func configuredReplicaQuery(group, server string) string {
	return "SELECT 1 FROM sys.availability_replicas AS r JOIN sys.availability_groups AS g ON g.group_id = r.group_id" +
		" WHERE g.name = " + Literal(group) + " AND r.replica_server_name = " + Literal(server)
}

func replicaSpec(r Replica, external bool) string {
	options := []string{"ENDPOINT_URL = " + Literal(r.URL), "AVAILABILITY_MODE = " + string(r.Mode)}
	if r.Mode != ag.ModeConfigurationOnly { // any other option there is 47112
		failover := "MANUAL"
		if external {
			failover = "EXTERNAL"
		}

		options = append(options, "FAILOVER_MODE = "+failover, "SEEDING_MODE = AUTOMATIC", secondaryRole(r))
	}

	return fmt.Sprintf("%s WITH (%s)", Literal(r.Server), strings.Join(options, ", "))
}

func secondaryRole(r Replica) string {
	allow := "NO"
	switch {
	case r.Readable && r.IntentOnly:
		allow = "READ_ONLY"
	case r.Readable:
		allow = "ALL"
	}

	return "SECONDARY_ROLE (ALLOW_CONNECTIONS = " + allow + ")"
}

// Package advice builds the commands that the operator and the instance manager suggest, and holds the phrases that
// code finds in messages. It uses only the standard library, so pure packages may import it.
// The methods of [Server] and [Object] only return a command line; their comments say what that command does.
// The plugin builds its own commands with cmdline.Program, which knows the flags of the call.
package advice

import (
	"cmp"
	"strconv"
	"strings"
)

const plugin = "kubectl mssql "

// Server builds the plugin's commands for one group or instance. A command that names a server always has -n.
// The zero value writes templates with NAME, which no server can be called.
type Server struct{ namespace, name string }

// For returns the builder for a group or an instance.
func For(namespace, name string) Server { return Server{namespace: namespace, name: name} }

// pluginCommand returns the command line "kubectl mssql VERB NAME ARGS -n NAMESPACE". It does not quote the arguments.
// For the zero Server it writes the placeholder NAME, and leaves -n out.
func (s Server) pluginCommand(verb string, args ...string) string {
	if s != (Server{}) {
		args = append(args, "-n", cmp.Or(s.namespace, "NAMESPACE"))
	}

	return plugin + strings.Join(append([]string{verb, cmp.Or(s.name, "NAME")}, args...), " ")
}

// commandWithName is pluginCommand for a verb whose second argument is the quoted name of a database or a login.
func (s Server) commandWithName(verb, name string, flags ...string) string {
	if looksLikeFlag(name) {
		return s.pluginCommand(verb, flags...) + " -- " + name
	}

	return s.pluginCommand(verb, append([]string{name}, flags...)...)
}

// Explain prints the runbook of a reason.
func Explain(reason string) string { return plugin + "explain " + reason }

// Create creates the server, of the kind "ag" or "instance". More flags can follow.
func (s Server) Create(kind string) string { return s.pluginCommand("create "+kind) + " --accept-eula" }

// CreateBasicGroup creates a group without a database, on an edition that has only basic ones.
func (s Server) CreateBasicGroup(edition string) string {
	return s.Create("ag") + " --edition " + quoteWord(edition)
}

// CreateMoving creates an instance that moves with its volumes when its node is lost.
func (s Server) CreateMoving(edition, image string) string {
	return s.createInstance(edition, image) + " --move-on-node-loss"
}

// CreateStandby returns the command that creates this server as a standby of another instance. The user fills in the
// placeholders for the backup store and its Secret.
func (s Server) CreateStandby(edition, image, sourceName, recoveryKeySecret string) string {
	return s.createInstance(edition, image) + " --restore-follow --restore-server " + sourceName +
		" --restore-from s3://BUCKET/PREFIX --restore-secret SECRET --recovery-key-secret " + recoveryKeySecret
}

func (s Server) createInstance(edition, image string) string {
	return s.Create("instance") + " --edition " + quoteWord(edition) + " --image " + Quote(image)
}

// StandbyName suggests a name for the standby of a server, such as demo-dr for demo. A source with a short name gets a
// short one. The result must not change, or a manifest that is printed again would create a second standby.
func StandbyName(source string) string {
	const maxShortName, maxLongName = 13, 50

	maxName := maxLongName
	if len(source) <= maxShortName {
		maxName = maxShortName
	}

	stem := strings.TrimRight(source[:min(len(source), maxName-len("-dr"))], "-")
	if source == stem+"-dr" { // The standby must not get the name of its source.
		return stem + "-d2"
	}

	return stem + "-dr"
}

// Status shows the server.
func (s Server) Status() string { return s.pluginCommand("status") }

// Check checks the server and its operator.
func (s Server) Check() string { return s.pluginCommand("check") }

// Logs prints its logs.
func (s Server) Logs() string { return s.pluginCommand("logs") }

// LogsOf prints the log of one replica.
func (s Server) LogsOf(replica string) string { return s.pluginCommand("logs", replica) }

// ErrorLog prints SQL Server's error log of a replica, or of all if replica is "".
func (s Server) ErrorLog(replica string) string {
	if replica == "" {
		return s.pluginCommand("logs", "--errorlog")
	}

	return s.pluginCommand("logs", replica, "--errorlog")
}

// Events lists the events of the server and its pods.
func (s Server) Events() string { return s.pluginCommand("events") }

// Watch shows the server until the user stops it.
func (s Server) Watch() string { return s.pluginCommand("status", "-w") }

// Resume ends a pause.
func (s Server) Resume() string { return s.pluginCommand("resume") }

// Wake ends a hibernation.
func (s Server) Wake() string { return s.pluginCommand("wake") }

// CutOverWithout returns the command for a planned cutover to a standby that abandons the given databases. The user
// fills in the kubeconfig context of the source.
func (s Server) CutOverWithout(databases []string) string {
	args := []string{"--source-context", "CONTEXT"}
	for _, database := range databases {
		args = append(args, "--without", quoteWord(database))
	}

	return s.pluginCommand("cutover", args...)
}

// Reopen opens a server that was closed for a cutover.
func (s Server) Reopen() string { return s.pluginCommand("reopen") }

// Restart restarts all replicas.
func (s Server) Restart() string { return s.pluginCommand("restart") }

// RestartReplica restarts one replica.
func (s Server) RestartReplica(replica string) string { return s.pluginCommand("restart", replica) }

// Cancel withdraws the request with this ID.
func (s Server) Cancel(id string) string {
	return For(s.namespace, quoteWord(id)).pluginCommand("cancel")
}

// Reinit rebuilds a replica on a new volume.
func (s Server) Reinit(replica string) string { return s.pluginCommand("reinit", replica) }

// Fence fences a replica.
func (s Server) Fence(replica string) string { return s.pluginCommand("fence on", replica) }

// Unfence unfences a replica.
func (s Server) Unfence(replica string) string { return s.pluginCommand("fence off", replica) }

// Failover switches over to the best secondary.
func (s Server) Failover() string { return s.pluginCommand("failover") }

// FailoverTo switches over to a replica.
func (s Server) FailoverTo(replica string) string {
	return s.pluginCommand("failover", "--to", replica)
}

// FailoverWithout switches over to a replica, and leaves these databases behind.
func (s Server) FailoverWithout(replica string, databases []string) string {
	args := []string{"--to", replica}
	for _, database := range databases {
		args = append(args, "--without", quoteWord(database))
	}

	return s.pluginCommand("failover", args...)
}

// ForceFailover returns the command that promotes a replica and accepts any data loss.
func (s Server) ForceFailover(replica string) string {
	return s.Failover() + " --to " + replica + " --allow-data-loss=unlimited"
}

// Scale sets the number of replicas.
func (s Server) Scale(replicas int) string {
	return s.pluginCommand("scale", "--replicas", strconv.Itoa(replicas))
}

// Resize returns the command that enlarges volumes. sizeFlag selects their kind, such as "storage" or "log-storage".
func (s Server) Resize(sizeFlag, size string) string {
	return s.pluginCommand("resize", "--"+sizeFlag, size)
}

// RotatePassword returns the command that gives a login a new password.
func (s Server) RotatePassword(login string) string {
	return s.commandWithName("rotate password", quoteUnlessPlain(login, "_-.@"))
}

// ImportLogin copies a login from the source of an import.
func (s Server) ImportLogin(login string) string {
	name := quoteWord(login)
	if looksLikeFlag(name) {
		name = "-- " + name
	}

	return s.pluginCommand("login import") + " --from HOST --login sa " + name
}

// AddDatabase adds a database to the group.
func (s Server) AddDatabase(database string) string {
	return s.commandWithName("database add", quoteWord(database))
}

// InitAgain runs the init scripts of a database again.
func (s Server) InitAgain(database string) string {
	return s.commandWithName("database init", quoteWord(database), "--again")
}

// ImportDatabase returns the command that imports a database from a backup file, for which it has the placeholder FILE.
func (s Server) ImportDatabase() string { return s.pluginCommand("database import", "FILE") }

// CutOverDatabase returns the command that ends the log shipping of an imported database, and opens it.
func (s Server) CutOverDatabase(database string) string {
	return s.commandWithName("database cutover", quoteWord(database))
}

// BackUp takes a full backup of all databases.
func (s Server) BackUp() string { return s.pluginCommand("backup create") }

// BackUpDatabase takes a full backup of one database.
func (s Server) BackUpDatabase(database string) string {
	return s.BackUp() + " --database " + quoteWord(database)
}

// ListBackups shows what can be restored.
func (s Server) ListBackups() string { return s.pluginCommand("backup list") }

// TestBackups runs a restore test.
func (s Server) TestBackups() string { return s.pluginCommand("backup test") }

// RecoveryKey prints the recovery key.
func (s Server) RecoveryKey() string { return s.pluginCommand("backup key") }

// RecoveryKeySaved records that the recovery key is stored outside the cluster.
func (s Server) RecoveryKeySaved() string { return s.pluginCommand("backup key", "--saved") }

// RotateCertificates replaces the operator's certificates.
func (s Server) RotateCertificates() string { return s.pluginCommand("rotate certificates") }

// RotateEncryption replaces the certificate for TDE and encrypted backups.
func (s Server) RotateEncryption() string { return s.pluginCommand("rotate encryption") }

// RestoreDatabase restores a database.
func (s Server) RestoreDatabase(database string) string {
	return s.pluginCommand("restore", "--database", quoteWord(database))
}

// RestoreFromArchive restores a database from an earlier archive of the server.
func (s Server) RestoreFromArchive(database, archive string) string {
	return s.RestoreDatabase(database) + " --archive " + quoteWord(archive)
}

// ReplaceDatabase restores a database in the place of the running one.
func (s Server) ReplaceDatabase(database string) string {
	return s.RestoreDatabase(database) + " --replace"
}

// SQL opens a session on a replica.
func (s Server) SQL(replica string) string { return s.pluginCommand("sql", "--replica", replica) }

// Query runs a statement on a replica, or on the primary if replica is "".
func (s Server) Query(replica, statement string) string {
	if replica == "" {
		return s.pluginCommand("sql") + " -Q " + quoteWord(statement)
	}

	return s.pluginCommand("sql") + " --replica " + replica + " -Q " + quoteWord(statement)
}

// QueryIn runs a statement in a database of the primary.
func (s Server) QueryIn(database, statement string) string {
	return s.pluginCommand("sql") + " -d " + quoteWord(database) + " -Q " + quoteWord(statement)
}

// PlainQuery returns the command that runs a T-SQL statement on a replica, or on an instance if replica is "". The
// statement is put in double quotes without escaping, so it must contain nothing that a shell expands.
func (s Server) PlainQuery(replica, statement string) string {
	session := s.pluginCommand("sql")
	if replica != "" {
		session = s.SQL(replica)
	}

	return session + ` -Q "` + statement + `"`
}

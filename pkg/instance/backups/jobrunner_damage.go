//go:build linux

package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// damagedLogSteps is the section of the manual on a damaged transaction log.
const damagedLogSteps = "docs/troubleshooting/README.md#a-transaction-log-is-damaged"

// explainDamage describes a backup that has failed because the log or the pages of its database are damaged.
func (r *jobRunner) explainDamage(job *job, isInLog bool) *explainedError {
	commands := advice.For(r.Config.Namespace, r.Config.Name)

	damage := "damaged pages"
	if isInLog {
		damage = "a damaged transaction log"
	}

	// A data backup reads only the log that a recovery needs, so damage that fails it cannot be discarded.
	steps := r.stepsAfterDamage(commands, job.facts)
	if isInLog && job.Kind == chain.Log {
		steps = r.stepsAfterLogDamage(commands, job.facts)
	}

	return &explainedError{
		reason:  rules.ReasonDamagedPages,
		message: job.facts.Name + " has " + damage + ", so " + job.String() + " fails",
		steps:   steps,
	}
}

// stepsAfterDamage returns the ways to an intact database if no data backup of it can be taken.
func (r *jobRunner) stepsAfterDamage(commands advice.Server, db rules.Facts) []advice.Step {
	check := commands.Query(r.replicaToQuery(db), tsql.CheckDatabaseManually(db.Name))

	steps := []advice.Step{advice.Look("See what is damaged", check)}
	if db.InGroup {
		steps = append(steps,
			advice.Do("Fail over, because a secondary has its own copy", commands.Failover()).
				Interrupting("it loses nothing; afterwards rebuild "+r.Identity.Pod+", whose copy stays damaged"))
	}

	return append(steps, restoreStep(commands, db, "Restore the database from the backups before the damage"))
}

// stepsAfterLogDamage returns the steps, to take in this order, for a database whose log backups fail because of
// damage. Its pages can be intact, and then have every commit.
func (r *jobRunner) stepsAfterLogDamage(commands advice.Server, db rules.Facts) []advice.Step {
	replica := r.replicaToQuery(db)
	backUp := commands.BackUpDatabase(db.Name)
	steps := []advice.Step{
		advice.Do("Save the commits in a full backup", backUp),
		advice.Then("Check the data", commands.Query(replica, tsql.CheckDatabaseManually(db.Name))),
	}

	if db.InGroup { // SQL Server refuses SIMPLE recovery in a group.
		steps = append(steps,
			advice.Then("Fail over, because a secondary has its own log", commands.Failover()).
				Interrupting("it loses nothing; afterwards rebuild "+r.Identity.Pod+", whose log stays damaged"),
			advice.Do("If no secondary has an intact log, discard the damaged one as "+damagedLogSteps+" shows", "").
				Interrupting("every commit stays, but the database leaves the group for a while"))
	} else {
		discard := advice.Then("If both succeed, discard the damaged log",
			commands.Query(replica, tsql.RestartLogChainManually(db.Name)))
		discard.Cost = "every commit stays, but you cannot restore to a time since the last log backup"

		// A screen shows the same command only once, so this one has a reason.
		steps = append(steps, discard, advice.Then("Take another full backup", backUp+" --reason 'new log chain'"))
	}

	return append(steps, restoreStep(commands, db, "If the full backup or the check fails, restore the database"))
}

// replicaToQuery returns the replica that a statement about the database must name, or "" for the primary.
func (r *jobRunner) replicaToQuery(db rules.Facts) string {
	if r.Config.Group != "" && !db.InGroup {
		return r.Identity.Pod
	}

	return ""
}

func restoreStep(commands advice.Server, db rules.Facts, action string) advice.Step {
	return advice.Do(action, commands.ReplaceDatabase(db.Name)).Losing("commits that the backups lack are lost")
}

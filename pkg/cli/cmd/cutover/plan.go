package cutover

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// formatTimeWithAge formats a time of the status with its age.
func (o *options) formatTimeWithAge(text string) string {
	now := o.Factory.Clock().Now()

	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return "an unknown time"
	}

	return fmt.Sprintf("%s (%s ago)", backups.InZone(text, now), humanize.Age(max(now.Sub(at), 0)))
}

// isEarlierSecond compares two times of the status to the second, as a plan shows them. A time that is missing counts
// as earlier than any other.
func isEarlierSecond(first, second string) bool {
	firstTime, _ := time.Parse(time.RFC3339, first)
	secondTime, _ := time.Parse(time.RFC3339, second)

	return firstTime.Unix() < secondTime.Unix()
}

// planForcedCutover returns the plan that the user confirms before the standby opens without its source. It says which
// data is lost, and that the source could still take writes.
func (o *options) planForcedCutover() *change.Plan {
	standby := backups.Of(&o.Call)
	source := cmp.Or(standby.Restore.Standby.Source, "the source")
	plan := &change.Plan{
		Title:            fmt.Sprintf("Open the standby %s/%s without its source", o.Namespace, o.Name),
		Level:            change.Loss,
		ConfirmationText: o.Name,
	}
	plan.Add("loss", "what %s has committed after %s is lost, unless the store still gets a backup of it",
		source, o.formatTimeWithAge(standby.Restore.RestoredTo))

	now := o.Factory.Clock().Now()
	var endingEarlier, endingLater []string
	for _, database := range standby.Restore.Databases {
		withEnd := fmt.Sprintf("%s (%s)", backups.Printable(database.Name), backups.InZone(database.RestoredTo, now))

		switch {
		case slices.Contains(o.abandonedDatabases, database.Name):
		case isEarlierSecond(database.RestoredTo, standby.Restore.RestoredTo):
			endingEarlier = append(endingEarlier, withEnd)
		case isEarlierSecond(standby.Restore.RestoredTo, database.RestoredTo):
			endingLater = append(endingLater, withEnd)
		}
	}

	if len(endingEarlier) > 0 {
		plan.Add("earlier", "the backups of these databases end earlier, and any later commit is lost too: %s",
			serverplan.ListNames(endingEarlier))
	}

	if len(endingLater) > 0 {
		plan.Add("later", "these databases keep their commits up to the given time: %s",
			serverplan.ListNames(endingLater))
	}

	if standby.Restore.Reason != v1alpha1.ReasonStandby {
		plan.Add("state", "%s", backups.Printable(standby.Restore.Message))
	}

	plan.Add("source",
		"nothing here can stop %s: if it runs or comes back, both servers take writes. Keep applications away from it",
		source)
	o.addStandbyEffects(plan, standby)
	plan.Add("undo", "none: an open database takes no more backups of the source")

	return plan
}

// planLosslessCutover returns the plan for a cutover with the last backups of a closed source.
func (c *plannedCutover) planLosslessCutover() *change.Plan {
	standby := backups.Of(&c.Call)
	sourceName := c.source.Namespace + "/" + c.source.Name
	plan := &change.Plan{
		Title: fmt.Sprintf("Cut over from %s in context %s to %s/%s", sourceName, c.sourceContext, c.Namespace, c.Name),
		Level: change.Outage,
	}

	if c.sharesClosure() {
		plan.Add("effect", "%s opens with the last backups that the source took when it was closed", c.Name)
		plan.Add("source", "%s stays closed: %s", sourceName, backups.Printable(server.DescribeHandover(c.closure)))
	} else {
		plan.Add(
			"effect",
			"writes stop until %s is open, usually for under a minute. A database in SIMPLE recovery adds the time "+
				"of a full backup and its restore",
			c.Name,
		)
		plan.Add("source",
			"%s stays closed: its Services route to no pod, and the sessions of clients and jobs are ended, "+
				"also those of sysadmins", sourceName)
	}

	c.addLoss(plan)
	plan.Add("limit",
		"a client that connects straight to a pod of the source, a job or a Service Broker procedure can "+
			"still commit there "+
			"before its session is ended. Such a commit can be lost, so stop them first")

	if closing := c.report.Closing; closing != nil && closing.Late != "" {
		plan.Add("late", "%s, after the last backups; %s may lack what it has committed",
			backups.Printable(closing.Late), c.Name)
	}

	if names := standby.Spec.RestoreFrom.Databases; len(names) > 0 && !c.sharesClosure() {
		plan.Add("missing", "all databases of the source except %s", backups.Printable(serverplan.ListNames(names)))
	}

	c.addStandbyEffects(plan, standby)

	if c.sharesClosure() {
		plan.Add("undo", "none: an open database takes no more backups of the source")
	} else {
		plan.Add("undo", "until the standby opens: %s", c.source.Command("reopen", c.source.Name))
	}

	return plan
}

// addLoss adds to the plan which databases of the source the standby does not get, and what can keep them.
func (c *plannedCutover) addLoss(plan *change.Plan) {
	stranded := c.strandedDatabases()

	switch leftBehind := c.describeLeftBehind(); {
	case len(leftBehind) > 0:
		plan.Level = change.Loss
		plan.ConfirmationText = c.Name
		plan.Add("loss", "all of %s: left behind on the closed source",
			backups.Printable(serverplan.ListNames(leftBehind)))
		plan.Add("kept",
			"what was committed through those Services in the databases of %s, which opens only when it has "+
				"their last backups", c.Name)
	case len(stranded) > 0 || c.sharesClosure():
		plan.Add("loss", "none of what was committed through the source's Services in the databases of %s, "+
			"which opens only when it has their last backups", c.Name)
	default:
		plan.Add("loss",
			"none of what was committed through those Services: %s opens only when it has the last backups", c.Name)
	}

	if names := c.databasesForOtherStandbys(); len(names) > 0 {
		plan.Add("down", "%s: not in %s, and down while the source is closed. %s",
			backups.Printable(serverplan.ListNames(names)), c.Name, wayToMoveOthers)
	}

	for _, database := range stranded {
		plan.Add("stranded", "%s gets no last backup, and stays on the closed source; %s",
			backups.Printable(database.Name), c.wayToKeep(database.Name))
	}
}

// addStandbyEffects adds to a cutover's plan what happens on the standby: the databases that are dropped, the notes of
// the restore, and whether jobs and backups will run. If a database is dropped, the user must confirm by typing the
// standby's name.
func (o *options) addStandbyEffects(plan *change.Plan, standby backups.Server) {
	dropped := slices.DeleteFunc(slices.Clone(o.abandonedDatabases), func(name string) bool {
		return lacksDatabase(standby, name)
	})
	if len(dropped) > 0 {
		plan.Add("given up", "%s: dropped from the standby", backups.Printable(serverplan.ListNames(dropped)))
		plan.Level = change.Loss
		plan.ConfirmationText = o.Name
	}

	for _, note := range standby.Restore.Notes {
		plan.Add("note", "%s", backups.Printable(note))
	}

	if standby.Spec.RestoreFrom.Jobs != v1alpha1.JobsEnabled {
		plan.Add("jobs", "SQL Server Agent jobs stay disabled")
	}

	if !standby.Spec.Backup.Managed() {
		plan.Add("backups", "the operator takes no backups of %s", o.Name)
	}
}

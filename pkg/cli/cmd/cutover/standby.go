package cutover

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
)

// awaitStandbyFollows waits until the standby's answer to the held request shows that it can take the last backups. The
// source is still open, so any obstacle is a refusal.
func (c *plannedCutover) awaitStandbyFollows(ctx context.Context) error {
	return backups.Follow(ctx, &c.Call, c.progress, func(standby backups.Server) (bool, error) {
		waitingFor, err := whyNotOpening(standby, c.result.RequestID)
		if err != nil {
			return false, err
		}

		if err := cmp.Or(c.checkLossUnchanged(standby), c.checkStandbyCanFollow(standby)); err != nil {
			return false, err
		}

		if hasAnswered := standby.Restore.Standby.Request == c.result.RequestID; !hasAnswered {
			c.progress.Step("%s", waitingFor)
			return false, nil
		}

		if !c.isFollowing(standby.Restore) {
			c.progress.Step("waiting for the standby: %s", backups.Printable(standby.Restore.Message))
			return false, nil
		}

		c.progress.Step("the standby is ready")

		return true, nil
	})
}

// checkStandbyCanFollow refuses to close the source for a standby that reports an obstacle.
func (c *plannedCutover) checkStandbyCanFollow(standby backups.Server) error {
	obstacle, found := c.findStandbyObstacle(standby.Restore)
	if !found {
		return nil
	}

	return exit.Errorf(exit.Refused, c.hintForStandbyObstacle(standby.Restore),
		"the source stays open, because %s cannot take its last backups: %s", c.Name, backups.Printable(obstacle))
}

// hintForStandbyObstacle says what helps against the obstacle that findStandbyObstacle returns.
func (c *plannedCutover) hintForStandbyObstacle(restore *v1alpha1.ServerRestoreStatus) string {
	database := c.findDatabaseWithProblem(restore)
	if database == nil || !lacksFirstBackup(*database) {
		return "see " + c.Command("status", c.Name)
	}

	if wayToKeep := c.wayToKeep(database.Name); wayToKeep != "" {
		return wayToKeep + "; to give it up: " + c.commandWithout(database.Name)
	}

	backUp := c.source.Command("backup", "create", c.source.Name, "--database", database.Name)

	return "try again after this backup: " + backUp + "; or give the database up: " + c.commandWithout(database.Name)
}

// findDatabaseWithProblem returns the first database that the standby is to open and reports a problem for, or nil.
func (c *plannedCutover) findDatabaseWithProblem(restore *v1alpha1.ServerRestoreStatus) *v1alpha1.RestoredDatabase {
	for _, database := range restore.Databases {
		// The message of a database that is being restored is only its progress.
		hasProblem := database.Message != "" && database.State != string(backup.DatabaseRestoring)
		if hasProblem && !c.givesUp(database) {
			return &database
		}
	}

	return nil
}

// findStandbyObstacle returns what the standby reports against taking the backups of the databases that it is to open.
func (c *plannedCutover) findStandbyObstacle(restore *v1alpha1.ServerRestoreStatus) (obstacle string, found bool) {
	if database := c.findDatabaseWithProblem(restore); database != nil {
		return database.Name + ": " + database.Message, true
	}

	// A missing consent may be that of an earlier request. checkLossUnchanged compares it with this one.
	asksForConsent := restore.Standby.Request == "" && restore.Standby.Waiting != ""
	isBlocked := restore.Reason == v1alpha1.ReasonServerRestoreBlocked && !asksForConsent
	isBehind := restore.Reason == v1alpha1.ReasonStandbyBehind && !c.givesUpLaggingDatabase(restore)

	return restore.Message, isBlocked || isBehind
}

// isFollowing reports whether the standby has all backups of each database that it is to open.
func (c *plannedCutover) isFollowing(restore *v1alpha1.ServerRestoreStatus) bool {
	for _, database := range restore.Databases {
		if !hasAllBackups(database) && !c.givesUp(database) {
			return false
		}
	}

	switch restore.Reason {
	case v1alpha1.ReasonStandby, v1alpha1.ReasonSourceSilent:
		return true
	case v1alpha1.ReasonStandbyBehind, v1alpha1.ReasonRestoringServer:
		return c.givesUpLaggingDatabase(restore)
	}

	return false
}

// givesUpLaggingDatabase reports whether a database of --without explains why the standby as a whole is not current.
func (c *plannedCutover) givesUpLaggingDatabase(restore *v1alpha1.ServerRestoreStatus) bool {
	return slices.ContainsFunc(restore.Databases, func(database v1alpha1.RestoredDatabase) bool {
		return !hasAllBackups(database) && c.givesUp(database)
	})
}

func (c *plannedCutover) givesUp(database v1alpha1.RestoredDatabase) bool {
	return slices.Contains(c.loss.databases, database.Name)
}

func hasAllBackups(database v1alpha1.RestoredDatabase) bool {
	return database.State == string(backup.DatabaseRestored) && database.Message == ""
}

func hasAllBackupsOf(restore *v1alpha1.ServerRestoreStatus, name string) bool {
	return slices.ContainsFunc(restore.Databases, func(database v1alpha1.RestoredDatabase) bool {
		return database.Name == name && hasAllBackups(database)
	})
}

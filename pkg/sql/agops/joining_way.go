package agops

import (
	"context"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// refuseIfOnOtherReplica returns an error if another replica has, or may have, a database of this name. An empty one
// must not be created then: people would find the new database, and the one with their data could no longer join.
func (j *Joining) refuseIfOnOtherReplica(ctx context.Context) error {
	if j.AskOtherReplicas == nil {
		return nil
	}

	existing, unreachable := objectsync.FindNameConflict(j.AskOtherReplicas(ctx, j.Task.Name))
	switch {
	case existing != nil:
		return ag.NewPersonError(ag.ReasonOnAnotherReplica,
			"%s has a database %s outside the group, and the primary has none, so no empty one is created. "+
				"To keep it, make %s the primary and add it there: %s && %s. "+
				"If you do not need it, run on %s: DROP DATABASE %s; or give it another name: "+
				"ALTER DATABASE %s MODIFY NAME = %s",
			existing.Replica, existing.Name, existing.Replica, j.serverCommands().FailoverTo(existing.Replica),
			j.addCommand(),
			existing.Replica, tsql.Ident(existing.Name), tsql.Ident(existing.Name), tsql.Ident(existing.Name+"_old"))
	case len(unreachable) > 0 && !j.Task.Agreed:
		return ag.NewPersonError(ag.ReasonHistoryUnknown,
			"%s, so it is not known whether that replica has a database %s outside the group. "+
				"The database is created when every replica has responded. To create it now: %s",
			strings.Join(unreachable, "; "), j.Task.Name, j.addCommand())
	}

	return nil
}

// refuseIfOldCopiesRemain keeps a restored database out of the group while other replicas have copies of the one that
// it replaces. Such a copy cannot follow the restored database, and it can hold commits that no backup has, so only a
// person drops it.
func (j *Joining) refuseIfOldCopiesRemain(ctx context.Context, name string, history objectsync.Found) error {
	if !history.Restored || j.AskOtherReplicas == nil {
		return nil
	}

	var replicas, commands []string
	for _, other := range j.AskOtherReplicas(ctx, name) {
		if other.Name != "" && !other.Empty {
			replicas = append(replicas, other.Replica)
			commands = append(commands,
				j.serverCommands().Query(other.Replica, "DROP DATABASE "+tsql.Ident(other.Name)))
		}
	}

	if len(replicas) == 0 {
		return nil
	}

	return ag.NewPersonError(ag.ReasonCopyInTheWay,
		"database %s is restored, and joins the group when its old copy on %s is gone. "+
			"That copy may have later commits than the "+
			"restored database. If you need nothing in it, run: %s",
		name, strings.Join(replicas, " and "), strings.Join(commands, "; "))
}

// resolveNameConflict deals with a database of the task's name that a secondary has outside the group. A copy in state
// RESTORING is joined as it is. Any other database is dropped only if the operator created it and it is empty.
func (j *Joining) resolveNameConflict(ctx context.Context) error {
	db, err := j.readDatabase(ctx)
	if err != nil || db == nil || db.grouped {
		return err
	}

	j.ReportProgress("making way for the copy of database "+db.name, 0)

	if db.state == ag.DatabaseRestoring {
		return j.joinRestoringCopy(ctx, db.name)
	}

	return j.dropIfOwnAndEmpty(ctx, db.name)
}

// joinRestoringCopy joins a copy in state RESTORING to the group.
func (j *Joining) joinRestoringCopy(ctx context.Context, name string) error {
	err := j.execBatch(ctx, databaseTimeout, tsql.JoinCopy(j.Task.Group, name))

	switch {
	case err == nil || hasMessage(err, msgCopyHasJoined):
		return j.awaitJoined(ctx, name)
	case hasMessage(err, msgCopyLacksLog) || hasMessage(err, msgLogTaken):
		return j.dropCopyThatLacksLog(ctx, name)
	default:
		return nameConflictError(name, err)
	}
}

// dropIfOwnAndEmpty drops a database if the operator created it and it is empty. Otherwise it asks for a person.
func (j *Joining) dropIfOwnAndEmpty(ctx context.Context, name string) error {
	if err := j.execBatch(ctx, databaseTimeout, tsql.DropOwnCopy(j.Task.Group, name)); err != nil {
		return nameConflictError(name, err)
	}

	remaining, err := j.readDatabase(ctx)
	if err != nil || remaining == nil {
		return err
	}

	// The batch has kept the database. Whether it can be opened decides which advice a person gets.
	openErr := j.execBatch(ctx, statementTimeout, tsql.Open(remaining.name))

	return nameConflictError(remaining.name, openErr)
}

// nameConflictError tells a person how to remove a database that blocks the copy of the same name. cause is the error
// of the last statement about that database, or nil. A cause that may pass without a person is returned instead.
func nameConflictError(name string, cause error) error {
	if e := mssql.AsError(cause); e != nil && (e.Kind != ag.ErrMsg || e.Has(msgMasterFirst)) {
		return e
	}

	if hasMessage(cause, msgNotInRole) {
		// Outside of a group only REMOVE DATABASE leaves such a copy. It cannot be read, and nothing tells
		// whether the primary's database is still the one that it was copied from.
		return ag.NewPersonError(ag.ReasonCopyInTheWay,
			"the copy that was left when database %s was taken out of a group keeps the new one from coming. "+
				"When the primary has the data that you want, run there: DROP DATABASE %s", name, tsql.Ident(name))
	}

	why := "it is not known to be empty and made by the operator"
	if cause != nil {
		why = cause.Error()
	}

	return ag.NewPersonError(ag.ReasonCopyInTheWay, "a database %s outside the group keeps its copy from coming (%s). "+
		"When nothing in it is needed, run there: DROP DATABASE %s; else give it another name: "+
		"ALTER DATABASE %s MODIFY NAME = %s",
		name, why, tsql.Ident(name), tsql.Ident(name), tsql.Ident(name+"_old"))
}

// dropCopyThatLacksLog drops a seeded copy that cannot join, because a log backup has truncated log that it lacks. It
// always returns an error. After the drop, that is msgLogTaken, which tells the controller to restart the seeding. If
// the batch has kept the copy, the error asks for a person.
func (j *Joining) dropCopyThatLacksLog(ctx context.Context, name string) error {
	if err := j.execBatch(ctx, databaseTimeout, tsql.DropSeededCopy(j.Task.Group, name)); err != nil {
		return err
	}

	db, err := j.readDatabase(ctx)
	if err != nil {
		return err
	}

	if db == nil {
		return &ag.Error{
			Kind:   ag.ErrMsg,
			Number: msgLogTaken,
			Message: "the transaction log of database " + name + " was backed up" + j.describeLastLogBackup(ctx) +
				" while the database was copied to this replica: it is copied again",
		}
	}

	return ag.NewPersonError(ag.ReasonCopyInTheWay,
		"the copy of database %s here "+advice.LacksLog+"%s. If you need nothing in it, "+
			"pause your log backups until the database is on every replica, and run there: DROP DATABASE %s",
		name, j.describeLastLogBackup(ctx), tsql.Ident(name))
}

// describeLastLogBackup returns the part of a sentence that says who took the newest log backup, where and when. It
// returns "" if no replica remembers one.
func (j *Joining) describeLastLogBackup(ctx context.Context) string {
	if j.AskOtherReplicas == nil {
		return ""
	}

	replica, backup := objectsync.LastLogBackup(j.AskOtherReplicas(ctx, j.Task.Name))
	if replica == "" {
		return ""
	}

	return " by " + backup.By + " on " + replica + " at " + backup.At.Format("2006-01-02 15:04")
}

// awaitJoined waits until a copy is in the group, after the server has reported that it joined. The server also
// reports that while it still holds the membership of an earlier copy that was dropped.
func (j *Joining) awaitJoined(ctx context.Context, name string) error {
	began := j.Clock.Now()

	for {
		db, err := j.readDatabase(ctx)
		if err != nil || db == nil || db.grouped {
			return err
		}

		if j.Clock.Since(began) >= copyJoinTimeout {
			return ag.NewPersonError(ag.ReasonCopyInTheWay,
				"the server says that its copy of database %s has joined, and it has not: "+
					"it holds on to one that was dropped, until it is restarted: %s",
				name, j.serverCommands().RestartReplica(j.Replica))
		}

		if !sleepWithinDeadline(ctx, j.Clock, copyPollInterval) {
			return ctx.Err()
		}
	}
}

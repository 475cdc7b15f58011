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

// refuseIfOnOtherReplica keeps an empty database from taking the place of one that another replica has: people would
// find the new one, and the one with their data could not join any more.
func (j *Joining) refuseIfOnOtherReplica(ctx context.Context) error {
	if j.Others == nil {
		return nil
	}

	taken, silent := objectsync.Taken(j.Others(ctx, j.Task.Name))
	switch {
	case taken != nil:
		return ag.NeedPerson(ag.ReasonOnAnotherReplica,
			"%s has a database %s outside the group, and the primary has none, so no empty one is created. "+
				"To keep it, make %s the primary and add it there: %s && %s. "+
				"If you do not need it, run on %s: DROP DATABASE %s; or give it another name: "+
				"ALTER DATABASE %s MODIFY NAME = %s",
			taken.Replica, taken.Name, taken.Replica, j.serverCommands().FailoverTo(taken.Replica), j.addCommand(),
			taken.Replica, tsql.Ident(taken.Name), tsql.Ident(taken.Name), tsql.Ident(taken.Name+"_old"))
	case len(silent) > 0 && !j.Task.Agreed:
		return ag.NeedPerson(ag.ReasonHistoryUnknown,
			"%s, so it is not known whether that replica has a database %s outside the group. "+
				"The database is created when every replica has responded. To create it now: %s",
			strings.Join(silent, "; "), j.Task.Name, j.addCommand())
	}

	return nil
}

// refuseIfOldCopiesRemain keeps a restored database out of the group while other replicas have copies of the one that
// it replaces. Such a copy cannot follow the restored database, and it can hold commits that no backup
// has, so only a person drops it.
func (j *Joining) refuseIfOldCopiesRemain(ctx context.Context, name string, f objectsync.Found) error {
	if !f.Restored || j.Others == nil {
		return nil
	}

	var replicas, commands []string
	for _, x := range j.Others(ctx, name) {
		if x.Name != "" && !x.Empty {
			replicas, commands = append(replicas, x.Replica), append(commands,
				j.serverCommands().Query(x.Replica, "DROP DATABASE "+tsql.Ident(x.Name)))
		}
	}

	if len(replicas) == 0 {
		return nil
	}

	return ag.NeedPerson(ag.ReasonCopyInTheWay,
		"database %s is restored, and joins the group when its old copy on %s is gone. "+
			"That copy may have later commits than the "+
			"restored database. If you need nothing in it, run: %s",
		name, strings.Join(replicas, " and "), strings.Join(commands, "; "))
}

// resolveNameConflict looks after what a secondary has of that name outside the group. A copy that is
// RESTORING joins as it is; a database is dropped only where it is ours and holds nothing.
func (j *Joining) resolveNameConflict(ctx context.Context) error {
	db, err := j.readDatabase(ctx)
	if err != nil || db == nil || db.grouped {
		return err
	}

	j.Say("making way for the copy of database "+db.name, 0)

	if db.state == ag.DatabaseRestoring {
		if err = j.execBatch(ctx, databaseTimeout, tsql.JoinCopy(j.Task.Group, db.name)); err == nil ||
			hasMessage(err, msgCopyHasJoined) {
			return j.awaitJoined(ctx, db.name)
		}

		if hasMessage(err, msgCopyLacksLog) || hasMessage(err, msgLogTaken) {
			return j.dropCopyThatLacksLog(ctx, db.name)
		}
	} else {
		if err = j.execBatch(ctx, databaseTimeout, tsql.DropOwnCopy(j.Task.Group, db.name)); err == nil {
			if db, err = j.readDatabase(ctx); err != nil || db == nil {
				return err
			}

			err = j.execBatch(ctx, statementTimeout, tsql.Open(db.name))
		}
	}

	if e := mssql.AsError(err); e != nil && (e.Kind != ag.ErrMsg || e.Has(msgMasterFirst)) {
		return e
	}

	if hasMessage(err, msgNotInRole) {
		// Outside of a group only REMOVE DATABASE leaves such a copy. It cannot be read, and nothing tells
		// whether the primary's database is still the one that it was copied from.
		return ag.NeedPerson(ag.ReasonCopyInTheWay,
			"the copy that was left when database %s was taken out of a group keeps the new one from coming. "+
				"When the primary has the data that you want, run there: DROP DATABASE %s",
			db.name, tsql.Ident(db.name))
	}

	why := "it is not known to be empty and made by the operator"
	if err != nil {
		why = err.Error()
	}

	return ag.NeedPerson(ag.ReasonCopyInTheWay, "a database %s outside the group keeps its copy from coming (%s). "+
		"When nothing in it is needed, run there: DROP DATABASE %s; else give it another name: "+
		"ALTER DATABASE %s MODIFY NAME = %s",
		db.name, why, tsql.Ident(db.name), tsql.Ident(db.name), tsql.Ident(db.name+"_old"))
}

// dropCopyThatLacksLog makes way for another copy, when a log backup has taken log that this one lacks. The answer is
// that message, which tells the controller to begin seeding again.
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

	return ag.NeedPerson(ag.ReasonCopyInTheWay,
		"the copy of database %s here "+advice.LacksLog+"%s. If you need nothing in it, "+
			"pause your log backups until the database is on every replica, and run there: DROP DATABASE %s",
		name, j.describeLastLogBackup(ctx), tsql.Ident(name))
}

// describeLastLogBackup tells who took the newest log backup, where and when, if a replica remembers one.
func (j *Joining) describeLastLogBackup(ctx context.Context) string {
	if j.Others == nil {
		return ""
	}

	replica, b := objectsync.LastLogBackup(j.Others(ctx, j.Task.Name))
	if replica == "" {
		return ""
	}

	return " by " + b.By + " on " + replica + " at " + b.At.Format("2006-01-02 15:04")
}

// awaitJoined looks whether a copy belongs to the group, whose server says that it has joined. It
// says so, too, while it holds the membership of an earlier copy that was dropped.
func (j *Joining) awaitJoined(ctx context.Context, name string) error {
	for began := j.Clock.Now(); ; {
		if db, err := j.readDatabase(ctx); err != nil || db == nil || db.grouped {
			return err
		}

		if j.Clock.Since(began) >= copyJoinTimeout {
			return ag.NeedPerson(ag.ReasonCopyInTheWay,
				"the server says that its copy of database %s has joined, and it has not: "+
					"it holds on to one that was dropped, until it is restarted: %s",
				name, j.serverCommands().RestartReplica(j.Replica))
		}

		if !sleepWithinDeadline(ctx, j.Clock, copyPollInterval) {
			return ctx.Err()
		}
	}
}

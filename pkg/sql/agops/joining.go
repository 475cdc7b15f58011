package agops

import (
	"context"
	"errors"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// JoinsAtOnce is the size in bytes up to which a database joins without a person's consent. A replica
	// cannot be promoted until it has a copy of every database (Msg 41142), so a larger database would keep
	// the whole group from failing over for too long.
	JoinsAtOnce = 1 << 30
	// firstCopyTimeout is how long a group may be without failover for databases that join.
	firstCopyTimeout = 30 * time.Second
	// windowEntryPeriod is how long after the first joining database another one may still be added.
	windowEntryPeriod = 10 * time.Second
	// copyJoinTimeout is how long a copy may take to belong to the group after the answer to its JOIN.
	copyJoinTimeout = 10 * time.Second
	// copyPollInterval is the pause between two checks for the first copy.
	copyPollInterval = time.Second
	// seedingRate, in bytes a second, is what Microsoft's pages give for a link of 1 Gbit/s.
	seedingRate = 125e6
	pageSize    = 8192
)

// Messages of SQL Server about databases that join.
const (
	msgNoFullBackup   = 3035
	msgBackupWrite    = 3202
	msgLogNotBackedUp = 1475
	msgCopyHasJoined  = 41145
	msgCopyLacksLog   = 1412
	msgLogTaken       = 1478
	msgNotInRole      = 983
	msgRestoring      = 927
)

// Joining is the task that creates one database, adds it to a group, or deletes it. Each step checks the state first,
// so the task can be repeated after a crash. Begin with [Joining.Run].
type Joining struct {
	// Namespace, Resource and Replica name the server in the commands that messages suggest.
	Namespace, Resource, Replica string
	// Dial opens a session with the server. Each statement has its own, because aborting a statement
	// closes its session.
	Dial  func(context.Context) (mssql.Conn, error)
	Clock clock.Clock
	Task  ag.DatabaseTask
	// Sysadmin is true if the sessions may do everything, so that new databases can be given to sa.
	Sysadmin bool
	// Restorable is true if the operator takes the backups, so it can restore a database that is missing.
	Restorable bool
	// LogBackups is true if the operator takes the log backups of this database, so a new one needs FULL recovery
	// also outside a group.
	LogBackups bool
	// Recovered is true if the database came back with the whole server. If it still exists, it joins as
	// if a person had asked.
	Recovered bool
	// Say reports the current step, and how many percent of it are done.
	Say func(step string, percent int)
	// Record remembers the group's earlier databases. If it is nil, there were none.
	Record DatabaseRecord
	// Others asks the other replicas what they have under a name. It is nil if there are no others.
	Others func(ctx context.Context, name string) []objectsync.Elsewhere
	// Certified waits until the other replicas have the certificate of a database, if it has one. It can be nil.
	Certified func(ctx context.Context, name string) error
	// Alone lets commits proceed without the secondaries until done is called. Otherwise a database with too few
	// copies is unavailable (Msg 988). It is nil if commits require no secondary.
	Alone func(context.Context) (done func(), err error)
	// Free returns the free bytes on the volume of the backups. It is nil if they are unknown.
	Free func() (int64, error)
	// SizeFlag is the flag of the verb resize for that volume; empty means that of the data volume.
	SizeFlag string
	// Owner, if set, limits Run to creating the database, as the login that Owner returns. The database
	// is prepared and does not join.
	Owner func(context.Context) (login string, err error)
	// Copies is nil if a large database can only be seeded.
	Copies StoreCopies
	// Contained is empty unless the group is contained. Admit then copies the logins of a database's users into the
	// group, and says which it could not copy. DialInside opens a session inside the group.
	Contained  ag.Contained
	Admit      func(ctx context.Context, database string) (refused []string, err error)
	DialInside func(context.Context) (mssql.Conn, error)
	// Window is shared by all databases that join this group. It is nil if only one joins at a time.
	Window *Window
	// Differences is set by Run. It lists how the database differs from its declaration.
	Differences []string
	// Missing is set by Run. It is the reason why a database that existed before is not recreated, or "".
	Missing string
}

// DatabaseRecord remembers databases, so that an empty one never takes the place of one that a person has dropped.
type DatabaseRecord interface {
	// Lookup says what is known of a name, or of the database that the server has under it.
	Lookup(name, family string) objectsync.Found
	// Enter, Leave and Delete return only when the change is on the disk. Leave records that the operator itself
	// takes a database out of the group, to add it again later.
	Enter(ag.RecordedDatabase) error
	Leave(name, family string) error
	Delete(name, family string) error
}

// database is what the server reports about one database.
type database struct {
	name, saLogin, backupFolder          string
	family                               string
	state                                ag.DatabaseState
	fullRecovery, autoClose, hasLogChain bool
	grouped, ownedBySA                   bool
	bytes, ageMinutes                    int64
	// collation is empty where the server cannot open the database.
	collation string
}

// Run lets the database join, or makes way for its copy on a secondary. It returns the backup
// that it had to leave on the data volume, also beside an error.
func (j *Joining) Run(ctx context.Context) (backup string, err error) {
	if j.Task.Copy {
		return "", j.resolveNameConflict(ctx)
	}

	if err := j.refuseSystemDatabase(ctx); err != nil {
		return "", err
	}

	if j.Task.Delete {
		return j.deleteDatabase(ctx)
	}

	if backup, err = j.addDatabase(ctx, true); err == nil && j.Owner == nil {
		j.Differences = append(j.Differences, j.describeOrphanedUsers(ctx)...)
		j.Differences = append(j.Differences, j.describeImportedSettings(ctx)...)
	}

	return backup, err
}

func (j *Joining) serverCommands() advice.Server { return advice.For(j.Namespace, j.Resource) }

// addCommand is what a person types to have the database added.
func (j *Joining) addCommand() string {
	return j.serverCommands().AddDatabase(j.Task.Name)
}

// restoreAdvice is the sentence that says how a missing database is restored, or empty if the operator has no backups.
func (j *Joining) restoreAdvice() string {
	if !j.Restorable {
		return ""
	}

	return "To bring it back from the backups: " + j.serverCommands().RestoreDatabase(j.Task.Name) + ". "
}

// addDatabase brings a declared database to where it belongs. careful: what is large waits for a person, and what gets
// no copy in time is taken out again.
func (j *Joining) addDatabase(ctx context.Context, careful bool) (backup string, err error) {
	db, err := j.readDatabase(ctx)
	if err != nil || (db != nil && j.Owner != nil) {
		return "", err
	}

	if want := j.Task.Collation; db != nil &&
		want != "" &&
		db.collation != "" &&
		!strings.EqualFold(db.collation, want) {
		j.Differences = []string{"the collation is " + db.collation + ", not " + want}
	}

	outside := j.Task.Outside || j.Task.Group == ""

	found := j.lookUpHistory(db)
	j.Task.Agreed = j.Task.Agreed || (j.Recovered && found.Exists && !found.Joined)
	switch objectsync.Declared(objectsync.Wish{Outside: outside, Agreed: j.Task.Agreed}, found) {
	case objectsync.StepNothing:
		return "", j.recordDatabase(db, found)
	case objectsync.StepRemoved:
		return "", j.removedError(db.name)
	case objectsync.StepSettle:
		return "", ag.NeedPerson(ag.ReasonJoinNeedsConsent,
			"database %s was restored or created in the place of one that was in the group: "+
				"it joins when it is ten minutes old, "+
				"and cannot be restored over after that. To add it now: %s", db.name, j.addCommand())
	case objectsync.StepLost:
		// The reason is one for which the plugin of 0.2.0 asks for consent, too.
		j.Missing = ag.ReasonHistoryUnknown

		return "", ag.NeedPerson(j.Missing,
			"database %s existed before, but this server has neither the database nor a record of it: "+
				"the server is probably new, "+
				"for example recreated on empty volumes. Restore it from a backup, or create an empty one: %s",
			j.Task.Name, j.addCommand())
	case objectsync.StepDropped:
		j.Missing = ag.ReasonDropped

		return "", ag.NeedPerson(ag.ReasonDropped,
			"database %s existed and is not on this server: it was dropped, or was outside the group when the "+
				"primary moved. "+
				"%sNo empty one takes its place until a person asks for it: %s",
			j.Task.Name, j.restoreAdvice(), j.addCommand())
	case objectsync.StepWait:
		return "", ag.NeedPerson(ag.ReasonHistoryUnknown,
			"whether a person has dropped database %s is not known until every replica has answered. "+
				"To create it now: %s", j.Task.Name, j.addCommand())
	case objectsync.StepCreate:
		if err = j.refuseIfOnOtherReplica(ctx); err != nil {
			return "", err
		}

		joins := j.Task.Group != "" && (!outside || j.Task.Agreed)
		if db, err = j.createDatabase(ctx, joins); err != nil {
			return "", err
		}

		if err = j.recordDatabase(db, objectsync.Found{}); err != nil || !joins || j.Owner != nil {
			return "", err
		}
	case objectsync.StepJoin:
		if err = j.refuseUnopenable(ctx, db.name); err != nil {
			return "", err
		}

		if err = j.recordDatabase(db, found); err != nil || j.Task.Group == "" {
			return "", err
		}

		if err = j.refuseIfOldCopiesRemain(ctx, db.name, found); err != nil {
			return "", err
		}

		if j.Certified != nil {
			if err = j.Certified(ctx, db.name); err != nil {
				return "", err
			}
		}

		if careful && db.bytes > JoinsAtOnce {
			if err = j.checkLargeDatabase(ctx, db); err != nil {
				return "", err
			}
		}

		if err = j.copyLoginsIntoGroup(ctx, db.name); err != nil {
			return "", err
		}

		if err = j.checkBackoff(db); err != nil {
			return "", err
		}

		defer func() { j.recordAttempt(db, err) }()

		if backup, err = j.startLogChain(ctx, db); err != nil {
			return backup, err
		}

		if j.Alone != nil {
			done, err := j.Alone(ctx)
			if err != nil {
				return backup, err
			}
			defer done()
		}
	}

	logged, err := j.addToGroup(ctx, db, careful)
	if backup != "" && logged != "" {
		backup += ", "
	}

	return backup + logged, err
}

// refuseUnopenable refuses a database that cannot be opened. In a group it would make the whole primary unusable.
func (j *Joining) refuseUnopenable(ctx context.Context, name string) error {
	if err := j.execBatch(ctx, statementTimeout, tsql.Open(name)); !hasMessage(err, msgNotInRole) &&
		!hasMessage(err, msgRestoring) {
		return nil // what else is wrong, the next statements tell
	}

	if j.Others != nil {
		for _, x := range j.Others(ctx, name) {
			if x.Opens {
				return ag.NeedPerson(ag.ReasonCopyInTheWay,
					"database %s on the primary cannot be opened: it is being restored, "+
						"or was left when it was taken out of a group. "+
						"%s has a database %s that opens, and may have newer data. "+
						"To use that one, make its replica the primary: %s && %s",
					name, x.Replica, x.Name, j.serverCommands().FailoverTo(x.Replica), j.addCommand())
			}
		}
	}

	return ag.NeedPerson(ag.ReasonCopyInTheWay,
		"database %s on the primary cannot be opened: it is being restored, or was left when it was taken "+
			"out of a group. "+
			"When no restore is running, either use what it has: RESTORE DATABASE %s WITH RECOVERY; or remove it: "+
			"DROP DATABASE %s",
		name, tsql.Ident(name), tsql.Ident(name))
}

func (j *Joining) removedError(name string) error {
	return ag.NeedPerson(ag.ReasonRemoved,
		"a person took database %s out of the group, and it stays out until it is added: %s", name, j.addCommand())
}

// lookUpHistory is what the server and the record say of the database.
func (j *Joining) lookUpHistory(db *database) objectsync.Found {
	f := objectsync.Found{Complete: true}
	if j.Record != nil {
		name := j.Task.Name
		family := ""
		if db != nil {
			name = db.name
			family = db.family
		}

		f = j.Record.Lookup(name, family)
	}

	if db != nil {
		f.AgeMinutes = db.ageMinutes
	}

	f.Exists = db != nil
	f.Grouped = db != nil && db.grouped
	f.Seen = j.Task.Seen

	return f
}

// recordDatabase records that the database exists. If the primary moves before the database is in the group,
// the next primary then does not create an empty one.
func (j *Joining) recordDatabase(db *database, f objectsync.Found) error {
	if j.Record == nil || (f.Known && (f.Joined || !db.grouped)) || db.family == "" {
		return nil
	}

	return j.Record.Enter(ag.RecordedDatabase{Name: db.name, Family: db.family, Joined: db.grouped})
}

// addToGroup adds a database that is ready for it. It returns the backup that it had to leave.
func (j *Joining) addToGroup(ctx context.Context, db *database, careful bool) (backup string, err error) {
	began, leave, err := j.enterWindow(ctx)
	if err != nil {
		return "", err
	}

	defer func() { leave() }()
	j.Say("adding database "+db.name+" to group "+j.Task.Group, 0)

	add := func() error { return j.execBatch(ctx, firstCopyTimeout, tsql.AddDatabase(j.Task.Group, db.name)) }
	err = add()
	if hasMessage(err, msgLogNotBackedUp) {
		leave()
		leave = func() {}

		file := j.newBackupPath(db, "trn")
		if err = j.runBackup(ctx, "backing up the log of "+db.name+" to "+file,
			tsql.BackupLog(db.name, file)); err != nil {
			return "", err
		}

		backup = file
		if began, leave, err = j.enterWindow(ctx); err != nil {
			return backup, err
		}

		err = add()
	}

	if err != nil {
		// Where commits wait for a secondary ADD may do so too, or answer 988, and have worked.
		if now, lookErr := j.readDatabase(ctx); lookErr != nil || now == nil || !now.grouped {
			return backup, err
		}
	}

	db.grouped = true
	err = j.recordDatabase(db, objectsync.Found{}) // at once: a person may take it out again while it is copied
	if careful {
		err = errors.Join(j.awaitFirstCopy(ctx, db, began), err)
	}

	return backup, err
}

// createDatabase creates the database, and prepares it if it joins a group. Only here is a backup to NUL safe:
// CREATE DATABASE succeeded (no Msg 1801), so the database has no backup history to break.
func (j *Joining) createDatabase(ctx context.Context, joins bool) (*database, error) {
	name := j.Task.Name
	j.Say("creating database "+name, 0)

	spec := tsql.NewDatabase{Collation: j.Task.Collation}
	if tsql.NeedsFiles(name) {
		r, err := j.queryRow(ctx, tsql.DefaultFolders())
		if err != nil {
			return nil, err
		}

		if r != nil {
			spec.DataFolder, spec.LogFolder = r.Text(tsql.DataFolder), r.Text(tsql.LogFolder)
		}
	}

	if j.Owner != nil {
		var err error
		if spec.Owner, err = j.Owner(ctx); err != nil {
			return nil, err
		}
	}

	if err := j.execBatch(ctx, databaseTimeout, tsql.CreateDatabase(j.Task.Group, name, spec)); err != nil {
		return nil, err
	}

	db, err := j.readDatabase(ctx)
	if err != nil {
		return nil, err
	}

	if db == nil {
		return nil, &ag.Error{Kind: ag.ErrUnknown, Message: "database " + name + " was created and is gone again"}
	}

	if j.Sysadmin && !db.ownedBySA && j.Owner == nil {
		err = j.execBatch(ctx, statementTimeout, tsql.OwnDatabase(name, db.saLogin))
	}

	if err == nil {
		err = j.applySettings(ctx, db, joins || j.LogBackups)
	}

	if err == nil && joins {
		err = j.execBatch(ctx, databaseTimeout, tsql.BackupToNull(name))
	}

	return db, err
}

// applySettings turns AUTO_CLOSE off and, with full, sets FULL recovery. A group takes no database without both, and
// Express creates each with neither (FG 8).
func (j *Joining) applySettings(ctx context.Context, db *database, full bool) error {
	if full && !db.fullRecovery {
		if err := j.execBatch(ctx, statementTimeout, tsql.SetRecoveryFull(db.name)); err != nil {
			return err
		}
	}

	if db.autoClose {
		return j.execBatch(ctx, statementTimeout, tsql.SetAutoCloseOff(db.name))
	}

	return nil
}

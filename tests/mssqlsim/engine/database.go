package engine

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode/utf16"
)

// database is one database of the running instance.
type database struct {
	state *DatabaseState
	// content is what committed (acknowledged) transactions made of it; nil while there is no
	// usable copy.
	content *content
	// log and image are what the disk holds: content at recovery is image plus all of log.
	image       *Image
	log         logTail
	endLSN      LSN // last record in the log
	endTime     time.Time
	nextLSN     LSN // number of the next record
	appliedLSN  LSN // last record in content
	appliedTime time.Time
	// recovering is set while the database is not yet usable after a role change or restart.
	recovering bool
	// suspect and recoveryPending stand for the states SUSPECT and RECOVERY_PENDING.
	suspect, recoveryPending bool
	// wasTakenOffline is true if the replica left its role by OFFLINE, and not by a restart (FG 11 no. 20).
	wasTakenOffline bool
	// suspendedAtStart is true if the copy was suspended when the server started, and has been ever since.
	suspendedAtStart bool
	// pendingCommits wait for secondaries or for a slow disk, in the order of their LSNs.
	pendingCommits []*pendingCommit
	// member is the group database this copy belongs to, nil outside.
	member                  *member
	locks                   lockTable
	transfers               []*Transfer
	load                    databaseLoad
	logSize, unsavedLogSize logSizeCache
	forkRecords             logTail // the records of log that begin a branch

	// steadyLoad is the load that commits each record, and openLoad the one in a single open transaction.
	steadyLoad, openLoad runningLoad
	openLoadBytes        int64 // size of the transaction that is open at the end of the log
	lastLoadLSN          LSN   // last record of Load
	backlog              redoBacklog
	recovery, rollback   task
}

// pendingCommit is a record in the log that the group has not yet acknowledged.
type pendingCommit struct {
	record *LogRecord
	wait   *wait
	txn    *transaction
	since  time.Time
	// writtenAt is when a slow disk has written the record.
	writtenAt time.Time
	required  int // commit quorum at the time of the commit (Readings.RaiseSparesWaiting)
}

func (in *Instance) databaseByID(id DatabaseID) *database {
	i, ok := slices.BinarySearchFunc(
		in.databases,
		id,
		func(d *database, id DatabaseID) int { return int(d.state.ID - id) },
	)
	if !ok {
		return nil
	}

	return in.databases[i]
}

func (in *Instance) databaseByName(name string) *database {
	// An exact comparison comes first, because it is much faster among many databases.
	for _, db := range in.databases {
		if db.state.Name == name {
			return db
		}
	}

	for _, db := range in.databases {
		if equalName(db.state.Name, name) {
			return db
		}
	}

	return nil
}

// LookupDatabase finds a database by name, whatever its state.
func (in *Instance) LookupDatabase(name string) (DatabaseID, bool) {
	if d := in.databaseByName(name); d != nil {
		return d.state.ID, true
	}

	return 0, false
}

// setState replaces the metadata of a database, durably.
func (in *Instance) setState(db *database, change func(*DatabaseState)) {
	state := *db.state
	change(&state)
	db.state = &state
	in.persistRecords(PutDatabase{State: db.state})
}

func (d *database) isSystem() bool { return d.state.ID <= MSDBID }

// These are the values of sys.databases.state.
const (
	dbOnline          = 0
	dbRestoring       = 1
	dbRecovering      = 2
	dbRecoveryPending = 3
	dbSuspect         = 4
	dbEmergency       = 5
	dbOffline         = 6
)

var databaseStateNames = [...]string{
	"ONLINE", "RESTORING", "RECOVERING", "RECOVERY_PENDING", "SUSPECT", "EMERGENCY", "OFFLINE",
}

// shownState returns the state that sys.databases shows.
func (in *Instance) shownState(db *database) uint8 {
	switch {
	case db.suspect:
		return dbSuspect
	case db.recoveryPending, in.lacksTDECertificate(db) && (db.member == nil || db.member.group.role == RolePrimary):
		return dbRecoveryPending
	case db.state.Offline:
		return dbOffline
	case db.state.Emergency:
		return dbEmergency
	}

	if m := db.member; m != nil {
		return m.databaseState()
	}

	switch {
	case in.isRemovedButShownOnline(db), db.state.Standby:
		return dbOnline
	case db.state.Restoring:
		return dbRestoring
	case db.recovering:
		return dbRecovering
	}

	return dbOnline
}

// isRemovedButShownOnline reports whether REMOVE DATABASE has left this copy behind. It then shows as ONLINE, although
// it cannot be used.
func (in *Instance) isRemovedButShownOnline(db *database) bool {
	return db.state.Restoring && db.state.Removed && !in.cfg.Readings.RemovedRestoring
}

// appendRecord puts a record at the end of the log, durably. It is not yet applied. A record without changes only
// advances the log.
func (in *Instance) appendRecord(db *database, changes []Change) *LogRecord {
	record := &LogRecord{LSN: db.nextLSN, Time: in.wallNow(), Bytes: changeBytes(changes), Changes: changes}
	in.hardenRecords(db, record)

	return record
}

// hardenRecords appends records to the log and persists them. It does not apply them.
func (in *Instance) hardenRecords(db *database, records ...*LogRecord) {
	db.log = append(db.log, records...)
	last := records[len(records)-1]
	db.endLSN = last.LSN
	db.endTime = last.Time
	db.nextLSN = nextLSN(last.LSN, last.Bytes)
	db.trackLoadAndForks(records)
	in.countWrite(db, records)
	in.persistRecords(AppendLog{DB: db.state.ID, Records: records})
}

// redoUpTo applies the log to the content, up to and including a position.
func (d *database) redoUpTo(lsn LSN) {
	if lsn <= d.appliedLSN {
		return
	}

	for _, record := range d.log[d.log.indexAfter(d.appliedLSN):d.log.indexAfter(lsn)] {
		d.content.applyRecord(record)
		d.appliedLSN = record.LSN
		d.appliedTime = record.Time
	}
}

// undoLogAfter drops the log after a position, and rebuilds the content. It returns false if the image is already past
// that position.
func (in *Instance) undoLogAfter(db *database, lsn LSN) bool {
	if lsn < db.image.LSN {
		return false
	}

	cut := db.log.indexAfter(lsn)
	if cut < len(db.log) {
		db.log = db.log[:cut:cut]
		in.persistRecords(CutLog{DB: db.state.ID, After: lsn})
	}

	db.recomputeLogPositions()

	if db.appliedLSN > db.endLSN {
		db.rebuildContent()
	}

	return true
}

// recomputeLogPositions derives the end of the log, the next LSN, the forks and the open load from the image and the
// log.
func (d *database) recomputeLogPositions() {
	d.endLSN = d.image.LSN
	d.nextLSN = d.image.LSN
	d.nextLSN = nextLSN(d.endLSN, 1)
	d.openLoadBytes = 0
	d.lastLoadLSN = 0
	d.forkRecords = nil
	d.trackLoadAndForks(d.log)

	if n := len(d.log); n > 0 {
		record := d.log[n-1]
		d.endLSN = record.LSN
		d.endTime = record.Time
		d.nextLSN = nextLSN(record.LSN, record.Bytes)
	}
}

// rebuildContent makes the content from image and log.
func (d *database) rebuildContent() {
	d.content = contentFromImage(d.image)
	d.appliedLSN = d.image.LSN
	d.redoUpTo(d.endLSN)
}

// allForks lists the branches of the whole log, applied or not.
func (d *database) allForks() []Fork {
	forks := d.content.forks
	for _, record := range d.forkRecords[d.forkRecords.indexAfter(d.appliedLSN):] {
		for i := range record.Changes {
			if record.Changes[i].Op == OpFork {
				forks = append(forks[:len(forks):len(forks)], *record.Changes[i].Fork)
			}
		}
	}

	return forks
}

// recoveryFork returns the IDs of the newest recovery fork and of the first one.
func (d *database) recoveryFork() (current, first GUID) {
	if d.content == nil {
		return
	}

	forks := d.allForks()
	for _, f := range forks {
		if f.isRecoveryFork() {
			current = f.ID
		}
	}

	if len(forks) > 0 {
		first = forks[0].ID
	}

	return current, first
}

// checkpointRecords bounds the log that a database outside a group keeps.
const checkpointRecords = 4096

// maxLogRecords bounds the log that waits for a log backup. A real server would fill its disk, but the simulator would
// fill the memory of the tests.
const maxLogRecords = 1 << 18

// These tell checkpointDatabase whether to force the checkpoint.
const (
	evenIfLogIsShort = true
	onlyIfLogIsLong  = false
)

// checkpointDatabase moves the whole log of a database outside of a group into its image, unless the log is still
// needed. Without force, it waits until the log is long.
func (in *Instance) checkpointDatabase(db *database, force bool) {
	ownsItsLog := db.content != nil && db.member == nil && !db.state.Restoring
	isSettled := db.appliedLSN == db.endLSN && db.openLoadBytes <= 0

	if !ownsItsLog || !isSettled || len(db.log) == 0 {
		return
	}

	if db.state.Recovery != RecoverySimple && db.state.FullBackup != 0 && len(db.log) < maxLogRecords {
		return // a log backup will want it
	}

	if (!force && len(db.log) < checkpointRecords) || db.hasTransfer(anyTransfer) {
		return
	}

	in.counters.checkpointPages += recordBytes(db.log)/pageBytes + 1
	in.keepLogFileSize(db)
	db.image = db.content.toImage(db.appliedLSN)
	db.log = nil
	in.persistRecords(PutImage{DB: db.state.ID, Image: db.image})
}

// newContent returns the content of model: schema dbo and the fixed principals.
func newContent(owner []byte, now time.Time) *content {
	c := &content{nextObject: 901578250, nextPrincipal: 5}
	for i, n := range []string{"public", "dbo", "guest", "INFORMATION_SCHEMA", "sys"} {
		typ := principalSQL
		desc := "SQL_USER"
		if i == 0 {
			typ = principalRole
			desc = "DATABASE_ROLE"
		}

		principal := &Principal{PrincipalRow: PrincipalRow{
			ID:         PrincipalID(i),
			Name:       n,
			Type:       typ,
			TypeDesc:   desc,
			CreateDate: now,
			ModifyDate: now,
			OwnerID:    dboUser,
		}}
		if n == "dbo" {
			principal.SID = owner
			principal.DefaultSchema = "dbo"
		}

		c.principals = append(c.principals, principal)
	}

	for i, n := range []string{
		"db_owner", "db_accessadmin", "db_securityadmin", "db_ddladmin", "", "db_backupoperator",
		"db_datareader", "db_datawriter", "db_denydatareader", "db_denydatawriter",
	} {
		if n == "" {
			continue
		}

		c.principals = append(c.principals, &Principal{
			PrincipalRow: PrincipalRow{
				ID:          dbOwnerRole + PrincipalID(i),
				Name:        n,
				Type:        principalRole,
				TypeDesc:    "DATABASE_ROLE",
				IsFixedRole: true,
				CreateDate:  now,
				ModifyDate:  now,
				OwnerID:     dboUser,
			},
		})
	}

	c.members = []RoleMemberRow{{RoleID: dbOwnerRole, MemberID: dboUser}}

	return c
}

// installDatabase puts a database into the instance with an image, durably.
func (in *Instance) installDatabase(state *DatabaseState, image *Image) *database {
	db := &database{state: state, image: image, content: contentFromImage(image), appliedLSN: image.LSN}
	db.recomputeLogPositions()
	db.appliedTime = in.wallNow()
	db.endTime = in.wallNow()
	i, _ := slices.BinarySearchFunc(
		in.databases,
		state.ID,
		func(d *database, id DatabaseID) int { return int(d.state.ID - id) },
	)
	in.databases = slices.Insert(in.databases, i, db)
	in.persistRecords(PutDatabase{State: state}, PutImage{DB: state.ID, Image: image, Reset: true})

	return db
}

// uninstallDatabase removes a database with its files.
func (in *Instance) uninstallDatabase(db *database) {
	in.databases = slices.DeleteFunc(in.databases, func(x *database) bool { return x == db })
	in.persistRecords(RemoveDatabaseRecord{ID: db.state.ID})
}

func (in *Instance) newDatabaseState(name string) *DatabaseState {
	id := in.server.NextDatabase
	in.changeServer(func(s *ServerState) { s.NextDatabase++ })

	return &DatabaseState{
		ID:            id,
		Name:          name,
		GUID:          in.random.drawGUID(),
		Created:       in.wallNow(),
		Recovery:      RecoveryFull,
		Broker:        true,
		Collation:     in.cfg.Collation,
		Compatibility: in.cfg.Major * 10,
		DataName:      name,
		LogName:       name + "_log",
		DataPath:      in.cfg.DataPath + "/" + name + ".mdf",
		LogPath:       in.cfg.LogPath + "/" + name + "_log.ldf",
	}
}

// CreateDatabase runs CREATE DATABASE. It fails with Msg 1801 if the name is taken, and with Msg 262 without the
// permission.
func (in *Instance) CreateDatabase(now time.Time, id SessionID, spec CreateDatabaseSpec) (WaitID, error) {
	in.advanceTo(now)

	session := in.sessionByID(id)
	if !in.hasServerPermission(session, "CREATE ANY DATABASE") {
		return 0, msg(262, 14, 1, "CREATE DATABASE permission denied in database 'master'.")
	}

	if spec.Name == "" || len(utf16.Encode([]rune(spec.Name))) > 128 || strings.ContainsRune(spec.Name, 0) {
		return 0, msg(1038, 15, 4, "An object or column name is missing or empty.")
	}

	if in.databaseByName(spec.Name) != nil {
		return 0, msg(1801, 16, 3, "Database '%s' already exists. Choose a different database name.", spec.Name)
	}

	state := in.newDatabaseState(spec.Name)
	state.Family = state.GUID
	state.Owner = session.loginSID()

	state.DataSize = spec.DataSize
	state.MoreFiles = spec.MoreFiles
	for _, f := range []struct {
		to *string
		v  string
	}{
		{to: &state.Collation, v: spec.Collation},
		{to: &state.DataName, v: spec.DataName},
		{to: &state.DataPath, v: spec.DataPath},
		{to: &state.LogName, v: spec.LogName},
		{to: &state.LogPath, v: spec.LogPath},
	} {
		if f.v != "" {
			*f.to = f.v
		}
	}

	if in.cfg.Edition == editionExpress {
		state.Recovery = RecoverySimple
		state.AutoClose = true
	}

	content := newContent(state.Owner, in.wallNow())
	content.forks = []Fork{{ID: in.random.drawGUID(), Start: firstLSN, Forced: true}}
	in.installDatabase(state, content.toImage(firstLSN))
	in.logf(0, session.processInfo(), "Starting up database '%s'.", spec.Name)

	return 0, nil
}

// DropDatabase runs DROP DATABASE. It can fail with Msg 3701, 3702 (in use), 3708 (system), 3752 (in an AG).
func (in *Instance) DropDatabase(now time.Time, id SessionID, name string) (WaitID, error) {
	in.advanceTo(now)

	session := in.sessionByID(id)
	db := in.databaseByName(name)
	switch {
	case db == nil || !in.mayAlterDatabase(session, db):
		return 0, msg(3701, 11, 1,
			"Cannot drop the database '%s', because it does not exist or you do not have permission.", name)
	case db.isSystem():
		return 0, msg(3708, 16, 1, "Cannot drop the database '%s' because it is a system database.", name)
	case db.member != nil && db.state.Joined:
		return 0, msg(3752, 16, 1,
			"The database '%s' is currently joined to an availability group.  Before you can drop the database, "+
				"you need to remove it from the availability group.", name)
	}

	inUse := msg(3702, 16, 3, "Cannot drop database \"%s\" because it is currently in use.", name)
	if in.hasEncryptionScan(db) || in.isBeingSeeded(db) {
		return 0, inUse
	}

	for _, o := range in.sessions {
		if (o.db == db.state.ID || o.hasTransferOf(db)) && !o.dead {
			return 0, inUse
		}
	}

	if db.member != nil {
		db.member.forgetCopy()
	}

	in.uninstallDatabase(db)

	return 0, nil
}

// AlterDatabase runs ALTER DATABASE … SET. It can fail with Msg 1468 where a group forbids it.
func (in *Instance) AlterDatabase(now time.Time, id SessionID, name string, options DatabaseOptions) (WaitID, error) {
	in.advanceTo(now)

	caller := in.sessionByID(id)
	db := in.databaseByName(name)
	if db == nil || !in.mayAlterDatabase(caller, db) {
		return 0, msg(5011, 14, 5,
			"User does not have permission to alter database '%s', the database does not exist, "+
				"or the database is not in a state that allows access checks.", name)
	}

	failed := msg(5069, 16, 1, "ALTER DATABASE statement failed.")

	changesAccess := options.State != nil || options.ReadOnly != nil || options.UserAccess != nil
	if db.isSystem() && changesAccess {
		return 0, Errors{msg(5058, 16, 1, "Option cannot be set in database '%s'.", name), failed}
	}

	if db.member != nil && options.isForbiddenInGroup() {
		return 0, Errors{inGroupError(name), failed}
	}

	if db.state.Restored {
		return 0, beingRestoredError()
	}

	if err := in.refuseOptionsDuringScan(db, options); err != nil {
		return 0, Errors{err, failed}
	}

	if (options.File != "" || options.Recovery != nil) && db.hasTransfer(anyTransfer) {
		return 0, Errors{mustSerializeError(), failed}
	}

	if options.File != "" && !equalName(options.File, db.state.DataName) && !equalName(options.File, db.state.LogName) {
		return 0, msg(5041, 16, 1, "MODIFY FILE failed. File '%s' does not exist.", options.File)
	}

	if options.Trustworthy != nil || options.Chaining != nil {
		if err := in.checkTrustOptions(caller, db, options); err != nil {
			return 0, append(Errors(Messages(err)), failed)
		}
	}

	if err := in.checkBrokerOption(db, options.Broker); err != nil {
		return 0, Errors{err, failed}
	}

	if options.RollbackImmediate || (options.State != nil && *options.State == dbOffline) {
		in.killSessions(func(x *session) bool { return x.id != id && x.usesDatabase(db) }, killedError())
	}

	in.setState(db, func(state *DatabaseState) {
		if options.Recovery != nil {
			if (state.Recovery == RecoverySimple && *options.Recovery != RecoverySimple) ||
				*options.Recovery == RecoverySimple {
				state.FullBackup = 0
				state.LogBackup = 0
			}

			state.Recovery = *options.Recovery
			state.Bulk = (state.Bulk && state.Recovery != RecoverySimple) || state.Recovery == RecoveryBulkLogged
		}

		setIfGiven(&state.ReadOnly, options.ReadOnly)
		setIfGiven(&state.AutoClose, options.AutoClose)
		setIfGiven(&state.UserAccess, options.UserAccess)
		setIfGiven(&state.Snapshot, options.SnapshotIsolation)
		setIfGiven(&state.Trustworthy, options.Trustworthy)
		setIfGiven(&state.Broker, options.Broker)
		setIfGiven(&state.Chaining, options.Chaining)
		setIfGiven(&state.Compatibility, options.Compatibility)

		switch {
		case options.File == "":
		case equalName(options.File, state.LogName):
			state.LogSize = cmp.Or(options.FileSize, state.LogSize)
			state.LogPath = cmp.Or(options.FilePath, state.LogPath)
			state.LogLimit = state.LogLimit.with(options, max(state.LogSize, in.logBytes(db)))
		default:
			state.DataSize = cmp.Or(options.FileSize, state.DataSize)
			state.DataPath = cmp.Or(options.FilePath, state.DataPath)
			state.DataLimit = state.DataLimit.with(options, max(state.DataSize, db.firstFileBytes()))
		}

		if options.State != nil {
			state.Offline = *options.State == dbOffline
			state.Emergency = *options.State == dbEmergency
		}
	})

	if options.State != nil && *options.State == dbOnline {
		db.suspect = false
		db.recoveryPending = false
	}

	return 0, nil
}

// isForbiddenInGroup reports whether an option is given that a database in an availability group cannot take.
func (o DatabaseOptions) isForbiddenInGroup() bool {
	switch {
	case o.Broker != nil,
		o.Recovery != nil && *o.Recovery != RecoveryFull,
		o.State != nil && *o.State != dbOnline,
		o.ReadOnly != nil && *o.ReadOnly,
		o.AutoClose != nil && *o.AutoClose,
		o.UserAccess != nil && *o.UserAccess == singleUser:
		return true
	}

	return false
}

// checkTrustOptions checks SET TRUSTWORTHY and DB_CHAINING, which both need CONTROL SERVER. A database in a group
// accepts them only on the primary.
func (in *Instance) checkTrustOptions(session *session, db *database, options DatabaseOptions) error {
	member := db.member
	switch {
	case !in.hasServerPermission(session, "CONTROL SERVER"):
		return notPermittedError()
	case options.Trustworthy != nil && (db.state.ID == TempDBID || db.state.Name == "model"):
		return msg(15309, 16, 1, "Cannot alter the trustworthy state of the model or tempdb databases.")
	case member != nil && (member.group.role != RolePrimary || in.cfg.Readings.MembersKeepTrust):
		return inGroupError(db.state.Name)
	}

	return nil
}

// SetDatabaseOwner runs ALTER AUTHORIZATION ON DATABASE. It records the new owner in master, and gives its SID to dbo.
// Naming another login than one's own needs CONTROL SERVER. The errors are Msg 15151, 15109 (a system database), 15110
// (the login has a user there) and 3906 (on a secondary).
func (in *Instance) SetDatabaseOwner(now time.Time, id SessionID, name, login string) error {
	in.advanceTo(now)
	session := in.sessionByID(id)

	db := in.databaseByName(name)
	principal := in.visibleState(session).loginByName(login)
	switch {
	case db == nil || !in.mayAlterDatabase(session, db):
		return cannotError("find", "database", name)
	case principal == nil || (!in.hasServerPermission(session, "CONTROL SERVER") &&
		!slices.Equal(principal.SID, session.loginSID())):
		return cannotError("find", "principal", login)
	case db.isSystem() && db.state.ID != MSDBID:
		return msg(15109, 16, 1, "Cannot change the owner of the master, model, tempdb or distribution database.")
	}

	err := in.changeCatalog(now, session, db.state.ID, func(part *transactionPart, view sessionView) error {
		if u := view.userOf(principal.SID); u != nil && u.ID != dboUser {
			return msg(15110, 16, 1, "The proposed new database owner is already a user or aliased in the database.")
		}

		for _, u := range view.visiblePrincipals() {
			if u.ID == dboUser {
				dbo := *u
				dbo.SID = principal.SID
				part.changes = append(part.changes, Change{Op: OpPutPrincipal, Principal: &dbo})
			}
		}

		return nil
	})
	if err != nil {
		return err
	}

	in.setState(db, func(st *DatabaseState) { st.Owner = principal.SID })

	return nil
}

func setIfGiven[T any](to *T, v *T) {
	if v != nil {
		*to = *v
	}
}

// Checkpoint runs CHECKPOINT.
func (in *Instance) Checkpoint(now time.Time, s SessionID) error {
	in.advanceTo(now)

	db := in.databaseOf(in.sessionByID(s), in.sessionByID(s).db)
	if db == nil {
		return nil
	}

	if member := db.member; member != nil && member.group.role == RolePrimary && in.shownState(db) == dbOnline {
		// The record is shipped like any other. If earlier commits still wait, it is not applied ahead of them.
		record := in.appendRecord(db, nil)
		if len(db.pendingCommits) == 0 {
			db.redoUpTo(record.LSN)
		}

		member.shipLog()
	}

	// In SIMPLE recovery the checkpoint frees the log, and its damaged part with it (claim simple-cures-damaged-log).
	if db.state.DamagedLog && db.state.Recovery == RecoverySimple {
		in.setState(db, func(state *DatabaseState) { state.DamagedLog = false })
	}

	in.checkpointDatabase(db, evenIfLogIsShort)

	return nil
}

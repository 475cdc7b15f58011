package engine

import (
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

func optGUID(g GUID) Opt[GUID] { return Opt[GUID]{V: g, OK: !g.IsZero()} }

// Databases returns the rows of sys.databases.
func (in *Instance) Databases(now time.Time, id SessionID) []DatabaseRow {
	in.advanceTo(now)

	session := in.sessionByID(id)
	rows := make([]DatabaseRow, 0, len(in.databases))
	for _, db := range in.listedDatabases(session) {
		if in.maySeeDatabase(session, db) {
			rows = append(rows, in.shownRow(session, db))
		}
	}

	return rows
}

func (in *Instance) maySeeDatabase(session *session, db *database) bool {
	return session.idOf(db) <= TempDBID || slices.Equal(db.state.Owner, session.loginSID()) ||
		in.hasServerPermission(session, "VIEW ANY DATABASE")
}

func (in *Instance) databaseRow(db *database) DatabaseRow {
	models := [...]string{"", "FULL", "BULK_LOGGED", "SIMPLE"}
	access := [...]string{"MULTI_USER", "SINGLE_USER", "RESTRICTED_USER"}
	st := in.shownState(db)
	row := DatabaseRow{
		DatabaseID:         db.state.ID,
		Name:               db.state.Name,
		OwnerSID:           db.state.Owner,
		CreateDate:         in.LocalTime(db.state.Created),
		State:              st,
		StateDesc:          databaseStateNames[st],
		RecoveryModel:      uint8(db.state.Recovery),
		RecoveryModelDesc:  models[db.state.Recovery],
		UserAccess:         db.state.UserAccess,
		UserAccessDesc:     access[db.state.UserAccess],
		IsReadOnly:         db.state.ReadOnly,
		IsInStandby:        db.state.Standby,
		IsAutoClose:        db.state.AutoClose,
		CompatibilityLevel: db.state.Compatibility,
		Collation:          db.state.Collation,
		LogReuseWaitDesc:   "NOTHING",
		SnapshotIsolation:  db.state.Snapshot,
		IsTrustworthy:      db.state.Trustworthy,
		IsChaining:         db.state.Chaining,
		IsCaptured:         capturesChanges(db),
		DataPath:           db.state.DataPath,
		LogPath:            db.state.LogPath,
		Checked:            db.state.Checked,
		IsBroker:           db.state.Broker,
		DataBytes:          in.dataBytes(db),
		LogBytes:           in.logBytes(db),
		UnsavedBytes:       db.unsavedLogSize.sizeOf(db.log[db.log.indexAfter(db.state.LogBackup):]),
	}

	row.IsEncrypted = db.currentKeys().On

	row.HasServiceKey = db.currentKeys().ServiceKey != ""
	member := db.member
	if member != nil {
		row.ReplicaID = optGUID(member.group.stored.Replica)
		row.GroupDatabaseID = optGUID(db.state.GroupDB)
	}

	switch {
	case member != nil && member.isLogHeldByReplica():
		row.LogReuseWait = 9
		row.LogReuseWaitDesc = "AVAILABILITY_REPLICA"
	case db.openLoadBytes > 0:
		row.LogReuseWait = 4
		row.LogReuseWaitDesc = "ACTIVE_TRANSACTION"
	case db.hasTransfer(isDataBackup):
		row.LogReuseWait = 3
		row.LogReuseWaitDesc = "ACTIVE_BACKUP_OR_RESTORE"
	case db.state.Recovery != RecoverySimple && len(db.log) > 0:
		row.LogReuseWait = 2
		row.LogReuseWaitDesc = "LOG_BACKUP"
	}

	return row
}

func (in *Instance) dataBytes(db *database) int64 {
	n := db.firstFileBytes()
	for _, f := range db.state.MoreFiles {
		n += f.Size
	}

	return n
}

// firstFileBytes returns the size of the only data file that grows.
func (d *database) firstFileBytes() int64 {
	n := int64(8 << 20)
	if d.content != nil {
		n += d.content.bytes - d.content.rewritten
	}

	return max(n, d.state.DataSize)
}

const emptyLog = 8 << 20

func (in *Instance) logBytes(db *database) int64 {
	size := emptyLog + db.logSize.sizeOf(db.log)
	if limit := db.state.LogLimit.capacity(); limit > 0 {
		size = min(size, limit)
	}

	return max(size, db.state.LogSize)
}

// RecoveryStatus returns the rows of sys.database_recovery_status.
func (in *Instance) RecoveryStatus(now time.Time, id SessionID) []RecoveryStatusRow {
	in.advanceTo(now)

	session := in.sessionByID(id)
	if !in.hasServerPermission(session, "VIEW ANY DEFINITION") {
		return nil
	}

	rows := make([]RecoveryStatusRow, 0, len(in.databases))
	for _, db := range in.listedDatabases(session) {
		fork, first := db.recoveryFork()
		if in.cfg.Readings.ResolvingHidesFork && db.member != nil && !db.member.group.hasHadRole {
			fork, first = GUID{}, GUID{}
		}

		row := RecoveryStatusRow{
			DatabaseID:       session.idOf(db),
			DatabaseGUID:     db.state.GUID,
			FamilyGUID:       db.state.Family,
			RecoveryForkGUID: fork,
			FirstForkGUID:    first,
		}
		if !db.state.Restored {
			row.LastLogBackupLSN = optLSN(lsnAfter(db.state.LogBackup))
		}

		if db.suspect || db.recoveryPending { // A database that does not start shows neither GUID.
			row.DatabaseGUID = GUID{}
			row.FamilyGUID = GUID{}
		}

		if fork != first {
			row.ForkPointLSN = optLSN(lsnAfter(forkAt(db.allForks(), db.endLSN, Fork.isRecoveryFork).Before))
		}

		rows = append(rows, row)
	}

	return rows
}

func optLSN(l LSN) Opt[LSN] { return Opt[LSN]{V: l, OK: l != 0} }

// Files returns the rows of sys.master_files.
func (in *Instance) Files(now time.Time, id SessionID) []FileRow {
	in.advanceTo(now)

	session := in.sessionByID(id)
	var rows []FileRow
	for _, db := range in.listedDatabases(session) {
		if !in.hasServerPermission(session, "VIEW ANY DEFINITION") && !in.isUser(session, db) {
			continue
		}

		for _, row := range in.fileRows(db) {
			row.DatabaseID = session.idOf(db)
			rows = append(rows, row)
		}
	}

	return rows
}

// fileRows returns the first data file, the log file and the other data files of a database.
func (in *Instance) fileRows(db *database) []FileRow {
	st := in.shownState(db)
	data := FileRow{
		DatabaseID:   db.state.ID,
		FileID:       1,
		TypeDesc:     "ROWS",
		Name:         db.state.DataName,
		PhysicalName: db.state.DataPath,
		State:        st,
		StateDesc:    databaseStateNames[st],
		Pages:        db.firstFileBytes() / pageBytes,
		Limit:        db.state.DataLimit,
		BaseLSN:      lsnAfter(db.state.Base),
		BaseGUID:     db.state.BaseGUID,
		BaseTime:     db.state.BaseTime,
	}
	if db.state.Restoring && !db.state.Interrupted && db.member == nil {
		data.RedoLSN = lsnAfter(db.endLSN)
		data.RedoFork, _ = db.recoveryFork()
	}

	rows := []FileRow{
		data,
		{
			DatabaseID:   db.state.ID,
			FileID:       2,
			Type:         1,
			TypeDesc:     "LOG",
			Name:         db.state.LogName,
			PhysicalName: db.state.LogPath,
			State:        st,
			StateDesc:    databaseStateNames[st],
			Pages:        in.logBytes(db) / pageBytes,
			Limit:        db.state.LogLimit,
		},
	}
	for i, f := range db.state.MoreFiles {
		data.FileID = 3 + i
		data.Name = f.Name
		data.PhysicalName = f.Path
		data.Pages = f.Size / pageBytes
		data.Limit = FileLimit{}
		rows = append(rows, data)
	}

	return rows
}

// Sessions returns the rows of sys.dm_exec_sessions and sys.dm_exec_connections; a login without the right sees its
// own.
func (in *Instance) Sessions(now time.Time, id SessionID) ([]SessionRow, error) {
	in.advanceTo(now)
	session := in.sessionByID(id)

	all := in.checkViewServerState(session) == nil
	var rows []SessionRow
	for _, other := range in.sessions {
		if other.dead || (!all && other != session) {
			continue
		}

		row := SessionRow{
			ID:               other.id,
			LoginTime:        other.since,
			HostName:         other.loginRequest.HostName,
			ProgramName:      other.loginRequest.AppName,
			Login:            other.principal.Name,
			OriginalLogin:    in.OriginalLogin(other.id),
			ClientInterface:  other.loginRequest.ClientInterface,
			ClientAddress:    other.loginRequest.Address,
			ClientPort:       other.loginRequest.Port,
			Encrypted:        other.loginRequest.Encrypted,
			Status:           "sleeping",
			DatabaseID:       in.currentDatabaseSeenBy(session, other),
			IsUserProcess:    true,
			LastRequestStart: other.began,
			ReadOnlyIntent:   other.loginRequest.ReadOnlyIntent,
			SID:              other.principal.SID,
		}
		if other.containedGroup != nil {
			row.ContainedGroup = Some(other.containedGroup.id())
		}

		if other.running {
			row.Status = "running"
		} else if !other.ended.IsZero() {
			row.LastRequestEnd = Some(other.ended)
		}

		if other.txn != nil {
			row.OpenTransactions = 1
		}

		rows = append(rows, row)
	}

	return rows, nil
}

// KillSession runs KILL. It can fail with Msg 6106 (not active), 6104 (own).
func (in *Instance) KillSession(now time.Time, id, victim SessionID) error {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if !in.hasServerPermission(s, "ALTER ANY CONNECTION") {
		return msg(6102, 14, 1, "User does not have permission to use the KILL statement.")
	}

	if victim == id {
		return msg(6104, 16, 1, "Cannot use KILL to kill your own process.")
	}

	if in.sessionByID(victim) == in.noSession || in.sessionByID(victim).dead {
		return msg(6106, 16, 2, "Process ID %d is not an active process ID.", victim)
	}

	in.killSessions(func(o *session) bool { return o.id == victim }, killedError())

	return nil
}

// ReadErrorLog runs sp_readerrorlog: log 0 is the current one; both filters must match, "" matches all.
func (in *Instance) ReadErrorLog(now time.Time, id SessionID, log int, filter1, filter2 string) ([]ErrorLogRow, error) {
	in.advanceTo(now)

	if !in.hasServerPermission(in.sessionByID(id), "VIEW ANY ERROR LOG") {
		return nil, msg(229, 14, 5,
			"The EXECUTE permission was denied on the object 'xp_readerrorlog', "+
				"database 'mssqlsystemresource', schema 'sys'.")
	}

	lines := in.errorLog
	if log > 0 {
		if log > len(in.oldLogs) {
			return nil, msg(22004, 16, 1,
				"Failed to open loopback connection. Please see event log for more information.")
		}

		lines = in.oldLogs[log-1]
	}

	var rows []ErrorLogRow
	for _, row := range lines {
		if containsFold(row.Text, filter1) && containsFold(row.Text, filter2) {
			rows = append(rows, row)
		}
	}

	return rows, nil
}

// AgentLogStart returns the local time of the only line of the Agent's log, which is about its start. Only the log of
// the present run is simulated.
func (in *Instance) AgentLogStart(log int) (time.Time, error) {
	if !in.cfg.Agent || log > 0 {
		return time.Time{}, msg(22004, 16, 1,
			"xp_readerrorlog() returned error 2, 'The system cannot find the file specified.'")
	}

	return in.LocalTime(in.started), nil
}

func containsFold(s, part string) bool {
	return part == "" || strings.Contains(strings.ToLower(s), strings.ToLower(part))
}

// CycleErrorLog runs sp_cycle_errorlog.
func (in *Instance) CycleErrorLog(now time.Time, id SessionID) error {
	in.advanceTo(now)

	if !in.isSysadmin(in.sessionByID(id)) {
		return msg(229, 14, 5,
			"The EXECUTE permission was denied on the object 'sp_cycle_errorlog', database 'master', schema 'sys'.")
	}

	in.oldLogs = append([][]ErrorLogRow{in.errorLog}, in.oldLogs[:min(5, len(in.oldLogs))]...)
	in.errorLog = nil
	in.logf(
		0,
		in.sessionByID(id).processInfo(),
		"The error log has been reinitialized. See the previous log for older entries.",
	)

	return nil
}

// RaiseLog runs RAISERROR … WITH LOG and xp_logevent: a line in the error log.
func (in *Instance) RaiseLog(now time.Time, id SessionID, number int32, text string) {
	in.advanceTo(now)
	in.logf(number, in.sessionByID(id).processInfo(), "%s", text)
}

// SysInfo returns the rows of sys.dm_os_sys_info.
func (in *Instance) SysInfo(now time.Time, id SessionID) (SysInfoRow, error) {
	in.advanceTo(now)

	if err := in.checkViewServerState(in.sessionByID(id)); err != nil {
		return SysInfoRow{}, err
	}

	return SysInfoRow{
		StartTime:         in.started,
		MillisecondTicks:  in.wallNow().Sub(in.started).Milliseconds(),
		CPUCount:          in.cfg.CPUCount,
		SchedulerCount:    in.cfg.CPUCount,
		MemoryKB:          in.cfg.MemoryKB,
		CommittedKB:       in.cfg.MemoryKB / 4,
		CommittedTargetKB: in.cfg.MemoryKB / 5 * 4,
		ContainerType:     1,
		ContainerTypeDesc: "SELFCONTAINED",
		MaxWorkers:        512,
	}, nil
}

// HostInfo returns the rows of sys.dm_os_host_info.
func (in *Instance) HostInfo(now time.Time, id SessionID) (HostInfoRow, error) {
	in.advanceTo(now)

	if err := in.checkViewServerState(in.sessionByID(id)); err != nil {
		return HostInfoRow{}, err
	}

	arch := "X64"
	if runtime.GOARCH == "arm64" {
		arch = "ARM64"
	}

	return HostInfoRow{
		Platform:        "Linux",
		Distribution:    in.cfg.HostDistribution,
		Release:         in.cfg.HostRelease,
		LanguageVersion: 0,
		Architecture:    arch,
	}, nil
}

// Property returns a value of SERVERPROPERTY: string, int or nil for NULL or an unknown name (FG 3.10).
func (in *Instance) Property(name string) any {
	flag := func(b bool) int {
		if b {
			return 1
		}

		return 0
	}
	switch strings.ToLower(name) {
	case "servername", "machinename", "computernamephysicalnetbios":
		return in.cfg.MachineName
	case "instancename":
		return nil
	case "productversion":
		return in.cfg.Version
	case "productmajorversion":
		return strconv.Itoa(in.cfg.Major)
	case "productminorversion":
		return "0"
	case "productbuild":
		if p := strings.Split(in.cfg.Version, "."); len(p) > 2 {
			return p[2]
		}

		return nil
	case "productlevel":
		return "RTM"
	case "productupdatelevel", "productupdatereference", "productbuildtype":
		return nil
	case "edition":
		return in.cfg.Edition
	case "editionid":
		switch {
		case strings.HasPrefix(in.cfg.Edition, "Express"):
			return -1592396055
		case strings.HasPrefix(in.cfg.Edition, "Standard"):
			return -1534726760
		case strings.HasPrefix(in.cfg.Edition, "Enterprise"):
			return 1804890536
		}

		return -2117995310
	case "engineedition":
		switch {
		case strings.HasPrefix(in.cfg.Edition, "Express"):
			return 4
		case strings.HasPrefix(in.cfg.Edition, "Standard"), strings.HasPrefix(in.cfg.Edition, "Web"):
			return 2
		}

		return 3
	case "ishadrenabled":
		return flag(in.cfg.HADR)
	case "hadrmanagerstatus":
		if !in.cfg.HADR {
			return 2
		}

		return 1
	case "isclustered", "issingleuser", "isintegratedsecurityonly", "isxtpsupported", "isfulltextinstalled",
		"ispolybaseinstalled", "islocaldb",
		"isbigdatacluster", "isadvancedanalyticsinstalled", "istempdbmetadatamemoryoptimized",
		"filestreamconfiguredlevel", "filestreameffectivelevel":
		return 0
	case "collation":
		return in.cfg.Collation
	case "collationid":
		return 872468488
	case "lcid":
		return 1033
	case "sqlcharset":
		return 1
	case "sqlcharsetname":
		return "iso_1"
	case "sqlsortorder":
		return 52
	case "sqlsortordername":
		return "nocase_iso"
	case "licensetype":
		return "DISABLED"
	case "processid":
		return in.cfg.ProcessID
	case "instancedefaultdatapath":
		return in.cfg.DataPath + "/"
	case "instancedefaultlogpath":
		return in.cfg.LogPath + "/"
	case "instancedefaultbackuppath":
		return in.cfg.BackupPath
	case "resourceversion":
		return in.cfg.Version
	case "buildclrversion":
		return "v4.0.30319"
	}

	return nil
}

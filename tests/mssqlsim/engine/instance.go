package engine

import (
	"fmt"
	"slices"
	"time"
)

// Instance is one running SQL Server process.
type Instance struct {
	volume   *MemoryFiles
	cfg      Config
	now      time.Time
	started  time.Time
	random   random
	effects  []Effect
	timers   timerHeap
	timerSeq uint64
	exited   bool

	server    *ServerState
	databases []*database // by id
	groups    []*group    // in order of creation
	history   History
	sessions  []*session // by id
	// noSession stands in for an unknown session, and has no permissions.
	noSession *session
	waits     map[WaitID]*wait
	nextWait  WaitID
	// waitTotals has one row for each type of wait that has ended.
	waitTotals []WaitStatsRow

	links          []*link // in order of creation
	nextLink       LinkID
	joins          []*pendingJoin
	dropping       []string // names of groups that were dropped a moment ago (Readings.DropTakes)
	errorLog       []ErrorLogRow
	oldLogs        [][]ErrorLogRow
	faults         faults
	seedingHistory []*AutomaticSeedingRow
	agent          *agent
	counters       serverLoad

	traceFlags []int
	freshGUIDs uint64 // GUIDs that freshGUID has made

	// scratch holds the rows that the views which are read most gave last.
	scratch struct {
		replicas []ReplicaStateRow
		copies   []DatabaseReplicaStateRow
		members  []DatabaseClusterStateRow
	}

	// permissionCache holds answers of hasServerPermission. They are valid for the state permissionCacheOf.
	permissionCache   map[loginPermission]bool
	permissionCacheOf *ServerState

	// wrongPasswords counts the failed attempts of each login.
	wrongPasswords map[PrincipalID]badPasswords
	// verifiedPasswords maps a slow password hash to a fast digest of its password.
	verifiedPasswords map[string][32]byte
}

const editionExpress = "Express Edition (64-bit)"

// withDefaults fills the fields that were left empty.
func (c Config) withDefaults() Config {
	def := func(s *string, v string) {
		if *s == "" {
			*s = v
		}
	}
	def(&c.MachineName, c.ServerName)

	if c.Major == 0 {
		c.Major = sql2022
	}

	def(&c.Version, map[int]string{14: "14.0.3456.2", 15: "15.0.4375.4", 16: "16.0.4165.4", 17: "17.0.1000.7"}[c.Major])
	def(&c.Edition, "Developer Edition (64-bit)")
	def(&c.Collation, "SQL_Latin1_General_CP1_CI_AS")
	def(&c.DataPath, "/var/opt/mssql/data")
	def(&c.LogPath, "/var/opt/mssql/data")
	def(&c.BackupPath, "/var/opt/mssql/data")
	def(&c.HostDistribution, "Ubuntu")
	def(&c.HostRelease, "22.04")

	if c.CPUCount == 0 {
		c.CPUCount = 2
	}

	if c.MemoryKB == 0 {
		c.MemoryKB = 4 << 20
	}

	if c.TCPPort == 0 {
		c.TCPPort = 1433
	}

	if c.PasswordRounds == 0 {
		c.PasswordRounds = 1
	}

	if c.Keys == nil {
		c.Keys = SeededKeys{}
	}

	d := DefaultTimings()
	for _, f := range []struct{ v, def *time.Duration }{
		{v: &c.Timings.PromotionMin, def: &d.PromotionMin},
		{v: &c.Timings.PromotionMax, def: &d.PromotionMax},
		{v: &c.Timings.Recovery, def: &d.Recovery},
		{v: &c.Timings.RoleChange, def: &d.RoleChange},
		{v: &c.Timings.Redial, def: &d.Redial},
		{v: &c.Timings.AttachWait, def: &d.AttachWait},
		{v: &c.Timings.JoinWait, def: &d.JoinWait},
		{v: &c.Timings.SeedStep, def: &d.SeedStep},
		{v: &c.Timings.SeedGigabyte, def: &d.SeedGigabyte},
		{v: &c.Timings.EncryptionScan, def: &d.EncryptionScan},
	} {
		if *f.v == 0 {
			*f.v = *f.def
		}
	}

	return c
}

// Open starts an instance on a volume. It takes over what the disk holds; the host goes on applying records to the same
// disk. An empty disk is initialized first.
func Open(cfg Config, disk *Disk, now time.Time) *Instance {
	cfg = cfg.withDefaults()

	in := &Instance{
		cfg:        cfg,
		volume:     disk.Files,
		now:        now,
		waits:      map[WaitID]*wait{},
		nextLink:   1,
		traceFlags: cfg.TraceFlags,
		oldLogs:    cfg.OldErrorLogs,
	}
	if cfg.Refuse != "" {
		in.faults.refusals = []refusal{{text: cfg.Refuse, number: msgInvalidColumn}}
	}

	in.noSession = &session{dead: true, db: MasterID, principal: &Principal{}}
	if disk.IsEmpty() {
		in.random.s = mixSeeds(cfg.Seed, hashName(cfg.ServerName))
		in.started = in.wallNow()
		in.initializeVolume()
	} else {
		in.server = disk.Server
		in.random.s = mixSeeds(in.server.Seed, uint64(in.server.Starts))
		in.started = in.wallNow()
		in.changeServer(func(state *ServerState) {
			state.Starts++
			state.Running = state.Configured // a start installs every stored option; neither map is ever changed
			if state.Agent.NextID == 0 {     // a volume from before there were jobs
				state.Agent = newAgent()
			}

			if state.PendingName != "" {
				state.ServerName = state.PendingName
				state.PendingName = ""
			}

			if cfg.ResetSA {
				in.resetSA(state)
			}
		})
		in.loadVolume(disk)
	}

	in.logf(0, "Server", "Microsoft SQL Server (%s) - %s, %s on Linux (%s %s)",
		ProductYear(cfg.Major), cfg.Version, cfg.Edition, cfg.HostDistribution, cfg.HostRelease)
	in.logf(0, "Server", "Server process ID is %d.", cfg.ProcessID)

	for _, db := range in.databases {
		in.recoverAfterRestart(db)

		if db.member != nil {
			in.logf(35262, "Server",
				"Skipping the default startup of database '%s' because the database belongs to an availability group "+
					"(Group ID: %s). The database will be started by the availability group. "+
					"This is an informational message only. No user action is required.", db.state.Name, db.state.Group)

			continue
		}

		in.logf(0, "Server", "Starting up database '%s'.", db.state.Name)
	}

	in.openListener()

	// With Always On off, the stored groups stay, but take no role, and so their databases do not open.
	if cfg.HADR {
		for _, g := range in.groups {
			g.takeRoleAtStart()
		}
	}

	in.startAgent()
	in.logf(0, "Server",
		"SQL Server is now ready for client connections. This is an informational message; no user action is required.")

	return in
}

// ProductYear returns the year in the name of a major version, or "" for one that is not simulated.
func ProductYear(major int) string {
	return map[int]string{14: "2017", 15: "2019", 16: "2022", 17: "2025"}[major]
}

// initializeVolume makes the system databases and the fixed principals.
func (in *Instance) initializeVolume() {
	state := &ServerState{
		ServerName:    in.cfg.ServerName,
		Seed:          in.random.next(),
		Starts:        1,
		NextDatabase:  MSDBID + 1,
		NextPrincipal: 300,
		NextCert:      256,
		NextBackup:    1,
		Agent:         newAgent(),
		MachineKey:    in.cfg.MachineKey,
	}
	sa := &Principal{
		PrincipalRow: PrincipalRow{
			ID:              saLogin,
			Name:            "sa",
			SID:             []byte{1},
			Type:            principalSQL,
			TypeDesc:        "SQL_LOGIN",
			CreateDate:      in.started,
			ModifyDate:      in.started,
			DefaultDatabase: "master",
			DefaultLanguage: defaultLanguage,
			PolicyChecked:   true,
		},
	}
	// PasswordSet stays zero, so that the password is old enough to be changed under any policy.
	sa.PasswordHash = in.NewPasswordHash(in.cfg.SAPassword)
	in.rememberPassword(sa.PasswordHash, in.cfg.SAPassword)
	state.Principals = append(state.Principals, sa)

	public := PrincipalRow{
		ID:         publicRole,
		Name:       "public",
		SID:        []byte{2},
		Type:       principalRole,
		TypeDesc:   "SERVER_ROLE",
		CreateDate: in.started,
		ModifyDate: in.started,
		OwnerID:    saLogin,
	}
	state.Principals = append(state.Principals, &Principal{PrincipalRow: public})
	for i, r := range fixedServerRoles(in.cfg.Major) {
		row := public
		row.ID = sysadminRole + PrincipalID(i)
		row.Name = r.name
		row.SID = []byte{3, byte(i)}
		row.IsFixedRole = true
		state.Principals = append(state.Principals, &Principal{PrincipalRow: row})
	}

	state.Permissions = []*Permission{
		{Class: ClassServer, Name: "CONNECT SQL", Grantee: saLogin, Grantor: saLogin},
		{Class: ClassServer, Name: "VIEW ANY DATABASE", Grantee: publicRole, Grantor: saLogin},
	}
	in.server = state
	in.persistRecords(PutServer{State: state})

	for i, n := range []string{"master", "tempdb", "model", "msdb"} {
		d := &DatabaseState{
			ID:            DatabaseID(i + 1),
			Name:          n,
			GUID:          in.random.drawGUID(),
			Owner:         sa.SID,
			Created:       in.started,
			Recovery:      RecoverySimple,
			Collation:     in.cfg.Collation,
			Compatibility: in.cfg.Major * 10,
			DataName:      n,
			LogName:       n + "log",
			DataPath:      in.cfg.DataPath + "/" + n + ".mdf",
			LogPath:       in.cfg.LogPath + "/" + n + "log.ldf",
		}
		d.Family = d.GUID
		if n == "model" {
			d.Recovery = RecoveryFull
		}

		d.Trustworthy = n == "msdb"
		d.Chaining = n != "model"
		content := newContent(sa.SID, in.started)
		content.forks = []Fork{{ID: in.random.drawGUID(), Start: firstLSN, Forced: true}}
		in.installDatabase(d, content.toImage(firstLSN))
	}
}

// resetSA gives sa the password of the configuration and enables it.
func (in *Instance) resetSA(state *ServerState) {
	for i, principal := range state.Principals {
		if principal.ID == saLogin {
			sa := *principal
			sa.PasswordHash = in.NewPasswordHash(in.cfg.SAPassword)
			sa.PasswordSet = in.wallNow()
			sa.IsDisabled = false
			state.Principals[i] = &sa
		}
	}
}

// loadVolume reads the databases and groups of a volume.
func (in *Instance) loadVolume(disk *Disk) {
	in.history = disk.clone()
	for _, stored := range disk.Databases {
		if stored.Image == nil {
			continue
		}

		db := &database{
			state:      stored.State,
			image:      stored.Image,
			log:        slices.Clone(stored.Log),
			content:    contentFromImage(stored.Image),
			appliedLSN: stored.Image.LSN,
		}
		db.suspendedAtStart = stored.State.Suspended
		db.recomputeLogPositions()
		db.redoUpTo(db.endLSN)
		in.databases = append(in.databases, db)
	}

	for _, gs := range disk.Groups {
		in.groups = append(in.groups, in.newGroup(gs))
	}

	if db := in.databaseByID(TempDBID); db != nil { // tempdb starts empty
		content := newContent(db.state.Owner, in.started)
		content.forks = db.image.Forks
		db.image = content.toImage(db.endLSN)
		db.log = nil
		db.content = contentFromImage(db.image)
		db.appliedLSN = db.image.LSN
		db.recomputeLogPositions()
		in.persistRecords(PutImage{DB: TempDBID, Image: db.image, Reset: true})
	}
}

// TakeEffects returns the effects since the last call, in order.
func (in *Instance) TakeEffects() []Effect {
	e := in.effects
	in.effects = nil
	if len(e) > 0 {
		in.updateVolumeUsage()
	}

	return e
}

func (in *Instance) emitEffect(e Effect) {
	if in.effects == nil {
		in.effects = make([]Effect, 0, 8)
	}

	in.effects = append(in.effects, e)
}

// LocalTime converts a time to the server's time zone. The result is labeled as UTC, because no column carries a zone.
func (in *Instance) LocalTime(t time.Time) time.Time {
	if in.cfg.TimeZone == nil || t.IsZero() {
		return t
	}

	_, offset := t.In(in.cfg.TimeZone).Zone()

	return t.UTC().Add(time.Duration(offset) * time.Second)
}

// wallNow returns the time on the server's own clock, which a fault can move away from the host's.
func (in *Instance) wallNow() time.Time { return in.now.UTC().Add(in.faults.clockOffset) }

// WallClock returns the server's own idea of the time (SYSUTCDATETIME), which a fault may move away from the host's.
func (in *Instance) WallClock(now time.Time) time.Time { return now.UTC().Add(in.faults.clockOffset) }

// ServerName returns @@SERVERNAME.
func (in *Instance) ServerName() string { return in.server.ServerName }

// Exited reports whether the process has ended.
func (in *Instance) Exited() bool { return in.exited }

const errorLogLines = 20000

// logf writes a line of the error log; number 0 is free text.
func (in *Instance) logf(number int32, process, format string, args ...any) {
	text := fmt.Sprintf(format, args...)

	if len(in.errorLog) >= errorLogLines {
		in.errorLog = slices.Clone(in.errorLog[errorLogLines/2:])
	}

	t := in.wallNow()
	in.errorLog = append(in.errorLog, ErrorLogRow{Date: in.LocalTime(t), Process: process, Text: text})
	in.emitEffect(LogLine{Time: t, Process: process, Number: number, Text: text})
}

// logError writes an error to the error log as SQL Server does: a header line, and then the text.
func (in *Instance) logError(process string, e *Error) {
	in.logf(0, process, "Error: %d, Severity: %d, State: %d.", e.Number, e.Class, e.State)
	in.logf(e.Number, process, "%s", e.Message)
}

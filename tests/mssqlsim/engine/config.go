package engine

import "time"

// Config is what an instance is started with. Everything else is on its Disk.
type Config struct {
	// ServerName is @@SERVERNAME at first start; later starts keep the persisted one (FG 7.4).
	ServerName string
	// MachineName is the host name now; empty means ServerName.
	MachineName string
	// Seed feeds every random choice: GUIDs, delays.
	Seed uint64
	// Refuse is the text of a fault refuse that is on from the start, or "".
	Refuse string
	// SAPassword is set at first start, and with ResetSA (--reset-sa-password) at any.
	SAPassword string
	ResetSA    bool
	// Major is SQL Server's major version: 14 (2017), 15, 16 (2022, default) or 17.
	Major int
	// Version is the full ProductVersion; empty means the one of Major.
	Version string
	// Edition as in SERVERPROPERTY('Edition'); empty means Developer Edition (64-bit).
	Edition string
	// HADR is hadrenabled; without it AG statements fail with 35221.
	HADR bool
	// Collation is the server collation; empty means SQL_Latin1_General_CP1_CI_AS.
	Collation string
	// DataPath, LogPath, BackupPath are the default directories; empty means the image's.
	DataPath, LogPath, BackupPath string
	// CPUCount and MemoryKB show in sys.dm_os_sys_info.
	CPUCount int
	MemoryKB int64
	// ProcessID is SERVERPROPERTY('ProcessID').
	ProcessID int
	// TimeZone is that of the container, of which GETDATE and some views speak; nil means UTC.
	TimeZone *time.Location
	// OldErrorLogs are the error logs of earlier runs, the newest first.
	OldErrorLogs [][]ErrorLogRow
	// TCPPort is the TDS port that the listener view shows; 0 means 1433.
	TCPPort int
	// HostDistribution and HostRelease show in sys.dm_os_host_info.
	HostDistribution, HostRelease string
	// PasswordHistory and PasswordMinAge are those of mssql.conf; of the history only the newest password counts.
	PasswordHistory int
	PasswordMinAge  time.Duration
	// PasswordRounds is how often 2025 hashes a password; 0 is once, for schedules in virtual time. Servers that
	// copy each other's hashes need the same.
	PasswordRounds int
	// MachineKey stands for the file secrets/machine-key; empty if it is not known.
	MachineKey string
	// SingleUser is the start with -m: one login at a time, and master can be restored.
	SingleUser bool
	// Agent runs the jobs of msdb. Its host has to carry out RunJob.
	Agent bool
	// TraceFlags are on from the start. Only 3226 has an effect.
	TraceFlags []int
	// Keys makes key pairs for certificates; nil means deterministic ones from Seed.
	Keys KeyMaker
	// Directory returns the SID and the letter in sys.server_principals of an account or group, or no
	// SID. nil is no directory.
	Directory func(name string) (sid []byte, kind string)
	// Foreign is set for a server that stands for one on Windows.
	Foreign *Foreign
	// BackupRatio is the part of its bytes that a compressed backup keeps. Above zero, backup files have a declared
	// [Length], log files do not shrink, and databases count against the capacity of Disk.Files.
	BackupRatio float64
	// Readings selects between unconfirmed facts. Package readings has what real servers have answered.
	Readings Readings
	// Observed turns on what real servers were seen to do.
	Observed Observed
	// SpareMemoryMB is what the container has beyond MemoryKB; nil is enough for anything.
	SpareMemoryMB *int
	// Timings; zero fields take the defaults of DefaultTimings.
	Timings Timings
}

// Timings are the durations that an outside observer can see (FG 4.6).
type Timings struct {
	// PromotionMin and PromotionMax bound the time from FAILOVER accepted to PRIMARY.
	PromotionMin, PromotionMax time.Duration
	// Recovery is the time from PRIMARY until its databases are ONLINE.
	Recovery time.Duration
	// RoleChange is the time from SET (ROLE = SECONDARY) accepted to SECONDARY, and of OFFLINE.
	RoleChange time.Duration
	// Redial is the pause between two connection attempts of a primary to a lost replica.
	Redial time.Duration
	// AttachWait bounds how long SET (ROLE = SECONDARY) looks for a primary before 41104.
	AttachWait time.Duration
	// JoinWait bounds JOIN before 47106.
	JoinWait time.Duration
	// CopyRecovery is how long the copies of a replica that has just become SECONDARY recover: FAILOVER waits for it.
	CopyRecovery time.Duration
	// SeedStep is the time of one tenth of a database's seeding.
	SeedStep time.Duration
	// SeedGigabyte is the time in which a GiB is seeded, where that takes longer.
	SeedGigabyte time.Duration
	// BackupGigabyte is the time in which a GiB is backed up or restored; 0 is no time at all.
	BackupGigabyte time.Duration
	// EncryptionScan is the time in which TDE encrypts or decrypts a database.
	EncryptionScan time.Duration
	Costs
}

// DefaultTimings returns the timings of a small, healthy system.
func DefaultTimings() Timings {
	return Timings{
		PromotionMin:   800 * time.Millisecond,
		PromotionMax:   2 * time.Second,
		Recovery:       300 * time.Millisecond,
		RoleChange:     150 * time.Millisecond,
		Redial:         2 * time.Second,
		AttachWait:     5 * time.Second,
		JoinWait:       30 * time.Second,
		SeedStep:       100 * time.Millisecond,
		SeedGigabyte:   8600 * time.Millisecond, // 1 Gbit/s
		EncryptionScan: 2 * time.Second,
	}
}

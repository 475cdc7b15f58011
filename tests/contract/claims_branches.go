//go:build !windows

package contract

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// failOver kills the primary and makes server 1 the next one.
func (a *AG) failOver(force bool) {
	a.b.Must("kill", a.b.Servers[0].Kill(a.b.ctx))

	if r := a.Failover(1, force); !r.OK() {
		a.b.Stop("the failover: %v", r)
	}

	a.Becomes(1, "PRIMARY")

	if force {
		a.b.Try(1, tsql.ResumeDatabase(a.Databases[0]))
	}

	a.Writes(1)
}

// longBackup begins a full backup on server 0 that takes some seconds, and waits until it shows progress.
func (b *Bench) longBackup(d string) <-chan Reply {
	if !b.Try(0, "EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'2000000'").OK() { // a real server needs pages
		b.Do(0, "CREATE TABLE "+d+".dbo.pages (v char(8000) NOT NULL DEFAULT '')",
			"INSERT INTO "+d+".dbo.pages (v) SELECT TOP (60000) 'x' FROM sys.all_columns a CROSS JOIN "+
				"sys.all_columns b", "BACKUP LOG "+d+" TO DISK = N'NUL'")
	}

	answer := b.background(0, b.longer(time.Minute),
		"BACKUP DATABASE "+d+" TO DISK = N'"+b.file(0, d+".bak")+
			"' WITH CHECKSUM, BUFFERCOUNT = 1, MAXTRANSFERSIZE = 65536")
	b.Until("the backup runs", func() bool { return b.backingUp() != "" })

	return answer
}

// backingUp is the session of server 0 whose full backup is under way; empty if there is none.
func (b *Bench) backingUp() string {
	return b.Peek(0,
		"SELECT ISNULL(CONVERT(varchar(10), MAX(session_id)), '') FROM sys.dm_exec_requests WHERE command = N'BACKUP "+
			"DATABASE' AND percent_complete > 0")
}

// block is an LSN without its slot, padded so that it compares as text.
func block(lsn string) string {
	return (strings.Repeat("0", max(0, 25-len(lsn))) + lsn)[:20]
}

// branches are claims about backups in a group, and across its failovers.
func branches() []Claim {
	return []Claim{
		{
			ID:      "failover-forks",
			Says:    "Does a failover without FORCE start a recovery fork?",
			Source:  "design of backups",
			Servers: 3,
			Readings: []Choice{
				{Reading: "no", Setting: "FailoverForks=false"},
				{Reading: "yes", Setting: "FailoverForks=true"},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Databases: 1})
				before := b.recoveryStatus(0, a.Databases[0], "recovery_fork_guid")
				a.failOver(false)

				if b.recoveryStatus(1, a.Databases[0], "recovery_fork_guid") == before {
					return reads("no", "")
				}

				return reads("yes", "")
			},
		},
		{
			ID:      "log-across-force",
			Says:    "Does a log backup that crosses a forced failover restore onto an older full backup?",
			Source:  "design of backups",
			Servers: 2,
			Readings: []Choice{
				{Reading: "yes", Setting: "ForkNeedsDataBackup=false"},
				{Reading: "no", Setting: "ForkNeedsDataBackup=true"},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				d := a.Databases[0]
				r := restoring{b: b, from: d, to: b.Unique("db"), base: b.file(1, d)}
				b.Do(0, tsql.BackupFull(d, b.file(0, d+".bak")))
				b.Carry(0, 1, d+".bak")
				a.Writes(0)
				a.failOver(true)
				b.Do(1, tsql.BackupLog(d, r.base+"-0.trn"))
				point := b.newest(1, d, "fork_point_lsn") != "NULL"
				b.Do(1, r.full("NORECOVERY"))

				if x := b.Try(1, r.log(0, "RECOVERY")); !x.OK() {
					return reads("no", "%v; fork point: %t", x, point)
				}

				return reads("yes", "fork point: %t", point)
			},
		},
		{
			ID: "recovery-lsn",
			Says: "Where is the block of a new primary's `recovery_lsn`, beside the log backups before and " +
				"after the failover?",
			Source:  "design of backups",
			Servers: 3,
			Readings: []Choice{
				{Reading: "after both", Setting: "RecoveryLSNShown=false"},
				{Reading: "between their ends", Setting: "RecoveryLSNShown=true"},
				{Reading: "before both", Setting: "RecoveryLSNBehind=true"},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Databases: 1})
				d := a.Databases[0]
				end := func(i int) string {
					b.Do(i, tsql.BackupLog(d, b.file(i, d+".trn")))
					return block(b.newest(i, d, "last_lsn"))
				}
				a.Writes(0)
				before := end(0)
				a.Writes(0)
				a.failOver(false)

				switch at := block(a.Copy(1, 1, "recovery_lsn")); {
				case at < before:
					return reads("before both", "")
				case at > end(1):
					return reads("after both", "")
				}

				return reads("between their ends", "")
			},
		},
		{
			ID: "hardened-block",
			Says: "Which block does `last_hardened_lsn` name on a secondary that was taken OFFLINE, " +
				"beside the fork point of its promotion?",
			Source:  "design of backups",
			Servers: 2,
			Readings: []Choice{
				{Reading: "the next one", Setting: "HardenedIsLastBlock=false"},
				{Reading: "its last one", Setting: "HardenedIsLastBlock=true"},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				a.Writes(0)
				b.Do(1, tsql.Offline(tsql.Guard{Group: a.Name}))
				hardened := a.Copy(1, 1, "last_hardened_lsn")
				a.failOver(true)

				switch point := b.recoveryStatus(1, a.Databases[0], "fork_point_lsn"); {
				case hardened == "NULL" || hardened == "" || point == "NULL":
					return reads("", "an LSN is missing")
				case block(hardened) == block(point):
					return reads("the next one", "")
				case block(hardened) < block(point):
					return reads("its last one", "")
				}

				return reads("", "it lies above the fork point")
			},
		},
		{
			ID:      "mark-follows-log",
			Says:    "`last_log_backup_lsn` of a secondary does not name a backup of log that it lacks",
			Source:  "design of backups",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				d := a.Databases[0]
				b.Do(1, tsql.SuspendDatabase(d))
				a.Writes(0)
				b.Do(0, tsql.BackupLog(d, b.file(0, d+".trn")))
				end := b.newest(0, d, "last_lsn")

				return either(!b.Soon(2*time.Second, func() bool {
					return b.recoveryStatus(1, d, "last_log_backup_lsn") == end
				}), "")
			},
		},
		{
			ID: "marks-travel",
			Says: "A new primary knows the differential base of the old one, and its first log backup begins " +
				"where the last one ended",
			Source:  "field guide 2 §17.4",
			Servers: 3,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Databases: 1})
				d := a.Databases[0]
				b.Do(0, tsql.BackupFull(d, b.file(0, d+".bak")))
				full := b.newest(0, d, "backup_set_uuid")
				b.Do(0, tsql.BackupLog(d, b.file(0, d+".trn")))
				end := b.newest(0, d, "last_lsn")
				a.Writes(0)
				a.failOver(false)
				b.Do(1, tsql.BackupLog(d, b.file(1, d+".trn")))
				base, touch := b.dataFile(1, d, "differential_base_guid") == full, b.newest(1, d, "first_lsn") == end

				return either(base && touch, "base: %t; log: %t", base, touch)
			},
		},
		{
			ID:      "log-during-full",
			Says:    "What happens to a log backup on a secondary while the primary takes a full backup?",
			Source:  "design of backups",
			Servers: 2,
			Own:     true,
			Readings: []Choice{
				{Reading: "it runs", Setting: "LogBackupWaitsForFull=false"},
				{Reading: "it waits", Setting: "LogBackupWaitsForFull=true"},
				{Reading: "it is refused", Setting: "LogBackupRefusedDuringFull=true"},
			},
			Try: func(b *Bench) Answer {
				d := b.Make(Group{Replicas: 2, Databases: 1}).Databases[0]
				full := b.longBackup(d)
				log := b.Try(1, "BACKUP LOG "+d+" TO DISK = N'NUL'")
				beside := b.backingUp() != ""
				// the secondary may not have heard of the full backup yet
				for try := 0; try < 20 && log.OK() && b.backingUp() != ""; try++ {
					log = b.Try(1, "BACKUP LOG "+d+" TO DISK = N'NUL'")
				}

				switch r := <-full; {
				case !r.OK():
					return reads("", "the full backup: %v", r)
				case !log.OK():
					return reads("it is refused", "%v", log)
				case beside:
					return reads("it runs", "")
				}

				return reads("it waits", "")
			},
		},
		{
			ID: "killed-backup",
			Says: "A full backup that is killed leaves no row in msdb, the old differential base, " +
				"and a file that is not valid",
			Source: "field guide 2 §17.8",
			Own:    true,
			Try: func(b *Bench) Answer {
				d := b.NewDatabase(0)
				base := b.dataFile(0, d, "differential_base_guid")
				full := b.longBackup(d)
				b.Do(0, "KILL "+b.backingUp())
				<-full
				rows := b.Number(0,
					"SELECT COUNT(*) FROM msdb.dbo.backupset WHERE type = 'D' AND database_name = N'"+d+"'")
				kept, verify := b.dataFile(0, d, "differential_base_guid") == base, b.Try(0,
					"RESTORE VERIFYONLY FROM DISK = N'"+b.file(0, d+".bak")+"'")

				return either(rows == 1 && kept && !verify.OK(), "new rows: %d; base kept: %t; VERIFYONLY: %v",
					rows-1, kept, verify)
			},
		},
		{
			ID: "join-needs-log",
			Says: "A copy that was restored from a later full backup alone is refused with 1478, " +
				"and joins once it has the next log backup",
			Source:  "field guide §1.11",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2})
				b.Do(0, tsql.RetrySeeding(a.Name, b.Servers[1].Name())[0]) // MANUAL
				d := a.AddDatabase()
				r := restoring{b: b, from: d, to: d, base: b.file(1, d)}
				b.Do(0, tsql.BackupFull(d, b.file(0, d+".bak")))
				b.Carry(0, 1, d+".bak")
				b.Do(1, r.full("NORECOVERY"))
				join := "ALTER DATABASE " + d + " SET HADR AVAILABILITY GROUP = " + tsql.Ident(a.Name)
				var early Reply
				b.Until("the secondary knows of the database", func() bool {
					early = b.Try(1, join)
					return !early.Has(41148)
				})

				if early.OK() {
					return either(false, "it joins without a log backup")
				}

				b.Do(0, tsql.BackupLog(d, b.file(0, d+"-0.trn")))
				b.Carry(0, 1, d+"-0.trn")
				late := b.Try(1, r.log(0, "NORECOVERY"), join)

				return either(early.Has(1478) && late.OK(), "%v, then %v", early, late)
			},
		},
	}
}

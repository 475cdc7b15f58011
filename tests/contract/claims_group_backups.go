//go:build !windows

package contract

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// killPrimaryAndFailOver kills server 0, promotes server 1, and writes a row there.
func (a *AG) killPrimaryAndFailOver(force bool) {
	a.b.Kill(0)

	a.b.MustAccept("the failover", a.sendFailover(1, force))

	a.WaitForRole(1, "PRIMARY")

	if force {
		a.b.Try(1, tsql.ResumeDatabase(a.Databases[0]))
	}

	a.WaitForInsert(1)
}

// startSlowBackup begins a full backup on server 0 that takes some seconds, and waits until it shows progress.
func (b *Bench) startSlowBackup(db string) <-chan Reply {
	// A real server has no such fault, and needs much data to be slow.
	if !b.Try(0, "EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'2000000'").OK() {
		b.Do(0, "CREATE TABLE "+db+".dbo.pages (v char(8000) NOT NULL DEFAULT '')",
			"INSERT INTO "+db+".dbo.pages (v) SELECT TOP (60000) 'x' FROM sys.all_columns a CROSS JOIN "+
				"sys.all_columns b", "BACKUP LOG "+db+" TO DISK = N'NUL'")
	}

	answer := b.tryInBackground(0, b.scaleTimeout(time.Minute),
		"BACKUP DATABASE "+db+" TO DISK = N'"+b.filePath(0, db+".bak")+
			"' WITH CHECKSUM, BUFFERCOUNT = 1, MAXTRANSFERSIZE = 65536")
	b.WaitUntil("the backup runs", func() bool { return b.backupSessionID() != "" })

	return answer
}

// backupSessionID returns the ID of the session on server 0 that is taking a full backup, or "".
func (b *Bench) backupSessionID() string {
	return b.TryGet(0,
		"SELECT ISNULL(CONVERT(varchar(10), MAX(session_id)), '') FROM sys.dm_exec_requests WHERE command = N'BACKUP "+
			"DATABASE' AND percent_complete > 0")
}

// logBlockOf returns a decimal LSN without its slot (the last five digits), padded with zeros so that it compares as
// text.
func logBlockOf(lsn string) string {
	return (strings.Repeat("0", max(0, 25-len(lsn))) + lsn)[:20]
}

// groupBackupClaims returns the claims about backups in a group, and across its failovers.
func groupBackupClaims() []Claim {
	return []Claim{
		{
			ID:      "resolving-fork",
			Says:    "Does a restarted replica show the recovery fork of a database while it is RESOLVING?",
			Source:  "Microsoft's page on sys.database_recovery_status",
			Servers: 2,
			Readings: []Choice{
				{Reading: "yes", Setting: "ResolvingHidesFork=false"},
				{Reading: "no", Setting: "ResolvingHidesFork=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				readFork := func() string { return b.recoveryStatus(0, group.Databases[0], "recovery_fork_guid") }

				before := readFork()
				if before == "NULL" || before == noRow {
					b.Abort("the primary shows no fork: %s", before)
				}

				b.Kill(1)
				b.Restart(0)
				group.WaitForRole(0, "RESOLVING")

				// A server accepts logins before it has opened its databases.
				if b.Eventually(10*time.Second, func() bool { return readFork() == before }) {
					return answerWith("yes", "")
				}

				if after := readFork(); after == "NULL" || after == noRow {
					return answerWith("no", "%s", after)
				}

				return answerWith("", "it shows another fork")
			},
		},
		{
			ID:      "failover-forks",
			Says:    "Does a failover without FORCE start a recovery fork?",
			Source:  noSource,
			Servers: 3,
			Readings: []Choice{
				{Reading: "no", Setting: "FailoverForks=false"},
				{Reading: "yes", Setting: "FailoverForks=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				before := b.recoveryStatus(0, group.Databases[0], "recovery_fork_guid")
				group.killPrimaryAndFailOver(withoutForce)

				if b.recoveryStatus(1, group.Databases[0], "recovery_fork_guid") == before {
					return answerWith("no", "")
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:      "log-across-force",
			Says:    "Does a log backup that crosses a forced failover restore onto an older full backup?",
			Source:  noSource,
			Servers: 2,
			Readings: []Choice{
				{Reading: "yes", Setting: "ForkNeedsDataBackup=false"},
				{Reading: "no", Setting: "ForkNeedsDataBackup=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				chain := backupChain{b: b, source: db, target: b.UniqueName("db"), stem: b.filePath(1, db)}
				b.Do(0, tsql.BackupFull(db, b.filePath(0, db+".bak")))
				b.CopyBackup(0, 1, db+".bak")
				group.WaitForInsert(0)
				group.killPrimaryAndFailOver(withForce)
				b.Do(1, tsql.BackupLog(db, chain.stem+"-0.trn"))
				forkPoint := b.lastBackupSet(1, db, "fork_point_lsn") != "NULL"
				b.Do(1, chain.restoreFullSQL("NORECOVERY"))

				if x := b.Try(1, chain.restoreLogSQL(0, "RECOVERY")); !x.OK() {
					return answerWith("no", "%v; fork point: %t", x, forkPoint)
				}

				return answerWith("yes", "fork point: %t", forkPoint)
			},
		},
		{
			ID: "recovery-lsn",
			Says: "Where is the block of a new primary's `recovery_lsn`, beside the log backups before and " +
				"after the failover?",
			Source:  "FG 3.6",
			Servers: 3,
			Readings: []Choice{
				{Reading: "after both", Setting: "RecoveryLSNShown=false"},
				{Reading: "between their ends", Setting: "RecoveryLSNShown=true"},
				{Reading: "before both", Setting: "RecoveryLSNBehind=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				db := group.Databases[0]
				end := func(i int) string {
					b.Do(i, tsql.BackupLog(db, b.filePath(i, db+".trn")))
					return logBlockOf(b.lastBackupSet(i, db, "last_lsn"))
				}
				group.WaitForInsert(0)
				before := end(0)
				group.WaitForInsert(0)
				group.killPrimaryAndFailOver(withoutForce)

				switch at := logBlockOf(group.CopyState(1, 1, "recovery_lsn")); {
				case at < before:
					return answerWith("before both", "")
				case at > end(1):
					return answerWith("after both", "")
				}

				return answerWith("between their ends", "")
			},
		},
		{
			ID: "hardened-block",
			Says: "Which block does `last_hardened_lsn` name on a secondary that was taken OFFLINE, " +
				"beside the fork point of its promotion?",
			Source:  "FG 3.6",
			Servers: 2,
			Readings: []Choice{
				{Reading: "the next one", Setting: "HardenedIsLastBlock=false"},
				{Reading: "its last one", Setting: "HardenedIsLastBlock=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				group.WaitForInsert(0)
				b.Do(1, tsql.Offline(tsql.Guard{Group: group.Name}))
				hardened := group.CopyState(1, 1, "last_hardened_lsn")
				group.killPrimaryAndFailOver(withForce)

				switch forkPoint := b.recoveryStatus(1, group.Databases[0], "fork_point_lsn"); {
				case hardened == "NULL" || hardened == "" || forkPoint == "NULL":
					return answerWith("", "an LSN is missing")
				case logBlockOf(hardened) == logBlockOf(forkPoint):
					return answerWith("the next one", "")
				case logBlockOf(hardened) < logBlockOf(forkPoint):
					return answerWith("its last one", "")
				}

				return answerWith("", "it lies above the fork point")
			},
		},
		{
			ID:      "mark-follows-log",
			Says:    "`last_log_backup_lsn` of a secondary does not name a backup of log that it lacks",
			Source:  noSource,
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				b.Do(1, tsql.SuspendDatabase(db))
				group.WaitForInsert(0)
				b.Do(0, tsql.BackupLog(db, b.filePath(0, db+".trn")))
				end := b.lastBackupSet(0, db, "last_lsn")

				return holdsIf(!b.Eventually(2*time.Second, func() bool {
					return b.recoveryStatus(1, db, "last_log_backup_lsn") == end
				}), "")
			},
		},
		{
			ID: "marks-travel",
			Says: "A new primary knows the differential base of the old one, and its first log backup begins " +
				"where the last one ended",
			Source:  docsPage + "*Offload supported backups to secondary replicas of an availability group*",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				db := group.Databases[0]
				b.Do(0, tsql.BackupFull(db, b.filePath(0, db+".bak")))
				full := b.lastBackupSet(0, db, "backup_set_uuid")
				b.Do(0, tsql.BackupLog(db, b.filePath(0, db+".trn")))
				end := b.lastBackupSet(0, db, "last_lsn")
				group.WaitForInsert(0)
				group.killPrimaryAndFailOver(withoutForce)
				b.Do(1, tsql.BackupLog(db, b.filePath(1, db+".trn")))
				base := b.dataFile(1, db, "differential_base_guid") == full
				isContiguous := b.lastBackupSet(1, db, "first_lsn") == end

				return holdsIf(base && isContiguous, "base: %t; log: %t", base, isContiguous)
			},
		},
		{
			ID:        "log-during-full",
			Says:      "What happens to a log backup on a secondary while the primary takes a full backup?",
			Source:    docsPage + "*Offload supported backups to secondary replicas of an availability group*",
			Servers:   2,
			Dedicated: true,
			Readings: []Choice{
				{Reading: "it runs", Setting: "LogBackupWaitsForFull=false"},
				{Reading: "it waits", Setting: "LogBackupWaitsForFull=true"},
				{Reading: "it is refused", Setting: "LogBackupRefusedDuringFull=true"},
			},
			Try: func(b *Bench) Answer {
				db := b.NewGroup(Group{Replicas: 2, Databases: 1}).Databases[0]
				full := b.startSlowBackup(db)
				log := b.Try(1, "BACKUP LOG "+db+" TO DISK = N'NUL'")
				ranConcurrently := b.backupSessionID() != ""
				// Repeat it, because the secondary may not know of the full backup yet.
				for try := 0; try < 20 && log.OK() && b.backupSessionID() != ""; try++ {
					log = b.Try(1, "BACKUP LOG "+db+" TO DISK = N'NUL'")
				}

				switch r := <-full; {
				case !r.OK():
					return answerWith("", "the full backup: %v", r)
				case !log.OK():
					return answerWith("it is refused", "%v", log)
				case ranConcurrently:
					return answerWith("it runs", "")
				}

				return answerWith("it waits", "")
			},
		},
		{
			ID: "killed-backup",
			Says: "A full backup that is killed leaves no row in msdb, the old differential base, " +
				"and a file that is not valid",
			Source:    noSource,
			Dedicated: true,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				base := b.dataFile(0, db, "differential_base_guid")
				full := b.startSlowBackup(db)
				b.Do(0, "KILL "+b.backupSessionID())
				<-full
				rows := b.GetInt(0,
					"SELECT COUNT(*) FROM msdb.dbo.backupset WHERE type = 'D' AND database_name = N'"+db+"'")
				kept := b.dataFile(0, db, "differential_base_guid") == base
				verify := b.Try(0, "RESTORE VERIFYONLY FROM DISK = N'"+b.filePath(0, db+".bak")+"'")

				return holdsIf(rows == 1 && kept && !verify.OK(), "new rows: %d; base kept: %t; VERIFYONLY: %v",
					rows-1, kept, verify)
			},
		},
		{
			ID: "join-needs-log",
			Says: "A copy that was restored from a later full backup alone is refused with 1478, " +
				"and joins once it has the next log backup",
			Source:  "FG 1.11",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				// This sets SEEDING_MODE = MANUAL, so server 1 gets no new copies.
				b.Do(0, tsql.RetrySeeding(group.Name, b.Servers[1].Name())[0])
				db := group.AddDatabase()
				chain := backupChain{b: b, source: db, target: db, stem: b.filePath(1, db)}
				b.Do(0, tsql.BackupFull(db, b.filePath(0, db+".bak")))
				b.CopyBackup(0, 1, db+".bak")
				b.Do(1, chain.restoreFullSQL("NORECOVERY"))
				join := "ALTER DATABASE " + db + " SET HADR AVAILABILITY GROUP = " + tsql.Ident(group.Name)
				var early Reply
				b.WaitUntil("the secondary knows of the database", func() bool {
					early = b.Try(1, join)
					return !early.HasError(msgDatabaseNotInGroup)
				})

				if early.OK() {
					return holdsIf(false, "it joins without a log backup")
				}

				b.Do(0, tsql.BackupLog(db, b.filePath(0, db+"-0.trn")))
				b.CopyBackup(0, 1, db+"-0.trn")
				late := b.Try(1, chain.restoreLogSQL(0, "NORECOVERY"), join)

				return holdsIf(early.HasError(msgLogTruncated) && late.OK(), "%v, then %v", early, late)
			},
		},
	}
}

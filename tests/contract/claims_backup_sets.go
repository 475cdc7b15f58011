//go:build !windows

package contract

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// lastBackupSet reads a column of the last row of backupset for a database.
func (b *Bench) lastBackupSet(i int, database, column string) string {
	return b.Get(i,
		"SELECT TOP 1 ISNULL(CONVERT(varchar(40), "+column+
			"), 'NULL') FROM msdb.dbo.backupset WHERE database_name = N'"+
			database+"' ORDER BY backup_set_id DESC")
}

// dataFile reads a column of the data file's row in sys.master_files.
func (b *Bench) dataFile(i int, database, column string) string {
	return b.Get(i,
		"SELECT ISNULL(CONVERT(varchar(40), "+column+
			"), 'NULL') FROM sys.master_files WHERE file_id = 1 AND database_id = DB_ID(N'"+database+"')")
}

// recoveryStatus reads a column of sys.database_recovery_status.
func (b *Bench) recoveryStatus(i int, database, column string) string {
	return b.Get(i,
		"SELECT ISNULL(CONVERT(varchar(40), "+column+
			"), 'NULL') FROM sys.database_recovery_status WHERE database_id = DB_ID(N'"+database+"')")
}

// timeBetweenCommits returns a local time of server 0 that is later than all past commits, and earlier than all future
// ones.
func (b *Bench) timeBetweenCommits() string {
	const clock = "SELECT CONVERT(varchar(23), GETDATE(), 126)"
	last := b.Get(0, clock)
	b.WaitUntil("time has passed", func() bool { return b.Get(0, clock) > last })
	at := b.Get(0, clock)
	b.WaitUntil("time has passed", func() bool { return b.Get(0, clock) > at })

	return at
}

// backupSetClaims returns the claims about the files, the history and the restores of one server.
func backupSetClaims() []Claim {
	return []Claim{
		{
			ID: "logs-touch",
			Says: "Each log backup begins at the last LSN of the one before, also without a change, " +
				"and `last_log_backup_lsn` is that LSN",
			Source: docsPage + "*backupset*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(1)
				last := b.lastBackupSet(0, chain.source, "last_lsn")
				b.Do(0, tsql.BackupLog(chain.source, chain.stem+"-1.trn"))
				areContiguous := b.lastBackupSet(0, chain.source, "first_lsn") == last
				viewAgrees := b.recoveryStatus(0, chain.source, "last_log_backup_lsn") ==
					b.lastBackupSet(0, chain.source, "last_lsn")

				return holdsIf(areContiguous && viewAgrees,
					"they touch: %t; the view agrees: %t", areContiguous, viewAgrees)
			},
		},
		{
			ID: "base-guid",
			Says: "`differential_base_guid` of the data file and of a differential is the last full backup that " +
				"was not COPY_ONLY",
			Source: "FG 9.9",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				full := b.lastBackupSet(0, chain.source, "backup_set_uuid")
				b.Do(0, "BACKUP DATABASE "+chain.source+" TO DISK = N'NUL' WITH COPY_ONLY",
					tsql.BackupDifferential(chain.source, chain.stem+".dif"))
				file := b.dataFile(0, chain.source, "differential_base_guid") == full
				set := b.lastBackupSet(0, chain.source, "differential_base_guid") == full

				return holdsIf(file && set, "file: %t; differential: %t", file, set)
			},
		},
		{
			ID:     "whole-seconds",
			Says:   "Start and finish of a backup have whole seconds in msdb",
			Source: noSource,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(2)
				n := b.GetInt(0,
					"SELECT SUM(DATEPART(millisecond, backup_start_date) + DATEPART(millisecond, "+
						"backup_finish_date)) FROM msdb.dbo.backupset WHERE database_name = N'"+chain.source+"'")

				return holdsIf(n == 0, "fractions: %t", n != 0)
			},
		},
		{
			ID: "log-end-is-text",
			Says: "`log_end_lsn` of `sys.dm_db_log_stats` is text of three hexadecimal parts, " +
				"and moves with a commit",
			Source: docsPage + "*sys.dm_db_log_stats*",
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				end := "SELECT log_end_lsn FROM sys.dm_db_log_stats(DB_ID(N'" + db + "'))"
				before := b.Get(0, end)
				b.Do(0, "INSERT INTO "+db+".dbo.t (v) VALUES (1)")
				parts := strings.Count(before, ":") + 1
				moved := b.Get(0, end) != before

				return holdsIf(parts == 3 && moved, "%d parts; moved: %t", parts, moved)
			},
		},
		{
			ID:     "cut-short",
			Says:   "A backup file that lacks its end is not restored (3203)",
			Source: "FG 9.11",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)"+strings.Repeat(", (1)", 99),
					"BACKUP DATABASE "+chain.source+" TO DISK = N'"+chain.stem+".bak' WITH FORMAT, CHECKSUM")
				name := "data/" + chain.source + ".bak"
				content, err := b.Servers[0].Read(b.ctx, name)
				b.Must("read the backup", err)
				b.Must("cut it", b.Servers[0].Write(b.ctx, name, content[:len(content)/2]))
				header := b.Try(0, "RESTORE HEADERONLY FROM DISK = N'"+chain.stem+".bak'")
				restore := b.Try(0, chain.restoreFullSQL("RECOVERY"))

				return holdsIf(restore.HasError(3203), "header: %v; restore: %v", header, restore)
			},
		},
		{
			ID: "redo-start",
			Says: "While a database is RESTORING, `redo_start_lsn` is the last LSN of the log that was restored " +
				"last, also after a restart",
			Source:    docsPage + "*sys.master_files*",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(1)
				b.Do(0, chain.restoreFullSQL("NORECOVERY"), chain.restoreLogSQL(0, "NORECOVERY"))
				b.Restart(0)
				lsn := b.dataFile(0, chain.target, "redo_start_lsn") == b.lastBackupSet(0, chain.source, "last_lsn")
				fork := b.dataFile(0, chain.target, "redo_start_fork_guid") ==
					b.lastBackupSet(0, chain.source, "last_recovery_fork_guid")

				return holdsIf(lsn && fork, "LSN: %t; fork: %t", lsn, fork)
			},
		},
		{
			ID: "restored-identity",
			Says: "A database that is restored under another name keeps its family GUID, and gets a database GUID " +
				"and a recovery fork of its own",
			Source: docsPage + "*backupset*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, chain.restoreFullSQL("RECOVERY"))
				same := func(column string) bool {
					return b.recoveryStatus(0, chain.source, column) == b.recoveryStatus(0, chain.target, column)
				}
				family := same("family_guid")
				database := same("database_guid")
				fork := same("recovery_fork_guid")

				return holdsIf(family && !database && !fork, "same family: %t, database: %t, fork: %t",
					family, database, fork)
			},
		},
		{
			ID: "stop-at-again",
			Says: "A log that was restored up to STOPAT can be restored again to a later time, " +
				"and not to an earlier one (4335)",
			Source: noSource,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				var at [3]string
				for i := range at {
					b.Do(0, "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)")
					at[i] = "NORECOVERY, STOPAT = '" + b.timeBetweenCommits() + "'"
				}

				b.Do(0, "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)",
					tsql.BackupLog(chain.source, chain.stem+"-0.trn"), chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(0, at[1]), chain.restoreLogSQL(0, at[2]))
				back := b.Try(0, chain.restoreLogSQL(0, at[0]))
				b.Do(0, "RESTORE DATABASE "+chain.target+" WITH RECOVERY")
				rows := b.GetInt(0, "SELECT COUNT(*) FROM "+chain.target+".dbo.t")

				return holdsIf(back.HasError(4335) && rows == 3, "earlier: %v; %d of 4 rows", back, rows)
			},
		},
		{
			ID: "stop-after-log",
			Says: "STOPAT after the end of a log is answered with 4322, and the database stays RESTORING in " +
				"spite of RECOVERY",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(1)
				b.Do(0, chain.restoreFullSQL("NORECOVERY"))
				messages, reply := b.TryWithMessages(0, chain.restoreLogSQL(0, "RECOVERY, STOPAT = '2999-01-01'"))
				_, n := messages.withNumber(4322)
				state := b.databaseState(0, chain.target)

				return holdsIf(reply.OK() && n == 1 && state == "RESTORING", "%v; 4322: %t; %s", reply, n == 1, state)
			},
		},
		{
			ID:     "last-good-check",
			Says:   "`LastGoodCheckDbTime` is recent only after DBCC CHECKDB has passed, also with PHYSICAL_ONLY",
			Source: docsPage + "*DATABASEPROPERTYEX*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				recent := "SELECT CASE WHEN DATEDIFF(day, CONVERT(datetime, DATABASEPROPERTYEX(N'" + chain.source +
					"', 'LastGoodCheckDbTime')), GETDATE()) < 2 THEN 'yes' ELSE 'no' END"
				before := b.Get(0, recent)
				const physicalOnly = true
				b.Do(0, tsql.CheckDatabase(chain.source, physicalOnly), tsql.CheckProgress(), tsql.LastChecks())
				after := b.Get(0, recent)

				return holdsIf(before == "no" && after == "yes", "recent before: %s; after: %s", before, after)
			},
		},
		{
			ID:     "properties-travel",
			Says:   "An extended property of a database comes back with its log, and CHECKDB of the copy is silent",
			Source: docsPage + "*DBCC CHECKDB*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, "EXEC "+chain.source+".sys.sp_addextendedproperty @name = N'marker', @value = N'7'",
					tsql.BackupLog(chain.source, chain.stem+"-0.trn"), chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(0, "RECOVERY"))
				value := b.Get(0,
					"SELECT CONVERT(nvarchar(10), value) FROM "+chain.target+
						".sys.extended_properties WHERE class = 0 AND name = N'marker'")
				messages, check := b.TryWithMessages(0,
					fmt.Sprintf("DBCC CHECKDB (N'%s') WITH NO_INFOMSGS, ALL_ERRORMSGS", chain.target))

				return holdsIf(value == "7" && check.OK() && len(messages) == 0,
					"value %s; CHECKDB: %v with %d messages", value, check, len(messages))
			},
		},
		{
			ID:      "restore-adds-set",
			Says:    "Does RESTORE add the set to `backupset` of a server that did not write it?",
			Source:  noSource,
			Servers: 2,
			Readings: []Choice{
				{Reading: "no", Setting: "RestoreAddsBackupSet=false"},
				{Reading: "yes", Setting: "RestoreAddsBackupSet=true"},
			},
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.CopyBackup(0, 1, chain.source+".bak")
				chain.stem = b.filePath(1, chain.source)
				b.Do(1, chain.restoreFullSQL("RECOVERY"))

				countSets := "SELECT COUNT(*) FROM msdb.dbo.backupset WHERE database_name = N'" + chain.source + "'"
				if b.GetInt(1, countSets) > 0 {
					return answerWith("yes", "")
				}

				return answerWith("no", "")
			},
		},
	}
}

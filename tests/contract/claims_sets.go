//go:build !windows

package contract

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// newest reads a column of the last row of backupset for a database.
func (b *Bench) newest(i int, database, column string) string {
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

// moment is a local time of server 0 after all that was committed there, and before all that will be.
func (b *Bench) moment() string {
	const clock = "SELECT CONVERT(varchar(23), GETDATE(), 126)"
	last := b.Get(0, clock)
	b.Until("time has passed", func() bool { return b.Get(0, clock) > last })
	at := b.Get(0, clock)
	b.Until("time has passed", func() bool { return b.Get(0, clock) > at })

	return at
}

// sets are claims about the files, the history and the restores of one server.
func sets() []Claim {
	return []Claim{
		{
			ID: "logs-touch",
			Says: "Each log backup begins at the last LSN of the one before, also without a change, " +
				"and `last_log_backup_lsn` is that LSN",
			Source: documented + "*backupset*",
			Try: func(b *Bench) Answer {
				r := b.chain(1)
				last := b.newest(0, r.from, "last_lsn")
				b.Do(0, tsql.BackupLog(r.from, r.base+"-1.trn"))
				touch, shown := b.newest(0, r.from, "first_lsn") == last, b.recoveryStatus(0, r.from,
					"last_log_backup_lsn") == b.newest(0, r.from, "last_lsn")

				return either(touch && shown, "they touch: %t; the view agrees: %t", touch, shown)
			},
		},
		{
			ID: "base-guid",
			Says: "`differential_base_guid` of the data file and of a differential is the last full backup that " +
				"was not COPY_ONLY",
			Source: "field guide 2 §18.2",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				full := b.newest(0, r.from, "backup_set_uuid")
				b.Do(0, "BACKUP DATABASE "+r.from+" TO DISK = N'NUL' WITH COPY_ONLY",
					tsql.BackupDifferential(r.from, r.base+".dif"))
				file, set := b.dataFile(0, r.from, "differential_base_guid") == full,
					b.newest(0, r.from, "differential_base_guid") == full

				return either(file && set, "file: %t; differential: %t", file, set)
			},
		},
		{
			ID:     "whole-seconds",
			Says:   "Start and finish of a backup have whole seconds in msdb",
			Source: "general knowledge",
			Try: func(b *Bench) Answer {
				r := b.chain(2)
				n := b.Number(0,
					"SELECT SUM(DATEPART(millisecond, backup_start_date) + DATEPART(millisecond, "+
						"backup_finish_date)) FROM msdb.dbo.backupset WHERE database_name = N'"+r.from+"'")

				return either(n == 0, "fractions: %t", n != 0)
			},
		},
		{
			ID: "log-end-is-text",
			Says: "`log_end_lsn` of `sys.dm_db_log_stats` is text of three hexadecimal parts, " +
				"and moves with a commit",
			Source: documented + "*sys.dm_db_log_stats*",
			Try: func(b *Bench) Answer {
				d := b.NewDatabase(0)
				end := "SELECT log_end_lsn FROM sys.dm_db_log_stats(DB_ID(N'" + d + "'))"
				before := b.Get(0, end)
				b.Do(0, "INSERT INTO "+d+".dbo.t (v) VALUES (1)")
				parts, moved := strings.Count(before, ":")+1, b.Get(0, end) != before

				return either(parts == 3 && moved, "%d parts; moved: %t", parts, moved)
			},
		},
		{
			ID:     "cut-short",
			Says:   "A backup file that lacks its end is not restored (3203)",
			Source: "general knowledge",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, "INSERT INTO "+r.from+".dbo.t (v) VALUES (1)"+strings.Repeat(", (1)", 99),
					"BACKUP DATABASE "+r.from+" TO DISK = N'"+r.base+".bak' WITH FORMAT, CHECKSUM")
				name := "data/" + r.from + ".bak"
				content, err := b.Servers[0].Read(b.ctx, name)
				b.Must("read the backup", err)
				b.Must("cut it", b.Servers[0].Write(b.ctx, name, content[:len(content)/2]))
				header := b.Try(0, "RESTORE HEADERONLY FROM DISK = N'"+r.base+".bak'")
				restore := b.Try(0, r.full("RECOVERY"))

				return either(restore.Has(3203), "header: %v; restore: %v", header, restore)
			},
		},
		{
			ID: "redo-start",
			Says: "While a database is RESTORING, `redo_start_lsn` is the last LSN of the log that was restored " +
				"last, also after a restart",
			Source: documented + "*sys.master_files*",
			Own:    true,
			Try: func(b *Bench) Answer {
				r := b.chain(1)
				b.Do(0, r.full("NORECOVERY"), r.log(0, "NORECOVERY"))
				b.Restart(0)
				lsn := b.dataFile(0, r.to, "redo_start_lsn") == b.newest(0, r.from, "last_lsn")
				fork := b.dataFile(0, r.to, "redo_start_fork_guid") == b.newest(0, r.from, "last_recovery_fork_guid")

				return either(lsn && fork, "LSN: %t; fork: %t", lsn, fork)
			},
		},
		{
			ID: "restored-identity",
			Says: "A database that is restored under another name keeps its family GUID, and gets a database GUID " +
				"and a recovery fork of its own",
			Source: documented + "*backupset*",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, r.full("RECOVERY"))
				same := func(column string) bool {
					return b.recoveryStatus(0, r.from, column) == b.recoveryStatus(0, r.to, column)
				}
				family := same("family_guid")
				database := same("database_guid")
				fork := same("recovery_fork_guid")

				return either(family && !database && !fork, "same family: %t, database: %t, fork: %t",
					family, database, fork)
			},
		},
		{
			ID: "stop-at-again",
			Says: "A log that was restored up to STOPAT can be restored again to a later time, " +
				"and not to an earlier one (4335)",
			Source: "another simulator's probes of 2025",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				var at [3]string
				for i := range at {
					b.Do(0, "INSERT INTO "+r.from+".dbo.t (v) VALUES (1)")
					at[i] = "NORECOVERY, STOPAT = '" + b.moment() + "'"
				}

				b.Do(0, "INSERT INTO "+r.from+".dbo.t (v) VALUES (1)",
					tsql.BackupLog(r.from, r.base+"-0.trn"), r.full("NORECOVERY"), r.log(0, at[1]), r.log(0, at[2]))
				back := b.Try(0, r.log(0, at[0]))
				b.Do(0, "RESTORE DATABASE "+r.to+" WITH RECOVERY")
				rows := b.Number(0, "SELECT COUNT(*) FROM "+r.to+".dbo.t")

				return either(back.Has(4335) && rows == 3, "earlier: %v; %d of 4 rows", back, rows)
			},
		},
		{
			ID: "stop-after-log",
			Says: "STOPAT after the end of a log is answered with 4322, and the database stays RESTORING in " +
				"spite of RECOVERY",
			Source: "field guide 2 §18.1",
			Try: func(b *Bench) Answer {
				r := b.chain(1)
				b.Do(0, r.full("NORECOVERY"))
				said, reply := b.Says(0, r.log(0, "RECOVERY, STOPAT = '2999-01-01'"))
				_, n := said.find(4322)
				state := b.state(0, r.to)

				return either(reply.OK() && n == 1 && state == "RESTORING", "%v; 4322: %t; %s", reply, n == 1, state)
			},
		},
		{
			ID:     "last-good-check",
			Says:   "`LastGoodCheckDbTime` is recent only after DBCC CHECKDB has passed, also with PHYSICAL_ONLY",
			Source: documented + "*DATABASEPROPERTYEX*",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				recent := "SELECT CASE WHEN DATEDIFF(day, CONVERT(datetime, DATABASEPROPERTYEX(N'" + r.from +
					"', 'LastGoodCheckDbTime')), GETDATE()) < 2 THEN 'yes' ELSE 'no' END"
				before := b.Get(0, recent)
				b.Do(0, tsql.CheckDatabase(r.from, true), tsql.CheckProgress(), tsql.LastChecks())
				after := b.Get(0, recent)

				return either(before == "no" && after == "yes", "recent before: %s; after: %s", before, after)
			},
		},
		{
			ID:     "properties-travel",
			Says:   "An extended property of a database comes back with its log, and CHECKDB of the copy is silent",
			Source: "field guide 2 §18.6",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, "EXEC "+r.from+".sys.sp_addextendedproperty @name = N'marker', @value = N'7'",
					tsql.BackupLog(r.from, r.base+"-0.trn"), r.full("NORECOVERY"), r.log(0, "RECOVERY"))
				value := b.Get(0,
					"SELECT CONVERT(nvarchar(10), value) FROM "+r.to+
						".sys.extended_properties WHERE class = 0 AND name = N'marker'")
				said, check := b.Says(0, fmt.Sprintf("DBCC CHECKDB (N'%s') WITH NO_INFOMSGS, ALL_ERRORMSGS", r.to))

				return either(value == "7" && check.OK() && len(said) == 0, "value %s; CHECKDB: %v with %d messages",
					value, check, len(said))
			},
		},
		{
			ID:      "restore-adds-set",
			Says:    "Does RESTORE add the set to `backupset` of a server that did not write it?",
			Source:  "field guide 2 §17.5",
			Servers: 2,
			Readings: []Choice{
				{Reading: "no", Setting: "RestoreAddsBackupSet=false"},
				{Reading: "yes", Setting: "RestoreAddsBackupSet=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Carry(0, 1, r.from+".bak")
				r.base = b.file(1, r.from)
				b.Do(1, r.full("RECOVERY"))

				if b.Number(1, "SELECT COUNT(*) FROM msdb.dbo.backupset WHERE database_name = N'"+r.from+"'") > 0 {
					return reads("yes", "")
				}

				return reads("no", "")
			},
		},
	}
}

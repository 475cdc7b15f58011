//go:build !windows

package contract

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// backupClaims returns the claims about which backups and restores a server accepts.
func backupClaims() []Claim {
	return []Claim{
		{
			ID:     "log-without-full",
			Says:   "BACKUP LOG of a database that was never backed up is refused with 4214",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				db := b.newDatabaseWithoutBackup()
				return holdsIfRefused(b.Try(0, tsql.BackupLog(db, b.filePath(0, db+".trn"))), 4214)
			},
		},
		{
			ID:     "log-simple",
			Says:   "BACKUP LOG under the simple recovery model is refused with 4208",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				db := b.newDatabaseWithoutBackup()
				b.Do(0, "ALTER DATABASE "+db+" SET RECOVERY SIMPLE")

				return holdsIfRefused(b.Try(0, tsql.BackupLog(db, b.filePath(0, db+".trn"))), 4208)
			},
		},
		{
			ID:          "backup-of-deleted-files",
			Says:        "Does BACKUP save a database whose files were deleted while the server has them open?",
			Source:      noSource,
			Dedicated:   true,
			Unsimulated: "a database has no files of its own",
			Readings:    []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)")

				for _, suffix := range []string{".mdf", "_log.ldf"} {
					if b.Servers[0].Remove(b.ctx, "data/"+chain.source+suffix) != nil {
						b.Abort("the database's file *%s cannot be deleted", suffix)
					}
				}

				backup := b.Try(0, chain.overwriteFullSQL())
				if backup.Refused() {
					return answerWith("no", "BACKUP: %v", backup)
				}

				b.MustAccept("BACKUP", backup)
				b.Do(0, chain.restoreFullSQL("RECOVERY"))

				if b.GetInt(0, "SELECT COUNT(*) FROM "+chain.target+".dbo.t") != 1 {
					return answerWith("no", "the backup lacks a row")
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:     "modified-pages",
			Says:   "modified_extent_page_count, read from master, rises with changes and falls with a full backup",
			Source: "https://www.red-gate.com/simple-talk/blogs/news-differential-backup/",
			Try: func(b *Bench) Answer {
				db := b.newDatabaseWithoutBackup()
				modifiedPagesAfter := func(batches ...string) int64 {
					b.Do(0, batches...)
					return b.GetInt(0, "SELECT SUM(modified_extent_page_count) FROM "+db+".sys.dm_db_file_space_usage")
				}
				first := modifiedPagesAfter("CREATE TABLE "+db+".dbo.wide (v varchar(max))", tsql.BackupToNull(db))
				insert := "INSERT INTO " + db + ".dbo.wide VALUES (REPLICATE(CONVERT(varchar(max), 'x'), 1048576))"
				changed := modifiedPagesAfter(insert, insert)
				rises := changed >= first+200
				falls := modifiedPagesAfter(tsql.BackupToNull(db)) < changed-100

				return holdsIf(rises && falls, "rises: %t; falls: %t", rises, falls)
			},
		},
		{
			ID:     "copy-only-is-no-base",
			Says:   "A COPY_ONLY full backup begins no chain: logs are refused with 4214, differentials with 3035",
			Source: docsPage + "*Copy-only backups*",
			Try: func(b *Bench) Answer {
				db := b.newDatabaseWithoutBackup()
				b.Do(0, "BACKUP DATABASE "+db+" TO DISK = N'NUL' WITH COPY_ONLY")
				log := b.Try(0, tsql.BackupLog(db, b.filePath(0, db+".trn")))
				diff := b.Try(0, tsql.BackupDifferential(db, b.filePath(0, db+".dif")))

				return holdsIf(log.HasError(4214) && diff.HasError(3035), "log: %v; differential: %v", log, diff)
			},
		},
		{
			ID:       "copy-only-for-group",
			Says:     "Does ADD DATABASE take a database whose only backup is COPY_ONLY?",
			Source:   evariops + "src/MsSqlOperator/Services/SqlServer/SqlAgManager.cs",
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				db := b.newDatabaseWithoutBackup()
				b.Do(0, "BACKUP DATABASE "+db+" TO DISK = N'NUL' WITH COPY_ONLY")

				if r := b.Try(0, tsql.AddDatabase(group.Name, db)); !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "accepted")
			},
		},
		{
			ID:      "secondary-backups-2022",
			Says:    "Up to 2022 a secondary takes COPY_ONLY full and log backups; others are refused with 3059",
			Source:  docsPage + "*Offload supported backups to secondary replicas of an availability group*",
			Servers: 3,
			To:      16,
			Try: func(b *Bench) Answer {
				full, copyOnly, log, diff := b.tryBackupsOnSecondary()

				refusesOthers := full.HasError(3059) && diff.HasError(3059)

				return holdsIf(copyOnly.OK() && log.OK() && refusesOthers,
					"full: %v; COPY_ONLY: %v; log: %v; differential: %v", full, copyOnly, log, diff)
			},
		},
		{
			ID:      "secondary-backups-2025",
			Says:    "From 2025 on a secondary takes every kind of backup",
			Source:  docsPage + "*Offload supported backups to secondary replicas of an availability group*",
			Servers: 3,
			From:    17,
			Try: func(b *Bench) Answer {
				full, copyOnly, log, diff := b.tryBackupsOnSecondary()

				acceptsOthers := full.OK() && diff.OK()

				return holdsIf(copyOnly.OK() && log.OK() && acceptsOthers,
					"full: %v; COPY_ONLY: %v; log: %v; differential: %v", full, copyOnly, log, diff)
			},
		},
		{
			ID:      "disconnected-secondary-backup",
			Says:    "A secondary that is not connected refuses every backup with 3062",
			Source:  docsPage + "*Offload supported backups to secondary replicas of an availability group*",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				b.Kill(0)
				b.WaitUntil("the copy stands still", func() bool { return group.IsNotSynchronizing(1, 1) })

				r := b.Try(1, "BACKUP DATABASE "+group.Databases[0]+" TO DISK = N'NUL' WITH COPY_ONLY")

				return holdsIfRefused(r, 3062)
			},
		},
		{
			ID:     "header-columns",
			Says:   "RESTORE HEADERONLY has 56 columns on 2019 and 59 on 2022",
			Source: docsPage + "*RESTORE HEADERONLY*",
			From:   15,
			To:     16,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				f := b.filePath(0, db+".bak")
				b.Do(0, tsql.BackupFull(db, f))

				r := b.Try(0, "RESTORE HEADERONLY FROM DISK = "+tsql.Literal(f))
				if !r.OK() {
					return holdsIf(false, "%v", r)
				}

				want := 56
				if strings.HasPrefix(b.Get(0, tsql.ProductVersion()), "16.") {
					want = 59
				}

				n := len(r.Results[0].Columns)

				return holdsIf(n == want, "%d columns", n)
			},
		},
		{
			ID:     "log-after-recovery",
			Says:   "After a full backup was restored with RECOVERY, a log is refused with 3117",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(1)
				b.Do(0, chain.restoreFullSQL("RECOVERY"))

				return holdsIfRefused(b.Try(0, chain.restoreLogSQL(0, "NORECOVERY")), 3117)
			},
		},
		{
			ID:     "log-gap",
			Says:   "A log behind a gap is refused with 4305, one that was restored already with 4326",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(3)
				b.Do(0, chain.restoreFullSQL("NORECOVERY"))
				gap := b.Try(0, chain.restoreLogSQL(1, "NORECOVERY"))
				b.Do(0, chain.restoreLogSQL(0, "NORECOVERY"), chain.restoreLogSQL(1, "NORECOVERY"))
				old := b.Try(0, chain.restoreLogSQL(0, "NORECOVERY"))

				return holdsIf(gap.HasError(4305) && old.HasError(4326), "gap: %v; old: %v", gap, old)
			},
		},
		{
			ID: "stop-at",
			Says: "STOPAT may be given with every log: those that end before it stay RESTORING, " +
				"the one that holds it stops there",
			Source: docsPage + "*RESTORE arguments*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(2)
				insert := "INSERT INTO " + chain.source + ".dbo.t (v) VALUES (2)"
				b.Do(0, insert)
				at := b.timeBetweenCommits()
				b.Do(0, insert, tsql.BackupLog(chain.source, chain.stem+"-2.trn"), chain.restoreFullSQL("NORECOVERY"))
				stop := "NORECOVERY, STOPAT = '" + at + "'"
				b.Do(0, chain.restoreLogSQL(0, stop), chain.restoreLogSQL(1, stop))
				between := b.databaseState(0, chain.target)
				b.Do(0, chain.restoreLogSQL(2, stop), "RESTORE DATABASE "+chain.target+" WITH RECOVERY")
				rows := b.Get(0, "SELECT COUNT(*) FROM "+chain.target+".dbo.t")

				return holdsIf(between == "RESTORING" && rows == "3", "%s, then %s of 4 rows", between, rows)
			},
		},
		{
			ID:      "logs-of-both",
			Says:    "Log backups of primary and secondary are one chain without a gap, and each msdb holds its own",
			Source:  docsPage + "*Offload supported backups to secondary replicas of an availability group*",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				lsn := func(i int, column string) string {
					return b.Get(i,
						"SELECT TOP 1 CONVERT(varchar(30), "+column+") FROM msdb.dbo.backupset WHERE type = 'L' AND "+
							"database_name = N'"+db+"' ORDER BY backup_set_id DESC")
				}
				backUpLog := func(i int) {
					group.WaitForInsert(0)
					group.WaitForSync()
					b.Do(i, tsql.BackupLog(db, b.filePath(i, b.UniqueName(db)+".trn")))
				}
				backUpLog(0)
				end := lsn(0, "last_lsn")
				backUpLog(1)
				begin := lsn(1, "first_lsn")
				next := lsn(1, "last_lsn")
				backUpLog(0)
				count := b.Get(0,
					"SELECT COUNT(*) FROM msdb.dbo.backupset WHERE type = 'L' AND database_name = N'"+db+"'")
				isOneChain := begin == end && lsn(0, "first_lsn") == next

				return holdsIf(isOneChain && count == "2",
					"each begins where the last one ends: %t; in the primary's msdb: %s of 3", isOneChain, count)
			},
		},
		{
			ID:      "member-is-protected",
			Says:    "A member of a group cannot be restored over (3104), dropped (3752) or set to SIMPLE (1468)",
			Source:  messageCatalog,
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				f := b.filePath(0, db+".bak")
				b.Do(0, tsql.BackupFull(db, f))
				restore := b.Try(0, "RESTORE DATABASE "+db+" FROM DISK = "+tsql.Literal(f)+" WITH REPLACE")
				drop := b.Try(0, "DROP DATABASE "+db)
				simple := b.Try(0, "ALTER DATABASE "+db+" SET RECOVERY SIMPLE")

				return holdsIf(restore.HasError(3104) && drop.HasError(3752) && simple.HasError(1468),
					"RESTORE: %v; DROP: %v; SIMPLE: %v", restore, drop, simple)
			},
		},
		{
			ID:     "backup-needs-rights",
			Says:   "A login with the product's rights cannot back up a database of another owner (262)",
			Source: docsPage + "*BACKUP (Transact-SQL)*",
			Try: func(b *Bench) Answer {
				r := b.TryAs(0, productLogin, productPassword, tsql.BackupToNull(b.NewDatabase(0)))
				return holdsIfRefused(r, 262)
			},
		},
		{
			ID:     "add-needs-owner",
			Says:   "Does ADD DATABASE need a db_owner of the database?",
			Source: docsPage + "*Prerequisites, restrictions, and recommendations for Always On availability groups*",
			Readings: []Choice{
				{Reading: "no", Setting: "AddNeedsOwner=false"},
				{Reading: "yes", Setting: "AddNeedsOwner=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				db := b.NewDatabase(0)
				if r := b.TryAs(0, productLogin, productPassword, tsql.AddDatabase(group.Name, db)); !r.OK() {
					b.Do(0, tsql.AddDatabase(group.Name, db))
					return answerWith("yes", "%v; sa: accepted", r)
				}

				return answerWith("no", "accepted")
			},
		},
	}
}

// newDatabaseWithoutBackup creates an empty database with the full recovery model on server 0.
func (b *Bench) newDatabaseWithoutBackup() string {
	db := b.UniqueName("db")
	b.Do(0, "CREATE DATABASE "+db, tsql.SetRecoveryFull(db))

	return db
}

// tryBackupsOnSecondary creates a group, and tries each kind of backup on a secondary.
func (b *Bench) tryBackupsOnSecondary() (full, copyOnly, log, diff Reply) {
	db := b.NewGroup(Group{Databases: 1}).Databases[0]
	backUp := func(what, options string) Reply {
		return b.Try(1, fmt.Sprintf("BACKUP %s %s TO DISK = N'NUL'%s", what, db, options))
	}

	return backUp("DATABASE", ""), backUp("DATABASE", " WITH COPY_ONLY"), backUp("LOG", ""),
		backUp("DATABASE", " WITH DIFFERENTIAL")
}

//go:build !windows

package contract

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// restoreClaims returns the claims about backup devices, point-in-time restores and recovery forks.
func restoreClaims() []Claim {
	return []Claim{
		{
			ID: "nul-is-a-base",
			Says: "A full backup to NUL becomes the base of later differentials: " +
				"they do not fit the full backup before it (3136)",
			Source: evariops + "src/MsSqlOperator/Services/SqlServer/SqlAgManager.cs",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, tsql.BackupToNull(chain.source), tsql.BackupDifferential(chain.source, chain.stem+".dif"),
					chain.restoreFullSQL("NORECOVERY"))

				restore := fmt.Sprintf("RESTORE DATABASE %s FROM DISK = N'%s.dif' WITH NORECOVERY",
					chain.target, chain.stem)

				return holdsIfRefused(b.Try(0, restore), 3136)
			},
		},
		{
			ID: "s3-without-credential",
			Says: "A backup to object storage without a credential is refused with 3201 and operating " +
				"system error 50",
			Source: docsPage + "*SQL Server back up to URL for S3-compatible object storage " +
				"best practices and troubleshooting*",
			From: 16,
			Try: func(b *Bench) Answer {
				// Nothing is dialed: there is no credential to do it with.
				messages, r := b.TryWithMessages(0,
					"BACKUP DATABASE "+b.NewDatabase(0)+" TO URL = N's3://127.0.0.1:9/none/none.bak'")
				text, _ := messages.withNumber(3201)

				return holdsIf(strings.Contains(text, "50("), "%v; error 50: %t", r, strings.Contains(text, "50("))
			},
		},
		{
			ID:     "backup-progress",
			Says:   "BACKUP WITH STATS tells its progress in messages 3211, and its end in 3014",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				messages, r := b.TryWithMessages(0,
					"BACKUP DATABASE "+b.NewDatabase(0)+" TO DISK = N'NUL' WITH STATS = 10")
				_, progress := messages.withNumber(3211)
				_, end := messages.withNumber(3014)

				return holdsIf(r.OK() && progress > 1 && end == 1, "%v; progress: %t; end: %t",
					r, progress > 1, end == 1)
			},
		},
		{
			ID:     "stop-too-early",
			Says:   "STOPAT before the end of the full backup is refused with 4338",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				early := b.Get(0, "SELECT CONVERT(varchar(23), DATEADD(hour, -1, GETDATE()), 126)")

				return holdsIfRefused(b.Try(0, chain.restoreFullSQL("NORECOVERY, STOPAT = '"+early+"'")), 4338)
			},
		},
		{
			ID:        "stop-at-zone",
			Says:      "In whose local time is STOPAT meant, if the time zone has changed since the backup?",
			Source:    "FG 11 no. 37",
			Dedicated: true,
			Readings: []Choice{
				{Reading: "that of the server that wrote the log", Setting: "StopAtInOwnZone=false"},
				{Reading: "that of the server that restores", Setting: "StopAtInOwnZone=true"},
			},
			Try: func(b *Bench) Answer {
				b.Replace(0, "TZ=Asia/Tokyo")
				chain := b.newBackupChain(0)
				insert := "INSERT INTO " + chain.source + ".dbo.t (v) VALUES (1)"
				const clock = "SELECT CONVERT(varchar(19), GETDATE(), 126)"
				b.Do(0, insert)
				last := b.Get(0, clock)
				b.WaitUntil("time has passed", func() bool { return b.Get(0, clock) > last })
				at := b.Get(0, clock)
				b.WaitUntil("time has passed", func() bool { return b.Get(0, clock) > at })
				b.Do(0, insert, tsql.BackupLog(chain.source, chain.stem+"-0.trn"))
				b.Replace(0, "TZ=UTC") // In UTC, the chosen time is nine hours in the future.
				b.Do(
					0,
					chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(0, "NORECOVERY, STOPAT = '"+at+"'"),
					"RESTORE DATABASE "+chain.target+" WITH RECOVERY",
				)

				switch rows := b.Get(0, "SELECT COUNT(*) FROM "+chain.target+".dbo.t"); rows {
				case "2":
					return answerWith("that of the server that restores", "")
				case "1":
					return answerWith("that of the server that wrote the log", "")
				default:
					return answerWith("", "%s rows", rows)
				}
			},
		},
		{
			ID:     "restore-broker",
			Says:   "Is Service Broker on in a restored database whose source is gone?",
			Source: "FG 9.6",
			Readings: []Choice{
				{Reading: "no", Setting: "RestoreKeepsBroker=false"},
				{Reading: "yes", Setting: "RestoreKeepsBroker=true"},
			},
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(
					0,
					tsql.EnableBroker(chain.source),
					tsql.BackupLog(chain.source, chain.stem+"-0.trn"),
					"DROP DATABASE "+chain.source,
					chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(0, "RECOVERY"),
				)

				isEnabled := b.Get(0,
					"SELECT CASE WHEN is_broker_enabled = 1 THEN 'yes' ELSE 'no' END FROM "+
						"sys.databases WHERE name = "+tsql.Literal(chain.target))

				return answerWith(isEnabled, "")
			},
		},
		{
			ID:     "broker-once",
			Says:   "A restored database can turn Service Broker on only while its source has it off (9772)",
			Source: "FG 9.6",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, tsql.EnableBroker(chain.source), chain.restoreFullSQL("RECOVERY"))
				answer := holdsIfRefused(b.Try(0, tsql.EnableBroker(chain.target)), 9772)
				b.Do(0, "ALTER DATABASE "+chain.source+" SET DISABLE_BROKER WITH ROLLBACK IMMEDIATE",
					tsql.EnableBroker(chain.target))

				return answer
			},
		},
		{
			ID:      "other-branch",
			Says:    "After a forced failover a log backup of the old branch is refused with 4330",
			Source:  messageCatalog,
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				chain := backupChain{b: b, source: db, target: b.UniqueName("db"), stem: b.filePath(1, db)}
				write := "INSERT INTO " + db + ".dbo.t (v) VALUES (1)"
				b.Do(0, tsql.BackupFull(db, b.filePath(0, db+".bak")))
				b.Do(1, tsql.SuspendDatabase(db))
				b.WaitUntil("the primary sees it", func() bool { return group.IsSuspended(0, 1) })
				b.Do(0, slices.Repeat([]string{write}, 200)...) // This makes the old branch the longer one.
				b.Do(0, tsql.BackupLog(db, b.filePath(0, db+"-0.trn")))
				b.CopyBackup(0, 1, db+".bak")
				b.CopyBackup(0, 1, db+"-0.trn")
				b.Kill(0)

				b.MustAccept("FORCE", group.ForceFailover(1))

				group.WaitForRole(1, "PRIMARY")
				b.Try(1, tsql.ResumeDatabase(db))
				group.WaitForInsert(1)
				b.Do(1, tsql.BackupLog(db, b.filePath(1, db+"-1.trn")), chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(1, "NORECOVERY"))

				return holdsIfRefused(b.Try(1, chain.restoreLogSQL(0, "NORECOVERY")), 4330)
			},
		},
		{
			ID:        "newer-backup",
			Says:      "A backup of the next major version is refused with 3169",
			Source:    messageCatalog,
			Servers:   2,
			To:        16,
			Dedicated: true,
			Timeout:   upgradeTimeout,
			Try: func(b *Bench) Answer {
				b.Upgrade(1)
				db := b.NewDatabase(1)
				b.Do(1, tsql.BackupFull(db, b.filePath(1, db+".bak")))
				b.CopyBackup(1, 0, db+".bak")
				chain := backupChain{b: b, source: db, target: db, stem: b.filePath(0, db)}

				return holdsIfRefused(b.Try(0, chain.restoreFullSQL("RECOVERY")), 3169)
			},
		},
		{
			ID:      "base-of-2025",
			Says:    "From 2025 on, on which full backup does a differential rest when a secondary took the last one?",
			Source:  noSource,
			Servers: 2,
			From:    17,
			Readings: []Choice{
				{Reading: "on that one", Setting: ""},
				{Reading: "on the last one of the same server", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				// After the commit the secondary has all log before it, so its backup is the later one.
				b.Do(0, "BACKUP DATABASE "+db+" TO DISK = N'NUL'", "INSERT INTO "+db+".dbo.t (v) VALUES (1)")
				base := func() string { return b.dataFile(0, db, "differential_base_guid") }
				primaryBase := base()

				b.MustAccept("a full backup on the secondary", b.Try(1, "BACKUP DATABASE "+db+" TO DISK = N'NUL'"))

				// The primary may learn of that backup after the client does, or never.
				b.Eventually(stepTimeout/4, func() bool { return base() != primaryBase })
				b.Do(0, "BACKUP DATABASE "+db+" TO DISK = N'NUL' WITH DIFFERENTIAL")

				newest := func(i int, column, kind string) string {
					return b.Get(i,
						"SELECT TOP 1 CONVERT(varchar(36), "+column+
							") FROM msdb.dbo.backupset WHERE database_name = N'"+
							db+"' AND type = '"+kind+"' ORDER BY backup_set_id DESC")
				}
				switch newest(0, "differential_base_guid", "I") {
				case newest(1, "backup_set_uuid", "D"):
					return answerWith("on that one", "")
				case newest(0, "backup_set_uuid", "D"):
					return answerWith("on the last one of the same server", "")
				}

				return answerWith("", "on neither")
			},
		},
		{
			ID:       "tail-of-member",
			Says:     "Does BACKUP LOG WITH NORECOVERY work on a member of a group?",
			Source:   noSource,
			Servers:  2,
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				db := b.NewGroup(Group{Replicas: 2, Databases: 1}).Databases[0]
				r := b.Try(0, "BACKUP LOG "+db+" TO DISK = N'NUL' WITH NORECOVERY")
				switch {
				case r.OK():
					return answerWith("yes", "the database is %s", b.databaseState(0, db))
				case r.HasError(msgUnknownOption):
					b.Abort("the option is not known: %v", r)
				}

				return answerWith("no", "%v", r)
			},
		},
		{
			ID:       "path-case",
			Says:     "Does case count in the paths of RESTORE WITH MOVE?",
			Source:   noSource,
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, chain.restoreFullSQL("RECOVERY"))
				other := chain

				other.target = b.UniqueName("db")
				again := strings.ReplaceAll(other.restoreFullSQL("RECOVERY"), "/"+other.target,
					"/"+strings.ToUpper(chain.target))
				if x := b.Try(0, again); !x.OK() {
					return answerWith("no", "%v for a second database whose files differ in case only", x)
				}

				return answerWith("yes", "two databases have files that differ in case only")
			},
		},
	}
}

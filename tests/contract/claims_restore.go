//go:build !windows

package contract

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// restores are the rows of the field guide's second acceptance table about devices, points in time and branches.
func restores() []Claim {
	return []Claim{
		{
			ID: "nul-is-a-base",
			Says: "A full backup to NUL becomes the base of later differentials: " +
				"they do not fit the full backup before it (3136)",
			Source: "real servers 1.1 no. 1",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, tsql.BackupToNull(r.from), tsql.BackupDifferential(r.from, r.base+".dif"), r.full("NORECOVERY"))

				return refused(
					b.Try(0, fmt.Sprintf("RESTORE DATABASE %s FROM DISK = N'%s.dif' WITH NORECOVERY", r.to, r.base)),
					3136,
				)
			},
		},
		{
			ID: "s3-without-credential",
			Says: "A backup to object storage without a credential is refused with 3201 and operating " +
				"system error 50",
			Source: "field guide 2, row 41",
			From:   16,
			Try: func(b *Bench) Answer {
				// Nothing is dialed: there is no credential to do it with.
				said, r := b.Says(0, "BACKUP DATABASE "+b.NewDatabase(0)+" TO URL = N's3://127.0.0.1:9/none/none.bak'")
				text, _ := said.find(3201)

				return either(strings.Contains(text, "50("), "%v; error 50: %t", r, strings.Contains(text, "50("))
			},
		},
		{
			ID:     "backup-progress",
			Says:   "BACKUP WITH STATS tells its progress in messages 3211, and its end in 3014",
			Source: "field guide 2, row 42",
			Try: func(b *Bench) Answer {
				said, r := b.Says(0, "BACKUP DATABASE "+b.NewDatabase(0)+" TO DISK = N'NUL' WITH STATS = 10")
				_, progress := said.find(3211)
				_, end := said.find(3014)

				return either(r.OK() && progress > 1 && end == 1, "%v; progress: %t; end: %t",
					r, progress > 1, end == 1)
			},
		},
		{
			ID:     "stop-too-early",
			Says:   "STOPAT before the end of the full backup is refused with 4338",
			Source: "field guide 2, row 47",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				early := b.Get(0, "SELECT CONVERT(varchar(23), DATEADD(hour, -1, GETDATE()), 126)")

				return refused(b.Try(0, r.full("NORECOVERY, STOPAT = '"+early+"'")), 4338)
			},
		},
		{
			ID:     "stop-at-zone",
			Says:   "In whose local time is STOPAT meant, if the time zone has changed since the backup?",
			Source: "field guide 2, open point 40",
			Own:    true,
			Readings: []Choice{
				{Reading: "that of the server that wrote the log", Setting: "StopAtInOwnZone=false"},
				{Reading: "that of the server that restores", Setting: "StopAtInOwnZone=true"},
			},
			Try: func(b *Bench) Answer {
				b.Replace(0, false, "TZ=Asia/Tokyo")
				r := b.chain(0)
				insert := "INSERT INTO " + r.from + ".dbo.t (v) VALUES (1)"
				const clock = "SELECT CONVERT(varchar(19), GETDATE(), 126)"
				b.Do(0, insert)
				last := b.Get(0, clock)
				b.Until("time has passed", func() bool { return b.Get(0, clock) > last })
				at := b.Get(0, clock)
				b.Until("time has passed", func() bool { return b.Get(0, clock) > at })
				b.Do(0, insert, tsql.BackupLog(r.from, r.base+"-0.trn"))
				b.Replace(0, false, "TZ=UTC") // at is nine hours ahead there
				b.Do(
					0,
					r.full("NORECOVERY"),
					r.log(0, "NORECOVERY, STOPAT = '"+at+"'"),
					"RESTORE DATABASE "+r.to+" WITH RECOVERY",
				)

				switch rows := b.Get(0, "SELECT COUNT(*) FROM "+r.to+".dbo.t"); rows {
				case "2":
					return reads("that of the server that restores", "")
				case "1":
					return reads("that of the server that wrote the log", "")
				default:
					return reads("", "%s rows", rows)
				}
			},
		},
		{
			ID:     "restore-broker",
			Says:   "Is Service Broker on in a restored database whose source is gone?",
			Source: "facts 9.6",
			Readings: []Choice{
				{Reading: "no", Setting: "RestoreKeepsBroker=false"},
				{Reading: "yes", Setting: "RestoreKeepsBroker=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(
					0,
					tsql.EnableBroker(r.from),
					tsql.BackupLog(r.from, r.base+"-0.trn"),
					"DROP DATABASE "+r.from,
					r.full("NORECOVERY"),
					r.log(0, "RECOVERY"),
				)

				return reads(
					b.Get(0,
						"SELECT CASE WHEN is_broker_enabled = 1 THEN 'yes' ELSE 'no' END FROM "+
							"sys.databases WHERE name = "+tsql.Literal(r.to)),
					"",
				)
			},
		},
		{
			ID:     "broker-once",
			Says:   "A restored database can turn Service Broker on only while its source has it off (9772)",
			Source: "facts 9.6",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, tsql.EnableBroker(r.from), r.full("RECOVERY"))
				answer := refused(b.Try(0, tsql.EnableBroker(r.to)), 9772)
				b.Do(0, "ALTER DATABASE "+r.from+" SET DISABLE_BROKER WITH ROLLBACK IMMEDIATE", tsql.EnableBroker(r.to))

				return answer
			},
		},
		{
			ID:      "other-branch",
			Says:    "After a forced failover a log backup of the old branch is refused with 4330",
			Source:  "field guide 2, row 48",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				d := a.Databases[0]
				r := restoring{b: b, from: d, to: b.Unique("db"), base: b.file(1, d)}
				write := "INSERT INTO " + d + ".dbo.t (v) VALUES (1)"
				b.Do(0, tsql.BackupFull(d, b.file(0, d+".bak")))
				b.Do(1, tsql.SuspendDatabase(d))
				b.Until("the primary sees it", func() bool { return a.Copy(0, 1, "is_suspended") == "1" })
				b.Do(0, slices.Repeat([]string{write}, 200)...) // so that the old branch is the longer one
				b.Do(0, tsql.BackupLog(d, b.file(0, d+"-0.trn")))
				b.Carry(0, 1, d+".bak")
				b.Carry(0, 1, d+"-0.trn")
				b.Must("kill", b.Servers[0].Kill(b.ctx))

				if r := a.Failover(1, true); !r.OK() {
					b.Stop("FORCE: %v", r)
				}

				a.Becomes(1, "PRIMARY")
				b.Try(1, tsql.ResumeDatabase(d))
				a.Writes(1)
				b.Do(1, tsql.BackupLog(d, b.file(1, d+"-1.trn")), r.full("NORECOVERY"), r.log(1, "NORECOVERY"))

				return refused(b.Try(1, r.log(0, "NORECOVERY")), 4330)
			},
		},
		{
			ID:      "newer-backup",
			Says:    "A backup of the next major version is refused with 3169",
			Source:  "field guide 2, row 51",
			Servers: 2,
			To:      16,
			Own:     true,
			Within:  upgradeTime,
			Try: func(b *Bench) Answer {
				b.Replace(1, true)
				d := b.NewDatabase(1)
				b.Do(1, tsql.BackupFull(d, b.file(1, d+".bak")))
				b.Carry(1, 0, d+".bak")
				r := restoring{b: b, from: d, to: d, base: b.file(0, d)}

				return refused(b.Try(0, r.full("RECOVERY")), 3169)
			},
		},
		{
			ID:      "base-of-2025",
			Says:    "From 2025 on, on which full backup does a differential rest when a secondary took the last one?",
			Source:  "field guide 2, open point 42",
			Servers: 2,
			From:    17,
			Readings: []Choice{
				{Reading: "on that one", Setting: ""},
				{Reading: "on the last one of the same server", Setting: ""},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				d := a.Databases[0]
				// After the commit the secondary has all log before it, so its backup is the later one.
				b.Do(0, "BACKUP DATABASE "+d+" TO DISK = N'NUL'", "INSERT INTO "+d+".dbo.t (v) VALUES (1)")
				base := func() string { return b.dataFile(0, d, "differential_base_guid") }
				own := base()

				if r := b.Try(1, "BACKUP DATABASE "+d+" TO DISK = N'NUL'"); !r.OK() {
					b.Stop("a full backup on the secondary: %v", r)
				}

				// the primary can hear of it after the client does, or never
				b.Soon(patience/4, func() bool { return base() != own })
				b.Do(0, "BACKUP DATABASE "+d+" TO DISK = N'NUL' WITH DIFFERENTIAL")

				newest := func(i int, column, kind string) string {
					return b.Get(i,
						"SELECT TOP 1 CONVERT(varchar(36), "+column+
							") FROM msdb.dbo.backupset WHERE database_name = N'"+
							d+"' AND type = '"+kind+"' ORDER BY backup_set_id DESC")
				}
				switch newest(0, "differential_base_guid", "I") {
				case newest(1, "backup_set_uuid", "D"):
					return reads("on that one", "")
				case newest(0, "backup_set_uuid", "D"):
					return reads("on the last one of the same server", "")
				}

				return reads("", "on neither")
			},
		},
		{
			ID:       "tail-of-member",
			Says:     "Does BACKUP LOG WITH NORECOVERY work on a member of a group?",
			Source:   "field guide 2, open point 51",
			Servers:  2,
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				d := b.Make(Group{Replicas: 2, Databases: 1}).Databases[0]
				r := b.Try(0, "BACKUP LOG "+d+" TO DISK = N'NUL' WITH NORECOVERY")
				switch {
				case r.OK():
					return reads("yes", "the database is %s", b.state(0, d))
				case r.Has(155):
					b.Stop("the option is not known: %v", r)
				}

				return reads("no", "%v", r)
			},
		},
		{
			ID:       "path-case",
			Says:     "Does case count in the paths of RESTORE WITH MOVE?",
			Source:   "field guide 2, open point 50",
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, r.full("RECOVERY"))
				other := r

				other.to = b.Unique("db")
				again := strings.ReplaceAll(other.full("RECOVERY"), "/"+other.to, "/"+strings.ToUpper(r.to))
				if x := b.Try(0, again); !x.OK() {
					return reads("no", "%v for a second database whose files differ in case only", x)
				}

				return reads("yes", "two databases have files that differ in case only")
			},
		},
	}
}

//go:build !windows

package contract

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// copyClaims returns the claims about seeding, and about the copies of databases on secondaries.
func copyClaims() []Claim {
	return []Claim{
		{
			ID:      "seat-while-seeding",
			Says:    "SET (ROLE = SECONDARY) ends a seeding that runs; it begins again",
			Source:  "FG 4.7",
			Servers: 2,
			Env:     slowSeeding,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				db := group.StartSeeding(1)
				b.MustAccept("SET (ROLE = SECONDARY)", group.SetSecondary(1))

				failed := b.Eventually(10*time.Second, func() bool {
					const query = "SELECT COUNT(*) FROM sys.dm_hadr_automatic_seeding WHERE current_state = N'FAILED'"
					return b.TryGet(0, query) != "0" || b.TryGet(1, query) != "0"
				})
				again := b.Eventually(stepTimeout, func() bool { return group.hasCopy(1, db) })

				return holdsIf(failed && again, "fails: %t; a copy in the end: %t", failed, again)
			},
		},
		{
			ID:      "seeding-stops",
			Says:    "After DENY CREATE ANY DATABASE, SEEDING_MODE = MANUAL ends a seeding and AUTOMATIC begins none",
			Source:  "FG 4.10",
			Servers: 2,
			Env:     slowSeeding,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				db := group.StartSeeding(1)
				b.Do(1, tsql.DenyCreateAnyDatabase(group.Name))
				b.Do(0, tsql.RetrySeeding(group.Name, b.Servers[1].Name())...)
				ended := b.Eventually(stepTimeout, func() bool {
					return b.TryGet(0,
						"SELECT COUNT(*) FROM sys.dm_hadr_physical_seeding_stats WHERE end_time_utc IS NULL") == "0"
				})

				return holdsIf(ended && !group.hasCopy(1, db), "ends: %t; a copy: %t", ended, group.hasCopy(1, db))
			},
		},
		{
			ID:      "seeding-of-the-dead",
			Says:    "Does a seeding end by itself whose primary has died?",
			Source:  evariops + "docs/failure-modes.md",
			Servers: 3,
			Env:     slowSeeding,
			Readings: []Choice{
				{Reading: "yes, it begins again", Setting: "SeedingHangs=false"},
				{Reading: "not before SEEDING_MODE changes", Setting: "SeedingHangs=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				db := group.AddLargeDatabase()
				group.WaitForSync()
				group.AddReplica(2)
				group.Join(2, clusterTypeExternal)
				group.replicas = 3
				group.setOwnerAndAllowSeeding(2)
				group.waitForSeeding(2, db)
				b.Kill(0)

				b.MustAccept("FAILOVER", group.Failover(1))

				group.WaitForRole(1, "PRIMARY")
				b.WaitUntil("the third replica follows", func() bool {
					if group.IsConnected(1, 2) {
						return true
					}

					group.SetSecondary(2)

					return false
				})

				if b.Eventually(25*time.Second, func() bool { return group.hasCopy(2, db) }) {
					return answerWith("yes, it begins again", "")
				}

				b.Do(1, tsql.RetrySeeding(group.Name, b.Servers[2].Name())...)
				b.WaitUntil("the copy is there", func() bool { return group.hasCopy(2, db) })

				return answerWith("not before SEEDING_MODE changes", "")
			},
		},
		{
			ID:      "seeding-address",
			Says:    "How does sys.dm_hadr_physical_seeding_stats call the server at the other end?",
			Source:  "https://github.com/dataplat/dbatools/blob/HEAD/public/Add-DbaAgDatabase.ps1",
			Servers: 2,
			Env:     slowSeeding,
			Readings: []Choice{
				{Reading: "by its endpoint's URL", Setting: "SeedingNamesServer=false"},
				{Reading: "by its name", Setting: "SeedingNamesServer=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				db := group.StartSeeding(1)
				switch other := b.Get(0,
					"SELECT remote_machine_name FROM sys.dm_hadr_physical_seeding_stats WHERE local_database_name = "+
						tsql.Literal(db)); {
				case strings.EqualFold(other, b.Servers[1].URL()):
					return answerWith("by its endpoint's URL", "")
				case strings.EqualFold(other, b.Servers[1].Name()):
					return answerWith("by its name", "")
				default:
					return answerWith("", "%s", other)
				}
			},
		},
		{
			ID:       "seeding-times",
			Says:     "In which time zone does sys.dm_hadr_automatic_seeding count?",
			Source:   noSource,
			Servers:  2,
			Env:      []string{"TZ=Asia/Tokyo"},
			Readings: []Choice{{Reading: "the server's", Setting: ""}, {Reading: "UTC", Setting: ""}},
			Try: func(b *Bench) Answer {
				b.NewGroup(Group{Replicas: 2, Databases: 1})

				if local := b.GetInt(0, "SELECT DATEDIFF(minute, GETUTCDATE(), GETDATE())"); local < 500 {
					b.Abort("the server does not know its time zone: it is %d minutes before UTC", local)
				}

				if b.GetInt(0,
					"SELECT DATEDIFF(minute, GETUTCDATE(), MAX(start_time)) FROM sys.dm_hadr_automatic_seeding") > 500 {
					return answerWith("the server's", "")
				}

				return answerWith("UTC", "")
			},
		},
		{
			ID:      "seeding-words",
			Says:    "current_state in sys.dm_hadr_automatic_seeding is a word: COMPLETED in the end",
			Source:  "FG 11 no. 26",
			Servers: 2,
			Try: func(b *Bench) Answer {
				b.NewGroup(Group{Replicas: 2, Databases: 1})
				// An earlier attempt may have failed.
				const query = "SELECT MIN(current_state) FROM sys.dm_hadr_automatic_seeding WHERE " +
					"completion_time IS NOT NULL"

				return holdsIf(b.Eventually(stepTimeout, func() bool {
					return b.Get(0, query) == "COMPLETED"
				}), "%s", b.Get(0, query))
			},
		},
		{
			ID:     "add-after-bulk",
			Says:   "ADD DATABASE refuses minimally logged changes (1475) until a log backup was taken",
			Source: evariops + "src/MsSqlOperator/Services/SqlServer/SqlAgManager.cs",
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1})
				db := b.NewDatabase(0)
				b.Do(0, "ALTER DATABASE "+db+" SET RECOVERY BULK_LOGGED",
					"SELECT name INTO "+db+".dbo.copied FROM sys.databases", tsql.SetRecoveryFull(db))
				before := b.Try(0, tsql.AddDatabase(group.Name, db))
				b.Do(0, tsql.BackupLog(db, b.filePath(0, db+".trn")))
				after := b.Try(0, tsql.AddDatabase(group.Name, db))

				return holdsIf(before.HasError(1475) && after.OK(), "before: %v; after it: %v", before, after)
			},
		},
		{
			ID: "joined-already",
			Says: "What is no error comes as a message: SET HADR AVAILABILITY GROUP on a copy that has " +
				"joined says 41145",
			Source:  "FG 0.3",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				messages, r := b.TryWithMessages(1,
					"ALTER DATABASE "+group.Databases[0]+" SET HADR AVAILABILITY GROUP = "+group.Name)
				_, n := messages.withNumber(41145)

				return holdsIf(r.OK() && n == 1, "%v, messages 41145: %d", r, n)
			},
		},
		{
			ID: "strange-owner",
			Says: "After a failover no login can be dbo of a database whose owner the new primary does not know " +
				"(15517, 33009)",
			Source:  "FG 14.2",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				login := b.UniqueName("owner")
				db := b.NewDatabase(0)
				b.Do(0, createLoginSQL(login),
					"ALTER AUTHORIZATION ON DATABASE::"+db+" TO "+login)
				b.Do(0, tsql.AddDatabase(group.Name, db))
				group.Databases = []string{db}
				group.WaitForSync()

				asOwner := tsql.Open(db) + "\nEXECUTE AS USER = N'dbo';\nREVERT;"
				b.MustAccept("on the first primary", b.TryInSession(0, asOwner))

				b.Kill(0)

				b.MustAccept("FAILOVER", group.Failover(1))

				group.WaitForInsert(1)
				r := b.TryInSession(1, asOwner)

				return holdsIf(r.HasError(15517) || r.HasError(33009), "%v", r)
			},
		},
		{
			ID:      "copy-without-log",
			Says:    "What becomes of a copy that joins and lacks log of the primary's, which a backup has freed?",
			Source:  "FG 1.11",
			Servers: 2,
			Readings: []Choice{
				{Reading: "it belongs to the group, and does not follow", Setting: "RefusedStaysOut=false"},
				{Reading: "it is refused, and stays outside", Setting: "RefusedStaysOut=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				db := group.Databases[0]
				b.Do(0, tsql.RemoveReplica(group.Name, b.Servers[1].Name()))
				b.Do(1, tsql.DropGroup(group.Name))

				for range 2 {
					group.WaitForInsert(0)
					b.Do(0, "BACKUP LOG "+tsql.Ident(db)+" TO DISK = N'NUL'")
				}

				group.AddReplica(1)
				group.Join(1, clusterTypeExternal)

				r := b.Try(1, tsql.JoinCopy(group.Name, db))
				switch {
				case r.HasError(msgCopyTooFarBehind) || r.HasError(msgLogTruncated):
					return answerWith("it is refused, and stays outside", "%v", r)
				case r.OK() &&
					!b.Eventually(10*time.Second, func() bool { return group.IsSynchronized(0, 1) }):
					return answerWith("it belongs to the group, and does not follow", "")
				}

				return answerWith("", "%v", r)
			},
		},
		{
			ID:      "seeding-and-log-backups",
			Says:    "Does a seeded copy follow if the primary takes log backups until the seeding ends?",
			Source:  "FG 3.6",
			Servers: 2,
			Readings: []Choice{
				{Reading: "no", Setting: "SeedingKeepsLog=false"},
				{Reading: "yes", Setting: "SeedingKeepsLog=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2})
				db := b.UniqueName("large")
				b.Do(0,
					"CREATE DATABASE "+db+" ON (NAME = data, FILENAME = '"+b.filePath(0, db+".mdf")+"', SIZE = 2GB)",
					"CREATE TABLE "+db+".dbo.t (v int)",
					tsql.SetRecoveryFull(db), tsql.BackupToNull(db), tsql.AddDatabase(group.Name, db))

				group.Databases = append(group.Databases, db)
				if !b.Eventually(time.Minute, func() bool {
					b.TryInSession(0, "INSERT INTO "+db+".dbo.t VALUES (1)", "BACKUP LOG "+db+" TO DISK = N'NUL'")

					return b.GetInt(0,
						"SELECT COUNT(*) FROM sys.dm_hadr_automatic_seeding s JOIN sys.databases d ON "+
							"d.group_database_id = s.ag_db_id"+
							" WHERE s.completion_time IS NOT NULL AND d.name = "+tsql.Literal(db)) > 0
				}) {
					b.Abort("the seeding does not end")
				}

				if b.Eventually(5*time.Second, func() bool { return group.IsSynchronized(0, 1) }) {
					return answerWith("yes", "")
				}

				return answerWith("no", "")
			},
		},
		{
			ID: "suspended-does-not-count",
			Says: "Under the commit rule SUSPEND of the only secondary's copy closes that database " +
				"(988), and no other",
			Source:  hadrLab + "demos/module_04/04-required.sh",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 2, RequiredSecondaries: 1})
				b.Do(1, tsql.SuspendDatabase(group.Databases[0]))
				var r Reply
				// A commit that begins before the primary learns of the suspension waits, and gets no error.
				b.Eventually(10*time.Second, func() bool {
					r = group.InsertWithin(0, 2*time.Second)
					return r.HasError(988)
				})
				other := b.TryInSession(0, "INSERT INTO "+group.Databases[1]+".dbo.t (v) VALUES (1)")

				return holdsIf(r.HasError(988) && other.OK(), "%v; the other database: %v", r, other)
			},
		},
	}
}

// slowSeeding makes a seeding last so long that it can be seen.
var slowSeeding = []string{"MSSQLSIM_TIMINGS=SeedStep=300ms"}

// AddLargeDatabase adds a database that is slow to seed, because each copy must first fill a log file of 2 GB with
// zeros.
func (a *AG) AddLargeDatabase() string {
	b := a.b
	name := a.b.UniqueName("large")
	b.Do(0,
		fmt.Sprintf(
			"CREATE DATABASE %s ON (NAME = data, FILENAME = '%s') LOG ON (NAME = log, FILENAME = '%s', SIZE = 2GB)",
			name, b.filePath(0, name+".mdf"), b.filePath(0, name+".ldf"),
		),
		tsql.SetRecoveryFull(name), tsql.BackupToNull(name), tsql.AddDatabase(a.Name, name))
	a.Databases = append(a.Databases, name)

	return name
}

// StartSeeding adds a large database, and returns its name while it is being seeded to server i.
func (a *AG) StartSeeding(i int) string {
	name := a.AddLargeDatabase()
	a.waitForSeeding(i, name)

	return name
}

// waitForSeeding waits until the database is being seeded to server i. If the seeding ends before it is seen, the claim
// ends as [NotHere].
func (a *AG) waitForSeeding(i int, name string) {
	isRunning := false
	a.b.WaitUntil("a seeding runs", func() bool {
		query := "SELECT COUNT(*) FROM sys.dm_hadr_physical_seeding_stats WHERE local_database_name = " +
			tsql.Literal(name)
		isRunning = a.b.GetInt(0, query) > 0 && a.b.GetInt(i, query) > 0

		return isRunning || a.hasCopy(i, name)
	})

	if !isRunning {
		a.b.Must("see a seeding", fmt.Errorf("%w: the copy is made too fast", ErrNotHere))
	}
}

// hasCopy reports whether a server has a copy that belongs to the group.
func (a *AG) hasCopy(i int, name string) bool {
	return a.b.TryGet(i,
		"SELECT COUNT(*) FROM sys.databases WHERE replica_id IS NOT NULL AND name = "+tsql.Literal(name)) == "1"
}

//go:build !windows

package contract

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	documented = "Microsoft's documentation, page "
	catalog    = "Microsoft's catalog of messages"
)

// person makes a login that may do nothing.
func (b *Bench) person(i int, options string) string {
	u := b.Unique("person")
	b.Do(i, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'"+options)

	return u
}

// accounts are what a copy of logins, roles and rights relies on.
func accounts() []Claim {
	const sid = "0x241C11948AEEB749B0D22646DB1A19F2"
	sidOf := func(b *Bench, i int, u string) string {
		return b.Get(i, "SELECT CONVERT(varchar(200), sid, 1) FROM sys.sql_logins WHERE name = N'"+u+"'")
	}

	return []Claim{
		{
			ID:     "login-exists",
			Says:   "CREATE LOGIN is refused with 15025 where the name exists, and with 15433 where the SID does",
			Source: "field guide 2 §15.2",
			Try: func(b *Bench) Answer {
				u := b.person(0, ", SID = "+sid)
				defer b.Try(0, "DROP LOGIN "+u)
				const password = " WITH PASSWORD = N'" + productPassword + "'"
				name := b.Try(0, "CREATE LOGIN "+u+password)
				same := b.Try(0, "CREATE LOGIN "+b.Unique("person")+password+", SID = "+sid)

				return either(name.Has(15025) && same.Has(15433), "name: %v; SID: %v", name, same)
			},
		},
		{
			ID:      "login-own-sid",
			Says:    "A login that is made without SID gets another one on each server",
			Source:  "field guide 2 §15.7",
			Servers: 2,
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				b.Do(1, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				one := sidOf(b, 0, u)
				other := sidOf(b, 1, u)

				return either(len(one) == len(sid) && one != other, "16 bytes: %t; differ: %t",
					len(one) == len(sid), one != other)
			},
		},
		{
			ID:     "login-in-transaction",
			Says:   "ROLLBACK takes back a login, its rights and its roles",
			Source: "field guide 2 §15.2",
			Try: func(b *Bench) Answer {
				u := b.Unique("person")
				b.Do(0,
					"BEGIN TRANSACTION; CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+
						"'; GRANT VIEW SERVER STATE TO "+u+"; ALTER SERVER ROLE dbcreator ADD MEMBER "+u+"; ROLLBACK")
				n := b.Get(0, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'"+u+"'")

				return either(n == "0", "%s left", n)
			},
		},
		{
			ID:     "login-weak",
			Says:   "Under CHECK_POLICY a password of 5 characters is refused with 33062",
			Source: "field guide 2 §15.2",
			Try: func(b *Bench) Answer {
				return refused(b.Try(0, "CREATE LOGIN "+b.Unique("person")+" WITH PASSWORD = N'Aa1;x'"), 33062)
			},
		},
		{
			ID:     "login-must-change",
			Says:   "A login whose password must be changed gets 18488",
			Source: "field guide 2 §15.6",
			Try: func(b *Bench) Answer {
				u := b.Unique("person")
				b.Do(0,
					"CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+
						"' MUST_CHANGE, CHECK_EXPIRATION = ON, CHECK_POLICY = ON")

				return refused(b.As(0, u, productPassword, "SELECT 1"), 18488)
			},
		},
		{
			ID:     "drop-logged-in",
			Says:   "DROP LOGIN is refused with 15434 while it has a session",
			Source: catalog,
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				if _, r := b.Login(0, u, productPassword); !r.OK() {
					b.Stop("log in: %v", r)
				}

				return refused(b.Try(0, "DROP LOGIN "+u), 15434)
			},
		},
		{
			ID:     "drop-owner",
			Says:   "DROP LOGIN is refused with 15174 for the owner of a database",
			Source: catalog,
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				d := b.NewDatabase(0)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+d+" TO "+u)

				return refused(b.Try(0, "DROP LOGIN "+u), 15174)
			},
		},
		{
			ID:       "rename-logged-in",
			Says:     "Can a login be renamed while it has a session?",
			Source:   "data and access §14",
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				s, r := b.Login(0, u, productPassword)
				if !r.OK() {
					b.Stop("log in: %v", r)
				}

				r = b.Try(0, "ALTER LOGIN "+u+" WITH NAME = "+b.Unique("person"))
				if !r.OK() {
					return reads("no", "%v", r)
				}

				return reads("yes", "the session: %v", s.Try("SELECT 1"))
			},
		},
		{
			ID:     "act-as-disabled",
			Says:   "Does EXECUTE AS LOGIN work for a login that is disabled?",
			Source: documented + "*ALTER LOGIN*; data and access §14",
			Readings: []Choice{
				{Reading: "yes", Setting: "DisabledNotImpersonated=false"},
				{Reading: "no", Setting: "DisabledNotImpersonated=true"},
			},
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				b.Do(0, "ALTER LOGIN "+u+" DISABLE")

				if r := b.Alone(0, "EXECUTE AS LOGIN = N'"+u+"'; SELECT SUSER_SNAME(); REVERT"); !r.OK() {
					return reads("no", "%v", r)
				}

				return reads("yes", "accepted")
			},
		},
		{
			ID:     "deny-wins",
			Says:   "DENY to a server role wins over GRANT to its member",
			Source: documented + "*DENY (Transact-SQL)*",
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				role := b.Unique("role")
				const look = "SELECT HAS_PERMS_BY_NAME(NULL, NULL, 'VIEW SERVER STATE')"
				may := func() any {
					r := b.As(0, u, productPassword, look)
					if !r.OK() {
						b.Stop("ask for the right: %v", r)
					}

					return r.Results[0].Rows[0][0]
				}
				b.Do(0, "CREATE SERVER ROLE "+role,
					"ALTER SERVER ROLE "+role+" ADD MEMBER "+u, "GRANT VIEW SERVER STATE TO "+u)
				before := may()
				b.Do(0, "DENY VIEW SERVER STATE TO "+role)
				after := may()
				b.Do(0, "ALTER SERVER ROLE "+role+" DROP MEMBER "+u, "DROP SERVER ROLE "+role)

				return either(before == int64(1) && after == int64(0), "before: %v; after: %v", before, after)
			},
		},
		{
			ID:     "user-by-sid",
			Says:   "A user whose login has another SID on the server stays out (916) until ALTER USER … WITH LOGIN",
			Source: "field guide 2 §15.7",
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				d := b.NewDatabase(0)
				b.Do(0, "USE "+d+"; CREATE USER "+u+" FOR LOGIN "+u+"; USE master",
					"DROP LOGIN "+u, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				enter := func() Reply { return b.As(0, u, productPassword, "USE "+d) }
				orphan := enter()
				b.Do(0, "USE "+d+"; ALTER USER "+u+" WITH LOGIN = "+u+"; USE master")
				mended := enter()

				return either(orphan.Has(916) && mended.OK(), "before: %v; after: %v", orphan, mended)
			},
		},
		{
			ID:      "user-after-failover",
			Says:    "After a failover a user stays out (916) whose login has another SID on the new primary",
			Source:  "field guide 2 §15.1, §15.7",
			Servers: 3,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Databases: 1})
				u := b.person(0, "")
				d := a.Databases[0]
				b.Do(1, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				b.Do(0, "USE "+d+"; CREATE USER "+u+" FOR LOGIN "+u+"; USE master")
				enter := func(i int) Reply { return b.As(i, u, productPassword, "USE "+d) }
				before := enter(0)
				a.InStep()
				b.Must("kill", b.Servers[0].Kill(b.ctx))

				if r := a.Failover(1, false); !r.OK() {
					b.Stop("FAILOVER: %v", r)
				}

				a.Writes(1)
				after := enter(1)

				return either(before.OK() && after.Has(916), "on the first primary: %v; on the next: %v", before, after)
			},
		},
		{
			ID:     "owner-needs-no-user",
			Says:   "CREATE USER for the owner of the database is refused with 15063",
			Source: "data and access §5",
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				d := b.NewDatabase(0)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+d+" TO "+u)
				r := b.Alone(0, "USE "+d, "CREATE USER "+u+" FOR LOGIN "+u)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+d+" TO sa")

				return refused(r, 15063)
			},
		},
	}
}

// again takes the full backup anew, in place of the first.
func (r restoring) again() string {
	return "BACKUP DATABASE " + r.from + " TO DISK = N'" + r.base + ".bak' WITH FORMAT"
}

// owners are what a server keeps of a database, and its copies do not bring along.
func owners() []Claim {
	return []Claim{
		{
			ID:     "trust-stays",
			Says:   "TRUSTWORTHY and DB_CHAINING are off on a restored copy",
			Source: "field guide 2 §14.5",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, "ALTER DATABASE "+r.from+" SET TRUSTWORTHY ON",
					"ALTER DATABASE "+r.from+" SET DB_CHAINING ON", r.again(), r.full("RECOVERY"))
				flags := func(d string) string {
					return b.Get(0,
						"SELECT CONVERT(varchar(3), is_trustworthy_on) + ' ' + CONVERT(varchar(3), "+
							"is_db_chaining_on) FROM sys.databases WHERE name = N'"+d+"'")
				}
				before := flags(r.from)
				after := flags(r.to)

				return either(before == "1 1" && after == "0 0", "before: %s; the copy: %s", before, after)
			},
		},
		{
			ID:     "trust-of-member",
			Says:   "Can TRUSTWORTHY be set on a database of a group, on the primary?",
			Source: "data and access §14",
			Readings: []Choice{
				{Reading: "yes", Setting: "MembersKeepTrust=false"},
				{Reading: "no", Setting: "MembersKeepTrust=true"},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 1, Databases: 1})
				if r := b.Try(0, "ALTER DATABASE "+a.Databases[0]+" SET TRUSTWORTHY ON"); !r.OK() {
					return reads("no", "%v", r)
				}

				return reads("yes", "accepted")
			},
		},
		{
			ID: "owner-unknown",
			Says: "A procedure with EXECUTE AS OWNER fails (33009 or 15517) where master names another owner than " +
				"the database, and works after ALTER AUTHORIZATION",
			Source: "field guide 2 §14.4; dry run F6",
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				r := b.chain(0)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+r.from+" TO "+u,
					"EXEC "+r.from+".sys.sp_executesql N'CREATE PROCEDURE dbo.p WITH EXECUTE AS OWNER AS SELECT 1'",
					r.again(), r.full("RECOVERY"))
				call := func() Reply { return b.Try(0, "EXEC "+r.to+".dbo.p") }
				before := call()
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+r.to+" TO sa")
				after := call()

				return either(
					(before.Has(33009) || before.Has(15517)) && after.OK(), "before: %v; after: %v", before, after,
				)
			},
		},
		{
			ID:      "join-closes",
			Says:    "A database that joins under a commit rule of 1 answers 988 to everybody until a secondary has it",
			Source:  "data and access §3; real servers 1.1 no. 2",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Databases: 1, K: 1})
				b.Do(0, tsql.RetrySeeding(a.Name, b.Servers[1].Name())[0]) // MANUAL: nothing is copied
				d := b.NewDatabase(0)
				b.Try(0, tsql.AddDatabase(a.Name, d))
				read := func(name string) Reply { return b.Alone(0, "SELECT COUNT(*) FROM "+name+".dbo.t") }
				var joining Reply
				closed := b.Soon(5*time.Second, func() bool { joining = read(d); return joining.Has(988) })
				other := read(a.Databases[0])

				return either(closed && other.OK(), "it: %v; another one: %v", joining, other)
			},
		},
		{
			ID: "backup-over-file",
			Says: "BACKUP onto a file that is no backup is refused (3241 or 3242), with INIT too; " +
				"FORMAT overwrites it",
			Source: documented + "*BACKUP (Transact-SQL)*",
			Try: func(b *Bench) Answer {
				d := b.NewDatabase(0)
				file := b.file(0, b.Unique("foreign")+".cer")
				b.Do(0, "BACKUP CERTIFICATE "+tsql.Ident(certificateOf(b.Servers[0]))+" TO FILE = N'"+file+"'")
				take := func(options string) Reply {
					return b.Try(0, "BACKUP DATABASE "+d+" TO DISK = N'"+file+"'"+options)
				}
				plain := take("")
				begun := take(" WITH INIT")
				formatted := take(" WITH FORMAT")
				no := func(r Reply) bool { return r.Has(3241) || r.Has(3242) }

				return either(no(plain) && no(begun) && formatted.OK(), "plain: %v; INIT: %v; FORMAT: %v",
					plain, begun, formatted)
			},
		},
	}
}

// jobs are what the copy of jobs and messages relies on.
func jobs() []Claim {
	add := func(b *Bench, command string) string {
		j := b.Unique("job")
		b.Do(0, "EXEC msdb.dbo.sp_add_job @job_name = N'"+j+"'",
			"EXEC msdb.dbo.sp_add_jobstep @job_name = N'"+j+
				"', @step_name = N's', @database_name = N'master', @command = N'"+command+"'")

		return j
	}
	runs := func(b *Bench, j string) string {
		return b.Peek(0,
			"SELECT COUNT(*) FROM msdb.dbo.sysjobhistory h JOIN msdb.dbo.sysjobs j ON j.job_id = h.job_id WHERE "+
				"h.step_id = 0 AND h.run_status = 1 AND j.name = N'"+j+"'")
	}
	agent := []string{"MSSQL_AGENT_ENABLED=true"}

	return []Claim{
		{
			ID:     "job-needs-server",
			Says:   "A job runs by its schedule, and only after sp_add_jobserver",
			Source: documented + "*sp_add_jobserver (Transact-SQL)*",
			Env:    agent,
			Within: 4 * time.Minute,
			Try: func(b *Bench) Answer {
				j := add(b, "SELECT 1")
				// every 10 seconds, the shortest that the agent takes
				b.Do(0,
					"EXEC msdb.dbo.sp_add_jobschedule @job_name = N'"+j+"', @name = N'"+j+
						"', @freq_type = 4, @freq_interval = 1, @freq_subday_type = 2, @freq_subday_interval = 10")
				early := b.Soon(12*time.Second, func() bool { return runs(b, j) != "0" })
				b.Do(0, "EXEC msdb.dbo.sp_add_jobserver @job_name = N'"+j+"'")
				late := b.Soon(time.Minute, func() bool { return runs(b, j) != "0" })

				return either(!early && late, "before: %t; after: %t", early, late)
			},
		},
		{
			ID:     "job-disabled",
			Says:   "A job that is disabled does not run by its schedule, and sp_start_job starts it all the same",
			Source: documented + "*sp_update_job (Transact-SQL)*",
			Env:    agent,
			Within: 4 * time.Minute,
			Try: func(b *Bench) Answer {
				j := add(b, "SELECT 1")
				b.Do(0, "EXEC msdb.dbo.sp_update_job @job_name = N'"+j+"', @enabled = 0",
					"EXEC msdb.dbo.sp_add_jobserver @job_name = N'"+j+"'",
					"EXEC msdb.dbo.sp_add_jobschedule @job_name = N'"+j+"', @name = N'"+j+
						"', @freq_type = 4, @freq_interval = 1, @freq_subday_type = 2, @freq_subday_interval = 10")
				alone := b.Soon(12*time.Second, func() bool { return runs(b, j) != "0" })
				var started Reply // refused for a moment while the agent starts
				ran := b.Soon(time.Minute, func() bool {
					if !started.OK() || started.Results == nil {
						started = b.Try(0, "EXEC msdb.dbo.sp_start_job N'"+j+"'; SELECT 1")
					}

					return runs(b, j) != "0"
				})

				return either(!alone && ran, "by itself: %t; started: %t", alone, ran)
			},
		},
		{
			ID:     "job-owner",
			Says:   "DROP LOGIN is refused with 15170 for the owner of a job",
			Source: catalog,
			Try: func(b *Bench) Answer {
				u := b.person(0, "")
				j := add(b, "SELECT 1")
				b.Do(0, "EXEC msdb.dbo.sp_update_job @job_name = N'"+j+"', @owner_login_name = N'"+u+"'")
				r := b.Try(0, "DROP LOGIN "+u)
				b.Do(0, "EXEC msdb.dbo.sp_delete_job @job_name = N'"+j+"'")

				return refused(r, 15170)
			},
		},
		{
			ID:     "message-unknown",
			Says:   "RAISERROR with a number that the server has no message for fails with 18054",
			Source: catalog,
			Try: func(b *Bench) Answer {
				unknown := b.Try(0, "RAISERROR (50123, 16, 1)")
				b.Do(0, "EXEC sp_addmessage 50123, 16, N'known'")
				known := b.Try(0, "RAISERROR (50123, 16, 1)")
				b.Do(0, "EXEC sp_dropmessage 50123")

				return either(unknown.Has(18054) && known.Has(50123), "without: %v; with it: %v",
					unknown, strings.TrimSpace(known.String()))
			},
		},
	}
}

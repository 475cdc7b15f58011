//go:build !windows

package contract

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// containedSessionClaims returns the claims about what sessions inside a contained group see and may do.
func containedSessionClaims() []Claim {
	return []Claim{
		{
			ID: "contained-views",
			Says: "Inside, sys.databases has the group's databases and tempdb, and the session has the id of the " +
				"group; outside it has NULL",
			Source: docsPage + "*What is a contained availability group?*",
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				b.NewDatabase(0)
				const query = "SELECT CONCAT((SELECT COUNT(*) FROM sys.databases), N' ', " +
					"(SELECT COUNT(*) FROM sys.dm_exec_sessions s" +
					" JOIN sys.availability_groups g ON g.group_id = s.contained_availability_group_id WHERE " +
					"s.session_id = @@SPID AND g.is_contained = 1))"
				inside, r := b.GetAs(0, group.AddDatabase(), "sa", saPassword, query)
				outside := b.Get(0, query)

				return holdsIf(inside == "4 1" && outside == "8 0", "%v; databases and groups inside: %s; outside: %s",
					r, inside, outside)
			},
		},
		{
			ID: "contained-administrators",
			Says: "Of the logins of the instance, a new contained group has the members of sysadmin, " +
				"with their passwords and SIDs",
			Source: docsPage + "*What is a contained availability group?*",
			From:   16,
			Try: func(b *Bench) Answer {
				admin := b.UniqueName("admin")
				other := b.UniqueName("person")
				b.Do(0, createLoginSQL(admin), createLoginSQL(other), "ALTER SERVER ROLE sysadmin ADD MEMBER "+admin)
				group := b.newContainedGroup(1)
				sid := "SELECT CONVERT(varchar(100), SUSER_SID(N'" + admin + "'), 1)"
				seen, first := b.GetAs(0, group.containedMaster(), admin, productPassword, sid)
				_, second := b.GetAs(0, group.containedMaster(), other, productPassword, "SELECT 1")

				return holdsIf(first.OK() && seen == b.Get(0, sid) && second.HasError(msgLoginFailed),
					"the member: %v; another: %v", first, second)
			},
		},
		{
			ID:     "contained-refusals",
			Says:   "Inside, CREATE DATABASE, ALTER AVAILABILITY GROUP and a change with sp_configure are refused",
			Source: docsPage + "*What is a contained availability group?*",
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				var accepted []string
				for _, batch := range []string{
					"CREATE DATABASE " + b.UniqueName("db"),
					"ALTER AVAILABILITY GROUP " + group.Name + " SET (DB_FAILOVER = ON)",
					"EXEC sp_configure 'show advanced options', 0",
				} {
					if _, r := b.GetAs(0, group.containedMaster(), "sa", saPassword, batch); r.OK() || r.Unanswered() {
						accepted = append(accepted, strings.Join(strings.Fields(batch)[:2], " "))
					}
				}

				return holdsIf(len(accepted) == 0, "not refused: %d %s", len(accepted), strings.Join(accepted, ", "))
			},
		},
		{
			ID:     "contained-keeps-master",
			Says:   "The master of a contained group cannot be removed from it (47135)",
			Source: messageCatalog,
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				r := b.Try(0, "ALTER AVAILABILITY GROUP "+group.Name+" REMOVE DATABASE "+group.containedMaster())

				return holdsIfRefused(r, 47135)
			},
		},
		{
			ID: "contained-restored",
			Says: "A login and a job are back after GROUP_master and GROUP_msdb were restored and the group was " +
				"made with REUSE_SYSTEM_DATABASES",
			Source: docsPage + "*What is a contained availability group?*",
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				u := b.UniqueName("person")
				both := []string{group.containedMaster(), group.Name + "_msdb"}
				group.doInside(0, createLoginSQL(u)+"; EXEC msdb.dbo.sp_add_job @job_name = N'j'")

				for _, db := range both {
					b.Do(0, fmt.Sprintf("BACKUP DATABASE %s TO DISK = N'%[1]s.bak' WITH INIT", db))
				}

				group.doInside(0, "DROP LOGIN "+u+"; EXEC msdb.dbo.sp_delete_job @job_name = N'j'")
				b.Do(0, tsql.DropGroup(group.Name))

				for _, db := range both {
					b.Do(0, fmt.Sprintf("RESTORE DATABASE %s FROM DISK = N'%[1]s.bak' WITH REPLACE", db))
				}

				b.Do(0, group.createSQL("CONTAINED, REUSE_SYSTEM_DATABASES"))
				_, login := b.GetAs(0, group.containedMaster(), u, productPassword, "SELECT 1")
				jobs, _ := b.GetAs(0, group.containedMaster(), "sa", saPassword,
					"SELECT COUNT(*) FROM msdb.dbo.sysjobs WHERE name = N'j'")

				return holdsIf(login.OK() && jobs == "1", "the login: %v; jobs: %s", login, jobs)
			},
		},
	}
}

// containedGroupQuestions returns the open questions about contained groups.
func containedGroupQuestions() []Claim {
	yesIfOK := func(r Reply) Answer {
		if r.OK() {
			return answerWith("yes", "")
		}

		return answerWith("no", "%v", r)
	}

	return []Claim{
		{
			ID: "contained-use",
			Says: "Does a login of the instance get into a database of a contained group with USE, " +
				"if it has a user there?",
			Source: noSource,
			From:   16,
			Readings: []Choice{
				{Reading: "no", Setting: "ContainedOpenToUse=false"},
				{Reading: "yes", Setting: "ContainedOpenToUse=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				login := b.UniqueName("person")
				db := b.NewDatabase(0)
				b.Do(0, createLoginSQL(login), tsql.Open(db)+"\nCREATE USER "+login+";\nUSE master;",
					tsql.AddDatabase(group.Name, db))

				return yesIfOK(b.TryAs(0, login, productPassword, "USE "+db))
			},
		},
		{
			ID:     "contained-reuse-administrators",
			Says:   "Does REUSE_SYSTEM_DATABASES copy the members of sysadmin into the group again?",
			Source: noSource,
			From:   16,
			Readings: []Choice{
				{Reading: "no", Setting: "ReuseCopiesAdministrators=false"},
				{Reading: "yes", Setting: "ReuseCopiesAdministrators=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				login := b.UniqueName("admin")
				b.Do(0, tsql.DropGroup(group.Name), createLoginSQL(login),
					"ALTER SERVER ROLE sysadmin ADD MEMBER "+login,
					group.createSQL("CONTAINED, REUSE_SYSTEM_DATABASES"))
				_, r := b.GetAs(0, group.containedMaster(), login, productPassword, "SELECT 1")

				return yesIfOK(r)
			},
		},
		{
			ID:      "contained-join-with-databases",
			Says:    "Can a server that has a user database join a contained group?",
			Source:  messageCatalog,
			Servers: 2,
			From:    16,
			Readings: []Choice{
				{Reading: "yes", Setting: "ContainedJoinsEmpty=false"},
				{Reading: "no", Setting: "ContainedJoinsEmpty=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				b.NewDatabase(1)
				group.AddReplica(1)
				var r Reply
				b.Eventually(time.Minute, func() bool {
					r = b.Try(1, tsql.Join(group.Name, clusterTypeExternal))
					return r.OK() || r.HasError(47126)
				})

				if !r.OK() && !r.HasError(47126) {
					b.Abort("join the group: %v", r)
				}

				return yesIfOK(r)
			},
		},
	}
}

// containedGroupClaims returns the claims about groups that have logins and jobs of their own.
func containedGroupClaims() []Claim {
	return []Claim{
		{
			ID:     "contained-inside",
			Says:   "Who logs in with the database GROUP_master is inside: its name is master there, and its number 1",
			Source: sopuli,
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				seen, r := b.GetAs(0, group.containedMaster(), "sa", saPassword,
					"SELECT CONCAT(DB_NAME(), N' ', DB_ID(), N' ', (SELECT physical_database_name FROM sys.databases "+
						"WHERE database_id = DB_ID()))")

				return holdsIf(seen == "master 1 "+group.containedMaster(),
					"%v; %s", r, strings.ReplaceAll(seen, group.Name, "GROUP"))
			},
		},
		{
			ID:      "contained-login",
			Says:    "A login that is made inside is valid inside on the secondary, and unknown outside",
			Source:  sopuli,
			Servers: 2,
			From:    16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(2)
				login := b.UniqueName("person")
				group.doInside(0, createLoginSQL(login))
				var r Reply
				b.Eventually(10*time.Second, func() bool {
					_, r = b.GetAs(1, group.containedMaster(), login, productPassword, "SELECT 1")
					return r.OK()
				})
				outside := b.Get(1, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'"+login+"'")

				return holdsIf(r.OK() && outside == "0", "inside: %v; outside: %s", r, outside)
			},
		},
		{
			ID:     "contained-shuts-out",
			Says:   "A database that joins a contained group is closed to the logins of the instance",
			Source: docsPage + "*What is a contained availability group?*",
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				login := b.UniqueName("person")
				db := b.NewDatabase(0)
				b.Do(0, createLoginSQL(login),
					tsql.Open(db)+"\nCREATE USER "+login+";\nUSE master;")
				_, before := b.GetAs(0, db, login, productPassword, "SELECT 1")
				b.Do(0, tsql.AddDatabase(group.Name, db))
				_, after := b.GetAs(0, db, login, productPassword, "SELECT 1")

				return holdsIf(before.OK() && after.Refused(), "before: %v; after it: %v", before, after)
			},
		},
		{
			ID: "contained-again",
			Says: "A contained group cannot be made again over what DROP has left of it (47142), " +
				"unless with REUSE_SYSTEM_DATABASES",
			Source: messageCatalog,
			From:   16,
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(1)
				b.Do(0, tsql.DropGroup(group.Name))
				plain := b.Try(0, group.createSQL("CONTAINED"))
				reuse := b.Try(0, group.createSQL("CONTAINED, REUSE_SYSTEM_DATABASES"))

				return holdsIf(plain.HasError(47142) && reuse.OK(), "%v; with it: %v", plain, reuse)
			},
		},
		{
			ID:      "contained-job",
			Says:    "Who is no administrator cannot start a contained job on a secondary (47149)",
			Source:  messageCatalog,
			Servers: 2,
			From:    16,
			Env:     []string{"MSSQL_AGENT_ENABLED=true"},
			Try: func(b *Bench) Answer {
				group := b.newContainedGroup(2)
				login := b.UniqueName("person")
				group.doInside(0, createLoginSQL(login))
				group.doInside(0, "USE msdb; CREATE USER "+login+"; ALTER ROLE SQLAgentUserRole ADD MEMBER "+login)
				group.doInside(0, "EXEC msdb.dbo.sp_add_job @job_name = N'j', @owner_login_name = N'"+login+"';"+
					" EXEC msdb.dbo.sp_add_jobstep @job_name = N'j', @step_name = N's', @command = N'SELECT 1';"+
					" EXEC msdb.dbo.sp_add_jobserver @job_name = N'j'")
				var r Reply
				b.WaitUntil("the secondary knows the job", func() bool {
					_, r = b.GetAs(1, group.containedMaster(), login, productPassword,
						"EXEC msdb.dbo.sp_start_job @job_name = N'j'")

					return !r.HasError(msgLoginFailed) && !r.HasError(msgNoSuchJob)
				})

				return holdsIfRefused(r, 47149)
			},
		},
		{
			ID:     "contained-neighbor",
			Says:   "May an ordinary group be made on a server that has a contained one?",
			Source: sopuli,
			From:   16,
			Readings: []Choice{
				{Reading: "yes", Setting: "ContainedAlone=false"},
				{Reading: "no", Setting: "ContainedAlone=true"},
			},
			Try: func(b *Bench) Answer {
				b.newContainedGroup(1)

				r := b.Try(0, tsql.CreateGroup(tsql.Group{
					Name:                  b.UniqueName("ag"),
					IsClusterTypeExternal: true,
					First:                 b.Replica(0, ag.ModeSynchronous),
				}, time.Time{}))
				if r.OK() {
					return answerWith("yes", "")
				}

				return answerWith("no", "%v", r)
			},
		},
	}
}

// newContainedGroup makes a contained group whose primary is server 0.
func (b *Bench) newContainedGroup(replicas int) *AG {
	group := &AG{b: b, Name: b.UniqueName("ag"), replicas: replicas}
	b.MustAccept("make a contained group", b.Try(0, group.createSQL("CONTAINED")))

	for i := 1; i < replicas; i++ {
		group.AddReplica(i)
		group.Join(i, clusterTypeExternal)
		group.setOwnerAndAllowSeeding(i)
	}

	group.Databases = []string{group.containedMaster()}
	group.WaitForSync()

	return group
}

// createSQL returns the product's CREATE AVAILABILITY GROUP with more options.
func (a *AG) createSQL(options string) string {
	group := tsql.Group{Name: a.Name, IsClusterTypeExternal: true, First: a.b.Replica(0, ag.ModeSynchronous)}

	return strings.Replace(
		withoutGuard(tsql.CreateGroup(group, time.Time{}), "CREATE AVAILABILITY"), "WITH (", "WITH ("+options+", ", 1,
	)
}

// containedMaster returns the name of a contained group's master. A login to that database is inside the group.
func (a *AG) containedMaster() string { return a.Name + "_master" }

// doInside runs a batch as sa inside a contained group, and aborts the claim if it fails.
func (a *AG) doInside(i int, batch string) {
	if _, r := a.b.GetAs(i, a.containedMaster(), "sa", saPassword, batch); !r.OK() {
		a.b.Abort("inside the group: %v in %q", r, firstLine(batch))
	}
}

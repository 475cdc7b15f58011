//go:build linux

package serverobjects

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// startJobGroup is a group with SQL Server Agent whose managers copy jobs.
func startJobGroup(t *testing.T) *loginGroup {
	t.Helper()

	return startGroupWithJobMode(t, objectsync.Sync)
}

func startGroupWithJobMode(t *testing.T, mode objectsync.Mode) *loginGroup {
	t.Helper()

	g := startLoginGroup(t, func(c *simserver.Config) { c.Engine.Agent = true })
	for _, m := range g.managers {
		m.Config.ServerObjects.Jobs = string(mode)
	}

	return g
}

// fresh rounds read jobs every time.
func (g *loginGroup) jobsUntil(what string, ok func() bool) {
	g.t.Helper()
	g.fresh = true
	defer func() { g.fresh = false }()
	g.until(what, ok)
}

// move is a switchover, as the operator sends it.
func (g *loginGroup) move(from, to int) {
	g.t.Helper()
	g.run(from, "ALTER AVAILABILITY GROUP [ag1] OFFLINE")
	g.roundOf(from)

	if err := simserver.Failover(g.t.Context(), g.replicas[to].DB, "ag1"); err != nil {
		g.t.Fatal(err)
	}

	g.grant(to)
	g.run(from, "ALTER AVAILABILITY GROUP [ag1] SET (ROLE = SECONDARY)")
}

// agentStarts lets the agent of a server refuse every change of a job, as it does for minutes after a start.
func (g *loginGroup) agentStarts(i int, on bool) {
	g.t.Helper()
	g.run(i, fmt.Sprintf("EXEC mssqlsim.fault @kind = 'agentstarting', @on = '%d'", map[bool]int{true: 1}[on]))
}

const enabledJobs = "SELECT STRING_AGG(name, N',') FROM msdb.dbo.sysjobs WHERE enabled = 1"

func TestJobs_AnExpressWitnessGetsOnlyTheLogins(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const jobs = "SELECT COUNT(*) FROM msdb.dbo.sysjobs"

		g := startJobGroup(t)
		g.managers[2].Options.IsExpressWitness = true

		g.run(0, "EXEC msdb.dbo.sp_add_job @job_name = N'nightly'", "CREATE LOGIN clerk WITH PASSWORD = 'Own-Passw0rd'")
		g.jobsUntil("the copies are there", func() bool {
			return g.ask(1, jobs) == "1" && g.ask(2, "SELECT COUNT(*) FROM sys.sql_logins WHERE name = 'clerk'") == "1"
		})
		g.roundOf(2)

		if count := g.ask(2, jobs); count != "0" {
			t.Errorf("the witness has %s jobs", count)
		}
	})
}

func TestJobs_RunOnThePrimaryOnlyThroughTenSwitchovers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)
		for i := range g.managers {
			g.run(i, "CREATE TABLE master.dbo.runs (at datetime2 NOT NULL)",
				"CREATE TABLE master.dbo.starts (at datetime2 NOT NULL)")
		}

		g.run(1, "EXEC msdb.dbo.sp_add_job @job_name = N'own'")
		g.run(0, "EXEC msdb.dbo.sp_add_job @job_name = N'paused', @enabled = 0",
			`EXEC msdb.dbo.sp_add_job @job_name = N'tick';
EXEC msdb.dbo.sp_add_jobstep @job_name = N'tick', @step_name = N'note', @command = N'INSERT INTO master.dbo.runs VALUES (SYSUTCDATETIME())';
EXEC msdb.dbo.sp_add_jobschedule @job_name = N'tick', @name = N'each second', @freq_type = 4, @freq_interval = 1, @freq_subday_type = 2, @freq_subday_interval = 1;
EXEC msdb.dbo.sp_add_jobserver @job_name = N'tick'`,
			`EXEC msdb.dbo.sp_add_job @job_name = N'boot';
EXEC msdb.dbo.sp_add_jobstep @job_name = N'boot', @step_name = N'note', @command = N'INSERT INTO master.dbo.starts VALUES (SYSUTCDATETIME())';
EXEC msdb.dbo.sp_add_jobschedule @job_name = N'boot', @name = N'with the agent', @freq_type = 64;
EXEC msdb.dbo.sp_add_jobserver @job_name = N'boot'`)
		starts := func(i int) string { return g.ask(i, "SELECT COUNT(*) FROM master.dbo.starts") }
		runs := func(i int) string { return g.ask(i, "SELECT COUNT(*) FROM master.dbo.runs") }
		settled := func(primary int, want string) func() bool {
			return func() bool {
				for i := range g.managers {
					names := strings.Split(g.ask(i, enabledJobs), ",")
					names = slices.DeleteFunc(names, func(n string) bool { return n == "own" || n == "" })
					slices.Sort(names)

					if (i == primary && !slices.Equal(names, []string{"boot", want})) ||
						(i != primary && len(names) > 0) {
						return false
					}
				}

				return true
			}
		}
		g.jobsUntil("the copies are there, and disabled", func() bool {
			return settled(0, "tick")() &&
				g.ask(1, "SELECT COUNT(*) FROM msdb.dbo.sysjobs") == "4" &&
				g.ask(2, "SELECT COUNT(*) FROM msdb.dbo.sysjobs") == "3"
		})

		primary := 0
		for turn := range 10 {
			next := (primary + 1) % 2
			started := starts(next)
			if turn == 3 {
				g.agentStarts(next, true)
			}

			g.move(primary, next)

			primary = next
			if turn == 3 { // it enables no job, and the next primary runs them all the same
				g.jobsUntil("the others follow a primary whose agent is starting", func() bool {
					return g.managers[primary].logins.publishesAsPrimary && g.carried()
				})

				if !g.managers[1-primary].logins.published.Jobs.IsZero() {
					t.Error("a primary would tell the jobs of its last turn until it has read them again")
				}

				time.Sleep(time.Millisecond) // The problem gets an age.

				if s := g.managers[primary].status().Objects; !strings.Contains(s.Problem,
					"enable jobs that ran on the last primary (") ||
					s.ProblemFor <= 0 {
					t.Errorf("the jobs that it cannot enable are not named: %+v", s)
				}

				continue
			}

			g.agentStarts(1-primary, false)
			g.jobsUntil(fmt.Sprintf("switchover %d: jobs run on ag1-%d alone", turn, primary), settled(primary, "tick"))
			others := []string{runs(1 - primary), runs(2)}
			before := runs(primary)
			g.until("the job runs on the new primary", func() bool { return runs(primary) != before })
			g.until("a job that starts with SQL Server Agent starts there too", func() bool {
				return starts(primary) != started
			})

			if now := []string{runs(1 - primary), runs(2)}; !slices.Equal(now, others) {
				t.Fatalf("switchover %d: the job ran on a secondary as well: %q, then %q", turn, others, now)
			}
		}

		seen := map[string]bool{}
		for i := range g.managers {
			if at := g.ask(i,
				"SELECT STRING_AGG(CONVERT(nvarchar(max), DATEDIFF(second, '2026-01-01', at)), "+
					"N',') FROM master.dbo.runs"); at != "" {
				for second := range strings.SplitSeq(at, ",") {
					if seen[second] {
						t.Errorf("two runs in second %s", second)
					}

					seen[second] = true
				}
			}
		}

		// What a person has changed on the primary is so after the next switchover.
		g.run(primary, "EXEC msdb.dbo.sp_update_job @job_name = N'tick', @enabled = 0",
			"EXEC msdb.dbo.sp_update_job @job_name = N'paused', @enabled = 1")
		g.fresh = true
		g.round()
		g.round()
		g.move(primary, 1-primary)
		g.jobsUntil("the other job runs", settled(1-primary, "paused"))
	})
}

// The simulator cannot restore msdb, so the job is deleted while the history of restores cannot be read.
func TestJobs_AreDroppedElsewhereOnlyIfMsdbWasNotRestored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const deleteJob = "EXEC msdb.dbo.sp_delete_job @job_name = N'nightly'"

		g := startJobGroup(t)
		hasJob := func(i int) bool { return g.ask(i, "SELECT COUNT(*) FROM msdb.dbo.sysjobs") == "1" }

		g.run(0, "EXEC msdb.dbo.sp_add_job @job_name = N'nightly'")
		g.jobsUntil("the job is copied", func() bool { return hasJob(1) && g.managers[1].Objects.Get().Jobs.Complete })

		g.run(0, "EXEC mssqlsim.fault @kind = N'refuse', @text = N'restorehistory'")
		g.run(0, deleteJob)
		g.jobsUntil("the job is back", func() bool { return hasJob(0) && hasJob(1) })

		g.run(0, "EXEC mssqlsim.fault @kind = N'refuse', @on = N'0'")
		g.run(0, deleteJob)
		g.jobsUntil("the copy is dropped", func() bool { return !hasJob(0) && !hasJob(1) })
	})
}

func TestJobs_OfAMissingOwnerAreNotCopied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)
		g.run(0, "CREATE LOGIN [etl] WITH PASSWORD = N'First;Passw0rd'",
			"EXEC msdb.dbo.sp_add_job @job_name = N'load', @owner_login_name = N'etl'",
			"EXEC sp_addmessage @msgnum = 50001, @severity = 16, @msgtext = N'no stock for %s'")

		for _, m := range g.managers {
			m.Config.ServerObjects.Logins = string(objectsync.Report)
		}

		differ := func() string {
			if s := g.managers[1].status().Objects; s != nil {
				return strings.Join(s.Jobs, "; ")
			}

			return ""
		}
		g.jobsUntil("the missing owner is named", func() bool {
			return strings.Contains(differ(), "load cannot be copied: its owner etl is not a login here")
		})

		if n := g.ask(1, "SELECT COUNT(*) FROM msdb.dbo.sysjobs"); n != "0" {
			t.Errorf("%s jobs were copied", n)
		}

		g.round()

		isSA := func(d ag.LoginDifference) bool { return d.Login == local.SALogin }
		if s := g.managers[1].status().Objects; slices.ContainsFunc(s.Differences, isSA) ||
			g.managers[0].LoginRecord().CopyingHasBegun ||
			g.managers[1].LoginRecord().CopyingHasBegun {
			t.Errorf("while logins are only shown, nothing of them is copied, and sa has the password of its Secret "+
				"everywhere: %+v", s.Differences)
		}

		for _, m := range g.managers {
			m.Config.ServerObjects.Logins = ""
		}

		g.jobsUntil("the login and its job are there", func() bool {
			return g.ask(1, "SELECT SUSER_SNAME(owner_sid) FROM msdb.dbo.sysjobs WHERE name = N'load'") == "etl"
		})

		if text := g.ask(1, "SELECT text FROM sys.messages WHERE message_id = 50001"); text != "no stock for %s" {
			t.Errorf("the message on ag1-1 is %q", text)
		}

		g.run(0, "EXEC sp_dropmessage @msgnum = 50001", "EXEC msdb.dbo.sp_delete_job @job_name = N'load'")
		g.jobsUntil("what a person drops is dropped everywhere", func() bool {
			return g.ask(1, "SELECT COUNT(*) FROM sys.messages WHERE message_id = 50001")+
				g.ask(1, "SELECT COUNT(*) FROM msdb.dbo.sysjobs") == "00"
		})
	})
}

// A job with all that it can have is the same on the other servers, also after it has changed.
func TestJobs_AreCopiedWhole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)
		g.run(0,
			"ALTER AVAILABILITY GROUP [ag1] MODIFY REPLICA ON N'ag1-1' WITH (SECONDARY_ROLE (ALLOW_CONNECTIONS = NO))",
			"USE [orders]; CREATE USER [report] WITHOUT LOGIN", "CREATE LOGIN [etl] WITH PASSWORD = N'First;Passw0rd'")
		g.run(0, `EXEC msdb.dbo.sp_add_category @class = N'JOB', @type = N'LOCAL', @name = N'Reports';
EXEC msdb.dbo.sp_add_operator @name = N'dba', @email_address = N'dba@example.com';
EXEC msdb.dbo.sp_add_job @job_name = N'it''s', @category_name = N'Reports', @description = N'all', @notify_level_email = 2, @notify_email_operator_name = N'dba';
EXEC msdb.dbo.sp_add_jobstep @job_name = N'it''s', @step_name = N'one', @command = N'SELECT N''x''', @database_name = N'orders', @on_success_action = 3, @retry_attempts = 2;
EXEC msdb.dbo.sp_add_jobstep @job_name = N'it''s', @step_name = N'two', @command = N'SELECT 2', @database_name = N'orders', @database_user_name = N'report';
EXEC msdb.dbo.sp_add_jobschedule @job_name = N'it''s', @name = N'daily', @freq_type = 4, @freq_interval = 1, @active_start_time = 20000;
EXEC msdb.dbo.sp_add_jobschedule @job_name = N'it''s', @name = N'weekly', @freq_type = 8, @freq_interval = 1, @freq_recurrence_factor = 1;
EXEC msdb.dbo.sp_add_jobserver @job_name = N'it''s'`)
		same := func() bool {
			var jobs []ag.Job
			for i := range g.managers {
				c, err := g.sessions[i].Open(t.Context())
				if err != nil {
					t.Fatal(err)
				}

				s, err := readJobs(t.Context(), c)
				if err != nil {
					t.Fatal(err)
				}

				if len(s.jobs) != 1 {
					return false
				}

				jobs = append(jobs, s.jobs[0])
			}

			return len(objectsync.Jobs.Differences(jobs[0], jobs[1])) == 0 &&
				len(objectsync.Jobs.Differences(jobs[0], jobs[2])) == 0
		}
		g.jobsUntil("it is copied", same)
		g.run(0,
			"EXEC msdb.dbo.sp_update_job @job_name = N'it''s', @notify_level_email = 0, @notify_email_operator_name "+
				"= N'', @description = N'less'",
			"EXEC msdb.dbo.sp_delete_jobstep @job_name = N'it''s', @step_id = 1",
			"EXEC msdb.dbo.sp_detach_schedule @job_name = N'it''s', @schedule_name = N'daily'")
		g.jobsUntil("the change is copied", same)
		// The steps of another owner's job run as him, unless a member of sysadmin says so afterwards.
		g.run(0, "EXEC msdb.dbo.sp_update_job @job_name = N'it''s', @owner_login_name = N'etl'",
			"EXEC msdb.dbo.sp_update_jobstep @job_name = N'it''s', @step_id = 1, @database_user_name = N'report'")
		g.jobsUntil("the new owner is copied, and who the step runs as", func() bool {
			return same() && g.ask(1, "SELECT database_user_name FROM msdb.dbo.sysjobsteps") == "report"
		})

		if n := g.ask(1, "SELECT COUNT(*) FROM msdb.dbo.sysschedules"); n != "1" {
			t.Errorf("%s schedules are left on ag1-1", n)
		}
	})
}

func TestJobs_OfChangeDataCaptureRunOnTheNewPrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)
		for _, m := range g.managers {
			m.Config.ServerObjects.Jobs = "" // whatever it says
		}

		g.run(0,
			"USE [orders]; EXEC sys.sp_cdc_enable_db; EXEC sys.sp_cdc_add_job @job_type = N'capture', "+
				"@maxtrans = 5000; EXEC sys.sp_cdc_add_job @job_type = N'cleanup', @retention = 20160")
		g.until("the first comparison", g.carried)
		const running = "SELECT COUNT(*) FROM msdb.dbo.sysjobactivity AS a JOIN msdb.dbo.sysjobs AS j ON j.job_id = " +
			"a.job_id WHERE j.name = N'cdc.orders_capture' AND a.stop_execution_date IS NULL"

		const settings = "SELECT CONCAT(MAX(maxtrans), N' ', MAX(retention)) FROM msdb.dbo.cdc_jobs"
		want := "5000 20160"
		for turn, to := range []int{1, 0, 1} {
			g.move(1-to, to)
			g.jobsUntil(fmt.Sprintf("switchover %d: changes are captured on ag1-%d", turn, to), func() bool {
				return g.ask(to, running) == "1"
			})

			if n := g.ask(to, "SELECT COUNT(*) FROM msdb.dbo.sysjobs"); n != "2" {
				t.Errorf("there are %s jobs", n)
			}

			if got := g.ask(to, settings); got != want {
				t.Errorf("switchover %d: maxtrans and retention are %s, want %s", turn, got, want)
			}

			if turn == 1 { // a person keeps changes for longer, and the next primary does so too
				g.run(to, "USE [orders]; EXEC sys.sp_cdc_change_job @job_type = N'cleanup', @retention = 43200")
				want = "5000 43200"
				g.jobsUntil("the others know", func() bool {
					return g.carried() && g.managers[1-to].jobs.lastCapture().Jobs[1].Retention == 43200
				})
			}
		}
	})
}

// Groups of release 0.1.0 prefer a secondary for backups, where copied jobs are disabled: nobody makes any.
func TestJobs_ThatMakeNoBackupAreNamed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)
		g.run(0, `EXEC msdb.dbo.sp_add_job @job_name = N'nightly';
EXEC msdb.dbo.sp_add_jobstep @job_name = N'nightly', @step_name = N'back up', @command = N'IF sys.fn_hadr_backup_is_preferred_replica(N''orders'') = 1 BACKUP DATABASE [orders] TO DISK = N''orders.bak''';
EXEC msdb.dbo.sp_add_job @job_name = N'weekly';
EXEC msdb.dbo.sp_add_jobstep @job_name = N'weekly', @step_name = N'back up', @command = N'EXECUTE dbo.DatabaseBackup @Databases = N''orders'', @OverrideBackupPreference = N''Y'''`)
		idle := func() []string {
			if s := g.managers[0].status().Objects; s != nil {
				return s.IdleBackupJobs
			}

			return nil
		}
		g.run(0, "ALTER AVAILABILITY GROUP [ag1] SET (AUTOMATED_BACKUP_PREFERENCE = SECONDARY)")
		g.jobsUntil("the job is named", func() bool { return slices.Equal(idle(), []string{"nightly"}) })
		g.run(0, tsql.PreferPrimaryForBackups("ag1"))
		g.jobsUntil("it makes backups", func() bool { return len(idle()) == 0 })
		// The procedure is in master, which is not copied.
		const lacks = "master lacks dbo.DatabaseBackup, which jobs use"
		told := func() bool { return slices.Contains(g.managers[1].status().Objects.Jobs, lacks) }
		g.run(0, "CREATE PROCEDURE dbo.DatabaseBackup AS SELECT 1")
		g.jobsUntil("a secondary without the procedure is named", told)
		g.run(1, "CREATE PROCEDURE dbo.DatabaseBackup AS SELECT 1")
		g.jobsUntil("it is installed there too", func() bool { return !told() })
		// Nothing copies settings either.
		const setting = "lacks sp_configure setting clr enabled, which nothing copies: " +
			"set it up there too (spec.serverSettings sets an option on all replicas)"
		off := func() bool { return slices.Contains(g.managers[1].status().Objects.Jobs, setting) }
		g.run(0, "EXEC sp_configure N'clr enabled', 1; RECONFIGURE")
		g.jobsUntil("a secondary with another setting is named", off)
		g.run(1, "EXEC sp_configure N'clr enabled', 1; RECONFIGURE")
		g.jobsUntil("it is the same there", func() bool { return !off() })
		// Logins do not wait for jobs on a server that starts with a job that is to run on the primary only.
		g.run(1, "EXEC msdb.dbo.sp_update_job @job_name = N'nightly', @enabled = 1")
		g.agentStarts(1, true)
		g.restart(1)
		g.run(0, "CREATE LOGIN [late] WITH PASSWORD = N'First;Passw0rd'")
		g.jobsUntil("a secondary gets new logins while its agent is starting", func() bool {
			return g.ask(1, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'late'") == "1"
		})
		time.Sleep(time.Millisecond) // The problem gets an age.

		if s := g.managers[1].status().Objects; s == nil ||
			!strings.Contains(s.Problem, "disable jobs that run on the primary only (nightly)") ||
			s.ProblemFor <= 0 {
			t.Errorf("the job that it cannot disable is not named: %+v", s)
		}

		g.agentStarts(1, false)
		g.jobsUntil("its job rests", func() bool {
			return g.ask(1, enabledJobs) == "" && g.managers[1].status().Objects.Problem == ""
		})
	})
}

func TestLoginsAndJobs_StayWhileThePrimaryCannotListThem(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)
		hasCopies := func() bool {
			return g.ask(1, "SELECT COUNT(*) FROM msdb.dbo.sysjobs") == "1" &&
				g.ask(1, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'web'") == "1"
		}

		g.run(0, "EXEC msdb.dbo.sp_add_job @job_name = N'nightly'")
		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'")
		g.jobsUntil("both are copied", func() bool { return hasCopies() && g.managers[1].Objects.Get().Jobs.Complete })

		dial := g.managers[0].Dial
		g.fresh = true

		for _, question := range []string{tsql.ServerLogins(), tsql.ServerJobs()} {
			for name, answer := range mssqltest.NonAnswers() {
				g.managers[0].Dial = mssqltest.Override(dial, mssqltest.Rule{Contains: question, Answer: answer})
				g.sessions[0].Close()
				g.roundOf(0)
				g.roundOf(1)

				if !hasCopies() {
					t.Fatalf("%s: a copy was dropped after %s", tsql.NameOf(question), name)
				}
			}
		}
	})
}

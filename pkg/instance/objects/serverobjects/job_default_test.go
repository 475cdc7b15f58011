//go:build linux

package serverobjects

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// startOldGroup is a group of pods that only report jobs, as release 0.8.0 does if the spec names no mode.
func startOldGroup(t *testing.T) *loginGroup {
	t.Helper()

	return startGroupWithJobMode(t, objectsync.Report)
}

// replacePod restarts a replica with an instance manager that has the present default.
func (g *loginGroup) replacePod(i int) {
	g.restart(i)
	g.managers[i].Config.ServerObjects.Jobs = ""
}

func (g *loginGroup) addJob(name string, replicas ...int) {
	g.t.Helper()

	for _, i := range replicas {
		g.run(i, "EXEC msdb.dbo.sp_add_job @job_name = N'"+name+"'",
			"EXEC msdb.dbo.sp_add_jobstep @job_name = N'"+name+"', @step_name = N'run', @command = N'SELECT 1'")
	}
}

// spreadJobs runs enough rounds for every change to reach every replica.
func (g *loginGroup) spreadJobs() {
	g.t.Helper()
	g.fresh = true

	for range 4 {
		g.round()
	}

	g.fresh = false
}

// wantEnabled lets the group settle, and checks the enabled jobs of each replica, sorted and joined by commas.
func (g *loginGroup) wantEnabled(when string, want ...string) {
	g.t.Helper()
	g.spreadJobs()

	var got []string
	for i := range g.managers {
		got = append(got, strings.Join(slices.Sorted(strings.SplitSeq(g.ask(i, enabledJobs), ",")), ","))
	}

	if !slices.Equal(got, want) {
		g.t.Fatalf("%s, the enabled jobs are %q, want %q", when, got, want)
	}
}

func TestJobs_FollowThePrimaryByDefault(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithJobMode(t, "")
		g.spreadJobs()
		g.addJob("nightly", 0)
		g.wantEnabled("at first", "nightly", "", "")
		g.move(0, 1)
		g.wantEnabled("after a switchover", "", "nightly", "")
	})
}

// The primary of a deleted group may hand over or disable its jobs as it stops, and any replica can be the next one.
func TestJobs_RunAgainAfterTheResourceIsCreatedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithJobMode(t, "")
		g.spreadJobs()
		g.addJob("nightly", 0)
		g.wantEnabled("at first", "nightly", "", "")

		for i, m := range g.managers {
			if err := m.Objects.Update(func(o *volume.Objects) { o.Group = "deleted" }); err != nil {
				t.Fatal(err)
			}

			g.restart(i)
		}

		g.move(0, 1)
		g.wantEnabled("under the new resource", "", "nightly", "")
	})
}

func TestJobs_TheFirstRolloutWithTheDefaultStopsNone(t *testing.T) {
	t.Parallel()

	for name, isAgentStarting := range map[string]bool{"agent is ready": false, "agent is starting": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				g := startOldGroup(t)
				g.addJob("everywhere", 0, 1, 2)
				g.addJob("nightly", 0)
				g.addJob("left1", 1)
				g.addJob("left2", 2)
				g.spreadJobs()

				for _, i := range []int{2, 1} {
					g.replacePod(i)
					g.agentStarts(i, isAgentStarting)
					g.wantEnabled("after a secondary's restart",
						"everywhere,nightly", "everywhere,left1", "everywhere,left2")
				}

				g.move(0, 1)
				g.spreadJobs()
				g.replacePod(0)
				g.spreadJobs()
				g.agentStarts(1, false)
				g.agentStarts(2, false)
				g.wantEnabled("after the rollout", "everywhere", "everywhere,left1,nightly", "everywhere,left2")

				g.move(1, 0)
				g.wantEnabled("after the way back", "everywhere,left1,nightly", "everywhere", "everywhere,left2")

				g.run(0, "EXEC msdb.dbo.sp_update_job @job_name = N'everywhere', @description = N'once'")
				g.wantEnabled("after a change on the primary", "everywhere,left1,nightly", "", "left2")
			})
		})
	}
}

func TestJobs_OfASecondaryAreNotTakenOverByAPrimaryThatHasThemDisabled(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithJobMode(t, "")
		g.addJob("reports", 0, 1)
		g.run(0, "EXEC msdb.dbo.sp_update_job @job_name = N'reports', @enabled = 0")
		g.wantEnabled("after the first comparison", "", "reports", "")
	})
}

// The records are lost with the resource, as after a prune and its revert.
func TestJobs_DisabledCopiesFollowThePrimaryWithoutARecord(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithJobMode(t, "")
		g.addJob("nightly", 0, 1)
		g.run(1, "EXEC msdb.dbo.sp_update_job @job_name = N'nightly', @enabled = 0")
		g.spreadJobs()
		g.move(0, 1)
		g.wantEnabled("after a switchover", "", "nightly", "")
	})
}

func TestJobs_StayEnabledIfTheNextPrimaryIsAnOldPodWithoutThem(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startOldGroup(t)
		g.replacePod(1)
		g.spreadJobs()
		g.move(0, 1)
		g.spreadJobs()
		g.addJob("nightly", 1)
		g.spreadJobs()
		g.move(1, 0)
		g.wantEnabled("beside an old primary", "", "nightly", "")
	})
}

func TestJobs_ThatAreDroppedOnAnOldPrimaryDoNotComeBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startOldGroup(t)
		g.addJob("purge", 0)
		g.replacePod(1)
		g.spreadJobs()
		g.run(0, "EXEC msdb.dbo.sp_delete_job @job_name = N'purge'")
		g.spreadJobs()
		g.move(0, 1)
		g.wantEnabled("after a switchover", "", "", "")
	})
}

func TestASecondaryNamesWhatOnlyItHas(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithJobMode(t, "")
		g.addJob("nightly", 0, 1)
		g.addJob("shared", 0)
		g.addJob("reports", 1)
		g.run(0, "CREATE TABLE master.dbo.on_primary (n int)")
		g.run(1, "EXEC msdb.dbo.sp_update_job @job_name = N'nightly', @description = N'other'",
			"CREATE LOGIN clerk WITH PASSWORD = 'Own-Passw0rd'", "CREATE TABLE master.dbo.notes (n int)")
		g.spreadJobs()

		for i, want := range map[int][]string{
			1: {"job nightly (its own version)", "job reports", "object in master dbo.notes", "login clerk"},
			2: nil,
		} {
			m := g.managers[i]

			// The simulated group gives each server logins for the endpoints of the others.
			got := slices.DeleteFunc(slices.Clone(m.Status(m.Clock.Now(), "").Unique.Names), func(name string) bool {
				return strings.HasPrefix(name, "login ag1-")
			})
			if !slices.Equal(got, want) {
				t.Errorf("replica %d reports %q, want %q", i, got, want)
			}
		}
	})
}

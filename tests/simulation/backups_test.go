//go:build linux

package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// passes runs a plan that must meet no violation.
func passes(t *testing.T, p plan) result {
	t.Helper()

	r := simulate(t, p, passwords(t), false)
	if r.failed() {
		t.Fatal(r.text())
	}

	return r
}

// duringFullBackup is a plan whose fault strikes while a full backup of a minute runs, or without one.
func duringFullBackup(f fault, backup bool) plan {
	f.at = firstBackups + 45*time.Second
	p := backupsWith(2, f)
	if backup {
		p.faults = append(p.faults, fault{at: f.at - 10*time.Second, what: "slow-backups", who: "primary"}, fault{
			at:   f.at - 5*time.Second,
			what: "backup-create",
			who:  "primary",
		})
	}

	return p
}

// The simulated server ends a running backup at OFFLINE without delay, so this shows only that the
// product does not wait for one.
func TestSlow_AFullBackupMakesNoOutageLonger(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for i, f := range []fault{
		{what: "move", who: "secondary:0"},
		{what: "kill", who: "primary"},
		{what: "delete-pod", who: "primary"},
	} {
		t.Run(f.what, func(t *testing.T) {
			t.Parallel()
			sample(t, i, 3)
			without := passes(t, duringFullBackup(f, false))
			with := passes(t, duringFullBackup(f, true))
			t.Logf("no commit for %s with a full backup, and %s without", with.exam.outage, without.exam.outage)
			// The clients try again at this pace, and each packet shifts the delays of the later ones.
			if with.exam.outage > without.exam.outage+2*busyPace || with.promotions != 2 || with.exam.underWay == 0 {
				t.Errorf("%d promotions; %s", with.promotions, with.exam)
			}
		})
	}
}

func TestSlow_Msg41142LeavesNoHole(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for i, f := range []fault{{what: "move", who: "secondary:0"}, {what: "kill", who: "primary"}} {
		t.Run(f.what, func(t *testing.T) {
			t.Parallel()
			sample(t, i, 2)
			f.at = firstBackups + 45*time.Second

			r := passes(t, backupsWith(2, fault{at: firstBackups, what: "refuse-failover"}, f))
			if r.exam.notSynchronized != 1 || r.promotions != 2 || r.exam.holes != (holeCounts{}) {
				t.Errorf("%d promotions; %s", r.promotions, r.exam)
			}
		})
	}
}

func TestSlow_TheStatusDoesNotSpanAHealedHole(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	r := passes(t, backupsWith(2, fault{at: firstBackups + 10*time.Second, what: "foreign-log", who: "primary"},
		fault{at: firstBackups + 4*time.Minute, what: "backup-log", who: "primary"}))
	if r.exam.holes != (holeCounts{foreignLog: 1}) || r.exam.claims == 0 {
		t.Error(r.exam)
	}
}

func TestSlow_ASwitchoverUnderManagersOf030LeavesAHole(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	p := backupsWith(2, fault{at: firstBackups + 45*time.Second, what: "move", who: "secondary:0"})
	p.of030 = []int{0, 1, 2}
	if r := passes(t, p); r.exam.holes != (holeCounts{olderManager: 2}) {
		t.Error(r.exam)
	}
}

func withoutStore(d time.Duration) plan {
	p := backupsWith(2, fault{at: firstBackups, what: "store-away", length: d})
	p.backups.policy.LogIntervalSeconds = 60
	p.backups.policy.Differential = "0 * * * *"

	return p
}

// The simulated log never fills, so the pause between log backups stands for its size.
func TestSlow_WithoutTheStoreNoWriteFailsAndTheChainStaysWhole(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	away := 4 * time.Minute
	if long.Run() {
		away = 6 * time.Hour
	}

	r := passes(t, withoutStore(away))
	t.Logf("%d commits; %s", r.commits, r.exam)

	if r.exam.unanswered > 0 || r.exam.refused > 0 || r.exam.logPause > 70*time.Second {
		t.Errorf("%d writes failed, and log backups paused for %s", r.exam.unanswered, r.exam.logPause)
	}
}

// Each plan passes with its rule. docs/contributing/backup-rules.md has the tests of the other rules.
func TestSlow_WithoutARuleForBackups(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const s = time.Second

	violates := func(kind string) func(result) bool {
		return func(r result) bool { return r.failed() && strings.HasPrefix(r.violations[0], kind+":") }
	}
	away := fault{at: firstBackups, what: "store-away", length: 50 * s}
	for i, c := range []struct {
		rule string
		plan plan
		harm func(result) bool
	}{
		{
			rule: ag.RuleBackupCountsOnceUploaded,
			plan: backupsWith(2, away, fault{at: away.at + 45*s, what: "kill", who: "primary"}),
			harm: violates("gap"),
		},
		{
			rule: ag.RuleDataBackupFollowsHole,
			plan: backupsWith(2, away, fault{at: away.at + 45*s, what: "lose-spool", who: "primary"}),
			harm: violates("catching up"),
		},
		{
			rule: ag.RuleBackupYieldsToFailover,
			plan: duringFullBackup(fault{what: "delete-pod", who: "primary"}, true),
			harm: func(r result) bool { return r.exam.inTheWay > 0 },
		},
		{rule: ag.RuleFirstFullBackupIsStored, plan: backupsWith(2), harm: violates("catching up")},
		{
			rule: ag.RuleLogBackupsOutlastStoreFailure,
			plan: withoutStore(4 * time.Minute),
			harm: func(r result) bool { return r.exam.logPause > 3*time.Minute },
		},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			sample(t, i, 5)

			if c.harm(passes(t, c.plan)) {
				t.Error("the harm shows with the rule")
			}

			c.plan.without = []string{c.rule}
			r := simulate(t, c.plan, passwords(t), false)
			if t.Logf("%.300s", r.violations); !c.harm(r) {
				t.Error("no harm shows without the rule")
			}
		})
	}
}

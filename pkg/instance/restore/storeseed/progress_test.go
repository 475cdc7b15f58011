package storeseed

import (
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestPace_GivesUpOnlyWithoutGain(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		minutes           []int
		hopeless, closing bool
	}{
		{minutes: []int{360, 200, 100, 50}, hopeless: false, closing: false},
		{minutes: []int{360, 3, 3, 3, 3}, hopeless: false, closing: true},
		{minutes: []int{60, 60, 70, 80}, hopeless: true, closing: false},
	} {
		var p rebuildProgress
		now := time.Second
		f := facts{role: ag.RoleSecondary, isInGroup: true, copyExists: true, joinRefused: true}
		p.observe(now, f, ag.TaskAnswer{})

		for i, m := range c.minutes {
			now = now + time.Duration(m)*time.Minute

			f.restoreState = ag.TaskDone
			f.restoredLSN, _ = chain.ParseLSN(strconv.Itoa(i + 1))
			if !p.observe(now, f, ag.TaskAnswer{}) || p.chooseStep(now, f) != stepApplyMoreLogs {
				t.Fatalf("%+v", p)
			}
		}

		if why := p.whyAbandon(now, 0, 0, ag.TaskAnswer{}); (why != "") != c.hopeless ||
			p.isAboutToJoin(now) != c.closing {
			t.Errorf("%d: %q, closing %t", c.minutes, why, p.isAboutToJoin(now))
		}

		if why := p.whyAbandon(now+time.Hour, time.Hour, 0, ag.TaskAnswer{}); (why != "") != c.hopeless {
			t.Errorf("%d: after an hour without the store: %q", c.minutes, why)
		}

		f.role = ag.RolePrimary
		if p.chooseStep(now, f) != stepRelease {
			t.Error("a replica that was forced to primary does not keep its copy")
		}
	}
}

func TestPace_PostponesNoLogBackupThatTheCopyNeeds(t *testing.T) {
	t.Parallel()

	var p rebuildProgress

	afterFullBackup := facts{restoreState: ag.TaskDone, restoredLSN: early, endsWithDataBackup: true}
	p.observe(time.Second, afterFullBackup, ag.TaskAnswer{})
	p.observe(2*time.Second, facts{restoreState: ag.TaskRunning, restoredLSN: early}, ag.TaskAnswer{})

	if p.isAboutToJoin(2 * time.Second) {
		t.Error("log backups wait for a copy that has only a full backup")
	}

	p.observe(time.Minute, facts{restoreState: ag.TaskDone, restoredLSN: late}, ag.TaskAnswer{})

	if !p.isAboutToJoin(time.Minute) {
		t.Error("log backups do not wait for a copy that has caught up")
	}
}

// timeUntilSeeding follows a copy that SQL Server always refuses, while the store gets a backup at an interval.
func timeUntilSeeding(interval time.Duration) time.Duration {
	var p rebuildProgress
	var movedAt time.Duration

	f := facts{role: ag.RoleSecondary, isInGroup: true, copyExists: true, joinRefused: true, restoreState: ag.TaskDone}

	for now := storePollInterval; now < 24*time.Hour; now += storePollInterval {
		f.restoredLSN = chain.NewLSN(1, uint32(1+now/interval), 1)
		if p.observe(now, f, ag.TaskAnswer{}) {
			movedAt = now
		}

		if p.whyAbandon(now, now-movedAt, 0, ag.TaskAnswer{}) != "" {
			return now
		}

		p.chooseStep(now, f)
	}

	return 0
}

func TestPace_LeavesACopyThatIsAlwaysRefusedToSeeding(t *testing.T) {
	t.Parallel()

	for interval, want := range map[time.Duration]time.Duration{
		time.Minute:      31 * time.Minute,
		5 * time.Minute:  50 * time.Minute,
		15 * time.Minute: 150 * time.Minute,
		48 * time.Hour:   30 * time.Minute,
	} {
		if got := timeUntilSeeding(interval).Truncate(time.Minute); got != want {
			t.Errorf("with a backup every %s, it is seeded after %s (0s is never), want %s", interval, got, want)
		}
	}
}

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
		f := facts{role: ag.RoleSecondary, listed: true, exists: true, refused: true}
		p.saw(now, f, ag.TaskAnswer{})

		for i, m := range c.minutes {
			now = now + time.Duration(m)*time.Minute

			f.restore = ag.TaskDone
			f.reached, _ = chain.ParseLSN(strconv.Itoa(i + 1))
			if !p.saw(now, f, ag.TaskAnswer{}) || p.next(now, f) != stepExtend {
				t.Fatalf("%+v", p)
			}
		}

		if why := p.hopeless(now, 0, 0, ag.TaskAnswer{}); (why != "") != c.hopeless || p.closing(now) != c.closing {
			t.Errorf("%d: %q, closing %t", c.minutes, why, p.closing(now))
		}

		if why := p.hopeless(now+time.Hour, time.Hour, 0, ag.TaskAnswer{}); (why != "") != c.hopeless {
			t.Errorf("%d: after an hour without the store: %q", c.minutes, why)
		}

		f.role = ag.RolePrimary
		if p.next(now, f) != stepRelease {
			t.Error("a replica that was forced to primary does not keep its copy")
		}
	}
}

// timeUntilSeeding follows a copy that SQL Server always refuses, while the store gets a backup at an interval.
func timeUntilSeeding(interval time.Duration) time.Duration {
	var p rebuildProgress
	var movedAt time.Duration

	f := facts{role: ag.RoleSecondary, listed: true, exists: true, refused: true, restore: ag.TaskDone}

	for now := askStoreEvery; now < 24*time.Hour; now += askStoreEvery {
		f.reached = chain.NewLSN(1, uint32(1+now/interval), 1)
		if p.saw(now, f, ag.TaskAnswer{}) {
			movedAt = now
		}

		if p.hopeless(now, now-movedAt, 0, ag.TaskAnswer{}) != "" {
			return now
		}

		p.next(now, f)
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

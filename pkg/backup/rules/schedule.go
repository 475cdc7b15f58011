package rules

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
)

const (
	day = 24 * time.Hour
	// quietInterval is the time between two log backups of a database that does not change.
	quietInterval = time.Hour
	// maxLogsPerDay bounds the log backups of one instance manager, unless the policy does.
	maxLogsPerDay = 60_000
	// aroundClockChange is how long before and after a change of the clock each log is backed up. A restore cannot stop
	// inside the one log backup in which the clock goes back, so that one is kept short.
	aroundClockChange = 5 * time.Second
)

// Schedule is the timing of a policy.
type Schedule struct {
	full, differential cron.Schedule
	zone               *time.Location
	interval           time.Duration
	logsPerDay         int
}

// NewSchedule reads a policy in the mode Managed.
func NewSchedule(p backup.Policy) (s Schedule, err error) {
	s.interval = max(p.LogInterval(), time.Second)
	s.logsPerDay = int(p.MaxLogsPerDay)
	if s.zone, err = cron.Zone(p.Zone); err != nil {
		return s, err
	}

	if s.full, err = cron.Parse(p.Full); err != nil {
		return s, err
	}

	s.differential, err = cron.Parse(p.Differential)

	return s, err
}

// Slots are the newest moments at which backups were due. A backup that began before its slot is taken
// again. A zero slot asks for none.
type Slots struct {
	Full, Differential time.Time
	// Overdue is the newest slot for a full backup that is more than a day old.
	Overdue time.Time
	// Log is for databases that have changed, and Quiet for all.
	Log, Quiet time.Time
	// Next is the next slot for log backups.
	Next time.Time
	// Interval is that of log backups. Stretched is true if it is longer than the policy asks for.
	Interval  time.Duration
	Stretched bool
}

// Tolerance is how old a change that is not in the store may be.
func (s Slots) Tolerance() time.Duration {
	return backup.Policy{
		LogIntervalSeconds: int32(s.Interval / time.Second),
	}.Tolerance() //nolint:gosec // far below 68 years
}

// Slots returns the slots at a time for these databases. Those of logs are multiples of the interval, so that one
// reading of the server serves all databases and a failover does not shift them.
func (s Schedule) Slots(now time.Time, databases []*Database) Slots {
	stretch := s.stretchFactor(databases)
	out := Slots{
		Full:         s.lastSlot(s.full, now),
		Differential: s.lastSlot(s.differential, now),
		Overdue:      s.lastSlot(s.full, now.Add(-day)),
		Interval:     time.Duration(stretch) * s.interval,
		Stretched:    stretch > 1,
	}
	out.Log = now.Truncate(out.Interval)

	out.Quiet = now.Truncate(time.Duration(stretch) * quietInterval)
	out.Next = out.Log.Add(out.Interval)
	if change := cron.NextClockChange(s.zone, now.Add(-quietInterval)); !change.IsZero() {
		for _, extra := range []time.Time{change.Add(-aroundClockChange), change.Add(aroundClockChange)} {
			if !extra.After(now) {
				out.Quiet = laterOf(out.Quiet, extra)
			} else if extra.Before(out.Next) {
				out.Next = extra
			}
		}
	}

	return out
}

// stretchFactor is the factor on both intervals that keeps the log backups of a day within their limit.
func (s Schedule) stretchFactor(databases []*Database) int {
	var perDay int
	for _, d := range databases {
		switch {
		case !d.HasLogs():
		case d.Growth.Busy:
			perDay += int(day / s.interval)
		default:
			perDay += int(day / quietInterval)
		}
	}

	most := cmp.Or(s.logsPerDay, maxLogsPerDay)

	return max(1, (perDay+most-1)/most)
}

// lastSlot returns the newest slot that is not after now, or zero if there was none within the last four years.
func (s Schedule) lastSlot(of cron.Schedule, now time.Time) (slot time.Time) {
	for span := time.Minute; slot.IsZero() && span < 8*365*day && !of.Never(); span *= 2 {
		for next := cron.Next(
			of, s.zone, now.Add(-span),
		); !next.IsZero() && !next.After(now); next = cron.Next(of, s.zone, next) {
			slot = next
		}
	}

	return slot
}

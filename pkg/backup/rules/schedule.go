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

// Tolerance returns how old a change that is not in the store may be.
func (s Slots) Tolerance() time.Duration {
	seconds := int32(s.Interval / time.Second) //nolint:gosec // far below 68 years
	return backup.Policy{LogIntervalSeconds: seconds}.Tolerance()
}

// Slots returns the slots at a time for these databases. The slots of log backups are multiples of the interval, so
// that one reading of the server serves all databases, and a failover does not shift them.
func (s Schedule) Slots(now time.Time, databases []*Database) Slots {
	stretch := s.stretchFactor(databases)
	slots := Slots{
		Full:         s.lastSlot(s.full, now),
		Differential: s.lastSlot(s.differential, now),
		Overdue:      s.lastSlot(s.full, now.Add(-day)),
		Interval:     time.Duration(stretch) * s.interval,
		Stretched:    stretch > 1,
	}
	slots.Log = now.Truncate(slots.Interval)
	slots.Quiet = now.Truncate(time.Duration(stretch) * quietInterval)
	slots.Next = slots.Log.Add(slots.Interval)

	// Every log gets an extra backup just before and just after the clock changes for daylight saving.
	if change := cron.NextClockChange(s.zone, now.Add(-quietInterval)); !change.IsZero() {
		for _, extra := range []time.Time{change.Add(-aroundClockChange), change.Add(aroundClockChange)} {
			if !extra.After(now) {
				slots.Quiet = laterOf(slots.Quiet, extra)
			} else if extra.Before(slots.Next) {
				slots.Next = extra
			}
		}
	}

	return slots
}

// stretchFactor returns the whole number by which the intervals of busy and idle databases must be multiplied to keep
// the log backups of a day within their limit.
func (s Schedule) stretchFactor(databases []*Database) int {
	var backupsPerDay int
	for _, database := range databases {
		if !database.HasLogs() {
			continue
		}

		if database.Growth.Busy {
			backupsPerDay += int(day / s.interval)
		} else {
			backupsPerDay += int(day / quietInterval)
		}
	}

	limit := cmp.Or(s.logsPerDay, maxLogsPerDay)

	return max(1, (backupsPerDay+limit-1)/limit) // This rounds up.
}

// lastSlot returns the newest slot of a schedule that is not after now, or zero if there was none within the last four
// years. A schedule can only be searched forward, so lastSlot starts further and further back until it finds a slot.
func (s Schedule) lastSlot(schedule cron.Schedule, now time.Time) time.Time {
	const lookBackLimit = 8 * 365 * day

	if schedule.Never() {
		return time.Time{}
	}

	for lookBack := time.Minute; lookBack < lookBackLimit; lookBack *= 2 {
		var last time.Time

		next := cron.Next(schedule, s.zone, now.Add(-lookBack))
		for !next.IsZero() && !next.After(now) {
			last = next
			next = cron.Next(schedule, s.zone, next)
		}

		if !last.IsZero() {
			return last
		}
	}

	return time.Time{}
}

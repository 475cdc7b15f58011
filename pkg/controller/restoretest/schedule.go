package restoretest

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// schedule has the slots of a source's tests, which are the times at which its cron expression fires.
type schedule struct {
	slots cron.Schedule
	zone  *time.Location
}

// newSchedule returns a schedule without slots for a text or a zone that is not valid. The condition
// Configured reports those.
func newSchedule(text, zoneName string) schedule {
	slots, err := cron.Parse(text)
	zone, zoneErr := cron.Zone(zoneName)
	if err != nil || zoneErr != nil {
		return schedule{zone: time.UTC}
	}

	return schedule{slots: slots, zone: zone}
}

// nextSlot returns when the next scheduled test is due, which can be in the past. It returns the zero time if none is
// scheduled.
func (s schedule) nextSlot(status *v1alpha1.RestoreTestStatus) time.Time {
	if status.ScheduledSince == nil {
		return time.Time{}
	}

	after := status.ScheduledSince.Time
	if status.Last != nil && status.Last.CompletedAt.After(after) {
		after = status.Last.CompletedAt.Time // slots during a test are not made up for
	}

	return cron.Next(s.slots, s.zone, after)
}

// longestInterval is the longest time between two slots, and at least an hour, because a test takes time itself. It is
// 0 without slots. It does not depend on the date or on the zone, so that the alert's limit stays the same.
func (s schedule) longestInterval() time.Duration {
	const samples = 200 // more than a week of hours

	var longest time.Duration
	at := cron.Next(s.slots, time.UTC, time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC))
	for i := 0; i < samples && !at.IsZero(); i++ {
		next := cron.Next(s.slots, time.UTC, at.Add(time.Hour-time.Second))
		longest = max(longest, next.Sub(at))
		at = next
	}

	return longest
}

// whyUnproven returns why restore tests have not shown that the backups work, or "". The reasons are a failed test, no
// success for two periods of the schedule, or single databases that are overdue. The text names times and not ages, so
// that it does not change in each pass.
func whyUnproven(status *v1alpha1.RestoreTestStatus, period time.Duration, now time.Time) string {
	if f := status.LastFailure; f != nil {
		return "the restore test of " + humanize.RFC3339(f.StartedAt.Time) + " failed: " + f.Message
	}

	if status.ScheduledSince == nil || period == 0 {
		return ""
	}

	since := status.ScheduledSince.Time
	if status.LastSuccess != nil && status.LastSuccess.CompletedAt.After(since) {
		since = status.LastSuccess.CompletedAt.Time
	}

	if now.Sub(since) <= 2*period {
		return describeOverdue(status, max(2*period, v1alpha1.CheckedWithin), now)
	}

	why := status.Waiting
	if status.Last != nil && status.Last.Result == v1alpha1.RestoreTestSkipped {
		why = cmp.Or(why, "the last one was skipped: "+status.Last.Message)
	}

	if why != "" {
		why = "; " + why
	}

	return "no restore test has succeeded since " + humanize.RFC3339(since) + why
}

// describeOverdue names the databases that have failed, or have had no proof for longer than a limit, while the
// tests of others succeed.
func describeOverdue(status *v1alpha1.RestoreTestStatus, limit time.Duration, now time.Time) string {
	var late []string
	why := ""
	for _, d := range status.Proofs() {
		if d.Failure != "" || now.Sub(cmp.Or(d.ProvenAt, d.FoundAt, status.ScheduledSince).Time) > limit {
			late = append(late, d.Name)
			why = cmp.Or(why, d.Omitted, d.Failure)
		}
	}

	if len(late) == 0 {
		return ""
	}

	return shortenText(labeledNames("no recent restore test has proven ", late) + ": " +
		cmp.Or(why, "one test cannot take all databases; raise restoreTest.maxSize, or schedule more tests"))
}

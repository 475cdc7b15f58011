package engine_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

func TestSchedulesKnowTheirNextStart(t *testing.T) {
	t.Parallel()
	base := engine.Schedule{StartDate: 20260101, EndDate: 99991231, EndTime: 235959} // a Thursday
	for name, c := range map[string]struct {
		set         func(*engine.Schedule)
		after, want string
	}{
		"once":             {set: func(s *engine.Schedule) { s.FreqType, s.StartTime = engine.FreqOnce, 101500 }, after: "2026-01-01 10:00", want: "2026-01-01 10:15"},
		"once is over":     {set: func(s *engine.Schedule) { s.FreqType, s.StartTime = engine.FreqOnce, 101500 }, after: "2026-01-01 10:15", want: ""},
		"every second day": {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.StartTime = engine.FreqDaily, 2, 30000 }, after: "2026-01-01 03:00", want: "2026-01-03 03:00"},
		"every 15 minutes": {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.SubdayType, s.Subday = engine.FreqDaily, 1, 4, 15 }, after: "2026-01-05 23:50", want: "2026-01-06 00:00"},
		"hourly over midnight": {set: func(s *engine.Schedule) {
			s.FreqType, s.Interval, s.SubdayType, s.Subday, s.StartTime, s.EndTime = engine.FreqDaily, 1, 8, 1, 220000, 20000
		}, after: "2026-01-06 00:30", want: "2026-01-06 01:00"},
		"Monday and Friday":   {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.Recurrence = engine.FreqWeekly, 2|32, 1 }, after: "2026-01-02 00:00", want: "2026-01-05 00:00"},
		"every second Monday": {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.Recurrence = engine.FreqWeekly, 2, 2 }, after: "2026-01-02 00:00", want: "2026-01-12 00:00"},
		"the 31st":            {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.Recurrence = engine.FreqMonthly, 31, 1 }, after: "2026-01-31 00:00", want: "2026-03-31 00:00"},
		"the last Friday": {set: func(s *engine.Schedule) {
			s.FreqType, s.Interval, s.Relative, s.Recurrence = engine.FreqMonthlyRelative, 6, 16, 1
		}, after: "2026-01-02 00:00", want: "2026-01-30 00:00"},
		"the second weekday": {set: func(s *engine.Schedule) {
			s.FreqType, s.Interval, s.Relative, s.Recurrence = engine.FreqMonthlyRelative, 9, 2, 1
		}, after: "2026-01-31 00:00", want: "2026-02-03 00:00"},
		"with the agent":           {set: func(s *engine.Schedule) { s.FreqType = engine.FreqAgentStart }, after: "2026-01-01 00:00", want: ""},
		"not before its first day": {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.StartDate = engine.FreqDaily, 1, 20260301 }, after: "2026-01-01 00:00", want: "2026-03-01 00:00"},
		"not after its last day":   {set: func(s *engine.Schedule) { s.FreqType, s.Interval, s.EndDate = engine.FreqDaily, 1, 20260102 }, after: "2026-01-02 00:00", want: ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := base
			c.set(&s)
			after, err := time.Parse("2006-01-02 15:04", c.after)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			if at := s.Next(after); !at.IsZero() {
				got = at.Format("2006-01-02 15:04")
			}
			if got != c.want {
				t.Errorf("after %s: %q, want %q", c.after, got, c.want)
			}
		})
	}
}

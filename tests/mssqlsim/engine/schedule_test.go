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
		"once": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqOnce
				s.StartTime = 101500
			},
			after: "2026-01-01 10:00",
			want:  "2026-01-01 10:15",
		},
		"once is over": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqOnce
				s.StartTime = 101500
			},
			after: "2026-01-01 10:15",
			want:  "",
		},
		"every second day": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqDaily
				s.Interval = 2
				s.StartTime = 30000
			},
			after: "2026-01-01 03:00",
			want:  "2026-01-03 03:00",
		},
		"every 15 minutes": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqDaily
				s.Interval = 1
				s.SubdayType = 4
				s.Subday = 15
			},
			after: "2026-01-05 23:50",
			want:  "2026-01-06 00:00",
		},
		"hourly over midnight": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqDaily
				s.Interval = 1
				s.SubdayType = 8
				s.Subday = 1
				s.StartTime = 220000
				s.EndTime = 20000
			},
			after: "2026-01-06 00:30",
			want:  "2026-01-06 01:00",
		},
		"Monday and Friday": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqWeekly
				s.Interval = 2 | 32
				s.Recurrence = 1
			},
			after: "2026-01-02 00:00",
			want:  "2026-01-05 00:00",
		},
		"every second Monday": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqWeekly
				s.Interval = 2
				s.Recurrence = 2
			},
			after: "2026-01-02 00:00",
			want:  "2026-01-12 00:00",
		},
		"the 31st": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqMonthly
				s.Interval = 31
				s.Recurrence = 1
			},
			after: "2026-01-31 00:00",
			want:  "2026-03-31 00:00",
		},
		"the last Friday": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqMonthlyRelative
				s.Interval = 6
				s.Relative = 16
				s.Recurrence = 1
			},
			after: "2026-01-02 00:00",
			want:  "2026-01-30 00:00",
		},
		"the second weekday": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqMonthlyRelative
				s.Interval = 9
				s.Relative = 2
				s.Recurrence = 1
			},
			after: "2026-01-31 00:00",
			want:  "2026-02-03 00:00",
		},
		"with the agent": {
			set:   func(s *engine.Schedule) { s.FreqType = engine.FreqAgentStart },
			after: "2026-01-01 00:00",
			want:  "",
		},
		"not before its first day": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqDaily
				s.Interval = 1
				s.StartDate = 20260301
			},
			after: "2026-01-01 00:00",
			want:  "2026-03-01 00:00",
		},
		"not after its last day": {
			set: func(s *engine.Schedule) {
				s.FreqType = engine.FreqDaily
				s.Interval = 1
				s.EndDate = 20260102
			},
			after: "2026-01-02 00:00",
			want:  "",
		},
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

package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// now is a Wednesday.
var now = time.Date(2026, 12, 16, 14, 32, 0, 0, time.UTC)

func lsn(block uint32) chain.LSN { return chain.NewLSN(37, block, 1) }

func policy() backup.Policy {
	return backup.Policy{
		Mode:               backup.ModeManaged,
		Full:               "0 1 * * 0",
		Differential:       "0 1 * * 1-6",
		LogIntervalSeconds: 300,
	}
}

func slots(t testing.TB, p backup.Policy, at time.Time, databases ...*Database) Slots {
	t.Helper()

	s, err := NewSchedule(p)
	if err != nil {
		t.Fatal(err)
	}

	return s.Slots(at, databases)
}

// healthy returns a database for which nothing is due.
func healthy(t testing.TB) (*Database, Situation) {
	t.Helper()
	mark := func(ago time.Duration) SetSummary {
		return SetSummary{Start: now.Add(-ago), Finish: now.Add(-ago), Last: lsn(9), Epoch: 3}
	}
	d := &Database{
		Facts: Facts{
			Name:             "orders",
			InGroup:          true,
			NextLogBackupLSN: lsn(9),
			DifferentialBase: "ours",
			Log:              Log{Size: 100, Limit: 100, Used: 10, NotBackedUp: 5, End: lsn(12)},
		},
		History: &History{
			From:         now.Add(-30 * day),
			Until:        now.Add(-time.Minute),
			Full:         mark(3 * day),
			Differential: mark(13 * time.Hour),
			Log:          mark(time.Minute),
			HasBase:      func(guid string) bool { return guid == "ours" },
		},
		SeenSince: now.Add(-day),
		SeenAt:    now,
		LastLog:   TakenLog{At: now.Add(-time.Minute), Last: lsn(9), EndBefore: lsn(9)},
	}
	d.Growth.LastBackupAt = now

	return d, Situation{
		Now:           now,
		Mode:          backup.ModeManaged,
		Commands:      advice.For("prod", "demo"),
		Slots:         slots(t, policy(), now),
		LogVolumeFree: 500,
		SpoolFree:     500,
		SpoolTotal:    1000,
	}
}

type change = func(d *Database, s *Situation)

func all(changes ...change) change {
	return func(d *Database, s *Situation) {
		for _, c := range changes {
			c(d, s)
		}
	}
}

func logDue(d *Database, _ *Situation)    { d.LastLog.At = now.Add(-3 * time.Minute) }
func diffDue(d *Database, _ *Situation)   { d.History.Differential.Start = now.Add(-day) }
func fullDue(d *Database, _ *Situation)   { d.History.Full.Start = now.Add(-8 * day) }
func unchanged(d *Database, _ *Situation) { d.Log.End = lsn(9) }
func filling(d *Database, _ *Situation)   { d.Log.Used = 70 }
func simple(d *Database, _ *Situation) {
	d.Simple = true
	d.NextLogBackupLSN = chain.LSN{}
}
func noChain(d *Database, _ *Situation)     { d.NextLogBackupLSN = chain.LSN{} }
func empty(d *Database, _ *Situation)       { d.History = &History{} }
func foreignBase(d *Database, _ *Situation) { d.DifferentialBase = "theirs" }
func storeFailing(_ *Database, s *Situation) {
	s.StoreFailure.Record(now, "Unreachable", "the store is away", "start it")
}
func discard(_ *Database, s *Situation) { s.Mode = backup.ModeDiscardLog }
func late(d *Database, _ *Situation)    { d.History.Until = now.Add(-13 * time.Minute) }

func encrypts(_ *Database, s *Situation)    { s.Encrypts = true }
func held(_ *Database, s *Situation)        { s.WaitsForEncryption = true }
func declaredTDE(d *Database, _ *Situation) { d.DeclaredTDE = true }

func hole(age time.Duration) change {
	return func(d *Database, _ *Situation) {
		d.History.Hole = &chain.Hole{Reason: chain.MissingLog}
		d.HoleSince = now.Add(-age)
	}
}

func forced(ago time.Duration) change {
	return func(_ *Database, s *Situation) { s.LastForcedTerm = &chain.Term{Epoch: 4, Since: now.Add(-ago)} }
}

func bridged(d *Database, _ *Situation) { d.History.Differential.Epoch = 4 }

// secondFork is a log backup on another fork than the differential before it.
func secondFork(bridgedOn string) change {
	return func(d *Database, _ *Situation) {
		d.History.Log.Epoch = 4
		d.History.Log.Fork = "second"
		d.HoleClosedAt = now
		d.HoleClosedOnFork = bridgedOn
	}
}

// foreignLogs are taken every 15 minutes.
func foreignLogs(count int, ago time.Duration) change {
	return func(d *Database, _ *Situation) {
		d.NextLogBackupLSN = lsn(11)
		for i := range count {
			at := now.Add(-ago - time.Duration(i)*15*time.Minute)
			d.Foreign.Add(chain.Log, Series{
				Count:   1,
				Oldest:  at,
				Newest:  at,
				Login:   "agent",
				File:    "/backup/LOG/1.trn",
				Replica: fmt.Sprint("demo-", i%2),
			})
		}
	}
}

func foreignDiffs(ago time.Duration) change {
	return func(d *Database, _ *Situation) {
		d.Foreign.Add(chain.Differential, Series{
			Count:   1,
			Oldest:  now.Add(-ago),
			Newest:  now.Add(-ago),
			Replica: "demo-1",
		})
	}
}

func without(rule string) change {
	return func(_ *Database, s *Situation) { s.Omits = func(r string) bool { return r == rule } }
}

func TestChoices(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change
		want string
	}{
		"nothing is due":   {change: all(), want: ""},
		"the slot of logs": {change: logDue, want: "Log"},
		"an unchanged log": {change: all(logDue, unchanged), want: ""},
		"an unchanged log, hourly": {
			change: all(
				unchanged,
				func(d *Database, _ *Situation) { d.LastLog.At = now.Add(-10 * time.Minute) },
				func(_ *Database, s *Situation) { s.Slots.IdleLog = now },
			),
			want: "Log",
		},
		"an unknown end of the log": {
			change: all(logDue, func(d *Database, _ *Situation) {
				d.Log.End = chain.LSN{}
				d.LastLog.EndBefore = chain.LSN{}
			}),
			want: "Log",
		},
		"the clock went back": {
			change: func(d *Database, _ *Situation) { d.LastLog.At = now.Add(time.Hour) },
			want:   "Log",
		},
		"B8":         {change: filling, want: "Log"},
		"without B8": {change: all(filling, without("B8")), want: ""},
		"a log that can still grow": {
			change: all(filling, func(d *Database, _ *Situation) { d.Log.Limit = 1 << 40 }),
			want:   "",
		},
		"the slot of differentials": {change: diffDue, want: "Differential"},
		"another base":              {change: all(diffDue, foreignBase), want: "Full"},
		"both slots":                {change: all(diffDue, fullDue), want: "Full"},
		"B6":                        {change: all(empty, logDue), want: "Full"},
		"without B6":                {change: all(empty, without("B6")), want: ""},
		"logs during the first full": {
			change: all(empty, logDue, func(d *Database, _ *Situation) { d.DataUnderway = true }),
			want:   "Log",
		},
		"logs after a rename": {
			change: all(empty, logDue, func(d *Database, _ *Situation) { d.Renamed = true }),
			want:   "Log Full",
		},
		"no log chain":               {change: all(noChain, logDue), want: "Differential"},
		"no log chain, another base": {change: all(noChain, foreignBase), want: "Full"},
		"a chain that does not start": {
			change: all(noChain, func(d *Database, _ *Situation) { d.ChainRestartedAt = now.Add(-time.Minute) }),
			want:   "",
		},
		"read-only without a chain": {
			change: all(noChain, func(d *Database, _ *Situation) { d.ReadOnly = true }),
			want:   "",
		},
		"SIMPLE": {change: all(simple, logDue, diffDue), want: "Differential"},
		"OFFLINE": {
			change: all(logDue, fullDue, func(d *Database, _ *Situation) { d.State = StateOffline }),
			want:   "",
		},
		"master": {
			change: all(logDue, fullDue, func(d *Database, _ *Situation) { d.System = true }),
			want:   "copy-only Full",
		},
		"backups become encrypted": {change: encrypts, want: "Full"},
		"the full backup is encrypted": {
			change: all(encrypts, func(d *Database, _ *Situation) { d.History.Full.Encrypted = true }),
			want:   "",
		},
		"TDE has ended its scan": {change: declaredTDE, want: "Full"},
		"the full backup has TDE": {
			change: all(declaredTDE, func(d *Database, _ *Situation) { d.History.Full.TDE = true }),
			want:   "",
		},
		"a held archive":          {change: all(held, empty, logDue), want: ""},
		"a held log is discarded": {change: all(held, empty, filling), want: "Log"},
		"an unread archive keeps its log": {
			change: all(held, filling, func(d *Database, _ *Situation) { d.History = nil }),
			want:   "",
		},
		"a young hole": {change: hole(time.Minute), want: ""},
		"B3":           {change: hole(2 * time.Minute), want: "Differential"},
		"without B3":   {change: all(hole(time.Hour), without("B3")), want: ""},
		"a second hole in an hour": {
			change: all(hole(time.Hour), func(d *Database, _ *Situation) {
				d.HoleClosedAt = now.Add(-59 * time.Minute)
			}),
			want: "",
		},
		"an unproven line": {
			change: all(hole(brokenLineGracePeriod), func(d *Database, _ *Situation) {
				d.History.Hole.Reason = chain.BrokenLine
			}),
			want: "Differential",
		},
		"a lost object": {
			change: func(d *Database, _ *Situation) { d.ObjectLostAt = now },
			want:   "Differential",
		},
		"a forced failover": {change: forced(time.Second), want: "Differential"},
		"one before its first log": {
			change: all(forced(time.Second), func(d *Database, _ *Situation) {
				d.SeenSince = now
				d.LastLog = TakenLog{}
			}),
			want: "Log",
		},
		"its second fork": {
			change: all(forced(time.Minute), bridged, secondFork("first")),
			want:   "Differential",
		},
		"its second fork, bridged": {change: all(forced(time.Minute), bridged, secondFork("second")), want: ""},
		"the day of one":           {change: all(forced(time.Hour), bridged), want: ""},
		"the night after one":      {change: all(forced(20*time.Hour), bridged), want: "Full"},
		"B7, differentials":        {change: all(foreignDiffs(13*day), diffDue), want: ""},
		"B7, a full backup":        {change: all(foreignDiffs(13*day), fullDue), want: "copy-only Full"},
		"B7, a hole":               {change: all(foreignDiffs(day), hole(time.Hour)), want: "copy-only Full"},
		"their old differentials":  {change: all(foreignDiffs(15*day), fullDue), want: "Full"},
		"B7, logs": {
			change: all(foreignLogs(3, time.Minute), logDue, filling, hole(time.Hour)),
			want:   "",
		},
		"without B7":            {change: all(foreignLogs(3, time.Minute), logDue, without("B7")), want: "Log"},
		"two of their logs":     {change: all(foreignLogs(2, time.Minute), logDue), want: "Log"},
		"their job was stopped": {change: all(foreignLogs(50, 32*time.Minute), logDue), want: "Log"},
		"B9":                    {change: all(storeFailing, logDue, fullDue), want: "Log"},
		"without B9":            {change: all(storeFailing, logDue, without("B9")), want: ""},
		"B9, the last tenth": {
			change: all(storeFailing, logDue, func(_ *Database, s *Situation) { s.SpoolFree = 104 }),
			want:   "",
		},
		"a slow store, the last tenth": {
			change: all(logDue, func(_ *Database, s *Situation) {
				s.SpoolFree = 104
				s.Backlog = true
			}),
			want: "",
		},
		"the last tenth with a store": {
			change: all(logDue, func(_ *Database, s *Situation) { s.SpoolFree = 50 }),
			want:   "Log",
		},
		"B9, only the log volume is tight": {
			change: all(storeFailing, logDue, func(_ *Database, s *Situation) { s.LogVolumeFree = 104 }),
			want:   "Log",
		},
		"a failure a moment ago": {
			change: all(logDue, func(d *Database, _ *Situation) { d.LogFailure.Record(now, "", "", "") }),
			want:   "",
		},
		"DiscardLog":               {change: all(discard, logDue, fullDue), want: ""},
		"DiscardLog above half":    {change: all(discard, filling), want: "Log"},
		"DiscardLog beside a tool": {change: all(discard, filling, foreignLogs(3, time.Minute)), want: ""},
	} {
		d, s := healthy(t)
		c.change(d, &s)

		var got []string
		for _, next := range []func(Situation) (Choice, bool){d.NextLogBackup, d.NextDataBackup} {
			if choice, ok := next(s); ok && choice.CopyOnly {
				got = append(got, "copy-only "+string(choice.Kind))
			} else if ok {
				got = append(got, string(choice.Kind))
			}
		}

		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestProblems(t *testing.T) {
	t.Parallel()

	external := func(unsaved int64, ago time.Duration) change {
		return func(d *Database, s *Situation) {
			s.Mode = backup.ModeExternal
			d.Log.NotBackedUp = unsaved
			d.Growth.LastBackupAt = now.Add(-ago)
		}
	}
	for name, c := range map[string]struct {
		change
		want string
	}{
		"healthy": {change: all(), want: ""},
		"late": {
			change: all(late, storeFailing),
			want: "Failing Unreachable: orders cannot be restored to any time after 2026-12-16T14:19:00Z: " +
				"the store is away",
		},
		"late at a hole": {
			change: all(late, hole(time.Hour)),
			want:   "Failing Hole: orders cannot be restored to any time after",
		},
		"just promoted": {change: all(late, func(d *Database, _ *Situation) { d.SeenSince = now }), want: ""},
		"a hole":        {change: hole(0), want: "Note Hole"},
		"overdue":       {change: fullDue, want: "Failing FullBackupOverdue"},
		"no first full": {change: empty, want: "Failing NoFullBackup"},
		"a long first full": {
			change: all(empty, func(d *Database, _ *Situation) { d.DataUnderway = true }),
			want:   "",
		},
		"SIMPLE": {change: all(simple, late), want: "Note SimpleRecovery"},
		"their job": {
			change: all(late, foreignLogs(3, 0)),
			want: "Conflict ForeignLogBackups: other software takes log backups of orders (login agent on demo-0, " +
				"to /backup/LOG)",
		},
		"their one log": {
			change: foreignLogs(1, 0),
			want: "Conflict ForeignLogBackups: a log backup of orders by other software (login agent on demo-0, " +
				"to /backup/LOG/1.trn)",
		},
		"their log, yesterday": {change: foreignLogs(1, 25*time.Hour), want: ""},
		"no software":          {change: external(1<<30, 25*time.Hour), want: "Missing LogNotBackedUp"},
		"a quiet database":     {change: external(1<<20, 90*day), want: ""},
		"other software":       {change: all(external(1<<40, 23*time.Hour), foreignLogs(3, 0)), want: ""},
		"never in FULL":        {change: all(external(1<<30, 90*day), noChain), want: ""},
	} {
		d, s := healthy(t)
		c.change(d, &s)

		var got []string
		for _, p := range Summarize(s, []*Database{d}).Problems {
			got = append(got, fmt.Sprintf("%s %s: %s", p.Severity, p.Reason, p.Message))
		}

		if len(got) != min(1, len(c.want)) || (len(got) > 0 && !strings.HasPrefix(got[0], c.want)) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestSummarize_ClaimsOnlyWhatHoldsForAll(t *testing.T) {
	t.Parallel()
	a, s := healthy(t)
	b, _ := healthy(t)
	a.History.SavedUntil = a.History.Until
	a.History.Span = Span{From: now.Add(-2 * day), Until: a.History.Until}

	b.History.Until = now.Add(-5 * time.Minute)
	b.History.SavedUntil = b.History.Until
	b.History.Span = Span{From: now.Add(-day), Until: b.History.Until}

	got := Summarize(s, []*Database{a, b})
	if !got.Known {
		t.Error("the restorable time is not known")
	}

	if got.From != b.History.Span.From {
		t.Errorf("restorable from %s, want %s", got.From, b.History.Span.From)
	}

	if got.Until != b.History.Until {
		t.Errorf("restorable until %s, want %s", got.Until, b.History.Until)
	}

	if got.Databases != 2 {
		t.Errorf("%d databases are counted, want 2", got.Databases)
	}

	if empty(b, nil); !Summarize(s, []*Database{a, b}).Until.IsZero() {
		t.Error("a database without a backup is passed over")
	}

	b.History = nil
	if Summarize(s, []*Database{a, b}).Known {
		t.Error("an archive that was not read is known")
	}
}

func TestObserve_AnUnchangedLogLacksNothing(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change
		advances bool
	}{
		"unchanged": {change: unchanged, advances: true},
		"a commit during the backup": {
			change:   func(d *Database, _ *Situation) { d.Log.End = lsn(10) },
			advances: false,
		},
		"the backup is in the spool": {
			change:   all(unchanged, func(d *Database, _ *Situation) { d.History.Log.Last = lsn(8) }),
			advances: false,
		},
		"the backup is behind a hole":  {change: all(unchanged, hole(0)), advances: false},
		"other software has backed up": {change: all(unchanged, foreignLogs(1, 0)), advances: false},
	} {
		d, s := healthy(t)
		c.change(d, &s)

		if d.Observe(d.Facts, now); d.History.SavedUntil.Equal(now) != c.advances {
			t.Errorf("%s: until %s", name, d.History.SavedUntil)
		}
	}
}

func TestSlots_DaylightSaving(t *testing.T) {
	t.Parallel()
	p := policy()
	p.Zone = "Europe/Berlin"
	p.Full = "30 2 * * *"

	p.Differential = backup.Never
	utc := func(text string) time.Time {
		at, _ := time.Parse(time.DateTime, "2026-"+text)
		return at
	}
	for _, c := range []struct{ at, full, quiet, next string }{
		{at: "03-29 00:59:00", full: "03-28 01:30:00", quiet: "03-29 00:00:00", next: "03-29 00:59:55"},
		// 02:30 is skipped
		{at: "03-29 01:00:06", full: "03-29 01:00:00", quiet: "03-29 01:00:05", next: "03-29 01:05:00"},
		{at: "10-25 00:59:56", full: "10-25 00:30:00", quiet: "10-25 00:59:55", next: "10-25 01:00:00"},
		{at: "10-25 01:00:01", full: "10-25 00:30:00", quiet: "10-25 01:00:00", next: "10-25 01:00:05"},
		// 02:30 has come twice
		{at: "10-25 01:45:00", full: "10-25 00:30:00", quiet: "10-25 01:00:05", next: "10-25 01:50:00"},
	} {
		s := slots(t, p, utc(c.at))
		if !s.Full.Equal(utc(c.full)) {
			t.Errorf("at %s: the slot for full backups is %s, want %s", c.at, s.Full, c.full)
		}

		if !s.IdleLog.Equal(utc(c.quiet)) {
			t.Errorf("at %s: the slot for idle databases is %s, want %s", c.at, s.IdleLog, c.quiet)
		}

		if !s.Next.Equal(utc(c.next)) {
			t.Errorf("at %s: the next slot is %s, want %s", c.at, s.Next, c.next)
		}

		if !s.Differential.IsZero() {
			t.Errorf("at %s: the slot for differentials is %s, want none", c.at, s.Differential)
		}
	}
}

func manyDatabases(t testing.TB, n, busy int) (databases []*Database, s Situation) {
	t.Helper()

	first, s := healthy(t)
	for i := range n {
		d := *first
		d.Name = fmt.Sprint("tenant", i)
		d.Growth.Busy = i < busy
		d.LastLog.At = now.Add(-time.Duration(i+180) * time.Second)
		databases = append(databases, &d)
	}

	return databases, s
}

func TestManyDatabases_TheDailyLimitCanBeRaised(t *testing.T) {
	t.Parallel()

	databases, _ := manyDatabases(t, 800, 800)
	for most, want := range map[int32]time.Duration{0: 20 * time.Minute, 250_000: 5 * time.Minute} {
		p := policy()
		p.MaxLogsPerDay = most
		if got := slots(t, p, now, databases...).Interval; got != want {
			t.Errorf("with %d: %s, want %s", most, got, want)
		}
	}
}

func TestManyDatabases(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		databases, busy int
		interval        time.Duration
	}{
		{databases: 200, busy: 200, interval: 5 * time.Minute},
		{databases: 2500, busy: 0, interval: 5 * time.Minute},
		{databases: 3000, busy: 0, interval: 10 * time.Minute},
		{databases: 3000, busy: 3000, interval: 75 * time.Minute},
	} {
		databases, s := manyDatabases(t, c.databases, c.busy)

		s.Slots = slots(t, policy(), now, databases...)
		said := slices.ContainsFunc(Summarize(s, databases).Problems, func(p backup.Problem) bool {
			return p.Reason == ReasonStretched
		})
		if s.Slots.Interval != c.interval || said != (c.interval > 5*time.Minute) {
			t.Errorf("%+v: %s", c, s.Slots.Interval)
		}
	}

	databases, s := manyDatabases(t, 3000, 0)
	databases[7].Log.Used = 75

	databases[8].Log.Used = 80
	var choices []Choice
	for _, d := range databases {
		c, _ := d.NextLogBackup(s)
		choices = append(choices, c)
	}

	if SortByUrgency(choices, s.LogVolumeFree); choices[0].Database != databases[8] ||
		choices[1].Database != databases[7] ||
		choices[2].Database != databases[2999] {
		t.Error("the fullest log must come first, and then the longest wait")
	}

	late(databases[0], nil) // they share their history

	if got := Summarize(s, databases); len(got.Problems) != backup.MaxProblems ||
		got.MoreProblems != 3000-backup.MaxProblems {
		t.Errorf("%d problems and %d more", len(got.Problems), got.MoreProblems)
	}
}

func TestFailure_IsRetriedWithinAMinuteOrHasTheCommandForThat(t *testing.T) {
	t.Parallel()

	for _, isCostly := range []bool{false, true} {
		f := Failure{IsCostly: isCostly, Retry: now}
		for range 5 {
			f.Record(f.Retry, "", "", "start it")
			f.OfferRetry("retry")
		}

		hasCommand := len(f.Steps) == 2 && f.Steps[1].Command == "retry"
		if isLong := f.pause > time.Minute; isLong != isCostly || hasCommand != isCostly {
			t.Errorf("got %+v", f)
		}
	}
}

func TestFailure_OfCostlyWorkPausesFromTwentySecondsToTenMinutes(t *testing.T) {
	t.Parallel()

	f := Failure{IsCostly: true}
	at := now
	for _, want := range []time.Duration{20, 40, 80, 160, 320, 600, 600} {
		f.Record(at, "", "", "")
		f.Record(at, "", "", "")

		//nolint:durationcheck // a number of seconds
		if pause := f.Retry.Sub(at); pause != want*time.Second {
			t.Fatalf("the pause is %s, want %d s", pause, want)
		}

		if f.Since != now {
			t.Fatalf("failing since %s, want %s", f.Since, now)
		}

		if !f.IsBackingOff(at) {
			t.Fatalf("no pause follows the failure: %+v", f)
		}

		if f.IsBackingOff(at.Add(-day)) {
			t.Fatalf("a clock that went back prolongs the pause: %+v", f)
		}

		at = f.Retry
	}
}

func TestStarves(t *testing.T) {
	t.Parallel()
	d, s := healthy(t)
	d.Log.Used = 90

	held := *d
	held.Log.HeldByBackup = true
	if d.MustCancelDataBackup(s) || !held.MustCancelDataBackup(s) {
		t.Error("only a backup that holds the log gives way to it")
	}
}

func BenchmarkPlanAndSummarize3000(b *testing.B) {
	databases, s := manyDatabases(b, 3000, 200)
	for b.Loop() {
		for _, d := range databases {
			d.NextLogBackup(s)
			d.NextDataBackup(s)
		}

		Summarize(s, databases)
	}
}

func TestObstacles_AreNamedBeforeBackupsAreLate(t *testing.T) {
	t.Parallel()

	noSpace := func(d *Database, _ *Situation) { d.DataFailure.Record(now, ReasonNoSpace, "no space", "") }
	for name, c := range map[string]struct {
		change change
		want   string
	}{
		"healthy": {change: all(), want: ""},
		"offline": {
			change: func(d *Database, _ *Situation) { d.State = StateOffline },
			want:   "Note NotOnline",
		},
		"suspect": {
			change: func(d *Database, _ *Situation) { d.State = "SUSPECT" },
			want:   "Failing NotOnline",
		},
		"log backups fail": {
			change: func(d *Database, _ *Situation) { d.LogFailure.Record(now, ReasonBackupFailed, "failed", "") },
			want:   "Failing BackupFailed",
		},
		"the store is away":       {change: storeFailing, want: "Failing Unreachable"},
		"a log backup is enough":  {change: noSpace, want: ""},
		"a full backup is needed": {change: all(simple, noSpace), want: "Failing NoSpace"},
	} {
		d, s := healthy(t)
		c.change(d, &s)

		got := ""
		for _, p := range Summarize(s, []*Database{d}).Obstacles {
			got += string(p.Severity) + " " + p.Reason
		}

		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

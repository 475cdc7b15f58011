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
	return backup.Policy{Mode: backup.ModeManaged, Full: "0 1 * * 0", Differential: "0 1 * * 1-6", LogIntervalSeconds: 300}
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
	mark := func(ago time.Duration) Mark {
		return Mark{Start: now.Add(-ago), Finish: now.Add(-ago), Last: lsn(9), Epoch: 3}
	}
	d := &Database{
		Facts: Facts{Name: "orders", Grouped: true, NextLog: lsn(9), Base: "ours", Log: Log{Size: 100, Limit: 100, Used: 10, Unsaved: 5, End: lsn(12)}},
		History: &History{
			From: now.Add(-30 * day), Until: now.Add(-time.Minute), Full: mark(3 * day), Differential: mark(13 * time.Hour), Log: mark(time.Minute),
			HasBase: func(guid string) bool { return guid == "ours" },
		},
		SeenSince: now.Add(-day), SeenAt: now, LastLog: TakenLog{At: now.Add(-time.Minute), Last: lsn(9), EndBefore: lsn(9)},
	}
	d.Growth.Moved = now
	return d, Situation{Now: now, Mode: backup.ModeManaged, Commands: advice.For("prod", "demo"), Slots: slots(t, policy(), now), Free: 500, SpoolFree: 500, SpoolTotal: 1000}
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
func simple(d *Database, _ *Situation)    { d.Simple, d.NextLog = true, chain.LSN{} }
func noChain(d *Database, _ *Situation)   { d.NextLog = chain.LSN{} }
func empty(d *Database, _ *Situation)     { d.History = &History{} }
func theirBase(d *Database, _ *Situation) { d.Base = "theirs" }
func storeAway(_ *Database, s *Situation) {
	s.Store.Record(now, "Unreachable", "the store is away", "start it")
}
func discard(_ *Database, s *Situation) { s.Mode = backup.ModeDiscardLog }
func late(d *Database, _ *Situation)    { d.History.Until = now.Add(-13 * time.Minute) }

func encrypts(_ *Database, s *Situation)    { s.Encrypts = true }
func held(_ *Database, s *Situation)        { s.Held = true }
func declaredTDE(d *Database, _ *Situation) { d.DeclaredTDE = true }

func hole(age time.Duration) change {
	return func(d *Database, _ *Situation) {
		d.History.Hole, d.HoleSince = &chain.Hole{Reason: chain.MissingLog}, now.Add(-age)
	}
}

func forced(ago time.Duration) change {
	return func(_ *Database, s *Situation) { s.Forced = &chain.Term{Epoch: 4, Since: now.Add(-ago)} }
}

func bridged(d *Database, _ *Situation) { d.History.Differential.Epoch = 4 }

// secondFork is a log backup on another fork than the differential before it.
func secondFork(bridgedOn string) change {
	return func(d *Database, _ *Situation) {
		d.History.Log.Epoch, d.History.Log.Fork, d.Bridged, d.BridgedFork = 4, "second", now, bridgedOn
	}
}

// theirLogs are taken every 15 minutes.
func theirLogs(count int, ago time.Duration) change {
	return func(d *Database, _ *Situation) {
		d.NextLog = lsn(11)
		for i := range count {
			at := now.Add(-ago - time.Duration(i)*15*time.Minute)
			d.Foreign.Add(chain.Log, Series{Count: 1, Oldest: at, Newest: at, Login: "agent", File: "/backup/LOG/1.trn", Replica: fmt.Sprint("demo-", i%2)})
		}
	}
}

func theirDiffs(ago time.Duration) change {
	return func(d *Database, _ *Situation) {
		d.Foreign.Add(chain.Differential, Series{Count: 1, Oldest: now.Add(-ago), Newest: now.Add(-ago), Replica: "demo-1"})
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
		"nothing is due":                   {all(), ""},
		"the slot of logs":                 {logDue, "Log"},
		"an unchanged log":                 {all(logDue, unchanged), ""},
		"an unchanged log, hourly":         {all(unchanged, func(d *Database, _ *Situation) { d.LastLog.At = now.Add(-10 * time.Minute) }, func(_ *Database, s *Situation) { s.Slots.Quiet = now }), "Log"},
		"an unknown end of the log":        {all(logDue, func(d *Database, _ *Situation) { d.Log.End, d.LastLog.EndBefore = chain.LSN{}, chain.LSN{} }), "Log"},
		"the clock went back":              {func(d *Database, _ *Situation) { d.LastLog.At = now.Add(time.Hour) }, "Log"},
		"B8":                               {filling, "Log"},
		"without B8":                       {all(filling, without("B8")), ""},
		"a log that can still grow":        {all(filling, func(d *Database, _ *Situation) { d.Log.Limit = 1 << 40 }), ""},
		"the slot of differentials":        {diffDue, "Differential"},
		"another base":                     {all(diffDue, theirBase), "Full"},
		"both slots":                       {all(diffDue, fullDue), "Full"},
		"B6":                               {all(empty, logDue), "Full"},
		"without B6":                       {all(empty, without("B6")), ""},
		"logs during the first full":       {all(empty, logDue, func(d *Database, _ *Situation) { d.DataUnderway = true }), "Log"},
		"logs after a rename":              {all(empty, logDue, func(d *Database, _ *Situation) { d.Renamed = true }), "Log Full"},
		"no log chain":                     {all(noChain, logDue), "Differential"},
		"no log chain, another base":       {all(noChain, theirBase), "Full"},
		"a chain that does not start":      {all(noChain, func(d *Database, _ *Situation) { d.Restarted = now.Add(-time.Minute) }), ""},
		"read-only without a chain":        {all(noChain, func(d *Database, _ *Situation) { d.ReadOnly = true }), ""},
		"SIMPLE":                           {all(simple, logDue, diffDue), "Differential"},
		"OFFLINE":                          {all(logDue, fullDue, func(d *Database, _ *Situation) { d.State = StateOffline }), ""},
		"master":                           {all(logDue, fullDue, func(d *Database, _ *Situation) { d.System = true }), "copy-only Full"},
		"backups become encrypted":         {encrypts, "Full"},
		"the full backup is encrypted":     {all(encrypts, func(d *Database, _ *Situation) { d.History.Full.Encrypted = true }), ""},
		"TDE has ended its scan":           {declaredTDE, "Full"},
		"the full backup has TDE":          {all(declaredTDE, func(d *Database, _ *Situation) { d.History.Full.TDE = true }), ""},
		"a held archive":                   {all(held, empty, logDue), ""},
		"a held log is discarded":          {all(held, empty, filling), "Log"},
		"an unread archive keeps its log":  {all(held, filling, func(d *Database, _ *Situation) { d.History = nil }), ""},
		"a young hole":                     {hole(time.Minute), ""},
		"B3":                               {hole(2 * time.Minute), "Differential"},
		"without B3":                       {all(hole(time.Hour), without("B3")), ""},
		"a second hole in an hour":         {all(hole(time.Hour), func(d *Database, _ *Situation) { d.Bridged = now.Add(-59 * time.Minute) }), ""},
		"an unproven line":                 {all(hole(linePatience), func(d *Database, _ *Situation) { d.History.Hole.Reason = chain.BrokenLine }), "Differential"},
		"a lost object":                    {func(d *Database, _ *Situation) { d.Lost = now }, "Differential"},
		"a forced failover":                {forced(time.Second), "Differential"},
		"one before its first log":         {all(forced(time.Second), func(d *Database, _ *Situation) { d.SeenSince, d.LastLog = now, TakenLog{} }), "Log"},
		"its second fork":                  {all(forced(time.Minute), bridged, secondFork("first")), "Differential"},
		"its second fork, bridged":         {all(forced(time.Minute), bridged, secondFork("second")), ""},
		"the day of one":                   {all(forced(time.Hour), bridged), ""},
		"the night after one":              {all(forced(20*time.Hour), bridged), "Full"},
		"B7, differentials":                {all(theirDiffs(13*day), diffDue), ""},
		"B7, a full backup":                {all(theirDiffs(13*day), fullDue), "copy-only Full"},
		"B7, a hole":                       {all(theirDiffs(day), hole(time.Hour)), "copy-only Full"},
		"their old differentials":          {all(theirDiffs(15*day), fullDue), "Full"},
		"B7, logs":                         {all(theirLogs(3, time.Minute), logDue, filling, hole(time.Hour)), ""},
		"without B7":                       {all(theirLogs(3, time.Minute), logDue, without("B7")), "Log"},
		"two of their logs":                {all(theirLogs(2, time.Minute), logDue), "Log"},
		"their job was stopped":            {all(theirLogs(50, 32*time.Minute), logDue), "Log"},
		"B9":                               {all(storeAway, logDue, fullDue), "Log"},
		"without B9":                       {all(storeAway, logDue, without("B9")), ""},
		"B9, the last tenth":               {all(storeAway, logDue, func(_ *Database, s *Situation) { s.SpoolFree = 104 }), ""},
		"a slow store, the last tenth":     {all(logDue, func(_ *Database, s *Situation) { s.SpoolFree, s.Backlog = 104, true }), ""},
		"the last tenth with a store":      {all(logDue, func(_ *Database, s *Situation) { s.SpoolFree = 50 }), "Log"},
		"B9, only the log volume is tight": {all(storeAway, logDue, func(_ *Database, s *Situation) { s.Free = 104 }), "Log"},
		"a failure a moment ago":           {all(logDue, func(d *Database, _ *Situation) { d.LogFailure.Record(now, "", "", "") }), ""},
		"DiscardLog":                       {all(discard, logDue, fullDue), ""},
		"DiscardLog above half":            {all(discard, filling), "Log"},
		"DiscardLog beside a tool":         {all(discard, filling, theirLogs(3, time.Minute)), ""},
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
			s.Mode, d.Log.Unsaved, d.Growth.Moved = backup.ModeExternal, unsaved, now.Add(-ago)
		}
	}
	for name, c := range map[string]struct {
		change
		want string
	}{
		"healthy":              {all(), ""},
		"late":                 {all(late, storeAway), "Failing Unreachable: orders cannot be restored to any time after 2026-12-16T14:19:00Z: the store is away"},
		"late at a hole":       {all(late, hole(time.Hour)), "Failing Hole: orders cannot be restored to any time after"},
		"just promoted":        {all(late, func(d *Database, _ *Situation) { d.SeenSince = now }), ""},
		"a hole":               {hole(0), "Note Hole"},
		"overdue":              {fullDue, "Failing FullBackupOverdue"},
		"no first full":        {empty, "Failing NoFullBackup"},
		"a long first full":    {all(empty, func(d *Database, _ *Situation) { d.DataUnderway = true }), ""},
		"SIMPLE":               {all(simple, late), "Note SimpleRecovery"},
		"their job":            {all(late, theirLogs(3, 0)), "Conflict ForeignLogBackups: other software takes log backups of orders (login agent on demo-0, to /backup/LOG)"},
		"their one log":        {theirLogs(1, 0), "Conflict ForeignLogBackups: a log backup of orders by other software (login agent on demo-0, to /backup/LOG/1.trn)"},
		"their log, yesterday": {theirLogs(1, 25*time.Hour), ""},
		"no software":          {external(1<<30, 25*time.Hour), "Missing LogNotBackedUp"},
		"a quiet database":     {external(1<<20, 90*day), ""},
		"other software":       {all(external(1<<40, 23*time.Hour), theirLogs(3, 0)), ""},
		"never in FULL":        {all(external(1<<30, 90*day), noChain), ""},
	} {
		d, s := healthy(t)
		c.change(d, &s)
		var got []string
		for _, p := range Summarize(s, []*Database{d}).Problems {
			got = append(got, fmt.Sprintf("%s %s: %s", p.Severity, p.Reason, p.Message))
		}
		if len(got) != min(1, len(c.want)) || len(got) > 0 && !strings.HasPrefix(got[0], c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestSummarize_SpansNoHole(t *testing.T) {
	t.Parallel()
	healed, lastLog := now.Add(-day), now.Add(-time.Minute)
	for name, c := range map[string]struct {
		span        Span
		from, until time.Time
	}{
		"idle since the last log":  {Span{healed, lastLog, true}, healed, now},
		"a data backup after that": {Span{healed, lastLog, false}, healed, lastLog},
		"no log for hours":         {Span{healed, healed.Add(time.Hour), false}, now, now},
		"beyond its own backups":   {Span{now.Add(time.Second), now.Add(time.Minute), true}, now.Add(time.Second), now.Add(time.Minute)},
		"not read yet":             {Span{}, now, now},
	} {
		d, s := healthy(t)
		d.History.Span, d.History.Until = c.span, now
		if got := Summarize(s, []*Database{d}); !got.From.Equal(c.from) || !got.Until.Equal(c.until) {
			t.Errorf("%s: from %s to %s", name, got.From, got.Until)
		}
	}
}

func TestSummarize_ClaimsOnlyWhatHoldsForAll(t *testing.T) {
	t.Parallel()
	a, s := healthy(t)
	b, _ := healthy(t)
	a.History.Span = Span{From: now.Add(-2 * day), Current: true}
	b.History.Span, b.History.Until = Span{From: now.Add(-day), Current: true}, now.Add(-5*time.Minute)
	if got := Summarize(s, []*Database{a, b}); !got.Known || got.From != b.History.Span.From || got.Until != b.History.Until || got.Databases != 2 {
		t.Errorf("%+v", got)
	}
	if empty(b, nil); !Summarize(s, []*Database{a, b}).Until.IsZero() {
		t.Error("a database without a backup is passed over")
	}
	if b.History = nil; Summarize(s, []*Database{a, b}).Known {
		t.Error("an archive that was not read is known")
	}
}

func TestObserve_AnUnchangedLogLacksNothing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change
		advances bool
	}{
		"unchanged":                    {unchanged, true},
		"a commit during the backup":   {func(d *Database, _ *Situation) { d.Log.End = lsn(10) }, false},
		"the backup is in the spool":   {all(unchanged, func(d *Database, _ *Situation) { d.History.Log.Last = lsn(8) }), false},
		"the backup is behind a hole":  {all(unchanged, hole(0)), false},
		"other software has backed up": {all(unchanged, theirLogs(1, 0)), false},
	} {
		d, s := healthy(t)
		c.change(d, &s)
		if d.Observe(d.Facts, now); d.History.Until.Equal(now) != c.advances {
			t.Errorf("%s: until %s", name, d.History.Until)
		}
	}
}

func TestSlots_DaylightSaving(t *testing.T) {
	t.Parallel()
	p := policy()
	p.Zone, p.Full, p.Differential = "Europe/Berlin", "30 2 * * *", backup.Never
	utc := func(text string) time.Time {
		at, _ := time.Parse(time.DateTime, "2026-"+text)
		return at
	}
	for _, c := range []struct{ at, full, quiet, next string }{
		{"03-29 00:59:00", "03-28 01:30:00", "03-29 00:00:00", "03-29 00:59:55"},
		{"03-29 01:00:06", "03-29 01:00:00", "03-29 01:00:05", "03-29 01:05:00"}, // 02:30 is skipped
		{"10-25 00:59:56", "10-25 00:30:00", "10-25 00:59:55", "10-25 01:00:00"},
		{"10-25 01:00:01", "10-25 00:30:00", "10-25 01:00:00", "10-25 01:00:05"},
		{"10-25 01:45:00", "10-25 00:30:00", "10-25 01:00:05", "10-25 01:50:00"}, // 02:30 has come twice
	} {
		if s := slots(t, p, utc(c.at)); !s.Full.Equal(utc(c.full)) || !s.Quiet.Equal(utc(c.quiet)) || !s.Next.Equal(utc(c.next)) || !s.Differential.IsZero() {
			t.Errorf("at %s: %+v", c.at, s)
		}
	}
}

func many(t testing.TB, n, busy int) (databases []*Database, s Situation) {
	t.Helper()
	first, s := healthy(t)
	for i := range n {
		d := *first
		d.Name, d.Growth.Busy, d.LastLog.At = fmt.Sprint("tenant", i), i < busy, now.Add(-time.Duration(i+180)*time.Second)
		databases = append(databases, &d)
	}
	return databases, s
}

func TestManyDatabases_TheDailyLimitCanBeRaised(t *testing.T) {
	t.Parallel()
	databases, _ := many(t, 800, 800)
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
	}{{200, 200, 5 * time.Minute}, {2500, 0, 5 * time.Minute}, {3000, 0, 10 * time.Minute}, {3000, 3000, 75 * time.Minute}} {
		databases, s := many(t, c.databases, c.busy)
		s.Slots = slots(t, policy(), now, databases...)
		said := slices.ContainsFunc(Summarize(s, databases).Problems, func(p backup.Problem) bool { return p.Reason == ReasonStretched })
		if s.Slots.Interval != c.interval || said != (c.interval > 5*time.Minute) {
			t.Errorf("%+v: %s", c, s.Slots.Interval)
		}
	}
	databases, s := many(t, 3000, 0)
	databases[7].Log.Used, databases[8].Log.Used = 75, 80
	var choices []Choice
	for _, d := range databases {
		c, _ := d.NextLogBackup(s)
		choices = append(choices, c)
	}
	if Order(choices, s.Free); choices[0].Database != databases[8] || choices[1].Database != databases[7] || choices[2].Database != databases[2999] {
		t.Error("the fullest log must come first, and then the longest wait")
	}
	late(databases[0], nil) // they share their history
	if got := Summarize(s, databases); len(got.Problems) != backup.MaxProblems || got.MoreProblems != 3000-backup.MaxProblems {
		t.Errorf("%d problems and %d more", len(got.Problems), got.MoreProblems)
	}
}

func TestFailure_PausesFromTwentySecondsToTenMinutes(t *testing.T) {
	t.Parallel()
	var f Failure
	at := now
	for _, want := range []time.Duration{20, 40, 80, 160, 320, 600, 600} {
		f.Record(at, "", "", "")
		f.Record(at, "", "", "")
		if f.Retry.Sub(at) != want*time.Second || f.Since != now || !f.Waits(at) || f.Waits(at.Add(-day)) { //nolint:durationcheck // a number of seconds
			t.Fatalf("%+v, want %d s", f, want)
		}
		at = f.Retry
	}
}

func TestStarves(t *testing.T) {
	t.Parallel()
	d, s := healthy(t)
	d.Log.Used = 90
	held := *d
	if held.Log.HeldByBackup = true; d.Starves(s) || !held.Starves(s) {
		t.Error("only a backup that holds the log gives way to it")
	}
}

func BenchmarkPlanAndSummarize3000(b *testing.B) {
	databases, s := many(b, 3000, 200)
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
		"healthy":                 {all(), ""},
		"offline":                 {func(d *Database, _ *Situation) { d.State = StateOffline }, "Note NotOnline"},
		"suspect":                 {func(d *Database, _ *Situation) { d.State = "SUSPECT" }, "Failing NotOnline"},
		"log backups fail":        {func(d *Database, _ *Situation) { d.LogFailure.Record(now, ReasonBackupFailed, "failed", "") }, "Failing BackupFailed"},
		"the store is away":       {storeAway, "Failing Unreachable"},
		"a log backup is enough":  {noSpace, ""},
		"a full backup is needed": {all(simple, noSpace), "Failing NoSpace"},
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

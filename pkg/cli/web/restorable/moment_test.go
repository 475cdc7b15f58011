package restorable

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
)

var (
	target = web.Target{
		Namespace: "prod",
		Name:      "demo",
		Self:      cmdline.Program{Name: "kubectl mssql", Namespace: "prod", ClusterFlags: " --context eu"},
	}
	now = time.Date(2026, 12, 17, 20, 0, 0, 0, time.FixedZone("CET", 3600))
)

// hour is a quarter of a second after the full hour, as the ends of windows are no whole seconds.
func hour(h int) time.Time {
	return now.Add(time.Duration(h-20)*time.Hour + 250*time.Millisecond).UTC()
}

func window(from, until int) backup.Window {
	return backup.Window{From: hour(from), Until: hour(until)}
}

var timeline = backup.Timeline{
	Archive: "demo-k3v9x2",
	Databases: []backup.DatabaseTimeline{
		{Name: "it's", Family: "a", LastLog: hour(19), Windows: []backup.Window{window(1, 19)}},
		{Name: "msdb", Family: "m", Windows: []backup.Window{window(1, 1)}},
		{Name: "orders", Family: "b", LastLog: hour(2), Windows: []backup.Window{window(1, 2)}},
		{
			Name:    "orders",
			Family:  "c",
			LastLog: hour(19),
			Windows: []backup.Window{
				window(4, 6),
				window(8, 10),
				{From: hour(10), Until: hour(11), Abandoned: true},
				window(12, 19),
			},
		},
		{Name: "simple", Family: "d", Windows: []backup.Window{window(1, 1), window(13, 13)}},
	},
}

func TestAdvise(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ database, text, level, says, at, before, after string }{
		{
			database: "orders",
			text:     "2026-12-17T04:00:00.000Z",
			level:    "ok",
			says:     "can be restored",
			at:       "05:00:00",
			before:   "",
			after:    "",
		},
		// the database that was dropped
		{database: "orders", text: "1:30", level: "ok", says: "can be restored", at: "01:30:00", before: "", after: ""},
		{
			database: "orders",
			text:     "2h ago",
			level:    "ok",
			says:     "can be restored",
			at:       "18:00:00",
			before:   "",
			after:    "",
		},
		{database: "orders", text: "", level: "ok", says: "can be restored", at: "19:00:00", before: "", after: ""},
		{
			database: "orders",
			text:     "7:00",
			level:    "error",
			says: "hole and cannot be restored: no usable log backup covers the time from " +
				"2026-12-17T06:00:00+01:00 to 2026-12-17T08:00:01+01:00",
			at:     "",
			before: "06:00:00",
			after:  "08:00:01",
		},
		{database: "orders", text: "8:00", level: "error", says: "hole", at: "", before: "06:00:00", after: "08:00:01"},
		{
			database: "orders",
			text:     "10:30",
			level:    "warning",
			says:     "abandoned",
			at:       "10:30:00",
			before:   "10:00:00",
			after:    "12:00:01",
		},
		{
			database: "orders",
			text:     "3:00",
			level:    "error",
			says:     "no backup in the store covers it",
			at:       "",
			before:   "02:00:00",
			after:    "04:00:01",
		},
		{
			database: "orders",
			text:     "0:30",
			level:    "error",
			says:     "before the oldest backup",
			at:       "",
			before:   "",
			after:    "01:00:01",
		},
		{
			database: "orders",
			text:     "19:30",
			level:    "error",
			says:     "no backup in the store covers it",
			at:       "",
			before:   "19:00:00",
			after:    "",
		},
		{database: "orders", text: "21:00", level: "error", says: "future", at: "", before: "19:00:00", after: ""},
		{
			database: "orders",
			text:     "soon",
			level:    "error",
			says:     "must be a date with a time",
			at:       "",
			before:   "",
			after:    "",
		},
		{
			database: "simple",
			text:     "12:00",
			level:    "warning",
			says:     "lacks the commits in between",
			at:       "01:00:00.25",
			before:   "",
			after:    "13:00:00.25",
		},
		{
			database: "Orders",
			text:     "5:00",
			level:    "error",
			says:     "no backup of a database Orders",
			at:       "",
			before:   "",
			after:    "",
		},
	} {
		a := adviseOnMoment(timeline, nil, target, question{database: c.database, moment: c.text, now: now})
		command := ""
		if c.at != "" {
			command = "kubectl mssql restore demo --database " + c.database + " --at 2026-12-17T" + c.at +
				"+01:00 -n prod --context eu"
		}

		clock := func(m *moment) string {
			if m == nil {
				return ""
			}

			return strings.TrimSuffix(strings.TrimPrefix(m.Text, "2026-12-17T"), "+01:00")
		}

		if a.Level != c.level {
			t.Errorf("%s at %q: level %q, want %q", c.database, c.text, a.Level, c.level)
		}

		if !strings.Contains(a.Says, c.says) {
			t.Errorf("%s at %q: text %q, want %q", c.database, c.text, a.Says, c.says)
		}

		if a.Command != command {
			t.Errorf("%s at %q: command %q, want %q", c.database, c.text, a.Command, command)
		}

		if clock(a.Before) != c.before {
			t.Errorf("%s at %q: earlier moment %q, want %q", c.database, c.text, clock(a.Before), c.before)
		}

		if clock(a.After) != c.after {
			t.Errorf("%s at %q: later moment %q, want %q", c.database, c.text, clock(a.After), c.after)
		}
	}
}

func TestAdvise_CountsOnTheLiveLogOnlyWhileARestoreCan(t *testing.T) {
	t.Parallel()

	orders := backup.Restorable{Database: "orders", Family: "c", From: hour(12), Until: hour(19)}
	live, offline, excluded := orders, orders, orders
	live.LiveLog = true
	offline.State = rules.StateOffline
	excluded.Limit = backup.LimitExcluded

	for name, c := range map[string]struct {
		database          backup.Restorable
		moment, level, at string
	}{
		"latest":                      {database: live, moment: "latest", level: "ok", at: "latest"},
		"latest without the live log": {database: orders, moment: "latest", level: "warning", at: "latest"},
		"now":                         {database: live, moment: "now", level: "ok", at: "latest"},
		"in the live log":             {database: live, moment: "19:30", level: "ok", at: "2026-12-17T19:30:00+01:00"},
		"a log that may be broken":    {database: orders, moment: "19:30", level: "warning", at: "2026-12-17T19:30:00+01:00"},
		"latest while offline":        {database: offline, moment: "latest", level: "ok", at: "2026-12-17T19:00:00+01:00"},
		"latest while excluded":       {database: excluded, moment: "latest", level: "ok", at: "2026-12-17T19:00:00+01:00"},
		"after the backups, offline":  {database: offline, moment: "19:30", level: "error"},
	} {
		all := []backup.Restorable{c.database}
		got := adviseOnMoment(
			timeline.WithLiveDatabases(all),
			all,
			target,
			question{database: "orders", moment: c.moment, now: now},
		)

		_, rest, _ := strings.Cut(got.Command, "--at ")
		if at, _, _ := strings.Cut(rest, " "); got.Level != c.level || at != c.at {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAdvise_QuotesTheNameForAShell(t *testing.T) {
	t.Parallel()

	if got := adviseOnMoment(
		timeline, nil, target, question{database: "it's", moment: "5:00", now: now},
	).Command; !strings.Contains(got, ` --database 'it'\''s' --at `) {
		t.Error(got)
	}
}

func TestAdvise_DoesNotJudgeAMomentThatIsNotListed(t *testing.T) {
	t.Parallel()

	cut := backup.Timeline{
		Databases: []backup.DatabaseTimeline{{
			Name:       "orders",
			ListedFrom: hour(4),
			Windows:    []backup.Window{window(4, 6)},
		}},
	}
	if a := adviseOnMoment(
		cut,
		nil,
		target,
		question{database: "orders", moment: "2:00", now: now},
	); a.Level != "warning" ||
		!strings.Contains(a.Says, "not listed") ||
		a.Command == "" {
		t.Errorf("%+v", a)
	}
}

package backups

import (
	"cmp"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Time is the value of a flag that names a moment.
type Time struct {
	// At is zero for the latest moment.
	At time.Time
	// Backup is the name of a backup, in the place of At.
	Backup string
	// wall is what a clock shows, as if in UTC. It is set only if the zone was left to the terminal.
	wall time.Time
}

const timeForms = "write '2026-12-17 14:00', 2026-12-17T14:00:00Z or '10m ago'"

var (
	// clockForm has the date, the hour with the minute, the seconds, the zone, and the zone's hours and minutes.
	clockForm = regexp.MustCompile(
		`^(?:(\d{4}-\d\d-\d\d)(?:T| +))?(\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)? *(Z|UTC|([+-]\d\d)(?::?(\d\d))?)?$`,
	)
	// ageUnit matches the units that their first letter can replace.
	ageUnit        = regexp.MustCompile(` *(?:(?:day|hour|minute|min|second|sec)s?)\b| +[dhms]\b`)
	spaceAfterUnit = regexp.MustCompile(`([dhms]) +`)
)

// ParseTime reads the value of a flag. A time without an offset is in the zone of now.
func ParseTime(flag, text string, now time.Time) (Time, error) {
	text = strings.TrimSpace(text)
	if text == "" || text == "latest" || text == "now" {
		return Time{}, nil
	}

	if age, relative := strings.CutSuffix(text, " ago"); relative {
		d, ok := parseAge(age)
		if !ok {
			return Time{}, exit.Errorf(exit.Usage, "write '90s ago', '10m ago', '1h30m ago' or '2d ago'",
				"%s must have a positive duration before ago, got %q", flag, text)
		}

		return Time{At: now.Add(-d).Truncate(time.Millisecond)}, nil
	}

	switch at, zoned := parseClock(text, now); {
	case at.Year() <= 1:
		return Time{}, exit.Errorf(exit.Usage, timeForms, "%s must %s, got %q", flag, brokenRule(text), text)
	case zoned:
		return Time{At: at}, nil
	default:
		return resolveWallClock(flag, text, at, now.Location())
	}
}

// brokenRule says why a text is no time.
func brokenRule(text string) string {
	for _, r := range [][2]string{
		{`(?i)\d *[ap]\.?m\b`, "use the 24-hour clock"},
		{`(?i)^([a-z]|\d+[./]\d).* \d\d?:\d\d`, "have its date in the form YYYY-MM-DD"},
		{`(?i):\d\d +[a-z][a-z/_]+$`, "have an offset such as +01:00 instead of the name of a time zone"},
	} {
		if regexp.MustCompile(r[0]).MatchString(text) && !clockForm.MatchString(strings.ToUpper(text)) {
			return r[1]
		}
	}

	return "be a date with a time"
}

// CheckNotEmpty refuses a flag for a moment that is given without a value. An unset variable of a script must not mean
// the latest moment, which has the very damage that the restore is to undo.
func CheckNotEmpty(cmd *cobra.Command, flag string) error {
	if f := cmd.Flags().Lookup(flag); f.Changed && strings.TrimSpace(f.Value.String()) == "" {
		return exit.Errorf(exit.Usage, timeForms+"; for the latest moment, write latest", "--%s is empty", flag)
	}

	return nil
}

// CheckBackupFlag refuses a flag with the name of a backup if its value is no name, or if one of the
// other flags is given too.
func CheckBackupFlag(cmd *cobra.Command, flag string, others ...string) error {
	f := cmd.Flags().Lookup(flag)
	if !f.Changed {
		return nil
	}

	for _, other := range others {
		if cmd.Flags().Changed(other) {
			return usageError("leave one out", "--%s must not be combined with --%s", flag, other)
		}
	}

	return exit.With(exit.Usage, "correct --"+flag+"; backup list shows the names", backup.CheckName(f.Value.String()))
}

// parseClock returns zero if the text is no time. Without a zone, the result is in UTC. Without a date, it is today
// where the clock shows that time.
func parseClock(text string, now time.Time) (at time.Time, zoned bool) {
	m := clockForm.FindStringSubmatch(strings.ToUpper(text))
	if m == nil {
		return time.Time{}, false
	}

	date := m[1]
	clock := m[2]
	seconds := cmp.Or(m[3], ":00")
	hours := m[5]

	minutes := cmp.Or(m[6], "00")
	zone := time.UTC
	if hours != "" {
		offset, err := time.Parse("-0700", hours+minutes)
		if err != nil {
			return time.Time{}, false
		}

		_, east := offset.Zone()
		zone = time.FixedZone("", east)
	}

	zoned = m[4] != ""
	if zoned {
		now = now.In(zone)
	}

	// zero if invalid
	at, _ = time.ParseInLocation(time.DateTime, cmp.Or(date, now.Format(time.DateOnly))+" "+clock+seconds, zone)

	return at.Truncate(time.Millisecond), zoned
}

func parseAge(text string) (time.Duration, bool) {
	text = ageUnit.ReplaceAllStringFunc(text, func(unit string) string { return strings.TrimSpace(unit)[:1] })

	text = spaceAfterUnit.ReplaceAllString(text, "$1")
	var whole time.Duration
	if days, rest, has := strings.Cut(text, "d"); has {
		n, err := strconv.ParseUint(days, 10, 15)
		if err != nil {
			return 0, false
		}

		whole, text = time.Duration(n)*24*time.Hour, rest
		if rest == "" { //nolint:gosec // 15 bits
			return whole, whole > 0
		}
	}

	d, err := time.ParseDuration(text)

	return whole + d, err == nil && d > 0 && d < math.MaxInt64-whole
}

// resolveWallClock refuses a time that the clocks of a zone show twice or never.
func resolveWallClock(flag, text string, wall time.Time, zone *time.Location) (Time, error) {
	switch all := momentsAtWallClock(wall, zone); len(all) {
	case 0:
		return Time{}, exit.Errorf(exit.Usage, "choose a time before or after the change, or add an offset",
			"%s %q does not exist in your time zone, because the clocks were put forward then", flag, text)
	case 1:
		return Time{At: all[0], wall: wall}, nil
	default:
		return Time{}, exit.Errorf(exit.Usage,
			"for the first one use "+flag+" "+Exact(all[0])+", for the second "+flag+" "+Exact(all[1]),
			"%s %q occurs twice in your time zone, because the clocks were put back then", flag, text)
	}
}

// momentsAtWallClock returns the moments at which the clocks of a zone show a time, in order.
func momentsAtWallClock(wall time.Time, zone *time.Location) (all []time.Time) {
	for _, near := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := wall.Add(near).In(zone).Zone()
		at := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		if _, then := at.Zone(); then == offset && (len(all) == 0 || !all[0].Equal(at)) {
			all = append(all, at)
		}
	}

	return all
}

// Elsewhere returns what the typed time means in another zone, or zero if that is the same moment or the
// zone was typed too.
func (m Time) Elsewhere(zone string) time.Time {
	there, err := time.LoadLocation(zone)
	if m.wall.IsZero() || err != nil {
		return time.Time{}
	}

	w := m.wall
	if at := time.Date(
		w.Year(), w.Month(), w.Day(), w.Hour(), w.Minute(), w.Second(), w.Nanosecond(), there,
	); !at.Equal(m.At) {
		return at
	}

	return time.Time{}
}

// PointInTime returns the value of restoreFrom.pointInTime.
func (m Time) PointInTime() string {
	if m.Backup != "" {
		return backup.NamePrefix + m.Backup
	}

	if m.At.IsZero() {
		return ""
	}

	return Exact(m.At.UTC())
}

// Exact writes a moment so that it means the same in every zone.
func Exact(t time.Time) string { return t.Format("2006-01-02T15:04:05.999Z07:00") }

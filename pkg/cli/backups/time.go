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
		duration, ok := parseAge(age)
		if !ok {
			return Time{}, exit.Errorf(exit.Usage, "write '90s ago', '10m ago', '1h30m ago' or '2d ago'",
				"%s must have a positive duration before ago, got %q", flag, text)
		}

		return Time{At: now.Add(-duration).Truncate(time.Millisecond)}, nil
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

// brokenRule returns the rule that a text which is not a time violates, as the words that follow "must".
func brokenRule(text string) string {
	commonMistakes := []struct{ pattern, rule string }{
		{pattern: `(?i)\d *[ap]\.?m\b`, rule: "use the 24-hour clock"},
		{pattern: `(?i)^([a-z]|\d+[./]\d).* \d\d?:\d\d`, rule: "have its date in the form YYYY-MM-DD"},
		{
			pattern: `(?i):\d\d +[a-z][a-z/_]+$`,
			rule:    "have an offset such as +01:00 instead of the name of a time zone",
		},
	}

	for _, mistake := range commonMistakes {
		if regexp.MustCompile(mistake.pattern).MatchString(text) && !clockForm.MatchString(strings.ToUpper(text)) {
			return mistake.rule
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

// parseClock reads a time of day with an optional date and zone. It returns zero if the text is not a time. Without a
// zone, the result is in UTC. Without a date, it is today where the clock shows that time.
func parseClock(text string, now time.Time) (at time.Time, zoned bool) {
	match := clockForm.FindStringSubmatch(strings.ToUpper(text))
	if match == nil {
		return time.Time{}, false
	}

	date := match[1]
	clock := match[2]
	seconds := cmp.Or(match[3], ":00")
	offsetHours := match[5]

	offsetMinutes := cmp.Or(match[6], "00")
	zone := time.UTC
	if offsetHours != "" {
		offset, err := time.Parse("-0700", offsetHours+offsetMinutes)
		if err != nil {
			return time.Time{}, false
		}

		_, offsetSeconds := offset.Zone()
		zone = time.FixedZone("", offsetSeconds)
	}

	zoned = match[4] != ""
	if zoned {
		now = now.In(zone)
	}

	if date == "" {
		date = now.Format(time.DateOnly)
	}

	// An invalid date or time gives the zero time, which the caller checks for.
	at, _ = time.ParseInLocation(time.DateTime, date+" "+clock+seconds, zone)

	return at.Truncate(time.Millisecond), zoned
}

// parseAge reads a positive duration such as "90s", "2d" or "1 hour 30 min", and reports whether it is valid.
func parseAge(text string) (time.Duration, bool) {
	text = ageUnit.ReplaceAllStringFunc(text, func(unit string) string { return strings.TrimSpace(unit)[:1] })

	text = spaceAfterUnit.ReplaceAllString(text, "$1")
	// time.ParseDuration knows no days, so they are read first.
	var wholeDays time.Duration
	if days, rest, hasDays := strings.Cut(text, "d"); hasDays {
		count, err := strconv.ParseUint(days, 10, 15)
		if err != nil {
			return 0, false
		}

		wholeDays = time.Duration(count) * 24 * time.Hour //nolint:gosec // count has at most 15 bits
		text = rest

		if rest == "" {
			return wholeDays, wholeDays > 0
		}
	}

	remainder, err := time.ParseDuration(text)

	return wholeDays + remainder, err == nil && remainder > 0 && remainder < math.MaxInt64-wholeDays
}

// resolveWallClock returns the moment at which the clocks of a zone show a time. It refuses a time that they show
// twice or never because of daylight saving time.
func resolveWallClock(flag, text string, wall time.Time, zone *time.Location) (Time, error) {
	switch moments := momentsAtWallClock(wall, zone); len(moments) {
	case 0:
		return Time{}, exit.Errorf(exit.Usage, "choose a time before or after the change, or add an offset",
			"%s %q does not exist in your time zone, because the clocks were put forward then", flag, text)
	case 1:
		return Time{At: moments[0], wall: wall}, nil
	default:
		return Time{}, exit.Errorf(exit.Usage,
			"for the first one use "+flag+" "+Exact(moments[0])+", for the second "+flag+" "+Exact(moments[1]),
			"%s %q occurs twice in your time zone, because the clocks were put back then", flag, text)
	}
}

// momentsAtWallClock returns the moments at which the clocks of a zone show a time, in order.
func momentsAtWallClock(wall time.Time, zone *time.Location) (moments []time.Time) {
	// The offsets of a day earlier and a day later cover both sides of a change of the clocks.
	for _, shift := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := wall.Add(shift).In(zone).Zone()
		at := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		if _, actualOffset := at.Zone(); actualOffset == offset && (len(moments) == 0 || !moments[0].Equal(at)) {
			moments = append(moments, at)
		}
	}

	return moments
}

// InOtherZone returns what the typed time means in another zone, or zero if that is the same moment or the
// zone was typed too.
func (m Time) InOtherZone(zone string) time.Time {
	there, err := time.LoadLocation(zone)
	if m.wall.IsZero() || err != nil {
		return time.Time{}
	}

	wall := m.wall
	at := time.Date(
		wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), there,
	)
	if !at.Equal(m.At) {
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

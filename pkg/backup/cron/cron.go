// Package cron reads the schedules of backups, restore tests and restart windows, and says when they are due. The time
// is always a parameter.
//
// A schedule names times on the wall clock of a zone. A slot in an hour that the clock skips runs right after the
// change, and a slot in a repeated hour runs once, the first time.
package cron

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // The image of a server may have no zone database.

	robfig "github.com/robfig/cron/v3"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Schedule is a set of slots. The zero value has none.
type Schedule struct{ spec *robfig.SpecSchedule }

var fields = [...]struct{ name, values string }{
	{name: "minute", values: "0-59"},
	{name: "hour", values: "0-23"},
	{name: "day of the month", values: "1-31"},
	{name: "month", values: "1-12 or JAN-DEC"},
	{name: "day of the week", values: "0-7 or SUN-SAT"},
}

const fiveFields = `five fields (minute, hour, day of the month, month, day of the week) such as "0 1 * * 0"`

var parser = robfig.NewParser(robfig.Minute | robfig.Hour | robfig.Dom | robfig.Month | robfig.Dow)

// Parse reads five cron fields, or [backup.Never]. Both 0 and 7 are Sunday.
func Parse(text string) (Schedule, error) {
	if strings.TrimSpace(text) == backup.Never {
		return Schedule{}, nil
	}

	return parseFields(text, fiveFields+", or Never", "; write Never to turn it off")
}

// parseFields reads five cron fields. Its errors name the expected form, and end with remedy if there is no slot.
func parseFields(text, form, remedy string) (Schedule, error) {
	words := strings.Fields(text)
	switch {
	case strings.Contains(text, "TZ="):
		return Schedule{}, fmt.Errorf("schedule %q must not name a time zone: it runs in the zone of spec.timezone",
			text)
	case len(words) != len(fields):
		return Schedule{}, fmt.Errorf("expected %s, got %q", form, text)
	}

	for i, word := range words {
		if i == len(fields)-1 {
			words[i] = rewriteSundayAsZero(word)
		}

		alone := []string{"*", "*", "*", "*", "*"}
		alone[i] = words[i]
		if _, err := parser.Parse(strings.Join(alone, " ")); err != nil || strings.Contains(","+word+",", ",,") {
			return Schedule{}, fmt.Errorf(
				"the %s of schedule %q must be *, a value in %s, a range, a list or a step, got %q",
				fields[i].name, text, fields[i].values, word,
			)
		}
	}

	parsed, err := parser.Parse(strings.Join(words, " "))
	spec, ok := parsed.(*robfig.SpecSchedule)
	if err != nil || !ok {
		return Schedule{}, fmt.Errorf("expected %s, got %q", form, text)
	}

	spec.Location = time.UTC
	if spec.Next(time.Date(2023, 12, 31, 0, 0, 0, 0, time.UTC)).IsZero() {
		return Schedule{}, fmt.Errorf("schedule %q never runs: none of its months has that day%s", text, remedy)
	}

	return Schedule{spec}, nil
}

// rewriteSundayAsZero rewrites the days of the week for a parser that knows Sunday only as the first day.
func rewriteSundayAsZero(field string) string {
	parts := strings.Split(field, ",")
	for i, part := range parts {
		span, stepText, stepped := strings.Cut(part, "/")
		low, high, ranged := strings.Cut(strings.ToLower(span), "-")
		first := parseWeekday(low)

		step := 1
		if stepped {
			step, _ = strconv.Atoi(stepText)
		}

		toSunday := high == "7" || (high == "sun" && first > 0) || (!ranged && (first == 7 || stepped))
		if !toSunday || first < 0 || step < 1 {
			continue
		}

		var days []string
		for day := first; day <= 7; day += min(step, 8) {
			days = append(days, strconv.Itoa(day%7))
		}

		parts[i] = strings.Join(days, ",")
	}

	return strings.Join(parts, ",")
}

// parseWeekday gives 0 to 7, or -1.
func parseWeekday(text string) int {
	for day := range 8 {
		if text == strconv.Itoa(day) || strings.EqualFold(text, time.Weekday(day % 7).String()[:3]) {
			return day
		}
	}

	return -1
}

// Never reports whether the schedule has no slots.
func (s Schedule) Never() bool { return s.spec == nil }

// Next returns the first slot after a time, or the zero time if there is none.
func Next(s Schedule, zone *time.Location, after time.Time) time.Time {
	if s.Never() {
		return time.Time{}
	}

	_, offset := after.In(zone).Zone()
	// The wall clock is written as UTC, where the library sees no clock changes.
	wall := after.UTC().Add(time.Duration(offset) * time.Second)
	for {
		next := s.spec.Next(wall)
		if next.IsZero() { // The library looks five years ahead, and leap days can be eight years apart.
			next = s.spec.Next(wall.AddDate(4, 0, 0))
		}

		if next.IsZero() {
			return next
		}

		if slot := firstMomentShowing(next, zone); slot.After(after) {
			return slot
		}

		wall = next
	}
}

// firstMomentShowing returns the first moment at which the zone's clock shows wall or a later time.
func firstMomentShowing(wall time.Time, zone *time.Location) time.Time {
	for from := wall.Add(-24 * time.Hour); ; {
		_, offset := from.In(zone).Zone()
		at := wall.Add(-time.Duration(offset) * time.Second)
		if at.Before(from) {
			return from.In(zone)
		}

		change := NextClockChange(zone, from)
		if change.IsZero() || at.Before(change) {
			return at.In(zone)
		}

		from = change
	}
}

// Due reports whether a slot lies after last and not after now. Several missed slots are due once. If last is the zero
// time, every schedule but Never is due.
func Due(s Schedule, zone *time.Location, last, now time.Time) bool {
	if last.IsZero() {
		return !s.Never()
	}

	next := Next(s, zone, last)

	return !next.IsZero() && !next.After(now)
}

// NextClockChange returns the first moment after a time at which the zone's offset changes, or the zero time if there
// is none within two years.
func NextClockChange(zone *time.Location, after time.Time) time.Time {
	at := after.In(zone)
	_, offset := at.Zone()
	for limit := after.AddDate(2, 0, 0); at.Before(limit); {
		_, end := at.ZoneBounds()
		if end.IsZero() {
			break
		}

		if !end.After(at) { // On the last day of a leap year, the bounds of a zone's rule can end a day early.
			end = at.Add(time.Hour)
		}

		at = end
		if _, o := at.Zone(); o != offset {
			return at
		}
	}

	return time.Time{}
}

// Zone loads a time zone by its IANA name. Empty means UTC.
func Zone(name string) (*time.Location, error) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" {
		return nil, fmt.Errorf("expected a time zone such as Europe/Berlin, got %q", name)
	}

	return zone, nil
}

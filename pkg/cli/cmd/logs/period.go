package logs

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// period is the time from one moment until just before another. A zero time leaves that end open.
type period struct{ from, to time.Time }

// askedPeriod returns the period that --since, --since-time and --until name. A time without an offset is in the time
// zone of now.
func (o *Options) askedPeriod(now time.Time) (period, error) {
	from, err := parseMoment("--since-time", o.SinceTime, now)
	if err != nil {
		return period{}, err
	}

	to, err := parseMoment("--until", o.Until, now)
	if err != nil {
		return period{}, err
	}

	if o.Since > 0 {
		from = now.Add(-o.Since)
	}

	switch {
	case from.After(now):
		return period{}, exit.Errorf(exit.Usage, "check the date and the time zone",
			"--since-time is in the future: %s", humanize.RFC3339(from))
	case !to.IsZero() && !from.Before(to):
		return period{}, exit.Errorf(exit.Usage, "check the date and the time zone",
			"--until must be later than the beginning, %s", humanize.RFC3339(from))
	}

	return period{from: from, to: to}, nil
}

// parseMoment reads the value of a flag that names a moment. It returns the zero time if the flag is not set.
func parseMoment(flag, text string, now time.Time) (time.Time, error) {
	if text != "" && backups.MeansLatest(text) {
		return now, nil
	}

	moment, err := backups.ParseTime(flag, text, now)

	return moment.At, err
}

// contains reports whether a moment lies in the period.
func (p period) contains(at time.Time) bool { return !at.Before(p.from) && !p.endsBy(at) }

// endsBy reports whether the period is over at a moment.
func (p period) endsBy(at time.Time) bool { return !p.to.IsZero() && !at.Before(p.to) }

// isEmpty reports whether the period has no moment.
func (p period) isEmpty() bool { return p.endsBy(p.from) }

// before returns the part of the period before a moment. The zero time cuts nothing off.
func (p period) before(at time.Time) period {
	if !at.IsZero() && !p.endsBy(at) {
		p.to = at
	}

	return p
}

// since returns the part of the period from a moment on.
func (p period) since(at time.Time) period {
	if at.After(p.from) {
		p.from = at
	}

	return p
}

// without returns the parts of the period that lie in none of the others, which must be sorted by their beginning.
func (p period) without(others []period) []period {
	var gaps []period
	for _, other := range others {
		if gap := p.before(other.from); !gap.isEmpty() {
			gaps = append(gaps, gap)
		}

		if other.to.IsZero() {
			return gaps
		}

		p = p.since(other.to)
	}

	if p.isEmpty() {
		return gaps
	}

	return append(gaps, p)
}

// String names the period for a note, in UTC like the lines.
func (p period) String() string {
	switch {
	case p.from.IsZero() && p.to.IsZero():
		return "at any time"
	case p.from.IsZero():
		return "before " + humanize.RFC3339(p.to)
	case p.to.IsZero():
		return "since " + humanize.RFC3339(p.from)
	}

	return "from " + humanize.RFC3339(p.from) + " to " + humanize.RFC3339(p.to)
}

// Package chart places times on the horizontal axis of a drawing.
package chart

import (
	"fmt"
	"time"
)

// Axis is a span of time from left to right. Its labels are in the zone of Until.
type Axis struct{ From, Until time.Time }

// Share returns the position of a time on the axis, from 0 at the left to 1 at the right. A time outside the axis gets
// the nearer end.
func (a Axis) Share(t time.Time) float64 {
	return min(max(float64(t.Sub(a.From))/float64(max(a.Until.Sub(a.From), 1)), 0), 1)
}

// X returns the place of a time as a length of SVG.
func (a Axis) X(t time.Time) string { return Percent(a.Share(t)) }

// Percent formats a share as a length of SVG, which follows the width of the drawing without stretching its texts.
func Percent(share float64) string { return fmt.Sprintf("%.2f%%", 100*share) }

// Tick is a round time on an axis.
type Tick struct{ X, Label string }

const day = 24 * time.Hour

var tickIntervals = []time.Duration{
	10 * time.Second,
	30 * time.Second,
	time.Minute,
	2 * time.Minute,
	5 * time.Minute,
	10 * time.Minute,
	15 * time.Minute,
	30 * time.Minute,
	time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour, day, 2 * day, 4 * day, 7 * day, 14 * day,
}

// Ticks returns at most maxTicks round times. It leaves out those near the ends, where a label has no room.
func (a Axis) Ticks(maxTicks int) (ticks []Tick) {
	step := a.tickInterval(maxTicks)
	year, month, firstDay := a.From.In(a.Until.Location()).Date()
	// Counting on the wall clock keeps the ticks round when the clocks change.
	for sinceMidnight := time.Duration(0); len(ticks) < maxTicks; sinceMidnight += step {
		tick := time.Date(year, month, firstDay+int(sinceMidnight/day), 0, 0, int(sinceMidnight%day/time.Second), 0,
			a.Until.Location())
		if !tick.Before(a.Until) {
			break
		}

		const firstShare, lastShare = 0.08, 0.92 // labels fit only between these positions
		if share := a.Share(tick); share > firstShare && share < lastShare {
			ticks = append(ticks, Tick{X: Percent(share), Label: formatTick(tick, step)})
		}
	}

	return ticks
}

// tickInterval returns the shortest round interval with which at most maxTicks ticks cover the axis.
func (a Axis) tickInterval(maxTicks int) time.Duration {
	minInterval := a.Until.Sub(a.From) / time.Duration(maxTicks)
	for _, step := range tickIntervals {
		if step >= minInterval {
			return step
		}
	}

	return minInterval.Truncate(day) + day
}

// formatTick returns the label of a tick, which is its time of day, or its date at midnight and for steps of days.
func formatTick(t time.Time, step time.Duration) string {
	switch {
	case step < time.Minute:
		return t.Format(time.TimeOnly)
	case step < day && t.Hour()+t.Minute() > 0:
		return t.Format("15:04")
	}

	return t.Format("2 Jan")
}

package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web/chart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// laneHeight is that of a replica's row in pixels, as in page.css. labelsHeight is that of the texts below the rows.
const (
	laneHeight   = 34
	labelsHeight = 42
)

// lanes is the time line: a row for each replica, and a bar for each period as the primary. All periods have the same
// width, because a rollout causes changes within minutes, between periods of months.
type lanes struct {
	Replicas []string
	Terms    []primaryPeriod
	// Bottom is the end of the rows, and Height that of the drawing.
	Bottom, Height int
}

// primaryPeriod is the time for which one replica was the primary.
type primaryPeriod struct {
	// Change began the period. It is nil for the period before the oldest recorded change.
	Change           *change
	X, Middle, Width string
	// Y is the middle of the period's row, and FromY that of the period before it.
	Y, FromY     int
	When, Length string
	Current      bool

	replica string
	since   *time.Time
}

// newLanes returns the time line that shows which replica was the primary when. changes must be sorted newest first. It
// returns nil if there is no change that was not aborted.
func newLanes(replicas []string, changes []change, primary string, now time.Time) *lanes {
	timeline := &lanes{Replicas: slices.Clone(replicas)}
	for _, roleChange := range slices.Backward(changes) {
		if roleChange.Result == ag.ChangeAborted {
			continue
		}

		// The oldest change also tells which replica was the primary before it.
		if len(timeline.Terms) == 0 && roleChange.From != "" {
			timeline.Terms = append(timeline.Terms, primaryPeriod{replica: roleChange.From})
		}

		timeline.Terms = append(timeline.Terms, primaryPeriod{
			Change:  &roleChange,
			replica: roleChange.To,
			since:   cmp.Or(roleChange.Completed, roleChange.Started),
		})
	}

	if len(timeline.Terms) == 0 {
		return nil
	}

	for i := range timeline.Terms {
		timeline.placePeriod(i)
		timeline.labelPeriod(i, primary, now)
	}

	timeline.Bottom = len(timeline.Replicas) * laneHeight
	timeline.Height = timeline.Bottom + labelsHeight

	return timeline
}

// labelPeriod sets the texts for the start and the length of the period with index i, if they are known. A period ends
// when the next change starts. The last one lasts until now if its replica is still the primary.
func (l *lanes) labelPeriod(i int, primary string, now time.Time) {
	period := &l.Terms[i]
	var until *time.Time
	if i+1 < len(l.Terms) {
		until = l.Terms[i+1].Change.Started
	} else if period.replica == primary {
		period.Current = true
		until = &now
	}

	if period.since == nil {
		return
	}

	period.When = humanize.Stamp(*cmp.Or(period.Change.Started, period.since), now.Location())
	if until != nil {
		period.Length = humanize.Age(until.Sub(*period.since))
	}
}

// placePeriod sets the position of the period with index i. A replica that has left the group gets a row too.
func (l *lanes) placePeriod(i int) {
	period := &l.Terms[i]
	width := 1 / float64(len(l.Terms))
	if !slices.Contains(l.Replicas, period.replica) {
		l.Replicas = append(l.Replicas, period.replica)
	}

	period.X = chart.Percent(float64(i) * width)
	period.Middle = chart.Percent((float64(i) + 0.5) * width)
	period.Width = chart.Percent(width)
	period.Y = slices.Index(l.Replicas, period.replica)*laneHeight + laneHeight/2
	period.FromY = l.Terms[max(i-1, 0)].Y
}

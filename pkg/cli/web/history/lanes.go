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

// lanes is the time line: a row for each replica, and a bar for each term as the primary. All terms have the same
// width, because a rollout causes changes within minutes, between terms of months.
type lanes struct {
	Replicas []string
	Terms    []primaryPeriod
	// Bottom is the end of the rows, and Height that of the drawing.
	Bottom, Height int
}

type primaryPeriod struct {
	// Change began the term. It is nil for the term before the oldest recorded change.
	Change           *change
	X, Middle, Width string
	// Y is the middle of the term's row, and FromY that of the term before it.
	Y, FromY     int
	When, Length string
	Current      bool

	replica string
	since   *time.Time
}

// newLanes takes the changes newest first. It returns nil if none has been completed.
func newLanes(replicas []string, changes []change, primary string, now time.Time) *lanes {
	l := &lanes{Replicas: slices.Clone(replicas)}
	for _, c := range slices.Backward(changes) {
		if c.Result == ag.ChangeAborted {
			continue
		}

		if len(l.Terms) == 0 && c.From != "" {
			l.Terms = append(l.Terms, primaryPeriod{replica: c.From})
		}

		l.Terms = append(l.Terms, primaryPeriod{Change: &c, replica: c.To, since: cmp.Or(c.Completed, c.Started)})
	}

	if len(l.Terms) == 0 {
		return nil
	}

	for i := range l.Terms {
		l.placePeriod(i)

		t := &l.Terms[i]
		var until *time.Time
		if i+1 < len(l.Terms) {
			until = l.Terms[i+1].Change.Started
		} else if t.Current = t.replica == primary; t.Current {
			until = &now
		}

		if t.since == nil {
			continue
		}

		t.When = humanize.Stamp(*cmp.Or(t.Change.Started, t.since), now.Location())
		if until != nil {
			t.Length = humanize.Age(until.Sub(*t.since))
		}
	}

	l.Bottom = len(l.Replicas) * laneHeight
	l.Height = l.Bottom + labelsHeight

	return l
}

// placePeriod sets the position of a term. A replica that has left the group gets a row too.
func (l *lanes) placePeriod(i int) {
	t := &l.Terms[i]
	width := 1 / float64(len(l.Terms))
	if !slices.Contains(l.Replicas, t.replica) {
		l.Replicas = append(l.Replicas, t.replica)
	}

	t.X, t.Middle, t.Width = chart.Percent(float64(i)*width), chart.Percent((float64(i)+0.5)*width),
		chart.Percent(width)
	t.Y = slices.Index(l.Replicas, t.replica)*laneHeight + laneHeight/2
	t.FromY = l.Terms[max(i-1, 0)].Y
}

package history

import (
	"cmp"
	_ "embed" // for the template
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web/chart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

//go:embed page.html
var text string

var page = web.MustParse(text, nil)

// maxEvents is how many of the newest events are shown.
const maxEvents = 100

// Facts are what the page shows.
type Facts struct {
	// Group is nil for a standalone instance.
	Group *v1alpha1.SQLServerAvailabilityGroup
	// Events are oldest first. EventsErr is why they could not be read.
	Events    []cluster.Event
	EventsErr error
}

type data struct {
	Instance bool
	Zone     string
	Lanes    *lanes
	Changes  []change
	Outages  []outage
	Events   []event
	// Older counts the events that are left out, and NoEvents is why none could be read.
	Older                   int
	NoEvents, EventsCommand string
}

type change struct {
	rolechanges.Change
	ID, When, Title, Level string
	Phases                 []phase
}

// phase is the time from one step of a change to the next.
type phase struct{ What, After, Took, X, Width string }

type outage struct {
	When, Length, Cause string
	Ongoing             bool
}

type event struct {
	cluster.Event
	When string
}

// View renders the page, with times in the zone of now.
func View(f Facts, t web.Target, now time.Time) (web.View, error) {
	d := data{
		Instance:      f.Group == nil,
		Zone:          humanize.Zone(now),
		Older:         max(0, len(f.Events)-maxEvents),
		NoEvents:      whyNoEvents(f.EventsErr, t.Namespace),
		EventsCommand: t.Self.Command("events", t.Name),
	}
	for _, e := range slices.Backward(f.Events[d.Older:]) {
		d.Events = append(d.Events, event{Event: e, When: humanize.Stamp(e.Time, now.Location())})
	}

	if f.Group != nil {
		h := rolechanges.Build(f.Group)
		for _, c := range h.Items {
			d.Changes = append(d.Changes, newChange(c, now.Location()))
		}

		for _, o := range h.Outages {
			length := *cmp.Or(o.Ended, &now)
			d.Outages = append(d.Outages, outage{
				When:    humanize.Stamp(o.Started, now.Location()),
				Length:  humanize.Age(length.Sub(o.Started)),
				Cause:   o.Cause,
				Ongoing: o.Ended == nil,
			})
		}

		d.Lanes = newLanes(f.Group.ReplicaNames(), d.Changes, h.Primary, now)
	}

	body, err := page.Render(d)

	return web.View{Body: body}, err
}

func newChange(c rolechanges.Change, zone *time.Location) change {
	x := change{
		Change: c,
		When:   "unknown time",
		Title:  cmp.Or(status.Kind(c.Kind), "role change"),
		Level:  "ok",
		Phases: phasesOf(c),
	}
	x.Title = strings.ToUpper(x.Title[:1]) + x.Title[1:]

	at := cmp.Or(c.Started, c.Completed, &time.Time{})
	x.ID = fmt.Sprintf("change-%d-%d", c.Epoch, max(at.Unix(), 0))
	if !at.IsZero() {
		x.When = humanize.Stamp(*at, zone)
	}

	switch {
	case c.Kind == ag.ChangeForced:
		x.Level = "error"
	case c.Kind == ag.ChangeAutomatic || c.Result == ag.ChangeAborted:
		x.Level = "warning"
	}

	return x
}

// phasesOf gives each step the time until the next one that differs.
// The last one lasts until the change is complete, if that is known.
func phasesOf(c rolechanges.Change) (all []phase) {
	if len(c.Steps) == 0 {
		return nil
	}

	c.Steps = slices.CompactFunc(slices.Clone(c.Steps), func(a, b rolechanges.Step) bool { return a.What == b.What })
	end := max(*cmp.Or(c.TookSeconds, new(0.0)), c.Steps[len(c.Steps)-1].AfterSeconds)
	for i, s := range c.Steps {
		until := end
		known := c.TookSeconds != nil
		if i+1 < len(c.Steps) {
			until = max(c.Steps[i+1].AfterSeconds, s.AfterSeconds)
			known = true
		}

		const thinnest = 0.015

		width := max((until-s.AfterSeconds)/max(end, 1), thinnest)
		p := phase{
			What:  s.What,
			After: "+" + humanize.Seconds(int64(s.AfterSeconds)),
			Took:  "?",
			X:     chart.Percent(min(s.AfterSeconds/max(end, 1), 1-width)),
			Width: chart.Percent(width),
		}
		if took := int64(until - s.AfterSeconds); known && took == 0 {
			p.Took = "<1s" // the status has whole seconds
		} else if known {
			p.Took = humanize.Seconds(took)
		}

		all = append(all, p)
	}

	return all
}

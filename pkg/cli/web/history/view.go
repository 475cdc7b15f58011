package history

import (
	"cmp"
	_ "embed" // for the template
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web/chart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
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

// View renders the History page: the newest events and, for a group, its role changes and outages. Times are in the
// zone of now.
func View(facts Facts, target web.Target, now time.Time) (web.View, error) {
	pageData := data{
		Instance:      facts.Group == nil,
		Zone:          humanize.Zone(now),
		Older:         max(0, len(facts.Events)-maxEvents),
		NoEvents:      whyNoEvents(facts.EventsErr, target.Namespace),
		EventsCommand: target.Self.Command("events", target.Name),
	}
	for _, e := range slices.Backward(facts.Events[pageData.Older:]) {
		pageData.Events = append(pageData.Events, event{Event: e, When: humanize.Stamp(e.Time, now.Location())})
	}

	if facts.Group != nil {
		pageData.addGroupHistory(facts.Group, now)
	}

	body, err := page.Render(pageData)

	return web.View{Body: body}, err
}

// addGroupHistory adds a group's role changes, its outages, and the time line of its primaries to the page.
func (d *data) addGroupHistory(group *v1alpha1.SQLServerAvailabilityGroup, now time.Time) {
	history := rolechanges.Build(server.Of(group))
	for _, c := range history.Items {
		d.Changes = append(d.Changes, newChange(c, now.Location()))
	}

	for _, o := range history.Outages {
		end := *cmp.Or(o.Ended, &now)
		d.Outages = append(d.Outages, outage{
			When:    humanize.Stamp(o.Started, now.Location()),
			Length:  humanize.Age(end.Sub(o.Started)),
			Cause:   o.Cause,
			Ongoing: o.Ended == nil,
		})
	}

	d.Lanes = newLanes(group.ReplicaNames(), d.Changes, history.Primary, now)
}

// newChange prepares a recorded role change for display. A forced failover is shown as an error, and an automatic or
// aborted change as a warning.
func newChange(recorded rolechanges.Change, zone *time.Location) change {
	shown := change{
		Change: recorded,
		When:   "unknown time",
		Title: cmp.Or(
			status.RoleChangeName(recorded.Kind, recorded.From, recorded.To, recorded.RequestID), "role change"),
		Level:  "ok",
		Phases: phasesOf(recorded),
	}
	shown.Title = strings.ToUpper(shown.Title[:1]) + shown.Title[1:]

	at := cmp.Or(recorded.Started, recorded.Completed, &time.Time{})
	shown.ID = fmt.Sprintf("change-%d-%d", recorded.Epoch, max(at.Unix(), 0))
	if !at.IsZero() {
		shown.When = humanize.Stamp(*at, zone)
	}

	switch {
	case recorded.Kind == ag.ChangeForced:
		shown.Level = "error"
	case recorded.Kind == ag.ChangeAutomatic || recorded.Result == ag.ChangeAborted:
		shown.Level = "warning"
	}

	return shown
}

// phasesOf turns the steps of a role change into the bars of a time line. Repeated steps are merged. Each step lasts
// until the next one, and the last step until the change is complete.
func phasesOf(roleChange rolechanges.Change) (phases []phase) {
	if len(roleChange.Steps) == 0 {
		return nil
	}

	roleChange.Steps = slices.CompactFunc(slices.Clone(roleChange.Steps), func(a, b rolechanges.Step) bool {
		return a.What == b.What
	})

	tookSeconds := *cmp.Or(roleChange.TookSeconds, new(0.0))
	totalSeconds := max(tookSeconds, roleChange.Steps[len(roleChange.Steps)-1].AfterSeconds)
	for i, step := range roleChange.Steps {
		stepEnd := totalSeconds
		endIsKnown := roleChange.TookSeconds != nil
		if i+1 < len(roleChange.Steps) {
			stepEnd = max(roleChange.Steps[i+1].AfterSeconds, step.AfterSeconds)
			endIsKnown = true
		}

		const minWidth = 0.015 // a share of the time line, so that even an instant step is visible

		width := max((stepEnd-step.AfterSeconds)/max(totalSeconds, 1), minWidth)
		current := phase{
			What:  step.What,
			After: "+" + humanize.Seconds(int64(step.AfterSeconds)),
			Took:  "?",
			X:     chart.Percent(min(step.AfterSeconds/max(totalSeconds, 1), 1-width)),
			Width: chart.Percent(width),
		}
		if took := int64(stepEnd - step.AfterSeconds); endIsKnown && took == 0 {
			current.Took = "<1s" // the status has whole seconds
		} else if endIsKnown {
			current.Took = humanize.Seconds(took)
		}

		phases = append(phases, current)
	}

	return phases
}

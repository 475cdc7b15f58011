package restorable

import (
	_ "embed" // for the template
	"errors"
	"html/template"
	"net/url"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web/chart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

//go:embed page.html
var text string

var page = web.MustParse(text, nil)

// maxRows is how many databases are drawn, and maxLines how many of the newest windows and holes of each are listed.
const (
	maxRows  = 100
	maxLines = 20
)

type data struct {
	status.Backups
	Managed             bool
	Level, Title, Says  string
	Zone, SetUp, Listed string
	Proof               []string
	Problems            []problem
	// NoListing is why the store could not be listed, and Hint what to do then.
	NoListing, Hint             string
	Earlier                     []string
	EarlierCommand, ListCommand string
	// From and Until are the ends of the axis, in milliseconds since 1970.
	From, Until int64
	Ticks       []chart.Tick
	Rows        []row
	// Names has each database once, and Hidden counts the rows that are not drawn.
	Names  []string
	Hidden int
}

type problem struct{ Level, Text, Effect, Remedy string }

// row is the drawing of one database.
type row struct {
	Key, Name, Replica, Size, Newest string
	Windows, Abandoned, Holes        []span
	// Singles and Fulls have only an X. Proof is nil if no test has passed within the axis.
	Singles, Fulls []span
	Proof          *span
	ProofText      string
	ProofFailed    bool
	Lines          []string
}

type span struct{ X, Width, Title string }

var verdicts = map[status.BackupState]struct{ level, title string }{
	status.BackupsHealthy:    {level: "ok", title: "Backups are healthy"},
	status.BackupsWaiting:    {level: "busy", title: "Waiting for the first full backup"},
	status.BackupsFailing:    {level: "error", title: "Backups are failing"},
	status.BackupsUnknown:    {level: "unknown", title: "The state of the backups is unknown"},
	status.BackupsNotManaged: {level: "unknown", title: "The operator takes no backups"},
}

// renderView renders the page, with times in the zone of the clock.
func renderView(b status.Backups, l listing, t web.Target, clock func() time.Time) (web.View, error) {
	now := clock()
	d := data{
		Backups:     b,
		Managed:     b.Mode == v1alpha1.BackupManaged,
		Level:       verdicts[b.State].level,
		Title:       verdicts[b.State].title,
		Says:        backups.Restorable(b, now),
		Zone:        humanize.Zone(now),
		SetUp:       backups.SetUp(t.Self, t.Name),
		ListCommand: t.Self.Command("backup list", t.Name),
	}
	for _, p := range b.Problems {
		x := problem{
			Level:  "unknown",
			Text:   backups.ProblemText(p, now),
			Effect: backups.Effect(p, false, now),
			Remedy: p.Remedy,
		}
		if p.Serious() {
			x.Level = "error"
		}

		d.Problems = append(d.Problems, x)
	}

	if d.Managed {
		d.Proof = backups.ProofLines(b.RestoreTest, now)
		d.drawListing(l, now)
	}

	body, err := page.Render(d)

	return web.View{
		Body: body,
		Answer: func(q url.Values) (template.HTML, error) {
			return answerPage.Render(adviseOnMoment(l.Timeline, t, q.Get("database"), q.Get("at"), clock()))
		},
	}, err
}

func (d *data) drawListing(l listing, now time.Time) {
	d.Earlier = l.earlier
	d.EarlierCommand = l.earlierCommand
	if l.err != nil {
		d.NoListing = status.Brief(l.err)
		if coded, ok := errors.AsType[*exit.Error](l.err); ok {
			d.Hint = coded.Hint
		}
	}

	if l.at.IsZero() {
		return
	}

	d.Listed = humanize.Stamp(l.at, now.Location())

	axis := axisOf(l.Databases, now)
	d.From, d.Until, d.Ticks = axis.From.UnixMilli(), axis.Until.UnixMilli(), axis.Ticks(10)
	for i, db := range l.Databases {
		d.Names = append(d.Names, db.Name)
		if i < maxRows {
			r := newRow(db, axis, now)
			// Tests name a database, so their result belongs to the newest one of that name.
			if d.RestoreTest != nil && (i+1 == len(l.Databases) || l.Databases[i+1].Name != db.Name) {
				r.addTestResult(d.RestoreTest.Proofs(), axis, now)
			}

			d.Rows = append(d.Rows, r)
		}
	}

	d.Names = slices.Compact(d.Names)
	d.Hidden = len(l.Databases) - len(d.Rows)
}

// axisOf spans from shortly before the oldest window until now.
func axisOf(all []backup.DatabaseTimeline, now time.Time) chart.Axis {
	from := now.Add(-time.Minute)
	for _, d := range all {
		if len(d.Windows) > 0 && d.Windows[0].From.Before(from) {
			from = d.Windows[0].From
		}
	}

	return chart.Axis{From: from.Add(-now.Sub(from) / 50), Until: now}
}

func newRow(d backup.DatabaseTimeline, axis chart.Axis, now time.Time) row {
	zone := now.Location()

	r := row{
		Key:     d.Family + "/" + d.Replica + "/" + d.Name,
		Name:    d.Name,
		Replica: d.Replica,
		Size:    humanize.Size(d.Bytes),
	}
	place := func(w backup.Window, title string) span {
		const thinnest = 0.004 // a hole shows however short it is
		width := max(axis.Share(w.Until)-axis.Share(w.From), thinnest)

		return span{X: chart.Percent(min(axis.Share(w.From), 1-width)), Width: chart.Percent(width), Title: title}
	}
	for _, w := range d.Windows {
		switch when := backups.WindowText(w, zone); {
		case w.Abandoned:
			r.Abandoned = append(r.Abandoned, place(w, "abandoned "+when))
			continue
		case w.From.Equal(w.Until):
			r.Singles = append(r.Singles, place(w, "restorable "+when))
		default:
			r.Windows = append(r.Windows, place(w, "restorable "+when))
		}

		r.Newest = backups.WindowEnd(w, zone)
	}

	for _, h := range backups.Holes(d.Windows, d.LastLog) {
		r.Holes = append(r.Holes, place(h, "hole of "+backups.HoleLength(h)+" after "+humanize.Stamp(h.From, zone)))
	}

	fulls := d.Fulls
	if len(fulls) == 0 && !d.LastFull.IsZero() {
		fulls = []time.Time{d.LastFull}
	}

	for _, at := range fulls {
		r.Fulls = append(r.Fulls, span{X: axis.X(at), Title: "full backup " + humanize.Stamp(at, zone)})
	}

	r.Lines = backups.WindowLines(d.Windows, d.LastLog, now)
	if more := len(r.Lines) - maxLines; more > 0 {
		r.Lines = append([]string{humanize.Count(more, "earlier line") + ": see backup list"}, r.Lines[more:]...)
	}

	if !d.ListedFrom.IsZero() {
		r.Size, r.Lines = "more than "+r.Size, slices.Insert(r.Lines, 0, backups.Unlisted(d.ListedFrom, zone))
	}

	return r
}

func (r *row) addTestResult(all []v1alpha1.ProvenDatabase, axis chart.Axis, now time.Time) {
	r.ProofText = "never proven"

	i := slices.IndexFunc(all, func(p v1alpha1.ProvenDatabase) bool { return p.Name == r.Name })
	if i < 0 {
		return
	}

	if at := all[i].ProvenAt; at != nil {
		r.ProofText = "proven " + humanize.Stamp(at.Time, now.Location())
		if at.After(axis.From) {
			r.Proof = &span{X: axis.X(at.Time), Title: r.ProofText}
		}
	}

	r.ProofFailed = all[i].Failure != ""
	if r.ProofFailed {
		r.ProofText = "the restore test failed: " + all[i].Failure
	}
}

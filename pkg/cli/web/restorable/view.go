package restorable

import (
	"cmp"
	_ "embed" // for the template
	"errors"
	"html/template"
	"net/url"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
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
	Proof, Exceptions   []string
	// Named has lines about spec.backup.keep and the named backups.
	Named    []string
	Problems []problem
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
	// IsFolded is true if a row stands for several databases.
	IsFolded bool
}

type problem struct{ Level, Text, Effect, Remedy string }

// row is the drawing of one database.
type row struct {
	// Name is that of the first of the databases in Title, which are alike.
	Key, Name, Title, Replica, Size, Newest string
	Windows, Abandoned, Holes               []span
	// Singles and Fulls have only an X. Proof is nil if no test has passed within the axis.
	Singles, Fulls []span
	Proof          *span
	ProofText      string
	ProofFailed    bool
	// OnlyNamed is true if the database has no backups but named ones.
	OnlyNamed bool
	// HasGap is true if log backups after a named backup have expired or are lost.
	HasGap bool
	Lines  []string
}

type span struct{ X, Width, Title string }

var verdicts = map[status.BackupState]struct{ level, title string }{
	status.BackupsHealthy:    {level: "ok", title: "Backups are healthy"},
	status.BackupsWaiting:    {level: "busy", title: "Waiting for the first full backup"},
	status.BackupsFailing:    {level: "error", title: "Backups are failing"},
	status.BackupsUnknown:    {level: "unknown", title: "The state of the backups is unknown"},
	status.BackupsNotManaged: {level: "unknown", title: "The operator takes no backups"},
}

// renderView renders the Backups page from the status of the backups and the listing of the archive. The view also
// answers the page's question how to restore to a chosen moment.
func renderView(
	backupStatus status.Backups,
	acceptsWrites bool,
	listed listing,
	target web.Target,
	clock func() time.Time,
) (web.View, error) {
	now := clock()
	listed.Timeline = listed.WithLiveDatabases(backupStatus.Restorable)

	pageData := data{
		Backups:     backupStatus,
		Managed:     backupStatus.Mode == v1alpha1.BackupManaged,
		Level:       verdicts[backupStatus.State].level,
		Title:       verdicts[backupStatus.State].title,
		Says:        backups.Restorable(backupStatus, now),
		Exceptions:  backups.Exceptions(backupStatus, now),
		Zone:        humanize.Zone(now),
		SetUp:       backups.SetUpCommand(target.Self, target.Name),
		ListCommand: target.Self.Command("backup list", target.Name, "-v"),
	}
	for i, reported := range backupStatus.Problems {
		shown := problem{
			Level: "unknown",
			Text:  backups.ProblemText(reported, now),
			// Only the first problem mentions that writes continue.
			Effect: backups.Effect(reported, acceptsWrites && i == 0, now),
			Remedy: reported.Remedy,
		}
		if reported.Serious() {
			shown.Level = "error"
		}

		pageData.Problems = append(pageData.Problems, shown)
	}

	if pageData.Managed {
		pageData.Proof = backups.ProofLines(backupStatus.RestoreTest, now)
		pageData.Named = append(backups.KeepLines(backupStatus.Keep), describeNamedBackups(listed.Named, now)...)
		pageData.drawListing(listed, now)
	}

	body, err := page.Render(pageData)

	return web.View{
		Body: body,
		Answer: func(query url.Values) (template.HTML, error) {
			if listed.receivedAt.IsZero() {
				return answerPage.Render(advice{
					Level: "unknown",
					Says:  "The backups are unknown: " + cmp.Or(pageData.NoListing, "they are being listed") + ".",
				})
			}

			asked := question{database: query.Get("database"), moment: query.Get("at"), now: clock()}

			return answerPage.Render(adviseOnMoment(listed.Timeline, backupStatus.Restorable, target, asked))
		},
	}, err
}

// drawListing fills the page's chart from the listing of the archive: the time axis, and a row for each database up to
// maxRows. If the listing has failed, it also records why.
func (d *data) drawListing(listed listing, now time.Time) {
	d.Earlier = listed.earlier
	d.EarlierCommand = listed.earlierCommand
	if listed.err != nil {
		d.NoListing = status.ShortError(listed.err)
		if coded, ok := errors.AsType[*exit.Error](listed.err); ok {
			d.Hint = coded.Hint
		}
	}

	if listed.receivedAt.IsZero() {
		return
	}

	d.Listed = humanize.Stamp(listed.receivedAt, now.Location())

	var databases []backups.Shown
	for _, database := range listed.Databases {
		databases = append(databases, backups.WithoutNamedMoments(listed.Listing, database, listed.retention))
		d.Names = append(d.Names, database.Name)
	}

	d.Names = slices.Compact(d.Names)

	axis := axisOf(databases, now)
	d.From = axis.From.UnixMilli()
	d.Until = axis.Until.UnixMilli()
	d.Ticks = axis.Ticks(10)

	d.drawRows(databases, axis, now)
}

// drawRows adds up to maxRows rows. In a long list, databases that are alike share one.
func (d *data) drawRows(databases []backups.Shown, axis chart.Axis, now time.Time) {
	// Tests name a database, so their result belongs to the newest one of that name.
	newestFamily := map[string]string{}
	for _, database := range databases {
		newestFamily[database.Name] = database.Family + database.Replica
	}

	proofs := map[string]v1alpha1.ProvenDatabase{}
	for _, proof := range d.RestoreTest.Proofs() {
		proofs[proof.Name] = proof
	}

	isTested := func(db backups.Shown) bool {
		return d.RestoreTest != nil && newestFamily[db.Name] == db.Family+db.Replica
	}
	groups := backups.Fold(databases, func(a, b backups.Shown) bool {
		x, y := proofs[a.Name], proofs[b.Name]
		hasSameProof := isTested(a) == isTested(b) && x.Failure == y.Failure && x.ProvenAt.Equal(y.ProvenAt)

		return hasSameProof && backups.AreAlike(a, b, now)
	})

	for i, alike := range groups {
		if i >= maxRows {
			d.Hidden += len(alike)
			continue
		}

		drawn := newRow(backups.Merge(alike), axis, now)
		drawn.Title = backups.NamesOf(alike)

		if isTested(alike[0]) {
			drawn.addTestResult(proofs[drawn.Name], axis, now)
		}

		d.Rows = append(d.Rows, drawn)
	}

	d.IsFolded = len(groups) < len(databases)
}

// describeNamedBackups returns a line that counts the named backups, which are sorted from the oldest, and one that
// names those with a problem.
func describeNamedBackups(all []backup.Named, now time.Time) []string {
	var usable []backup.Named
	var unusable []string
	for _, named := range all {
		if named.Problem == "" {
			usable = append(usable, named)
		} else {
			unusable = append(unusable, named.Name)
		}
	}

	var lines []string
	if len(usable) > 0 {
		lines = append(lines, humanize.Count(len(usable), "backup")+" in the store, the oldest from "+
			humanize.Stamp(usable[0].Taken, now.Location()))
	}

	if len(unusable) > 0 {
		const maxNames = 5

		lines = append(lines, "cannot be restored: "+humanize.Some(unusable, maxNames))
	}

	return lines
}

// axisOf returns a time axis from shortly before the oldest restorable time until now. It is at least a minute long.
func axisOf(databases []backups.Shown, now time.Time) chart.Axis {
	from := now.Add(-time.Minute)
	for _, d := range databases {
		if len(d.Windows) > 0 && d.Windows[0].From.Before(from) {
			from = d.Windows[0].From
		}
	}

	margin := now.Sub(from) / 50 // two percent of the axis

	return chart.Axis{From: from.Add(-margin), Until: now}
}

// newRow returns one database's row of the chart: its restorable time ranges, holes and full backups, and the same as
// lines of text.
func newRow(database backups.Shown, axis chart.Axis, now time.Time) row {
	zone := now.Location()

	drawn := row{
		Key:       database.Family + "/" + database.Replica + "/" + database.Name,
		Name:      database.Name,
		Replica:   database.Replica,
		Size:      humanize.Size(database.Bytes),
		HasGap:    len(database.Gaps) > 0,
		OnlyNamed: database.HasOnlyNamed,
	}
	drawn.addWindowsAndHoles(database.DatabaseTimeline, axis, zone)

	for _, at := range database.Fulls {
		if at.Before(axis.From) {
			continue
		}

		drawn.Fulls = append(drawn.Fulls, span{X: axis.X(at), Title: "full backup " + humanize.Stamp(at, zone)})
	}

	drawn.Lines = database.Lines(now)
	if more := len(drawn.Lines) - maxLines; more > 0 {
		drawn.Lines = append([]string{
			humanize.Count(more, "earlier line") + ": see backup list",
		}, drawn.Lines[more:]...)
	}

	// The listing leaves out the backups before ListedFrom.
	if !database.ListedFrom.IsZero() {
		drawn.Size = "more than " + drawn.Size
		drawn.Lines = slices.Insert(drawn.Lines, 0, backups.DescribeUnlisted(database.ListedFrom, zone))
	}

	return drawn
}

// addWindowsAndHoles adds a bar to the row for each of the database's restorable time ranges (windows), and for each
// hole between them. It also records the end of the newest window that is not abandoned.
func (r *row) addWindowsAndHoles(database backup.DatabaseTimeline, axis chart.Axis, zone *time.Location) {
	place := func(window backup.Window, title string) span {
		const minWidth = 0.004 // a hole shows however short it is
		width := max(axis.Share(window.Until)-axis.Share(window.From), minWidth)

		return span{X: chart.Percent(min(axis.Share(window.From), 1-width)), Width: chart.Percent(width), Title: title}
	}
	for _, window := range database.Windows {
		switch when := backups.WindowText(window, zone); {
		case window.Abandoned:
			r.Abandoned = append(r.Abandoned, place(window, "abandoned "+when))
			continue
		case window.LiveLog:
			r.Windows = append(
				r.Windows,
				place(backup.Window{From: window.From, Until: axis.Until}, "restorable "+when),
			)
			r.Newest = "now"

			continue
		case window.From.Equal(window.Until):
			r.Singles = append(r.Singles, place(window, "restorable "+when))
		default:
			r.Windows = append(r.Windows, place(window, "restorable "+when))
		}

		r.Newest = backups.WindowEnd(window, zone)
	}

	for _, hole := range backups.Holes(database.Windows, database.LastLog) {
		r.Holes = append(r.Holes,
			place(hole, "hole of "+backups.HoleLength(hole)+" after "+humanize.Stamp(hole.From, zone)))
	}
}

// addTestResult adds to the row when a restore test last proved its database, or why the test failed.
func (r *row) addTestResult(proof v1alpha1.ProvenDatabase, axis chart.Axis, now time.Time) {
	r.ProofText = "never proven"

	if at := proof.ProvenAt; at != nil {
		r.ProofText = "proven " + humanize.Stamp(at.Time, now.Location())
		if at.After(axis.From) {
			r.Proof = &span{X: axis.X(at.Time), Title: r.ProofText}
		}
	}

	r.ProofFailed = proof.Failure != ""
	if r.ProofFailed {
		r.ProofText = "the restore test failed: " + proof.Failure
	}
}

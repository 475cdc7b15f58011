//go:build linux

package backups

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// surveyEvery is the longest pause between two surveys, and watchEvery that pause in the mode External.
	surveyEvery = 30 * time.Second
	watchEvery  = 5 * time.Minute
	// surveyShare keeps surveys of many databases to one part in so many of the time.
	surveyShare = 20
	// joinTimeout is how long a new database outside the group waits for its first backup, because it
	// may be about to join.
	joinTimeout  = time.Minute
	reasonSurvey = "SurveyFailed"
)

// inventory is what the last survey has found.
type inventory struct {
	survey backgroundJob
	// surveys counts those that were begun. seen is the number of the one that the rest is from, or 0 if
	// that has failed.
	surveys, seen int
	// seenAs is the standing in which it began.
	seenAs viewpoint
	// databases are in the server's order. active are those that get scheduled backups.
	databases   []*database
	byName      map[string]*database
	active      []*rules.Database
	ignoresCase bool
	slots       rules.Slots
	space       spool.Volumes
	// away names the databases that are not active for a short time: they are being replaced, or are
	// about to join the group.
	away []string
}

// viewpoint decides which databases a survey covers.
type viewpoint struct {
	primary bool
	epoch   int64
}

func (k *Scheduler) viewpoint() viewpoint {
	return viewpoint{primary: k.standing.primary, epoch: k.standing.office.Epoch}
}

// database is a database of this server. One that is renamed, joins the group or is created again is another one.
type database struct {
	rules.Database
	id int64
	// skipped is why it gets no scheduled backups, or "".
	skipped string
	// restored is true for a copy that was restored to look at, and examined once that is known.
	restored, examined bool
	// logFrom and dataFrom are the first surveys that show the effect of its last backup of each kind.
	logFrom, dataFrom int
	// sizes are those in the [budget] of its last data backup.
	sizes map[string]int64
	reading
}

// surveyed is the result of a survey.
type surveyed struct {
	at          time.Time
	databases   []surveyedDatabase
	ignoresCase bool
	space       spool.Volumes
	ignored     []string
	// ahead is how far the server's clock is ahead of UTC.
	ahead time.Duration
}

type surveyedDatabase struct {
	rules.Facts
	id                 int64
	restored, examined bool
	percent            int
}

func (d *archiver) surveyIfDue() {
	as := d.viewpoint()
	if !d.standing.serving || (as != d.seenAs && d.seen != 0) {
		d.changed = d.changed || d.seen != 0
		d.seen = 0
		d.survey.next = 0
	}

	if !d.mayBegin(chain.Log, false) || !d.isDue(&d.survey) { // also a survey must not delay a promotion
		return
	}

	d.surveys++
	number, began, pause := d.surveys, d.mono(), surveyEvery
	if d.policy.Mode == backup.ModeExternal {
		pause = watchEvery
	}

	ask := tsql.BackupSurvey{
		Grouped:  as.primary,
		Closed:   d.policy.Mode != backup.ModeExternal,
		Progress: d.dataJob() != nil,
	}
	ordinary := d.ordinaryDatabases()
	d.start(&d.survey, pause, 2*statementTimeout, func(ctx context.Context) func() {
		found, err := d.readServer(ctx, ask, ordinary)

		return func() {
			d.trouble(reasonSurvey, backup.SeverityNote, "cannot read which databases need backups", "", err)

			d.seen = 0
			if err != nil {
				d.survey.next = d.mono() + rules.FirstPause
				return
			}

			d.enter(found, as)
			d.seen = number
			d.seenAs = as
			d.paceSurveys(d.mono() - began)
		}
	})
}

// paceSurveys moves the next survey to the next slot for log backups if that comes first.
func (d *archiver) paceSurveys(took time.Duration) {
	if d.survey.next == 0 { // it was asked for meanwhile
		return
	}

	d.survey.next = max(d.survey.next, d.mono()+surveyShare*took)
	if d.managed() && !d.slots.Next.IsZero() {
		d.survey.next = min(d.survey.next, d.mono()+d.slots.Next.Sub(d.now()))
	}
}

// ordinaryDatabases returns the families of the databases that are known not to be restored copies, by name.
func (d *archiver) ordinaryDatabases() map[string]string {
	families := map[string]string{}
	for _, db := range d.databases {
		if db.examined && !db.restored {
			families[db.Name] = db.Family
		}
	}

	return families
}

// enter replaces the inventory.
func (d *archiver) enter(found surveyed, as viewpoint) {
	before := d.byName
	byID := map[int64]*database{}
	for _, db := range d.databases {
		byID[db.id] = db
	}

	d.databases = nil
	d.byName = map[string]*database{}
	d.active = nil
	d.ignoresCase = found.ignoresCase

	d.space = found.space
	busy := d.deps.Busy()
	for _, f := range found.databases {
		db := before[f.Name]
		if db != nil && f.Family == "" {
			f.Family = db.Family // a database that is not open does not show it
		}

		if db == nil || db.Family != f.Family || db.Grouped != f.Grouped || (f.Grouped && as != d.seenAs) {
			old := byID[f.id]
			db = &database{}
			db.Renamed = old != nil &&
				old.Family == f.Family &&
				old.History != nil &&
				(old.Renamed || !old.History.Empty())
		}

		f.SeedingEnds = f.SeedingEnds || (d.Joining != nil && d.Joining(f.Name))

		moved := db.NextLog != f.NextLog
		db.id, db.Restored = f.id, d.Objects.Get().Restores.Recovered(f.Name)
		if db.Observe(f.Facts, found.at); moved && db.Surprised() && db.logFrom <= d.surveys {
			d.foreign.next = 0
		}

		if f.examined {
			db.restored = f.restored
			db.examined = true
		}

		d.databases = append(d.databases, db)

		d.byName[f.Name] = db
		db.skipped = d.whySkipped(db, busy, found.ignored)
		if db.skipped == "" {
			d.active = append(d.active, &db.Database)
		}

		if j := d.dataJob(); j != nil && j.db == db {
			j.percent = f.percent
		}
	}

	d.noteAway()
	d.enterForeign()
	d.noteClock(found)

	if d.managed() {
		d.slots = d.schedule.Slots(found.at, d.active)
	}
}

func (d *archiver) noteAway() {
	d.away = nil
	for _, n := range d.Objects.Get().Replacements {
		if db := d.byName[n.Task.Source.Database]; n.Ended.IsZero() && (db == nil || db.skipped != "") {
			d.away = append(d.away, n.Task.Source.Database)
		}
	}

	for _, db := range d.databases {
		if db.skipped == skippedAsNew || db.skipped == skippedAsBusy {
			d.away = append(d.away, db.Name)
		}
	}
}

func (d *archiver) whySkipped(db *database, busy, ignored []string) string {
	switch {
	case db.System && (!d.managed() || !d.leads()):
		return "it is a system database"
	case d.names(d.policy.Excluded, db.Name):
		return "it is in spec.backup.excludedDatabases"
	case db.State == stateRestoring, db.State == stateStandby:
		return "it is " + db.State
	case db.Grouped || db.System || !d.managed():
		return ""
	case db.restored, d.Objects.Get().Apart().Has(db.Name):
		return "it is a restored copy, or is left over from the group"
	case db.History != nil && !db.History.Empty():
		return ""
	case d.names(busy, db.Name):
		return skippedAsBusy
	case d.standing.primary && !d.names(ignored, db.Name) && db.SeenAt.Sub(db.SeenSince) < joinTimeout:
		return skippedAsNew
	}

	return ""
}

// These keep a database outside the group from its first backup only.
const (
	skippedAsNew  = "it is new and may join the group"
	skippedAsBusy = "a task is working on it"
)

// names reports whether a list has a name, compared as the server does.
func (d *archiver) names(list []string, name string) bool {
	return slices.ContainsFunc(list, func(n string) bool {
		return n == name || (d.ignoresCase && strings.EqualFold(n, name))
	})
}

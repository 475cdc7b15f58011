//go:build linux

package imports

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/uploads"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// headerRetention is how long the headers of an import that is not running stay in memory after its last task.
const headerRetention = 10 * time.Minute

// Importer runs the imports of one server. It is safe for concurrent use.
type Importer struct {
	restorer *restore.Restorer
	site     *spool.Site

	mu      sync.Mutex
	entries map[string]*entry
}

// entry is an import that was asked for.
type entry struct {
	*importBackups
	asked time.Time
	// source has the store and the credentials that the origin was opened with.
	source backup.Source
	// extraPolls counts the looks that were asked for ahead of their time.
	extraPolls int
	// finalAnswer is the answer that has ended an upload, whose files are gone.
	finalAnswer *ag.TaskAnswer
}

// sharedState is what the tasks and the restore of an import tell each other.
type sharedState struct {
	mu    sync.Mutex
	state importState
}

type importState struct {
	origin  origin
	cutover *ag.ImportCutover
	// readAll and trustNames are those of the newest task.
	readAll, trustNames bool

	report   backup.ImportReport
	notes    []string
	activity string
	stall    *backup.Stall
	// unreadNote counts the files that were not read.
	unreadNote string
	// ending is true once the recovery is decided, and behind while the next look has something to apply.
	ending, behind bool
}

func (s *importState) allNotes() []string {
	if s.unreadNote == "" {
		return s.notes
	}

	return append([]string{s.unreadNote}, s.notes...)
}

func (d *sharedState) snapshot() importState {
	d.mu.Lock()
	defer d.mu.Unlock()

	return d.state
}

func (d *sharedState) update(f func(*importState)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f(&d.state)
}

// New returns an Importer whose restores run in a restorer.
func New(restorer *restore.Restorer, site *spool.Site) *Importer {
	return &Importer{restorer: restorer, site: site, entries: map[string]*entry{}}
}

func (m *Importer) newBackups(t ag.RestoreTask) *importBackups {
	t.Source.Credentials = nil
	b := &importBackups{restorer: m.restorer, task: t}
	b.library = library{
		site:         m.site,
		disk:         m.site.Disk,
		folder:       m.restorer.HeadersFolder(t.Identity),
		showActivity: func(activity string) { b.shared.update(func(s *importState) { s.activity = activity }) },

		showStall: func(stall *backup.Stall) { b.shared.update(func(s *importState) { s.stall = stall }) },
		now:       func() time.Time { return m.restorer.Clock.Now().Wall },
	}

	return b
}

// Ask starts, continues or cancels an import, as [restore.Restorer.Ask] does. It does not wait.
func (m *Importer) Ask(t ag.RestoreTask) ag.TaskAnswer {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.restorer.Clock.Now().Wall
	maps.DeleteFunc(m.entries, func(identity string, e *entry) bool {
		return now.Sub(e.asked) > headerRetention && !m.restorer.Running(identity)
	})

	if t.Cancel {
		delete(m.entries, t.Identity)
		return m.removeUploadIfEnded(t, m.restorer.Ask(t))
	}

	e := m.entries[t.Identity]
	if e == nil {
		e = &entry{importBackups: m.newBackups(t)}
		m.entries[t.Identity] = e
	}

	e.asked = now
	if e.finalAnswer != nil {
		return *e.finalAnswer
	}

	if answer, waits := m.openFile(e, t); waits {
		return answer
	}

	a := m.askRestorer(e, t)
	if t.Source.Store == nil && a.State != ag.TaskRunning {
		e.finalAnswer = &a
	}

	return m.removeUploadIfEnded(t, a)
}

// removeUploadIfEnded deletes the upload of an import that has ended.
func (m *Importer) removeUploadIfEnded(t ag.RestoreTask, a ag.TaskAnswer) ag.TaskAnswer {
	if a.State != ag.TaskRunning {
		m.restorer.LogOnce("files of an upload", uploads.RemoveOwnedBy(m.site.Disk, t.Import.Owner))
	}

	return a
}

// openFile gives an import its origin, or returns the answer of one that must wait for it.
func (m *Importer) openFile(e *entry, t ag.RestoreTask) (_ ag.TaskAnswer, waits bool) {
	if t.Source.Store == nil {
		return m.openUpload(e, t)
	}

	if reflect.DeepEqual(e.source, t.Source) {
		return ag.TaskAnswer{}, false
	}

	remote, err := m.site.Connect(*t.Source.Store,
		*cmp.Or(t.Source.Credentials, &backup.Credentials{For: *t.Source.Store}))
	if err != nil {
		o := backup.Obstacle{Reason: backup.ObstacleStore, Message: "cannot read the source: " + err.Error()}

		return ag.TaskAnswer{
			State:   ag.TaskRefused,
			Restore: &backup.RestoreReport{Obstacles: []backup.Obstacle{o}},
		}, true
	}

	e.source = t.Source
	e.shared.update(func(s *importState) { s.origin = storeOrigin{Remote: remote, site: m.site, path: t.Import.Path} })

	return ag.TaskAnswer{}, false
}

func (m *Importer) openUpload(e *entry, t ag.RestoreTask) (_ ag.TaskAnswer, waits bool) {
	u, err := uploads.OwnedBy(m.site.Disk, t.Import.Owner)
	if err != nil {
		stall := &backup.Stall{Message: "cannot read the upload: " + err.Error()}

		return ag.TaskAnswer{
			State:   ag.TaskRunning,
			Step:    stall.Message,
			Restore: &backup.RestoreReport{Stall: stall},
		}, true
	}

	u = cmp.Or(u, &uploads.Upload{})
	if (len(u.Files) == 0 || !u.Complete()) && !m.restorer.Begun(t.Identity) {
		report := &backup.RestoreReport{Import: &backup.ImportReport{AwaitsFiles: true}}
		return ag.TaskAnswer{State: ag.TaskRunning, Step: "waiting for the files", Restore: report}, true
	}

	if len(u.Files) > 0 {
		m.restorer.LogOnce("files of an upload", uploads.Keep(m.site.Disk, u, m.restorer.Clock.Now().Wall))
	}

	e.shared.update(func(s *importState) { s.origin = uploadOrigin{Upload: u, disk: m.site.Disk} })

	return ag.TaskAnswer{}, false
}

// cutoverRoundPrefix is what a look knows of the cutover.
func cutoverRoundPrefix(c *ag.ImportCutover) string {
	if c == nil {
		return "none/"
	}

	return fmt.Sprintf("%q %t/", c.BackupName, c.AllowDataLoss)
}

// askRestorer hands the task to the restorer. While a cutover waits, each task causes a look, because the
// source is closed by then.
func (m *Importer) askRestorer(e *entry, t ag.RestoreTask) ag.TaskAnswer {
	e.shared.update(func(s *importState) {
		s.cutover = t.Import.Cutover
		s.readAll = t.Import.ReadAll
		s.trustNames = t.Import.TrustNames
	})
	certificates := fmt.Sprint(t.Import.Certificates)
	a, standing := m.restorer.Follow(restore.Follow{
		Identity:     t.Identity,
		Name:         t.Name,
		Source:       cmp.Or(t.Source.Database, t.Name),
		Backups:      e.importBackups,
		Round:        fmt.Sprint(cutoverRoundPrefix(t.Import.Cutover), e.extraPolls, certificates),
		Ends:         e.shouldRecover,
		EnableBroker: t.Import.EnableBroker,
	})
	s := e.shared.snapshot()
	report := *cmp.Or(a.Restore, &backup.RestoreReport{})

	if standing.Usable && standing.Problem == "" && (s.cutover != nil || s.behind) {
		e.extraPolls++
	}

	// A failure from before the last certificate was installed says nothing until the next look has ended.
	isRetrying := standing.Problem != "" && !strings.HasSuffix(standing.Round, certificates)
	if report.Stall != nil && report.Stall.NeedsCertificate && (isRetrying || standing.Problem == "") {
		report.Stall = nil
	}

	report.Stall = cmp.Or(s.stall, report.Stall)

	if report.Import == nil {
		hasLooked := !standing.Looked.IsZero() && !isRetrying
		s.report.Following = t.Import.Follow && standing.Usable && hasLooked && !s.ending
		report.Import, report.Notes = &s.report, slices.Concat(report.Notes, s.allNotes())
	}

	a.Restore = &report
	if a.State != ag.TaskRunning {
		return a
	}

	a.Step = cmp.Or(s.activity, a.Step)

	if report.Import.Following {
		report.Import.Problem = standing.Problem
	}

	return a
}

// Plan says what the import of an upload would do, and changes nothing. It needs only the start of each
// file. name is that of the new database, and database that in the files; both can be empty. While files
// are arriving, their further sets are not known.
// If SQL Server cannot read the start of a backup, the plan has no database, and only the name is checked.
// The certificates of importFrom are not installed yet, so a caller passes over the obstacles of those that it has.
func (m *Importer) Plan(ctx context.Context, u *uploads.Upload, name, database string) (backup.RestorePlan, error) {
	b := m.newBackups(ag.RestoreTask{
		Identity: u.ID,
		Name:     name,
		Source:   backup.Source{Database: database},
		Import:   &ag.ImportTask{},
	})
	b.shared.update(func(s *importState) { s.origin = uploadOrigin{Upload: u, disk: m.site.Disk} })
	defer b.Tidy()

	if err := b.refreshLibrary(ctx); err != nil {
		return backup.RestorePlan{}, err
	}

	chosen := foreign.NameIn(database)
	if d, _ := b.chooseDatabase(); d != nil {
		chosen = d.Name
	}

	if locked := b.library.buildCatalog().Locked(); len(locked) > 0 {
		// All else is checked when the certificate is there. The caller's word for the database stands until then.
		return backup.RestorePlan{Replica: m.restorer.Identity.Pod, Database: chosen, Obstacles: locked}, nil
	}

	if b.library.hasDoubtfulIncompleteFile() {
		return m.restorer.PlanOf(ctx, cmp.Or(name, foreign.NameIn(database)), chain.Restore{}, 0)
	}

	plan, obstacles, err := b.planAndCheck(ctx)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	if b.library.hasIncompleteFiles() {
		// What seems to be missing can be among the sets that have not arrived.
		obstacles = slices.DeleteFunc(obstacles, func(o backup.Obstacle) bool {
			return o.Reason == backup.ObstacleTime || (o.Reason == backup.ObstacleDatabase && database != "")
		})
	}

	s := b.shared.snapshot()
	received, total := u.Bytes()
	p, err := m.restorer.PlanOf(ctx, cmp.Or(name, chosen), plan, total-received)
	p.Database, p.Databases, p.Import = chosen, b.library.buildCatalog().Databases(), &s.report
	p.Bytes = total
	p.Notes = s.notes
	p.Obstacles = append(obstacles, p.Obstacles...)
	restore.CountOnGrowth(&p)

	return p, err
}

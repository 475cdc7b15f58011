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
	// askedAt is when the last task arrived.
	askedAt time.Time
	// source has the store and the credentials that the origin was opened with.
	source backup.Source
	// extraPolls counts the polls that were requested ahead of their time. Each increase wakes the restore.
	extraPolls int
	// finalAnswer is the answer that has ended the import of an upload, whose files are gone.
	finalAnswer *ag.TaskAnswer
}

// sharedState guards the state that the tasks of an import and the goroutine of its restore share.
type sharedState struct {
	mu    sync.Mutex
	state importState
}

// importState is what the tasks and the restore of an import tell each other.
type importState struct {
	// These fields come from the newest task.
	origin              origin
	cutover             *ag.ImportCutover
	readAll, trustNames bool

	// These fields come from the restore.
	report   backup.ImportReport
	notes    []string
	activity string
	stall    *backup.Stall
	// unreadNote tells the user how many files were not read.
	unreadNote string
	// isRecovering is true once the recovery is decided, and canApplyMore while the next poll has something to apply.
	isRecovering, canApplyMore bool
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

// newBackups returns the state for reading the source files of an import. It keeps no credentials. The caller must
// still connect it to its origin, a store or an upload.
func (m *Importer) newBackups(task ag.RestoreTask) *importBackups {
	task.Source.Credentials = nil
	backups := &importBackups{restorer: m.restorer, task: task}
	backups.library = library{
		site:         m.site,
		disk:         m.site.Disk,
		folder:       m.restorer.HeadersFolder(task.Identity),
		showActivity: func(activity string) { backups.shared.update(func(s *importState) { s.activity = activity }) },

		showStall: func(stall *backup.Stall) { backups.shared.update(func(s *importState) { s.stall = stall }) },
		now:       func() time.Time { return m.restorer.Clock.Now().Wall },
	}

	return backups
}

// Ask starts, continues or cancels an import, and returns its progress. It does not wait, so the caller repeats the
// task until the answer is final.
func (m *Importer) Ask(task ag.RestoreTask) ag.TaskAnswer {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.restorer.Clock.Now().Wall
	// Forget the imports that are not running, and were not asked for in a while.
	maps.DeleteFunc(m.entries, func(identity string, imported *entry) bool {
		return now.Sub(imported.askedAt) > headerRetention && !m.restorer.Running(identity)
	})

	if task.Cancel {
		delete(m.entries, task.Identity)
		return m.removeUploadIfEnded(task, m.restorer.Ask(task))
	}

	imported := m.entries[task.Identity]
	if imported == nil {
		imported = &entry{importBackups: m.newBackups(task)}
		m.entries[task.Identity] = imported
	}

	imported.askedAt = now
	if imported.finalAnswer != nil {
		return *imported.finalAnswer
	}

	if answer, cannotProceed := m.openOrigin(imported, task); cannotProceed {
		return answer
	}

	answer := m.askRestorer(imported, task)
	// Without a store, the files are an upload. That is deleted next, so the answer must be remembered.
	if task.Source.Store == nil && answer.State != ag.TaskRunning {
		imported.finalAnswer = &answer
	}

	return m.removeUploadIfEnded(task, answer)
}

// removeUploadIfEnded deletes the uploaded files of an import if the answer shows that it has ended. It returns the
// answer unchanged.
func (m *Importer) removeUploadIfEnded(task ag.RestoreTask, answer ag.TaskAnswer) ag.TaskAnswer {
	if answer.State != ag.TaskRunning {
		m.restorer.LogOnce("files of an upload", uploads.RemoveOwnedBy(m.site.Disk, task.Import.Owner))
	}

	return answer
}

// openOrigin connects an import to the place of its files: a store, or an upload. If cannotProceed is true, the answer
// says why.
func (m *Importer) openOrigin(imported *entry, task ag.RestoreTask) (_ ag.TaskAnswer, cannotProceed bool) {
	if task.Source.Store == nil {
		return m.openUpload(imported, task)
	}

	// The import is connected already, with the same store and credentials.
	if reflect.DeepEqual(imported.source, task.Source) {
		return ag.TaskAnswer{}, false
	}

	remote, err := m.site.Connect(*task.Source.Store,
		*cmp.Or(task.Source.Credentials, &backup.Credentials{For: *task.Source.Store}))
	if err != nil {
		obstacle := backup.Obstacle{Reason: backup.ObstacleStore, Message: "cannot read the source: " + err.Error()}

		return ag.TaskAnswer{
			State:   ag.TaskRefused,
			Restore: &backup.RestoreReport{Obstacles: []backup.Obstacle{obstacle}},
		}, true
	}

	imported.source = task.Source
	imported.shared.update(func(s *importState) {
		s.origin = storeOrigin{Remote: remote, site: m.site, path: task.Import.Path}
	})

	return ag.TaskAnswer{}, false
}

// openUpload connects an import to the files that the plugin has uploaded. mustWait is true if the upload cannot be
// read, or if it is incomplete and the import has not begun. The answer then says why.
func (m *Importer) openUpload(imported *entry, task ag.RestoreTask) (_ ag.TaskAnswer, mustWait bool) {
	upload, err := uploads.OwnedBy(m.site.Disk, task.Import.Owner)
	if err != nil {
		stall := &backup.Stall{Message: "cannot read the upload: " + err.Error()}

		return ag.TaskAnswer{
			State:   ag.TaskRunning,
			Step:    stall.Message,
			Restore: &backup.RestoreReport{Stall: stall},
		}, true
	}

	upload = cmp.Or(upload, &uploads.Upload{})
	if (len(upload.Files) == 0 || !upload.Complete()) && !m.restorer.HasBegun(task.Identity) {
		report := &backup.RestoreReport{Import: &backup.ImportReport{AwaitsFiles: true}}
		return ag.TaskAnswer{State: ag.TaskRunning, Step: "waiting for the files", Restore: report}, true
	}

	if len(upload.Files) > 0 {
		// Mark the upload as used, so that it is not deleted as stale.
		m.restorer.LogOnce("files of an upload", uploads.Keep(m.site.Disk, upload, m.restorer.Clock.Now().Wall))
	}

	imported.shared.update(func(s *importState) { s.origin = uploadOrigin{Upload: upload, disk: m.site.Disk} })

	return ag.TaskAnswer{}, false
}

// cutoverRoundPrefix encodes a cutover request, or nil, as text. That text begins the label (Round) of each poll for
// new backups, so a finished poll shows which request it knew of.
func cutoverRoundPrefix(cutover *ag.ImportCutover) string {
	if cutover == nil {
		return "none/"
	}

	return fmt.Sprintf("%q %t/", cutover.BackupName, cutover.AllowDataLoss)
}

// askRestorer starts or polls the restore that carries out an import. It returns the restore's answer, with the
// import's own report added.
func (m *Importer) askRestorer(imported *entry, task ag.RestoreTask) ag.TaskAnswer {
	imported.shared.update(func(s *importState) {
		s.cutover = task.Import.Cutover
		s.readAll = task.Import.ReadAll
		s.trustNames = task.Import.TrustNames
	})

	// The restore polls at once whenever Round changes, so also when a certificate has been installed.
	certificates := fmt.Sprint(task.Import.Certificates)
	answer, status := m.restorer.Follow(restore.Follow{
		Identity:      task.Identity,
		Name:          task.Name,
		Source:        cmp.Or(task.Source.Database, task.Name),
		Backups:       imported.importBackups,
		Round:         fmt.Sprint(cutoverRoundPrefix(task.Import.Cutover), imported.extraPolls, certificates),
		ShouldRecover: imported.shouldRecover,
		EnableBroker:  task.Import.EnableBroker,
		StopAt:        task.Import.StopAt,
	})
	state := imported.shared.snapshot()
	report := *cmp.Or(answer.Restore, &backup.RestoreReport{})

	// Cause another poll at once if more backups are ready, or if a cutover waits, for which the source is closed to
	// its clients.
	isUrgent := state.cutover != nil || state.canApplyMore
	if status.Usable && status.Problem == "" && isUrgent {
		imported.extraPolls++
	}

	// A failure from before the last certificate was installed says nothing until the next poll has ended.
	failurePredatesCertificates := status.Problem != "" && !strings.HasSuffix(status.Round, certificates)
	stalledOnCertificate := report.Stall != nil && report.Stall.NeedsCertificate
	if stalledOnCertificate && (failurePredatesCertificates || status.Problem == "") {
		report.Stall = nil
	}

	report.Stall = cmp.Or(state.stall, report.Stall)

	// Only the final answer has its own import report. Until then, use the current state.
	if report.Import == nil {
		hasPolled := !status.PolledAt.IsZero() && !failurePredatesCertificates
		isKeepingUp := status.Usable && hasPolled && !state.isRecovering
		state.report.Following = task.Import.Follow && isKeepingUp
		report.Import = &state.report
		report.Notes = slices.Concat(report.Notes, state.allNotes())
	}

	answer.Restore = &report
	if answer.State != ag.TaskRunning {
		return answer
	}

	answer.Step = cmp.Or(state.activity, answer.Step)
	answer.StepReadsBackup = answer.StepReadsBackup && state.activity == ""

	if report.Import.Following {
		report.Import.Problem = status.Problem
	}

	return answer
}

// Plan previews the import of an upload, and changes nothing. newName is the name for the new database, and sourceName
// is its name in the files. Both can be empty. Only the start of each file must have arrived. The certificates of
// importFrom are not installed yet, so the caller must ignore obstacles about those.
func (m *Importer) Plan(
	ctx context.Context,
	upload *uploads.Upload,
	newName, sourceName string,
) (backup.RestorePlan, error) {
	backups := m.newBackups(ag.RestoreTask{
		Identity: upload.ID,
		Name:     newName,
		Source:   backup.Source{Database: sourceName},
		Import:   &ag.ImportTask{},
	})
	backups.shared.update(func(state *importState) { state.origin = uploadOrigin{Upload: upload, disk: m.site.Disk} })
	defer backups.RemoveDownloads()

	if err := backups.refreshLibrary(ctx); err != nil {
		return backup.RestorePlan{}, err
	}

	chosen := foreign.DatabaseNameIn(sourceName)
	if source, _ := backups.chooseDatabase(); source != nil {
		chosen = source.Name
	}

	if missingCertificates := backups.library.buildCatalog().CertificateObstacles(); len(missingCertificates) > 0 {
		// All else is checked when the certificate is there. Until then the caller's name for the database is trusted.
		return backup.RestorePlan{
			Replica:   m.restorer.Identity.Pod,
			Database:  chosen,
			Obstacles: missingCertificates,
		}, nil
	}

	// SQL Server cannot read the start of a file that is still arriving, so only the name can be checked.
	if backups.library.hasDoubtfulIncompleteFile() {
		return m.restorer.CheckImport(ctx, cmp.Or(newName, foreign.DatabaseNameIn(sourceName)), chain.Restore{}, 0)
	}

	plan, obstacles, err := backups.planAndCheck(ctx)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	if backups.library.hasIncompleteFiles() {
		// What seems to be missing can be among the sets that have not arrived.
		obstacles = slices.DeleteFunc(obstacles, func(o backup.Obstacle) bool {
			return o.Reason == backup.ObstacleTime || (o.Reason == backup.ObstacleDatabase && sourceName != "")
		})
	}

	// Add the checks of this server, and the details of the import.
	state := backups.shared.snapshot()
	received, total := upload.Bytes()
	result, err := m.restorer.CheckImport(ctx, cmp.Or(newName, chosen), plan, total-received)
	result.Database = chosen
	result.Databases = backups.library.buildCatalog().Databases()
	result.Import = &state.report
	result.Bytes = total
	result.Notes = state.notes
	result.Obstacles = append(obstacles, result.Obstacles...)
	restore.CountOnGrowth(&result)

	return result, err
}

//go:build linux

package imports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// importBackups are the [restore.Foreign] backups of one import.
type importBackups struct {
	restorer *restore.Restorer
	// task is the first one. Its store, credentials and cutover are not used, because shared has the newest.
	task   ag.RestoreTask
	shared sharedState
	// listingIsFresh is false until the origin is listed, and again after a download has shown that the listing is out
	// of date.
	listingIsFresh atomic.Bool

	// The remaining fields belong to the goroutine of the restore.
	library library
	// position is how far the database is restored. It is nil until the database has its full backup.
	position *chain.Position
	// sentStatement is true once a backup set was handed to SQL Server, so that an unfinished database can exist.
	sentStatement bool
}

var _ restore.Foreign = (*importBackups)(nil)

// refreshLibrary lists the origin, and reads the headers of the files that the import may need.
func (b *importBackups) refreshLibrary(ctx context.Context) error {
	return b.restorer.WithSysadmin(ctx, func(conn mssql.Conn) error {
		state := b.shared.snapshot()
		search := foreign.Search{
			Wanted:  b.task.Source.Database,
			NewName: b.task.Name,
			// Read every file if the user asks for that, or if the files are an upload, which has no store.
			All: state.readAll || b.task.Source.Store == nil,
		}
		// TrustNames skips the newer files that are named like the backups of another database.
		search.TrustNames = state.trustNames

		// A cutover with data loss has no last backup that would show a missing one, so it must read all newer files.
		allowsDataLoss := state.cutover != nil && state.cutover.AllowDataLoss
		search.Follow = b.task.Import.Follow && !allowsDataLoss

		// Once the import has begun, the search continues from the last restored backup.
		if b.position != nil {
			search.LastRestored = &b.position.Last
		}

		err := b.library.refreshHeaders(ctx, conn, state.origin, search)
		b.shared.update(func(state *importState) { state.unreadNote = b.library.unreadNote })
		b.listingIsFresh.Store(err == nil)

		return err
	})
}

// refreshIfNeeded lists the import's source files again if they can have changed. An import with follow always does.
// Any other import keeps its first listing, unless that has turned out to be out of date.
func (b *importBackups) refreshIfNeeded(ctx context.Context) error {
	if b.task.Import.Follow || !b.listingIsFresh.Load() {
		return b.refreshLibrary(ctx)
	}

	// Some files were skipped, and the user has since asked to read them all.
	if b.library.unreadNote != "" && b.shared.snapshot().readAll {
		return b.refreshLibrary(ctx)
	}

	return nil
}

// chooseDatabase returns the backups of the database that the import has begun with, or else of the one
// that the task names.
func (b *importBackups) chooseDatabase() (*foreign.Database, []backup.Obstacle) {
	if b.position != nil {
		return b.library.buildCatalog().Continue(b.task.Source.Database, b.position.Last), nil
	}

	return b.library.buildCatalog().Choose(b.task.Source.Database, b.task.Name)
}

// Plan implements [restore.Backups]. It reads the source files, and plans the import up to their newest backup.
// Obstacles are returned as a [restore.Refusal]. The time and the refused sets are ignored, because the library marks
// refused sets itself.
func (b *importBackups) Plan(ctx context.Context, _ time.Time, _ []string) (archive.Plan, error) {
	// The database has its full backup already, so the caller looks for a newer one.
	if b.position != nil {
		return b.planAgain(ctx)
	}

	var plan chain.Restore

	var obstacles []backup.Obstacle

	err := b.refreshLibrary(ctx)
	// Before the first RESTORE statement, an unreadable store refuses the import.
	if failure, ofStore := errors.AsType[*store.Error](err); ofStore && !b.sentStatement {
		return archive.Plan{}, restore.Refusal{{
			Reason:  backup.ObstacleStore,
			Message: "cannot read the source: " + failure.Message,
			Remedy:  failure.Remedy,
		}}
	}

	if err == nil {
		plan, obstacles, err = b.planAndCheck(ctx)
	}

	switch {
	case err != nil:
	case len(obstacles) == 0:
		err = b.makeRoom(ctx, plan)
	case b.sentStatement:
		// Unlike a refusal, a failure makes the restore drop its unfinished database.
		err = errors.New(restore.Refusal(obstacles).Error())
	default:
		err = restore.Refusal(obstacles)
	}

	return archive.Plan{Restore: plan}, err
}

// makeRoom deletes the backup files that were downloaded for their headers, if the database would not fit beside them.
// They are downloaded again when their turn comes.
func (b *importBackups) makeRoom(ctx context.Context, plan chain.Restore) error {
	// Find the size of the largest backup, and of the largest one that still needs a download.
	var largestPending, largestBackup int64
	for _, step := range plan.Steps {
		largestBackup = max(largestBackup, step.Set.Bytes())
		if slices.ContainsFunc(step.Set.Files, func(f chain.File) bool { return b.InSpool(f) == "" }) {
			largestPending = max(largestPending, step.Set.Bytes())
		}
	}

	checked, err := b.restorer.CheckImport(ctx, "", plan, largestPending)
	lacksSpace := slices.ContainsFunc(checked.Obstacles, func(o backup.Obstacle) bool {
		return o.Reason == backup.ObstacleSpace
	})
	if err != nil || !lacksSpace {
		return err
	}

	// The checks count on room for the largest backup. If that is the full backup and it is downloaded, it can stay.
	keep := map[string]bool{}
	if full := &plan.Steps[0].Set; full.Bytes() == largestBackup && largestPending < largestBackup {
		for _, f := range full.Files {
			keep[f.Key] = true
		}
	}

	return b.library.removeDownloadsExcept(keep)
}

// planAgain plans a fresh start from a full backup, for an import whose new backups no longer continue the database.
// The error is an [*archive.PlanError] if the files allow no such plan.
func (b *importBackups) planAgain(ctx context.Context) (archive.Plan, error) {
	if err := b.refreshIfNeeded(ctx); err != nil {
		return archive.Plan{}, err
	}

	if source, _ := b.chooseDatabase(); source != nil {
		if plan, obstacles := source.Plan(); len(obstacles) == 0 {
			return archive.Plan{Restore: plan}, b.makeRoom(ctx, plan)
		}
	}

	return archive.Plan{}, &archive.PlanError{
		Unreachable: &chain.Unreachable{Database: b.position.Last.Database, Reason: chain.NoFullBackup},
	}
}

// planAndCheck plans an import from the headers that were read. The obstacles name gaps in the backups, and features of
// the source database that this server lacks.
func (b *importBackups) planAndCheck(ctx context.Context) (plan chain.Restore, obstacles []backup.Obstacle, _ error) {
	source, obstacles := b.chooseDatabase()
	if source == nil {
		return plan, obstacles, nil
	}

	plan, obstacles = source.Plan()
	if len(obstacles) > 0 {
		b.shared.update(func(s *importState) { s.report = newReport(s.report, source, chain.Set{}) })
		return plan, obstacles, nil
	}

	last := plan.Steps[len(plan.Steps)-1].Set
	b.shared.update(func(s *importState) { s.report = newReport(s.report, source, last) })

	if !b.task.Import.Follow {
		// No more files will arrive, so the plan must reach the end of the backups.
		obstacles = source.Incomplete(last)
	}

	// Compare the features that the database uses with those of this server.
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	conn, err := b.restorer.DialSysadmin(ctx)
	if err != nil {
		return plan, nil, err
	}

	defer func() { _ = conn.Close() }()

	rows, err := queryRows(ctx, conn, tsql.ImportTarget())
	if len(rows) == 0 {
		return plan, nil, fmt.Errorf("cannot read the features of the server: %w", err)
	}

	features, notes := source.CheckFeatures(plan.Steps, foreign.Target{
		Replica:                 b.restorer.Identity.Pod,
		JoinsGroup:              b.restorer.Config.Group != "",
		Follow:                  b.task.Import.Follow,
		FullText:                rows[0].Bool(tsql.HasFullText),
		ContainedAuthentication: rows[0].Bool(tsql.AllowsContained),
	})
	b.shared.update(func(s *importState) { s.notes = notes })

	return plan, append(obstacles, features...), nil
}

// newReport describes the import's source database, its newest backup, and the files that are left out. lastSet is
// the newest backup that is restored or planned. If the files do not contain it, the report keeps the previous one.
func newReport(previous backup.ImportReport, source *foreign.Database, lastSet chain.Set) backup.ImportReport {
	report := backup.ImportReport{
		Database: source.SourceName(),
		LeftOut:  source.LeftOut(),
		Last:     previous.Last,
		Server:   previous.Server,
	}
	if found := source.Backup(lastSet.ID); found != nil {
		report.Last = found.ToImportedSet()
		report.Server = found.Source
	}

	const maxLeftOut = 20
	if more := len(report.LeftOut) - maxLeftOut; more > 0 {
		report.LeftOut = append(report.LeftOut[:maxLeftOut-1], fmt.Sprintf("%d more files are left out", more+1))
	}

	return report
}

// Next implements [restore.Followed]. It returns the backups in the source files that continue the database from its
// position.
func (b *importBackups) Next(ctx context.Context, position chain.Position, _ []string) (chain.Continuation, error) {
	b.position = &position
	if err := b.refreshIfNeeded(ctx); err != nil {
		return chain.Continuation{}, err
	}

	source, _ := b.chooseDatabase()
	if source == nil {
		return chain.Continuation{Head: position.Last}, nil // the source has deleted its old backups
	}

	// Clear the TDE certificate of each log backup, so that the checks do not refuse all steps for a missing one. SQL
	// Server then stops only at the log that needs it, and a cutover with data loss gets the earlier logs.
	next := chain.Next(source.Archive(), source.RefreshPosition(position), nil)
	for i := range next.Steps {
		if set := &next.Steps[i].Set; set.Kind == chain.Log {
			set.TDE = ""
		}
	}

	return next, nil
}

// Fetch implements [restore.Backups]. It downloads a source file to path. A failure can mean that the file has changed,
// so the source is listed again before the next plan.
func (b *importBackups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	err := b.shared.snapshot().origin.fetchFile(ctx, file, path, progress)
	if err != nil {
		b.listingIsFresh.Store(false)
	}

	return err
}

// InSpool implements [restore.Foreign]. It returns the local path of a file that was uploaded, or already downloaded
// for its headers. Otherwise it returns "".
func (b *importBackups) InSpool(file chain.File) string {
	return cmp.Or(b.shared.snapshot().origin.pathInSpool(file.Key), b.library.downloadedPath(file.Key))
}

// FileName implements [restore.Foreign]. It returns the name that a file has in the source, or its key if the file is
// no longer listed.
func (b *importBackups) FileName(file chain.File) string {
	if known := b.library.findFile(file.Key); known != nil {
		return known.Name
	}

	return file.Key
}

// RemoveDownloads implements [restore.Foreign]. It deletes all files that were downloaded for their headers, and their
// folder. A failure is only logged.
func (b *importBackups) RemoveDownloads() {
	b.restorer.LogOnce("downloads of an import",
		errors.Join(b.library.removeDownloadsExcept(nil), b.library.disk.Remove(b.library.folder)))
}

// RunVerified implements [restore.Foreign]. It calls statement, which restores a backup set. A log or differential
// backup is verified first, because half of it would leave the database unusable. A set that is damaged or does not fit
// is marked, so that later plans avoid it.
func (b *importBackups) RunVerified(
	ctx context.Context,
	conn mssql.Conn,
	set *chain.Set,
	devices []string,
	statement func() error,
) error {
	b.sentStatement = true

	var err error
	if set.Kind != chain.Full {
		_, err = conn.Query(ctx, tsql.VerifyBackup(devices, set.Position)) // takes as long as the set is large
	}

	if err == nil {
		err = statement()
	}

	var why string
	switch {
	case err == nil:
		return b.library.removeAppliedDownloads(set)
	case hasAnyMessage(err, mediaErrors):
		why = fmt.Sprintf("it is cut short or damaged (Msg %d)", firstMessageNumber(err))
	case hasAnyMessage(err, chainErrors):
		why = fmt.Sprintf("it does not continue the other backups (Msg %d)", firstMessageNumber(err))
	default:
		return err
	}

	b.library.markRefused(set, why)

	return &store.Error{Reason: store.ReasonDamaged, Message: why}
}

// compareWithFiles finds out what the source files have beyond the restored database, and updates the position.
// source is nil if they have no backups of it. hasMore is true if further backups can be applied now. Otherwise gap
// names what is missing, if anything.
func (b *importBackups) compareWithFiles(
	status restore.FollowStatus,
) (source *foreign.Database, gap []backup.Obstacle, hasMore bool) {
	if b.position == nil {
		b.position = &chain.Position{}
	}

	b.position.Last = status.Last

	source, _ = b.chooseDatabase()
	if source == nil || status.HasStopped {
		return source, nil, false
	}

	position := source.RefreshPosition(*b.position)

	hasMore = len(chain.Next(source.Archive(), position, nil).Steps) > 0
	if !hasMore {
		gap = source.Gap(position.Last)
		if !b.task.Import.Follow {
			gap = source.Incomplete(position.Last)
		}
	}

	return source, gap, hasMore
}

// shouldRecover reports whether the import ends now, so that its database is recovered. An import with follow ends at a
// cutover, once it has the last backup or the user accepts data loss. Any other import ends when it has all backups.
// shouldRecover also updates the import's report.
func (b *importBackups) shouldRecover(status restore.FollowStatus) bool {
	source, gap, hasMore := b.compareWithFiles(status)
	pollFailed := status.Problem != ""

	before := b.shared.snapshot()
	cutover := before.cutover

	report := before.report
	if source != nil {
		report = newReport(report, source, status.Last)
	}

	// waitsFor says what a requested cutover still lacks. It is empty if nothing is missing.
	var waitsFor string
	switch {
	case cutover == nil:
	case pollFailed:
		waitsFor = status.Problem
	case source == nil:
		waitsFor = "the source has no backups of " + status.Last.Database
	default:
		waitsFor = source.WhyNotReadyForCutover(cutover.BackupName, source.RefreshPosition(*b.position).Last)
	}

	var recovers bool
	b.shared.update(func(state *importState) {
		// Only a poll that began after the request has seen all backups that the user knew of.
		isStillRequested := cutover != nil && state.cutover != nil && *state.cutover == *cutover
		isCutoverDue := isStillRequested && strings.HasPrefix(status.Round, cutoverRoundPrefix(cutover))
		canApplyMore := hasMore && !pollFailed

		if b.task.Import.Follow {
			recovers = isCutoverDue && (waitsFor == "" || (cutover.AllowDataLoss && !canApplyMore))
		} else {
			hasAllBackups := source != nil && len(gap) == 0 && !hasMore
			recovers = hasAllBackups && !pollFailed
		}

		report.Gap = restore.Refusal(gap).Error()
		report.Waits = waitsFor
		// Complete means a cutover without data loss.
		report.Complete = recovers && isCutoverDue && waitsFor == ""

		// The report changes in one step, so that no answer lacks a gap that still exists.
		state.report = report
		state.isRecovering = recovers
		state.canApplyMore = canApplyMore
	})

	return recovers
}

// CheckCanFinish implements [restore.Foreign]. An import without follow fails if a backup that the checks
// counted on cannot be restored.
func (b *importBackups) CheckCanFinish(status restore.FollowStatus) error {
	if b.task.Import.Follow || !status.Usable || status.Problem != "" {
		return nil
	}

	switch source, gap, _ := b.compareWithFiles(status); {
	case source == nil:
		return errors.New("the backups of " + status.Last.Database + " were removed during the import")
	case len(gap) > 0:
		return errors.New(restore.Refusal(gap).Error())
	}

	return nil
}

// Record implements [restore.Foreign]. It adds the import's details and notes to the final report of the restore.
func (b *importBackups) Record(report *backup.RestoreReport) {
	state := b.shared.snapshot()
	report.Import = &state.report
	report.Notes = slices.Concat(report.Notes, state.allNotes())
}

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
		s := b.shared.snapshot()
		search := foreign.Search{
			Wanted:  b.task.Source.Database,
			NewName: b.task.Name,
			All:     s.readAll || b.task.Source.Store == nil,
		}
		search.TrustNames = s.trustNames

		// A cutover with data loss has no last backup that would show a missing one, so it must read all newer files.
		endsUnproven := s.cutover != nil && s.cutover.AllowDataLoss
		search.Follow = b.task.Import.Follow && !endsUnproven

		if b.position != nil {
			search.Last = &b.position.Last
		}

		err := b.library.refreshHeaders(ctx, conn, s.origin, search)
		b.shared.update(func(s *importState) { s.unreadNote = b.library.unreadNote })
		b.listingIsFresh.Store(err == nil)

		return err
	})
}

// refreshIfNeeded refreshes the library of an import that has begun. An import without follow takes only the files that
// were there at its start, unless its listing is out of date, or the task now asks for the files that were not read.
func (b *importBackups) refreshIfNeeded(ctx context.Context) error {
	if b.task.Import.Follow || !b.listingIsFresh.Load() {
		return b.refreshLibrary(ctx)
	}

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

// Plan implements [restore.Backups]. The library, not the caller, knows which sets were refused.
func (b *importBackups) Plan(ctx context.Context, _ time.Time, _ []string) (archive.Plan, error) {
	if b.position != nil {
		return b.planAgain(ctx)
	}

	var plan chain.Restore

	var obstacles []backup.Obstacle

	err := b.refreshLibrary(ctx)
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

// makeRoom deletes downloads if the database does not fit beside them. They are downloaded again when their turn comes.
func (b *importBackups) makeRoom(ctx context.Context, plan chain.Restore) error {
	var pending, largest int64
	for _, step := range plan.Steps {
		largest = max(largest, step.Set.Bytes())
		if slices.ContainsFunc(step.Set.Files, func(f chain.File) bool { return b.InSpool(f) == "" }) {
			pending = max(pending, step.Set.Bytes())
		}
	}

	checked, err := b.restorer.PlanOf(ctx, "", plan, pending)
	lacksSpace := slices.ContainsFunc(checked.Obstacles, func(o backup.Obstacle) bool {
		return o.Reason == backup.ObstacleSpace
	})
	if err != nil || !lacksSpace {
		return err
	}

	// The checks count on room for the largest backup. If that is the full backup and it is downloaded, it can stay.
	keep := map[string]bool{}
	if full := &plan.Steps[0].Set; full.Bytes() == largest && pending < largest {
		for _, f := range full.Files {
			keep[f.Key] = true
		}
	}

	return b.library.keepOnly(keep)
}

// planAgain looks for a full backup that leads further than the database can continue.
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

// planAndCheck plans from the library, and makes the checks that are special to the files of another server.
func (b *importBackups) planAndCheck(ctx context.Context) (plan chain.Restore, obstacles []backup.Obstacle, _ error) {
	source, obstacles := b.chooseDatabase()
	if source == nil {
		return plan, obstacles, nil
	}

	plan, obstacles = source.Plan()
	if len(obstacles) > 0 {
		b.updateReport(source, chain.Set{})
		return plan, obstacles, nil
	}

	last := plan.Steps[len(plan.Steps)-1].Set
	b.updateReport(source, last)

	if !b.task.Import.Follow {
		obstacles = source.Incomplete(last)
	}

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
		Grouped:                 b.restorer.Config.Group != "",
		Follow:                  b.task.Import.Follow,
		FullText:                rows[0].Bool(tsql.HasFullText),
		ContainedAuthentication: rows[0].Bool(tsql.AllowsContained),
	})
	b.shared.update(func(s *importState) { s.notes = notes })

	return plan, append(obstacles, features...), nil
}

// updateReport publishes the source database and the last set that the import has restored, or is about to restore. If
// the files do not have that set, the previous one stays in the report.
func (b *importBackups) updateReport(source *foreign.Database, last chain.Set) {
	report := backup.ImportReport{
		Database: source.SourceName(),
		LeftOut:  source.LeftOut(),
		Last:     b.shared.snapshot().report.Last,
		Server:   b.shared.snapshot().report.Server,
	}
	if found := source.Backup(last.ID); found != nil {
		report.Last = found.ToImportedSet()
		report.Server = found.Source
	}

	const maxLeftOut = 20
	if more := len(report.LeftOut) - maxLeftOut; more > 0 {
		report.LeftOut = append(report.LeftOut[:maxLeftOut-1], fmt.Sprintf("%d more files are left out", more+1))
	}

	b.shared.update(func(s *importState) { s.report = report })
}

// Next implements [restore.Followed].
func (b *importBackups) Next(ctx context.Context, from chain.Position, _ []string) (chain.Continuation, error) {
	b.position = &from
	if err := b.refreshIfNeeded(ctx); err != nil {
		return chain.Continuation{}, err
	}

	source, _ := b.chooseDatabase()
	if source == nil {
		return chain.Continuation{Head: from.Last}, nil // the source has deleted its old backups
	}

	// A missing certificate would refuse all steps. Left to SQL Server, it stops only the log that needs it, so that a
	// cutover with data loss gets those before.
	next := chain.Next(source.Archive(), source.Locate(from), nil)
	for i := range next.Steps {
		if set := &next.Steps[i].Set; set.Kind == chain.Log {
			set.TDE = ""
		}
	}

	return next, nil
}

// Fetch implements [restore.Backups].
func (b *importBackups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	err := b.shared.snapshot().origin.fetchFile(ctx, file, path, progress)
	if err != nil {
		b.listingIsFresh.Store(false)
	}

	return err
}

// InSpool implements [restore.Foreign].
func (b *importBackups) InSpool(file chain.File) string {
	return cmp.Or(b.shared.snapshot().origin.pathInSpool(file.Key), b.library.downloadedPath(file.Key))
}

// FileName implements [restore.Foreign].
func (b *importBackups) FileName(file chain.File) string {
	if known := b.library.findFile(file.Key); known != nil {
		return known.Name
	}

	return file.Key
}

// RemoveDownloads implements [restore.Foreign].
func (b *importBackups) RemoveDownloads() {
	b.restorer.LogOnce("downloads of an import",
		errors.Join(b.library.keepOnly(nil), b.library.disk.Remove(b.library.folder)))
}

// RunVerified implements [restore.Foreign]. A set that continues the database is verified first, because half of it
// would leave the database unusable.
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

// compareWithFiles compares the restored database with the files after a poll, and updates the position and the report.
// source is nil if the files have no backups of the database. behind is true if more backups can be applied at once.
// Otherwise gap says why newer backups cannot be applied, if there are any.
func (b *importBackups) compareWithFiles(
	standing restore.FollowStatus,
) (source *foreign.Database, gap []backup.Obstacle, behind bool) {
	if b.position == nil {
		b.position = &chain.Position{}
	}

	b.position.Last = standing.Last

	source, _ = b.chooseDatabase()
	if source == nil {
		return nil, nil, false
	}

	position := source.Locate(*b.position)
	b.updateReport(source, position.Last)

	behind = len(chain.Next(source.Archive(), position, nil).Steps) > 0
	if !behind {
		gap = source.Gap(position.Last)
		if !b.task.Import.Follow {
			gap = source.Incomplete(position.Last)
		}
	}

	return source, gap, behind
}

// shouldRecover reports whether the database is recovered now, and publishes what a cutover still waits for. It is the
// import's [restore.Follow.ShouldRecover].
func (b *importBackups) shouldRecover(standing restore.FollowStatus) bool {
	source, gap, behind := b.compareWithFiles(standing)
	pollFailed := standing.Problem != ""

	cutover := b.shared.snapshot().cutover
	var waitsFor string
	switch {
	case cutover == nil:
	case pollFailed:
		waitsFor = standing.Problem
	case source == nil:
		waitsFor = "the source has no backups of " + standing.Last.Database
	default:
		waitsFor = source.WhyNotReadyForCutover(cutover.BackupName, source.Locate(*b.position).Last)
	}

	var recovers bool
	b.shared.update(func(state *importState) {
		// Only a poll that began after the request has seen all backups that the user knew of.
		isStillRequested := cutover != nil && state.cutover != nil && *state.cutover == *cutover
		isCutoverDue := isStillRequested && strings.HasPrefix(standing.Round, cutoverRoundPrefix(cutover))
		canApplyMore := behind && !pollFailed

		if b.task.Import.Follow {
			recovers = isCutoverDue && (waitsFor == "" || (cutover.AllowDataLoss && !canApplyMore))
		} else {
			hasAllBackups := source != nil && len(gap) == 0 && !behind
			recovers = hasAllBackups && !pollFailed
		}

		state.report.Gap = restore.Refusal(gap).Error()
		state.report.Waits = waitsFor
		state.report.Complete = recovers && isCutoverDue && waitsFor == ""
		state.ending = recovers
		state.behind = canApplyMore
	})

	return recovers
}

// CheckCanFinish implements [restore.Foreign]. An import without follow fails if a backup that the checks
// counted on cannot be restored.
func (b *importBackups) CheckCanFinish(standing restore.FollowStatus) error {
	if b.task.Import.Follow || !standing.Usable || standing.Problem != "" {
		return nil
	}

	switch source, gap, _ := b.compareWithFiles(standing); {
	case source == nil:
		return errors.New("the backups of " + standing.Last.Database + " were removed during the import")
	case len(gap) > 0:
		return errors.New(restore.Refusal(gap).Error())
	}

	return nil
}

// Record implements [restore.Foreign].
func (b *importBackups) Record(r *backup.RestoreReport) {
	s := b.shared.snapshot()
	r.Import = &s.report
	r.Notes = slices.Concat(r.Notes, s.allNotes())
}

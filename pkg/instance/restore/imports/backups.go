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
	// task is the first one. Its store, credentials and cutover are not used: desk has the newest.
	task   ag.RestoreTask
	shared sharedState
	// listingIsFresh is false until the origin is listed, and again after a download has shown that the
	// listing is out of date.
	listingIsFresh atomic.Bool

	// The other members belong to the goroutine of the restore.
	library library
	// position is where the database stands, once it has its full backup. tried is true once a statement was sent.
	position      *chain.Position
	sentStatement bool
}

var _ restore.Foreign = (*importBackups)(nil)

func (b *importBackups) refreshLibrary(ctx context.Context) error {
	return b.restorer.WithSysadmin(ctx, func(c mssql.Conn) error {
		s := b.shared.snapshot()
		q := foreign.Search{
			Wanted:  b.task.Source.Database,
			NewName: b.task.Name,
			All:     s.readAll || b.task.Source.Store == nil,
		}
		q.TrustNames = s.trustNames

		// A cutover with data loss has no last backup that would show a missing one, so it must read all newer files.
		endsUnproven := s.cutover != nil && s.cutover.AllowDataLoss
		q.Follow = b.task.Import.Follow && !endsUnproven

		if b.position != nil {
			q.Last = &b.position.Last
		}

		err := b.library.refreshHeaders(ctx, c, s.origin, q)
		b.shared.update(func(s *importState) { s.unreadNote = b.library.unreadNote })
		b.listingIsFresh.Store(err == nil)

		return err
	})
}

// refreshIfNeeded refreshes an import that has begun. One without follow takes only the files that were
// there at its start.
func (b *importBackups) refreshIfNeeded(ctx context.Context) error {
	if !b.task.Import.Follow &&
		b.listingIsFresh.Load() &&
		(b.library.unreadNote == "" || !b.shared.snapshot().readAll) {
		return nil
	}

	return b.refreshLibrary(ctx)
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
	} else if err == nil {
		plan, obstacles, err = b.planAndCheck(ctx)
	}

	switch {
	case err != nil:
	case len(obstacles) == 0:
		err = b.makeRoom(ctx, plan)
	case b.sentStatement:
		err = errors.New(restore.Refusal(obstacles).Error()) // the unfinished database must go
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

	p, err := b.restorer.PlanOf(ctx, "", plan, pending)
	if err != nil ||
		!slices.ContainsFunc(p.Obstacles, func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleSpace }) {
		return err
	}

	// The checks count on the room of the largest backup.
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

	if d, _ := b.chooseDatabase(); d != nil {
		if plan, obstacles := d.Plan(); len(obstacles) == 0 {
			return archive.Plan{Restore: plan}, b.makeRoom(ctx, plan)
		}
	}

	return archive.Plan{}, &archive.PlanError{
		Unreachable: &chain.Unreachable{Database: b.position.Last.Database, Reason: chain.NoFullBackup},
	}
}

// planAndCheck plans from the library, and makes the checks that are special to the files of another server.
func (b *importBackups) planAndCheck(ctx context.Context) (plan chain.Restore, obstacles []backup.Obstacle, _ error) {
	d, obstacles := b.chooseDatabase()
	if d == nil {
		return plan, obstacles, nil
	}

	plan, obstacles = d.Plan()
	if len(obstacles) > 0 {
		b.updateReport(d, chain.Set{})
		return plan, obstacles, nil
	}

	last := plan.Steps[len(plan.Steps)-1].Set
	if b.updateReport(d, last); !b.task.Import.Follow {
		obstacles = d.Incomplete(last)
	}

	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	c, err := b.restorer.DialSysadmin(ctx)
	if err != nil {
		return plan, nil, err
	}

	defer func() { _ = c.Close() }()

	rows, err := queryRows(ctx, c, tsql.ImportTarget())
	if len(rows) == 0 {
		return plan, nil, fmt.Errorf("cannot read the features of the server: %w", err)
	}

	features, notes := d.Features(plan.Steps, foreign.Target{
		Replica:                 b.restorer.Identity.Pod,
		Grouped:                 b.restorer.Config.Group != "",
		Follow:                  b.task.Import.Follow,
		FullText:                rows[0].Bool(tsql.HasFullText),
		ContainedAuthentication: rows[0].Bool(tsql.AllowsContained),
	})
	b.shared.update(func(s *importState) { s.notes = notes })

	return plan, append(obstacles, features...), nil
}

// updateReport reports a database that has, or is about to get, a last set.
func (b *importBackups) updateReport(d *foreign.Database, last chain.Set) {
	report := backup.ImportReport{
		Database: d.SourceName(),
		LeftOut:  d.LeftOut(),
		Last:     b.shared.snapshot().report.Last,
		Server:   b.shared.snapshot().report.Server,
	}
	if x := d.Backup(last.ID); x != nil {
		report.Last = x.Named()
		report.Server = x.Source
	}

	const most = 20
	if more := len(report.LeftOut) - most; more > 0 {
		report.LeftOut = append(report.LeftOut[:most-1], fmt.Sprintf("%d more files are left out", more+1))
	}

	b.shared.update(func(s *importState) { s.report = report })
}

// Next implements [restore.Followed].
func (b *importBackups) Next(ctx context.Context, from chain.Position, _ []string) (chain.Continuation, error) {
	b.position = &from
	if err := b.refreshIfNeeded(ctx); err != nil {
		return chain.Continuation{}, err
	}

	d, _ := b.chooseDatabase()
	if d == nil {
		return chain.Continuation{Head: from.Last}, nil // the source has deleted its old backups
	}

	// A missing certificate would refuse all steps. Left to SQL Server, it stops only the log that needs it, so that a
	// cutover with data loss gets those before.
	next := chain.Next(d.Archive(), d.Locate(from), nil)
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

// Tidy implements [restore.Foreign].
func (b *importBackups) Tidy() {
	b.restorer.LogOnce("downloads of an import",
		errors.Join(b.library.keepOnly(nil), b.library.disk.Remove(b.library.folder)))
}

// Vet implements [restore.Foreign]. A set that continues the database is verified first, because half of it would leave
// the database unusable.
func (b *importBackups) Vet(
	ctx context.Context,
	c mssql.Conn,
	set *chain.Set,
	devices []string,
	statement func() error,
) error {
	b.sentStatement = true

	var err error
	if set.Kind != chain.Full {
		_, err = c.Query(ctx, tsql.VerifyBackup(devices, set.Position)) // takes as long as the set is large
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

// compareWithFiles says how the database stands to the files after a look. behind is true if it can take
// more of them at once.
func (b *importBackups) compareWithFiles(s restore.Standing) (d *foreign.Database, gap []backup.Obstacle, behind bool) {
	if b.position == nil {
		b.position = &chain.Position{}
	}

	b.position.Last = s.Last

	d, _ = b.chooseDatabase()
	if d == nil {
		return nil, nil, false
	}

	at := d.Locate(*b.position)
	b.updateReport(d, at.Last)

	behind = len(chain.Next(d.Archive(), at, nil).Steps) > 0
	if !behind {
		gap = d.Gap(at.Last)
		if !b.task.Import.Follow {
			gap = d.Incomplete(at.Last)
		}
	}

	return d, gap, behind
}

// shouldRecover decides whether the database is recovered now.
func (b *importBackups) shouldRecover(s restore.Standing) bool {
	d, gap, behind := b.compareWithFiles(s)

	cutover := b.shared.snapshot().cutover
	waits := s.Problem
	switch {
	case cutover == nil:
		waits = ""
	case waits != "":
	case d == nil:
		waits = "the source has no backups of " + s.Last.Database
	default:
		waits = d.Awaits(cutover.BackupName, d.Locate(*b.position).Last)
	}

	var ends bool
	b.shared.update(func(now *importState) {
		// Only a look that began after the request has seen all backups that the person knew of.
		asked := cutover != nil &&
			now.cutover != nil &&
			*now.cutover == *cutover &&
			strings.HasPrefix(s.Round, cutoverRoundPrefix(cutover))
		if b.task.Import.Follow {
			ends = asked && (waits == "" || (cutover.AllowDataLoss && (!behind || s.Problem != "")))
		} else {
			ends = d != nil && s.Problem == "" && len(gap) == 0 && !behind
		}

		now.report.Gap = restore.Refusal(gap).Error()
		now.report.Waits = waits
		now.report.Complete = ends && asked && waits == ""
		now.ending = ends
		now.behind = behind && s.Problem == ""
	})

	return ends
}

// Hopeless implements [restore.Foreign]. An import without follow fails if a backup that the checks
// counted on cannot be restored.
func (b *importBackups) Hopeless(s restore.Standing) error {
	if b.task.Import.Follow || !s.Usable || s.Problem != "" {
		return nil
	}

	switch d, gap, _ := b.compareWithFiles(s); {
	case d == nil:
		return errors.New("the backups of " + s.Last.Database + " were removed during the import")
	case len(gap) > 0:
		return errors.New(restore.Refusal(gap).Error())
	}

	return nil
}

// Record implements [restore.Foreign].
func (b *importBackups) Record(r *backup.RestoreReport) {
	s := b.shared.snapshot()
	r.Import, r.Notes = &s.report, slices.Concat(r.Notes, s.allNotes())
}

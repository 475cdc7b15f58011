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

// backups are the [restore.Foreign] backups of one import.
type backups struct {
	server *restore.Restorer
	// task is the first one. Its store, credentials and cutover are not used: desk has the newest.
	task ag.RestoreTask
	desk desk
	// fresh is false until the origin is listed, and again after a download has shown that the listing is out of date.
	fresh atomic.Bool

	// The other members belong to the goroutine of the restore.
	library library
	// at is where the database stands, once it has its full backup. tried is true once a statement was sent.
	at    *chain.Position
	tried bool
}

var _ restore.Foreign = (*backups)(nil)

func (b *backups) refresh(ctx context.Context) error {
	return b.server.WithSysadmin(ctx, func(c mssql.Conn) error {
		s := b.desk.read()
		q := foreign.Search{
			Wanted:  b.task.Source.Database,
			NewName: b.task.Name,
			All:     s.readAll || b.task.Source.Store == nil,
		}
		q.TrustNames = s.trustNames

		// A cutover with data loss has no last backup that would show a missing one, so it must read all newer files.
		endsUnproven := s.cutover != nil && s.cutover.AllowDataLoss
		q.Follow = b.task.Import.Follow && !endsUnproven

		if b.at != nil {
			q.Last = &b.at.Last
		}

		err := b.library.refresh(ctx, c, s.origin, q)
		b.desk.change(func(s *state) { s.unread = b.library.note })
		b.fresh.Store(err == nil)

		return err
	})
}

// keepUp refreshes an import that has begun. One without follow takes only the files that were there at its start.
func (b *backups) keepUp(ctx context.Context) error {
	if !b.task.Import.Follow && b.fresh.Load() && (b.library.note == "" || !b.desk.read().readAll) {
		return nil
	}

	return b.refresh(ctx)
}

// database returns the backups of the database that the import has begun with, or else of the one that the task names.
func (b *backups) database() (*foreign.Database, []backup.Obstacle) {
	if b.at != nil {
		return b.library.catalog().Continue(b.task.Source.Database, b.at.Last), nil
	}

	return b.library.catalog().Choose(b.task.Source.Database, b.task.Name)
}

// Plan implements [restore.Backups]. The library, not the caller, knows which sets were refused.
func (b *backups) Plan(ctx context.Context, _ time.Time, _ []string) (archive.Plan, error) {
	if b.at != nil {
		return b.planAgain(ctx)
	}

	var plan chain.Restore

	var obstacles []backup.Obstacle
	err := b.refresh(ctx)
	if failure, ofStore := errors.AsType[*store.Error](err); ofStore && !b.tried {
		return archive.Plan{}, restore.Refusal{{
			Reason:  backup.ObstacleStore,
			Message: "cannot read the source: " + failure.Message,
			Remedy:  failure.Remedy,
		}}
	} else if err == nil {
		plan, obstacles, err = b.assess(ctx)
	}

	switch {
	case err != nil:
	case len(obstacles) == 0:
		err = b.makeRoom(ctx, plan)
	case b.tried:
		err = errors.New(restore.Refusal(obstacles).Error()) // the unfinished database must go
	default:
		err = restore.Refusal(obstacles)
	}

	return archive.Plan{Restore: plan}, err
}

// makeRoom deletes downloads if the database does not fit beside them. They are downloaded again when their turn comes.
func (b *backups) makeRoom(ctx context.Context, plan chain.Restore) error {
	var pending, largest int64
	for _, step := range plan.Steps {
		largest = max(largest, step.Set.Bytes())
		if slices.ContainsFunc(step.Set.Files, func(f chain.File) bool { return b.InSpool(f) == "" }) {
			pending = max(pending, step.Set.Bytes())
		}
	}

	p, err := b.server.PlanOf(ctx, "", plan, pending)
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
func (b *backups) planAgain(ctx context.Context) (archive.Plan, error) {
	if err := b.keepUp(ctx); err != nil {
		return archive.Plan{}, err
	}

	if d, _ := b.database(); d != nil {
		if plan, obstacles := d.Plan(); len(obstacles) == 0 {
			return archive.Plan{Restore: plan}, b.makeRoom(ctx, plan)
		}
	}

	return archive.Plan{}, &archive.PlanError{
		Unreachable: &chain.Unreachable{Database: b.at.Last.Database, Reason: chain.NoFullBackup},
	}
}

// assess plans from the library, and makes the checks that are special to the files of another server.
func (b *backups) assess(ctx context.Context) (plan chain.Restore, obstacles []backup.Obstacle, _ error) {
	d, obstacles := b.database()
	if d == nil {
		return plan, obstacles, nil
	}

	plan, obstacles = d.Plan()
	if len(obstacles) > 0 {
		b.show(d, chain.Set{})
		return plan, obstacles, nil
	}

	last := plan.Steps[len(plan.Steps)-1].Set
	if b.show(d, last); !b.task.Import.Follow {
		obstacles = d.Incomplete(last)
	}

	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	c, err := b.server.DialSysadmin(ctx)
	if err != nil {
		return plan, nil, err
	}

	defer func() { _ = c.Close() }()

	rows, err := query(ctx, c, tsql.ImportTarget())
	if len(rows) == 0 {
		return plan, nil, fmt.Errorf("cannot read the features of the server: %w", err)
	}

	features, notes := d.Features(plan.Steps, foreign.Target{
		Replica:                 b.server.Identity.Pod,
		Grouped:                 b.server.Config.Group != "",
		Follow:                  b.task.Import.Follow,
		FullText:                rows[0].Bool(tsql.HasFullText),
		ContainedAuthentication: rows[0].Bool(tsql.AllowsContained),
	})
	b.desk.change(func(s *state) { s.notes = notes })

	return plan, append(obstacles, features...), nil
}

// show reports a database that has, or is about to get, a last set.
func (b *backups) show(d *foreign.Database, last chain.Set) {
	report := backup.ImportReport{
		Database: d.SourceName(),
		LeftOut:  d.LeftOut(),
		Last:     b.desk.read().report.Last,
		Server:   b.desk.read().report.Server,
	}
	if x := d.Backup(last.ID); x != nil {
		report.Last = x.Named()
		report.Server = x.Source
	}

	const most = 20
	if more := len(report.LeftOut) - most; more > 0 {
		report.LeftOut = append(report.LeftOut[:most-1], fmt.Sprintf("%d more files are left out", more+1))
	}

	b.desk.change(func(s *state) { s.report = report })
}

// Next implements [restore.Followed].
func (b *backups) Next(ctx context.Context, from chain.Position, _ []string) (chain.Continuation, error) {
	b.at = &from
	if err := b.keepUp(ctx); err != nil {
		return chain.Continuation{}, err
	}

	d, _ := b.database()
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
func (b *backups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	err := b.desk.read().origin.fetch(ctx, file, path, progress)
	if err != nil {
		b.fresh.Store(false)
	}

	return err
}

// InSpool implements [restore.Foreign].
func (b *backups) InSpool(file chain.File) string {
	return cmp.Or(b.desk.read().origin.inSpool(file.Key), b.library.kept(file.Key))
}

// FileName implements [restore.Foreign].
func (b *backups) FileName(file chain.File) string {
	if known := b.library.file(file.Key); known != nil {
		return known.Name
	}

	return file.Key
}

// Tidy implements [restore.Foreign].
func (b *backups) Tidy() {
	b.server.LogOnce("downloads of an import",
		errors.Join(b.library.keepOnly(nil), b.library.disk.Remove(b.library.folder)))
}

// Vet implements [restore.Foreign]. A set that continues the database is verified first, because half of it would leave
// the database unusable.
func (b *backups) Vet(
	ctx context.Context,
	c mssql.Conn,
	set *chain.Set,
	devices []string,
	statement func() error,
) error {
	b.tried = true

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
		return b.library.applied(set)
	case hasAny(err, mediaErrors):
		why = fmt.Sprintf("it is cut short or damaged (Msg %d)", number(err))
	case hasAny(err, chainErrors):
		why = fmt.Sprintf("it does not continue the other backups (Msg %d)", number(err))
	default:
		return err
	}

	b.library.refuse(set, why)

	return &store.Error{Reason: store.ReasonDamaged, Message: why}
}

// judge says how the database stands to the files after a look. behind is true if it can take more of them at once.
func (b *backups) judge(s restore.Standing) (d *foreign.Database, gap []backup.Obstacle, behind bool) {
	if b.at == nil {
		b.at = &chain.Position{}
	}

	b.at.Last = s.Last

	d, _ = b.database()
	if d == nil {
		return nil, nil, false
	}

	at := d.Locate(*b.at)
	b.show(d, at.Last)

	behind = len(chain.Next(d.Archive(), at, nil).Steps) > 0
	if !behind {
		gap = d.Gap(at.Last)
		if !b.task.Import.Follow {
			gap = d.Incomplete(at.Last)
		}
	}

	return d, gap, behind
}

// ends decides whether the database is recovered now.
func (b *backups) ends(s restore.Standing) bool {
	d, gap, behind := b.judge(s)

	cutover := b.desk.read().cutover
	waits := s.Problem
	switch {
	case cutover == nil:
		waits = ""
	case waits != "":
	case d == nil:
		waits = "the source has no backups of " + s.Last.Database
	default:
		waits = d.Awaits(cutover.BackupName, d.Locate(*b.at).Last)
	}

	var ends bool
	b.desk.change(func(now *state) {
		// Only a look that began after the request has seen all backups that the person knew of.
		asked := cutover != nil &&
			now.cutover != nil &&
			*now.cutover == *cutover &&
			strings.HasPrefix(s.Round, round(cutover))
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
func (b *backups) Hopeless(s restore.Standing) error {
	if b.task.Import.Follow || !s.Usable || s.Problem != "" {
		return nil
	}

	switch d, gap, _ := b.judge(s); {
	case d == nil:
		return errors.New("the backups of " + s.Last.Database + " were removed during the import")
	case len(gap) > 0:
		return errors.New(restore.Refusal(gap).Error())
	}

	return nil
}

// Record implements [restore.Foreign].
func (b *backups) Record(r *backup.RestoreReport) {
	s := b.desk.read()
	r.Import, r.Notes = &s.report, slices.Concat(r.Notes, s.remarks())
}

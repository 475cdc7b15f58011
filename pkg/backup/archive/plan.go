package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Request says what to restore.
type Request struct {
	// Database is the name that the database had at that time.
	Database string
	// At is the moment. Zero means the latest.
	At time.Time
	// Family and Server choose among databases of that name. They are rarely needed. Without Server, a database
	// outside the group is chosen only for a moment at which the group had none of that name.
	Family, Server string
	// Refused has the IDs of sets that SQL Server has refused.
	Refused []string
}

// Plan has the steps that restore a database to a moment. Their manifests were read, and their files were found with
// the right sizes.
type Plan struct {
	chain.Restore
	// Problems are the objects that the plan avoids because they cannot be used.
	Problems []*Problem
}

// PlanError says why there is no plan. It wraps a [*chain.Unreachable] and each [*Problem].
type PlanError struct {
	*chain.Unreachable
	Problems []*Problem
}

func (e *PlanError) Error() string {
	const shown = 10
	lines := []string{e.Unreachable.Error()}
	for _, p := range e.Problems[:min(len(e.Problems), shown)] {
		lines = append(lines, p.Error())
	}

	if more := len(e.Problems) - shown; more > 0 {
		lines = append(lines, fmt.Sprintf("%d more objects cannot be used", more))
	}

	return strings.Join(lines, "\n")
}

func (e *PlanError) Unwrap() []error {
	all := []error{e.Unreachable}
	for _, p := range e.Problems {
		all = append(all, p)
	}

	return all
}

// Plan finds the steps that restore a database. It sends two requests for each step, and a few more. It lists the
// database's whole history only if the newest backups before the moment do not lead there, or if a forced failover
// follows the moment or can have returned to an earlier history. If there is no plan, the error is a [*PlanError].
func (a *Archive) Plan(ctx context.Context, req Request) (Plan, error) {
	r := a.newReader()
	r.refused = req.Refused
	req.At = req.At.Truncate(time.Millisecond)

	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return Plan{}, err
	}

	// Several databases can have had the name, and each has a folder of its own.
	var attempts []attempt
	for _, folder := range folders {
		if !strings.HasPrefix(folder, namePrefix(req.Database)) {
			continue
		}

		result, err := r.planInFolder(ctx, folder, folders, req)
		if err != nil {
			return Plan{}, err
		}

		if result != nil {
			attempts = append(attempts, *result)
		}
	}

	attempts, err = r.withoutCopiesBesideGroup(ctx, attempts, req.At, folders)
	if err != nil {
		return Plan{}, err
	}

	best, err := chooseAttempt(attempts, req)
	if err != nil {
		return Plan{}, err
	}

	if best.failure != nil {
		return Plan{}, &PlanError{Unreachable: best.failure, Problems: r.sortedProblems()}
	}

	return Plan{Restore: best.restore, Problems: r.sortedProblems()}, nil
}

// attempt is the result of planning for one of the databases that have had the requested name.
type attempt struct {
	database Database
	// newestReach is the reach of its newest set that is not after the requested moment, or zero.
	newestReach time.Time
	// restore is the plan, unless failure is set.
	restore chain.Restore
	failure *chain.Unreachable
}

// hasPlan reports whether the attempt found a way to restore. The receiver can be nil.
func (a *attempt) hasPlan() bool { return a != nil && a.failure == nil }

// chooseAttempt returns the attempt of the database that can be restored to exactly the requested moment, or else that
// of the last database that had the name by then. It fails if the name is ambiguous between two replicas.
func chooseAttempt(attempts []attempt, req Request) (attempt, error) {
	if len(attempts) == 0 {
		return attempt{failure: &chain.Unreachable{Database: req.Database, At: req.At, Reason: chain.NoBackups}}, nil
	}

	isExact := func(a attempt) bool { return a.failure == nil && a.restore.Until.Equal(req.At) }

	best := slices.MaxFunc(attempts, func(a, b attempt) int {
		switch {
		case isExact(a) == isExact(b):
			return a.newestReach.Compare(b.newestReach)
		case isExact(a):
			return 1
		}

		return -1
	})
	for _, other := range attempts {
		if best.failure != nil && other.failure != nil {
			best.failure.MergeNearestMoments(other.failure)
		}

		bothOutsideGroup := best.database.Server != "" && other.database.Server != ""
		if bothOutsideGroup && best.database.Server != other.database.Server && other.failure == nil {
			return best, fmt.Errorf("cannot restore %s: %s and %s each had a database of that name outside the group",
				req.Database, best.database.Server, other.database.Server)
		}
	}

	return best, nil
}

// planInFolder plans the restore for the database of one folder: first with only the newest backups before the moment,
// and with the whole history if those are not enough. It returns nil if the request does not mean that database.
func (r *reader) planInFolder(ctx context.Context, folder string, allFolders []string, req Request) (*attempt, error) {
	own, err := r.listDataBackupsOf(ctx, folder)
	if err != nil {
		return nil, err
	}

	newestBackups := scope{since: logsNeededFrom(own[0].dataBackups, req.At), until: req.At}

	result, err := r.planInScope(ctx, own, newestBackups, folder, req)
	if err != nil {
		return nil, err
	}

	needsWholeHistory := !result.hasPlan() || !result.restore.Newer.IsZero() || mayFollowReturn(result.restore)
	if !needsWholeHistory && !req.At.IsZero() {
		// The commits that a later forced failover has lost can begin before the newest backups.
		if needsWholeHistory, err = r.hasForcedFailoverAfter(ctx, req.At); err != nil {
			return nil, err
		}
	}

	if needsWholeHistory {
		if result, err = r.planOnWholeHistory(ctx, folder, allFolders, req); err != nil {
			return nil, err
		}
	}

	if result != nil && !req.allowsDatabase(result.database) {
		result = nil
	}

	return result, nil
}

// allowsDatabase reports whether a database has the family and the server of the request, as far as that names them.
func (req Request) allowsDatabase(database Database) bool {
	familyFits := req.Family == "" || strings.EqualFold(req.Family, database.Family)
	serverFits := req.Server == "" || req.Server == database.Server

	return familyFits && serverFits
}

// mayFollowReturn reports whether a plan ends in a term whose forced failover can have returned to an earlier history,
// which only older backups show.
func mayFollowReturn(restore chain.Restore) bool {
	full := &restore.Steps[0].Set
	last := &restore.Steps[len(restore.Steps)-1].Set

	// A return usually names no previous term. But without a Lease, every term is forced and names a previous one, so
	// the doubt also lasts until the term has a full backup of its own.
	return last.TermForced && (last.PreviousEpoch == 0 || full.Epoch < last.Epoch)
}

// endsInOneTerm reports whether the last steps of two plans are from the same primary.
func endsInOneTerm(a, b chain.Restore) bool {
	return a.Steps[len(a.Steps)-1].Set.Epoch == b.Steps[len(b.Steps)-1].Set.Epoch
}

// logOverlap is how long before the end of a data backup the log backups are listed. It allows for a log backup that
// began before a full backup and finished after it.
const logOverlap = time.Minute

// logsNeededFrom returns the time from which a restore to a moment needs log backups, provided that the newest data
// backup before that moment is usable. The zero time stands for the latest moment, and as a result for all log backups.
func logsNeededFrom(data []entry, at time.Time) time.Time {
	for _, e := range slices.Backward(data) {
		if !e.hasFlag(flagDamaged) && (at.IsZero() || !e.finishTime().After(at)) {
			return e.endTime().Add(-logOverlap)
		}
	}

	if at.IsZero() {
		return at
	}

	return at.Add(-logOverlap)
}

// planOnWholeHistory plans on an outline of the family's whole history, in which log backups are merged. It then plans
// again on the single sets of the part that this rough plan uses, and verifies them.
func (r *reader) planOnWholeHistory(
	ctx context.Context,
	folder string,
	allFolders []string,
	req Request,
) (*attempt, error) {
	family, err := r.listDataBackupsOf(ctx, foldersOfFamily(allFolders, folder)...)
	if err != nil {
		return nil, err
	}

	horizon, err := r.chooseHorizon(ctx, family, len(allFolders))
	if err != nil {
		return nil, err
	}

	for {
		history, err := r.readOutlineFrom(ctx, family, horizon)
		if err != nil {
			return nil, err
		}

		rough := history.planAttempt(folder, req)
		if !horizon.IsZero() && !rough.isTooLateWithin(horizon) {
			horizon = time.Time{} // Backups before the horizon can change the result, so list those too.
			continue
		}

		if !rough.hasPlan() {
			return rough, nil
		}

		unusableBefore := r.countUnusableSets()

		exact, err := r.planInScope(ctx, family, scopeOfRestore(rough.restore), folder, req)
		if err != nil {
			return nil, err
		}

		if r.countUnusableSets() > unusableBefore {
			continue // The rough plan counted on a set that cannot be used.
		}

		// The plan can need a log or a term from outside that part, such as the first log of a return.
		if !exact.hasPlan() || !endsInOneTerm(exact.restore, rough.restore) {
			return r.planInScope(ctx, family, scope{}, folder, req)
		}

		// Only the whole history shows what lies around the plan.
		if exact.restore.Until.Equal(rough.restore.Until) {
			exact.restore.Newer = rough.restore.Newer
			exact.restore.Loss = rough.restore.Loss
			exact.restore.Notes = rough.restore.Notes
			exact.restore.UnprovenAfter = rough.restore.UnprovenAfter
		}

		return exact, nil
	}
}

// isTooLateWithin reports whether the attempt failed because its moment is after the last log backup, and that backup
// is not before the horizon. This is usual for an idle database, and is the one result that no older backup can change.
// The receiver can be nil.
func (a *attempt) isTooLateWithin(horizon time.Time) bool {
	if a == nil || a.failure == nil {
		return false
	}

	return a.failure.Reason == chain.TooLate && !a.failure.Before.Before(horizon)
}

// scopeOfRestore returns the time from the last data backup of a restore to its end.
func scopeOfRestore(restore chain.Restore) scope {
	for _, step := range slices.Backward(restore.Steps) {
		if step.Set.Kind != chain.Log {
			return scope{since: step.Set.End.Add(-logOverlap), until: restore.Until}
		}
	}

	return scope{}
}

// countUnusableSets counts the sets that were read and cannot be used.
func (r *reader) countUnusableSets() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, s := range r.manifests {
		if s == nil {
			n++
		}
	}

	return n
}

// planAttempt plans on the outline alone, without any request to the store. It returns nil if the folder has no set of
// the requested database.
func (o *outline) planAttempt(folder string, req Request) *attempt {
	var result *attempt
	for i := range o.pieces {
		p := &o.pieces[i]
		if p.first.folder != folder || p.set.Database != req.Database {
			continue
		}

		if result == nil {
			result = &attempt{database: DatabaseOf(p.set)}
		}

		// Merged log backups can span the moment, so the end of the first one counts too.
		for _, reach := range []time.Time{p.first.endTime(), p.set.Reach()} {
			if req.At.IsZero() || !reach.After(req.At) {
				result.newestReach = laterOf(result.newestReach, reach)
			}
		}
	}

	if result == nil {
		return nil
	}

	restore, err := chain.Plan(o.chainArchive(), req.Database, req.At, nil)
	result.restore = restore
	result.failure, _ = errors.AsType[*chain.Unreachable](err)

	return result
}

// planInScope plans on the single sets within a scope. It reads the manifests of the steps and verifies their files,
// and plans again with what it has learned, until every step of the plan is verified.
func (r *reader) planInScope(
	ctx context.Context,
	family []folderData,
	within scope,
	folder string,
	req Request,
) (*attempt, error) {
	history, err := r.readOutline(ctx, family, within)
	if err != nil {
		return nil, err
	}

	verified := map[string]*chain.Set{}
	for {
		result := history.planAttempt(folder, req)
		if !result.hasPlan() {
			return result, nil
		}

		var unread []*piece
		pieces := history.piecesByID()
		for i, step := range result.restore.Steps {
			if manifest := verified[step.Set.ID]; manifest != nil {
				result.restore.Steps[i].Set = *manifest
			} else {
				unread = append(unread, pieces[step.Set.ID])
			}
		}

		if len(unread) == 0 {
			return result, nil
		}

		if err := r.verifyPieces(ctx, history, unread, verified); err != nil {
			return nil, err
		}
	}
}

// verifyPieces reads the manifest of each piece, which must be a single set, and verifies its files. It puts the
// manifest into the piece, and into verified under the set's ID. A set that cannot be used gets nil there, and is
// removed from the outline.
func (r *reader) verifyPieces(ctx context.Context, o *outline, pieces []*piece, verified map[string]*chain.Set) error {
	manifests := make([]*chain.Set, len(pieces))

	err := forEachInParallel(ctx, pieces, func(ctx context.Context, i int, p *piece) (err error) {
		manifests[i], err = r.readVerifiedManifest(ctx, &p.first)
		return err
	})
	if err != nil {
		return err
	}

	for i, p := range pieces {
		verified[p.set.ID] = manifests[i]
		if manifests[i] != nil {
			p.set = withTags(*manifests[i])
		}
	}

	o.pieces = slices.DeleteFunc(o.pieces, func(p piece) bool {
		manifest, tried := verified[p.set.ID]
		return tried && manifest == nil
	})

	return nil
}

package archive

import (
	"cmp"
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
	// Shortfall is set if the plan ends early because later backups cannot be used. It is then the first of the notes.
	Shortfall *Shortfall
}

// OtherProblems returns the problems that the note on the shortfall does not name.
func (p Plan) OtherProblems() []*Problem {
	return slices.DeleteFunc(slices.Clone(p.Problems), func(problem *Problem) bool {
		return p.Shortfall != nil && slices.Index(p.Shortfall.Problems, problem) == 0
	})
}

// NotesWithoutShortfall returns all notes but that on the shortfall.
func (p Plan) NotesWithoutShortfall() []string {
	if p.Shortfall == nil {
		return p.Notes
	}

	return p.Notes[1:]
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

// Plan finds the steps that restore a database to a moment, and checks that the store has their files. If there is no
// plan, the error is a [*PlanError]. It usually takes two requests for each step, and a few more. It lists the whole
// history only if the newest backups are not enough, or if a forced failover can affect the result.
func (a *Archive) Plan(ctx context.Context, req Request) (Plan, error) {
	r := a.newReader()
	r.refusedIDs = req.Refused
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

	// A name alone can mean a later database than the one that was found.
	var namesakes []*Problem
	if (best.hasPlan() && req.Family == "") || len(attempts) == 0 {
		if namesakes, err = r.findNamesakesWithoutManifests(ctx, req, folders, best.restore.Until); err != nil {
			return Plan{}, err
		}
	}

	problems := slices.Concat(r.sortedProblems(), namesakes)
	if best.hasPlan() {
		return r.addShortfall(ctx, Plan{Restore: best.restore, Problems: problems}, best.database, req.At)
	}

	inTheWay, err := r.findFilesInTheWay(ctx, best.database, best.failure)
	if err != nil {
		return Plan{}, err
	}

	return Plan{}, &PlanError{Unreachable: best.failure, Problems: append(problems, inTheWay...)}
}

// addShortfall completes a plan with what it lacks of the requested moment, which is zero for the latest.
func (r *reader) addShortfall(ctx context.Context, plan Plan, database Database, at time.Time) (_ Plan, err error) {
	if plan.Until.Equal(at) {
		return plan, nil
	}

	plan.Shortfall, err = r.findShortfall(ctx, restoreEnd{
		database: database,
		epoch:    plan.Steps[len(plan.Steps)-1].Set.Epoch,
		until:    plan.Until,
		wanted:   at,
		newer:    plan.Newer,
	})
	if err != nil {
		return Plan{}, err
	}

	if plan.Shortfall != nil {
		plan.Shortfall.From = cmp.Or(plan.UnprovenAfter, plan.Until)

		// The shortfall says all that the note on newer backups does.
		others := slices.DeleteFunc(
			plan.Notes,
			func(note string) bool { return note == plan.NoteOnNewer(database.Name) },
		)
		plan.Notes = append([]string{plan.Shortfall.String()}, others...)
	}

	return plan, nil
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

// chooseAttempt chooses among the databases that have had the requested name, each with its plan or its failure. It
// prefers one that can be restored to exactly the requested moment, and otherwise the last one that had the name by
// then. It fails if two replicas each had such a database outside the group.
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
	}

	return best, checkUnambiguous(best, attempts, req)
}

// planInFolder plans the restore for the database of one folder. To save requests, it first tries only the newest
// backups before the moment, and lists the whole history only if it must. It returns nil if the request does not mean
// this database.
func (r *reader) planInFolder(ctx context.Context, folder string, allFolders []string, req Request) (*attempt, error) {
	ownFolder, err := r.listDataBackupsByFolder(ctx, folder)
	if err != nil {
		return nil, err
	}

	newestBackups := scope{since: logsNeededFrom(ownFolder[0].dataBackups, req.At), until: req.At}

	result, err := r.planInScope(ctx, ownFolder, newestBackups, folder, req)
	if err != nil {
		return nil, err
	}

	// A return is a forced failover back to an earlier history. Only older backups show whether there was one.
	needsWholeHistory := !result.hasPlan() || !result.restore.Newer.IsZero() || mayFollowReturn(result.restore)
	if !needsWholeHistory && !req.At.IsZero() {
		// The commits that a later forced failover has lost can begin before the newest backups.
		if needsWholeHistory, err = r.mayHaveForcedFailoverAfter(ctx, req.At); err != nil {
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

// allowsDatabase reports whether a database has the family and the server that the request asks for. A request that
// leaves one of them empty accepts any.
func (req Request) allowsDatabase(database Database) bool {
	familyFits := req.Family == "" || strings.EqualFold(req.Family, database.Family)
	serverFits := req.Server == "" || req.Server == database.Server

	return familyFits && serverFits
}

// mayFollowReturn reports whether a plan ends after a forced failover that may have gone back to an earlier history.
// Only older backups can show whether it did, so the caller must then list them.
func mayFollowReturn(restore chain.Restore) bool {
	full := &restore.Steps[0].Set
	last := &restore.Steps[len(restore.Steps)-1].Set

	// Such a failover usually names no previous epoch. But without a Lease, every failover counts as forced and names
	// one. So the doubt also lasts until the new primary has taken a full backup.
	return last.TermForced && (last.PreviousEpoch == 0 || full.Epoch < last.Epoch)
}

// endsInOneTerm reports whether the last steps of two plans are from the same primary.
func endsInOneTerm(a, b chain.Restore) bool {
	return a.Steps[len(a.Steps)-1].Set.Epoch == b.Steps[len(b.Steps)-1].Set.Epoch
}

// logOverlap is how long before the end of a data backup the log backups are listed. It allows for a log backup that
// began before a full backup and finished after it.
const logOverlap = time.Minute

// logsNeededFrom returns the time from which a restore to a moment needs log backups: shortly before the end of the
// last full or differential backup before that moment. A zero moment means the latest one. A zero result means that all
// log backups are needed.
func logsNeededFrom(dataBackups []listedSet, at time.Time) time.Time {
	for _, set := range slices.Backward(dataBackups) {
		if !set.hasFlag(flagDamaged) && (at.IsZero() || !set.finishTime().After(at)) {
			return set.endTime().Add(-logOverlap)
		}
	}

	if at.IsZero() {
		return at
	}

	return at.Add(-logOverlap)
}

// planOnWholeHistory plans a restore with all backups of a database in view. To save memory, it first makes a rough
// plan on a history in which consecutive log backups are merged. It then makes the exact plan on the single backups of
// the time that the rough plan uses, and verifies them.
func (r *reader) planOnWholeHistory(
	ctx context.Context,
	folder string,
	allFolders []string,
	req Request,
) (*attempt, error) {
	family, err := r.listDataBackupsByFolder(ctx, foldersOfFamily(allFolders, folder)...)
	if err != nil {
		return nil, err
	}

	listingStart, err := r.chooseListingStart(ctx, family, len(allFolders))
	if err != nil {
		return nil, err
	}

	for {
		history, err := r.readOutlineFrom(ctx, family, listingStart)
		if err != nil {
			return nil, err
		}

		rough := history.planFromListing(folder, req)
		if !listingStart.IsZero() && !rough.isAfterLastLogSince(listingStart) {
			listingStart = time.Time{} // Backups that were not listed can change the result, so list those too.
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

		// The plan can need a log or a term from outside the rough plan's time, such as the first log after a forced
		// failover.
		if !exact.hasPlan() || !endsInOneTerm(exact.restore, rough.restore) {
			var allSets scope

			return r.planInScope(ctx, family, allSets, folder, req)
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

// isAfterLastLogSince reports whether a plan failed only because its moment is after the last log backup, which ended
// at or after listingStart. That is usual for an idle database. It is the one result that older backups cannot change,
// so they need not be listed. The receiver can be nil.
func (a *attempt) isAfterLastLogSince(listingStart time.Time) bool {
	if a == nil || a.failure == nil {
		return false
	}

	lastRestorable := a.failure.Before

	return a.failure.Reason == chain.TooLate && !lastRestorable.Before(listingStart)
}

// scopeOfRestore returns the span of time whose sets a restore uses: from shortly before the end of its last full or
// differential backup, to its target moment.
func scopeOfRestore(restore chain.Restore) scope {
	for _, step := range slices.Backward(restore.Steps) {
		if step.Set.Kind != chain.Log {
			return scope{since: step.Set.End.Add(-logOverlap), until: restore.Until}
		}
	}

	return scope{}
}

// countUnusableSets counts the sets that were read and cannot be used. The cache has a nil manifest for each of them.
func (r *reader) countUnusableSets() (count int) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, manifest := range r.manifests {
		if manifest == nil {
			count++
		}
	}

	return count
}

// planFromListing plans a restore on the listed history alone, without any request to the store. It returns nil if the
// folder has no set of the requested database.
func (o *outline) planFromListing(folder string, req Request) *attempt {
	// Find the database's newest backup before the moment, by which the caller chooses among databases of one name.
	var result *attempt
	for i := range o.pieces {
		listed := &o.pieces[i]
		if listed.first.folder != folder || listed.set.Database != req.Database {
			continue
		}

		if result == nil {
			result = &attempt{database: DatabaseOf(listed.set)}
		}

		// Merged log backups can span the moment, so the end of the first one counts too.
		for _, reach := range []time.Time{listed.first.endTime(), listed.set.RestorableUntil()} {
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

// planInScope plans a restore on the sets within a span of time. The first plan rests only on the names in a listing.
// So it verifies the manifest and the files of each step, and plans again without the unusable sets, until every step
// is verified.
func (r *reader) planInScope(
	ctx context.Context,
	family []listedFolder,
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
		result := history.planFromListing(folder, req)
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

// verifyPieces reads the manifests of listed sets and checks their files. None of the pieces may be merged log backups.
// Each manifest replaces the listed facts in its piece, and goes into verified under the set's ID. A set that cannot be
// used gets nil in verified, and is removed from the history.
func (r *reader) verifyPieces(
	ctx context.Context,
	history *outline,
	pieces []*piece,
	verified map[string]*chain.Set,
) error {
	manifests := make([]*chain.Set, len(pieces))

	err := forEachInParallel(ctx, pieces, func(ctx context.Context, i int, listed *piece) (err error) {
		manifests[i], err = r.readVerifiedManifest(ctx, &listed.first)
		return err
	})
	if err != nil {
		return err
	}

	for i, listed := range pieces {
		verified[listed.set.ID] = manifests[i]
		if manifests[i] != nil {
			listed.set = withHashedGUIDs(*manifests[i])
		}
	}

	history.pieces = slices.DeleteFunc(history.pieces, func(listed piece) bool {
		manifest, tried := verified[listed.set.ID]
		return tried && manifest == nil
	})

	return nil
}

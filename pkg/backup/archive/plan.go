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

// Plan is the way to a moment. Its manifests were read, and its files were found with their sizes.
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

// Plan finds the steps that restore a database. It sends two requests for each step and a few more. Only if the newest
// backups before the moment do not lead there, or a forced failover follows it or can have returned to an earlier
// history, it lists the database's whole history.
// If there is no way, the error is a [*PlanError].
func (a *Archive) Plan(ctx context.Context, req Request) (Plan, error) {
	r := a.newReader()
	r.refused = req.Refused
	req.At = req.At.Truncate(time.Millisecond)

	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return Plan{}, err
	}

	var attempts []attempt
	for _, folder := range folders {
		if !strings.HasPrefix(folder, namePrefix(req.Database)) {
			continue
		}

		try, err := r.planInFolder(ctx, folder, folders, req)
		if err != nil {
			return Plan{}, err
		}

		if try != nil {
			attempts = append(attempts, *try)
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

// attempt is the answer of one of the databases that have had a name.
type attempt struct {
	database Database
	// newestReach is the reach of its newest set that is not after the requested moment, or zero.
	newestReach time.Time
	restore     chain.Restore
	failure     *chain.Unreachable
}

func (a *attempt) hasPlan() bool { return a != nil && a.failure == nil }

// chooseAttempt takes the database that reaches the moment, or else the last one that had the name by then.
func chooseAttempt(attempts []attempt, req Request) (attempt, error) {
	if len(attempts) == 0 {
		return attempt{failure: &chain.Unreachable{Database: req.Database, At: req.At, Reason: chain.NoBackups}}, nil
	}

	exact := func(a attempt) bool { return a.failure == nil && a.restore.Until.Equal(req.At) }

	best := slices.MaxFunc(attempts, func(a, b attempt) int {
		switch {
		case exact(a) == exact(b):
			return a.newestReach.Compare(b.newestReach)
		case exact(a):
			return 1
		}

		return -1
	})
	for _, other := range attempts {
		if best.failure != nil && other.failure != nil {
			best.failure.Nearer(other.failure)
		}

		if one, two := best.database.Server, other.database.Server; one != "" &&
			two != "" &&
			one != two &&
			other.failure == nil {
			return best, fmt.Errorf("cannot restore %s: %s and %s each had a database of that name outside the group",
				req.Database, one, two)
		}
	}

	return best, nil
}

// planInFolder plans in one folder. It returns nil if that is not the database of the request.
func (r *reader) planInFolder(ctx context.Context, folder string, folders []string, req Request) (*attempt, error) {
	own, err := r.listDataBackupsOf(ctx, folder)
	if err != nil {
		return nil, err
	}

	try, err := r.planInScope(ctx, own, scope{since: logsNeededFrom(own[0].dataBackups, req.At), until: req.At}, folder, req)
	whole := !try.hasPlan() || !try.restore.Newer.IsZero() || mayFollowReturn(try.restore)
	if err == nil && !whole && !req.At.IsZero() {
		whole, err = r.hasForcedFailoverAfter(ctx, req.At) // what that has lost can begin before the newest backups
	}

	if err == nil && whole {
		try, err = r.planOnWholeHistory(ctx, folder, folders, req)
	}

	if try == nil || (req.Family != "" && !strings.EqualFold(req.Family, try.database.Family)) ||
		(req.Server != "" && req.Server != try.database.Server) {
		return nil, err
	}

	return try, err
}

// mayFollowReturn reports whether a plan ends in a term that can have returned to an earlier history, which only older
// backups show. Without a Lease every term is forced and names a previous one, so there it counts until a full backup.
func mayFollowReturn(r chain.Restore) bool {
	full := &r.Steps[0].Set
	last := &r.Steps[len(r.Steps)-1].Set

	return last.TermForced && (last.PreviousEpoch == 0 || full.Epoch < last.Epoch)
}

// endsInOneTerm reports whether the last steps of two plans are from the same primary.
func endsInOneTerm(a, b chain.Restore) bool {
	return a.Steps[len(a.Steps)-1].Set.Epoch == b.Steps[len(b.Steps)-1].Set.Epoch
}

// logOverlap allows for a log that began before a full backup and finished after it.
const logOverlap = time.Minute

// logsNeededFrom returns from when on logs are needed if the newest full or differential set before a moment is usable.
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

// planOnWholeHistory plans on the whole history of a family, and then reads the part that the plan uses.
func (r *reader) planOnWholeHistory(ctx context.Context, folder string, folders []string, req Request) (*attempt, error) {
	family, err := r.listDataBackupsOf(ctx, slices.DeleteFunc(slices.Clone(folders), func(f string) bool {
		return familyOf(f) != familyOf(folder)
	})...)
	if err != nil {
		return nil, err
	}

	horizon, err := r.chooseHorizon(ctx, family, len(folders))
	if err != nil {
		return nil, err
	}

	for {
		o, err := r.readOutlineFrom(ctx, family, horizon)
		if err != nil {
			return nil, err
		}

		whole := o.planAttempt(folder, req)
		// A moment after the last log, as of each idle database, is the one answer that no older backup changes.
		if !horizon.IsZero() &&
			(whole == nil ||
				whole.hasPlan() ||
				whole.failure.Reason != chain.TooLate ||
				whole.failure.Before.Before(horizon)) {
			horizon = time.Time{}
			continue
		}

		if !whole.hasPlan() {
			return whole, nil
		}

		var s scope
		for _, step := range whole.restore.Steps {
			if step.Set.Kind != chain.Log {
				s = scope{since: step.Set.End.Add(-logOverlap), until: whole.restore.Until}
			}
		}

		before := r.countUnusableSets()

		try, err := r.planInScope(ctx, family, s, folder, req)
		if err != nil {
			return nil, err
		}

		if r.countUnusableSets() > before {
			continue
		}

		// The plan can need a log or a term from outside that part, such as the first log of a return.
		if !try.hasPlan() || !endsInOneTerm(try.restore, whole.restore) {
			return r.planInScope(ctx, family, scope{}, folder, req)
		}

		if try.restore.Until.Equal(whole.restore.Until) {
			try.restore.Newer = whole.restore.Newer
			try.restore.Loss = whole.restore.Loss
			try.restore.Notes = whole.restore.Notes
			try.restore.UnprovenAfter = whole.restore.UnprovenAfter
		}

		return try, nil
	}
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

func (o *outline) planAttempt(folder string, req Request) *attempt {
	var try *attempt
	for i := range o.pieces {
		p := &o.pieces[i]
		if p.first.folder != folder || p.set.Database != req.Database {
			continue
		}

		if try == nil {
			try = &attempt{database: DatabaseOf(p.set)}
		}

		for _, reach := range []time.Time{p.first.endTime(), p.set.Reach()} {
			if req.At.IsZero() || !reach.After(req.At) {
				try.newestReach = laterOf(try.newestReach, reach)
			}
		}
	}

	if try != nil {
		var err error
		try.restore, err = chain.Plan(o.chainArchive(), req.Database, req.At, nil)
		try.failure, _ = errors.AsType[*chain.Unreachable](err)
	}

	return try
}

// planInScope plans on single sets. It reads and verifies the steps, and plans again with what they show,
// until all were read.
func (r *reader) planInScope(
	ctx context.Context,
	family []folderData,
	s scope,
	folder string,
	req Request,
) (*attempt, error) {
	o, err := r.readOutline(ctx, family, s)
	if err != nil {
		return nil, err
	}

	verified := map[string]*chain.Set{}
	for {
		try := o.planAttempt(folder, req)
		if !try.hasPlan() {
			return try, nil
		}

		var unread []*piece
		pieces := o.piecesByID()
		for i, step := range try.restore.Steps {
			if manifest := verified[step.Set.ID]; manifest != nil {
				try.restore.Steps[i].Set = *manifest
			} else {
				unread = append(unread, pieces[step.Set.ID])
			}
		}

		if len(unread) == 0 {
			return try, nil
		}

		if err := r.verifyPieces(ctx, o, unread, verified); err != nil {
			return nil, err
		}
	}
}

// verifyPieces replaces the outlines of single sets by their manifests, and removes those that cannot be used.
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

package archive

import (
	"cmp"
	"context"
	"path"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// maxClockSkew is how far before a position sets are listed, because the next primary's clock can be behind.
const maxClockSkew = 10 * time.Minute

// Next returns the steps that bring a partly restored database, as on a standby, up to date. It checks the manifest and
// the files of each step. If the archive has nothing new, the call takes only two requests, however long the history
// is.
func (a *Archive) Next(ctx context.Context, position chain.Position, refusedIDs []string) (chain.Continuation, error) {
	reader := a.newReader()
	folder := DatabaseOf(position.Last).Folder()
	since := position.Last.End.Add(-maxClockSkew)

	ownFolder, err := reader.listDataBackupsByFolder(ctx, folder)
	if err != nil {
		return chain.Continuation{}, err
	}

	if found, err := reader.hasSetAfter(ctx, ownFolder[0], since, &position.Last); err != nil || !found {
		return chain.Continuation{Head: position.Last}, err
	}

	history, err := reader.readOutline(ctx, ownFolder, scope{since: since})
	if err != nil {
		return chain.Continuation{}, err
	}

	// The history has only the terms since its oldest set, and retention can have deleted the set at the position. So
	// read all terms since the position.
	if len(history.pieces) > 0 && position.Last.Epoch > 0 {
		newest := slices.MaxFunc(history.pieces, func(x, y piece) int { return int(x.set.Epoch - y.set.Epoch) })

		var noLimit time.Time
		epochs := []int64{position.Last.Epoch, max(position.Last.Epoch, newest.set.Epoch)}

		history.terms, err = reader.readTermsOfFamily(ctx, position.Last.Family, epochs, noLimit)
		if err != nil {
			return chain.Continuation{}, err
		}
	}

	next, err := reader.planContinuation(ctx, history, position, refusedIDs)
	if err != nil {
		return chain.Continuation{}, err
	}

	reader.refusedIDs = refusedIDs

	return reader.explainContinuation(ctx, next)
}

// explainContinuation adds which object keeps a database from its newest backup.
func (r *reader) explainContinuation(ctx context.Context, next chain.Continuation) (chain.Continuation, error) {
	head := &next.Head

	// A backup whose manifest cannot be read is not in the history. It matters if it is of the kind that comes next.
	nextKind := chain.Log
	if head.RecoveryModel == chain.Simple {
		nextKind = chain.Full
	}

	folderOfNextKind := r.Key(kindFolder(DatabaseOf(*head).Folder(), nextKind))

	for _, problem := range r.sortedProblems() {
		backup, _ := parseBackupKey(problem.Key)
		folder, _ := path.Split(problem.Key)
		isOfNextKind := folder == folderOfNextKind

		if isOfNextKind && backup.Epoch >= head.Epoch && backup.End.After(head.RestorableUntil()) {
			next.Newer = laterOf(next.Newer, backup.End)
			next.Reason = cmp.Or(next.Reason, chain.MissingLog)
		}
	}

	if next.Newer.IsZero() {
		return next, nil
	}

	end := restoreEnd{database: DatabaseOf(*head), epoch: head.Epoch, until: head.RestorableUntil(), newer: next.Newer}

	shortfall, err := r.findShortfall(ctx, end)
	if shortfall != nil && len(shortfall.Problems) > 0 {
		next.Lack = shortfall.String()
	}

	return next, err
}

// hasSetAfter reports whether a folder has a set that can bring a database further than lastRestored. It is a cheap
// check that reads no manifest, and looks only at the sets that ended since the given time.
func (r *reader) hasSetAfter(
	ctx context.Context,
	folder listedFolder,
	since time.Time,
	lastRestored *chain.Set,
) (bool, error) {
	for set, err := range r.listLogsMergedWith(ctx, folder.name, folder.dataBackups, listingStartAt(since)) {
		if err != nil {
			return false, err
		}

		if set.id == lastRestored.ID || set.epoch < lastRestored.Epoch || set.endTime().Before(since) {
			continue
		}

		if set.epoch > lastRestored.Epoch ||
			lastRestored.LastLSN.Less(set.lastLSN) ||
			set.endTime().After(lastRestored.End) {
			return true, nil
		}
	}

	return false, nil
}

// planContinuation plans the steps that bring a partly restored database up to date. The first plan rests only on the
// names in a listing. So it verifies the manifest and the files of each set that the plan uses, and plans again, until
// a plan uses only verified sets.
func (r *reader) planContinuation(
	ctx context.Context,
	history *outline,
	position chain.Position,
	refusedIDs []string,
) (chain.Continuation, error) {
	hashedPosition := chain.Position{Last: withHashedGUIDs(position.Last), Base: hashTagOf(position.Base)}
	verified := map[string]*chain.Set{position.Last.ID: &position.Last}

	for {
		next := chain.Next(history.chainArchive(), hashedPosition, refusedIDs)

		usedSets := []*chain.Set{&next.Head}
		for i := range next.Steps {
			usedSets = append(usedSets, &next.Steps[i].Set)
		}

		// Put the real manifests into the plan, and collect the sets that have not been verified yet.
		var unread []*piece
		pieces := history.piecesByID()
		for _, set := range usedSets {
			if manifest := verified[set.ID]; manifest != nil {
				*set = *manifest
			} else if listed := pieces[set.ID]; !slices.Contains(unread, listed) {
				unread = append(unread, listed)
			}
		}

		if len(unread) == 0 {
			return next, nil
		}

		// A set that cannot be used must stay in the history, because it shows that the database lacks something. So
		// verifyPieces gets an empty outline to remove it from, and the set is refused instead.
		if err := r.verifyPieces(ctx, &outline{}, unread, verified); err != nil {
			return chain.Continuation{}, err
		}

		for _, listed := range unread {
			if verified[listed.set.ID] == nil {
				refusedIDs = append(slices.Clip(refusedIDs), listed.set.ID)
			}
		}
	}
}

package archive

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// maxClockSkew is how far before a position sets are listed, because the next primary's clock can be behind.
const maxClockSkew = 10 * time.Minute

// Next returns the steps that bring a partly restored database up to date. Their manifests were read, and their files
// found with the right sizes. It sends two requests if the archive has nothing new, however long the history is.
func (a *Archive) Next(ctx context.Context, from chain.Position, refused []string) (chain.Continuation, error) {
	r := a.newReader()
	folder := DatabaseOf(from.Last).Folder()
	since := from.Last.End.Add(-maxClockSkew)

	own, err := r.listDataBackupsOf(ctx, folder)
	if err != nil {
		return chain.Continuation{}, err
	}

	if found, err := r.hasSetAfter(ctx, own[0], since, &from.Last); err != nil || !found {
		return chain.Continuation{Head: from.Last}, err
	}

	history, err := r.readOutline(ctx, own, scope{since: since})
	if err != nil {
		return chain.Continuation{}, err
	}

	// The outline has the terms from its oldest set on. Retention can have deleted the position's own set, so read the
	// terms from the position on.
	if len(history.pieces) > 0 && from.Last.Epoch > 0 {
		newest := slices.MaxFunc(history.pieces, func(x, y piece) int { return int(x.set.Epoch - y.set.Epoch) })

		history.terms, err = r.readTermsOfFamily(ctx, from.Last.Family, from.Last.Epoch, newest.set.Epoch)
		if err != nil {
			return chain.Continuation{}, err
		}
	}

	return r.planContinuation(ctx, history, from, refused)
}

// hasSetAfter reports whether the names in a folder show a set that can bring a database further than last does. It
// looks only at the sets that ended since a time.
func (r *reader) hasSetAfter(ctx context.Context, folder folderData, since time.Time, last *chain.Set) (bool, error) {
	for e, err := range r.mergeWithLogs(ctx, folder.name, folder.dataBackups, stemAt(since)) {
		if err != nil {
			return false, err
		}

		if e.id == last.ID || e.epoch < last.Epoch || e.endTime().Before(since) {
			continue
		}

		if e.epoch > last.Epoch || last.LastLSN.Less(e.lastLSN) || e.endTime().After(last.End) {
			return true, nil
		}
	}

	return false, nil
}

// planContinuation plans the steps from a position on. It reads the manifests of the steps and of the head, verifies
// their files, and plans again with what it has learned, until all are verified.
func (r *reader) planContinuation(
	ctx context.Context,
	history *outline,
	from chain.Position,
	refused []string,
) (chain.Continuation, error) {
	taggedFrom := chain.Position{Last: withTags(from.Last), Base: tagOf(from.Base)}
	verified := map[string]*chain.Set{from.Last.ID: &from.Last}

	for {
		next := chain.Next(history.chainArchive(), taggedFrom, refused)

		usedSets := []*chain.Set{&next.Head}
		for i := range next.Steps {
			usedSets = append(usedSets, &next.Steps[i].Set)
		}

		var unread []*piece
		pieces := history.piecesByID()
		for _, set := range usedSets {
			if manifest := verified[set.ID]; manifest != nil {
				*set = *manifest
			} else if p := pieces[set.ID]; !slices.Contains(unread, p) {
				unread = append(unread, p)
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

		for _, p := range unread {
			if verified[p.set.ID] == nil {
				refused = append(slices.Clip(refused), p.set.ID)
			}
		}
	}
}

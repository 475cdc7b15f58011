package archive

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// maxClockSkew is how far before a position sets are listed, because the next primary's clock can be behind.
const maxClockSkew = 10 * time.Minute

// Next continues a database from its position. The manifests of the steps were read, and their files found with their
// sizes. It sends two requests if the archive has nothing new, however long the history is.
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

	o, err := r.readOutline(ctx, own, scope{since: since})
	if err == nil && len(o.pieces) > 0 && from.Last.Epoch > 0 {
		// Retention can have deleted the position's own set, from which the outline would count the terms.
		newest := slices.MaxFunc(o.pieces, func(x, y piece) int { return int(x.set.Epoch - y.set.Epoch) })
		o.terms, err = r.readTermsOfFamily(ctx, from.Last.Family, from.Last.Epoch, newest.set.Epoch)
	}

	if err != nil {
		return chain.Continuation{}, err
	}

	return r.planContinuation(ctx, o, from, refused)
}

// hasSetAfter reports whether the names in a folder show a set that can say more than last.
func (r *reader) hasSetAfter(ctx context.Context, f folderData, since time.Time, last *chain.Set) (bool, error) {
	for e, err := range r.mergeWithLogs(ctx, f.name, f.dataBackups, stemAt(since)) {
		switch {
		case err != nil:
			return false, err
		case e.id == last.ID || e.epoch < last.Epoch || e.endTime().Before(since):
		case e.epoch > last.Epoch || last.LastLSN.Less(e.lastLSN) || e.endTime().After(last.End):
			return true, nil
		}
	}

	return false, nil
}

// planContinuation reads and verifies the sets of a continuation, and plans again with what they show, until all were read.
func (r *reader) planContinuation(
	ctx context.Context,
	o *outline,
	from chain.Position,
	refused []string,
) (chain.Continuation, error) {
	verified := map[string]*chain.Set{from.Last.ID: &from.Last}
	for {
		c := chain.Next(o.chainArchive(), chain.Position{Last: withTags(from.Last), Base: tagOf(from.Base)}, refused)
		sets := []*chain.Set{&c.Head}
		for i := range c.Steps {
			sets = append(sets, &c.Steps[i].Set)
		}

		var unread []*piece
		pieces := o.piecesByID()
		for _, s := range sets {
			if manifest := verified[s.ID]; manifest != nil {
				*s = *manifest
			} else if p := pieces[s.ID]; !slices.Contains(unread, p) {
				unread = append(unread, p)
			}
		}

		if len(unread) == 0 {
			return c, nil
		}

		// A set that cannot be used stays in the outline, because it shows that the database lacks something.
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

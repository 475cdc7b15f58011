package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// pruneFamily deletes the old backups of one database that no restore needs. The database has one folder for each name
// that it has had. Old backups that must stay for lack of proof get a note in the result.
func (p *pruner) pruneFamily(ctx context.Context, folders []string) error {
	defer p.forgetManifests(folders)

	p.sawColdObject.Store(false)

	history, err := p.readWholeOutline(ctx, folders)
	if err != nil {
		return err
	}

	databases := p.databasesOfPeriod(ctx, history)
	kept := chain.Keep(history.chainArchive(), databases, p.restorableFrom)

	reasonToKeep, err := p.findReasonToKeepFamily(ctx, history, kept, folders)
	if err != nil {
		return err
	}

	if reasonToKeep != nil {
		p.oldestKeptSetEnd = time.Time{} // All server sets stay too.
		p.result.Notes = append(p.result.Notes,
			fmt.Sprintf("old backups in %s stay: %v", p.Key(setsFolder+folders[0]), reasonToKeep))

		return nil
	}

	for _, why := range kept.KeptWhole {
		p.result.Notes = append(p.result.Notes, fmt.Sprintf("old backups of %s stay: %v", why.Database, why))
	}

	if err := p.keepDetours(ctx, history, kept, databases, folders); err != nil {
		return err
	}

	for _, folder := range folders {
		if err := p.pruneFolder(ctx, folder, history, kept); err != nil {
			return err
		}
	}

	return nil
}

// keepDetours adds to kept the older backups that restores take while a newer one is in an archive tier.
func (p *pruner) keepDetours(
	ctx context.Context,
	history *outline,
	kept chain.Kept,
	databases, folders []string,
) error {
	if !p.sawColdObject.Load() {
		return nil
	}

	readable, err := p.asItIs.newReader().readWholeOutline(ctx, folders)
	if err != nil {
		return err
	}

	detours := chain.Keep(readable.chainArchive(), databases, p.restorableFrom)
	if len(detours.KeptWhole) > 0 { // No older backups lead around it.
		return nil
	}

	var needed []*piece
	for i := range readable.pieces {
		if detours.IDs[readable.pieces[i].set.ID] {
			needed = append(needed, &readable.pieces[i])
		}
	}

	// The two outlines can merge the log backups of a day differently, so pieces are compared by their spans.
	keptBefore := len(kept.IDs)
	for i := range history.pieces {
		listed := &history.pieces[i]
		if slices.ContainsFunc(needed, func(other *piece) bool { return piecesOverlap(listed, other) }) {
			kept.IDs[listed.set.ID] = true
		}
	}

	if len(kept.IDs) > keptBefore {
		p.result.Notes = append(p.result.Notes, fmt.Sprintf(
			"some old backups in %s stay, because restores need them while a later one is in an archive tier",
			p.Key(setsFolder+folders[0])))
	}

	return nil
}

func piecesOverlap(a, b *piece) bool {
	return anyPieceContains([]*piece{a}, &b.first) || anyPieceContains([]*piece{b}, &a.first)
}

// findReasonToKeepFamily returns a reason to delete none of a database's backups, or nil. One reason is that restores
// depend on an old full or differential backup whose manifest cannot be read. The other is that a later release has
// written objects which this one does not understand. A third is a long hibernation that no full backup has followed.
func (p *pruner) findReasonToKeepFamily(
	ctx context.Context,
	history *outline,
	kept chain.Kept,
	folders []string,
) (*Problem, error) {
	if p.awaitsFullBackupAfterSleep(history) {
		return &Problem{Key: p.Key(setsFolder + folders[0]), Err: errNoFullBackupAfterSleep}, nil
	}

	var unusableKey string
	for i := range history.pieces {
		candidate := &history.pieces[i]
		isOldDataBackup := candidate.set.Kind != chain.Log && candidate.set.Finish.Before(p.restorableFrom)
		if !kept.IDs[candidate.set.ID] || !isOldDataBackup {
			continue
		}

		manifest, err := p.readManifest(ctx, &candidate.first)
		if err != nil {
			return nil, err
		}

		if manifest == nil {
			unusableKey = candidate.first.key
		}
	}

	if unusableKey != "" {
		return p.newProblem(unusableKey, errors.New("a restore needs it, and it cannot be read")), nil
	}

	return p.findObjectOfLaterRelease(folders), nil
}

// pruneFolder deletes the expired sets of a folder that no restore needs. It also deletes old strays, which are files
// without a manifest. In doubt, an object stays.
func (p *pruner) pruneFolder(ctx context.Context, folder string, history *outline, kept chain.Kept) error {
	// Collect the folder's sets. The end of the oldest kept one decides later which saved logins and certificates stay.
	var allPieces, keptPieces []*piece

	keepsEverything := false
	for i := range history.pieces {
		listed := &history.pieces[i]
		if listed.first.folder != folder {
			continue
		}

		allPieces = append(allPieces, listed)
		if slices.ContainsFunc(kept.KeptWhole, func(held *chain.Unreachable) bool {
			return held.Database == listed.set.Database
		}) {
			keepsEverything = true
		}

		if kept.IDs[listed.set.ID] {
			keptPieces = append(keptPieces, listed)

			// A former primary keeps its last system databases for good. They need no server set, because the operator
			// never restores them.
			if end := listed.first.endTime(); end.Before(p.oldestKeptSetEnd) && !isSystemDatabaseFolder(folder) {
				p.oldestKeptSetEnd = end
			}
		}
	}

	if keepsEverything {
		return nil
	}

	hasUsableSets := len(allPieces) > 0
	isNeeded := func(set *listedSet, files []store.Object) bool {
		switch {
		case !p.isExpired(set, keptPieces):
			return true
		case !hasUsableSets && len(files) > 0: // These files may be all that is left of a database.
			return true
		case !anyPieceContains(allPieces, set) && !p.isProvenBroken(ctx, set):
			// The choice of the kept sets has not seen this one, which a listing may only have missed.
			return true
		default:
			// An expired set stays only if a named backup (backup create --name) uses it.
			return p.prefixesOfNamedSets[dataPrefix(folder, set.stem)]
		}
	}

	strayCutoff := p.Now.Add(-day)
	if !hasUsableSets { // Without any manifest, these files may be all that is left of a database.
		strayCutoff = p.restorableFrom
	}

	strayCutoff = strayCutoff.Add(-p.OldestUnstoredAge) // A store can date a file by the start of its upload.

	// While the file of some set is missing, all files without a manifest stay.
	lacksFiles := slices.ContainsFunc(p.sortedProblems(), func(problem *Problem) bool {
		return errors.Is(problem, store.ErrNotFound) && strings.HasPrefix(problem.Key, p.Key(dataFolder+folder+"/"))
	})

	deletes := p.newDeleter(ctx, p.Confirm)

	// The result of pruneSet says whether the walk continues.
	pruneSet := func(set listedSet, files []store.Object) bool {
		if isNeeded(&set, files) {
			return true
		}

		return deletes.startDelete(set.key, files...)
	}
	pruneStray := func(file store.Object) {
		isOfNamedBackup := p.prefixesOfNamedSets[dataPrefix(folder, stemOfFile(folder, file.Key))]
		isOld := !file.Modified.IsZero() && file.Modified.Before(strayCutoff)
		if lacksFiles || isOfNamedBackup || !isOld {
			return
		}

		if p.lacksManifest(ctx, folder, file) {
			deletes.startDelete("", file)
		}
	}

	err := p.walkSetsAndStrays(ctx, folder, "", pruneSet, pruneStray)

	return errors.Join(err, deletes.waitAndAddTo(&p.result))
}

// isProvenBroken asks for the manifest and the files of a set by name, and reports whether one is missing or damaged.
// An object in an archive tier is not broken.
func (p *pruner) isProvenBroken(ctx context.Context, listed *listedSet) bool {
	set, err := p.readSet(ctx, listed)
	if err == nil {
		err = p.verifyFiles(ctx, set.Files)
	}

	return isDamage(err) && store.ReasonOf(err) != store.ReasonArchived
}

// lacksManifest reports whether a backup file is proven to have no manifest, so that it may be deleted. It lists only
// the manifests whose name begins like the file's. The result therefore depends neither on the order of a listing nor
// on its pages. A failed listing proves nothing.
func (p *pruner) lacksManifest(ctx context.Context, folder string, file store.Object) bool {
	for _, kind := range []chain.Kind{chain.Log, chain.Full} {
		query := store.Query{Prefix: kindFolder(folder, kind) + stemOfFile(folder, file.Key)}
		for range p.listSorted(ctx, query) { //nolint:errcheck // a failure counts like a manifest
			return false
		}
	}

	return true
}

// isExpired reports whether a set is older than the retention period, and is not among those that restores still need.
// Log backups expire by whole days.
func (p *pruner) isExpired(set *listedSet, keptPieces []*piece) bool {
	cutoff := p.restorableFrom
	if set.kind() == chain.Log {
		cutoff = cutoff.Truncate(day)
	}

	return set.finishTime().Before(cutoff) && !anyPieceContains(keptPieces, set)
}

// anyPieceContains reports whether a set is part of one of the pieces. A piece is a single backup, or a range of merged
// log backups.
func anyPieceContains(pieces []*piece, set *listedSet) bool {
	return slices.ContainsFunc(pieces, func(candidate *piece) bool {
		bothOrNeitherAreLogs := (candidate.set.Kind == chain.Log) == (set.kind() == chain.Log)
		return bothOrNeitherAreLogs && candidate.first.stem <= set.stem && set.stem <= candidate.last.stem
	})
}

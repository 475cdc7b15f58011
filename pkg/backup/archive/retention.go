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

const day = 24 * time.Hour

// Retention says what [Archive.Prune] may delete.
type Retention struct {
	Now time.Time
	// Days is for how long every moment stays restorable.
	Days int
	// Waiting is the age of the oldest backup that the caller has yet to store. Its parts and its file
	// stay, even after a long outage.
	Waiting time.Duration
	// Gone reports whether a database is proven gone: every replica answers, none has that name and family in any
	// state, and it is not excluded. All others keep their newest chain. Nil means that none is gone.
	Gone func(Database) bool
	// Confirm is called after each listing and before its deletions. Its error ends the run. It must prove that the
	// caller is still the primary.
	Confirm func(context.Context) error
}

// Pruned is what retention did.
type Pruned struct {
	// Sets counts the sets that were deleted, and Objects and Bytes all that was.
	Sets, Objects int
	Bytes         int64
	// Notes say what stays although it is old, and why.
	Notes []string
	// Problems are the objects that cannot be used, such as those that a rule of the bucket has removed.
	Problems []*Problem
}

// Prune deletes what no restore within the retention and no named backup needs (B10), files that have had
// no manifest for a day, and uploads that have rested as long. A refused delete is a note. After an
// error, the result says what was done until then.
func (a *Archive) Prune(ctx context.Context, policy Retention) (Pruned, error) {
	if policy.Days < 1 || policy.Now.IsZero() || policy.Confirm == nil {
		return Pruned{}, errors.New(
			"cannot apply retention: it needs the time, at least one day and a proof of authority",
		)
	}

	p := &pruner{Retention: policy, restorableFrom: policy.Now.Add(-time.Duration(policy.Days) * day)}
	p.oldestKept = p.restorableFrom
	// A backup in an archive tier can be made readable again, so it stays for as long as any other.
	p.reader = a.withEditedListings(func(o *store.Object) bool {
		if o.Cold {
			o.Cold = false
			p.reportProblem(&Problem{Key: o.Key, Err: errInArchiveTier})
		}

		return true
	}).newReader()
	err := p.pruneArchive(ctx)
	p.result.Problems = p.sortedProblems()

	return p.result, err
}

type pruner struct {
	*reader
	Retention
	// restorableFrom is the oldest moment that must stay restorable, and oldest the end of the oldest set that stays.
	restorableFrom, oldestKept time.Time
	result                     Pruned
	// namedSets has the [dataPrefix] of each set of a named backup, and taken the times of those backups.
	namedSets  map[string]bool
	namedTimes []time.Time
}

func (p *pruner) pruneArchive(ctx context.Context) error {
	if err := p.pruneNames(ctx); err != nil {
		return err
	}

	folders, err := p.listFolders(ctx, setsFolder)
	if err != nil {
		return err
	}

	withFiles, err := p.listFolders(ctx, dataFolder)
	if err != nil {
		return err
	}

	for _, family := range groupByFamily(slices.Compact(slices.Sorted(slices.Values(append(folders, withFiles...))))) {
		if err := p.pruneFamily(ctx, family); err != nil {
			return err
		}
	}

	if err := p.pruneServer(ctx); err != nil {
		return err
	}

	if _, err := p.store.AbortUploads(ctx, p.Key(dataFolder), p.Now.Add(-day-p.Waiting)); err != nil {
		p.result.Notes = append(p.result.Notes, "unfinished uploads stay: "+err.Error())
	}

	return ctx.Err()
}

// pruneNames deletes the names whose date has passed, and notes what the others need. One that cannot be
// read may need anything.
func (p *pruner) pruneNames(ctx context.Context) error {
	names, err := p.Names(ctx)
	if err != nil {
		return err
	}

	p.namedSets = map[string]bool{}
	d := p.newDeleter(ctx, p.Confirm)
	for _, name := range names {
		switch n, err := p.readNamed(ctx, name); {
		case err != nil:
			return errors.Join(
				fmt.Errorf("all backups stay until backup %s can be read or is released: %w", name, err),
				d.waitAndAddTo(&p.result),
			)
		case n.KeepUntil.Before(p.Now):
			d.startDelete("", store.Object{Key: namedKey(name)})
		default:
			p.namedTimes = append(p.namedTimes, n.Taken)
			for i := range n.Sets {
				p.namedSets[dataPrefix(n.Sets[i].entry.folder, n.Sets[i].entry.stem)] = true
			}
		}
	}

	return d.waitAndAddTo(&p.result)
}

func (p *pruner) pruneFamily(ctx context.Context, folders []string) error {
	defer p.forgetManifests(folders)

	o, err := p.readWholeOutline(ctx, folders)
	if err != nil {
		return err
	}

	kept := chain.Keep(o.chainArchive(), p.existingDatabases(o), p.restorableFrom)

	doubt, err := p.findReasonToKeepFamily(ctx, o, kept, folders)
	if err != nil {
		return err
	}

	if doubt != nil {
		p.oldestKept = time.Time{}
		p.result.Notes = append(p.result.Notes,
			fmt.Sprintf("old backups in %s stay: %v", p.Key(setsFolder+folders[0]), doubt))

		return nil
	}

	for _, why := range kept.Held {
		p.result.Notes = append(p.result.Notes, fmt.Sprintf("old backups of %s stay: %v", why.Database, why))
	}

	for _, folder := range folders {
		if err := p.pruneFolder(ctx, folder, o, kept); err != nil {
			return err
		}
	}

	return nil
}

func (p *pruner) existingDatabases(o *outline) (names []string) {
	seen := map[string]bool{}
	for i := range o.pieces {
		if d := DatabaseOf(o.pieces[i].set); !seen[d.Name] {
			seen[d.Name] = true
			if p.Gone == nil || !p.Gone(d) {
				names = append(names, d.Name)
			}
		}
	}

	return names
}

// findReasonToKeepFamily returns a reason to delete nothing of a family: a full or differential set that stays has no
// usable manifest, or the family has objects that this release does not understand.
func (p *pruner) findReasonToKeepFamily(
	ctx context.Context,
	o *outline,
	kept chain.Kept,
	folders []string,
) (*Problem, error) {
	var unusable string
	for i := range o.pieces {
		if c := &o.pieces[i]; kept.IDs[c.set.ID] && c.set.Kind != chain.Log && c.set.Finish.Before(p.restorableFrom) {
			s, err := p.readManifest(ctx, &c.first)
			if err != nil {
				return nil, err
			}

			if s == nil {
				unusable = c.first.key
			}
		}
	}

	if unusable != "" {
		return p.newProblem(unusable, errors.New("a restore needs it, and it cannot be read")), nil
	}

	return p.findFromLaterRelease(folders), nil
}

// pruneFolder deletes the old sets that no kept piece has, and the files without a manifest.
func (p *pruner) pruneFolder(ctx context.Context, folder string, o *outline, kept chain.Kept) error {
	var seen, stay []*piece

	held := false
	known := false
	for i := range o.pieces {
		c := &o.pieces[i]
		if c.first.folder != folder {
			continue
		}

		known, seen = true, append(seen, c)
		held = held ||
			slices.ContainsFunc(kept.Held, func(u *chain.Unreachable) bool { return u.Database == c.set.Database })
		if kept.IDs[c.set.ID] {
			stay = append(stay, c)
			if end := c.first.endTime(); end.Before(p.oldestKept) {
				p.oldestKept = end
			}
		}
	}

	if held {
		return nil
	}

	orphaned := p.Now.Add(-day)
	if !known { // Without any manifest, these files may be all that is left of a database.
		orphaned = p.restorableFrom
	}

	orphaned = orphaned.Add(-p.Waiting) // a store can date a file by the start of its upload
	incomplete := slices.ContainsFunc(p.sortedProblems(), func(x *Problem) bool {
		return errors.Is(x, store.ErrNotFound) && strings.HasPrefix(x.Key, p.Key(dataFolder+folder+"/"))
	})
	d := p.newDeleter(ctx, p.Confirm)
	err := p.walkSetsAndStrays(ctx, folder, "", func(e entry, objects []store.Object) bool {
		stays := !p.isExpired(&e, stay) ||
			(!known && len(objects) > 0) ||
			(!anyPieceContains(seen, &e) && !p.isProvenBroken(ctx, &e))

		return stays || p.namedSets[dataPrefix(folder, e.stem)] || d.startDelete(e.key, objects...)
	}, func(o store.Object) {
		spared := p.namedSets[dataPrefix(folder, stemOfFile(folder, o.Key))]
		if !incomplete &&
			!spared &&
			!o.Modified.IsZero() &&
			o.Modified.Before(orphaned) &&
			p.lacksManifest(ctx, folder, o) {
			d.startDelete("", o)
		}
	})

	return errors.Join(err, d.waitAndAddTo(&p.result))
}

// isProvenBroken reports whether a set is proven to be of no use. One that the choice has not seen may only have
// been missing in a listing.
func (p *pruner) isProvenBroken(ctx context.Context, e *entry) bool {
	s, err := p.readSet(ctx, e)
	for i := 0; err == nil && i < len(s.Files); i++ {
		err = p.verifyFile(ctx, s.Files[i])
	}

	return isDamage(err) && store.ReasonOf(err) != store.ReasonArchived
}

// lacksManifest asks for the manifest of a file by its own prefix, which depends on no order and no
// paging. A failure proves nothing.
func (p *pruner) lacksManifest(ctx context.Context, folder string, file store.Object) bool {
	for _, kind := range []chain.Kind{chain.Log, chain.Full} {
		for range p.listSorted(ctx, store.Query{Prefix: kindFolder(folder, kind) + stemOfFile(folder, file.Key)}) { //nolint:errcheck // a failure counts like a manifest
			return false
		}
	}

	return true
}

func (p *pruner) isExpired(e *entry, stay []*piece) bool {
	limit := p.restorableFrom
	if e.kind() == chain.Log {
		limit = limit.Truncate(day)
	}

	return e.finishTime().Before(limit) && !anyPieceContains(stay, e)
}

func anyPieceContains(pieces []*piece, e *entry) bool {
	return slices.ContainsFunc(pieces, func(c *piece) bool {
		return (c.set.Kind == chain.Log) == (e.kind() == chain.Log) && c.first.stem <= e.stem && e.stem <= c.last.stem
	})
}

// pruneServer keeps the copy that was current when the oldest set that stays was taken, and all later ones. A named
// backup keeps the copy of its time and the next one, which can have its certificates. The last copy with a certificate
// that is needed stays too.
func (p *pruner) pruneServer(ctx context.Context) error {
	all, err := p.ServerObjects(ctx)
	if err != nil {
		return err
	}

	spared := map[int]bool{}
	for _, at := range p.namedTimes {
		i := 0
		for i+1 < len(all) && !all[i+1].Time.After(at) {
			i++
		}

		spared[i], spared[i+1] = true, true
	}

	var expired []ServerObject
	for i := 0; i+1 < len(all) && !all[i+1].Time.After(p.oldestKept); i++ {
		if !spared[i] {
			expired = append(expired, all[i])
		}
	}

	expired, err = p.withoutLastCertificates(ctx, expired)
	if err != nil {
		return err
	}

	d := p.newDeleter(ctx, p.Confirm)
	for _, o := range expired {
		d.startDelete("", store.Object{Key: o.Key, Size: o.Bytes})
	}

	return d.waitAndAddTo(&p.result)
}

// findFromLaterRelease returns an object of the folders that a later release may have written.
func (r *reader) findFromLaterRelease(folders []string) *Problem {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, folder := range folders {
		if p := r.fromLaterRelease[folder]; p != nil {
			return p
		}
	}

	return nil
}

// noteIfFromLaterRelease remembers the first such object of each folder. The caller holds the lock.
func (r *reader) noteIfFromLaterRelease(p *Problem) {
	_, newer := errors.AsType[*NewerFormat](p.Err)
	if rest, ok := strings.CutPrefix(p.Key, r.Key(setsFolder)); ok && (newer || errors.Is(p.Err, errUnknownNameForm)) {
		if folder, _, _ := strings.Cut(rest, "/"); r.fromLaterRelease[folder] == nil {
			r.fromLaterRelease[folder] = p
		}
	}
}

package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/keep"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	day = 24 * time.Hour
	// notableClockLead is by how much the caller's clock may be ahead of the store's without a note.
	notableClockLead = time.Hour
)

// Retention says what [Archive.Prune] may delete.
type Retention struct {
	// Now is by the caller's clock, and StoreNow is from [Archive.ReadStoreTime]. Only what has expired by both goes.
	Now, StoreNow time.Time
	// Days is for how long every moment stays restorable.
	Days int
	// Sleeps are the hibernations, whose time does not count towards Days.
	Sleeps backup.Sleeps
	// OldestUnstoredAge is the age of the oldest backup that the caller has yet to store. Its parts and its file stay,
	// even after a long outage.
	OldestUnstoredAge time.Duration
	// IsGone reports whether a database is proven gone: every replica responds, none has that name and family in any
	// state, and it is not excluded. A database keeps its newest chain until it has been gone for Days. Nil means that
	// it is not known which are gone.
	IsGone func(Database) bool
	// Unnamed are the full backups that are still to get a name. They stay as if they had one.
	Unnamed []keep.Full
	// KnownCertificates is an earlier result of [Archive.SavedCertificates], which saves requests. It can be zero.
	KnownCertificates SavedCertificates
	// Confirm is called after each listing and before its deletions. Its error ends the run. It must prove that the
	// caller is still the primary.
	Confirm func(context.Context) error
}

func (r Retention) period() time.Duration { return time.Duration(r.Days) * day }

// Pruned is what retention did.
type Pruned struct {
	// Sets counts the sets that were deleted, and Objects and Bytes all that was.
	Sets, Objects int
	Bytes         int64
	// Notes say what stays although it is old, and why.
	Notes []string
	// Problems are the objects that cannot be used, such as those that a rule of the bucket has removed.
	Problems []*Problem
	// Lost are the weekly, monthly and yearly backups that cannot be restored whole.
	Lost []LostBackup
}

// Prune deletes what no restore within the retention period and no named backup needs (B10). It also deletes files that
// have had no manifest for a day, and aborts uploads that have made no progress for a day. A delete that the store
// refuses becomes a note. After an error, the result says what was done until then.
func (a *Archive) Prune(ctx context.Context, policy Retention) (Pruned, error) {
	if policy.Days < 1 || policy.Now.IsZero() || policy.Confirm == nil {
		return Pruned{}, errors.New(
			"cannot apply retention: it needs the time, at least one day and a proof of authority",
		)
	}

	if policy.StoreNow.IsZero() {
		return Pruned{}, errors.New("cannot apply retention: the store does not say when an object was written")
	}

	pruning := newPruner(policy)

	// A backup in an archive tier can be made readable again, so it stays for as long as any other.
	treatAsReadable := func(object *store.Object) bool {
		if object.Cold {
			object.Cold = false
			pruning.reportProblem(&Problem{Key: object.Key, Err: errInArchiveTier})
		}

		return true
	}
	pruning.reader = a.withEditedListings(treatAsReadable).newReader()

	err := pruning.pruneArchive(ctx)
	pruning.result.Problems = pruning.sortedProblems()

	return pruning.result, err
}

// pruner is the state of one call of [Archive.Prune].
type pruner struct {
	*reader
	Retention
	goneNotes
	// latestNow is the time of the clock that is ahead. Now has that of the other one.
	latestNow time.Time
	// restorableFrom is the oldest moment that must stay restorable.
	restorableFrom time.Time
	// oldestKeptSetEnd is the end of the oldest set that stays, or zero if that is unknown.
	oldestKeptSetEnd time.Time
	result           Pruned
	// prefixesOfNamedSets has the [dataPrefix] of each set of a named backup, and namedTimes has the
	// times of those backups.
	prefixesOfNamedSets map[string]bool
	namedTimes          []time.Time
	// keptBackups are the weekly, monthly and yearly backups that have not expired.
	keptBackups []Named
	// index is the newest index of names, and unlistedNames are the known names that the listing has omitted.
	index         nameIndex
	unlistedNames []string
}

func newPruner(policy Retention) *pruner {
	p := &pruner{Retention: policy, latestNow: laterOf(policy.Now, policy.StoreNow)}

	lead := policy.Now.Sub(policy.StoreNow)
	if lead > 0 {
		p.Now = policy.StoreNow
	}

	if lead > notableClockLead {
		p.result.Notes = append(p.result.Notes, fmt.Sprintf(
			"backups expire by the store's latest date, %s, although this node's clock showed %s",
			humanize.RFC3339(policy.StoreNow), humanize.RFC3339(policy.Now)))
	}

	p.restorableFrom = p.Sleeps.AwakeAgo(p.Now, p.period())
	p.oldestKeptSetEnd = p.restorableFrom

	return p
}

// pruneArchive deletes what has expired: named backups, then the backups of each database, then the saved logins and
// certificates, and last unfinished uploads. The order matters, because each of the first two steps finds out what the
// later ones must keep.
func (p *pruner) pruneArchive(ctx context.Context) error {
	if err := p.pruneNamedBackups(ctx); err != nil {
		return err
	}

	if err := p.spareUnnamedBackups(); err != nil {
		return err
	}

	withManifests, err := p.listFolders(ctx, setsFolder)
	if err != nil {
		return err
	}

	withFiles, err := p.listFolders(ctx, dataFolder)
	if err != nil {
		return err
	}

	if p.goneNotes, err = p.listGoneNotes(ctx); err != nil {
		return err
	}

	folders := slices.Concat(withManifests, withFiles)
	slices.Sort(folders)

	for _, family := range groupByFamily(slices.Compact(folders)) {
		if err := p.pruneFamily(ctx, family); err != nil {
			return err
		}
	}

	if err := p.pruneGoneNotes(ctx); err != nil {
		return err
	}

	if err := p.findLostBackups(ctx); err != nil {
		return err
	}

	if err := p.pruneServerSets(ctx); err != nil {
		return err
	}

	if _, err := p.store.AbortUploads(ctx, p.Key(dataFolder), p.Now.Add(-day-p.OldestUnstoredAge)); err != nil {
		p.result.Notes = append(p.result.Notes, "unfinished uploads stay: "+err.Error())
	}

	return ctx.Err()
}

// pruneNamedBackups deletes the documents of the named backups that have expired, and records the sets
// that the others need.
func (p *pruner) pruneNamedBackups(ctx context.Context) error {
	documents, err := p.readAllNamed(ctx)
	if err != nil {
		return err
	}

	// A listing that omits a known name can omit others too.
	if len(p.unlistedNames) > 0 {
		return fmt.Errorf("all backups stay while the store's listing omits %s", p.Key(namedKey(p.unlistedNames[0])))
	}

	p.rememberNames(ctx, documents)

	p.prefixesOfNamedSets = map[string]bool{}
	deletes := p.newDeleter(ctx, p.Confirm)

	for _, named := range documents {
		if named.KeepUntil.Before(p.Now) {
			deletes.startDelete("", store.Object{Key: namedKey(named.Name)})
			continue
		}

		if named.isKept() {
			p.keptBackups = append(p.keptBackups, named)
		}

		p.namedTimes = append(p.namedTimes, named.Taken)
		for i := range named.Sets {
			p.prefixesOfNamedSets[dataPrefix(named.Sets[i].entry.folder, named.Sets[i].entry.stem)] = true
		}
	}

	return deletes.waitAndAddTo(&p.result)
}

// rememberNames brings the index up to date. A failure does not end the run, because a full store needs the deletions.
func (p *pruner) rememberNames(ctx context.Context, documents []Named) {
	var names []string
	for i := range documents {
		names = append(names, documents[i].Name)
	}

	if err := p.updateNameIndex(ctx, p.index, names); err != nil && !errors.Is(err, ErrExists) {
		p.result.Notes = append(p.result.Notes, "cannot update the index of named backups: "+err.Error())
	}
}

// readAllNamed returns the documents of all named backups. It fails if one is lost or cannot be read, because that
// backup can need any set.
func (p *pruner) readAllNamed(ctx context.Context) (_ []Named, err error) {
	if p.index, err = p.readNameIndex(ctx); err != nil {
		return nil, err
	}

	listedNames, err := p.NamedBackupNames(ctx)
	if err != nil {
		return nil, err
	}

	if p.unlistedNames, err = p.findUnlistedNames(ctx, p.index, listedNames); err != nil {
		return nil, err
	}

	names := slices.Concat(listedNames, p.unlistedNames)
	dates := KeptDates{}

	documents, err := p.readDocuments(ctx, names, dates)
	if err != nil {
		return nil, err
	}

	unlistedKept, err := p.findUnlistedKept(ctx, dates, names)
	if err != nil {
		return nil, err
	}

	// A listing can miss an object, so a document counts as lost only after a request by name.
	unlisted, err := p.readDocuments(ctx, unlistedKept, dates)
	p.unlistedNames = append(p.unlistedNames, unlistedKept...)

	return append(documents, unlisted...), err
}

// readDocuments reads the documents of named backups, and moves what they say about kept backups to dates. It adds
// each kept backup whose document is missing or damaged to the result.
func (p *pruner) readDocuments(ctx context.Context, names []string, dates KeptDates) ([]Named, error) {
	var (
		documents []Named
		firstErr  error
	)

	for _, name := range names {
		named, err := p.readNamed(ctx, name)
		if err == nil {
			dates.addFrom(named)
			named.Earlier = nil // Hundreds of documents repeat nearly the same list.
			documents = append(documents, named)

			continue
		}

		if firstErr == nil {
			firstErr = fmt.Errorf("all backups stay until backup %s can be read or is released: %w", name, err)
		}

		if !isDamage(err) {
			break
		}

		if backup.PeriodOfName(name) != "" {
			p.result.Lost = append(p.result.Lost, LostBackup{Name: name, Why: err.Error()})
		}
	}

	return documents, firstErr
}

// spareUnnamedBackups records the sets that are still to get a name, like those of a named backup.
func (p *pruner) spareUnnamedBackups() error {
	for _, full := range p.Unnamed {
		set, err := parseManifestKey(full.Manifest)
		if err != nil {
			return err
		}

		p.namedTimes = append(p.namedTimes, set.finishTime())
		p.prefixesOfNamedSets[dataPrefix(set.folder, set.stem)] = true
	}

	return nil
}

// pruneFamily deletes the old backups of one database that no restore needs. The database has one folder for each name
// that it has had. Old backups that must stay for lack of proof get a note in the result.
func (p *pruner) pruneFamily(ctx context.Context, folders []string) error {
	defer p.forgetManifests(folders)

	history, err := p.readWholeOutline(ctx, folders)
	if err != nil {
		return err
	}

	kept := chain.Keep(history.chainArchive(), p.databasesOfPeriod(ctx, history), p.restorableFrom)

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

	for _, folder := range folders {
		if err := p.pruneFolder(ctx, folder, history, kept); err != nil {
			return err
		}
	}

	return nil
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

// pruneServerSets deletes old server sets, which are the copies of the server's logins, jobs and certificates. It keeps
// the one that was current when the oldest kept backup was taken, and all later ones. It also keeps those that a named
// backup needs, and the last one with a certificate that some backup needs.
func (p *pruner) pruneServerSets(ctx context.Context) error {
	serverSets, err := p.ServerObjects(ctx)
	if err != nil {
		return err
	}

	// A named backup keeps the server set of its time, and the next one, which can have its certificates.
	neededByNamedBackup := map[int]bool{}
	for _, at := range p.namedTimes {
		current := 0
		for current+1 < len(serverSets) && !serverSets[current+1].Time.After(at) {
			current++
		}

		neededByNamedBackup[current] = true
		neededByNamedBackup[current+1] = true
	}

	// A server set has expired if the next one had replaced it by the time of the oldest kept backup.
	var expired []ServerObject
	for i := 0; i+1 < len(serverSets) && !serverSets[i+1].Time.After(p.oldestKeptSetEnd); i++ {
		if !neededByNamedBackup[i] {
			expired = append(expired, serverSets[i])
		}
	}

	expired, err = p.withoutLastCertificateCopies(ctx, expired)
	if err != nil {
		return err
	}

	deletes := p.newDeleter(ctx, p.Confirm)
	for _, object := range expired {
		deletes.startDelete("", store.Object{Key: object.Key, Size: object.Bytes})
	}

	return deletes.waitAndAddTo(&p.result)
}

// findObjectOfLaterRelease returns the problem of an object in the folders that a later release may have
// written, or nil.
func (r *reader) findObjectOfLaterRelease(folders []string) *Problem {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, folder := range folders {
		if problem := r.fromLaterRelease[folder]; problem != nil {
			return problem
		}
	}

	return nil
}

// noteIfFromLaterRelease remembers the first manifest of each folder that a later release may have written: one with a
// newer format, or an unknown form of name. Retention deletes nothing of such a database. The caller holds r.mu.
func (r *reader) noteIfFromLaterRelease(problem *Problem) {
	_, hasNewerFormat := errors.AsType[*NewerFormat](problem.Err)
	if !hasNewerFormat && !errors.Is(problem.Err, errUnknownNameForm) {
		return
	}

	path, isManifest := strings.CutPrefix(problem.Key, r.Key(setsFolder))
	folder, _, _ := strings.Cut(path, "/")
	if isManifest && r.fromLaterRelease[folder] == nil {
		r.fromLaterRelease[folder] = problem
	}
}

package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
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
	pruning.asItIs = a

	// A backup in an archive tier can be made readable again, so it stays for as long as any other.
	treatAsReadable := func(object *store.Object) bool {
		if object.Cold {
			object.Cold = false
			pruning.sawColdObject.Store(true)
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
	// asItIs is the archive as a restore sees it. The reader takes objects in an archive tier for readable.
	asItIs *Archive
	// sawColdObject is true once a listing of the present database has shown an object in an archive tier.
	sawColdObject atomic.Bool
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

// pruneServerSets deletes old server sets, which are the copies of the server's logins, jobs and certificates. It keeps
// the one that was current when the oldest kept backup was taken, and all later ones. It also keeps those that a named
// backup needs, those that stand in for an unreadable one, and the last one with a certificate that some backup needs.
func (p *pruner) pruneServerSets(ctx context.Context) error {
	serverSets, err := p.ServerObjects(ctx)
	if err != nil {
		return err
	}

	indexAt := func(at time.Time) (current int) {
		for current+1 < len(serverSets) && !serverSets[current+1].Time.After(at) {
			current++
		}

		return current
	}

	// A server set has expired if the next one had replaced it by the time of the oldest kept backup.
	firstUnexpired := indexAt(p.oldestKeptSetEnd)
	needed := map[int]bool{}

	// A named backup keeps the server set of its time, and the next one, which can have its certificates.
	for _, at := range p.namedTimes {
		needed[indexAt(at)] = true
		needed[indexAt(at)+1] = true
	}

	isExpired := func(i int) bool { return i < firstUnexpired && !needed[i] }

	// A recovery takes an older server set in the place of one that it cannot read.
	for _, at := range slices.Concat(p.namedTimes, []time.Time{p.oldestKeptSetEnd}) {
		if current := indexAt(at); current > 0 && isExpired(current-1) {
			standIn, err := p.findNewestReadable(ctx, serverSets[:current+1])
			if err != nil {
				return err
			}

			needed[standIn] = true
		}
	}

	var expired []ServerObject
	for i := range serverSets {
		if isExpired(i) {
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

// findNewestReadable returns the index of the newest of the server sets that can be read, or -1.
func (p *pruner) findNewestReadable(ctx context.Context, serverSets []ServerObject) (int, error) {
	for i, object := range slices.Backward(serverSets) {
		if _, err := p.GetServer(ctx, object); !isDamage(err) {
			return i, err
		}
	}

	return -1, nil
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

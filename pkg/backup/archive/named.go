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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const maxNamedBytes = 16 << 20

// Named is the document of a named backup. It is written after all its sets, so a name never stands for a part of them.
type Named struct {
	FormatVersion int    `json:"formatVersion"`
	Name          string `json:"name"`
	// Request is the ID of the request that took it.
	Request string `json:"request"`
	// Taken is the latest finish of its sets.
	Taken     time.Time  `json:"taken"`
	KeepUntil time.Time  `json:"keepUntil"`
	Sets      []NamedSet `json:"sets"`
	// Earlier is set only in a weekly, monthly or yearly backup. It has those that had not expired when this one got
	// its name, so that the removal of their documents can be noticed.
	Earlier KeptDates `json:"earlier,omitempty"`
}

// NamedSet is the full backup of one database. Manifest is a key relative to the archive.
type NamedSet struct {
	Database
	Manifest string `json:"manifest"`
	// Certificates has the thumbprints of those that a restore needs. Release 0.4.0 did not record them.
	Certificates []string `json:"certificates,omitempty"`

	entry listedSet
}

// NamedError says why a named backup cannot be restored.
type NamedError struct{ backup.Obstacle }

func (e *NamedError) Error() string { return e.String() }

func namedKey(name string) string { return namedFolder + name + ".json" }

func (n *Named) databases() []Database {
	var databases []Database
	for i := range n.Sets {
		databases = append(databases, n.Sets[i].Database)
	}

	return databases
}

func (n *Named) databaseNames() []string {
	names := []string{}
	for i := range n.Sets {
		names = append(names, n.Sets[i].Name)
	}

	slices.Sort(names)

	return names
}

// HasNamedFromRequest reports whether a request has already stored its backup under a name, so that a repeated request
// does not take another one. It fails if the name belongs to the backup of another request.
func (a *Archive) HasNamedFromRequest(ctx context.Context, name, requestID string) (bool, error) {
	existing, err := a.readNamed(ctx, name)

	switch {
	case errors.Is(err, store.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	case existing.Request != requestID:
		return false, fmt.Errorf(
			"archive %s already has a backup named %s, of %s; choose another name, or release that one first",
			a.info.ID, name, humanize.RFC3339(existing.Taken),
		)
	}

	return true, nil
}

// PutNamed gives a name to full backups that are in the store, so that retention keeps them until keepUntil. If the
// same request has stored the name before, the call changes nothing.
func (a *Archive) PutNamed(ctx context.Context, name, requestID string, keepUntil time.Time, sets []chain.Set) error {
	return a.putNamedWithSets(ctx, Named{Name: name, Request: requestID, KeepUntil: keepUntil}, sets)
}

// putNamedWithSets completes a document with its sets, and writes it.
func (a *Archive) putNamedWithSets(ctx context.Context, named Named, sets []chain.Set) error {
	if alreadyStored, err := a.HasNamedFromRequest(ctx, named.Name, named.Request); alreadyStored || err != nil {
		return err
	}

	if len(sets) == 0 {
		return errors.New("there is no database to back up")
	}

	named.FormatVersion = FormatVersion
	named.KeepUntil = named.KeepUntil.UTC()

	for i := range sets {
		set := normalizeSet(sets[i])
		listed := listedSetOf(&set)
		named.Taken = laterOf(named.Taken, set.Finish)
		named.Sets = append(named.Sets, NamedSet{
			Database:     DatabaseOf(set),
			Manifest:     listed.key,
			Certificates: set.Certificates(),
			entry:        listed,
		})
	}

	if err := a.newReader().verifyNamed(ctx, named); err != nil {
		return err
	}

	return a.putNamedDocument(ctx, named)
}

func (a *Archive) putNamedDocument(ctx context.Context, named Named) error {
	if err := a.addToNameIndex(ctx, named.Name); err != nil {
		return err
	}

	return putJSON(ctx, a, namedKey(named.Name), maxNamedBytes, named)
}

// ReleaseNamed deletes the document of a named backup, even a damaged one. Its sets then expire like any others. It
// also accepts a weekly, monthly or yearly backup whose document is lost.
func (a *Archive) ReleaseNamed(ctx context.Context, name string) error {
	document, err := a.readNamed(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return a.releaseLost(ctx, name)
	}

	if _, isProblem := errors.AsType[*Problem](err); err != nil && !isProblem {
		return err
	}

	if err := a.noteRelease(ctx, name, document); err != nil {
		return err
	}

	if err := a.store.Delete(ctx, a.Key(namedKey(name))); err != nil {
		return err
	}

	// If the index cannot be written, the next retention removes the name.
	_ = a.removeFromNameIndex(ctx, name)

	return nil
}

// readNamed reads the document of a named backup. If it is missing or damaged, the error is a [*Problem].
func (a *Archive) readNamed(ctx context.Context, name string) (Named, error) {
	if err := backup.CheckName(name); err != nil {
		return Named{}, err
	}

	named, err := getJSON[Named](ctx, a, namedKey(name), maxNamedBytes)
	if err != nil {
		return Named{}, err
	}

	damaged := a.newProblem(namedKey(name), errors.New("it is damaged"))

	hasTimes := !named.KeepUntil.IsZero() && !named.Taken.IsZero()
	if named.Name != name || len(named.Sets) == 0 || !hasTimes {
		return Named{}, damaged
	}

	for i := range named.Sets {
		set := &named.Sets[i]
		if set.entry, err = parseManifestKey(set.Manifest); err != nil {
			return Named{}, damaged
		}

		isInOwnFolder := strings.HasPrefix(set.Manifest, kindFolder(set.Folder(), chain.Full))
		if set.entry.kind() != chain.Full || !isInOwnFolder {
			return Named{}, damaged
		}
	}

	return named, nil
}

// NamedBackupNames lists the names of the archive's named backups.
func (a *Archive) NamedBackupNames(ctx context.Context) (names []string, err error) {
	for object, err := range a.listSorted(ctx, store.Query{Prefix: namedFolder}) {
		if err != nil {
			return nil, err
		}

		if name, ok := strings.CutSuffix(object.Key[len(namedFolder):], ".json"); ok && backup.CheckName(name) == nil {
			names = append(names, name)
		}
	}

	return names, nil
}

// noSuchNameError returns the error for a named backup that does not exist. The error lists the names that do.
func (a *Archive) noSuchNameError(ctx context.Context, name string) error {
	names, err := a.NamedBackupNames(ctx)
	if err != nil {
		return err
	}

	wasGiven, err := a.RemembersName(ctx, name)
	if err != nil {
		return err
	}

	if wasGiven {
		return newUnknownNameError(names, "archive %s has no backup named %s any more: it was released, or %s is lost",
			a.info.ID, name, a.Key(namedKey(name)))
	}

	return newUnknownNameError(names, "archive %s has no backup named %s", a.info.ID, name)
}

// newUnknownNameError returns the [*NamedError] for a name that is missing. Its remedy lists the names that exist.
func newUnknownNameError(names []string, format string, args ...any) error {
	remedy := "it has: " + humanize.Some(names, 10)
	if len(names) == 0 {
		remedy = "it has no named backups; the name may have expired, or be in another archive"
	}

	return &NamedError{backup.NewObstacle(backup.ObstacleDatabase, fmt.Sprintf(format, args...), remedy)}
}

// asNamedError turns the [*Problem] of a missing or damaged object into a [*NamedError], which tells the user what to
// do. It returns any other error unchanged.
func asNamedError(err error) error {
	if problem, ok := errors.AsType[*Problem](err); ok {
		return &NamedError{backup.NewObstacle(backup.ObstacleFile,
			problem.Error(),
			"put it back from an earlier object version or a copy of the bucket")}
	}

	return err
}

// Named reads a named backup. If that is missing or damaged, the error is a [*NamedError].
func (a *Archive) Named(ctx context.Context, name string) (Named, error) {
	named, err := a.readNamed(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return named, a.noSuchNameError(ctx, name)
	}

	return named, asNamedError(err)
}

// PlanNamed returns the one step that restores a database of a named backup. No other set can take its place. If that
// set is missing or unusable, the error is a [*NamedError].
func (a *Archive) PlanNamed(ctx context.Context, named Named, database string) (Plan, error) {
	return a.newReader().planNamed(ctx, named, database)
}

func (r *reader) planNamed(ctx context.Context, named Named, database string) (Plan, error) {
	i := slices.IndexFunc(named.Sets, func(set NamedSet) bool { return set.Name == database })
	if i < 0 {
		return Plan{}, newUnknownNameError(named.databaseNames(), "backup %s has no database %s", named.Name, database)
	}

	full, err := r.readSet(ctx, &named.Sets[i].entry)
	if err != nil {
		return Plan{}, asNamedError(err)
	}

	if err := r.verifyFiles(ctx, full.Files); err != nil {
		return Plan{}, asNamedError(err)
	}

	return Plan{Restore: chain.Restore{Steps: []chain.Step{{Set: *full}}, Until: full.Finish}}, nil
}

// verifyNamed checks that the store has the manifest and the files of each database of a named backup.
func (r *reader) verifyNamed(ctx context.Context, named Named) error {
	return forEachInParallel(ctx, named.Sets, func(ctx context.Context, _ int, set NamedSet) error {
		_, err := r.planNamed(ctx, named, set.Name)
		return err
	})
}

// Listing returns the times to which each database can be restored, and the named backups, the oldest first. With the
// name of a database, the timeline has only that database, but all of its history. Times whose backups need a lost
// certificate are left out. For that, the caller passes the thumbprints of the certificates that the server is known to
// lack.
func (a *Archive) Listing(
	ctx context.Context,
	database string,
	droppedCertificates ...string,
) (backup.Listing, []*Problem, error) {
	var listing backup.Listing

	names, err := a.NamedBackupNames(ctx)
	if err != nil {
		return listing, nil, err
	}

	saved, err := a.SavedCertificates(ctx, SavedCertificates{})
	if err != nil {
		return listing, nil, err
	}

	r := a.newReader()
	includeOld := database != ""

	timeline, problems, err := r.readTimeline(ctx, database, includeOld)
	if err != nil {
		return listing, nil, err
	}

	listing.Timeline = timeline

	if problems, err = a.appendSmallObjectProblems(ctx, problems, saved); err != nil {
		return listing, nil, err
	}

	lostManifests, err := r.findLostManifests(ctx, timeline, database)
	if err != nil {
		return listing, nil, err
	}

	lostNames, err := a.findLostNames(ctx, names)
	if err != nil {
		return listing, nil, err
	}

	problems = slices.Concat(problems, lostManifests, lostNames)

	certificates := obtainableCertificates{saved: saved, droppedByServer: droppedCertificates}
	for _, name := range names {
		described, err := r.describeNamed(ctx, name, certificates)
		if err != nil {
			return listing, nil, err
		}

		listing.Named = append(listing.Named, described)
	}

	slices.SortStableFunc(listing.Named, func(x, y backup.Named) int { return x.Taken.Compare(y.Taken) })

	// An archive without a trace of a certificate is spared a request for each full backup.
	mayNeedCertificates := saved.MayHaveAny() || r.sawCertificate || len(droppedCertificates) > 0
	if !mayNeedCertificates {
		return listing, problems, nil
	}

	lost, err := a.cutLostCertificates(ctx, &listing.Timeline, certificates)

	return listing, append(problems, lost...), err
}

// verifyRestorable returns a [*NamedError] if a named backup lacks a manifest, a file or a certificate. There can be
// hundreds of weekly, monthly and yearly ones, so those get the cheaper check.
func (r *reader) verifyRestorable(ctx context.Context, named Named, certificates obtainableCertificates) error {
	if named.isKept() {
		return r.verifyKept(ctx, named, certificates)
	}

	if err := r.verifyNamed(ctx, named); err != nil {
		return err
	}

	return r.verifyNamedCertificates(ctx, named, certificates)
}

// describeNamed reads a named backup, and checks that it can be restored. If it cannot, the reason is in the field
// Problem of the result, and the error is nil.
func (r *reader) describeNamed(
	ctx context.Context,
	name string,
	certificates obtainableCertificates,
) (backup.Named, error) {
	named, err := r.Named(ctx, name)
	if err == nil {
		err = r.verifyRestorable(ctx, named, certificates)
	}

	described := backup.Named{
		Name:      name,
		Taken:     named.Taken,
		KeepUntil: named.KeepUntil,
		Databases: named.databaseNames(),
	}
	if unusable, ok := errors.AsType[*NamedError](err); ok {
		described.Problem = unusable.Message
	} else if err != nil {
		return backup.Named{}, err
	}

	for i := range named.Sets {
		described.Bytes += named.Sets[i].entry.bytes
	}

	return described, nil
}

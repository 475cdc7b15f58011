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
}

// NamedSet is the full backup of one database. Manifest is a key relative to the archive.
type NamedSet struct {
	Database
	Manifest string `json:"manifest"`

	entry entry
}

// NamedError says why a named backup cannot be restored.
type NamedError struct{ backup.Obstacle }

func (e *NamedError) Error() string { return e.String() }

func namedKey(name string) string { return namedFolder + name + ".json" }

func (n *Named) databaseNames() []string {
	names := []string{}
	for i := range n.Sets {
		names = append(names, n.Sets[i].Name)
	}

	slices.Sort(names)

	return names
}

// NameTaken reports whether a request has already written its named backup. It fails if another request has the name.
func (a *Archive) NameTaken(ctx context.Context, name, request string) (bool, error) {
	switch n, err := a.readNamed(ctx, name); {
	case errors.Is(err, store.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	case n.Request != request:
		return false, fmt.Errorf(
			"archive %s already has a backup named %s, of %s; choose another name, or release that one first",
			a.info.ID, name, humanize.RFC3339(n.Taken),
		)
	}

	return true, nil
}

// PutNamed gives a name to full backups that are in the store. If a request is repeated, its first sets keep the name.
func (a *Archive) PutNamed(ctx context.Context, name, request string, keepUntil time.Time, sets []chain.Set) error {
	if taken, err := a.NameTaken(ctx, name, request); taken || err != nil {
		return err
	}

	if len(sets) == 0 {
		return errors.New("there is no database to back up")
	}

	n := Named{FormatVersion: FormatVersion, Name: name, Request: request, KeepUntil: keepUntil.UTC()}
	for i := range sets {
		s := normalizeSet(sets[i])
		e := entryOf(&s)
		n.Taken, n.Sets = laterOf(n.Taken, s.Finish), append(n.Sets, NamedSet{
			Database: DatabaseOf(s),
			Manifest: e.key,
			entry:    e,
		})
	}

	if err := a.verifyNamed(ctx, n); err != nil {
		return err
	}

	return putJSON(ctx, a, namedKey(name), maxNamedBytes, n)
}

// ReleaseNamed deletes a name, also a damaged one. Its sets then expire like any others.
func (a *Archive) ReleaseNamed(ctx context.Context, name string) error {
	if _, err := a.readNamed(ctx, name); errors.Is(err, store.ErrNotFound) {
		return a.noSuchNameError(ctx, name)
	} else if a.newReader().reportIfProblem(err) != nil {
		return err
	}

	return a.store.Delete(ctx, a.Key(namedKey(name)))
}

func (a *Archive) readNamed(ctx context.Context, name string) (Named, error) {
	if err := backup.CheckName(name); err != nil {
		return Named{}, err
	}

	n, err := getJSON[Named](ctx, a, namedKey(name), maxNamedBytes)
	if err != nil {
		return Named{}, err
	}

	valid := n.Name == name && len(n.Sets) > 0 && !n.KeepUntil.IsZero() && !n.Taken.IsZero()
	for i := range n.Sets {
		s := &n.Sets[i]
		s.entry, err = parseEntry(s.Manifest)
		valid = valid &&
			err == nil &&
			s.entry.kind() == chain.Full &&
			strings.HasPrefix(s.Manifest, kindFolder(s.Folder(), chain.Full))
	}

	if !valid {
		return Named{}, a.newProblem(namedKey(name), errors.New("it is damaged"))
	}

	return n, nil
}

// Names lists the names of backups.
func (a *Archive) Names(ctx context.Context) (names []string, err error) {
	for o, err := range a.listSorted(ctx, store.Query{Prefix: namedFolder}) {
		if err != nil {
			return nil, err
		}

		if name, ok := strings.CutSuffix(o.Key[len(namedFolder):], ".json"); ok && backup.CheckName(name) == nil {
			names = append(names, name)
		}
	}

	return names, nil
}

func (a *Archive) noSuchNameError(ctx context.Context, name string) error {
	names, err := a.Names(ctx)
	if err != nil {
		return err
	}

	return notAmongError(names, "archive %s has no backup named %s", a.info.ID, name)
}

func notAmongError(names []string, format string, args ...any) error {
	remedy := "it has: " + humanize.Some(names, 10)
	if len(names) == 0 {
		remedy = "it has no named backups; the name may have expired, or be in another archive"
	}

	return &NamedError{backup.Obstacle{
		Reason:  backup.ObstacleDatabase,
		Message: fmt.Sprintf(format, args...),
		Remedy:  remedy,
	}}
}

// asNamedError turns a [*Problem] into a [*NamedError].
func asNamedError(err error) error {
	if p, ok := errors.AsType[*Problem](err); ok {
		return &NamedError{backup.Obstacle{
			Reason:  backup.ObstacleFile,
			Message: p.Error(),
			Remedy:  "put it back from a version or a copy of the bucket",
		}}
	}

	return err
}

// Named reads a named backup. If that is missing or damaged, the error is a [*NamedError].
func (a *Archive) Named(ctx context.Context, name string) (Named, error) {
	n, err := a.readNamed(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return n, a.noSuchNameError(ctx, name)
	}

	return n, asNamedError(err)
}

// PlanNamed returns the one step that restores a database of a named backup. No other set can take its place. If there
// is no way, the error is a [*NamedError].
func (a *Archive) PlanNamed(ctx context.Context, n Named, database string) (Plan, error) {
	i := slices.IndexFunc(n.Sets, func(s NamedSet) bool { return s.Name == database })
	if i < 0 {
		return Plan{}, notAmongError(n.databaseNames(), "backup %s has no database %s", n.Name, database)
	}

	s, err := a.readSet(ctx, &n.Sets[i].entry)
	for j := 0; err == nil && j < len(s.Files); j++ {
		err = a.verifyFile(ctx, s.Files[j])
	}

	if err != nil {
		return Plan{}, asNamedError(err)
	}

	return Plan{Restore: chain.Restore{Steps: []chain.Step{{Set: *s}}, Until: s.Finish}}, nil
}

func (a *Archive) verifyNamed(ctx context.Context, n Named) error {
	return forEachInParallel(ctx, n.Sets, func(ctx context.Context, _ int, s NamedSet) error {
		_, err := a.PlanNamed(ctx, n, s.Name)
		return err
	})
}

// Listing is [Archive.Timeline] with the named backups, the oldest first. It checks each of their sets,
// with two requests.
// With the name of a database, the timeline has only that one, and all of its history.
// dropped has the thumbprints of the certificates that the server is known to lack.
func (a *Archive) Listing(
	ctx context.Context, database string, dropped ...string,
) (l backup.Listing, problems []*Problem, err error) {
	names, err := a.Names(ctx)
	if err != nil {
		return l, nil, err
	}

	saved, err := a.SavedCertificates(ctx, SavedCertificates{})
	if err != nil {
		return l, nil, err
	}

	certificates := obtainableCertificates{saved: saved, dropped: dropped}
	for _, name := range names {
		n, err := a.Named(ctx, name)
		if err == nil {
			err = a.verifyNamed(ctx, n)
		}

		if err == nil {
			err = a.verifyNamedCertificates(ctx, n, certificates)
		}

		out := backup.Named{Name: name, Taken: n.Taken, KeepUntil: n.KeepUntil, Databases: n.databaseNames()}
		if e, ok := errors.AsType[*NamedError](err); ok {
			out.Problem = e.Message
		} else if err != nil {
			return l, nil, err
		}

		for i := range n.Sets {
			out.Bytes += n.Sets[i].entry.bytes
		}

		l.Named = append(l.Named, out)
	}

	slices.SortStableFunc(l.Named, func(x, y backup.Named) int { return x.Taken.Compare(y.Taken) })
	r := a.newReader()
	l.Timeline, problems, err = r.readTimeline(ctx, database, database != "")
	// An archive without a trace of a certificate is spared a request for each full backup.
	mayNeedCertificates := saved.Any() || r.metCertificate || len(dropped) > 0
	if err != nil || !mayNeedCertificates {
		return l, problems, err
	}

	lost, err := a.cutLostCertificates(ctx, &l.Timeline, certificates)

	return l, append(problems, lost...), err
}

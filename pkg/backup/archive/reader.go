package archive

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// maxProblems bounds the problems of one call. A rule of the bucket can remove any number of objects.
const maxProblems = 1000

// reader is the state of one call: what it has read, and what it could not use. It is safe for concurrent use.
type reader struct {
	*Archive
	// refusedIDs has the IDs of the sets to avoid.
	refusedIDs []string

	mu       sync.Mutex
	problems map[string]*Problem
	// fromLaterRelease has, by folder, an object that a later release may have written.
	fromLaterRelease map[string]*Problem
	// manifests caches the manifests by key. It has nil for a set that cannot be used.
	manifests map[string]*chain.Set
	// wholeFulls has the keys of the manifests of those full backups whose files a listing has shown too.
	wholeFulls map[string]bool
	// sawCertificate is true once a manifest has named a certificate.
	sawCertificate bool

	// termsLock guards the two caches below, and is held during requests. It is a channel, because waiting for a mutex
	// would stop the virtual time of tests.
	termsLock       chan struct{}
	cachedTermNames []termName
	cachedTerms     map[string]chain.Term

	// notesLock guards cachedNotes in the same way.
	notesLock   chan struct{}
	cachedNotes damageNotes
}

func (a *Archive) newReader() *reader {
	return &reader{
		Archive:          a,
		problems:         map[string]*Problem{},
		fromLaterRelease: map[string]*Problem{},
		manifests:        map[string]*chain.Set{},
		wholeFulls:       map[string]bool{},
		cachedTerms:      map[string]chain.Term{},
		termsLock:        make(chan struct{}, 1),
		notesLock:        make(chan struct{}, 1),
		cachedNotes:      a.knownNotes,
	}
}

// reportProblem records an object that cannot be used, so that the call can continue and report it at its end.
func (r *reader) reportProblem(problem *Problem) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteIfFromLaterRelease(problem)

	if len(r.problems) < maxProblems {
		r.problems[problem.Key] = problem
	}
}

// reportIfProblem records an error that is a [*Problem] and returns nil, so that the call continues
// without that object.
// It returns any other error unchanged.
func (r *reader) reportIfProblem(err error) error {
	if p, ok := errors.AsType[*Problem](err); ok {
		r.reportProblem(p)
		return nil
	}

	return err
}

// sortedProblems returns the problems that were reported, in the order of their keys.
func (r *reader) sortedProblems() []*Problem {
	r.mu.Lock()
	defer r.mu.Unlock()

	return slices.SortedFunc(maps.Values(r.problems), func(a, b *Problem) int { return strings.Compare(a.Key, b.Key) })
}

// cachedManifest returns a manifest and true if it was read before. The manifest is nil if the set cannot be used.
func (r *reader) cachedManifest(key string) (manifest *chain.Set, wasRead bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	manifest, wasRead = r.manifests[key]

	return manifest, wasRead
}

// cacheManifest remembers a manifest, or nil for a set that cannot be used. It also notes whether any backup needs a
// certificate.
func (r *reader) cacheManifest(key string, manifest *chain.Set) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.manifests[key] = manifest
	r.sawCertificate = r.sawCertificate || (manifest != nil && len(manifest.Certificates()) > 0)
}

// forgetManifests drops the manifests of some folders, so that a call over all databases holds few at a time.
func (r *reader) forgetManifests(folders []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.manifests, func(key string, _ *chain.Set) bool {
		return slices.Contains(folders, r.FolderOf(r.Key(key)))
	})
}

// readManifest returns the manifest of a set, from the cache if it was read before. If the manifest is missing or
// damaged, it records the problem and returns nil without an error.
func (r *reader) readManifest(ctx context.Context, listed *listedSet) (*chain.Set, error) {
	if manifest, wasRead := r.cachedManifest(listed.key); wasRead {
		return manifest, nil
	}

	manifest, err := r.readSet(ctx, listed)
	if err := r.reportIfProblem(err); err != nil {
		return nil, err
	}

	r.cacheManifest(listed.key, manifest)

	return manifest, nil
}

// readVerifiedManifest returns the manifest of a set, after checking that the store has each of its files with the
// right size. If the manifest or a file cannot be used, it records the problem and returns nil without an error.
func (r *reader) readVerifiedManifest(ctx context.Context, listed *listedSet) (*chain.Set, error) {
	set, err := r.readManifest(ctx, listed)
	if set == nil {
		return nil, err
	}

	// The loop continues after a bad file, so that each one is reported.
	usable := true
	for _, file := range set.Files {
		if err := r.verifyFile(ctx, file); err != nil {
			usable = false
			r.cacheManifest(listed.key, nil) // A cached nil marks the set as unusable.

			if err := r.reportIfProblem(err); err != nil {
				return nil, err
			}
		}
	}

	if !usable {
		set = nil
	}

	return set, nil
}

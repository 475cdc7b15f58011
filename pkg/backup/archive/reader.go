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
	// refused has the IDs of the sets to avoid.
	refused []string

	mu       sync.Mutex
	problems map[string]*Problem
	// fromLaterRelease has, by folder, an object that a later release may have written.
	fromLaterRelease map[string]*Problem
	// manifests caches the manifests by key. It has nil for a set that cannot be used.
	manifests map[string]*chain.Set
	// metCertificate is true once a manifest has named a certificate.
	metCertificate bool

	// termsLock guards the two caches below, and is held during requests. It is a channel, because waiting for a mutex
	// would stop the virtual time of tests.
	termsLock       chan struct{}
	cachedTermNames []termName
	cachedTerms     map[string]chain.Term
}

func (a *Archive) newReader() *reader {
	return &reader{
		Archive:          a,
		problems:         map[string]*Problem{},
		fromLaterRelease: map[string]*Problem{},
		manifests:        map[string]*chain.Set{},
		cachedTerms:      map[string]chain.Term{},
		termsLock:        make(chan struct{}, 1),
	}
}

func (r *reader) reportProblem(p *Problem) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteIfFromLaterRelease(p)

	if len(r.problems) < maxProblems {
		r.problems[p.Key] = p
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
func (r *reader) cachedManifest(key string) (s *chain.Set, read bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, read = r.manifests[key]

	return s, read
}

func (r *reader) cacheManifest(key string, s *chain.Set) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.manifests[key] = s
	r.metCertificate = r.metCertificate || (s != nil && len(s.Certificates()) > 0)
}

// forgetManifests drops the manifests of some folders, so that a call over all databases holds few at a time.
func (r *reader) forgetManifests(folders []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.manifests, func(key string, _ *chain.Set) bool {
		return slices.Contains(folders, r.FolderOf(r.Key(key)))
	})
}

// readManifest reads a manifest once. It returns nil for one that cannot be used.
func (r *reader) readManifest(ctx context.Context, e *entry) (*chain.Set, error) {
	if s, read := r.cachedManifest(e.key); read {
		return s, nil
	}

	s, err := r.readSet(ctx, e)
	if err := r.reportIfProblem(err); err != nil {
		return nil, err
	}

	r.cacheManifest(e.key, s)

	return s, nil
}

// readVerifiedManifest is like readManifest, and also returns nil if a file of the set is missing or has another size.
func (r *reader) readVerifiedManifest(ctx context.Context, e *entry) (*chain.Set, error) {
	set, err := r.readManifest(ctx, e)
	if set == nil {
		return nil, err
	}

	// The loop continues after a bad file, so that each one is reported.
	usable := true
	for _, file := range set.Files {
		if err := r.verifyFile(ctx, file); err != nil {
			usable = false
			r.cacheManifest(e.key, nil)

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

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
	// foreign has, by folder, an object that a later release may have written.
	foreign map[string]*Problem
	// manifests is by key. It has nil for a set that cannot be used.
	manifests map[string]*chain.Set
	// metCertificate is true once a manifest has named a certificate.
	metCertificate bool

	// termsTurn is a lock that is held during requests. A mutex would stop the virtual time of tests.
	termsTurn chan struct{}
	names     []termName
	documents map[string]chain.Term
}

func (a *Archive) reader() *reader {
	return &reader{
		Archive:   a,
		problems:  map[string]*Problem{},
		foreign:   map[string]*Problem{},
		manifests: map[string]*chain.Set{},
		documents: map[string]chain.Term{},
		termsTurn: make(chan struct{}, 1),
	}
}

func (r *reader) report(p *Problem) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteForeign(p)

	if len(r.problems) < maxProblems {
		r.problems[p.Key] = p
	}
}

// note records a [*Problem], and returns any other error.
func (r *reader) note(err error) error {
	if p, ok := errors.AsType[*Problem](err); ok {
		r.report(p)
		return nil
	}

	return err
}

// found returns the problems in the order of their keys.
func (r *reader) found() []*Problem {
	r.mu.Lock()
	defer r.mu.Unlock()

	return slices.SortedFunc(maps.Values(r.problems), func(a, b *Problem) int { return strings.Compare(a.Key, b.Key) })
}

// known returns a manifest that was read, or nil for one that cannot be used.
func (r *reader) known(key string) (s *chain.Set, read bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, read = r.manifests[key]

	return s, read
}

func (r *reader) remember(key string, s *chain.Set) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.manifests[key] = s
	r.metCertificate = r.metCertificate || (s != nil && len(s.Certificates()) > 0)
}

// forget drops the manifests of some folders, so that a call over all databases holds few at a time.
func (r *reader) forget(folders []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.manifests, func(key string, _ *chain.Set) bool {
		return slices.Contains(folders, r.FolderOf(r.Key(key)))
	})
}

// manifest reads a manifest once. It returns nil for one that cannot be used.
func (r *reader) manifest(ctx context.Context, e *entry) (*chain.Set, error) {
	if s, read := r.known(e.key); read {
		return s, nil
	}

	s, err := r.readSet(ctx, e)
	if err := r.note(err); err != nil {
		return nil, err
	}

	r.remember(e.key, s)

	return s, nil
}

// verified is like manifest, and also returns nil if a file of the set is missing or has another size.
func (r *reader) verified(ctx context.Context, e *entry) (*chain.Set, error) {
	s, err := r.manifest(ctx, e)
	if s == nil {
		return nil, err
	}

	for _, f := range s.Files {
		if err := r.verifyFile(ctx, f); err != nil {
			s = nil
			r.remember(e.key, nil)

			if err := r.note(err); err != nil {
				return nil, err
			}
		}
	}

	return s, nil
}

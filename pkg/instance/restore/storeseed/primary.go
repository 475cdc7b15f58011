//go:build linux

package storeseed

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

const (
	// requestLifetime is how long a copy is wanted after the last task for its database.
	requestLifetime = 3 * time.Minute
	// lastLogTimeout is how long the copies may take for the last log backup. The log of that time is sent
	// after the database has joined.
	lastLogTimeout = 20 * time.Second
	// logBackupTimeout bounds the wait for a log backup, and peerTimeout a request to another instance manager.
	logBackupTimeout = 10 * time.Minute
	peerTimeout      = 3 * time.Second
)

// Deps holds what a Supplier needs from the rest of the instance manager.
type Deps struct {
	// Policy returns nil if there is none.
	Policy    func() *backup.Policy
	Restorer  *restore.Restorer
	BackUpLog func(ctx context.Context, database string, damaged bool) (chain.Set, error)
	Backups   func() *backup.Summary
}

// Seeder asks for copies on the primary, and restores them on a secondary. It is safe for concurrent use.
type Seeder struct {
	*local.Server
	deps Deps
	wake local.Wake

	mu sync.Mutex
	// requests are by the names of the databases, and jobs by the identities of their restores.
	requests map[string]copyRequest
	jobs     map[string]*job
	// joining has, by database, until when log backups wait for a copy.
	joining map[string]time.Duration
	// failed has the rebuilds that were left to seeding, and progressedAt is when any has last made progress:
	// they wait for each other.
	failed       map[string]rebuildFailure
	progressedAt time.Duration
	// bytesToFill is the largest size that the files of running restores have had since progressedAt.
	bytesToFill int64
}

// copyRequest is a copy that the primary wants.
type copyRequest struct {
	family string
	// target is the last log backup to which the store is known to lead, and taken the last one that was taken.
	target, taken chain.LSN
	// askedAt is when the target was set, and pass how long the copies took for the one before.
	askedAt, previousPass, expiresAt time.Duration
}

// New returns a Supplier. A secondary restores only while Rounds runs.
func New(server *local.Server, deps Deps) *Seeder {
	return &Seeder{
		Server:   server,
		deps:     deps,
		wake:     local.NewWake(),
		requests: map[string]copyRequest{},
		jobs:     map[string]*job{},
		joining:  map[string]time.Duration{},
		failed:   map[string]rebuildFailure{},
	}
}

// activeRequests returns the wishes that have not expired.
func (s *Seeder) activeRequests() map[string]copyRequest {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.Clock.Now().Mono
	maps.DeleteFunc(s.requests, func(_ string, w copyRequest) bool { return now > w.expiresAt })

	return maps.Clone(s.requests)
}

// Wanted returns the copies that the secondaries are to restore.
func (s *Seeder) Wanted() (wanted []ag.WantedCopy) {
	for name, w := range s.activeRequests() {
		if !w.target.IsZero() {
			wanted = append(wanted, ag.WantedCopy{Name: name, Family: w.family, Log: w.target.String()})
		}
	}

	slices.SortFunc(wanted, func(a, b ag.WantedCopy) int { return cmp.Compare(a.Name, b.Name) })

	return wanted
}

// Copying reports whether the secondaries are restoring a database, or were until a moment ago.
func (s *Seeder) Copying(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	w, wanted := s.requests[name]

	return wanted && s.Clock.Now().Mono <= w.expiresAt
}

// Joins notes that a copy is about to join. That holds for half a minute.
func (s *Seeder) Joins(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.joining[name] = s.Clock.Now().Mono + 30*time.Second
}

// Joining reports whether a scheduled log backup would take log that a copy needs to join in a moment (1478).
func (s *Seeder) Joining(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.Clock.Now().Mono
	w := s.requests[name]

	return now < s.joining[name] || (now < w.expiresAt && w.previousPass > 0 && w.previousPass <= maxFinalPass)
}

// Usable implements [agops.StoreCopies].
func (s *Seeder) Usable(ctx context.Context, name string) bool {
	p := s.deps.Policy()
	if p == nil ||
		p.Mode != backup.ModeManaged ||
		slices.ContainsFunc(p.Excluded, func(x string) bool { return strings.EqualFold(x, name) }) {
		return false
	}

	all, older := s.querySecondaries(ctx, name)

	return !older && slices.ContainsFunc(all, func(x secondary) bool { return x.synchronous })
}

// querySecondaries asks the other replicas about their copies. older is true if one of them does not know such copies.
func (s *Seeder) querySecondaries(ctx context.Context, name string) (all []secondary, older bool) {
	for _, r := range s.Replicas() {
		if r.Name == s.Identity.Pod || r.Mode == ag.ModeConfigurationOnly {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, peerTimeout)
		d, err := s.Peers.Database(limited, s.Peer(r.Name), managerapi.DatabaseRequest{Name: name})
		cancel()

		older = older || managerapi.Unsupported(err) || (err == nil && d.Copy == nil)
		if err == nil && d.Copy != nil {
			all = append(all, secondary{name: r.Name, synchronous: r.Mode == ag.ModeSynchronous, CopyState: *d.Copy})
		}
	}

	return all, older
}

// CatchUp implements [agops.StoreCopies]. When all copies have the last log backup, it takes one more, and succeeds if
// that arrives quickly, or in a few minutes and no faster than the one before. So little log is left to send, however
// long the restores have taken.
func (s *Seeder) CatchUp(ctx context.Context, name, family string) error {
	w := s.activeRequests()[name]
	if w.family != family {
		w = copyRequest{family: family}
	}

	s.renewRequest(name, w)

	if w.target.IsZero() || w.target != w.taken {
		if err := s.advanceTarget(ctx, name, &w); err != nil {
			return err
		}
	}

	if now := s.readCopies(ctx, name, w); now.failure != "" || now.behind != "" {
		return now.asError()
	}

	pass := s.Clock.Now().Mono - w.askedAt
	if pass <= maxFinalPass && !isClearlyShorter(pass, w.previousPass) {
		return nil
	}

	w.previousPass = pass
	if err := s.advanceTarget(ctx, name, &w); err != nil {
		return err
	}

	for deadline := s.Clock.Now().Mono + lastLogTimeout; ; {
		now := s.readCopies(ctx, name, w)
		late := s.Clock.Now().Mono >= deadline
		switch {
		case now.syncCopyIsReady && (now.behind == "" || late):
			return nil
		case now.failure != "" || late:
			return now.asError()
		case !local.Sleep(ctx, s.Timing().Renew/4):
			return ctx.Err()
		}
	}
}

func (s *Seeder) readCopies(ctx context.Context, name string, w copyRequest) copiesSummary {
	all, _ := s.querySecondaries(ctx, name)
	return summarizeCopies(all, w.target)
}

func (s copiesSummary) asError() error {
	if s.failure != "" {
		return errors.New(s.failure)
	}

	return agops.Copying(s.behind)
}

func (s *Seeder) renewRequest(name string, w copyRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.expiresAt = s.Clock.Now().Mono + requestLifetime
	s.requests[name] = w
}

// advanceTarget takes a log backup, and makes it the target if the store leads there. It takes no other one until then:
// the scheduler takes a first full backup, and closes a hole, by itself.
func (s *Seeder) advanceTarget(ctx context.Context, name string, w *copyRequest) error {
	if w.taken == w.target {
		limited, cancel := context.WithTimeout(ctx, logBackupTimeout)
		defer cancel()

		if _, err := s.lastLSNInStore(limited, name, w.family); err != nil {
			return err
		}

		set, err := s.deps.BackUpLog(limited, name, false)
		if err != nil {
			return err
		}

		w.taken = set.LastLSN
	}

	reached, err := s.lastLSNInStore(ctx, name, w.family)
	if err == nil && reached.Less(w.taken) {
		err = agops.Copying("waiting for a backup that closes a hole in its log chain")
	}

	if err == nil {
		w.target, w.askedAt = w.taken, s.Clock.Now().Mono
	}

	s.renewRequest(name, *w)

	return err
}

func (s *Seeder) lastLSNInStore(ctx context.Context, name, family string) (chain.LSN, error) {
	reached, err := s.deps.Restorer.Reaches(ctx, backup.Source{Database: name, Family: family})
	if _, noWay := errors.AsType[*archive.PlanError](err); noWay || store.ReasonOf(err) == store.ReasonNotFound {
		err = agops.Copying("waiting for its first full backup")
		for _, p := range cmp.Or(s.deps.Backups(), &backup.Summary{}).Problems {
			if (p.Database == name && p.Severity == backup.SeverityFailing) ||
				p.Reason == backup.ReasonAwaitsEncryption {
				err = errors.New(p.Message)
			}
		}
	}

	return reached, err
}

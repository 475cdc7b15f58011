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

// Deps holds what a Seeder needs from the rest of the instance manager.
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

// copyRequest is a copy that the primary wants the secondaries to restore. Its times are monotonic.
type copyRequest struct {
	family string
	// target is the LSN of the last log backup that the store is known to reach. taken is that of the last one that was
	// taken.
	target, taken chain.LSN
	// askedAt is when the target was set.
	askedAt time.Duration
	// previousPass is how long the copies took to reach the preceding target.
	previousPass time.Duration
	expiresAt    time.Duration
}

// New returns a Seeder. A secondary restores only while Loop runs.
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

// activeRequests deletes the requests that have expired, and returns a copy of the others.
func (s *Seeder) activeRequests() map[string]copyRequest {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.Clock.Now().Mono
	maps.DeleteFunc(s.requests, func(_ string, request copyRequest) bool { return now > request.expiresAt })

	return maps.Clone(s.requests)
}

// Wanted returns the copies that the secondaries are to restore.
func (s *Seeder) Wanted() (wanted []ag.WantedCopy) {
	for name, request := range s.activeRequests() {
		if !request.target.IsZero() {
			wanted = append(wanted, ag.WantedCopy{Name: name, Family: request.family, LastLSN: request.target.String()})
		}
	}

	slices.SortFunc(wanted, func(a, b ag.WantedCopy) int { return cmp.Compare(a.Name, b.Name) })

	return wanted
}

// Copying reports whether the secondaries are restoring a database, or were until a moment ago.
func (s *Seeder) Copying(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	request, wanted := s.requests[name]

	return wanted && s.Clock.Now().Mono <= request.expiresAt
}

// MarkJoining notes that a copy is about to join. That holds for half a minute.
func (s *Seeder) MarkJoining(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.joining[name] = s.Clock.Now().Mono + 30*time.Second
}

// IsJoining reports whether a copy is about to join. A scheduled log backup must then wait, because it would truncate
// transaction log that the copy needs (1478).
func (s *Seeder) IsJoining(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.Clock.Now().Mono
	if now < s.joining[name] {
		return true
	}

	request := s.requests[name]
	nextPassCanBeLast := request.previousPass > 0 && request.previousPass <= maxFinalPass

	return now < request.expiresAt && nextPassCanBeLast
}

// Usable implements [agops.StoreCopies]. It reports whether a database can be seeded through the store: the operator
// must back it up, a synchronous secondary must respond, and no replica may be too old to restore such a copy.
func (s *Seeder) Usable(ctx context.Context, name string) bool {
	policy := s.deps.Policy()
	if policy == nil || policy.Mode != backup.ModeManaged {
		return false
	}

	if slices.ContainsFunc(policy.Excluded, func(excluded string) bool { return strings.EqualFold(excluded, name) }) {
		return false
	}

	secondaries, anyUnsupported := s.querySecondaries(ctx, name)

	return !anyUnsupported && slices.ContainsFunc(secondaries, func(x secondary) bool { return x.synchronous })
}

// querySecondaries asks the other replicas about their copies of a database, and returns those that respond.
// anyUnsupported is true if one of them runs an instance manager that is too old to restore such copies.
func (s *Seeder) querySecondaries(ctx context.Context, name string) (secondaries []secondary, anyUnsupported bool) {
	for _, replica := range s.Replicas() {
		if replica.Name == s.Identity.Pod || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, peerTimeout)
		reply, err := s.Peers.Database(limited, s.Peer(replica.Name), managerapi.DatabaseRequest{Name: name})
		cancel()

		switch {
		case err == nil && reply.Copy != nil:
			secondaries = append(secondaries, secondary{
				name:        replica.Name,
				synchronous: replica.Mode == ag.ModeSynchronous,
				CopyState:   *reply.Copy,
			})
		case err == nil, managerapi.IsUnsupported(err):
			anyUnsupported = true
		}
	}

	return secondaries, anyUnsupported
}

// CatchUp implements [agops.StoreCopies]. It returns nil when the database may be added to the group.
//
// Each time all copies have the last log backup, it takes one more. It succeeds if the copies apply that one within
// lastLogTimeout, or within maxFinalPass and not clearly faster than the one before. So little transaction log is left
// to send, however long the restores have taken.
func (s *Seeder) CatchUp(ctx context.Context, name, family string) error {
	request := s.activeRequests()[name]
	if request.family != family {
		request = copyRequest{family: family}
	}

	s.renewRequest(name, request)

	if request.target.IsZero() || request.target != request.taken {
		if err := s.advanceTarget(ctx, name, &request); err != nil {
			return err
		}
	}

	if copies := s.readCopies(ctx, name, request); copies.failure != "" || copies.behind != "" {
		return copies.asError()
	}

	pass := s.Clock.Now().Mono - request.askedAt
	if pass <= maxFinalPass && !isClearlyShorter(pass, request.previousPass) {
		return nil // Another pass would gain nothing.
	}

	request.previousPass = pass
	if err := s.advanceTarget(ctx, name, &request); err != nil {
		return err
	}

	return s.awaitLastLog(ctx, name, request)
}

// awaitLastLog waits up to lastLogTimeout for all copies to reach the request's target. After that time, one
// synchronous copy is enough.
func (s *Seeder) awaitLastLog(ctx context.Context, name string, request copyRequest) error {
	deadline := s.Clock.Now().Mono + lastLogTimeout
	for {
		copies := s.readCopies(ctx, name, request)
		timedOut := s.Clock.Now().Mono >= deadline
		switch {
		case copies.syncCopyIsReady && (copies.behind == "" || timedOut):
			return nil
		case copies.failure != "" || timedOut:
			return copies.asError()
		}

		if !local.Sleep(ctx, s.Timing().RenewInterval/4) {
			return ctx.Err()
		}
	}
}

func (s *Seeder) readCopies(ctx context.Context, name string, request copyRequest) copiesSummary {
	all, _ := s.querySecondaries(ctx, name)
	return summarizeCopies(all, request.target)
}

func (s copiesSummary) asError() error {
	if s.failure != "" {
		return errors.New(s.failure)
	}

	return agops.Copying(s.behind)
}

// renewRequest stores a request, which then lasts for requestLifetime.
func (s *Seeder) renewRequest(name string, request copyRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	request.expiresAt = s.Clock.Now().Mono + requestLifetime
	s.requests[name] = request
}

// advanceTarget takes a log backup, and makes it the request's target once the store has an unbroken chain up to it.
// Until then it takes no further log backup, because the scheduler takes a first full backup, and closes a gap in the
// log chain, by itself.
func (s *Seeder) advanceTarget(ctx context.Context, name string, request *copyRequest) error {
	if request.taken == request.target {
		limited, cancel := context.WithTimeout(ctx, logBackupTimeout)
		defer cancel()

		if _, err := s.lastLSNInStore(limited, name, request.family); err != nil {
			return err
		}

		set, err := s.deps.BackUpLog(limited, name, false)
		if err != nil {
			return err
		}

		request.taken = set.LastLSN
	}

	reached, err := s.lastLSNInStore(ctx, name, request.family)
	if err == nil && reached.Less(request.taken) {
		err = agops.Copying("waiting for a backup that closes a hole in its log chain")
	}

	if err == nil {
		request.target = request.taken
		request.askedAt = s.Clock.Now().Mono
	}

	s.renewRequest(name, *request)

	return err
}

// lastLSNInStore returns the LSN up to which the store can restore a database. If the store has no usable full backup,
// the error says that one is awaited, or names the problem that keeps it from being taken.
func (s *Seeder) lastLSNInStore(ctx context.Context, name, family string) (chain.LSN, error) {
	reached, err := s.deps.Restorer.LastRestorableLSN(ctx, backup.Source{Database: name, Family: family})

	_, noPlan := errors.AsType[*archive.PlanError](err)
	if noPlan || store.ReasonOf(err) == store.ReasonNotFound {
		err = agops.Copying("waiting for its first full backup")

		summary := cmp.Or(s.deps.Backups(), &backup.Summary{})
		for _, problem := range summary.Problems {
			backupIsFailing := problem.Database == name && problem.Severity == backup.SeverityFailing
			if backupIsFailing || problem.Reason == backup.ReasonAwaitsEncryption {
				err = errors.New(problem.Message)
			}
		}
	}

	return reached, err
}

package overview

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

const (
	// maxConcurrentSamples limits the requests to instance managers that the fleet has on their way, and
	// that one look starts.
	maxConcurrentSamples = 10
	// minSampleInterval is the shortest time between two requests to the same instance manager.
	minSampleInterval = 5 * time.Second
)

// sample is what only the instance manager of a primary knows: no status has it, because it changes all the time.
type sample struct {
	at time.Time
	// lag is the greatest of all secondaries, and nil unless each is known.
	lag     *int64
	backups status.Backups
	err     error
}

// source is a primary's pod, with its group or instance.
type source struct {
	pod  client.ObjectKey
	view server.View
	// headStart is added to the age of its sample, so that a group in trouble has its turn sooner.
	headStart time.Duration
}

// sampler asks the primaries of a fleet in turn, so that a large fleet costs the cluster no more than a small one.
type sampler struct {
	ctx   context.Context
	asker cluster.Asker
	clock clock.PassiveClock

	mu       sync.Mutex
	samples  map[client.ObjectKey]sample
	inFlight map[client.ObjectKey]bool
	// forbiddenAt has, for each namespace, when the user was last refused there.
	forbiddenAt map[string]time.Time
}

func newSampler(ctx context.Context, asker cluster.Asker, clk clock.PassiveClock) *sampler {
	return &sampler{
		ctx:         ctx,
		asker:       asker,
		clock:       clk,
		inFlight:    map[client.ObjectKey]bool{},
		forbiddenAt: map[string]time.Time{},
	}
}

// refreshSamples asks the primaries with the oldest samples for new ones, in parallel, and returns the latest sample of
// each pod. It waits only briefly. A slower response is stored when it arrives, and a later call returns it.
func (s *sampler) refreshSamples(ctx context.Context, primaries []source) map[client.ObjectKey]sample {
	ctx, cancel := context.WithTimeout(ctx, optionalDataTimeout)
	defer cancel()

	due := s.claimDueSources(primaries)
	done := make(chan struct{}, len(due))
	for _, primary := range due {
		go func() {
			s.takeSample(primary)
			done <- struct{}{}
		}()
	}

	for range due {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	return maps.Clone(s.samples)
}

// claimDueSources returns the primaries to ask for a new sample now, and marks them as in flight. The oldest samples
// come first, up to the limit of concurrent requests. It also forgets the samples of pods that are no longer primary.
func (s *sampler) claimDueSources(primaries []source) (due []source) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	kept := map[client.ObjectKey]sample{}
	maps.DeleteFunc(s.forbiddenAt, func(_ string, at time.Time) bool { return now.Sub(at) >= forbiddenCacheTime })

	for _, primary := range primaries {
		last, sampled := s.samples[primary.pod]
		if at, refused := s.forbiddenAt[primary.pod.Namespace]; refused {
			kept[primary.pod] = sample{at: at, err: cluster.ErrManagersForbidden}
			continue
		}

		if sampled {
			kept[primary.pod] = last
		}

		if !s.inFlight[primary.pod] && now.Sub(last.at) >= minSampleInterval {
			due = append(due, primary)
		}
	}

	s.samples = kept

	// The head start makes the sample of a server in trouble count as older.
	slices.SortStableFunc(due, func(a, b source) int {
		return kept[a.pod].at.Add(-a.headStart).Compare(kept[b.pod].at.Add(-b.headStart))
	})

	due = due[:min(len(due), maxConcurrentSamples-len(s.inFlight))]
	for _, primary := range due {
		s.inFlight[primary.pod] = true
	}

	return due
}

// takeSample asks a primary's instance manager for its report, and stores the lag and the backup state, or the error.
// If access is forbidden, it records that for the whole namespace.
func (s *sampler) takeSample(primary source) {
	reports, err := status.AskAboutBackups(s.ctx, s.asker, primary.view)

	taken := sample{at: s.clock.Now(), err: err}
	if err == nil {
		taken.fillFromReports(primary.view, reports)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.inFlight, primary.pod)

	s.samples[primary.pod] = taken
	if errors.Is(err, cluster.ErrManagersForbidden) {
		s.forbiddenAt[primary.pod.Namespace] = taken.at
	}
}

// fillFromReports computes the state of the backups, and for a group also the greatest lag, from the instance managers'
// reports.
func (s *sample) fillFromReports(view server.View, reports map[string]managerapi.Report) {
	if view.Group == nil {
		s.backups = status.BackupsOf(view, reports, s.at)
		return
	}

	doc := status.Build(status.Input{Group: view.Group, CommonInput: status.CommonInput{Reports: reports, Now: s.at}})
	s.backups = doc.Backups
	s.lag = greatestLag(doc.Replicas)
}

// greatestLag returns the greatest lag of the secondaries, or nil if that of any is unknown.
func greatestLag(replicas []status.ReplicaRow) (lag *int64) {
	for _, r := range replicas {
		switch {
		case r.NotApplicable:
			// Lag does not apply to this replica.
		case r.Lag == nil:
			return nil
		case lag == nil || *r.Lag > *lag:
			lag = r.Lag
		}
	}

	return lag
}

//go:build linux

package backups

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

const (
	// timelinePause is the least time between two listings of the archive, and pausePerListingDuration is the least
	// ratio of that pause to the listing's duration, up to a pause of timelineMaxAge. The port has no authentication,
	// so these bound the load that callers can cause.
	timelinePause           = 5 * time.Second
	pausePerListingDuration = 10
	// timelineMaxAge is how long a timeline is served. Only a new listing shows that a backup was deleted.
	timelineMaxAge = time.Minute
	// timelineWait is how long a caller waits for a listing. It is below the server's limit for a response.
	timelineWait = 8 * time.Second
)

// timelineCache holds the last listing of the archive, which is called the timeline. It is safe for concurrent use.
type timelineCache struct {
	mu      sync.Mutex
	archive *archive.Archive
	// listing is nil if there is none, and err is its failure.
	listing *backup.Listing
	err     error
	// listingDone is closed when the running listing ends. It is nil if none is running.
	listingDone chan struct{}
	// nextListingAt is the earliest time for another listing, and staleAt is the time from which one is needed.
	nextListingAt, staleAt time.Duration
	// database is the name for which listing was listed, or empty for all.
	database string
	// expiresAt is the time from which listing is no longer served.
	expiresAt time.Duration
	// lossCount counts the calls of discardListing.
	lossCount int
}

// setArchive sets the archive to list, or nil if none is open, and discards the cached listing.
func (c *timelineCache) setArchive(arch *archive.Archive) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.archive = arch
	c.listing = nil
	c.err = nil
	c.staleAt = 0
}

// markStale marks the cached listing of the archive as out of date. It is still served until a new one is allowed.
func (c *timelineCache) markStale() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.staleAt = 0
}

// discardListing discards the cached listing of the archive, and invalidates one that is running. It is called after a
// loss, because both could show a backup that can no longer be restored.
func (c *timelineCache) discardListing() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.listing = nil
	c.staleAt = 0
	c.lossCount++
}

// allowImmediateListing lets the next caller list the archive again at once, without the usual pause between listings.
func (c *timelineCache) allowImmediateListing() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.staleAt = 0
	c.nextListingAt = 0
}

// ServeTimeline responds to an HTTP request with the list of the backups in the archive, as JSON. The list comes from a
// cache. If that needs a new listing, it waits a short time for it, and otherwise responds with status 503.
func (s *Scheduler) ServeTimeline(w http.ResponseWriter, r *http.Request) {
	database := r.URL.Query().Get("database")
	if listingDone := s.listTimeline(database); listingDone != nil {
		timer := time.NewTimer(timelineWait)
		defer timer.Stop()

		select {
		case <-listingDone:
		case <-timer.C:
		case <-r.Context().Done():
		}
	}

	cache := &s.timeline
	cache.mu.Lock()
	listing := cache.listing

	err := cache.err
	isArchiveOpen := cache.archive != nil
	// A listing of another database, or an expired one, is not served.
	if cache.database != database || s.monotonicNow() >= cache.expiresAt {
		listing = nil
		err = nil
	}

	cache.mu.Unlock()
	w.Header().Set("Cache-Control", "no-store")

	switch {
	case err != nil:
		http.Error(w, withRemedy(err).Error(), http.StatusBadGateway)
	case listing != nil:
		current := *listing
		current.Timeline = current.WithLiveDatabases(s.Restorable())
		if database != "" {
			current.Absent = nil // The other databases were not listed.
		}

		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(current) // this fails only if the connection is closed
	case isArchiveOpen:
		w.Header().Set(managerapi.HeaderStillListing, "true")
		http.Error(w, "the archive is being listed; try again in a moment", http.StatusServiceUnavailable)
	default:
		http.Error(w, s.whyNoArchive(), http.StatusServiceUnavailable)
	}
}

// whyNoArchive tells a caller why no archive is open.
func (s *Scheduler) whyNoArchive() string {
	switch summary := s.Summary(); {
	case summary != nil && summary.Mode != backup.ModeManaged:
		return spool.ErrNoStore.Error() +
			", or the pod has not got it yet, which takes about a minute after a change or a recovery"
	case summary != nil && len(summary.Problems) > 0:
		return summary.Problems[0].Message
	}

	return "the instance manager has not opened the archive yet"
}

// listTimeline starts to list the backups in the archive into the cache, unless the cache is fresh or the last listing
// was too recent. An empty database means all databases. It returns a channel that is closed when the running listing
// ends, or nil if none is running.
func (s *Scheduler) listTimeline(database string) <-chan struct{} {
	cache := &s.timeline
	began := s.monotonicNow()

	cache.mu.Lock()
	defer cache.mu.Unlock()

	isAllowed := cache.listingDone == nil && cache.archive != nil && began >= cache.nextListingAt
	isCached := began < cache.staleAt && cache.database == database

	if !isAllowed || isCached {
		return cache.listingDone
	}

	arch := cache.archive
	lossesBefore := cache.lossCount
	done := make(chan struct{})
	cache.listingDone = done
	cache.staleAt = began + timelineMaxAge

	s.postToLoop(func() {
		droppedCertificates := slices.Collect(maps.Keys(s.archiver.certificates.droppedAt))
		claimed := s.Restorable()

		s.archiver.inventory.requestSurvey() // The response says which live logs continue the backups.
		s.archiver.startWorker(time.Hour, func(ctx context.Context) func() {
			timeline, problems, err := arch.Listing(ctx, database, droppedCertificates...)
			timeline.Unusable = archive.DescribeProblems(problems)

			cache.mu.Lock()
			defer cache.mu.Unlock()

			isStillValid := cache.archive == arch && cache.lossCount == lossesBefore
			if isStillValid {
				cache.listing = &timeline
				cache.err = err
				cache.database = database
				cache.expiresAt = s.monotonicNow() + timelineMaxAge
			}

			// A slow listing is followed by a longer pause, which limits the load that callers can cause.
			now := s.monotonicNow()
			pause := max(timelinePause, pausePerListingDuration*(s.monotonicNow()-began))
			cache.nextListingAt = now + min(pause, timelineMaxAge)
			cache.listingDone = nil

			// The listing may show a loss, and the status must not disagree with it. So the callers wait for the report.
			s.postToLoop(func() {
				defer close(done)

				if isStillValid && err == nil && s.archiver.ctx.Err() == nil {
					s.archiver.reader.compareWithListing(timeline.Timeline, claimed, database)
					s.archiver.reporter.publishReport()
				}
			})

			return s.RecheckFiles
		})
	})

	return done
}

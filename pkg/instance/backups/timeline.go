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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

const (
	// timelinePause is the least time between two listings of the archive, and timelineShare is the least ratio of
	// that pause to the listing's duration, up to a pause of timelineAge. The port has no authentication, so these
	// bound the load that callers can cause.
	timelinePause = 5 * time.Second
	timelineShare = 10
	// timelineAge is how long a timeline is served. Only a new listing shows that a backup was deleted.
	timelineAge = time.Minute
	// timelineWait is how long a caller waits for a listing. It is below the server's limit for a response.
	timelineWait = 8 * time.Second
)

// timelineCache holds the last listing of the archive, which is called the timeline. It is safe for concurrent use.
type timelineCache struct {
	mu      sync.Mutex
	archive *archive.Archive
	// text is the listing as JSON, and err is its failure.
	text []byte
	err  error
	// listing is closed when the running listing ends. It is nil if none is running.
	listing chan struct{}
	// next is the earliest time for another listing, and stale is the time from which one is needed.
	next, stale time.Duration
	// database is the name for which text was listed, or empty for all.
	database string
	// expires is the time from which text is no longer served.
	expires time.Duration
	// losses counts the calls of dropAfterLoss.
	losses int
}

// setArchive sets the archive, or nil if there is none.
func (c *timelineCache) setArchive(a *archive.Archive) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.archive = a
	c.text = nil
	c.err = nil
	c.stale = 0
}

// markStale has the next caller start a new listing once the pause is over. Until then the old one is served.
func (c *timelineCache) markStale() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stale = 0
}

// dropAfterLoss discards the timeline and the result of a running listing, because both can show a backup that is gone.
func (c *timelineCache) dropAfterLoss() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.text = nil
	c.stale = 0
	c.losses++
}

// allowImmediateListing lets the next caller begin a listing without a pause.
func (c *timelineCache) allowImmediateListing() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stale = 0
	c.next = 0
}

// ServeTimeline responds with the backup.Listing of the archive. It waits a short time for a new listing, and responds
// with status 503 if it has none by then.
func (s *Scheduler) ServeTimeline(w http.ResponseWriter, r *http.Request) {
	database := r.URL.Query().Get("database")
	if listing := s.listTimeline(database); listing != nil {
		timer := time.NewTimer(timelineWait)
		defer timer.Stop()

		select {
		case <-listing:
		case <-timer.C:
		case <-r.Context().Done():
		}
	}

	cache := &s.timeline
	cache.mu.Lock()
	text := cache.text

	err := cache.err
	isArchiveOpen := cache.archive != nil
	if cache.database != database || s.monotonicNow() >= cache.expires {
		text = nil
		err = nil
	}

	cache.mu.Unlock()
	w.Header().Set("Cache-Control", "no-store")

	switch {
	case err != nil:
		http.Error(w, withRemedy(err).Error(), http.StatusBadGateway)
	case text != nil:
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(text) // this fails only if the connection is closed
	case isArchiveOpen:
		http.Error(w, "the archive is being listed; "+advice.StillListing, http.StatusServiceUnavailable)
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

// listTimeline begins a listing of the archive if one is needed and allowed. It returns a channel that is closed when
// the running listing ends, or nil if none is running.
func (s *Scheduler) listTimeline(database string) <-chan struct{} {
	cache := &s.timeline
	began := s.monotonicNow()

	cache.mu.Lock()
	defer cache.mu.Unlock()

	isAllowed := cache.listing == nil && cache.archive != nil && began >= cache.next
	isCached := began < cache.stale && cache.database == database

	if !isAllowed || isCached {
		return cache.listing
	}

	arch := cache.archive
	lossesBefore := cache.losses
	done := make(chan struct{})
	cache.listing = done
	cache.stale = began + timelineAge

	s.postToLoop(func() {
		droppedCertificates := slices.Collect(maps.Keys(s.archiver.droppedAt))
		s.archiver.startWorker(time.Hour, func(ctx context.Context) func() {
			timeline, _, err := arch.Listing(ctx, database, droppedCertificates...)
			text, _ := json.Marshal(timeline) // cannot fail

			cache.mu.Lock()
			defer cache.mu.Unlock()

			isStillValid := cache.archive == arch && cache.losses == lossesBefore
			if isStillValid {
				cache.text = text
				cache.err = err
				cache.database = database
				cache.expires = s.monotonicNow() + timelineAge
			}

			now := s.monotonicNow()
			pause := max(timelinePause, timelineShare*(s.monotonicNow()-began))
			cache.next = now + min(pause, timelineAge)
			cache.listing = nil
			close(done)

			// The listing may show a loss, and the status must not disagree with it.
			return s.RecheckFiles
		})
	})

	return done
}

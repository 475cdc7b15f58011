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
	// timelinePause is the least time between two listings of the archive, and timelineShare keeps them
	// to one part in so many of the time, up to a pause of timelineAge. The port has no authentication,
	// so this bounds what callers can cause.
	timelinePause = 5 * time.Second
	timelineShare = 10
	// timelineAge is for how long a timeline answers. Only a new listing shows that a backup was deleted.
	timelineAge = time.Minute
	// timelineWait is how long a caller waits for a listing. It is below the server's limit for an answer.
	timelineWait = 8 * time.Second
)

// timelineCache holds the last timeline. It is safe for concurrent use.
type timelineCache struct {
	mu      sync.Mutex
	archive *archive.Archive
	text    []byte
	err     error
	// listing is closed when the listing that is underway ends. None begins before next, and one is
	// needed from stale on.
	listing     chan struct{}
	next, stale time.Duration
	// database is the name for which text was listed, or empty for all, and expires is when it stops answering.
	database string
	expires  time.Duration
	// losses counts the calls of lose.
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

func (c *timelineCache) markStale() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stale = 0
}

// dropAfterLoss drops the timeline and the one that is being listed, which can show a backup that is gone.
func (c *timelineCache) dropAfterLoss() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.text = nil
	c.stale = 0
	c.losses = c.losses + 1
}

// allowImmediateListing lets the next caller begin a listing without a pause.
func (c *timelineCache) allowImmediateListing() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stale = 0
	c.next = 0
}

// ServeTimeline answers with the backup.Listing of the archive.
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

	c := &s.timeline
	c.mu.Lock()
	text := c.text

	err := c.err
	open := c.archive != nil
	if c.database != database || s.monotonicNow() >= c.expires {
		text = nil
		err = nil
	}

	c.mu.Unlock()
	w.Header().Set("Cache-Control", "no-store")

	switch {
	case err != nil:
		http.Error(w, withRemedy(err).Error(), http.StatusBadGateway)
	case text != nil:
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(text) // this fails only if the connection is closed
	case open:
		http.Error(w, "the archive is being listed; "+advice.StillListing, http.StatusServiceUnavailable)
	default:
		http.Error(w, s.whyNoArchive(), http.StatusServiceUnavailable)
	}
}

func (s *Scheduler) whyNoArchive() string {
	switch current := s.Summary(); {
	case current != nil && current.Mode != backup.ModeManaged:
		return spool.ErrNoStore.Error() +
			", or the pod has not got it yet, which takes about a minute after a change or a recovery"
	case current != nil && len(current.Problems) > 0:
		return current.Problems[0].Message
	}

	return "the instance manager has not opened the archive yet"
}

// listTimeline begins a listing if one is needed and allowed. It returns the channel of the one that is
// underway, or nil.
func (s *Scheduler) listTimeline(database string) <-chan struct{} {
	c, began := &s.timeline, s.monotonicNow()
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.listing != nil || c.archive == nil || began < c.next || (began < c.stale && c.database == database) {
		return c.listing
	}

	a := c.archive
	losses := c.losses
	done := make(chan struct{})
	c.listing = done
	c.stale = began + timelineAge
	s.postToLoop(func() {
		dropped := slices.Collect(maps.Keys(s.archiver.droppedAt))
		s.archiver.startWorker(time.Hour, func(ctx context.Context) func() {
			timeline, _, err := a.Listing(ctx, database, dropped...)
			text, _ := json.Marshal(timeline) // cannot fail
			c.mu.Lock()
			defer c.mu.Unlock()

			if c.archive == a && c.losses == losses {
				c.text, c.err, c.database, c.expires = text, err, database, s.monotonicNow()+timelineAge
			}

			c.listing, c.next = nil, s.monotonicNow()+
				min(max(timelinePause, timelineShare*(s.monotonicNow()-began)), timelineAge)
			close(done)

			return s.Recheck
		})
	})

	return done
}

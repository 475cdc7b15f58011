package disks

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// The wait after a refusal doubles from minBackoff to maxBackoff. It stays short because the volume keeps filling
// after a person has raised the quota.
const minBackoff, maxBackoff = 30 * time.Second, 5 * time.Minute

// Refusals remembers the automatic expansions that the API server has refused, by PVC. The zero value is ready, and it
// is safe for concurrent use.
type Refusals struct {
	mu   sync.Mutex
	last map[types.UID]refusal
}

type refusal struct {
	err        error
	generation int64
	until      time.Time
	backoff    time.Duration
}

// ActiveRefusal returns the error of the last refusal for a PVC while no new attempt is due. It returns nil once the
// backoff has passed or the spec has another generation.
func (r *Refusals) ActiveRefusal(claim types.UID, generation int64, now time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	if last := r.last[claim]; last.generation == generation && now.Before(last.until) {
		return last.err
	}

	return nil
}

// Add records a refusal. It forgets the refusals whose backoff ended long ago.
func (r *Refusals) Add(claim types.UID, generation int64, now time.Time, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.last == nil {
		r.last = map[types.UID]refusal{}
	}

	maps.DeleteFunc(r.last, func(_ types.UID, old refusal) bool { return now.Sub(old.until) > maxBackoff })
	backoff := min(max(2*r.last[claim].backoff, minBackoff), maxBackoff)
	r.last[claim] = refusal{err: err, generation: generation, until: now.Add(backoff), backoff: backoff}
}

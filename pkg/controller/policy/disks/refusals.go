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
	mu      sync.Mutex
	byClaim map[types.UID]refusal
}

type refusal struct {
	err        error
	generation int64
	retryAt    time.Time
	backoff    time.Duration
}

// ActiveRefusal returns the error with which the API server last refused to expand a PVC, as long as the operator must
// wait before it tries again. It returns nil once that wait is over, or the spec has changed.
func (r *Refusals) ActiveRefusal(claim types.UID, generation int64, now time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	if last := r.byClaim[claim]; last.generation == generation && now.Before(last.retryAt) {
		return last.err
	}

	return nil
}

// Add records that the API server has refused to expand a PVC. Each refusal doubles the wait before the next attempt,
// up to maxBackoff. Refusals whose wait ended long ago are forgotten.
func (r *Refusals) Add(claim types.UID, generation int64, now time.Time, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.byClaim == nil {
		r.byClaim = map[types.UID]refusal{}
	}

	maps.DeleteFunc(r.byClaim, func(_ types.UID, old refusal) bool { return now.Sub(old.retryAt) > maxBackoff })
	backoff := min(max(2*r.byClaim[claim].backoff, minBackoff), maxBackoff)
	r.byClaim[claim] = refusal{err: err, generation: generation, retryAt: now.Add(backoff), backoff: backoff}
}

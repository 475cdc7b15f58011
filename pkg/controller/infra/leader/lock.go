package leader

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/utils/clock"
)

const (
	// Duration is how long other controllers respect a renewal. One takes over at once after a clean
	// shutdown, and otherwise after 7 to 11.4 s: it polls every 1 to 2.2 s, and counts from when it saw
	// the renewal. That is before a silent primary's write lease has expired in any timing profile (14 s
	// in Fast), so losing the leader's node delays no failover.
	Duration = 7 * time.Second
	// RetryPeriod is the pause between two requests.
	RetryPeriod = time.Second
	// GiveUpAfter is how long a leader stays without any renewal. Its metrics must not hide that no controller works.
	GiveUpAfter = 2 * time.Minute
	// heldFor is how long after a renewal was sent no other controller can lead, less a margin.
	heldFor = Duration - time.Second
	// A request gets shortLimit, so that a lost one delays no takeover, or longLimit if the last of its kind was slow.
	shortLimit, longLimit = 2500 * time.Millisecond, 15 * time.Second
)

// ErrTakenOver means that another controller has got the lock that this one held.
var ErrTakenOver = errors.New("another controller has taken the leader Lease")

// Lock is the lock for client-go's leader election, which calls it from one goroutine.
type Lock struct {
	resourcelock.Interface
	clock clock.WithDelayedExecution
	log   logr.Logger

	slowRead, slowWrite bool
	// alive ends when another holder is seen.
	alive context.Context
	lose  context.CancelFunc

	mu sync.Mutex
	// term ends at until, unless a renewal comes first. It is nil before the first one.
	term   context.Context
	end    context.CancelFunc
	until  time.Time
	expiry clock.Timer
}

// NewLock wraps the lock on the API server.
func NewLock(stored resourcelock.Interface, clk clock.WithDelayedExecution, log logr.Logger) *Lock {
	l := &Lock{Interface: stored, clock: clk, log: log}
	l.alive, l.lose = context.WithCancel(context.Background())

	return l
}

// Get implements resourcelock.Interface.
func (l *Lock) Get(ctx context.Context) (record *resourcelock.LeaderElectionRecord, raw []byte, err error) {
	l.limited(ctx, &l.slowRead, func(ctx context.Context) { record, raw, err = l.Interface.Get(ctx) })
	l.mu.Lock()
	defer l.mu.Unlock()

	if err == nil && l.term != nil && record.HolderIdentity != l.Identity() {
		l.lose()
	}

	return record, raw, err
}

// Create implements resourcelock.Interface.
func (l *Lock) Create(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	return l.write(ctx, r, l.Interface.Create)
}

// Update implements resourcelock.Interface.
func (l *Lock) Update(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	return l.write(ctx, r, l.Interface.Update)
}

func (l *Lock) write(
	ctx context.Context,
	r resourcelock.LeaderElectionRecord,
	send func(context.Context, resourcelock.LeaderElectionRecord) error,
) (err error) {
	if l.alive.Err() != nil {
		return ErrTakenOver // client-go would release the other's lock when it stops
	}

	// Candidates go by the stored duration. client-go's own must be longer than GiveUpAfter.
	r.LeaseDurationSeconds = min(r.LeaseDurationSeconds, int(Duration/time.Second))
	sent := l.clock.Now()
	r.RenewTime.Time = sent // client-go repeats a record, and candidates count only from one that differs
	l.limited(ctx, &l.slowWrite, func(ctx context.Context) { err = send(ctx, r) })

	if err == nil && r.HolderIdentity == l.Identity() {
		l.holdUntil(sent.Add(heldFor))
	}

	return err
}

func (l *Lock) limited(ctx context.Context, slow *bool, request func(context.Context)) {
	limit := shortLimit
	began := l.clock.Now()

	if *slow {
		limit = longLimit
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	request(ctx)
	*slow = l.clock.Since(began) > shortLimit/2
}

func (l *Lock) holdUntil(until time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.term == nil || !l.expiry.Stop() {
		l.term, l.end = context.WithCancel(l.alive)
	}

	end := l.end
	l.until = until
	l.expiry = l.clock.AfterFunc(until.Sub(l.clock.Now()), func() {
		end()
		l.log.Info("the leader Lease was not renewed in time: only failovers go on until the next renewal")
	})
}

// held returns the present term, or nil if another controller may lead.
func (l *Lock) held() context.Context {
	l.mu.Lock()
	defer l.mu.Unlock()

	if !l.clock.Now().Before(l.until) || l.term.Err() != nil {
		return nil
	}

	return l.term
}

// Start returns ErrTakenOver as soon as that is so, which stops the manager. It implements manager.Runnable.
func (l *Lock) Start(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-l.alive.Done():
		return ErrTakenOver
	}
}

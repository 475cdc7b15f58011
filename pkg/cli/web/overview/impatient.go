package overview

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// optionalDataTimeout is how long a look waits for what it can do without.
const optionalDataTimeout = 300 * time.Millisecond

// failFastAsker asks the instance managers of one group. It waits only briefly for one that failed last time,
// and repeats that failure while the request continues. Otherwise a dead node would slow the page down
// just when there is a failover to watch.
type failFastAsker struct {
	ctx   context.Context
	asker cluster.Asker
	clock clock.PassiveClock

	mu   sync.Mutex
	pods map[string]*requestState
}

// requestState is the state of the requests to one instance manager.
type requestState struct {
	// pending is nil unless a request is on its way.
	pending chan cluster.Answer
	failure error
	at      time.Time
}

func newFailFastAsker(ctx context.Context, asker cluster.Asker, clk clock.PassiveClock) *failFastAsker {
	return &failFastAsker{ctx: ctx, asker: asker, clock: clk, pods: map[string]*requestState{}}
}

func (a *failFastAsker) stateOf(pod string) *requestState {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.pods[pod] == nil {
		a.pods[pod] = &requestState{}
	}

	return a.pods[pod]
}

// Report implements cluster.Asker. It must not be called twice at once for the same pod.
func (a *failFastAsker) Report(ctx context.Context, namespace, pod string) (managerapi.Report, error) {
	p := a.stateOf(pod)
	if errors.Is(p.failure, cluster.ErrManagersForbidden) && a.clock.Since(p.at) < forbiddenCacheTime {
		return managerapi.Report{}, p.failure
	}

	if p.pending == nil {
		pending := make(chan cluster.Answer, 1)
		p.pending = pending
		go func() { pending <- cluster.AskManagers(a.ctx, a.asker, namespace, []string{pod})[pod] }()
	}

	if p.failure != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, optionalDataTimeout)
		defer cancel()
	}

	select {
	case x := <-p.pending:
		p.pending, p.failure, p.at = nil, x.Err, a.clock.Now()
		return x.Report, x.Err
	case <-ctx.Done():
		if p.failure == nil {
			p.failure = ctx.Err()
		}

		return managerapi.Report{}, p.failure
	}
}

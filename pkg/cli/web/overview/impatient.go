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

// briefly is how long a look waits for what it can do without.
const briefly = 300 * time.Millisecond

// impatient asks the instance managers of one group. It waits only briefly for one that failed last time,
// and repeats that failure while the request continues. Otherwise a dead node would slow the page down
// just when there is a failover to watch.
type impatient struct {
	ctx   context.Context
	asker cluster.Asker
	clock clock.PassiveClock

	mu   sync.Mutex
	pods map[string]*asked
}

// asked is the state of the requests to one instance manager.
type asked struct {
	// pending is nil unless a request is on its way.
	pending chan cluster.Answer
	failure error
	at      time.Time
}

func newImpatient(ctx context.Context, asker cluster.Asker, clk clock.PassiveClock) *impatient {
	return &impatient{ctx: ctx, asker: asker, clock: clk, pods: map[string]*asked{}}
}

func (a *impatient) of(pod string) *asked {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.pods[pod] == nil {
		a.pods[pod] = &asked{}
	}

	return a.pods[pod]
}

// Report implements cluster.Asker. It must not be called twice at once for the same pod.
func (a *impatient) Report(ctx context.Context, namespace, pod string) (managerapi.Report, error) {
	p := a.of(pod)
	if errors.Is(p.failure, cluster.ErrManagersForbidden) && a.clock.Since(p.at) < refusalHolds {
		return managerapi.Report{}, p.failure
	}

	if p.pending == nil {
		pending := make(chan cluster.Answer, 1)
		p.pending = pending
		go func() { pending <- cluster.AskManagers(a.ctx, a.asker, namespace, []string{pod})[pod] }()
	}

	if p.failure != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, briefly)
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

//go:build linux

package commitrule

import (
	"context"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// joiningCount counts the databases that are joining the group while commits proceed without the secondaries.
type joiningCount struct {
	mu    sync.Mutex
	count int
}

func (a *joiningCount) addDatabase() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.count++
}

func (a *joiningCount) hasDatabases() bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	return a.count > 0
}

// removeDatabase decrements the count, and calls over if no database is joining anymore.
func (a *joiningCount) removeDatabase(over func()) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.count--; a.count == 0 {
		over()
	}
}

// asideRenewInterval is how often WithoutSecondaries renews its requests to exclude the secondaries from commits.
const asideRenewInterval = AsideFor / 3

// WithoutSecondaries lets commits proceed without the secondaries until done is called. If the policy requires
// secondaries it does nothing, and the joining database is unavailable meanwhile.
func (keeper *Reconciler) WithoutSecondaries(ctx context.Context) (done func(), err error) {
	var others []string
	for _, r := range keeper.Replicas() {
		if r.Mode == ag.ModeSynchronous && r.Name != keeper.Identity.Pod {
			others = append(others, r.Name)
		}
	}

	if !keeper.HasLease() || keeper.Config.Commit.Required || len(others) == 0 {
		return func() {}, nil
	}

	keeper.joining.addDatabase()
	leave := func() { keeper.joining.removeDatabase(func() { keeper.asideRequests.removeReplicas(others) }) }
	ask := func() (running bool, err error) {
		for _, name := range others {
			switch a := keeper.LetAside(ag.AsideTask{Replica: name}); a.State {
			case ag.TaskRunning:
				running = true
			case ag.TaskRefused:
				return false, &ag.Error{
					Kind:    ag.ErrUnreachable,
					Message: "commits cannot go on without the secondaries now: " + a.Error.Message,
				}
			case ag.TaskDone, ag.TaskFailed:
			}
		}

		return running, nil
	}
	waiting, cancel := context.WithTimeout(ctx, keeper.asideTimeoutWithoutStop())
	defer cancel()

	for {
		running, err := ask()
		if err != nil {
			leave()
			return func() {}, err
		}

		if !running {
			break
		}

		if !local.Sleep(waiting, AsideEvery) {
			leave()

			return func() {}, &ag.Error{
				Kind:    ag.ErrUnreachable,
				Message: "commits do not go on without the secondaries yet",
			}
		}
	}

	ctx, stop := context.WithCancel(ctx)
	go func() {
		for local.Sleep(ctx, asideRenewInterval) {
			_, err := ask()
			keeper.LogOnce("commits beside a database that joins", err)
		}
	}()

	return func() { stop(); leave() }, nil
}

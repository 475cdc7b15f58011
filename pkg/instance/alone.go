//go:build linux

package instance

import (
	"context"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// alones counts the databases that join while commits go on without the secondaries.
type alones struct {
	mu sync.Mutex
	n  int
}

func (a *alones) enter() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.n++
}

func (a *alones) any() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.n > 0
}

// leave calls over when the last one has joined.
func (a *alones) leave(over func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.n--; a.n == 0 {
		over()
	}
}

// aloneAgain is how often the secondaries are asked to stay aside while a database joins.
const aloneAgain = asideFor / 3

// alone lets commits go on without the secondaries until done is called. Where each commit has to wait for them, the
// database that joins is closed meanwhile.
func (keeper *commitKeeper) alone(ctx context.Context) (done func(), err error) {
	var others []string
	for _, r := range keeper.Replicas() {
		if r.Mode == ag.ModeSynchronous && r.Name != keeper.Identity.Pod {
			others = append(others, r.Name)
		}
	}
	if !keeper.HasLease() || keeper.Config.Commit.Required || len(others) == 0 {
		return func() {}, nil
	}
	keeper.alones.enter()
	leave := func() { keeper.alones.leave(func() { keeper.asides.back(others) }) }
	ask := func() (running bool, err error) {
		for _, name := range others {
			switch a := keeper.letAside(ag.AsideTask{Replica: name}); a.State {
			case ag.TaskRunning:
				running = true
			case ag.TaskRefused:
				return false, &ag.Error{Kind: ag.ErrUnreachable, Message: "commits cannot go on without the secondaries now: " + a.Error.Message}
			case ag.TaskDone, ag.TaskFailed:
			}
		}
		return running, nil
	}
	waiting, cancel := context.WithTimeout(ctx, asidePatience)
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
		if !local.Sleep(waiting, asideEvery) {
			leave()
			return func() {}, &ag.Error{Kind: ag.ErrUnreachable, Message: "commits do not go on without the secondaries yet"}
		}
	}
	ctx, stop := context.WithCancel(ctx)
	go func() {
		for local.Sleep(ctx, aloneAgain) {
			_, err := ask()
			keeper.LogOnce("commits beside a database that joins", err)
		}
	}()
	return func() { stop(); leave() }, nil
}

package wiring

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
)

// newWatcher returns a watcher of idle groups whose change polls share the connections that the passes keep open.
// The returned function cancels all change polls.
func newWatcher(options Options, sessions *sessionPool, managers managerConnector) (*idle.Watcher, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	managers.useCachedCredentials = true

	return idle.New(idle.Options{
		Interval: options.IdleInterval,
		Wake:     options.Wake,
		BySQL:    options.PollBySQL,
		OnPoll:   options.OnPoll,
		Clock:    options.Clock,
		Reader:   observe.Observer{Servers: sessions, Managers: managers, Clock: options.Clock},
		Managers: managers,
		Go:       func(pollLoop func(context.Context)) { go pollLoop(ctx) },
	}), cancel
}

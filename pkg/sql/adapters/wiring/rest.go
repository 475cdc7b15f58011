package wiring

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
)

// newWatcher wires the glances to the connections that the passes keep. The function ends them all.
func newWatcher(o Options, sessions *sessionPool, m managerConnector) (*idle.Watcher, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	m.useCachedCredentials = true

	return idle.New(idle.Options{
		Interval: o.RestInterval,
		Wake:     o.Wake,
		BySQL:    o.PollBySQL,
		OnPoll:   o.OnPoll,
		Clock:    o.Clock,
		Reader:   observe.Observer{Servers: sessions, Managers: m, Clock: o.Clock},
		Managers: m,
		Go:       func(glances func(context.Context)) { go glances(ctx) },
	}), cancel
}

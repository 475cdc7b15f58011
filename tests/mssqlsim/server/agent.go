package server

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

// jobSession is the session of a job's step: there is no connection to close.
type jobSession struct {
	t      *tsql.Session
	cancel context.CancelFunc
}

func (j *jobSession) kill(*engine.Error) {
	j.t.Kill()
	j.cancel()
}

// runJob carries out a job of the agent beside everything else.
func (s *Server) runJob(ctx context.Context, e engine.RunJob) {
	s.jobs.Go(func() {
		tsql.RunJob(ctx, s.host, e, func(ctx context.Context, t *tsql.Session) (context.Context, func()) {
			ctx, cancel := context.WithCancel(ctx)
			one := &jobSession{t: t, cancel: cancel}
			s.sessions.add(t.ID(), one)

			return ctx, func() {
				s.sessions.remove(t.ID(), one)
				cancel()
			}
		})
	})
}

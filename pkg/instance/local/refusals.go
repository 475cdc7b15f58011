//go:build linux

package local

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// WatchRefusals returns a function like dial, whose sessions report to [Server.RefusedStatements].
func (srv *Server) WatchRefusals(dial DialFunc) DialFunc {
	return func(ctx context.Context, user, password string) (mssql.Conn, error) {
		conn, err := dial(ctx, user, password)
		if err != nil {
			return nil, err
		}

		return srv.refusals.Watch(srv.Identity.Pod, conn), nil
	}
}

// RefusedStatements returns the statements that the server keeps refusing. They include a health check whose answer
// cannot be understood, and any refusal that leaves a primary without its write lease.
func (srv *Server) RefusedStatements(facts *Facts) []ag.RefusedStatement {
	refused := withRefusal(srv.refusals.Persistent(srv.Identity.Pod), tsql.Diagnostics(), facts.HealthCheckError)
	if facts.RenewalError == nil || facts.LastRole != ag.RolePrimary {
		return refused
	}

	renewal := tsql.RenewWriteLease(tsql.Guard{Group: srv.Config.Group}, srv.Config.Timing.WriteLease.Duration)

	return withRefusal(refused, renewal, facts.RenewalError)
}

// withRefusal adds the failure of a batch to a list, unless it is nil or the list has that batch.
func withRefusal(refused []ag.RefusedStatement, batch string, failure *ag.Error) []ag.RefusedStatement {
	isOfBatch := func(listed ag.RefusedStatement) bool { return listed.Name == tsql.NameOf(batch) }
	if failure == nil || slices.ContainsFunc(refused, isOfBatch) {
		return refused
	}

	return append(refused, mssql.DescribeRefusal(batch, failure))
}

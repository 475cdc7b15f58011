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
// cannot be understood.
func (srv *Server) RefusedStatements(facts *Facts) []ag.RefusedStatement {
	refused := srv.refusals.Persistent(srv.Identity.Pod)
	if facts.HealthCheckError == nil {
		return refused
	}

	healthCheck := mssql.DescribeRefusal(tsql.Diagnostics(), facts.HealthCheckError)
	if slices.ContainsFunc(refused, func(other ag.RefusedStatement) bool { return other.Name == healthCheck.Name }) {
		return refused
	}

	return append(refused, healthCheck)
}

package observe

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Query returns the result sets of [tsql.Observe], without the details that the server refuses.
func Query(ctx context.Context, conn mssql.Conn, group string) ([]mssql.Result, error) {
	return fullQuery(group).run(ctx, conn)
}

// observationQuery is a T-SQL batch with the number of result sets that it must return.
type observationQuery struct {
	batch      string
	resultSets int

	// without returns the batch without some details. It is nil if the batch has none, and group is then unused.
	without func(tsql.Details) string
	group   string
}

// fullQuery returns the query that reads a server's role, replicas, databases, endpoint and seeding.
func fullQuery(group string) observationQuery {
	return queryWithDetails(group, tsql.ObserveSets, func(omitted tsql.Details) string {
		return tsql.ObserveWithout(group, omitted)
	})
}

// essentialQuery is [fullQuery] without any detail.
func essentialQuery(group string) observationQuery {
	return observationQuery{batch: tsql.ObserveWithout(group, tsql.AllDetails()), resultSets: tsql.ObserveSets}
}

// errDetailsHang counts as a refusal, because the server does answer the query without its details.
var errDetailsHang = &ag.Error{Kind: ag.ErrMsg, Message: "the server answers in time only without the statistics"}

// halfQueries returns the two queries whose results together are those of [fullQuery].
func halfQueries(group string) (first, second observationQuery) {
	first = queryWithDetails(group, tsql.ObserveFirstHalfSets, func(omitted tsql.Details) string {
		batch, _ := tsql.ObserveInHalves(group, omitted)
		return batch
	})
	second = queryWithDetails(group, tsql.ObserveSets-tsql.ObserveFirstHalfSets, func(omitted tsql.Details) string {
		_, batch := tsql.ObserveInHalves(group, omitted)
		return batch
	})

	return first, second
}

func queryWithDetails(group string, resultSets int, without func(tsql.Details) string) observationQuery {
	return observationQuery{batch: without(nil), resultSets: resultSets, without: without, group: group}
}

// run sends the query. A server that accepts it gets no other. After a refusal, run repeats the query without the
// details that fail alone, and at last without any. It remembers nothing, so a detail returns as soon as it works.
func (q observationQuery) run(ctx context.Context, conn mssql.Conn) ([]mssql.Result, error) {
	results, err := conn.Query(ctx, q.batch)
	if q.without == nil || !mssql.IsRefusal(err) {
		return results, err
	}

	failing := slices.DeleteFunc(tsql.AllDetails(), func(detail tsql.Detail) bool {
		return conn.Exec(ctx, tsql.TryDetail(q.group, detail)) == nil
	})
	if results, err := conn.Query(ctx, q.without(failing)); !mssql.IsRefusal(err) {
		return results, err
	}

	return conn.Query(ctx, q.without(tsql.AllDetails()))
}

// mayBeSeeding stands in for the seedings that a primary has not reported. A connected replica may be receiving each
// copy that has not joined, unless the replica itself shows that it has no such database, or an open one.
func mayBeSeeding(remote ag.Remote, local ag.Local) bool {
	return remote.Connected && slices.ContainsFunc(remote.Databases, func(wanted ag.Database) bool {
		hasPartialCopy := slices.ContainsFunc(local.UserDatabases, func(db ag.UserDatabase) bool {
			return db.Name == wanted.Name && db.State != ag.DatabaseOnline
		})

		return !wanted.Joined && (hasPartialCopy || local.Reach != ag.ReachOK)
	})
}

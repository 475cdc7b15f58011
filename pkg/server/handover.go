package server

import (
	"cmp"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// DescribeHandover says which standbys have taken over from a closed server.
func DescribeHandover(closure v1alpha1.Closure) string {
	var clauses []string
	for _, takeover := range closure.Takeovers() {
		clauses = append(clauses, DescribeTakeover(takeover))
	}

	return cmp.Or(strings.Join(clauses, ", and "), DescribeTakeover(v1alpha1.Takeover{Standby: closure.Standby}))
}

// DescribeTakeover says that a standby has taken over, and names its databases unless it follows all.
func DescribeTakeover(takeover v1alpha1.Takeover) string {
	const maxNamed = 5

	clause := cmp.Or(takeover.Standby, "a standby") + " has taken over"
	if len(takeover.Databases) == 0 {
		return clause
	}

	return clause + " " + humanize.Some(takeover.Databases, maxNamed)
}

// HasHandedOverOnlySome reports whether the standbys of a closed server are known to follow only some databases, so
// that another standby can take over the rest.
func HasHandedOverOnlySome(closure v1alpha1.Closure) bool {
	takeovers := closure.Takeovers()

	return len(takeovers) > 0 && len(takeovers[0].Databases) > 0
}

package upload

import (
	"net/url"
	"time"
)

// PathPlan is on the probe port of an instance manager. It answers a [PlanQuery] with a backup.RestorePlan. A plan
// without a database and without obstacles means that SQL Server needs the whole files to read their headers.
const PathPlan = "/import-plan"

// PlanTimeout bounds a plan. SQL Server reads the headers of thousands of files in that time.
const PlanTimeout = 10 * time.Minute

// PlanQuery asks what the import of an upload would do.
type PlanQuery struct {
	ID string
	// Name is that of the new database, and Database that in the files. Both can be empty.
	Name, Database string
}

// Values returns the query's form in a URL.
func (q PlanQuery) Values() url.Values {
	return url.Values{"upload": {q.ID}, "name": {q.Name}, "database": {q.Database}}
}

// ParsePlanQuery is the reverse of [PlanQuery.Values].
func ParsePlanQuery(v url.Values) PlanQuery {
	return PlanQuery{ID: v.Get("upload"), Name: v.Get("name"), Database: v.Get("database")}
}

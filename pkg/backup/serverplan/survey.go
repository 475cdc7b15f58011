package serverplan

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// Survey returns the databases and objects that a plan for the latest moment has. It plans no database, so the result
// has no times and sizes, and a Failure only for a database without backups.
func Survey(ctx context.Context, a *archive.Archive, request Request) (Plan, Objects, error) {
	p := planner{archive: a, request: request, Plan: Plan{Archive: a.Info().ID}}
	if err := p.findObjects(ctx); err != nil {
		return Plan{}, Objects{}, err
	}

	listed, _, err := a.DatabasesAt(ctx, request.At)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	listed = slices.DeleteFunc(listed, p.isSystemDatabase)

	found, err := p.selectRequested(p.existingDatabases(listed), listed)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	for _, c := range found {
		p.Databases = append(p.Databases, c.Database)
		p.Notes = append(p.Notes, c.notes...)
	}

	p.noteContainment()

	var excluded []string
	for _, d := range p.Excluded {
		excluded = append(excluded, d.Name)
	}

	if len(excluded) > 0 {
		p.addNote("these databases are excluded from backups or not online, and are not restored: %s",
			ListNames(excluded))
	}

	return p.Plan, p.objects, nil
}

// CompareWithEarlier compares a database of an earlier survey, was, with this survey and its objects. The database is
// gone only if another one has taken its name, or if the server set no longer lists it among those that get backups.
// Otherwise now is what is known about it.
func (p Plan) CompareWithEarlier(objects Objects, was Database) (now Database, gone bool) {
	i := slices.IndexFunc(p.Databases, func(d Database) bool { return d.Name == was.Name })
	if i < 0 {
		isStillListed := slices.ContainsFunc(objects.Databases, func(d serverset.Database) bool {
			return d.Name == was.Name && !d.Excluded
		})

		return was, p.Set != "" && !isStillListed
	}

	now = p.Databases[i]
	if was.Failure != "" {
		return now, false
	}

	hasBackups := now.Failure == ""

	isAnotherDatabase := !strings.EqualFold(now.Family, was.Family) || (hasBackups && now.Server != was.Server)
	if isAnotherDatabase {
		return was, true
	}

	if hasBackups {
		was.Owner = now.Owner
		was.Outside = now.Outside
	}

	return was, false
}

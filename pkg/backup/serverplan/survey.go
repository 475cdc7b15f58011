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
func Survey(ctx context.Context, a *archive.Archive, r Request) (Plan, Objects, error) {
	p := planner{archive: a, request: r, Plan: Plan{Archive: a.Info().ID}}
	if err := p.findObjects(ctx); err != nil {
		return Plan{}, Objects{}, err
	}

	listed, _, err := a.DatabasesAt(ctx, r.At)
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
		p.addNote("these databases are excluded from backups or not online, and are not restored: %s", Some(excluded))
	}

	return p.Plan, p.objects, nil
}

// Fate says what a survey shows of a database that an earlier one has found. It is gone only if another
// database has its name, or the server's own list does not have it among those with backups. Otherwise
// now is what is known about it.
func (p Plan) Fate(o Objects, was Database) (now Database, gone bool) {
	i := slices.IndexFunc(p.Databases, func(d Database) bool { return d.Name == was.Name })
	if i < 0 {
		return was, p.Set != "" &&
			!slices.ContainsFunc(o.Databases, func(d serverset.Database) bool {
				return d.Name == was.Name && !d.Excluded
			})
	}

	switch now = p.Databases[i]; {
	case was.Failure != "":
		return now, false
	case !strings.EqualFold(now.Family, was.Family), now.Failure == "" && now.Server != was.Server:
		return was, true
	case now.Failure == "":
		was.Owner = now.Owner
		was.Outside = now.Outside
	}

	return was, false
}

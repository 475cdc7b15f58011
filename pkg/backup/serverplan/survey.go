package serverplan

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// Survey returns the databases, logins and jobs that a restore to the latest moment would bring back. It does not work
// out which backups to restore. So the plan has no times and sizes, and a Failure only for a database without backups.
func Survey(ctx context.Context, source *archive.Archive, request Request) (Plan, Objects, error) {
	p := planner{archive: source, request: request, Plan: Plan{Archive: source.Info().ID}}
	if err := p.loadServerObjects(ctx); err != nil {
		return Plan{}, Objects{}, err
	}

	if err := p.noteLostServerSet(ctx, request.NamedServerSet); err != nil {
		return Plan{}, Objects{}, err
	}

	listed, err := p.listUserDatabases(ctx)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	candidates, err := p.selectRequested(p.existingDatabases(listed), listed)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	for _, c := range candidates {
		p.Databases = append(p.Databases, c.Database)
		p.Notes = append(p.Notes, c.notes...)
	}

	if err := p.noteFilesWithoutManifests(ctx, candidates, listed); err != nil {
		return Plan{}, Objects{}, err
	}

	p.noteContainment()

	if why := p.whyTooManyDatabases(); why != "" {
		p.addNote("%s: after the cutover, the others stay on one server", why)
	}

	var excluded []string
	for _, d := range p.Excluded {
		excluded = append(excluded, d.Name)
	}

	if len(excluded) > 0 {
		p.addNote("these databases are excluded from backups or not online, and are not restored: %s",
			ListNames(excluded))
	}

	return p.result(), p.objects, nil
}

// noteFilesWithoutManifests names the newest backups that have lost their manifests. A standby's polls list only
// manifests, and so cannot see them.
func (p *planner) noteFilesWithoutManifests(
	ctx context.Context,
	candidates []*candidate,
	listed []archive.Listed,
) error {
	err := forEachCandidate(ctx, candidates, func(ctx context.Context, c *candidate) error {
		database := archive.Database{Name: c.Name, Family: c.Family, Server: c.Server}
		i := slices.IndexFunc(listed, func(l archive.Listed) bool { return l.Database == database })

		shortfall, err := p.archive.ShortfallOf(ctx, listed[i])
		if shortfall != nil && (p.request.UploadedBy.IsZero() || !shortfall.UploadedAt.After(p.request.UploadedBy)) {
			c.shortfall = shortfall
		}

		return err
	})
	if err != nil {
		return err
	}

	p.noteShortfalls(candidates)

	if len(p.request.Databases) > 0 {
		return nil
	}

	return p.noteMissingDatabases(ctx, listed, nil)
}

// CompareWithEarlier checks whether a database from an earlier survey of the archive still exists in this plan, and
// returns its updated entry. The database is gone if another one has taken its name, or if the server no longer lists
// it among those that get backups.
func (p Plan) CompareWithEarlier(objects Objects, earlier Database) (current Database, gone bool) {
	i := slices.IndexFunc(p.Databases, func(d Database) bool { return d.Name == earlier.Name })
	if i < 0 {
		isStillListed := slices.ContainsFunc(objects.Databases, func(d serverset.Database) bool {
			return d.Name == earlier.Name && !d.Excluded
		})

		// p.Set is empty if the archive has no list of the server's databases. Nothing then proves one gone.
		return earlier, p.Set != "" && !isStillListed
	}

	current = p.Databases[i]
	// The database had no backups before, so the current entry replaces the earlier one.
	if earlier.Failure != "" {
		return current, false
	}

	hasBackups := current.Failure == ""

	isAnotherDatabase := !strings.EqualFold(current.Family, earlier.Family) ||
		(hasBackups && current.Server != earlier.Server)
	if isAnotherDatabase {
		return earlier, true
	}

	if hasBackups {
		earlier.Owner = current.Owner
		earlier.Outside = current.Outside
		earlier.EndsEncrypted = current.EndsEncrypted
	}

	return earlier, false
}

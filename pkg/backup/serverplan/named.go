package serverplan

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// findArchiveWithBackup returns the archive of a server that has a named backup, or else its newest one.
func findArchiveWithBackup(
	ctx context.Context,
	from store.Store,
	all []archive.Summary,
	newest archive.Summary,
	name string,
) (archive.Summary, error) {
	var found []archive.Summary
	for _, s := range archivesWithUserData(all, func(s archive.Summary) bool {
		return s.Name == newest.Name && s.Namespace == newest.Namespace
	}) {
		a, err := archive.Open(ctx, from, s.ID)
		if err != nil {
			return s, err
		}

		if names, err := a.Names(ctx); err != nil {
			return s, err
		} else if slices.Contains(names, name) {
			found = append(found, s)
		}
	}

	if len(found) > 1 {
		return newest, newRefusal(backup.ObstacleArchive, "several archives have a backup named "+name,
			remedyListingArchives(found))
	}

	return append(found, newest)[0], nil
}

// readBackup reads the named backup of the request, whose time chooses the logins and jobs.
func (p *planner) readBackup(ctx context.Context) (err error) {
	p.namedBackup, err = p.archive.Named(ctx, p.request.Backup)
	if e, ok := errors.AsType[*archive.NamedError](err); ok {
		return &Refusal{Obstacle: e.Obstacle}
	}

	p.request.At = p.namedBackup.Taken
	p.Until = p.namedBackup.Taken

	return err
}

// planBackup plans the databases of the named backup.
func (p *planner) planBackup(ctx context.Context) error {
	var found []*candidate
	var listed []archive.Listed
	for i := range p.namedBackup.Sets {
		if l := (archive.Listed{Database: p.namedBackup.Sets[i].Database}); !p.isSystemDatabase(l) {
			d, known := p.findInServerSet(l)
			found = append(found, p.newCandidate(l, d, known))
			listed = append(listed, l)
		}
	}

	if len(found) == 0 {
		return newRefusal(backup.ObstacleDatabase, "backup "+p.namedBackup.Name+" has only system databases",
			"choose another backup")
	}

	for _, d := range p.objects.Databases {
		if !p.isSetAfterRequestedTime() &&
			!p.isGroupSystemDatabase(d.Name) &&
			!slices.ContainsFunc(found, func(c *candidate) bool { return c.Name == d.Name }) {
			p.Excluded = append(p.Excluded, archive.Database{Name: d.Name, Family: d.Family})
		}
	}

	found, err := p.selectRequested(found, listed)
	if err != nil {
		return err
	}

	err = forEachCandidate(ctx, found, func(ctx context.Context, c *candidate) error {
		plan, err := p.archive.PlanNamed(ctx, p.namedBackup, c.Name)
		if e, ok := errors.AsType[*archive.NamedError](err); ok {
			c.Failure = e.Message
			err = nil
		}

		c.applyPlan(plan, backup.NoMoment())

		return err
	})
	if err != nil {
		return err
	}

	return p.finishPlan(ctx, found)
}

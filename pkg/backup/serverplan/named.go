package serverplan

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// findArchiveWithBackup returns the server's archive that has the backup called name, or newest if none has. newest is
// the newest archive of that server.
func findArchiveWithBackup(
	ctx context.Context,
	from store.Store,
	all []archive.Summary,
	newest archive.Summary,
	name string,
) (archive.Summary, error) {
	isOfServer := func(s archive.Summary) bool { return s.Name == newest.Name && s.Namespace == newest.Namespace }

	var found []archive.Summary
	for _, summary := range archivesWithUserData(all, isOfServer) {
		opened, err := archive.Open(ctx, from, summary.ID)
		if err != nil {
			return summary, err
		}

		names, err := opened.Names(ctx)
		if err != nil {
			return summary, err
		}

		if slices.Contains(names, name) {
			found = append(found, summary)
		}
	}

	switch len(found) {
	case 0:
		return newest, nil
	case 1:
		return found[0], nil
	}

	return newest, newRefusal(backup.ObstacleArchive, "several archives have a backup named "+name,
		remedyListingArchives(found))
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

// planFromNamedBackup plans the databases of the named backup.
func (p *planner) planFromNamedBackup(ctx context.Context) error {
	var candidates []*candidate
	var listed []archive.Listed
	for i := range p.namedBackup.Sets {
		database := archive.Listed{Database: p.namedBackup.Sets[i].Database}
		if !p.isSystemDatabase(database) {
			entry, inSet := p.findInServerSet(database)
			candidates = append(candidates, p.newCandidate(database, entry, inSet))
			listed = append(listed, database)
		}
	}

	if len(candidates) == 0 {
		return newRefusal(backup.ObstacleDatabase, "backup "+p.namedBackup.Name+" has only system databases",
			"choose another backup")
	}

	for _, entry := range p.objects.Databases {
		if !p.isSetAfterRequestedTime() &&
			!p.isGroupSystemDatabase(entry.Name) &&
			!hasCandidateNamed(candidates, entry.Name) {
			p.Excluded = append(p.Excluded, archive.Database{Name: entry.Name, Family: entry.Family})
		}
	}

	candidates, err := p.selectRequested(candidates, listed)
	if err != nil {
		return err
	}

	err = forEachCandidate(ctx, candidates, func(ctx context.Context, c *candidate) error {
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

	return p.finishPlan(ctx, candidates)
}

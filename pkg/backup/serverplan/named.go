package serverplan

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// findArchiveWithBackup searches all archives of one server for a named backup. newestArchive identifies the server,
// and is returned if no archive has the backup. It refuses a name that several archives have.
func findArchiveWithBackup(
	ctx context.Context,
	from store.Store,
	all []archive.Summary,
	newestArchive archive.Summary,
	backupName string,
) (archive.Summary, error) {
	isOfServer := func(s archive.Summary) bool {
		return mayBelongTo(s, newestArchive.Namespace, newestArchive.Name)
	}

	var found []archive.Summary
	for _, summary := range archivesWithUserData(all, isOfServer) {
		opened, err := archive.Open(ctx, from, summary.ID)
		if err != nil {
			return summary, err
		}

		names, err := opened.NamedBackupNames(ctx)
		if err != nil {
			return summary, err
		}

		// An older backup of that name must not stand in for one that has lost its document.
		hasName := slices.Contains(names, backupName)
		if !hasName && len(found) == 0 {
			if hasName, err = opened.RemembersName(ctx, backupName); err != nil {
				return summary, err
			}
		}

		if hasName {
			found = append(found, summary)
		}
	}

	switch {
	case len(found) == 0:
		return newestArchive, nil
	case len(found) == 1 && found[0].Name == "":
		return newestArchive, newRefusal(backup.ObstacleArchive,
			"backup "+backupName+" is in an archive that does not say whose it is", remedyListingArchives(found))
	case len(found) == 1:
		return found[0], nil
	}

	return newestArchive, newRefusal(backup.ObstacleArchive, "several archives have a backup named "+backupName,
		remedyListingArchives(found))
}

// loadNamedBackup reads the backup that the request names into p.namedBackup. It makes the time of that backup the
// requested moment, so that the logins and jobs of that time are restored.
func (p *planner) loadNamedBackup(ctx context.Context) (err error) {
	p.namedBackup, err = p.archive.Named(ctx, p.request.Backup)
	if e, ok := errors.AsType[*archive.NamedError](err); ok {
		return &Refusal{Obstacle: e.Obstacle}
	}

	p.request.At = p.namedBackup.Taken
	p.Until = p.namedBackup.Taken

	return err
}

// planFromNamedBackup plans the restore of the user databases in a named backup, and stores the result in p.Plan.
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

	// The databases that the server had and the backup lacks are reported as excluded.
	for _, entry := range p.objects.Databases {
		if !p.isServerSetTooNew() &&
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

		// A named backup has no target time. NoMoment makes an older instance manager, which ignores the name, refuse
		// the restore.
		c.applyPlan(plan, backup.NoMoment())

		return err
	})
	if err != nil {
		return err
	}

	return p.finishPlan(ctx, candidates)
}

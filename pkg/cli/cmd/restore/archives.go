package restore

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
)

// suggestEarlierArchives returns this command for the server's earlier archives, if the current one lacks the database
// or the named backup, or begins too late.
func (r *restore) suggestEarlierArchives(plan backup.RestorePlan) (remedies []string) {
	mayBeEarlier := func(obstacle backup.Obstacle) bool {
		isTooEarly := obstacle.Reason == backup.ObstacleTime && obstacle.Before.IsZero() && !obstacle.After.IsZero()
		return isTooEarly || obstacle.Reason == backup.ObstacleDatabase
	}
	if !slices.ContainsFunc(plan.Obstacles, mayBeEarlier) {
		return nil
	}

	for _, id := range backups.ArchivesBefore(&r.Call, r.archive) {
		remedies = append(remedies, "to try an earlier archive: "+r.commandForArchive(id))
	}

	return remedies
}

// describeNamesakes returns a note for each earlier archive that has a backup of the requested name too.
func (r *restore) describeNamesakes(ctx context.Context) (notes []string) {
	if r.backup == "" {
		return nil
	}

	for _, id := range backups.ArchivesBefore(&r.Call, r.archive) {
		if plan, err := r.requestPlanFromPrimary(ctx, id, ""); err == nil && !plan.Until.IsZero() {
			notes = append(notes,
				fmt.Sprintf("archive %s has another backup %s: %s", id, r.backup, r.commandForArchive(id)))
		}
	}

	return notes
}

// commandForArchive returns this command for another archive.
func (r *restore) commandForArchive(id string) string {
	args := []string{r.Name, "--database", r.database}
	if r.backup != "" {
		args = append(args, "--backup", r.backup)
	} else if !r.moment.At.IsZero() {
		args = append(args, "--at", backups.Exact(r.moment.At))
	}

	if r.newName != "" {
		args = append(args, "--new-name", r.newName)
	}

	if r.replace {
		args = append(args, "--replace")
	}

	return r.Command("restore", append(args, "--archive", id)...)
}

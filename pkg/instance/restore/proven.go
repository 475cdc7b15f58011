//go:build linux

package restore

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// openBackups opens the backups for a restore with an outcome. A secondary's copy becomes production data without
// anyone having asked for a restore. So its backups are authenticated: their MAC must show that the group wrote them.
func (r *Restorer) openBackups(
	ctx context.Context,
	source backup.Source,
	outcome ag.RestoreOutcome,
) (*archivedBackups, error) {
	backups, err := openArchivedBackups(ctx, r.deps.Site, source)
	if err != nil {
		return nil, err
	}

	// Omit turns safety rules off, and is empty except in tests.
	if outcome == ag.RestoreCopy && !r.Omit.Has(ag.FeatureCheckMAC) {
		backups.checkSteps = func(steps []chain.Step) error { return r.authenticateSteps(backups.archive, steps) }
	}

	return backups, nil
}

// authenticateSteps returns an error that wraps an [*archive.UnprovenError] unless each step has a right MAC.
func (r *Restorer) authenticateSteps(a *archive.Archive, steps []chain.Step) error {
	own, err := r.deps.Site.Own()
	if err != nil {
		return err
	}

	for i := range steps {
		if err := a.Authenticate(own.ManifestKey, steps[i].Set); err != nil {
			return fmt.Errorf("%w; %s", err, r.remedyForUnproven(err))
		}
	}

	return nil
}

// remedyForUnproven returns what a user can do about a backup whose manifest could not be authenticated.
func (r *Restorer) remedyForUnproven(err error) string {
	backUp := "take a full backup: " + r.deps.Site.Commands.BackUp()

	switch {
	case errors.Is(err, archive.ErrNoManifestKey):
		return "the operator delivers one, unless it is older than the pod"
	case errors.Is(err, archive.ErrWrongMAC):
		return "check who can write to the store, and " + backUp
	}

	return "restart the primary if it runs an older instance manager, or " + backUp
}

func isUnproven(err error) bool {
	_, unproven := errors.AsType[*archive.UnprovenError](err)

	return unproven
}

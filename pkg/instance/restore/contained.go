//go:build linux

package restore

import (
	"context"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
)

// isContainedSystemDatabase reports whether the database is the master or msdb of the contained group
// that the archive belongs to.
func (s *archivedBackups) isContainedSystemDatabase(ctx context.Context) (bool, error) {
	name := strings.ToLower(s.source.Database)
	if !strings.HasSuffix(name, "_master") && !strings.HasSuffix(name, "_msdb") {
		return false, nil
	}

	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()
	objects, err := serverplan.ObjectsAt(ctx, s.archive, time.Time{}, nil)

	return objects.Containment().System(s.source.Database), err
}

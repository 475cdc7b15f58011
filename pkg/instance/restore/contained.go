//go:build linux

package restore

import (
	"context"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
)

// isContainedSystemDatabase reports whether the source database is the master or msdb of a contained availability
// group. Those are named GROUP_master and GROUP_msdb, but a user database can have such a name too.
func (s *archivedBackups) isContainedSystemDatabase(ctx context.Context) (bool, error) {
	name := strings.ToLower(s.source.Database)
	if !strings.HasSuffix(name, "_master") && !strings.HasSuffix(name, "_msdb") {
		return false, nil
	}

	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()
	// The newest server objects in the archive tell which contained group, if any, has written it.
	objects, err := serverplan.ObjectsAt(ctx, s.archive, time.Time{}, nil)

	return objects.Containment().IsSystemDatabase(s.source.Database), err
}

package observe

import (
	"context"
	"slices"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// StrayFilesFunc has a replica's instance manager read the files of databases that are outside its volumes now.
type StrayFilesFunc func(ctx context.Context, key ag.Key, replica string, pod ag.Pod) ([]string, error)

// renewStrayFiles replaces each empty list of stray files that a removal would rely on. The status has the list of the
// last survey, which can be older than a database. It must be called after the servers have listed their databases.
func (o Observer) renewStrayFiles(ctx context.Context, key ag.Key, p ag.Policy, replicas []ag.Replica) {
	if o.StrayFiles == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, minTimeout)
	defer cancel()

	var wait sync.WaitGroup
	for i := range replicas {
		r := &replicas[i]
		listIsEmpty := r.Manager.Reach == ag.ReachOK && len(r.Manager.StrayFiles) == 0
		if !listIsEmpty || !mayLeaveWithOwnDatabase(p, r) {
			continue
		}

		wait.Go(func() {
			files, err := o.StrayFiles(ctx, key, r.Name, r.Pod)
			r.Manager.StrayFiles = files
			r.FilesNotRead = err != nil
		})
	}

	wait.Wait()
}

// mayLeaveWithOwnDatabase reports whether a replica can be removed while it has a database outside the group. Such a
// database holds the removal up unless it is ignored.
func mayLeaveWithOwnDatabase(p ag.Policy, r *ag.Replica) bool {
	if !p.Leaves(r.Name) || len(p.IgnoredDatabases) == 0 {
		return false
	}

	areListedLater := r.Local.Slow != nil

	return areListedLater || slices.ContainsFunc(r.Local.UserDatabases, func(d ag.UserDatabase) bool {
		return !d.Grouped
	})
}

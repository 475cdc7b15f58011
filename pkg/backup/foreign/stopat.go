package foreign

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// StopAt returns the steps of an import so that they restore no commit after a moment, or the obstacle if they cannot.
// stopAt has the form of STOPAT, and is by the source's clock, like the times of the sets. If it is empty, the steps
// stay as they are.
func StopAt(steps []chain.Step, stopAt string) ([]chain.Step, []backup.Obstacle) {
	if stopAt == "" {
		return steps, nil
	}

	moment, err := time.Parse("2006-01-02T15:04:05", stopAt)
	if err != nil {
		return nil, newObstacle(backup.ObstacleTime, "correct importFrom.upload.stopAt", "%s is not a time", stopAt)
	}

	steps = slices.Clone(steps)
	for i := range steps {
		set := &steps[i].Set

		// A header has whole seconds. The milliseconds of Finish only put the sets in order.
		switch {
		case set.Kind == chain.Log && !set.BulkLogged:
			steps[i].StopAt = stopAt
		case set.Finish.Truncate(time.Second).After(moment):
			return nil, newObstacle(backup.ObstacleTime, "leave out the later backups",
				"cannot stop at %s: a full, differential or bulk-logged backup ends after that moment", stopAt)
		}
	}

	return steps, nil
}

//go:build linux

package spool

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// growthTimeout is the time that the operator and a slow CSI driver get for an expansion.
const growthTimeout = 10 * time.Minute

// SpaceObstacle describes a volume that is too small for a backup or a restore, and must grow to size bytes. The remedy
// tells the user how to enlarge it. If automatic growth can reach that size, Volume and GrowsTo are set, so that the
// operator can expand the volume itself.
func (s *Site) SpaceObstacle(kind v1alpha1.VolumeKind, size int64, message string) backup.Obstacle {
	const gib = 1 << 30

	var growthLimit int64
	if s.MaxSize != nil {
		growthLimit = s.MaxSize(kind)
	}

	// A PVC must be a tenth larger than the file system that it is to hold. The result is rounded up to GiB.
	pvcGiB := (size+size/10)>>30 + 1
	pvcSize := fmt.Sprint(pvcGiB, "Gi")

	obstacle := backup.Obstacle{Reason: backup.ObstacleSpace, Message: message}
	step := advice.Do("Enlarge the volumes", s.Commands.Resize(kind.SizeFlag(), pvcSize))

	if growthLimit >= pvcGiB*gib {
		obstacle.Volume = string(kind)
		obstacle.GrowsTo = size
	} else if growthLimit > 0 {
		step = advice.Do("Let the volumes grow further", s.Commands.Resize(kind.MaxSizeFlag(), pvcSize))
	}

	return obstacle.WithSteps(step)
}

// GrowthResolves reports whether there are obstacles and automatic growth of a volume removes all of them. An expansion
// cannot be undone, so none is requested for work that something else blocks.
func GrowthResolves(obstacles []backup.Obstacle) bool {
	return len(obstacles) > 0 && !slices.ContainsFunc(obstacles, func(o backup.Obstacle) bool { return o.GrowsTo == 0 })
}

// AwaitGrowth waits for the operator to expand the volume that the first obstacle names. It waits only if automatic
// growth can remove all obstacles. It returns true once there is more space, and the caller should then repeat its
// checks. After a timeout it returns false, and adds advice to the remedy in obstacles[0].
//
// showActivity shows the user what is being waited for. It is called with "" at the end.
func (s *Site) AwaitGrowth(ctx context.Context, obstacles []backup.Obstacle, showActivity func(string)) bool {
	if !GrowthResolves(obstacles) {
		return false
	}

	obstacle := &obstacles[0]
	kind := v1alpha1.VolumeKind(obstacle.Volume)
	volumes, err := s.Volumes()
	before := volumes[kind]

	// This tells the operator which size is needed.
	s.awaited.add(obstacle)
	defer func() {
		showActivity("")
		s.awaited.remove(obstacle)
	}()

	showActivity("waiting for the operator to expand the volume: " + obstacle.Message)

	ctx, cancel := context.WithTimeout(ctx, growthTimeout)
	defer cancel()

	tick := time.NewTicker(time.Second)
	for err == nil {
		select {
		case <-ctx.Done():
			step := obstacle.Steps[0]
			step.Action = "The volume has not grown automatically; " +
				"check that its StorageClass allows expansion, and enlarge the volumes"
			obstacle.Steps = []advice.Step{step}
			obstacle.Remedy = backup.RemedyOf(step)

			return false
		case <-tick.C:
		}

		volumes, err = s.Volumes()
		current := volumes[kind]

		// Deleted files can free the missing space just as well as an expansion adds it.
		// GrowsTo is the size that the file system needs, so its difference to the old size is the missing space.
		hasGrown := current.Total > before.Total
		freedEnough := current.Free-before.Free >= obstacle.GrowsTo-before.Total
		if hasGrown || freedEnough {
			return true
		}
	}

	return false
}

// AwaitedSize returns the size to which a volume must grow for all the work that is waiting for it, or zero if none
// waits.
func (s *Site) AwaitedSize(kind string) (size int64) {
	s.awaited.mu.Lock()
	defer s.awaited.mu.Unlock()

	for _, o := range s.awaited.obstacles {
		if o.Volume == kind {
			size = max(size, o.GrowsTo)
		}
	}

	return size
}

// awaitedGrowth has what each caller of [Site.AwaitGrowth] waits for.
type awaitedGrowth struct {
	mu        sync.Mutex
	obstacles []*backup.Obstacle
}

// add registers that work is waiting for a volume to grow. The operator learns the needed size from
// [Site.AwaitedSize].
func (a *awaitedGrowth) add(obstacle *backup.Obstacle) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.obstacles = append(a.obstacles, obstacle)
}

// remove records that work no longer waits for the volume of an obstacle to grow.
func (a *awaitedGrowth) remove(obstacle *backup.Obstacle) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.obstacles = slices.DeleteFunc(a.obstacles, func(other *backup.Obstacle) bool { return other == obstacle })
}

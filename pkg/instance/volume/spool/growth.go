//go:build linux

package spool

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// growthTimeout is the time that the operator and a slow CSI driver get for an expansion.
const growthTimeout = 10 * time.Minute

// SpaceObstacle returns the obstacle for a volume whose file system must grow to size bytes. If automatic
// growth can reach that size, the obstacle has Volume and GrowsTo set. Its remedy tells the user how to
// enlarge the volume or raise its limit.
func (s *Site) SpaceObstacle(kind v1alpha1.VolumeKind, size int64, message string) backup.Obstacle {
	const gib = 1 << 30

	var growthLimit int64
	if s.MaxSize != nil {
		growthLimit = s.MaxSize(kind)
	}

	// A PVC must be a tenth larger than the file system that it is to hold. The result is rounded up to GiB.
	pvcGiB := (size+size/10)>>30 + 1
	pvcSize := fmt.Sprint(pvcGiB, "Gi")

	obstacle := backup.Obstacle{
		Reason:  backup.ObstacleSpace,
		Message: message,
		Remedy:  "enlarge the volumes: " + s.Commands.Resize(kind.SizeFlag(), pvcSize),
	}
	if growthLimit >= pvcGiB*gib {
		obstacle.Volume = string(kind)
		obstacle.GrowsTo = size
	} else if growthLimit > 0 {
		obstacle.Remedy = "let the volumes grow further: " + s.Commands.Resize(kind.MaxSizeFlag(), pvcSize)
	}

	return obstacle
}

// GrowthResolves reports whether there are obstacles and automatic growth of a volume removes all of them. An expansion
// cannot be undone, so none is requested for work that something else blocks.
func GrowthResolves(obstacles []backup.Obstacle) bool {
	return len(obstacles) > 0 && !slices.ContainsFunc(obstacles, func(o backup.Obstacle) bool { return o.GrowsTo == 0 })
}

// AwaitGrowth waits for the operator to expand the volume of the first obstacle, if [GrowthResolves] holds. The
// operator learns of the wait through [Site.AwaitedSize]. AwaitGrowth returns true if the caller should repeat its
// checks, and false if the obstacles remain; after a timeout it extends the remedy of that obstacle. showActivity tells
// the user what is being waited for, and gets "" at the end.
func (s *Site) AwaitGrowth(ctx context.Context, obstacles []backup.Obstacle, showActivity func(string)) bool {
	if !GrowthResolves(obstacles) {
		return false
	}

	obstacle := &obstacles[0]
	kind := v1alpha1.VolumeKind(obstacle.Volume)
	volumes, err := s.Volumes()
	before := volumes[kind]

	s.addAwaited(obstacle)
	defer func() {
		showActivity("")
		s.removeAwaited(obstacle)
	}()

	showActivity("waiting for the operator to expand the volume: " + obstacle.Message)

	ctx, cancel := context.WithTimeout(ctx, growthTimeout)
	defer cancel()

	tick := time.NewTicker(time.Second)
	for err == nil {
		select {
		case <-ctx.Done():
			obstacle.Remedy = "the volume has not grown automatically; " +
				"check that its StorageClass allows expansion, and " + obstacle.Remedy

			return false
		case <-tick.C:
		}

		volumes, err = s.Volumes()
		current := volumes[kind]

		// Deleted files can free the missing space just as well as an expansion adds it.
		hasGrown := current.Total > before.Total
		freedEnough := current.Free-before.Free >= obstacle.GrowsTo-before.Total
		if hasGrown || freedEnough {
			return true
		}
	}

	return false
}

// addAwaited makes [Site.AwaitedSize] report the size that an obstacle needs.
func (s *Site) addAwaited(obstacle *backup.Obstacle) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.awaited = append(s.awaited, obstacle)
}

// removeAwaited undoes addAwaited.
func (s *Site) removeAwaited(obstacle *backup.Obstacle) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.awaited = slices.DeleteFunc(s.awaited, func(other *backup.Obstacle) bool { return other == obstacle })
}

// AwaitedSize returns the largest size that [Site.AwaitGrowth] waits for on a volume, or zero.
func (s *Site) AwaitedSize(kind string) (size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, o := range s.awaited {
		if o.Volume == kind {
			size = max(size, o.GrowsTo)
		}
	}

	return size
}

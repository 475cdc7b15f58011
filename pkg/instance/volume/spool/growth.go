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

// NoSpace returns the obstacle of a volume whose file system must have a size. A PVC needs a tenth more.
func (s *Site) NoSpace(kind v1alpha1.VolumeKind, size int64, message string) backup.Obstacle {
	var limit int64
	if s.MaxSize != nil {
		limit = s.MaxSize(kind)
	}

	gib := (size+size/10)>>30 + 1
	o := backup.Obstacle{
		Reason:  backup.ObstacleSpace,
		Message: message,
		Remedy:  "enlarge the volumes: " + s.Commands.Resize(kind.SizeFlag(), fmt.Sprint(gib, "Gi")),
	}
	if limit >= gib<<30 {
		o.Volume = string(kind)
		o.GrowsTo = size
	} else if limit > 0 {
		o.Remedy = "let the volumes grow further: " + s.Commands.Resize(kind.MaxSizeFlag(), fmt.Sprint(gib, "Gi"))
	}

	return o
}

// Grows reports whether there are obstacles, and automatic growth removes them all. No expansion can be undone, so none
// is made for work that something else blocks.
func Grows(all []backup.Obstacle) bool {
	return len(all) > 0 && !slices.ContainsFunc(all, func(o backup.Obstacle) bool { return o.GrowsTo == 0 })
}

// AwaitGrowth asks the operator for a larger volume if [Grows] holds. It returns true when the checks are worth
// repeating, and false if the obstacles stay. say shows an activity, or none for "".
func (s *Site) AwaitGrowth(ctx context.Context, all []backup.Obstacle, say func(string)) bool {
	if !Grows(all) {
		return false
	}

	o := &all[0]
	kind := v1alpha1.VolumeKind(o.Volume)
	before, err := s.Volumes()
	s.mu.Lock()
	s.awaited = append(s.awaited, o)
	s.mu.Unlock()
	defer func() {
		say("")
		s.mu.Lock()
		defer s.mu.Unlock()
		s.awaited = slices.DeleteFunc(s.awaited, func(x *backup.Obstacle) bool { return x == o })
	}()
	say("waiting for the operator to expand the volume: " + o.Message)
	ctx, cancel := context.WithTimeout(ctx, growthTimeout)
	defer cancel()

	for was, tick := before[kind], time.NewTicker(time.Second); err == nil; {
		select {
		case <-ctx.Done():
			o.Remedy = "the volume has not grown automatically; check that its StorageClass allows expansion, and " +
				o.Remedy

			return false
		case <-tick.C:
		}

		// Files that are deleted help too.
		var now Volumes
		if now, err = s.Volumes(); now[kind].Total > was.Total || now[kind].Free-was.Free >= o.GrowsTo-was.Total {
			return true
		}
	}

	return false
}

// Awaited returns the largest size that [Site.AwaitGrowth] waits for on a volume, or zero.
func (s *Site) Awaited(kind string) (size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, o := range s.awaited {
		if o.Volume == kind {
			size = max(size, o.GrowsTo)
		}
	}

	return size
}

//go:build linux

package spool

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestAwaitGrowth_EndsWithTheSpaceOrTheTimeout(t *testing.T) {
	t.Parallel()

	const gib = 1 << 30
	for name, c := range map[string]struct {
		later Space
		other []backup.Obstacle
		took  time.Duration
		again bool
	}{
		"expanded":             {later: Space{Total: 30 * gib, Free: 21 * gib}, took: time.Minute, again: true},
		"files were deleted":   {later: Space{Total: 10 * gib, Free: 6 * gib}, took: time.Minute, again: true},
		"too few were":         {later: Space{Total: 10 * gib, Free: 5 * gib}, took: growthTimeout},
		"something else lacks": {other: []backup.Obstacle{{Reason: backup.ObstacleName}}},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s := NewSite(Ports{}, advice.Server{}, func(v1alpha1.VolumeKind) int64 { return 100 * gib })

			s.Measure = func() (Volumes, error) {
				if time.Since(began) < time.Minute {
					return Volumes{v1alpha1.VolumeData: {Total: 10 * gib, Free: gib}}, nil
				}

				return Volumes{v1alpha1.VolumeData: c.later}, nil
			}
			all := append([]backup.Obstacle{s.SpaceObstacle(v1alpha1.VolumeData, 15*gib, "no room")}, c.other...)
			if again := s.AwaitGrowth(t.Context(), all, func(string) {}); again != c.again ||
				time.Since(began) != c.took ||
				s.AwaitedSize("data") != 0 {
				t.Errorf("%s: %t after %s", name, again, time.Since(began))
			}

			if remedy := all[0].Remedy; !strings.Contains(remedy, "--storage 17Gi") ||
				strings.Contains(remedy, "has not grown") != (c.took == growthTimeout) {
				t.Errorf("%s: %s", name, remedy)
			}

			if steps := all[0].Explanation().Steps; !strings.Contains(steps[0].Command, "--storage 17Gi") {
				t.Errorf("%s: the command is not apart from the action: %+v", name, steps)
			}
		})
	}
}

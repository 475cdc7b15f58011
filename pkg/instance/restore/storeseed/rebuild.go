//go:build linux

package storeseed

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Rebuild starts to restore those of the group's databases that this server lacks, unless that has just failed. It
// reports whether seeding must wait. The last copy allows it again.
func (s *Seeder) Rebuild(ctx context.Context, c mssql.Conn, large []ag.WantedCopy) (wait bool, err error) {
	for _, w := range large {
		own, err := mssql.FirstRow(c.Query(ctx, tsql.SpelledName(w.Name)))
		if err != nil {
			return false, err
		}

		s.mu.Lock()
		failed, known := s.failed[w.Name]
		busy := s.jobs[identityOf(w.Name, w.Family)] != nil
		s.mu.Unlock()

		if own != nil || busy || (known && s.Clock.Now().Mono-failed.at < unwantedCopyRetention) {
			continue
		}

		if err = s.Objects.Update(func(o *volume.Objects) {
			o.Rebuilds = append(withoutDatabase(o.Rebuilds, w.Name), w)
		}); err != nil {
			return false, err
		}

		s.addJob(w.Name, w.Family)
	}

	return len(s.Objects.Get().Rebuilds) > 0, nil
}

func withoutDatabase(all []ag.WantedCopy, name string) []ag.WantedCopy {
	return slices.DeleteFunc(slices.Clone(all), func(w ag.WantedCopy) bool { return w.Name == name })
}

// rebuildFailure is why a database is left to seeding.
type rebuildFailure struct {
	why string
	at  time.Duration
}

// Rebuilds returns the copies that are being rebuilt, and those that were left to seeding in the last day.
func (s *Seeder) Rebuilds() (all []ag.Rebuild) {
	running := s.Objects.Get().Rebuilds
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, w := range running {
		x := ag.Rebuild{}
		if j := s.jobs[identityOf(w.Name, w.Family)]; j != nil {
			x = j.rebuildStatus
		}

		x.Database = w.Name
		all = append(all, x)
	}

	for name, f := range s.failed {
		if s.Clock.Now().Mono-f.at < 24*time.Hour && len(withoutDatabase(running, name)) == len(running) {
			all = append(all, ag.Rebuild{Database: name, Failure: f.why})
		}
	}

	slices.SortFunc(all, func(a, b ag.Rebuild) int { return cmp.Compare(a.Database, b.Database) })

	return all
}

func (j *job) isRebuild() bool {
	return slices.Contains(j.Objects.Get().Rebuilds, ag.WantedCopy{Name: j.name, Family: j.family})
}

// chooseRebuildStep chooses the step for a copy of a database that is in the group. It gives a copy up only
// while the primary has the database.
func (j *job) chooseRebuildStep(ctx context.Context, f facts, failed string) step {
	now := j.Clock.Now().Mono

	still, fillTime := j.noteProgress(now, f)
	why := cmp.Or(failed, j.progress.whyAbandon(now, still, fillTime, j.answer))
	if f.role == ag.RoleSecondary &&
		f.isInGroup &&
		!f.hasJoined &&
		!j.dropping &&
		(why != "" || j.progress.isAboutToJoin(now)) {
		ctx, cancel := context.WithTimeout(ctx, peerTimeout)
		defer cancel()

		d, err := j.Peers.Database(ctx, j.Peer(j.View.Snapshot().Local.Primary), managerapi.DatabaseRequest{
			Name:  j.name,
			Joins: why == "",
		})
		if why != "" && err == nil && d.Name != "" {
			j.Log.Warn("Database cannot be restored from the backup store, and is seeded",
				"database", j.name, "reason", why)
			j.mu.Lock()
			defer j.mu.Unlock()
			j.failed[j.name] = rebuildFailure{why: why, at: now}

			return stepDrop
		}
	}

	return j.progress.chooseStep(now, f)
}

// noteProgress takes a reading. It returns the time since any rebuild has made progress, and how much of that time SQL
// Server may need to fill files with zeros. The files of all restores count, because they share disks and slots.
func (j *job) noteProgress(now time.Duration, f facts) (still, fillTime time.Duration) {
	bytesToFill := j.deps.Restorer.BytesToFill()

	j.mu.Lock()
	defer j.mu.Unlock()

	if j.progress.observe(now, f, j.answer) {
		j.progressedAt = now
		j.bytesToFill = 0
	}

	// The allowance outlasts the statement, whose result only a later reading shows.
	if !j.Omit.Has(WaitForFill) {
		j.bytesToFill = max(j.bytesToFill, bytesToFill)
	}

	return now - j.progressedAt, backup.FillTime(j.bytesToFill)
}

// areAllRebuildsRestored reports whether seeding would find each large database in place.
func (j *job) areAllRebuildsRestored() bool {
	return !slices.ContainsFunc(j.Objects.Get().Rebuilds, func(w ag.WantedCopy) bool {
		return j.State(w.Name).Reached == ""
	})
}

// endRebuild allows seeding after the last copy. That comes first, so that a crash cannot leave it out.
func (j *job) endRebuild(ctx context.Context, c mssql.Conn) error {
	var last bool
	err := j.Objects.Update(func(o *volume.Objects) {
		last = len(o.Rebuilds) == 1
		if !last {
			o.Rebuilds = withoutDatabase(o.Rebuilds, j.name)
		}
	})
	if err != nil || !last {
		return err
	}

	if err := j.allowSeeding(ctx, c); err != nil {
		return err
	}

	return j.Objects.Update(func(o *volume.Objects) { o.Rebuilds = withoutDatabase(o.Rebuilds, j.name) })
}

func (j *job) allowSeeding(ctx context.Context, c mssql.Conn) error {
	return agops.AllowSeeding(ctx, c, clock.RealClock{}, j.Config.Group, true)
}

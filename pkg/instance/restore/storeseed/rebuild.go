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

// Rebuild starts to restore each of the group's large databases that this server lacks, unless that has failed
// recently. It reports whether automatic seeding must wait. The last rebuild that ends allows seeding again.
func (s *Seeder) Rebuild(ctx context.Context, conn mssql.Conn, large []ag.WantedCopy) (wait bool, err error) {
	for _, wanted := range large {
		localRow, err := mssql.FirstRow(conn.Query(ctx, tsql.SpelledName(wanted.Name)))
		if err != nil {
			return false, err
		}

		s.mu.Lock()
		failed, hasFailed := s.failed[wanted.Name]
		hasJob := s.jobs[identityOf(wanted.Name, wanted.Family)] != nil
		s.mu.Unlock()

		if localRow != nil || hasJob {
			continue
		}

		if hasFailed && s.Clock.Now().Mono-failed.at < unwantedCopyRetention {
			continue
		}

		err = s.Objects.Update(func(o *volume.Objects) {
			o.Rebuilds = append(withoutDatabase(o.Rebuilds, wanted.Name), wanted)
		})
		if err != nil {
			return false, err
		}

		s.addJob(wanted.Name, wanted.Family)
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

	for _, wanted := range running {
		status := ag.Rebuild{}
		if j := s.jobs[identityOf(wanted.Name, wanted.Family)]; j != nil {
			status = j.rebuildStatus
		}

		status.Database = wanted.Name
		all = append(all, status)
	}

	for name, failure := range s.failed {
		isRunningAgain := slices.ContainsFunc(running, func(wanted ag.WantedCopy) bool { return wanted.Name == name })
		if s.Clock.Now().Mono-failure.at < 24*time.Hour && !isRunningAgain {
			all = append(all, ag.Rebuild{Database: name, Failure: failure.why})
		}
	}

	slices.SortFunc(all, func(a, b ag.Rebuild) int { return cmp.Compare(a.Database, b.Database) })

	return all
}

func (j *job) isRebuild() bool {
	return slices.Contains(j.Objects.Get().Rebuilds, ag.WantedCopy{Name: j.name, Family: j.family})
}

// chooseRebuildStep chooses the step for a copy of a database that is in the group. restoreFailure is the error of its
// restore, or empty. A rebuild is abandoned only while the primary has the database, so that it can be seeded.
func (j *job) chooseRebuildStep(ctx context.Context, state facts, restoreFailure string) step {
	now := j.Clock.Now().Mono

	stalledFor, fillTime := j.noteProgress(now, state)
	whyAbandon := cmp.Or(restoreFailure, j.progress.whyAbandon(now, stalledFor, fillTime, j.answer))
	wantsToAbandon := whyAbandon != ""

	awaitsJoin := state.role == ag.RoleSecondary && state.isInGroup && !state.hasJoined
	if awaitsJoin && !j.dropping && (wantsToAbandon || j.progress.isAboutToJoin(now)) {
		ctx, cancel := context.WithTimeout(ctx, peerTimeout)
		defer cancel()

		// With Joins, the request also makes the primary postpone its scheduled log backups.
		primary := j.Peer(j.View.Snapshot().Local.Primary)
		reply, err := j.Peers.Database(ctx, primary, managerapi.DatabaseRequest{Name: j.name, Joins: !wantsToAbandon})

		if wantsToAbandon && err == nil && reply.Name != "" {
			j.Log.Warn("Database cannot be restored from the backup store, and is seeded",
				"database", j.name, "reason", whyAbandon)
			j.mu.Lock()
			defer j.mu.Unlock()
			j.failed[j.name] = rebuildFailure{why: whyAbandon, at: now}

			return stepDrop
		}
	}

	return j.progress.chooseStep(now, state)
}

// noteProgress takes a reading. It returns the time since any rebuild has made progress, and how much of that time SQL
// Server may need to fill files with zeros. The files of all restores count, because they share disks and slots.
func (j *job) noteProgress(now time.Duration, state facts) (stalledFor, fillTime time.Duration) {
	bytesToFill := j.deps.Restorer.BytesToFill()

	j.mu.Lock()
	defer j.mu.Unlock()

	if j.progress.observe(now, state, j.answer) {
		j.progressedAt = now
		j.bytesToFill = 0
	}

	// The allowance outlasts the statement, whose result only a later reading shows.
	if !j.Omit.Has(ag.FeatureWaitForFill) {
		j.bytesToFill = max(j.bytesToFill, bytesToFill)
	}

	return now - j.progressedAt, backup.FillTime(j.bytesToFill)
}

// areAllRebuildsRestored reports whether seeding would find each large database in place.
func (j *job) areAllRebuildsRestored() bool {
	return !slices.ContainsFunc(j.Objects.Get().Rebuilds, func(w ag.WantedCopy) bool {
		return j.State(w.Name).NextLSN == ""
	})
}

// endRebuild removes the database from the list of rebuilds. If it is the last one, endRebuild first allows automatic
// seeding, so that a crash between the two cannot leave seeding forbidden.
func (j *job) endRebuild(ctx context.Context, conn mssql.Conn) error {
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

	if err := j.allowSeeding(ctx, conn); err != nil {
		return err
	}

	return j.Objects.Update(func(o *volume.Objects) { o.Rebuilds = withoutDatabase(o.Rebuilds, j.name) })
}

func (j *job) allowSeeding(ctx context.Context, conn mssql.Conn) error {
	return agops.AllowSeeding(ctx, conn, clock.RealClock{}, j.Config.Group, true)
}

//go:build linux

package storeseed

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// identityPrefix begins the identity of a copy's restore. The family and the name follow.
	identityPrefix = "copy/"
	// roundTimeout bounds one round of a job.
	roundTimeout = 2 * time.Minute
)

// Messages of SQL Server about a copy that joins.
const (
	msgNotFarEnough = 1408
	msgLacksLog     = 1412
	msgLogTaken     = 1478
	msgMasterFirst  = 47148
)

// job is the copy of one database on a secondary.
type job struct {
	*Seeder
	name, family string
	// The lock of the Seeder guards these.
	running       bool
	state         ag.CopyState
	rebuildStatus ag.Rebuild

	// The others belong to the job's goroutine. activeAt is when the copy was last wanted and had not failed.
	activeAt time.Duration
	// extendedFrom is where the copy stood when more logs were last asked for.
	extendedFrom                        chain.LSN
	finishedOnce, joinRefused, dropping bool
	// answer is the last one about the restore.
	answer   ag.TaskAnswer
	progress rebuildProgress
}

func identityOf(name, family string) string { return identityPrefix + family + "/" + name }

func (j *job) restoreIdentity() string { return identityOf(j.name, j.family) }

// StartCopies starts the copies that the primary wants. It does not wait.
func (s *Seeder) StartCopies(wanted []ag.WantedCopy) {
	for _, w := range wanted {
		s.addJob(w.Name, w.Family)
	}
}

// addJob creates the job for a copy and wakes Loop, unless the job exists.
func (s *Seeder) addJob(name, family string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	added := &job{Seeder: s, name: name, family: family, activeAt: s.Clock.Now().Mono}
	if s.jobs[added.restoreIdentity()] == nil {
		s.jobs[added.restoreIdentity()] = added
		s.wake.Signal()
	}
}

// State returns how far this secondary has restored its copy of a database, for the primary to read.
func (s *Seeder) State(name string) *ag.CopyState {
	var state ag.CopyState
	s.mu.Lock()
	defer s.mu.Unlock()

	// Several jobs can have the name, for databases of different families. A failure takes precedence.
	for _, j := range s.jobs {
		if j.name == name && (j.state.Failure != "" || state.Failure == "") {
			state = j.state
		}
	}

	// A stored record of the restore shows that it has begun, even before its job has reported anything.
	for _, note := range s.Objects.Get().Restores {
		if note.Name == name && strings.HasPrefix(note.Identity, identityPrefix) && note.Failure == nil {
			state.Begun = true
		}
	}

	return &state
}

// Loop runs a job for each copy that this secondary restores from the store, until ctx ends.
func (s *Seeder) Loop(ctx context.Context) {
	// Resume the restores and rebuilds that a restart has interrupted. An identity is the prefix and FAMILY/NAME.
	for _, note := range s.Objects.Get().Restores {
		if rest, ours := strings.CutPrefix(note.Identity, identityPrefix); ours {
			family, name, _ := strings.Cut(rest, "/")
			s.addJob(name, family)
		}
	}

	s.StartCopies(s.Objects.Get().Rebuilds)
	var working sync.WaitGroup
	defer working.Wait()

	for {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		}

		s.mu.Lock()
		for _, j := range s.jobs {
			if !j.running {
				j.running = true
				working.Go(func() { j.run(ctx) })
			}
		}

		s.mu.Unlock()
	}
}

// run repeats rounds until the copy has joined or was dropped, or ctx ends. Then it removes the job.
func (j *job) run(ctx context.Context) {
	session := j.NewSysadminSession()
	defer session.Close()

	done := false
	for !done && local.Sleep(ctx, j.Timing().RenewInterval/2) {
		limited, cancel := context.WithTimeout(ctx, roundTimeout)
		conn, err := session.Open(limited)
		if err == nil {
			done, err = j.runRound(limited, conn)
		}

		if err == nil && done && j.isRebuild() {
			err = j.endRebuild(limited, conn)
		}

		cancel()
		j.LogOnce("copy of database "+j.name, err)

		if err != nil {
			done = false
			session.Close()
		}
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	delete(j.jobs, j.restoreIdentity())
}

// runRound does one round for a copy that this secondary restores from the store. It reads the facts, carries out one
// step, and publishes the copy's state for the primary. done is true when the job has nothing more to do.
func (j *job) runRound(ctx context.Context, conn mssql.Conn) (done bool, err error) {
	observed, reportedState, err := j.readFacts(ctx, conn)
	if err != nil {
		return false, err
	}

	next := chooseStep(observed)
	if j.isRebuild() {
		next = j.chooseRebuildStep(ctx, observed, reportedState.Failure)
	}

	// A drop takes several rounds. Once begun, it continues unless the copy has joined meanwhile.
	j.dropping = (j.dropping && !observed.hasJoined) || next == stepDrop
	if j.dropping {
		next = stepDrop
	}

	// The primary must not count on a copy that is about to change.
	if next != stepWait && next != stepJoin {
		reportedState.NextLSN = ""
	}

	defer func() { j.publishState(reportedState) }()

	switch next {
	case stepRelease:
		return j.deps.Restorer.Release(j.restoreIdentity())
	case stepEndRebuild:
		return false, j.endRebuild(ctx, conn)
	case stepDrop:
		return j.deps.Restorer.Discard(j.restoreIdentity())
	case stepJoin:
		return false, j.joinCopy(ctx, conn)
	case stepApplyMoreLogs:
		// Mark the finished restore as unfinished, so that the request below applies the newer log backups.
		if err := j.deps.Restorer.Reopen(j.restoreIdentity()); err != nil {
			return false, err
		}

		j.extendedFrom = observed.restoredLSN
		j.joinRefused = false

		fallthrough
	case stepRestore:
		j.answer = j.deps.Restorer.Ask(ag.RestoreTask{
			Identity: j.restoreIdentity(),
			Name:     j.name,
			Outcome:  ag.RestoreCopy,
			Source:   backup.Source{Database: j.name, Family: j.family},
		})

		reportedState.Percent = j.answer.Percent
		if j.answer.Error != nil {
			reportedState.Failure = j.answer.Error.Message
		}
	case stepWait:
	}

	return false, nil
}

// publishState sets what [Seeder.State] and [Seeder.Rebuilds] report about the copy.
func (j *job) publishState(state ag.CopyState) {
	j.mu.Lock()
	defer j.mu.Unlock()

	j.state = state
	if report := j.answer.Restore; report != nil && report.TotalBytes > 0 {
		j.rebuildStatus = ag.Rebuild{
			Bytes:       report.Bytes,
			TotalBytes:  report.TotalBytes,
			SecondsLeft: report.SecondsLeft,
		}
	}
}

// joinCopy joins the copy to the group, and records whether SQL Server has refused it for lack of transaction log.
func (j *job) joinCopy(ctx context.Context, conn mssql.Conn) error {
	err := mssql.ExecGuarded(ctx, conn, tsql.JoinCopy(j.Config.Group, j.name))
	if err == nil {
		j.joinRefused = false
		return nil
	}

	sqlErr := mssql.AsError(err)
	j.joinRefused = slices.ContainsFunc([]int32{msgNotFarEnough, msgLacksLog, msgLogTaken}, sqlErr.Has)

	// The master of a contained group must join first, and it can only be seeded.
	if sqlErr.Has(msgMasterFirst) && j.isRebuild() && j.areAllRebuildsRestored() {
		return j.allowSeeding(ctx, conn)
	}

	return err
}

// readFacts reads the stored record of the copy's restore, the local database, and what the primary wants. observed is
// the input for choosing the next step. reportedState is what the primary gets to see.
func (j *job) readFacts(ctx context.Context, conn mssql.Conn) (observed facts, reportedState ag.CopyState, err error) {
	for _, note := range j.Objects.Get().Restores {
		switch {
		case note.Identity != j.restoreIdentity():
		case note.Failure != nil:
			observed.restoreState = ag.TaskFailed
			reportedState.Failure = note.Failure.Message
		case note.Ended.IsZero():
			observed.restoreState = ag.TaskRunning
		default:
			observed.restoreState = ag.TaskDone
			observed.endsWithDataBackup = note.Steps == note.DataSteps
			j.finishedOnce = true
		}
	}

	localCopy, err := j.deps.Restorer.Copy(ctx, conn, j.restoreIdentity())
	if err != nil {
		return observed, reportedState, err
	}

	groupRow, err := mssql.FirstRow(conn.Query(ctx, tsql.GroupHasDatabase(j.Config.Group, j.name)))
	if err != nil {
		return observed, reportedState, err
	}

	observed.isInGroup = groupRow != nil
	observed.copyExists = localCopy.Exists
	observed.hasJoined = localCopy.Grouped
	observed.restoredLSN = localCopy.NextLSN

	observed.receivesLog = observed.isInGroup && groupRow.Int(tsql.ReceivesLogColumn) > 0
	observed.finishedOnce = j.finishedOnce
	observed.joinRefused = j.joinRefused
	// The copy is still where it was when more log backups were last requested.
	observed.noMoreLogs = !localCopy.NextLSN.IsZero() && localCopy.NextLSN == j.extendedFrom

	if observed.restoreState == ag.TaskDone && localCopy.Exists {
		reportedState.NextLSN = localCopy.NextLSN.String()
		reportedState.Percent = 100
	}

	// A rebuild is always wanted. For any other copy, the primary decides.
	if view := j.View.Snapshot(); view.LocalKnown {
		observed.role = view.Local.Role
		observed.wanted = j.isRebuild()
		if !observed.wanted {
			observed.targetLSN, observed.wanted = j.askPrimaryForTarget(ctx, view.Local.Primary)
		}
	}

	now := j.Clock.Now().Mono
	if observed.wanted && observed.restoreState != ag.TaskFailed {
		j.activeAt = now
	}

	observed.unwantedFor = now - j.activeAt

	return observed, reportedState, nil
}

// askPrimaryForTarget asks the primary up to which LSN it wants the copy. If the primary does not respond, the copy
// counts as not wanted.
func (j *job) askPrimaryForTarget(ctx context.Context, primary string) (target chain.LSN, wanted bool) {
	peer := j.Peer(primary)
	if peer.Name == "" {
		return target, false
	}

	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()

	record, _ := j.Peers.Databases(ctx, peer)
	for _, request := range record.Wanted {
		if request.Name == j.name && request.Family == j.family {
			target, err := chain.ParseLSN(request.LastLSN)
			return target, err == nil
		}
	}

	return target, false
}

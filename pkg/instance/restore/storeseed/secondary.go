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

// State says how far this server is with the copy of a database.
func (s *Seeder) State(name string) *ag.CopyState {
	var state ag.CopyState
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, j := range s.jobs {
		if j.name == name && (j.state.Failure != "" || state.Failure == "") {
			state = j.state
		}
	}

	for _, note := range s.Objects.Get().Restores {
		if note.Name == name && strings.HasPrefix(note.Identity, identityPrefix) && note.Failure == nil {
			state.Begun = true
		}
	}

	return &state
}

// Loop works on the copies until ctx ends, also on those that an earlier run has begun. Without any, it does nothing.
func (s *Seeder) Loop(ctx context.Context) {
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

// runRound reads the state of the copy, carries out one step, and publishes the state. done is true when the job has
// nothing more to do.
func (j *job) runRound(ctx context.Context, conn mssql.Conn) (done bool, err error) {
	seen, state, err := j.readFacts(ctx, conn)
	if err != nil {
		return false, err
	}

	next := chooseStep(seen)
	if j.isRebuild() {
		next = j.chooseRebuildStep(ctx, seen, state.Failure)
	}

	// A drop takes several rounds. Once begun, it continues unless the copy has joined meanwhile.
	j.dropping = (j.dropping && !seen.hasJoined) || next == stepDrop
	if j.dropping {
		next = stepDrop
	}

	// The primary must not count on a copy that is about to change.
	if next != stepWait && next != stepJoin {
		state.NextLSN = ""
	}

	defer func() { j.publishState(state) }()

	switch next {
	case stepRelease:
		return j.deps.Restorer.Release(j.restoreIdentity())
	case stepLeave:
		return false, j.endRebuild(ctx, conn)
	case stepDrop:
		return j.deps.Restorer.Discard(j.restoreIdentity())
	case stepJoin:
		return false, j.joinCopy(ctx, conn)
	case stepExtend:
		if err := j.deps.Restorer.Reopen(j.restoreIdentity()); err != nil {
			return false, err
		}

		j.extendedFrom = seen.reached
		j.joinRefused = false

		fallthrough
	case stepRestore:
		j.answer = j.deps.Restorer.Ask(ag.RestoreTask{
			Identity: j.restoreIdentity(),
			Name:     j.name,
			Outcome:  ag.RestoreCopy,
			Source:   backup.Source{Database: j.name, Family: j.family},
		})

		state.Percent = j.answer.Percent
		if j.answer.Error != nil {
			state.Failure = j.answer.Error.Message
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

// readFacts reads the restore's note, the local copy, and what the primary wants. It returns the facts for choosing a
// step, and the state to report to the primary.
func (j *job) readFacts(ctx context.Context, conn mssql.Conn) (seen facts, state ag.CopyState, err error) {
	for _, note := range j.Objects.Get().Restores {
		switch {
		case note.Identity != j.restoreIdentity():
		case note.Failure != nil:
			seen.restoreState = ag.TaskFailed
			state.Failure = note.Failure.Message
		case note.Ended.IsZero():
			seen.restoreState = ag.TaskRunning
		default:
			seen.restoreState = ag.TaskDone
			j.finishedOnce = true
		}
	}

	localCopy, err := j.deps.Restorer.Copy(ctx, conn, j.restoreIdentity())
	if err != nil {
		return seen, state, err
	}

	groupRow, err := mssql.FirstRow(conn.Query(ctx, tsql.GroupHasDatabase(j.Config.Group, j.name)))
	if err != nil {
		return seen, state, err
	}

	seen.isInGroup = groupRow != nil
	seen.exists = localCopy.Exists
	seen.hasJoined = localCopy.Grouped
	seen.reached = localCopy.Reached

	seen.receivesLog = seen.isInGroup && groupRow.Int(tsql.ReceivesLogColumn) > 0
	seen.finishedOnce = j.finishedOnce
	seen.joinRefused = j.joinRefused
	seen.noMoreLogs = !localCopy.Reached.IsZero() && localCopy.Reached == j.extendedFrom

	if seen.restoreState == ag.TaskDone && localCopy.Exists {
		state.NextLSN = localCopy.Reached.String()
		state.Percent = 100
	}

	if view := j.View.Snapshot(); view.LocalKnown {
		seen.role = view.Local.Role
		seen.wanted = j.isRebuild()
		if !seen.wanted {
			seen.target, seen.wanted = j.askPrimaryForTarget(ctx, view.Local.Primary)
		}
	}

	now := j.Clock.Now().Mono
	if seen.wanted && seen.restoreState != ag.TaskFailed {
		j.activeAt = now
	}

	seen.idle = now - j.activeAt

	return seen, state, nil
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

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
	// The lock of the Supplier guards these.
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

// Hear starts the copies that the primary wants. It does not wait.
func (s *Seeder) Hear(wanted []ag.WantedCopy) {
	for _, w := range wanted {
		s.addJob(w.Name, w.Family)
	}
}

func (s *Seeder) addJob(name, family string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if j := (&job{
		Seeder:   s,
		name:     name,
		family:   family,
		activeAt: s.Clock.Now().Mono,
	}); s.jobs[j.restoreIdentity()] == nil {
		s.jobs[j.restoreIdentity()] = j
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

	for _, n := range s.Objects.Get().Restores {
		state.Begun = state.Begun ||
			(n.Name == name && strings.HasPrefix(n.Identity, identityPrefix) && n.Failure == nil)
	}

	return &state
}

// Loop works on the copies until ctx ends, also on those that an earlier run has begun. Without any, it does nothing.
func (s *Seeder) Loop(ctx context.Context) {
	for _, n := range s.Objects.Get().Restores {
		if rest, ours := strings.CutPrefix(n.Identity, identityPrefix); ours {
			family, name, _ := strings.Cut(rest, "/")
			s.addJob(name, family)
		}
	}

	s.Hear(s.Objects.Get().Rebuilds)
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

func (j *job) run(ctx context.Context) {
	session := j.NewSysadminSession()
	defer session.Close()

	for done := false; !done && local.Sleep(ctx, j.Timing().Renew/2); {
		limited, cancel := context.WithTimeout(ctx, roundTimeout)
		c, err := session.Open(limited)
		if err == nil {
			done, err = j.runRound(limited, c)
		}

		if err == nil && done && j.isRebuild() {
			err = j.endRebuild(limited, c)
		}

		cancel()

		if j.LogOnce("copy of database "+j.name, err); err != nil {
			done = false
			session.Close()
		}
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	delete(j.jobs, j.restoreIdentity())
}

func (j *job) runRound(ctx context.Context, c mssql.Conn) (done bool, err error) {
	f, state, err := j.readFacts(ctx, c)
	if err != nil {
		return false, err
	}

	s := chooseStep(f)
	if j.isRebuild() {
		s = j.chooseRebuildStep(ctx, f, state.Failure)
	}

	j.dropping = (j.dropping && !f.hasJoined) || s == stepDrop
	if j.dropping {
		s = stepDrop
	}

	if s != stepWait && s != stepJoin {
		state.Reached = ""
	}

	defer func() {
		j.mu.Lock()
		defer j.mu.Unlock()

		j.state = state
		if r := j.answer.Restore; r != nil && r.TotalBytes > 0 {
			j.rebuildStatus = ag.Rebuild{Bytes: r.Bytes, TotalBytes: r.TotalBytes, SecondsLeft: r.SecondsLeft}
		}
	}()

	switch s {
	case stepRelease:
		return j.deps.Restorer.Release(j.restoreIdentity())
	case stepLeave:
		return false, j.endRebuild(ctx, c)
	case stepDrop:
		return j.deps.Restorer.Discard(j.restoreIdentity())
	case stepJoin:
		err = mssql.ExecGuarded(ctx, c, tsql.JoinCopy(j.Config.Group, j.name))
		j.joinRefused = err != nil &&
			slices.ContainsFunc([]int32{msgNotFarEnough, msgLacksLog, msgLogTaken}, mssql.AsError(err).Has)
		if err != nil && mssql.AsError(err).Has(msgMasterFirst) && j.isRebuild() && j.areAllRebuildsRestored() {
			return false, j.allowSeeding(ctx, c) // the master of a contained group can only be seeded
		}

		return false, err
	case stepExtend:
		if err := j.deps.Restorer.Reopen(j.restoreIdentity()); err != nil {
			return false, err
		}

		j.extendedFrom = f.reached
		j.joinRefused = false

		fallthrough
	case stepRestore:
		a := j.deps.Restorer.Ask(ag.RestoreTask{
			Identity: j.restoreIdentity(),
			Name:     j.name,
			Outcome:  ag.RestoreCopy,
			Source:   backup.Source{Database: j.name, Family: j.family},
		})

		j.answer = a
		state.Percent = a.Percent
		if a.Error != nil {
			state.Failure = a.Error.Message
		}
	case stepWait:
	}

	return false, nil
}

func (j *job) readFacts(ctx context.Context, c mssql.Conn) (f facts, state ag.CopyState, err error) {
	for _, n := range j.Objects.Get().Restores {
		switch {
		case n.Identity != j.restoreIdentity():
		case n.Failure != nil:
			f.restoreState = ag.TaskFailed
			state.Failure = n.Failure.Message
		case n.Ended.IsZero():
			f.restoreState = ag.TaskRunning
		default:
			f.restoreState = ag.TaskDone
			j.finishedOnce = true
		}
	}

	own, err := j.deps.Restorer.Copy(ctx, c, j.restoreIdentity())
	if err != nil {
		return f, state, err
	}

	listed, err := mssql.FirstRow(c.Query(ctx, tsql.GroupHas(j.Config.Group, j.name)))
	if err != nil {
		return f, state, err
	}

	f.isInGroup = listed != nil
	f.exists = own.Exists
	f.hasJoined = own.Grouped
	f.reached = own.Reached

	f.receivesLog = f.isInGroup && listed.Int(tsql.FlowingColumn) > 0
	f.finishedOnce, f.joinRefused, f.noMoreLogs = j.finishedOnce, j.joinRefused,
		!own.Reached.IsZero() && own.Reached == j.extendedFrom
	if f.restoreState == ag.TaskDone && own.Exists {
		state.Reached = own.Reached.String()
		state.Percent = 100
	}

	if v := j.View.Snapshot(); v.LocalKnown {
		f.role, f.wanted = v.Local.Role, j.isRebuild()
		if !f.wanted {
			f.target, f.wanted = j.askPrimaryForTarget(ctx, v.Local.Primary)
		}
	}

	now := j.Clock.Now().Mono
	if f.wanted && f.restoreState != ag.TaskFailed {
		j.activeAt = now
	}

	f.idle = now - j.activeAt

	return f, state, nil
}

// askPrimaryForTarget asks the primary up to which log it wants the copy. One that does not respond wants none.
func (j *job) askPrimaryForTarget(ctx context.Context, primary string) (target chain.LSN, wanted bool) {
	p := j.Peer(primary)
	if p.Name == "" {
		return target, false
	}

	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()

	record, _ := j.Peers.Databases(ctx, p)
	for _, w := range record.Wanted {
		if w.Name == j.name && w.Family == j.family {
			target, err := chain.ParseLSN(w.Log)
			return target, err == nil
		}
	}

	return target, false
}

package storeseed

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// unwantedCopyRetention is how long a secondary keeps a copy that no primary wants, or the failure of
// one. The primary may come back.
const unwantedCopyRetention = time.Hour

// facts are all that a secondary's choice rests on.
type facts struct {
	role ag.Role
	// wanted is true if the primary wants the copy up to target. idle is how long it has not, or how long
	// ago the restore failed.
	wanted bool
	target chain.LSN
	idle   time.Duration
	// isInGroup is true if the group has the database.
	isInGroup bool

	// restoreState is the state of the restore, and empty before it has created anything. finishedOnce is true
	// if only logs are missing.
	restoreState ag.TaskState
	finishedOnce bool
	// exists, grouped and reached describe the copy. flowing is true if it receives the primary's log.
	exists, hasJoined, receivesLog bool
	reached                        chain.LSN
	// noMoreLogs is true if the last attempt to apply more logs has found none. refused is true if the copy
	// lacked log when it was to join.
	noMoreLogs, joinRefused bool
}

// step is one thing that a secondary does. Each can be repeated.
type step string

const (
	stepWait    step = "wait"
	stepRestore step = "restore"
	stepExtend  step = "apply more logs"
	stepJoin    step = "join"
	stepRelease step = "release"
	// stepLeave ends a rebuild, and keeps its copy like one that no primary wants.
	stepLeave step = "leave"
	stepDrop  step = "drop"
)

func chooseStep(f facts) step {
	switch {
	case f.hasJoined && (f.receivesLog || f.role == ag.RolePrimary || f.idle >= unwantedCopyRetention):
		return stepRelease
	case f.hasJoined: // the server can take a copy by itself, and give it back when the primary finds that it lacks log
		return stepWait
	case f.role == ag.RolePrimary: // it lacks commits, and must not look like the database
		return stepDrop
	case f.role != ag.RoleSecondary:
		return stepWait
	case f.isInGroup:
		return chooseStepInGroup(f)
	case f.idle >= unwantedCopyRetention, f.restoreState == ag.TaskDone && !f.exists:
		return stepDrop
	case !f.wanted || f.restoreState == ag.TaskFailed:
		return stepWait
	case f.restoreState != ag.TaskDone:
		return stepRestore
	case !f.reached.Less(f.target):
		return stepWait
	case f.noMoreLogs: // no log backup continues it
		return stepDrop
	}

	return stepExtend
}

// chooseStepInGroup joins the copy, or else makes way for seeding.
func chooseStepInGroup(f facts) step {
	switch {
	case f.restoreState == ag.TaskRunning && f.finishedOnce:
		return stepRestore
	case f.restoreState != ag.TaskDone || !f.exists || (f.joinRefused && f.noMoreLogs):
		return stepDrop
	case f.joinRefused:
		return stepExtend
	}

	return stepJoin
}

// secondary is what a responding replica says about its copy.
type secondary struct {
	name        string
	synchronous bool
	ag.CopyState
}

// copiesSummary sums up the copies.
type copiesSummary struct {
	// syncCopyIsReady is true if a synchronous secondary has the log.
	syncCopyIsReady bool
	// behind describes a copy that can still get it, or is empty.
	behind string
	// failure is set if no synchronous secondary can get it.
	failure string
}

func summarizeCopies(all []secondary, target chain.LSN) copiesSummary {
	var s copiesSummary
	hope := false
	for _, x := range all {
		reached, _ := chain.ParseLSN(x.Reached) // an unknown one is behind
		switch {
		case x.Failure != "":
			s.failure = x.name + ": " + x.Failure
			continue
		case reached.IsZero() || reached.Less(target):
			s.behind = cmp.Or(s.behind, fmt.Sprintf("%s is restoring it (%d %%)", x.name, x.Percent))
		default:
			s.syncCopyIsReady = s.syncCopyIsReady || x.synchronous
		}

		hope = hope || x.synchronous
	}

	s.failure = cmp.Or(s.failure, "no synchronous secondary responds")
	if hope {
		s.failure = ""
	}

	return s
}

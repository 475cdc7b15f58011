package storeseed

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// keepFor is how long a secondary keeps a copy that no primary wants, or the failure of one. The primary may come back.
const keepFor = time.Hour

// facts are all that a secondary's choice rests on.
type facts struct {
	role ag.Role
	// wanted is true if the primary wants the copy up to target. idle is how long it has not, or how long
	// ago the restore failed.
	wanted bool
	target chain.LSN
	idle   time.Duration
	// listed is true if the group has the database.
	listed bool

	// restore is the state of the restore, and empty before it has created anything. finishedOnce is true
	// if only logs are missing.
	restore      ag.TaskState
	finishedOnce bool
	// exists, grouped and reached describe the copy. flowing is true if it receives the primary's log.
	exists, grouped, flowing bool
	reached                  chain.LSN
	// stuck is true if the last attempt to apply more logs has found none. refused is true if the copy
	// lacked log when it was to join.
	stuck, refused bool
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

func next(f facts) step {
	switch {
	case f.grouped && (f.flowing || f.role == ag.RolePrimary || f.idle >= keepFor):
		return stepRelease
	case f.grouped: // the server can take a copy by itself, and give it back when the primary finds that it lacks log
		return stepWait
	case f.role == ag.RolePrimary: // it lacks commits, and must not look like the database
		return stepDrop
	case f.role != ag.RoleSecondary:
		return stepWait
	case f.listed:
		return nextInGroup(f)
	case f.idle >= keepFor, f.restore == ag.TaskDone && !f.exists:
		return stepDrop
	case !f.wanted || f.restore == ag.TaskFailed:
		return stepWait
	case f.restore != ag.TaskDone:
		return stepRestore
	case !f.reached.Less(f.target):
		return stepWait
	case f.stuck: // no log backup continues it
		return stepDrop
	}

	return stepExtend
}

// nextInGroup joins the copy, or else makes way for seeding.
func nextInGroup(f facts) step {
	switch {
	case f.restore == ag.TaskRunning && f.finishedOnce:
		return stepRestore
	case f.restore != ag.TaskDone || !f.exists || (f.refused && f.stuck):
		return stepDrop
	case f.refused:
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

// standing sums up the copies.
type standing struct {
	// enough is true if a synchronous secondary has the log.
	enough bool
	// behind describes a copy that can still get it, or is empty.
	behind string
	// failure is set if no synchronous secondary can get it.
	failure string
}

func standingOf(all []secondary, target chain.LSN) standing {
	var s standing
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
			s.enough = s.enough || x.synchronous
		}

		hope = hope || x.synchronous
	}

	s.failure = cmp.Or(s.failure, "no synchronous secondary responds")
	if hope {
		s.failure = ""
	}

	return s
}

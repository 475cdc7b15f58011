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

// facts are everything that a secondary's choice of a step rests on.
type facts struct {
	role ag.Role
	// wanted is true if the primary wants the copy restored up to targetLSN.
	wanted    bool
	targetLSN chain.LSN
	// unwantedFor is how long the copy has not been wanted, or how long ago its restore failed.
	unwantedFor time.Duration
	// isInGroup is true if the group has the database.
	isInGroup bool

	// restoreState is empty before the restore has created anything.
	restoreState ag.TaskState
	// finishedOnce is true if the restore has finished before, so that only log backups can be missing.
	finishedOnce bool
	// copyExists, hasJoined and receivesLog describe the local copy. restoredLSN is the LSN up to which it is restored.
	copyExists, hasJoined, receivesLog bool
	restoredLSN                        chain.LSN
	// endsWithDataBackup is true if the restore has finished without any log backup.
	endsWithDataBackup bool
	// noMoreLogs is true if the last attempt to apply more log backups has found none.
	noMoreLogs bool
	// joinRefused is true if SQL Server has refused to join the copy because it lacks transaction log.
	joinRefused bool
}

// step is one thing that a secondary does. Each can be repeated.
type step string

const (
	stepWait          step = "wait"
	stepRestore       step = "restore"
	stepApplyMoreLogs step = "apply more logs"
	stepJoin          step = "join"
	stepRelease       step = "release"
	// stepEndRebuild ends a rebuild, and keeps its copy like one that no primary wants.
	stepEndRebuild step = "leave"
	stepDrop       step = "drop"
)

// chooseStep chooses a secondary's next step for a copy that it restores from the store, before the database is added
// to the group. The copy is restored up to the primary's target, and joins once the group has the database. stepRelease
// ends the job, and keeps the database.
func chooseStep(state facts) step {
	if state.hasJoined {
		if state.receivesLog || state.role == ag.RolePrimary || state.unwantedFor >= unwantedCopyRetention {
			return stepRelease
		}

		// SQL Server can join a copy by itself, and undo that when the primary finds that the copy lacks log.
		return stepWait
	}

	switch {
	case state.role == ag.RolePrimary: // The copy lacks commits, and must not be mistaken for the database.
		return stepDrop
	case state.role != ag.RoleSecondary:
		return stepWait
	case state.isInGroup:
		return chooseStepInGroup(state)
	case state.unwantedFor >= unwantedCopyRetention, state.restoreState == ag.TaskDone && !state.copyExists:
		return stepDrop
	case !state.wanted || state.restoreState == ag.TaskFailed:
		return stepWait
	case state.restoreState != ag.TaskDone:
		return stepRestore
	case !state.restoredLSN.Less(state.targetLSN):
		return stepWait
	case state.noMoreLogs: // No log backup continues the copy, so it must start again.
		return stepDrop
	}

	return stepApplyMoreLogs
}

// chooseStepInGroup chooses a secondary's next step for its restored copy, once the group has the database. The copy
// tries to join, and applies more log backups if it is refused. A copy that cannot join is dropped, so that automatic
// seeding can create the database.
func chooseStepInGroup(state facts) step {
	isRestored := state.restoreState == ag.TaskDone && state.copyExists
	cannotCatchUp := state.joinRefused && state.noMoreLogs

	switch {
	// Only log backups are still being applied, which is worth waiting for.
	case state.restoreState == ag.TaskRunning && state.finishedOnce:
		return stepRestore
	case !isRestored || cannotCatchUp:
		return stepDrop
	case state.joinRefused:
		return stepApplyMoreLogs
	}

	return stepJoin
}

// secondary is what a responding replica says about its copy.
type secondary struct {
	name        string
	synchronous bool
	ag.CopyState
}

// copiesSummary says how far the secondaries' copies are from a target LSN.
type copiesSummary struct {
	// syncCopyIsReady is true if a synchronous secondary has reached the target.
	syncCopyIsReady bool
	// laggingCopy describes a copy that can still reach the target, or is empty.
	laggingCopy string
	// failure is set if no synchronous secondary can reach the target.
	failure string
}

// summarizeCopies compares the secondaries' restored copies with the LSN that they should reach. The summary tells
// whether a synchronous copy is there, and names one that lags. It has a failure only if no synchronous secondary is
// still working on its copy.
func summarizeCopies(secondaries []secondary, target chain.LSN) copiesSummary {
	var summary copiesSummary
	hasWorkingSyncCopy := false
	for _, replica := range secondaries {
		reached, _ := chain.ParseLSN(replica.NextLSN) // A copy whose LSN is unknown counts as behind.
		switch {
		case replica.Failure != "":
			summary.failure = replica.name + ": " + replica.Failure
			continue
		case reached.IsZero() || reached.Less(target):
			summary.laggingCopy = cmp.Or(summary.laggingCopy,
				fmt.Sprintf("%s is restoring it (%d %%)", replica.name, replica.Percent))
		default:
			summary.syncCopyIsReady = summary.syncCopyIsReady || replica.synchronous
		}

		hasWorkingSyncCopy = hasWorkingSyncCopy || replica.synchronous
	}

	if hasWorkingSyncCopy {
		summary.failure = ""
	} else if summary.failure == "" {
		summary.failure = "no synchronous secondary responds"
	}

	return summary
}

//go:build linux

package replace

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// database is what the server has under one name. The zero value means that no database has the name.
type database struct {
	name string
	// guid is empty unless the database is online. sharedGUID is the GUID that a request names.
	guid, sharedGUID, family, owner                string
	inGroup, readOnly, multiUser, logChain, broker bool
	// trusted is true with TRUSTWORTHY or DB_CHAINING.
	trusted bool
	// isLeftover is true for the copy that REMOVE DATABASE leaves on a secondary.
	isLeftover bool
	// scan describes the database's unfinished encryption scan, and is empty without one.
	scan string
}

// hasEncryptionScan reports whether an encryption scan is unfinished. SQL Server then refuses to drop the database or
// to make it read-only.
func (d database) hasEncryptionScan() bool { return d.scan != "" }

func (d database) exists() bool { return d.name != "" }

// hasGUID reports whether this is the database with a GUID, and not merely a leftover copy of it.
func (d database) hasGUID(guid string) bool { return guid != "" && d.guid == guid && !d.isLeftover }

// isStarting reports whether the database exists but is not online, so that its GUID cannot be read yet.
func (d database) isStarting() bool { return d.exists() && d.guid == "" && !d.isLeftover }

// serverRole is the role of this server in the group. A standalone instance counts as the primary.
type serverRole int

const (
	roleUndecided serverRole = iota
	rolePrimary
	roleSecondary
)

// facts are everything that chooseStep decides on.
type facts struct {
	note  volume.ReplaceNote
	now   time.Time
	role  serverRole
	epoch int64
	// live, staged and kept are the databases under the three names.
	live, staged, kept database
	// allowed is from a recent task, and cancel from the last one.
	allowed ag.ReplaceStage
	cancel  bool
}

// step is one thing to do. Each can be repeated.
type step string

const (
	stepWait      step = "wait"
	stepRestore   step = "restore"
	stepPrepare   step = "prepare"
	stepAwaitScan step = "wait for an encryption scan"
	stepAskSwap   step = "ask for the swap"
	stepSwap      step = "swap"
	stepSettleOld step = "settle the old database"
	stepSettleNew step = "settle the new database"
	stepJoin      step = "join"
	stepFinish    step = "finish"
	// These end a replacement early. stepAbort only decides that; stepDiscard drops the new database, and
	// stepLeave nothing.
	stepAbort   step = "abort"
	stepDiscard step = "discard"
	stepLeave   step = "leave"
)

// isOldUntouched reports whether the old database is where it was, and no batch that changes it can still arrive.
func (f facts) isOldUntouched() bool {
	note := f.note
	return note.SwapUntil.IsZero() || (f.now.After(note.SwapUntil) && f.isOldInPlace())
}

// isOldInPlace reports whether the database that the request names still has the live name, and no swap has begun to
// close it to its users.
func (f facts) isOldInPlace() bool {
	isRequested := f.live.hasGUID(f.note.Old) && f.live.sharedGUID == f.note.Task.Live.GUID
	isClosedBySwap := !f.live.multiUser && !f.note.SwapUntil.IsZero()

	return isRequested && !isClosedBySwap
}

// chooseStep chooses the step for a replacement that has not ended. why is the cause of stepAbort and stepLeave. It is
// empty for a cancellation and for a change of the primary.
func chooseStep(state facts) (next step, why string) {
	note := state.note
	isSecondary := state.role == roleSecondary
	swapNeverSent := note.SwapUntil.IsZero() && !note.Opened

	switch {
	case note.Failure != "" || note.Canceled || note.Moved:
		return stepDiscard, "" // An abort was recorded.
	case isSecondary && note.Opened:
		return stepLeave, "" // The new database can have commits, so it must stay.
	case isSecondary && (note.Task.Live.InGroup || state.isOldUntouched()):
		return stepAbort, ""
	case state.role == roleUndecided, isSecondary && state.isOldInPlace():
		return stepWait, ""
	case swapNeverSent || state.isOldInPlace():
		return chooseStepBeforeSwap(state)
	}

	return chooseStepAfterSwap(state)
}

// chooseStepBeforeSwap chooses the step while the old database is unchanged, so that an abort is still possible.
func chooseStepBeforeSwap(state facts) (next step, why string) {
	note := state.note
	// Without an old database, an earlier primary has swapped it out, and a cancellation would leave the
	// group with none.
	hasOld := note.Old != ""
	isRestored := note.New != ""
	mustCancel := state.cancel && hasOld
	liveNameIsTaken := state.live.exists() && !state.live.isLeftover

	switch {
	case mustCancel && state.isOldUntouched():
		return stepAbort, ""
	case mustCancel: // A swap that was sent can still arrive.
		return stepWait, ""
	case state.live.isStarting(), isRestored && state.staged.isStarting():
		return stepWait, ""
	case hasOld && !state.isOldInPlace(), !hasOld && liveNameIsTaken:
		return stepAbort, "database " + note.Task.Source.Database + " is no longer the one that the request names"
	case hasOld && state.kept.exists():
		return stepAbort, "a database " + state.kept.name + " exists already"
	case !isRestored:
		return stepRestore, ""
	case !state.staged.hasGUID(note.New) || state.staged.inGroup:
		return stepAbort,
			"the restored database " + note.Task.StagedName() + " was dropped, renamed or added to the group"
	case state.live.hasEncryptionScan(), state.staged.hasEncryptionScan():
		return stepAwaitScan, ""
	case !note.Prepared || note.Epoch != state.epoch:
		return stepPrepare, ""
	case !state.allowed.Includes(ag.ReplaceSwap):
		return stepAskSwap, ""
	}

	return stepSwap, ""
}

// chooseStepAfterSwap chooses the step once a swap has taken effect, wholly or in part. It ignores a cancellation,
// because the old database has left the group and cannot be brought back as it was.
func chooseStepAfterSwap(state facts) (step, string) {
	note := state.note
	inGroup := note.Task.Live.InGroup

	// The old database is settled once it is read-only and open to all users under the kept name.
	keptIsSettled := state.kept.readOnly && state.kept.multiUser
	oldIsUnsettled := state.kept.hasGUID(note.Old) && !keptIsSettled && !note.Keeps

	liveIsDroppableLeftover := state.live.isLeftover && note.Old == ""
	nameCanBeTaken := !state.live.exists() || state.live.hasGUID(note.Old) || liveIsDroppableLeftover
	swapIsUnfinished := state.staged.hasGUID(note.New) && nameCanBeTaken

	// A scan of the old database holds up only the end, so that applications get the new one meanwhile.
	finish := stepFinish
	if oldIsUnsettled {
		finish = stepAwaitScan
	}

	switch {
	case state.live.isStarting(), state.staged.isStarting():
		return stepWait, ""
	case oldIsUnsettled && !state.kept.hasEncryptionScan():
		return stepSettleOld, ""
	case swapIsUnfinished && (state.live.hasEncryptionScan() || state.staged.hasEncryptionScan()):
		return stepAwaitScan, ""
	case swapIsUnfinished:
		return stepSwap, ""
	case !state.live.hasGUID(note.New):
		return stepLeave, "a database was dropped, renamed or created during the swap"
	case state.live.inGroup:
		return finish, ""
	case note.Joined:
		return stepLeave, "the restored database was taken out of the group again"
	case !state.live.multiUser || (inGroup && !state.live.readOnly):
		return stepSettleNew, ""
	case inGroup:
		return stepJoin, ""
	}

	return finish, ""
}

// origin is the state in which a primary without a note finds a replacement. An earlier primary can have begun it.
type origin int

const (
	// originUnknown means that the live database is not online yet.
	originUnknown origin = iota
	// originOld means that the database that the request names is in its place.
	originOld
	// originSwapped means that an earlier primary has taken the old database out of the group, and has
	// not opened the new one.
	originSwapped
	// originJoined means that an earlier primary has added the new one to the group.
	originJoined
	// originMayBeOpen means that an earlier primary can have a new one with commits, and this one has no copy of it.
	originMayBeOpen
	// originOther means that the request is about another database.
	originOther
)

// originOf returns the state from which a task begins on a primary that has no note of it. The stage that the task
// allows shows how far an earlier primary can have come.
func originOf(task ag.ReplaceTask, live database) origin {
	isGone := !live.exists() || live.isLeftover
	matchesRequest := live.sharedGUID == task.Live.GUID && live.inGroup == task.Live.InGroup

	switch {
	case live.isStarting() && live.inGroup:
		return originUnknown
	case !isGone && live.guid != "" && matchesRequest:
		return originOld
	case !task.Live.InGroup || task.AllowedStage == "":
		return originOther
	case task.AllowedStage == ag.ReplaceOpen && live.inGroup:
		return originJoined
	case task.AllowedStage == ag.ReplaceOpen:
		return originMayBeOpen
	case isGone:
		return originSwapped
	}

	return originOther
}

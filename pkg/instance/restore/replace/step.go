//go:build linux

package replace

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// database is what the server has under one name. The zero value is none.
type database struct {
	name string
	// guid is empty unless the database is online. shared is the GUID that a request names.
	guid, sharedGUID, family, owner                string
	inGroup, readOnly, multiUser, logChain, broker bool
	// trusted is true with TRUSTWORTHY or DB_CHAINING. leftover is true for what REMOVE DATABASE leaves on a secondary.
	trusted, isLeftover bool
	// scan describes its unfinished encryption scan, and is empty without one.
	scan string
}

// hasEncryptionScan reports whether SQL Server would refuse to drop it or to make it read-only.
func (d database) hasEncryptionScan() bool { return d.scan != "" }

func (d database) exists() bool { return d.name != "" }

func (d database) hasGUID(guid string) bool { return guid != "" && d.guid == guid && !d.isLeftover }

// isStarting reports whether the server does not tell now which database it is.
func (d database) isStarting() bool { return d.exists() && d.guid == "" && !d.isLeftover }

// serverRole is what the server is to the group. An instance leads.
type serverRole int

const (
	roleUndecided serverRole = iota
	rolePrimary
	roleSecondary
)

// facts are all that a choice rests on.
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
	n := f.note
	return n.SwapUntil.IsZero() || (f.now.After(n.SwapUntil) && f.isOldInPlace())
}

func (f facts) isOldInPlace() bool {
	return f.live.hasGUID(f.note.Old) &&
		f.live.sharedGUID == f.note.Task.Live.GUID &&
		(f.live.multiUser || f.note.SwapUntil.IsZero())
}

// chooseStep chooses the step for a replacement that has not ended. The text is the cause of stepAbort and stepLeave,
// and is empty for a cancellation.
func chooseStep(f facts) (step, string) {
	n := f.note
	inGroup := f.note.Task.Live.InGroup
	switch {
	case n.Failure != "" || n.Canceled || n.Moved:
		return stepDiscard, ""
	case f.role == roleSecondary && n.Opened:
		return stepLeave, ""
	case f.role == roleSecondary && (inGroup || f.isOldUntouched()):
		return stepAbort, ""
	case f.role == roleUndecided, f.role == roleSecondary && f.isOldInPlace():
		return stepWait, ""
	case (n.SwapUntil.IsZero() && !n.Opened) || f.isOldInPlace():
		return chooseStepBeforeSwap(f)
	}

	return chooseStepAfterSwap(f)
}

func chooseStepBeforeSwap(f facts) (step, string) {
	n := f.note
	switch {
	case f.cancel && n.Old != "" && f.isOldUntouched():
		return stepAbort, ""
	case f.cancel && n.Old != "", f.live.isStarting(), n.New != "" && f.staged.isStarting():
		return stepWait, ""
	case n.Old != "" && !f.isOldInPlace(), n.Old == "" && f.live.exists() && !f.live.isLeftover:
		return stepAbort, "database " + n.Task.Source.Database + " is no longer the one that the request names"
	case n.Old != "" && f.kept.exists():
		return stepAbort, "a database " + f.kept.name + " exists already"
	case n.New == "":
		return stepRestore, ""
	case !f.staged.hasGUID(n.New) || f.staged.inGroup:
		return stepAbort, "the restored database " + n.Task.StagedName() + " was dropped, renamed or added to the group"
	case f.live.hasEncryptionScan(), f.staged.hasEncryptionScan():
		return stepAwaitScan, ""
	case !n.Prepared || n.Epoch != f.epoch:
		return stepPrepare, ""
	case !f.allowed.Includes(ag.ReplaceSwap):
		return stepAskSwap, ""
	}

	return stepSwap, ""
}

// chooseStepAfterSwap only goes forward: the old database has left the group, so a cancellation cannot
// bring back what was.
func chooseStepAfterSwap(f facts) (step, string) {
	n := f.note
	inGroup := f.note.Task.Live.InGroup
	oldIsUnsettled := f.kept.hasGUID(n.Old) && !(f.kept.readOnly && f.kept.multiUser) && !n.Keeps
	nameCanBeTaken := !f.live.exists() || f.live.hasGUID(n.Old) || (f.live.isLeftover && n.Old == "")
	swapIsUnfinished := f.staged.hasGUID(n.New) && nameCanBeTaken

	// A scan of the old database holds up only the end, so that applications get the new one meanwhile.
	finish := stepFinish
	if oldIsUnsettled {
		finish = stepAwaitScan
	}

	switch {
	case f.live.isStarting(), f.staged.isStarting():
		return stepWait, ""
	case oldIsUnsettled && !f.kept.hasEncryptionScan():
		return stepSettleOld, ""
	case swapIsUnfinished && (f.live.hasEncryptionScan() || f.staged.hasEncryptionScan()):
		return stepAwaitScan, ""
	case swapIsUnfinished:
		return stepSwap, ""
	case !f.live.hasGUID(n.New):
		return stepLeave, "a database was dropped, renamed or created during the swap"
	case f.live.inGroup:
		return finish, ""
	case n.Joined:
		return stepLeave, "the restored database was taken out of the group again"
	case !f.live.multiUser || (inGroup && !f.live.readOnly):
		return stepSettleNew, ""
	case inGroup:
		return stepJoin, ""
	}

	return finish, ""
}

// origin is what a primary without a note finds.
type origin int

const (
	// originUnknown: the server does not tell yet.
	originUnknown origin = iota
	// originOld: the database that the request names is in its place.
	originOld
	// originSwapped: an earlier primary has taken that out of the group, and has not opened the new one.
	originSwapped
	// originJoined: an earlier primary has added the new one to the group.
	originJoined
	// originMayBeOpen: an earlier primary can have a new one with commits, and this one has no copy of it.
	originMayBeOpen
	// originOther: the request is about another database.
	originOther
)

// originOf says where a task begins on a primary that has no note of it.
func originOf(t ag.ReplaceTask, live database) origin {
	gone := !live.exists() || live.isLeftover
	switch {
	case live.isStarting() && live.inGroup:
		return originUnknown
	case !gone && live.guid != "" && live.sharedGUID == t.Live.GUID && live.inGroup == t.Live.InGroup:
		return originOld
	case !t.Live.InGroup || t.Allowed == "":
		return originOther
	case t.Allowed == ag.ReplaceOpen && live.inGroup:
		return originJoined
	case t.Allowed == ag.ReplaceOpen:
		return originMayBeOpen
	case gone:
		return originSwapped
	}

	return originOther
}

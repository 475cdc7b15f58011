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
	guid, shared, family, owner                    string
	grouped, readOnly, multiUser, logChain, broker bool
	// trusted is true with TRUSTWORTHY or DB_CHAINING. leftover is true for what REMOVE DATABASE leaves on a secondary.
	trusted, leftover bool
	// scan describes its unfinished encryption scan, and is empty without one.
	scan string
}

// scanning reports whether SQL Server would refuse to drop it or to make it read-only.
func (d database) scanning() bool { return d.scan != "" }

func (d database) exists() bool { return d.name != "" }

func (d database) is(guid string) bool { return guid != "" && d.guid == guid && !d.leftover }

// starting reports whether the server does not tell now which database it is.
func (d database) starting() bool { return d.exists() && d.guid == "" && !d.leftover }

// office is what the server is to the group. An instance leads.
type office int

const (
	undecided office = iota
	leads
	follows
)

// facts are all that a choice rests on.
type facts struct {
	note   volume.ReplaceNote
	now    time.Time
	office office
	epoch  int64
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

// untouched reports whether the old database is where it was, and no batch that changes it can still arrive.
func (f facts) untouched() bool {
	n := f.note
	return n.SwapUntil.IsZero() || (f.now.After(n.SwapUntil) && f.oldInPlace())
}

func (f facts) oldInPlace() bool {
	return f.live.is(f.note.Old) &&
		f.live.shared == f.note.Task.Live.GUID &&
		(f.live.multiUser || f.note.SwapUntil.IsZero())
}

// next chooses the step for a replacement that has not ended. The text is the cause of stepAbort and stepLeave, and is
// empty for a cancellation.
func next(f facts) (step, string) {
	n := f.note
	inGroup := f.note.Task.Live.InGroup
	switch {
	case n.Failure != "" || n.Canceled || n.Moved:
		return stepDiscard, ""
	case f.office == follows && n.Opened:
		return stepLeave, ""
	case f.office == follows && (inGroup || f.untouched()):
		return stepAbort, ""
	case f.office == undecided, f.office == follows && f.oldInPlace():
		return stepWait, ""
	case (n.SwapUntil.IsZero() && !n.Opened) || f.oldInPlace():
		return beforeSwap(f)
	}

	return afterSwap(f)
}

func beforeSwap(f facts) (step, string) {
	n := f.note
	switch {
	case f.cancel && n.Old != "" && f.untouched():
		return stepAbort, ""
	case f.cancel && n.Old != "", f.live.starting(), n.New != "" && f.staged.starting():
		return stepWait, ""
	case n.Old != "" && !f.oldInPlace(), n.Old == "" && f.live.exists() && !f.live.leftover:
		return stepAbort, "database " + n.Task.Source.Database + " is no longer the one that the request names"
	case n.Old != "" && f.kept.exists():
		return stepAbort, "a database " + f.kept.name + " exists already"
	case n.New == "":
		return stepRestore, ""
	case !f.staged.is(n.New) || f.staged.grouped:
		return stepAbort, "the restored database " + n.Task.StagedName() + " was dropped, renamed or added to the group"
	case f.live.scanning(), f.staged.scanning():
		return stepAwaitScan, ""
	case !n.Prepared || n.Epoch != f.epoch:
		return stepPrepare, ""
	case !f.allowed.Includes(ag.ReplaceSwap):
		return stepAskSwap, ""
	}

	return stepSwap, ""
}

// afterSwap only goes forward: the old database has left the group, so a cancellation cannot bring back what was.
func afterSwap(f facts) (step, string) {
	n := f.note
	inGroup := f.note.Task.Live.InGroup
	oldIsUnsettled := f.kept.is(n.Old) && !(f.kept.readOnly && f.kept.multiUser) && !n.Keeps
	nameCanBeTaken := !f.live.exists() || f.live.is(n.Old) || (f.live.leftover && n.Old == "")
	swapIsUnfinished := f.staged.is(n.New) && nameCanBeTaken

	// A scan of the old database holds up only the end, so that applications get the new one meanwhile.
	finish := stepFinish
	if oldIsUnsettled {
		finish = stepAwaitScan
	}

	switch {
	case f.live.starting(), f.staged.starting():
		return stepWait, ""
	case oldIsUnsettled && !f.kept.scanning():
		return stepSettleOld, ""
	case swapIsUnfinished && (f.live.scanning() || f.staged.scanning()):
		return stepAwaitScan, ""
	case swapIsUnfinished:
		return stepSwap, ""
	case !f.live.is(n.New):
		return stepLeave, "a database was dropped, renamed or created during the swap"
	case f.live.grouped:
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
	gone := !live.exists() || live.leftover
	switch {
	case live.starting() && live.grouped:
		return originUnknown
	case !gone && live.guid != "" && live.shared == t.Live.GUID && live.grouped == t.Live.InGroup:
		return originOld
	case !t.Live.InGroup || t.Allowed == "":
		return originOther
	case t.Allowed == ag.ReplaceOpen && live.grouped:
		return originJoined
	case t.Allowed == ag.ReplaceOpen:
		return originMayBeOpen
	case gone:
		return originSwapped
	}

	return originOther
}

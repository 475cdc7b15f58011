package ag

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// ErrorKind classifies failures by what they mean for a decision.
type ErrorKind string

const (
	ErrUnknown ErrorKind = ""
	// ErrTimeout means that there was no response. The statement may or may not have been executed.
	ErrTimeout ErrorKind = "Timeout"
	// ErrUnreachable means that the statement was never sent.
	ErrUnreachable ErrorKind = "Unreachable"
	// ErrLogin means that the login has failed, as with Msg 18456.
	ErrLogin ErrorKind = "Login"
	// ErrMsg means that SQL Server has returned an error. [Error].Number says which.
	ErrMsg ErrorKind = "Msg"
	// ErrGuard means that the [Guard] did not hold, so nothing was done.
	ErrGuard ErrorKind = "Guard"
	// ErrExpired means that the statement arrived after its expiry, so nothing was done.
	ErrExpired ErrorKind = "Expired"
	// ErrConflict means that a swap has lost to another change, or that a task was refused.
	ErrConflict ErrorKind = "Conflict"
	// ErrAPI means that the API server did not carry out the request.
	ErrAPI ErrorKind = "API"
)

// Msg numbers that decisions look at (FG 1.11).
const (
	MsgResourcePreviousError = 41104
	MsgNotSynchronized       = 41142
	MsgAlreadyPrimary        = 41122
	MsgFailoverPending       = 41113
	MsgReplicaExists         = 41106
	MsgGroupUninitialized    = 41180
	MsgExternalKeyMissing    = 47104
	MsgNotInEdition          = 41199
	MsgLeaseNotEnabled       = 47116
	MsgLeaseInvalid          = 47118
	MsgLeaseShorter          = 47119
	// MsgAgentStarting means that SQL Server Agent is starting, and refuses changes of jobs until then.
	MsgAgentStarting = 14258
	// MsgJobNotStarted means that the job is already running, or that SQL Server Agent is off.
	MsgJobNotStarted   = 22022
	MsgNotPrimary      = 41140
	MsgBusy            = 41138
	MsgNotConnected    = 35250
	MsgJoinFailed      = 41158
	MsgPromotionFailed = 41160
	MsgJoinTimeout     = 47106
	MsgManagerStarting = 41151
	MsgAccessTimeout   = 41165
	MsgBeingDropped    = 41177
	// MsgWitnessRule refuses a third synchronous replica beside a witness, and perhaps a required secondary.
	MsgWitnessRule = 47108
	// MsgLacksSecondaries refuses access to a database that has too few synchronized secondaries.
	MsgLacksSecondaries = 988
	// MsgDatabaseReadOnly refuses a change in a database that is READ_ONLY.
	MsgDatabaseReadOnly = 3906
)

// NotReadyYet reports whether the server has refused CREATE or JOIN for a temporary reason. The statement is then
// repeated, and does not count as a failed attempt. The reasons are:
//
//   - SQL Server's manager of availability groups is still starting.
//   - There is no connection to the primary yet. After a failed one, the next try may come two minutes later.
//   - An earlier DROP has not taken effect.
//   - Another operation holds the replica, and the server asks for a retry.
func (e *Error) NotReadyYet() bool {
	if e == nil {
		return false
	}

	// These two wrap the cause of every refused JOIN or promotion, so they count only if they come without a cause.
	isWrapper := e.Number == MsgJoinFailed || e.Number == MsgPromotionFailed
	if isWrapper && len(e.All) < 2 {
		return true
	}

	temporary := []int32{
		MsgNotConnected, MsgJoinTimeout, MsgManagerStarting, MsgAccessTimeout,
		MsgBeingDropped, MsgBusy, MsgGroupUninitialized,
	}

	return slices.ContainsFunc(temporary, e.Has)
}

// Error describes a failure in a form that can be stored and sent.
type Error struct {
	Kind   ErrorKind `json:"kind"`
	Number int32     `json:"number,omitempty"`
	State  uint8     `json:"state,omitempty"`
	// Severity is the highest level among the messages of the response.
	Severity uint8 `json:"-"`
	// All has every Msg number of the response. The one that wraps the others comes last.
	All     []int32 `json:"all,omitempty"`
	Message string  `json:"message"`
	// Failed names the replicas that did not respond, if the action went to several at once.
	Failed []string `json:"failed,omitempty"`
	// Reason is the code for a condition if the kind is [ErrPerson]. Read it with [Error.ForPerson].
	Reason string `json:"reason,omitempty"`
	// Explanation is what Message is rendered from, if the error is from [ExplainToPerson].
	Explanation *advice.Explanation `json:"explanation,omitempty"`
	// Cause is set for the failures that a program treats in a way of their own. Read it with [Error.HasCause].
	Cause ErrorCause `json:"cause,omitempty"`
	// CopyHolder is set if the reason is [ReasonDropped]. Read it with [Error.ReplicaWithCopy].
	CopyHolder *string `json:"copyHolder,omitempty"`
	// RenamedTo is the database that has the files of one with the reason [ReasonDropped], or "".
	RenamedTo string `json:"renamedTo,omitempty"`
	// RetriedError is [TaskAnswer].RetriedError if the error says that a task has not ended.
	RetriedError string `json:"-"`
}

// joinAdvice is for a JOIN that times out. That usually passes, so the statement is repeated without limit (FG 1.5).
const joinAdvice = ". If this lasts, check that the primary can reach this replica's endpoint port, " +
	"and check the image: " +
	"JOIN is reported to keep failing on SQL Server 2022 CU28 (16.0.4325.4)"

// leaseAdvice is for a write lease that the server finds too short. Others have run real servers with 60 s.
const leaseAdvice = ". In spec.automaticFailover.timing, raise leaseSeconds to 60 and marginMilliseconds to 3000, " +
	"and then delete the pods so that they use the new values"

// Advice returns a sentence to append to the error, with the period that precedes it. It is empty for most errors.
func (e *Error) Advice() string {
	switch {
	case e.Has(MsgJoinTimeout):
		return joinAdvice
	case e.Has(MsgLeaseInvalid):
		return leaseAdvice
	}

	return ""
}

// Error implements error.
func (e *Error) Error() string {
	text := e.Message
	if e.Number != 0 {
		text = fmt.Sprintf("%s (Msg %d)", e.Message, e.Number)
	}

	if !strings.Contains(text, e.Advice()) { // The message may quote another Error.
		text += e.Advice()
	}

	return text
}

// Has reports whether SQL Server's response contained this Msg number. It is false for a nil error.
func (e *Error) Has(number int32) bool {
	return e != nil && (e.Number == number || slices.Contains(e.All, number))
}

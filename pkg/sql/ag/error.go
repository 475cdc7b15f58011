package ag

import (
	"fmt"
	"slices"
	"strings"
)

// ErrorKind sorts failures by what they mean for a decision.
type ErrorKind string

const (
	ErrUnknown     ErrorKind = ""
	ErrTimeout     ErrorKind = "Timeout"     // no answer; may or may not have been executed
	ErrUnreachable ErrorKind = "Unreachable" // never sent
	ErrLogin       ErrorKind = "Login"       // 18456 and friends
	ErrMsg         ErrorKind = "Msg"         // SQL Server said no: Number tells
	ErrGuard       ErrorKind = "Guard"       // the guard did not hold: nothing was done
	ErrExpired     ErrorKind = "Expired"     // the statement's expiry had passed: nothing was done
	ErrConflict    ErrorKind = "Conflict"    // the swap lost
	ErrAPI         ErrorKind = "API"         // the API server did not do it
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
	MsgLeaseNotEnabled       = 47116
	MsgLeaseShorter          = 47119
	// MsgJobNotStarted: the job is running, or SQL Server Agent is off.
	MsgJobNotStarted   = 22022
	MsgNotPrimary      = 41140
	MsgBusy            = 41138
	MsgNotConnected    = 35250
	MsgJoinFailed      = 41158
	MsgNoConfiguration = 41160
	MsgJoinTimeout     = 47106
	MsgManagerStarting = 41151
	MsgManagerNotReady = 35221
)

// NotReadyYet tells whether the server refused CREATE or JOIN for a reason that passes: its
// group manager is still starting, there is no link to the primary yet (after a dial that
// failed the next one may come two minutes later), or an earlier DROP has not taken effect. No
// attempt has failed then: the statement is repeated. 41158 wraps the cause of every JOIN that
// was refused, and counts alone.
func (e *Error) NotReadyYet() bool {
	if e == nil {
		return false
	}

	return (e.Number == MsgJoinFailed && len(e.All) < 2) ||
		slices.ContainsFunc([]int32{
			MsgNotConnected, MsgNoConfiguration, MsgJoinTimeout, MsgManagerStarting,
			MsgManagerNotReady, MsgBusy, MsgGroupUninitialized,
		}, e.Has)
}

// Error is a failure as data. All holds every Msg number of the answer, the wrapping one last.
type Error struct {
	Kind    ErrorKind `json:"kind"`
	Number  int32     `json:"number,omitempty"`
	State   uint8     `json:"state,omitempty"`
	All     []int32   `json:"all,omitempty"`
	Message string    `json:"message"`
	// Failed names the replicas that did not answer, where an action went to several at once.
	Failed []string `json:"failed,omitempty"`
}

// joinAdvice is for a JOIN that times out. That usually passes, so the statement is repeated without limit (FG 1.5).
const joinAdvice = ". If this lasts, check that the primary can reach this replica's endpoint port, " +
	"and check the image: " +
	"JOIN is reported to keep failing on SQL Server 2022 CU28 (16.0.4325.4)"

// Error implements error.
func (e *Error) Error() string {
	text := e.Message
	if e.Number != 0 {
		text = fmt.Sprintf("%s (Msg %d)", e.Message, e.Number)
	}

	if e.Has(MsgJoinTimeout) && !strings.Contains(text, joinAdvice) { // the message may quote another Error
		text += joinAdvice
	}

	return text
}

// Has tells whether the answer contained this Msg number.
func (e *Error) Has(number int32) bool {
	if e == nil {
		return false
	}

	if e.Number == number {
		return true
	}

	for _, n := range e.All {
		if n == number {
			return true
		}
	}

	return false
}

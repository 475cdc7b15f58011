package exit

import (
	"errors"
	"fmt"
)

// Exit codes of `instance run`. A server that ends by itself passes its own code
// on (128 + n when signal n ended it), so these keep clear of the usual ones.
const (
	Clean      = 0  // stopped cleanly on SIGTERM
	Config     = 70 // the configuration or the environment cannot be used
	Volume     = 71 // the data volume cannot be used
	Locked     = 72 // another run holds the lock on the data volume
	LeaseKill  = 73 // sqlservr was killed: its write lease must have ended, or the clock jumped (R6, R7)
	HealthKill = 74 // sqlservr was killed: a primary beyond saving (R7)
	StopKill   = 75 // sqlservr was killed: it did not stop in time
	Start      = 76 // sqlservr could not be started
	Downgrade  = 77 // sqlservr is an older major version than has opened the volume
)

// Error carries the code that the process shall end with.
type Error struct {
	Code int
	Err  error
}

// Error implements error.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ExitCode is the code for the process.
func (e *Error) ExitCode() int { return e.Code }

// Errorf returns an error with an exit code and a formatted message.
func Errorf(code int, format string, args ...any) *Error {
	return &Error{Code: code, Err: fmt.Errorf(format, args...)}
}

// CodeOf is the exit code of an error of the command: 0 without one, 1 when it carries none.
func CodeOf(err error) int {
	var e *Error
	switch {
	case err == nil:
		return Clean
	case errors.As(err, &e):
		return e.Code
	}

	return 1
}

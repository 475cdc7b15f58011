package exit

import (
	"errors"
	"fmt"
)

// The exit codes of `instance run`. If SQL Server exits by itself, the instance manager exits with the same code, or
// with 128 + n after signal n. These codes therefore avoid the usual ones.
const (
	// Clean means that the server has stopped cleanly after SIGTERM.
	Clean = 0
	// Config means that the configuration or the environment cannot be used.
	Config = 70
	// Volume means that the data volume cannot be used.
	Volume = 71
	// Locked means that another run holds the lock on the data volume.
	Locked = 72
	// LeaseKill means that sqlservr was killed because its write lease must have expired, or the clock has jumped (R6,
	// R7).
	LeaseKill = 73
	// HealthKill means that sqlservr was killed because it kept failing its health checks.
	HealthKill = 74
	// StopKill means that sqlservr was killed because it did not stop in time.
	StopKill = 75
	// Start means that sqlservr could not be started.
	Start = 76
	// Downgrade means that sqlservr has an older major version than one that has already opened the volume.
	Downgrade = 77
	// Wiped means that an instance has run on this data volume, and its system databases are gone.
	Wiped = 78
)

// Error is an error with the code with which the process must exit.
type Error struct {
	Code int
	Err  error
}

// Error implements error.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ExitCode returns the code with which the process must exit.
func (e *Error) ExitCode() int { return e.Code }

// Errorf returns an error with an exit code and a formatted message.
func Errorf(code int, format string, args ...any) *Error {
	return &Error{Code: code, Err: fmt.Errorf(format, args...)}
}

// CodeOf returns the exit code for the command's error. It is 0 for nil, and 1 for an error that carries no code.
func CodeOf(err error) int {
	var withCode *Error
	switch {
	case err == nil:
		return Clean
	case errors.As(err, &withCode):
		return withCode.Code
	}

	return 1
}

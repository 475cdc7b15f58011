package mssql

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"

	driver "github.com/microsoft/go-mssqldb"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// refusedLoginNumbers are the Msg numbers with which SQL Server refuses a login.
var refusedLoginNumbers = [...]int32{
	18456, // The login failed.
	18470, // The login is disabled.
	18486, // The login is locked out.
	18487, // The password has expired.
	18488, // The password must be changed.
	4060,  // The login's database cannot be opened.
}

// classifyLoginError turns a failure to connect or to log in into an *ag.Error. Its kind tells whether the server has
// refused the login, has not responded in time, or cannot be reached. No statement was sent in any of these cases.
// ctxErr is the error of the caller's context, or nil.
func classifyLoginError(action, address string, err, ctxErr error) *ag.Error {
	if failure := findServerError(err); failure != nil {
		for _, number := range refusedLoginNumbers {
			if failure.Has(number) {
				failure.Kind = ag.ErrLogin
			}
		}

		return failure
	}

	failure := &ag.Error{Kind: ag.ErrUnreachable, Message: fmt.Sprintf("%s at %s: %v", action, address, err)}
	if ctxErr != nil || isTimeout(err) {
		failure.Kind = ag.ErrTimeout
		failure.Message = fmt.Sprintf("%s at %s: no answer in time", action, address)
	}

	return failure
}

// classifyStatementError converts a failure that happened after a statement may have been sent. Anything but an error
// from the server itself gets the kind ErrTimeout, which means that the statement may or may not have been executed.
func classifyStatementError(address string, err, ctxErr error) *ag.Error {
	if serverError := findServerError(err); serverError != nil {
		return serverError
	}

	if ctxErr != nil || isTimeout(err) {
		return &ag.Error{Kind: ag.ErrTimeout, Message: fmt.Sprintf("no answer from %s in time", address)}
	}

	return &ag.Error{
		Kind:    ag.ErrTimeout,
		Message: fmt.Sprintf("connection to %s lost while waiting for the answer: %v", address, err),
	}
}

// findServerError returns the error that SQL Server itself has sent, or nil if err has none. Number and State are those
// of the server's last message. All lists every number in order, because the last one is often only a wrapper such as
// 41158, 41160 or 41152 (FG 1.11).
func findServerError(err error) *ag.Error {
	var last driver.Error
	if !errors.As(err, &last) {
		return nil
	}

	messages := last.All
	if len(messages) == 0 {
		messages = []driver.Error{last}
	}

	serverError := &ag.Error{Kind: ag.ErrMsg, Number: last.Number, State: last.State}

	texts := make([]string, 0, len(messages))
	for _, message := range messages {
		serverError.All = append(serverError.All, message.Number)
		serverError.Severity = max(serverError.Severity, message.Class)
		texts = append(texts, message.Message)
	}

	serverError.Message = strings.Join(texts, " | ")

	return serverError
}

// isTimeout reports whether err comes from a context that has ended, or from a timeout of the network.
func isTimeout(err error) bool {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return true
	}

	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, syscall.ETIMEDOUT) {
		return true
	}

	var netErr net.Error

	return errors.As(err, &netErr) && netErr.Timeout()
}

// AsError returns the *ag.Error in the chain of err, or else a new one of the kind ErrUnknown. For nil it returns nil.
func AsError(err error) *ag.Error {
	if err == nil {
		return nil
	}

	var e *ag.Error
	if errors.As(err, &e) {
		return e
	}

	return &ag.Error{Kind: ag.ErrUnknown, Message: err.Error()}
}

// IsRefusal reports whether SQL Server has answered a statement with an error. The session is then still usable.
func IsRefusal(err error) bool { return err != nil && AsError(err).Kind == ag.ErrMsg }

// Reach translates the error of a query to a replica into the state that a snapshot records: reachable, timed out,
// connection refused, login failed, or another error.
func Reach(err error) ag.Reach {
	if err == nil {
		return ag.ReachOK
	}

	switch AsError(err).Kind {
	case ag.ErrTimeout:
		return ag.ReachTimeout
	case ag.ErrUnreachable:
		return ag.ReachRefused
	case ag.ErrLogin:
		return ag.ReachLoginFailed
	case ag.ErrUnknown, ag.ErrMsg, ag.ErrGuard, ag.ErrExpired, ag.ErrConflict, ag.ErrAPI, ag.ErrPerson:
		// These kinds have no state of their own.
	}

	return ag.ReachError
}

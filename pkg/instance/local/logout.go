//go:build linux

package local

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// msgLoggedIn is the error number with which the server refuses to drop a login that has a session.
	msgLoggedIn = 15434

	logoutAttempts = 25
	logoutPause    = 200 * time.Millisecond
)

// RetryWhileLoggedIn runs drop, which drops a login, and repeats it for a few seconds while the login is still logged
// in. A session ends on the server a moment after its connection was closed.
func RetryWhileLoggedIn(ctx context.Context, drop func() error) error {
	for attempt := 1; ; attempt++ {
		err := drop()

		stillLoggedIn := err != nil && mssql.AsError(err).Has(msgLoggedIn)
		if !stillLoggedIn || attempt == logoutAttempts {
			return err
		}

		if !Sleep(ctx, logoutPause) {
			return err
		}
	}
}

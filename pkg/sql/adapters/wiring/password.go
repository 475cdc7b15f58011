package wiring

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// HasPassword reports whether the operator's login on a server has this password. It logs in the usual way, and
// compares the password that was accepted. Trying the given password directly would fill the error log with failed
// logins while a password change is awaited.
func (s *System) HasPassword(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	password string,
) (bool, error) {
	conn, acceptedPassword, err := s.connector.connectWithPassword(ctx, key, replica, pod)
	if err != nil {
		return false, err
	}

	_ = conn.Close()

	return acceptedPassword == password, nil
}

// logIn calls openSession with each password that the server may have, and returns the session and the password that
// worked. If the server refuses the cached passwords, logIn reads the Secret again at once, because a rotation must not
// make even one observation fail.
func (c *credentialCache) logIn(
	ctx context.Context,
	key ag.Key,
	replica string,
	openSession func(groupCredentials, string) (mssql.Conn, error),
) (mssql.Conn, string, error) {
	// The first round uses the cached Secret, and the second one a fresh read.
	const rounds = 2

	server := key.Namespace + "/" + replica

	var refusedPasswords []string
	var lastRefusal error
	for range rounds {
		creds, err := c.getCurrent(ctx, key)
		if err != nil {
			return nil, "", &ag.Error{Kind: ag.ErrUnreachable, Message: err.Error()}
		}

		for _, password := range c.passwordsToTry(server, creds) {
			if password == "" || slices.Contains(refusedPasswords, password) {
				continue
			}

			conn, err := openSession(creds, password)
			if isLoginRefused(err) {
				refusedPasswords = append(refusedPasswords, password)
				lastRefusal = err

				continue
			}

			isRotating := creds.previousPassword != ""
			if err == nil && isRotating {
				c.acceptedPasswords.Store(server, password)
			}

			return conn, password, err
		}

		c.invalidate(key)
	}

	return nil, "", lastRefusal
}

func isLoginRefused(err error) bool {
	var failure *ag.Error
	return errors.As(err, &failure) && failure.Kind == ag.ErrLogin
}

// passwordsToTry returns the operator's current and previous password in the order in which to try them on a server.
// The previous one is "" unless the password is being changed.
//
// During a change, the previous one comes first until the server has accepted the new one. In the opposite order, both
// would fail if the server switched between the two attempts.
func (c *credentialCache) passwordsToTry(server string, creds groupCredentials) []string {
	if creds.previousPassword == "" {
		c.acceptedPasswords.Delete(server) // No rotation is in progress.
	} else if accepted, _ := c.acceptedPasswords.Load(server); accepted != creds.password {
		return []string{creds.previousPassword, creds.password}
	}

	return []string{creds.password, creds.previousPassword}
}

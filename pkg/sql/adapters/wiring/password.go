package wiring

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// HasPassword reports whether the operator's login on a server has this password. It logs in as every session does, so
// that waiting for a rotation does not fill the server's error log with failed logins.
func (s *System) HasPassword(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	password string,
) (bool, error) {
	c, used, err := s.connector.credentials.logIn(ctx, key, replica,
		func(m groupCredentials, password string) (mssql.Conn, error) {
			return s.connector.openSession(ctx, key, replica, pod, m, password)
		})
	if err != nil {
		return false, err
	}

	_ = c.Close()

	return used == password, nil
}

// logIn opens a session with the password that the server has, and returns that too. If the server refuses the cached
// ones, it reads the Secret again at once: a rotation must not make one observation fail.
func (c *credentialCache) logIn(
	ctx context.Context,
	key ag.Key,
	replica string,
	open func(groupCredentials, string) (mssql.Conn, error),
) (mssql.Conn, string, error) {
	server := key.Namespace + "/" + replica

	var tried []string
	var refusal error
	for range 2 {
		m, err := c.getCurrent(ctx, key)
		if err != nil {
			return nil, "", &ag.Error{Kind: ag.ErrUnreachable, Message: err.Error()}
		}

		for _, password := range c.passwordsToTry(server, m) {
			if password == "" || slices.Contains(tried, password) {
				continue
			}

			conn, err := open(m, password)
			if e := (*ag.Error)(nil); errors.As(err, &e) && e.Kind == ag.ErrLogin {
				tried = append(tried, password)
				refusal = err

				continue
			}

			if err == nil && m.previousPassword != "" {
				c.acceptedPasswords.Store(server, password)
			}

			return conn, password, err
		}

		c.invalidate(key)
	}

	return nil, "", refusal
}

// passwordsToTry returns the passwords in the order in which to try them. The old one is first until the server has
// accepted the new one: in the other order, both fail if the server changes its password between the two attempts.
func (c *credentialCache) passwordsToTry(server string, m groupCredentials) []string {
	if m.previousPassword == "" {
		c.acceptedPasswords.Delete(server)
	} else if has, _ := c.acceptedPasswords.Load(server); has != m.password {
		return []string{m.previousPassword, m.password}
	}

	return []string{m.password, m.previousPassword}
}

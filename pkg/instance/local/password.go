//go:build linux

package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ReadPassword reads a mounted Secret's key. One line feed at its end, as editors
// leave it, does not count.
func ReadPassword(path string) (string, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read the password: %w", err)
	}
	p := strings.TrimSuffix(strings.TrimSuffix(string(b), "\n"), "\r")
	if p == "" {
		return "", fmt.Errorf("read the password: %s is empty", path)
	}
	return p, nil
}

// FirstSAPassword is the password with which a server starts on an empty volume. While the Secret is missing it is a random
// one, which serves to create the manager's own login. sa gets the password of the Secret when that is back.
func (srv *Server) FirstSAPassword() (string, error) {
	srv.randomSA.Store(nil)
	password, err := ReadPassword(srv.Options.SAPasswordFile)
	if !errors.Is(err, fs.ErrNotExist) {
		return password, err
	}
	if password, err = RandomPassword(); err != nil {
		return "", err
	}
	srv.randomSA.Store(&password)
	srv.Log.Warn("The Secret with the password of sa is missing: the new server starts with a random one")
	return password, nil
}

// saPassword is the password with which the manager logs in as sa. Without the Secret the error is that of a refused
// login, so that callers continue with the other logins.
func (srv *Server) saPassword() (string, error) {
	if random := srv.randomSA.Load(); random != nil && volume.FirstStartPending(srv.Options) {
		return *random, nil
	}
	password, err := ReadPassword(srv.Options.SAPasswordFile)
	if errors.Is(err, fs.ErrNotExist) {
		return "", &ag.Error{Kind: ag.ErrLogin, Message: "the Secret with the password of sa is missing"}
	}
	return password, err
}

// CheckPolicy is SQL Server's password policy on Linux: at its first start
// the server ends without a readable word when the password of sa breaks it.
func CheckPolicy(password string) error {
	var upper, lower, digit, other int
	for _, r := range password {
		switch {
		case unicode.IsUpper(r):
			upper = 1
		case unicode.IsLower(r):
			lower = 1
		case unicode.IsDigit(r):
			digit = 1
		default:
			other = 1
		}
	}
	switch n := utf8.RuneCountInString(password); {
	case n < 8 || n > 128:
		return fmt.Errorf("the password of sa has %d characters: SQL Server requires 8 to 128", n)
	case upper+lower+digit+other < 3:
		return fmt.Errorf("the password of sa is too simple: SQL Server requires characters from three of these classes: uppercase letters, lowercase letters, digits, symbols")
	}
	return nil
}

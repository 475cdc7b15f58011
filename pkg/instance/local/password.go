//go:build linux

package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"unicode"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// ReadPassword reads a password from a file of a mounted Secret, without one trailing line break. An
// empty password is an error.
func ReadPassword(path string) (string, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read the password: %w", err)
	}

	password := textfile.SharedPassword(content)
	if password == "" {
		return "", fmt.Errorf("read the password: %s is empty", path)
	}

	return password, nil
}

// FirstSAPassword returns the password that sa gets at a start on an empty volume, normally from its Secret. If the
// Secret is missing, it makes up a random password and remembers it, so that the instance manager can still log in. sa
// gets the Secret's password once the Secret exists again.
func (srv *Server) FirstSAPassword() (string, error) {
	srv.randomSAPassword.Store(nil)

	password, err := ReadPassword(srv.Options.SAPasswordFile)
	if !errors.Is(err, fs.ErrNotExist) {
		return password, err
	}

	password, err = RandomPassword()
	if err != nil {
		return "", err
	}

	srv.randomSAPassword.Store(&password)
	srv.Log.Warn("The Secret with the password of sa is missing: the new server starts with a random one")

	return password, nil
}

// saPassword returns the password with which the instance manager logs in as sa. If the Secret is missing, it returns a
// login error, so that callers try the other logins.
func (srv *Server) saPassword() (string, error) {
	// A first start without the Secret has given sa a random password.
	if random := srv.randomSAPassword.Load(); random != nil && volume.FirstStartPending(srv.Options) {
		return *random, nil
	}

	password, err := ReadPassword(srv.Options.SAPasswordFile)
	if errors.Is(err, fs.ErrNotExist) {
		return "", &ag.Error{Kind: ag.ErrLogin, Message: "the Secret with the password of sa is missing"}
	}

	return password, err
}

// CheckPasswordPolicy returns an error if password violates SQL Server's password policy on Linux. With such a password
// for sa, the server exits at its first start without a clear message.
func CheckPasswordPolicy(password string) error {
	const (
		minLength  = 8
		maxLength  = 128
		minClasses = 3
	)

	if length := utf8.RuneCountInString(password); length < minLength || length > maxLength {
		return fmt.Errorf("the password of sa has %d characters: SQL Server requires 8 to 128", length)
	}

	if countCharacterClasses(password) < minClasses {
		return fmt.Errorf("the password of sa is too simple: SQL Server requires characters from three of these " +
			"classes: uppercase letters, lowercase letters, digits, symbols")
	}

	return nil
}

// countCharacterClasses returns how many of these four occur in the password: uppercase letters, lowercase letters,
// digits, and other characters.
func countCharacterClasses(password string) int {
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

	return upper + lower + digit + other
}

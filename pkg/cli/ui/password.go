package ui

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/term"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/passwordflaw"
)

// Password asks on the terminal for the password of a login, without showing it. variable is where
// scripts put it instead.
func Password(s *iostreams.IOStreams, login, variable string) (string, error) {
	if !s.CanPrompt() {
		return "", exit.Errorf(exit.Usage, "set "+variable, "no password for login %s, and no terminal to ask on",
			login)
	}

	fd := int(os.Stdin.Fd())

	shown, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("read the password: %w", err)
	}

	typed, err := Prompt(s, fmt.Sprintf("Password of %s: ", login), func() (string, error) {
		b, err := term.ReadPassword(fd)
		return string(b), err
	})
	fmt.Fprintln(s.ErrOut)

	if errors.Is(err, ErrInterrupted) {
		_ = term.Restore(fd, shown) // else the shell would not show what is typed
		return "", exit.Errorf(exit.Interrupted, "", "interrupted; nothing was sent")
	}

	if err != nil {
		return "", fmt.Errorf("read the password: %w", err)
	}

	return typed, nil
}

// WarnOfPasswordFlaw names invisible characters in a password from a variable or a file, which source names. They are
// sent as part of the password, because the login may have them.
func WarnOfPasswordFlaw(s *iostreams.IOStreams, source, password string) {
	if flaw := passwordflaw.Describe(password); flaw != "" {
		fmt.Fprintf(s.ErrOut, "%s the password in %s %s, which counts as part of it\n",
			s.Mark(iostreams.MarkWarn), source, flaw)
	}
}

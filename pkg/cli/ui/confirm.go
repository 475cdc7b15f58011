package ui

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// ConfirmYesNo asks y/N unless yes is set, and returns nil if the user agrees. It never reads an answer from a pipe:
// without a terminal it returns an error that suggests the flags in repeat.
func ConfirmYesNo(s *iostreams.IOStreams, yes bool, repeat string) error {
	if yes {
		return nil
	}

	if !s.CanPrompt() {
		return noTerminalError(repeat)
	}

	return askForConfirmation(s, "Proceed? [y/N] ", "y", "Y", "yes")
}

// ConfirmTyped asks the user to type word, and returns nil if the answer matches. It does not ask if yes
// is set and given, the value of --confirm, equals word. Otherwise, without a terminal, it returns an
// error that suggests the flags in repeat.
func ConfirmTyped(s *iostreams.IOStreams, yes bool, given, word, question, repeat string) error {
	if given != "" && given != word {
		return exit.Errorf(exit.NotConfirmed, "use "+repeat, "--confirm is %q, it must be %q", given, word)
	}

	if yes && given == word {
		return nil
	}

	if !s.CanPrompt() {
		return noTerminalError(repeat)
	}

	return askForConfirmation(s, question, word)
}

func noTerminalError(repeat string) error {
	return exit.Errorf(exit.NotConfirmed, "run the command again with "+repeat,
		"not confirmed: there is no terminal to ask on")
}

// askForConfirmation prints the question, and returns an error unless the user types one of the accepted answers. The
// end of input and Ctrl-C count as a refusal.
func askForConfirmation(streams *iostreams.IOStreams, question string, accepted ...string) error {
	readLine := func() (string, error) { return bufio.NewReader(streams.In).ReadString('\n') }

	answer, err := Prompt(streams, question, readLine)
	if errors.Is(err, ErrInterrupted) {
		fmt.Fprintln(streams.ErrOut)
	}

	if slices.Contains(accepted, strings.TrimSpace(answer)) {
		return nil
	}

	return exit.Errorf(exit.NotConfirmed, "", "not confirmed; nothing was changed")
}

// ErrInterrupted is returned by Prompt after Ctrl-C or SIGTERM.
var ErrInterrupted = errors.New("interrupted")

// Prompt prints a question and returns the result of read. Ctrl-C does not interrupt a read from a terminal, so Prompt
// then returns ErrInterrupted and leaves read running.
func Prompt(s *iostreams.IOStreams, question string, read func() (string, error)) (string, error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	fmt.Fprint(s.ErrOut, question)
	type typed struct {
		text string
		err  error
	}
	answer := make(chan typed, 1)
	go func() {
		text, err := read()
		answer <- typed{text: text, err: err}
	}()

	select {
	case a := <-answer:
		return a.text, a.err
	case <-ctx.Done():
		return "", ErrInterrupted
	}
}

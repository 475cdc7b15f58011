package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// Args returns the arguments for cobra. If the program was started as kubectl_complete-mssql, it turns them into a
// completion request, so that a link of that name is all that completion needs.
func Args(argv []string) []string {
	if len(argv) == 0 {
		return nil
	}

	if strings.HasPrefix(filepath.Base(argv[0]), "kubectl_complete-") {
		return append([]string{cobra.ShellCompRequestCmd}, argv[1:]...)
	}

	return argv[1:]
}

// Execute runs the command that args name, prints any error with its hints, and returns the exit code.
func Execute(ctx context.Context, root *cobra.Command, s *iostreams.IOStreams, args []string) exit.Code {
	root.SetArgs(args)

	err := root.ExecuteContext(ctx)
	if err == nil {
		return exit.OK
	}

	code := exit.Of(err)
	if code == exit.Unexpected && strings.HasPrefix(err.Error(), "unknown command") {
		code = exit.Usage
	}

	if exit.IsSilent(err) {
		return code
	}

	label := iostreams.Paint(s.ColorErr(), iostreams.StyleRed, "error:")
	fmt.Fprintf(s.ErrOut, "%s %s\n", label, iostreams.EscapeText(err.Error()))

	if hint := hintOf(err); hint != "" {
		fmt.Fprintf(s.ErrOut, "hint:  %s\n", iostreams.EscapeText(hint))
	}

	if number := exit.ExplainableCode(err); number != "" {
		fmt.Fprintf(s.ErrOut, "hint:  %s explain %s\n", root.DisplayName(), number)
	}

	return code
}

// hintOf returns what the user can do about err: the hint that the command has attached, or advice for a failed
// connection to the API server, or "".
func hintOf(err error) string {
	var exitErr *exit.Error
	var requestErr *url.Error
	var connectionErr *net.OpError

	switch {
	case errors.As(err, &exitErr):
		return exitErr.Hint
	case errors.Is(err, context.Canceled):
		return ""
	case errors.As(err, &requestErr):
		return "the API server does not respond: check --kubeconfig and --context; " +
			"`kubectl cluster-info` must work with the same flags"
	case errors.As(err, &connectionErr) || errors.Is(err, io.ErrUnexpectedEOF):
		return "the connection to the API server broke in the middle of its answer: run the command again"
	}

	return ""
}

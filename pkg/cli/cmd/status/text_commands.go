package status

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// setCommandsApart returns the message of a problem. Each command that a block suggests in it gets a line of its own
// and the flags that select the cluster, so that it is ready to paste.
func (t *textPrinter) setCommandsApart(problem status.Problem) string {
	if !t.suggestsCommand(problem) {
		return problem.Message
	}

	var lines []string
	for _, passage := range advice.SplitAtCommands(problem.Message) {
		lines = append(lines, passage.Text)

		if passage.Command != "" {
			lines = append(lines, "  "+passage.Command+t.options.Self.ClusterFlags)
		}
	}

	return strings.Join(lines, "\n")
}

// suggestsCommand reports whether the problem is about blocks, and its message has a command.
func (t *textPrinter) suggestsCommand(problem status.Problem) bool {
	// Messages name databases, and a login that may create one must not be able to put a command on the screen.
	looksLikeCommand := func(db status.Database) bool { return strings.Contains(db.Name, advice.CommandStart) }
	if len(problem.Blocks) == 0 || slices.ContainsFunc(t.doc.Databases, looksLikeCommand) {
		return false
	}

	return slices.ContainsFunc(advice.SplitAtCommands(problem.Message), func(p advice.Passage) bool {
		return p.Command != ""
	})
}

// isOnlySourceOfCommand reports whether the problem suggests a command while the numbered advice has none.
func (t *textPrinter) isOnlySourceOfCommand(problem status.Problem) bool {
	hasCommand := func(step status.Advice) bool { return len(step.Commands) > 0 }

	return t.suggestsCommand(problem) && !slices.ContainsFunc(t.doc.Advice, hasCommand)
}

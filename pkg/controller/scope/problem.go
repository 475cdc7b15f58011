package scope

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Problem is a fault that the operator cannot fix by itself. The message says what is wrong and what to do.
type Problem struct {
	// Reason is one of v1alpha1's constants.
	Reason string
	// Replica is the affected replica, or "" if the problem concerns the whole resource.
	Replica string
	Message string
}

// ProblemText joins the messages of the problems for a condition. Each message appears once, after the names of the
// affected replicas. The text is truncated after 1024 bytes.
func ProblemText(problems []Problem) string {
	const most = 1024

	var messages []string
	about := map[string][]string{}
	for _, p := range problems {
		if !slices.Contains(messages, p.Message) {
			messages = append(messages, p.Message)
		}

		if p.Replica != "" && !slices.Contains(about[p.Message], p.Replica) {
			about[p.Message] = append(about[p.Message], p.Replica)
		}
	}

	var parts []string
	for _, m := range messages {
		if names := humanize.Names(about[m]); names != "" {
			m = names + ": " + m
		}

		parts = append(parts, m)
	}

	return humanize.Shorten(strings.Join(parts, "\n"), most)
}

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
	const maxBytes = 1024

	var messages []string
	replicasByMessage := map[string][]string{}
	for _, problem := range problems {
		if !slices.Contains(messages, problem.Message) {
			messages = append(messages, problem.Message)
		}

		if problem.Replica != "" && !slices.Contains(replicasByMessage[problem.Message], problem.Replica) {
			replicasByMessage[problem.Message] = append(replicasByMessage[problem.Message], problem.Replica)
		}
	}

	var parts []string
	for _, message := range messages {
		if names := humanize.Names(replicasByMessage[message]); names != "" {
			message = names + ": " + message
		}

		parts = append(parts, message)
	}

	return humanize.Shorten(strings.Join(parts, "\n"), maxBytes)
}

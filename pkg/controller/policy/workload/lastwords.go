package workload

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// remedies maps the startup errors of SQL Server to advice. Faults of the node are reported by the instance manager,
// which can inspect it.
var remedies = []struct{ text, remedy string }{
	{text: "This program requires a machine with at least", remedy: "Raise resources.limits.memory to at least 2Gi"},
	{
		text:   "evaluation period has expired",
		remedy: "Use a licensed edition, or a newer image if this one is a preview",
	},
}

// explainExit returns why a container exited, from the last lines of its log. If SQL Server exited by itself, its output
// takes precedence over that of the instance manager, which logs JSON and finishes with a line "error: …".
func explainExit(message string) string {
	server, manager := splitLogByProcess(message)
	end, cause, _ := strings.Cut(manager, ": ")
	switch {
	case manager != "" && !strings.HasPrefix(end, "sqlservr "+advice.Exited):
		return joinLastLines([]string{manager}) // the instance manager stopped the server, or never started it
	case len(server) == 0 && manager == "":
		return "it left no message; see the log of the pod"
	case len(server) == 0:
		return joinLastLines([]string{manager})
	}

	said := joinLastLines(server)
	for _, r := range remedies {
		if strings.Contains(said, r.text) {
			cause = r.remedy
		}
	}

	if cause != "" {
		said = strings.TrimSuffix(said, ".") + ". " + cause
	}

	return said
}

// splitLogByProcess splits a log into the lines of SQL Server and the instance manager's final error.
func splitLogByProcess(message string) (server []string, manager string) {
	lines := strings.Split(strings.TrimSpace(message), "\n")
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if text, ok := strings.CutPrefix(line, "error: "); ok {
			return server, strings.Join(append([]string{text}, lines[i+1:]...), " ")
		}

		// The first line may be the rest of a longer one.
		if line == "" || strings.HasPrefix(line, `{"time":`) || (i == 0 && strings.HasSuffix(line, "}")) {
			continue
		}

		server = append(server, line)
	}

	return server, ""
}

// joinLastLines keeps the last lines, as many as a condition can show.
func joinLastLines(lines []string) string {
	const mostLines, mostBytes = 4, 400
	s := strings.Join(lines[max(0, len(lines)-mostLines):], " | ")
	if len(s) > mostBytes {
		s = "… " + strings.ToValidUTF8(s[len(s)-mostBytes:], "")
	}

	return s
}

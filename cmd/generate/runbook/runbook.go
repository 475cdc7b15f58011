// Package runbook writes the page of the reason codes.
package runbook

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/toc"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// Markdown returns the text of docs/runbooks/README.md: every reason code by area, followed by the errors of SQL
// Server.
func Markdown() string {
	var b strings.Builder
	b.WriteString(`# Reason codes

What each reason means that a condition, an event, ` + "`status` or `check`" + ` shows, and what to do. Start with
` + "`kubectl mssql status NAME -v`" + `; the message names replicas and numbers. ` + "`NAME`" +
		` is the availability group.
If clients cannot write, read [Writes are down](../troubleshooting/writes-are-down.md) first.
The same text without a browser: ` + "`kubectl mssql explain CODE`" +
		` (or the reason, its title, or a rule such as R12).

This page is generated from pkg/messages/reasons; ` + "`make golden`" + ` writes it.
`)

	titles := []struct {
		area  reasons.Area
		title string
	}{
		{area: reasons.AreaFailover, title: "Writes and failover"},
		{area: reasons.AreaReplica, title: "Replicas and their databases"},
		{area: reasons.AreaEnvironment, title: "Spec and environment"},
		{area: reasons.AreaCheck, title: "Checks"},
		{area: reasons.AreaPlugin, title: "The plugin"},
		{area: reasons.AreaRule, title: "Safety rules"},
		{area: reasons.AreaHealthy, title: "Nothing to do"},
	}
	all := reasons.All()
	for _, section := range titles {
		first := true
		for _, entry := range all {
			if entry.Area() != section.area {
				continue
			}

			if first {
				fmt.Fprintf(&b, "\n## %s\n", section.title)
				first = false
			}

			fmt.Fprintf(&b, "\n### %s\n%s · **%s.** %s\n", entry.Name, entry.Code, entry.Title, entry.Summary)
			writeList(&b, "Look", entry.Look)
			writeList(&b, "Do", entry.Do)
		}
	}

	b.WriteString("\n## Errors of SQL Server\nWhat these errors mean in a group. " +
		"`kubectl mssql explain Msg 976` prints the same text.\n")

	for _, entry := range reasons.ServerErrors() {
		fmt.Fprintf(&b, "\n### %s\n**%s.** %s\n", entry.Code, entry.Title, entry.Summary)
		writeList(&b, "Look", entry.Look)
		writeList(&b, "Do", entry.Do)
	}

	return toc.Add(b.String())
}

// writeList writes lines under a bold title: a single one beside it, and several as a list.
func writeList(b *strings.Builder, title string, lines []string) {
	if len(lines) == 0 {
		return
	}

	if len(lines) == 1 {
		fmt.Fprintf(b, "\n**%s:** %s\n", title, formatCommandAsCode(lines[0]))
		return
	}

	fmt.Fprintf(b, "\n**%s:**\n\n", title)

	for _, l := range lines {
		fmt.Fprintf(b, "- %s\n", formatCommandAsCode(l))
	}
}

// formatCommandAsCode puts backticks around the command of a line, unless the line already has some. The command is the
// whole line, or follows its last colon.
func formatCommandAsCode(line string) string {
	if strings.Contains(line, "`") {
		return line
	}

	commandStart := 0
	if i := strings.LastIndex(line, ": "); i >= 0 {
		commandStart = i + len(": ")
	}

	for _, program := range []string{"kubectl ", "oc ", "ALTER "} {
		if strings.HasPrefix(line[commandStart:], program) {
			return line[:commandStart] + "`" + line[commandStart:] + "`"
		}
	}

	return line
}

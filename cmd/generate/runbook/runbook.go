// Package runbook writes the runbooks of the reason codes: a page for each topic, and their index.
package runbook

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/toc"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

const notice = "<!-- Generated from pkg/messages/reasons by `make golden`; do not edit. -->\n"

const indexPreface = notice + "# Reason codes\n\n" +
	"Find the reason that a condition, an event, `status` or `check` shows. " +
	"Its link says what it means and what to do.\n" +
	"Start with `kubectl mssql status NAME -v`; the message names replicas and numbers.\n" +
	"If clients cannot write, read [Writes are down](../troubleshooting/writes-are-down.md) first.\n" +
	"The same text without a browser: `kubectl mssql explain CODE` " +
	"(or the reason, its title, a rule such as R12, or an error such as Msg 976).\n"

const topicPreface = "In the commands, `NAME` is the availability group or instance, " +
	"`KIND` is `sqlag` or `sqlserverinstance`, and `REPLICA` is one of its replicas.\n" +
	"`OBJECT` is the name of a `SQLServerDatabase` or a `SQLServerLogin`.\n" +
	"*The message* is the text that `kubectl mssql status NAME -v`, `check` or an event shows with the reason. " +
	"The *instance manager* is the process that supervises SQL Server in each pod.\n" +
	"The [index](README.md) lists the reasons of all topics.\n"

// Markdown returns the generated files of docs/runbooks by name: README.md, and the page of each topic.
func Markdown() map[string]string {
	var index strings.Builder
	index.WriteString(indexPreface)

	files := map[string]string{}
	for _, topic := range topicsWithEntries() {
		files[topic.file] = renderTopic(topic)
		writeIndexSection(&index, topic)
	}

	files["README.md"] = toc.Add(index.String())

	return files
}

// writeIndexSection writes a table of the reasons of a topic. Each row has an anchor, because links from outside the
// repository have the form README.md#reason.
func writeIndexSection(b *strings.Builder, topic topic) {
	fmt.Fprintf(b, "\n## %s\n\n| Reason | Meaning |\n| --- | --- |\n", topic.title)

	for _, entry := range topic.entries {
		heading := headingOf(entry)
		fmt.Fprintf(b, "| <a id=%[1]q></a>%[2]s[%[3]s](%[4]s#%[1]s) | %[5]s |\n",
			toc.Anchor(heading), codePrefix(entry), heading, topic.file, entry.Title)
	}
}

// renderTopic returns the page of a topic, with a section for each reason.
func renderTopic(topic topic) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s# Runbooks: %s\n\n%s", notice, topic.title, topicPreface)

	for _, entry := range topic.entries {
		fmt.Fprintf(&b, "\n## %s\n%s**%s.** %s\n", headingOf(entry), codePrefix(entry), entry.Title, entry.Summary)

		if cost := entry.UsualCost(); cost != "" {
			fmt.Fprintf(&b, "\n%s\n", cost)
		}

		writeList(&b, "Look", entry.Look)
		writeList(&b, "Do", entry.Do)
	}

	return toc.Add(b.String())
}

// headingOf returns the name of a reason, or the number of an error of SQL Server.
func headingOf(entry reasons.Entry) string {
	if isServerError(entry) {
		return entry.Code
	}

	return entry.Name
}

// codePrefix returns the code with a separator, or "" if the heading is the code already.
func codePrefix(entry reasons.Entry) string {
	if isServerError(entry) {
		return ""
	}

	return entry.Code + " · "
}

func isServerError(entry reasons.Entry) bool { return strings.HasPrefix(entry.Code, "Msg") }

// writeList writes lines under a bold title: a single one beside it, and several as a list. A line that ends with a
// colon introduces a procedure, so the remaining lines become its numbered steps.
func writeList(b *strings.Builder, title string, lines []string) {
	if len(lines) == 0 {
		return
	}

	if len(lines) == 1 {
		fmt.Fprintf(b, "\n**%s:** %s\n", title, formatCommandAsCode(lines[0]))
		return
	}

	fmt.Fprintf(b, "\n**%s:**\n\n", title)

	for i, line := range lines {
		fmt.Fprintf(b, "- %s\n", formatCommandAsCode(line))

		if strings.HasSuffix(line, ":") {
			for n, step := range lines[i+1:] {
				fmt.Fprintf(b, "  %d. %s\n", n+1, formatCommandAsCode(step))
			}

			return
		}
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

package logs

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Line is one log line of a server, an instance manager or the operator.
type Line struct {
	At     time.Time
	Source string // replica, "replica/container", or "operator"
	Level  string // error, warn, info, debug; empty when unknown
	Text   string
	// Server is true for a line of SQL Server's own error log.
	Server bool
}

// Parse parses one log line that begins with the API server's timestamp. The operator and the instance managers log
// JSON, which becomes the message followed by key=value pairs. Any other line is text from SQL Server.
func Parse(source, raw string) Line {
	line := Line{Source: source, Text: strings.TrimRight(raw, "\r\n")}
	if timestamp, text, ok := strings.Cut(line.Text, " "); ok {
		if at, err := time.Parse(time.RFC3339Nano, timestamp); err == nil {
			line.At = at
			line.Text = text
		}
	}

	fields, message := parseJSONLine(line.Text)
	if fields == nil {
		line.Server = true

		// The instance manager ends with its error as plain text, such as the exit code of SQL Server.
		if strings.HasPrefix(line.Text, "error: ") {
			line.Level = "error"
		}

		return line
	}

	level, _ := fields["level"].(string)
	line.Level = strings.ToLower(level)

	for _, hidden := range []string{"msg", "level", "ts", "time", "stacktrace", "caller", "logger"} {
		delete(fields, hidden)
	}

	line.Text = message + formatFields(fields)

	return line
}

// compareTimes orders two lines by their time.
func compareTimes(a, b Line) int { return a.At.Compare(b.At) }

// formatFields returns " key=value" for each field, sorted by key. A value that is not a string is written as JSON.
func formatFields(fields map[string]any) string {
	var b strings.Builder
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if text, ok := fields[key].(string); ok {
			fmt.Fprintf(&b, " %s=%s", key, text)
		} else if encoded, err := json.Marshal(fields[key]); err == nil {
			fmt.Fprintf(&b, " %s=%s", key, encoded)
		}
	}

	return b.String()
}

// Ranks of the log levels, from the least severe to the most severe.
const (
	rankDebug = iota
	rankInfo
	rankWarning
	rankError
)

// parseJSONLine returns the fields and the message of a JSON log line. It returns nil for a line that is
// not JSON or has no message.
func parseJSONLine(text string) (fields map[string]any, msg string) {
	if !strings.HasPrefix(text, "{") || json.Unmarshal([]byte(text), &fields) != nil {
		return nil, ""
	}

	msg, _ = fields["msg"].(string)
	if msg == "" {
		return nil, ""
	}

	return fields, msg
}

// severityRank returns the rank of a log level. An empty or unknown level counts as info.
func severityRank(level string) int {
	switch level {
	case "error", "fatal", "dpanic", "panic":
		return rankError
	case "warn", "warning":
		return rankWarning
	case "debug", "trace":
		return rankDebug
	}

	return rankInfo
}

// IsAtLeastLevel reports whether a line is at least as severe as minLevel, the value of --level.
func IsAtLeastLevel(l Line, minLevel string) bool {
	return severityRank(l.Level) >= severityRank(minLevel)
}

// classifier recognizes errors in SQL Server's error log, whose lines have no level. An error takes two lines: the
// first has its number and severity, and the next one, from the same session, has its text.
type classifier struct {
	// errorSession is the session of the previous line if that was the first line of an error, or "".
	errorSession string
}

// minErrorSeverity is the lowest severity with which a message of SQL Server is an error and not information.
const minErrorSeverity = 11

// assignLevel returns the line with the level "error" if it is part of an error in SQL Server's log, which has no
// levels. An error takes two lines: a header with the severity, and then the text from the same session. The classifier
// remembers the header, so it must see the lines in order.
func (c *classifier) assignLevel(line Line) Line {
	if !line.Server {
		return line
	}

	session := sessionOf(line.Text)
	if match := errorHeader.FindStringSubmatch(line.Text); match != nil {
		c.errorSession = ""
		if severity, err := strconv.Atoi(match[1]); err == nil && severity >= minErrorSeverity {
			line.Level = "error"
			c.errorSession = session
		}

		return line
	}

	if c.errorSession != "" && c.errorSession == session {
		line.Level = "error"
	}

	c.errorSession = ""

	return line
}

// errorHeader matches the first line of an error in SQL Server's log, such as "Error: 35262, Severity: 17, State: 1.".
// Its group captures the severity.
var errorHeader = regexp.MustCompile(`Error: \d+, Severity: (\d+), State: \d+`)

// sessionOf returns the session of an error log line, such as "spid9s". It is the third word.
func sessionOf(text string) string {
	words := strings.Fields(text)
	if len(words) < 3 {
		return ""
	}

	return words[2]
}

// serverTimeLayout is the form of the time with which SQL Server begins a line.
const serverTimeLayout = "2006-01-02 15:04:05.00"

// withoutServerTimestamp removes SQL Server's own timestamp from the start of a line, so that the output
// does not show two.
func withoutServerTimestamp(text string) string {
	const layout = serverTimeLayout
	if len(text) > len(layout) && text[len(layout)] == ' ' {
		if _, err := time.Parse(layout, text[:len(layout)]); err == nil {
			return strings.TrimLeft(text[len(layout):], " ")
		}
	}

	return text
}

// IsAboutResource reports whether a JSON log line of the operator concerns the named group or instance. The operator
// has one log for all resources, so `logs` must filter it. A line matches if one of its values names the resource or a
// replica, unless the line names another namespace.
func IsAboutResource(rawLine, namespace, name string, replicas ...string) bool {
	jsonStart := strings.IndexByte(rawLine, '{')
	if jsonStart < 0 {
		return false
	}

	fields, _ := parseJSONLine(strings.TrimRight(rawLine[jsonStart:], "\r\n"))
	if fields == nil {
		return false
	}

	if isAboutOtherNamespace(fields, namespace) {
		return false
	}

	replicaPrefix := v1alpha1.ReplicaPrefix(name)

	return containsField("", fields, func(key, value string) bool {
		if key == "msg" || key == "namespace" {
			return false
		}

		value = strings.TrimPrefix(value, namespace+"/")
		if value == name || slices.Contains(replicas, value) {
			return true
		}

		// A replica can be newer than the list of replicas, or gone. Elsewhere than in a field for replicas,
		// NAME-NUMBER can be the name of another server.
		canBeReplica := key == "replica" || key == "pod" || len(replicas) == 0

		return canBeReplica && (isReplicaName(value, name) || isReplicaName(value, replicaPrefix))
	})
}

// isAboutOtherNamespace reports whether the fields of a log line place it outside a namespace. The line's own field
// decides. Without one, the namespaces of the objects in the line do, as in the lines about events.
func isAboutOtherNamespace(fields map[string]any, namespace string) bool {
	if own, _ := fields["namespace"].(string); own != "" {
		return own != namespace
	}

	namesAny := containsField("", fields, func(key, value string) bool { return key == "namespace" && value != "" })
	namesThis := containsField("", fields, func(key, value string) bool {
		return key == "namespace" && value == namespace
	})

	return namesAny && !namesThis
}

// isReplicaName reports whether s is the prefix, a dash and a number, such as demo-2.
func isReplicaName(s, prefix string) bool {
	ordinal, hasPrefix := strings.CutPrefix(s, prefix+"-")
	_, err := strconv.ParseUint(ordinal, 10, 16)

	return hasPrefix && err == nil
}

// containsField reports whether a decoded JSON value, which stands under key, has a matching string at any depth.
func containsField(key string, v any, matches func(key, value string) bool) bool {
	switch v := v.(type) {
	case string:
		return matches(key, v)
	case map[string]any:
		for childKey, child := range v {
			if containsField(childKey, child, matches) {
				return true
			}
		}
	case []any:
		for _, child := range v {
			if containsField(key, child, matches) {
				return true
			}
		}
	}

	return false
}

package runbook

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// topic is one page of runbooks, and one section of the index.
type topic struct {
	file     string
	title    string
	prefixes []string // how the topic's codes begin, without "MSSQL"
	entries  []reasons.Entry
}

// topicsWithEntries returns the topics in the order of the index. Each entry is in exactly one of them.
func topicsWithEntries() []topic {
	topics := []topic{
		{file: "failover.md", title: "Writes and failover", prefixes: []string{"2"}},
		{file: "replicas.md", title: "Replicas and their databases", prefixes: []string{"3"}},
		{file: "backups.md", title: "Backups", prefixes: []string{"306", "307"}},
		{file: "restores.md", title: "Restores", prefixes: []string{"308", "309", "370", "3740"}},
		{file: "imports.md", title: "Imports and init scripts", prefixes: []string{"355", "359", "3741"}},
		{file: "standby.md", title: "Standby and cutover", prefixes: []string{"326"}},
		{file: "logins.md", title: "Logins and jobs", prefixes: []string{"310", "311", "313", "3193"}},
		{file: "encryption.md", title: "Certificates and encryption", prefixes: []string{"1018", "317", "362", "363"}},
		{file: "storage.md", title: "Volumes", prefixes: []string{"1011", "1012", "1040", "105", "319"}},
		{file: "versions.md", title: "Versions of SQL Server", prefixes: []string{"107"}},
		{file: "environment.md", title: "Spec and environment", prefixes: []string{"1"}},
		{file: "checks.md", title: "Checks", prefixes: []string{"5"}},
		{file: "plugin.md", title: "The plugin", prefixes: []string{"6"}},
		{file: "safety-rules.md", title: "Safety rules", prefixes: []string{"9"}},
		{file: "nothing-to-do.md", title: "Nothing to do", prefixes: []string{"0"}},
		{file: "server-errors.md", title: "Errors of SQL Server", prefixes: []string{"Msg"}},
	}

	for _, entry := range slices.Concat(reasons.All(), reasons.ServerErrors()) {
		if found := findTopic(topics, entry.Code); found != nil {
			found.entries = append(found.entries, entry)
		}
	}

	return topics
}

// findTopic returns the topic with the longest prefix of the code, or nil. A new code thus appears on the page of its
// first digit, unless another topic claims it.
func findTopic(topics []topic, code string) *topic {
	for prefix := strings.TrimPrefix(code, "MSSQL"); prefix != ""; prefix = prefix[:len(prefix)-1] {
		for i := range topics {
			if slices.Contains(topics[i].prefixes, prefix) {
				return &topics[i]
			}
		}
	}

	return nil
}

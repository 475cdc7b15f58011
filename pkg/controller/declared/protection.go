package declared

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// IsProtected reports whether the server has spec.deletionProtection. Nothing on it is then dropped with its object,
// because a prune that cannot delete the server still deletes the objects of its databases and logins.
func (s Server) IsProtected() bool { return !s.IsGone && s.ServerSpec().DeletionProtection }

// QueryCommand returns the command with which a person runs a statement on the primary.
func (s Server) QueryCommand(statement string) string {
	// The statement is put in double quotes, where a shell expands these characters.
	escaped := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`", "!", `"'!'"`).Replace(statement)

	return advice.For(s.Key.Namespace, s.Key.Name).PlainQuery("", escaped)
}

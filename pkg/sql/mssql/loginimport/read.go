// Package loginimport copies chosen logins from another server with their SIDs and password hashes. The
// source is only read. [Read] reads each of the two servers, and [Plan] decides what happens to each login.
package loginimport

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Server is what an import needs to know about its source or its target, as far as the session may see it.
type Server struct {
	// Logins has all server principals, including roles and built-in logins, because each of them occupies a name.
	Logins    []ag.Login
	Databases []string
	// Major is the major version of SQL Server.
	Major int
	// CaseSensitive is true if the server's collation distinguishes names that differ only in case.
	CaseSensitive bool
}

// Read reads a server's logins with their roles and permissions, its databases, its version and its collation.
func Read(ctx context.Context, conn mssql.Conn) (Server, error) {
	// These are the result sets of tsql.PortableLogins in their order.
	const (
		loginsSet = iota
		roleMembersSet
		permissionsSet
		databasesSet
	)

	results, err := conn.Query(ctx, tsql.PortableLogins())
	if err != nil {
		return Server{}, err
	}

	if len(results) != tsql.PortableLoginsSets {
		return Server{}, fmt.Errorf("expected %d result sets, got %d", tsql.PortableLoginsSets, len(results))
	}

	var server Server

	indexByPrincipalID := map[int64]int{}
	for i, row := range results[loginsSet].All() {
		indexByPrincipalID[row.Int("principal_id")] = i
		server.Logins = append(server.Logins, ag.Login{
			Name:            row.Text("name"),
			Kind:            ag.LoginKind(strings.TrimSpace(row.Text("type"))),
			SID:             strings.ToUpper(hex.EncodeToString(row.Bytes("sid"))),
			Hash:            row.Bytes("password_hash"),
			Disabled:        row.Bool("is_disabled"),
			CheckPolicy:     row.Bool("is_policy_checked"),
			CheckExpiration: row.Bool("is_expiration_checked"),
			Database:        row.Text("default_database_name"),
			Language:        row.Text("default_language_name"),
		})
	}

	for _, row := range results[roleMembersSet].All() {
		if i, ok := indexByPrincipalID[row.Int("member_principal_id")]; ok {
			server.Logins[i].Roles = append(server.Logins[i].Roles, row.Text("name"))
		}
	}

	for _, row := range results[permissionsSet].All() {
		if i, ok := indexByPrincipalID[row.Int("grantee_principal_id")]; ok {
			server.Logins[i].Permissions = append(server.Logins[i].Permissions, ag.ServerPermission{
				State: row.Text("state_desc"),
				Name:  row.Text("permission_name"),
				On:    row.Text("on_name"),
			})
		}
	}

	for _, row := range results[databasesSet].All() {
		server.Databases = append(server.Databases, row.Text("name"))

		// Each row repeats the server's version and collation.
		collation := row.Text("collation")
		server.Major = ag.Major(row.Text("version"))
		server.CaseSensitive = strings.Contains(collation, "_CS") || strings.Contains(collation, "_BIN")
	}

	return server, nil
}

// isSameName reports whether this server treats the two names as equal.
func (s Server) isSameName(a, b string) bool {
	return a == b || (!s.CaseSensitive && strings.EqualFold(a, b))
}

// findLogin returns the first login that matches, or nil.
func (s Server) findLogin(matches func(ag.Login) bool) *ag.Login {
	if i := slices.IndexFunc(s.Logins, matches); i >= 0 {
		return &s.Logins[i]
	}

	return nil
}

func (s Server) findLoginByName(name string) *ag.Login {
	return s.findLogin(func(l ag.Login) bool { return s.isSameName(l.Name, name) })
}

// Has reports whether the server has a login of this name with the same SID, password hash and disabled state.
func (s Server) Has(want ag.Login) bool {
	login := s.findLoginByName(want.Name)
	if login == nil {
		return false
	}

	return login.SID == want.SID && slices.Equal(login.Hash, want.Hash) && login.Disabled == want.Disabled
}

// Package loginimport copies chosen logins from another server with their SIDs and password hashes. The
// source is only read.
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

// Server is what a session sees of a server.
type Server struct {
	// Logins has all principals, also roles and the server's own, because each takes a name.
	Logins        []ag.Login
	Databases     []string
	Major         int
	CaseSensitive bool
}

// Read reads a server.
func Read(ctx context.Context, c mssql.Conn) (Server, error) {
	var s Server
	results, err := c.Query(ctx, tsql.PortableLogins())
	if err != nil {
		return s, err
	}

	if len(results) != tsql.PortableLoginsSets {
		return s, fmt.Errorf("expected %d result sets, got %d", tsql.PortableLoginsSets, len(results))
	}

	index := map[int64]int{}
	for i, row := range results[0].All() {
		index[row.Int("principal_id")] = i
		s.Logins = append(s.Logins, ag.Login{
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

	for _, row := range results[1].All() {
		if i, ok := index[row.Int("member_principal_id")]; ok {
			s.Logins[i].Roles = append(s.Logins[i].Roles, row.Text("name"))
		}
	}

	for _, row := range results[2].All() {
		if i, ok := index[row.Int("grantee_principal_id")]; ok {
			s.Logins[i].Permissions = append(s.Logins[i].Permissions, ag.ServerPermission{
				State: row.Text("state_desc"),
				Name:  row.Text("permission_name"),
				On:    row.Text("on_name"),
			})
		}
	}

	for _, row := range results[3].All() {
		collation := row.Text("collation")
		s.Databases, s.Major = append(s.Databases, row.Text("name")), ag.Major(row.Text("version"))
		s.CaseSensitive = strings.Contains(collation, "_CS") || strings.Contains(collation, "_BIN")
	}

	return s, nil
}

func (s Server) isSameName(a, b string) bool {
	return a == b || (!s.CaseSensitive && strings.EqualFold(a, b))
}

func (s Server) findLogin(is func(ag.Login) bool) *ag.Login {
	if i := slices.IndexFunc(s.Logins, is); i >= 0 {
		return &s.Logins[i]
	}

	return nil
}

func (s Server) findLoginByName(name string) *ag.Login {
	return s.findLogin(func(l ag.Login) bool { return s.isSameName(l.Name, name) })
}

// Has reports whether the server has a login with this SID, hash and state.
func (s Server) Has(want ag.Login) bool {
	l := s.findLoginByName(want.Name)
	return l != nil && l.SID == want.SID && slices.Equal(l.Hash, want.Hash) && l.Disabled == want.Disabled
}

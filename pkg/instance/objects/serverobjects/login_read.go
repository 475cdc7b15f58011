//go:build linux

package serverobjects

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// classPrincipal is the class of a permission on a login or role, as opposed to one on the server.
const classPrincipal = 101

// errRoleLost means that the instance manager's login is not sysadmin. It then sees few logins, and the
// others would look dropped.
var errRoleLost = errors.New("the login " + local.ManagerLogin +
	" is no longer a member of sysadmin, so that logins and jobs are not copied. Run as a member of sysadmin: " +
	tsql.AddToSysadmin(local.ManagerLogin))

// readLogins reads the logins and server roles that are copied, with their memberships and permissions,
// and the database names. It returns errRoleLost unless the session is a sysadmin, because other sessions
// see no password hashes.
func readLogins(ctx context.Context, conn mssql.Conn) (objectsync.Server, error) {
	results, err := conn.Query(ctx, tsql.ServerLogins())
	if err != nil {
		return objectsync.Server{}, fmt.Errorf("read the logins: %w", err)
	}

	if len(results) != tsql.ServerLoginsSets {
		return objectsync.Server{}, fmt.Errorf(
			"read the logins: the server answered %d result sets where %d were asked for",
			len(results), tsql.ServerLoginsSets,
		)
	}

	var server objectsync.Server
	seesAllLogins := false

	loginIndexByID := map[int64]int{}
	for _, row := range results[0].All() {
		name := row.Text("name")
		if !objectsync.IsCopiedLogin(name) {
			continue
		}

		loginIndexByID[row.Int("principal_id")] = len(server.Logins)
		server.Logins = append(server.Logins, ag.Login{
			Name:            name,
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

	// Add the memberships in server roles.
	for _, row := range results[1].All() {
		if i, ok := loginIndexByID[row.Int("member_principal_id")]; ok {
			server.Logins[i].Roles = append(server.Logins[i].Roles, row.Text("name"))
		}
	}

	// Add the permissions, except those on a login or role that is not copied.
	for _, row := range results[2].All() {
		i, ok := loginIndexByID[row.Int("grantee_principal_id")]
		targetName := row.Text("on_name")

		isOnUncopiedPrincipal := row.Int("class") == classPrincipal &&
			(targetName == "" || !objectsync.IsCopiedLogin(targetName))
		if !ok || isOnUncopiedPrincipal {
			continue
		}

		server.Logins[i].Permissions = append(server.Logins[i].Permissions, ag.ServerPermission{
			State:  row.Text("state_desc"),
			Name:   row.Text("permission_name"),
			On:     targetName,
			OnRole: strings.TrimSpace(row.Text("on_type")) == string(ag.LoginRole),
		})
	}

	for i := range server.Logins {
		server.Logins[i].Sort()
	}

	// Each row has a database, and repeats the server's collation and whether the session is a sysadmin.
	for _, row := range results[3].All() {
		server.Databases = append(server.Databases, row.Text("name"))
		collation := row.Text("collation")
		server.CaseSensitive = strings.Contains(collation, "_CS") || strings.Contains(collation, "_BIN")
		seesAllLogins = row.Int("sees_all") == 1
	}

	if !seesAllLogins {
		return objectsync.Server{}, errRoleLost
	}

	return server, nil
}

// digestOfLogins returns a digest that changes when the logins change.
func digestOfLogins(ctx context.Context, c mssql.Conn) (string, error) {
	results, err := c.Query(ctx, tsql.LoginsDigest())
	if err != nil {
		return "", fmt.Errorf("look for changed logins: %w", err)
	}

	if len(results) != 1 || len(results[0].Rows) != 1 {
		return "", errors.New("look for changed logins: the server did not tell")
	}

	return fmt.Sprint(results[0].Rows[0]...), nil
}

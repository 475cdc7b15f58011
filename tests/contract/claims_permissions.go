//go:build !windows

package contract

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// schemaBench is a database with a login's user and two schemas: app belongs to dbo, and hr to the user chief.
type schemaBench struct {
	*Bench
	database, user string
}

// withSchemas returns a [Claim.Try] that sets up a schemaBench and calls try with it.
func withSchemas(try func(schemaBench) Answer) func(*Bench) Answer {
	return func(b *Bench) Answer {
		s := schemaBench{Bench: b, database: b.NewDatabase(0), user: b.newLogin(0, "")}
		s.doInDatabase("CREATE USER "+s.user, "CREATE USER chief WITHOUT LOGIN",
			"CREATE SCHEMA app", "CREATE SCHEMA hr AUTHORIZATION chief",
			"CREATE TABLE app.items (id int)", "CREATE TABLE hr.salaries (id int)")

		return try(s)
	}
}

// doInDatabase sends batches that must succeed, as sa in the database.
func (s schemaBench) doInDatabase(batches ...string) {
	if r := s.TryInSession(0, append([]string{tsql.Open(s.database)}, batches...)...); !r.OK() {
		s.Abort("prepare the database: %v", r)
	}
}

func (s schemaBench) asUser(batch string) Reply {
	return s.TryAs(0, s.user, productPassword, tsql.Open(s.database), batch)
}

// changeUser sends a step as the product does: as dbo, and in a transaction.
func (s schemaBench) changeUser(step tsql.UserStep) Reply {
	return s.TryInSession(0, tsql.Open(s.database), "EXECUTE AS USER = N'dbo' WITH NO REVERT",
		tsql.ChangeUser(step).ConfinedText())
}

func (s schemaBench) grantToUser(permission, schema string) Reply {
	return s.changeUser(tsql.GrantToUser(ag.UserPermission{Name: permission, Schema: schema}, s.user))
}

func (s schemaBench) revokeFromUser(permission, schema string) Reply {
	return s.changeUser(tsql.RevokeFromUser(ag.UserPermission{Name: permission, Schema: schema}, s.user))
}

// permissionsOf lists the rows of a grantee that the product reads for the user, apart from CONNECT.
func (s schemaBench) permissionsOf(grantee string) string {
	r := s.Try(0, tsql.UserPermissions(s.database, s.user, nil))
	if !r.OK() || len(r.Results) != 1 {
		s.Abort("read the permissions: %v", r)
	}

	var rows []string
	for _, row := range r.Results[0].All() {
		name := row.Text(tsql.PermissionName)
		if row.Text(tsql.PermissionGrantee) == grantee && name != "CONNECT" {
			rows = append(
				rows,
				strings.TrimSpace(row.Text(tsql.PermissionState)+" "+name+" "+row.Text(tsql.SchemaName)),
			)
		}
	}

	slices.Sort(rows)

	return cmp.Or(strings.Join(rows, ", "), noRow)
}

// findSchema returns the name and the owner of a schema, as the product reads them.
func (s schemaBench) findSchema(name string) string {
	r := s.Try(0, tsql.UserPermissions(s.database, s.user, []string{name}))
	if !r.OK() || len(r.Results) != 2 {
		s.Abort("read the schema: %v", r)
	}

	found := noRow
	for _, row := range r.Results[1].All() {
		found = row.Text(tsql.SchemaName) + " of " + row.Text(tsql.SchemaOwner)
	}

	return found
}

// permissionClaims returns the claims about what GRANT and REVOKE do to the catalog of a database.
func permissionClaims() []Claim {
	return []Claim{
		{
			ID: "grant-listed",
			Says: "dbo can grant and revoke each declarable permission on the database and on a schema, also on " +
				"another user's, and sys.database_permissions lists it by that name",
			Source: docsPage + "*GRANT Schema Permissions*",
			Try: withSchemas(func(s schemaBench) Answer {
				for _, schema := range []string{"", "app", "hr"} {
					for _, name := range ag.DeclarablePermissions {
						granted := s.grantToUser(name, schema)
						listed := s.permissionsOf(s.user)

						revoked := s.revokeFromUser(name, schema)
						left := s.permissionsOf(s.user)
						if listed != strings.TrimSpace("G "+name+" "+schema) || left != noRow {
							return holdsIf(false, "GRANT %s: %v, %s; REVOKE: %v, %s",
								name, granted, listed, revoked, left)
						}
					}
				}

				return holdsIf(true, "each was listed, and then gone")
			}),
		},
		{
			ID:     "grant-removes-deny",
			Says:   "GRANT replaces the user's DENY of the same permission, and REVOKE removes it",
			Source: docsPage + "*REVOKE (Transact-SQL)*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("DENY SELECT, INSERT, DELETE ON SCHEMA::app TO " + s.user)
				s.grantToUser("SELECT", "app")
				s.revokeFromUser("INSERT", "app")
				left := s.permissionsOf(s.user)

				return holdsIf(left == "D DELETE app, G SELECT app", "%s", left)
			}),
		},
		{
			ID:     "grant-option",
			Says:   "A permission WITH GRANT OPTION has the state W, and REVOKE without CASCADE is refused with 4611",
			Source: docsPage + "*REVOKE (Transact-SQL)*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("GRANT SELECT TO " + s.user + " WITH GRANT OPTION")
				r := s.revokeFromUser("SELECT", "")
				left := s.permissionsOf(s.user)

				return holdsIf(r.HasError(4611) && left == "W SELECT", "%v; %s", r, left)
			}),
		},
		{
			ID:     "grant-two-grantors",
			Says:   "A permission in a database has a row for each grantor, and REVOKE by dbo leaves that of another",
			Source: docsPage + "*REVOKE (Transact-SQL)*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("GRANT SELECT TO chief WITH GRANT OPTION", "GRANT SELECT TO "+s.user+" AS chief")
				s.grantToUser("SELECT", "")
				both := s.permissionsOf(s.user)
				s.revokeFromUser("SELECT", "")
				left := s.permissionsOf(s.user)

				return holdsIf(both == "G SELECT, G SELECT" && left == "G SELECT", "%s; then %s", both, left)
			}),
		},
		{
			ID:     "grant-trigger",
			Says:   "GRANT and REVOKE fire DDL triggers, without rights on the server after EXECUTE AS USER = 'dbo'",
			Source: docsPage + "*DDL Events*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("CREATE TRIGGER note ON DATABASE FOR GRANT_DATABASE, REVOKE_DATABASE AS " +
					"INSERT dbo.t VALUES (IS_SRVROLEMEMBER(N'sysadmin'))")
				s.grantToUser("SELECT", "app")
				s.revokeFromUser("SELECT", "app")
				noted := s.Get(
					0,
					"SELECT CONCAT(COUNT(*), N' runs, ', SUM(v), N' as sysadmin') FROM "+s.database+".dbo.t",
				)

				return holdsIf(noted == "2 runs, 0 as sysadmin", "%s", noted)
			}),
		},
	}
}

// schemaClaims returns the claims about how schemas are found, and what a user may do in them.
func schemaClaims() []Claim {
	const (
		readItems    = "SELECT COUNT(*) FROM app.items"
		readSalaries = "SELECT COUNT(*) FROM hr.salaries"
	)

	return []Claim{
		{
			ID:     "schema-grant",
			Says:   "SELECT on a schema covers a table that is created later, and no other schema (229)",
			Source: docsPage + "*GRANT Schema Permissions*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.grantToUser("SELECT", "app")
				s.doInDatabase("CREATE TABLE app.later (id int)")
				later := s.asUser("SELECT COUNT(*) FROM app.later")
				other := s.asUser(readSalaries)

				return holdsIf(later.OK() && other.HasError(msgPermissionDenied), "later: %v; other: %v", later, other)
			}),
		},
		{
			ID:     "schema-chain",
			Says:   "With EXECUTE alone, a procedure reads the tables of its owner, but not those of another (229)",
			Source: docsPage + "*GRANT Schema Permissions*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("CREATE PROCEDURE app.own AS "+readItems, "CREATE PROCEDURE app.other AS "+readSalaries)
				s.grantToUser("EXECUTE", "")
				own := s.asUser("EXEC app.own")
				other := s.asUser("EXEC app.other")

				return holdsIf(own.OK() && other.HasError(msgPermissionDenied), "own: %v; other: %v", own, other)
			}),
		},
		{
			ID:     "schema-deny",
			Says:   "DENY CONTROL on a schema to a role has the state D, and wins over GRANT SELECT to its member",
			Source: docsPage + "*DENY (Transact-SQL)*",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("CREATE ROLE barred", "ALTER ROLE barred ADD MEMBER "+s.user,
					"DENY CONTROL ON SCHEMA::app TO barred", "GRANT SELECT ON SCHEMA::app TO "+s.user)
				r := s.asUser(readItems)
				listed := s.permissionsOf("barred")

				return holdsIf(r.HasError(msgPermissionDenied) && listed == "D CONTROL app", "%v; %s", r, listed)
			}),
		},
		{
			ID:     "schema-owner",
			Says:   "The owner of a schema reads its tables, gets no row from a GRANT, and cannot be dropped (15138)",
			Source: docsPage + "*CREATE SCHEMA (Transact-SQL)*; " + messageCatalog,
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("CREATE SCHEMA own AUTHORIZATION "+s.user, "CREATE TABLE own.t (id int)")
				read := s.asUser("SELECT COUNT(*) FROM own.t")
				granted := s.grantToUser("SELECT", "own")
				listed := s.permissionsOf(s.user)
				dropped := s.changeUser(tsql.DropUser(s.user))

				return holdsIf(read.OK() && listed == noRow && dropped.HasError(15138),
					"SELECT: %v; GRANT: %v, %s; DROP USER: %v", read, granted, listed, dropped)
			}),
		},
		{
			ID:     "schema-dropped",
			Says:   "GRANT on a dropped schema is refused with 15151, and a new one of its name has no permissions",
			Source: "FG 14.3",
			Try: withSchemas(func(s schemaBench) Answer {
				s.doInDatabase("GRANT SELECT ON SCHEMA::app TO "+s.user, "DROP TABLE app.items", "DROP SCHEMA app")
				r := s.grantToUser("SELECT", "app")
				s.doInDatabase("CREATE SCHEMA app")
				left := s.permissionsOf(s.user)

				return holdsIf(r.HasError(15151) && left == noRow, "%v; %s", r, left)
			}),
		},
		{
			ID:     "schema-collation",
			Says:   "sys.schemas has each schema's owner, and compares names as its database does, also from master",
			Source: docsPage + "*Database identifiers*",
			Try: withSchemas(func(s schemaBench) Answer {
				sensitive := schemaBench{Bench: s.Bench, database: s.UniqueName("db"), user: s.user}
				s.Do(0, "CREATE DATABASE "+sensitive.database+" COLLATE Latin1_General_CS_AS")
				sensitive.doInDatabase("CREATE SCHEMA hr")
				found := []string{s.findSchema("HR"), sensitive.findSchema("HR"), sensitive.findSchema("hr")}

				return holdsIf(slices.Equal(found, []string{"hr of chief", noRow, "hr of dbo"}), "%q", found)
			}),
		},
	}
}

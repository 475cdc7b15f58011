//go:build !windows

package contract

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// noting makes a database whose DDL trigger notes whether it runs as a member of sysadmin. noted lists the answers.
func (b *Bench) noting() (database string, noted func() string) {
	d := b.NewDatabase(0)
	if r := b.Alone(0, tsql.Open(d), "CREATE TABLE dbo.noted (sysadmin int)",
		"CREATE TRIGGER note ON DATABASE FOR CREATE_USER, ALTER_USER, ADD_ROLE_MEMBER AS INSERT dbo.noted VALUES "+
			"(IS_SRVROLEMEMBER(N'sysadmin'))"); !r.OK() {
		b.Stop("create the trigger: %v", r)
	}

	return d, func() string {
		return b.Get(0, "SELECT CONCAT(COUNT(*), N' runs, ', SUM(sysadmin), N' as sysadmin') FROM "+d+".dbo.noted")
	}
}

// confinement is what the statements inside the databases of users rely on, and what quoting does.
func confinement() []Claim {
	const asOwner = "EXECUTE AS USER = N'dbo' WITH NO REVERT"

	return []Claim{
		{
			ID: "trigger-as-caller",
			Says: "A DDL trigger of a database runs with the rights of the session that caused it, " +
				"and sys.triggers lists it with parent_class 0",
			Source: documented + "*Manage trigger security*",
			Try: func(b *Bench) Answer {
				d, noted := b.noting()
				r := b.Alone(0, tsql.Open(d), "CREATE USER "+b.person(0, ""))
				listed := b.Get(0, "SELECT COUNT(*) FROM "+d+".sys.triggers WHERE parent_class = 0 AND is_disabled = 0")

				return either(r.OK() && noted() == "1 runs, 1 as sysadmin" && listed == "1", "%v; %s; %s listed", r,
					noted(), listed)
			},
		},
		{
			ID: "trigger-confined",
			Says: "After EXECUTE AS USER = 'dbo', users can be created for logins, mapped to others and added to " +
				"roles, and triggers have no rights on the server",
			Source: documented + "*EXECUTE AS (Transact-SQL)*",
			Try: func(b *Bench) Answer {
				d, noted := b.noting()
				u := b.person(0, "")
				other := b.person(0, "")
				r := b.Alone(0, tsql.Open(d), asOwner, "CREATE USER "+u+" FOR LOGIN "+u,
					"ALTER ROLE db_owner ADD MEMBER "+u, "ALTER USER "+u+" WITH LOGIN = "+other)

				return either(r.OK() && noted() == "3 runs, 0 as sysadmin", "%v; %s", r, noted())
			},
		},
		{
			ID: "trigger-trustworthy",
			Says: "In a TRUSTWORTHY database of sa, triggers have the rights of sysadmin also after EXECUTE " +
				"AS USER = 'dbo'",
			Source: documented + "*TRUSTWORTHY database property*",
			Try: func(b *Bench) Answer {
				d, noted := b.noting()
				b.Do(0, tsql.SetTrustworthy(d, true))
				r := b.Alone(0, tsql.Open(d), asOwner, "CREATE USER "+b.person(0, ""))

				return either(r.OK() && noted() == "1 runs, 1 as sysadmin", "%v; %s", r, noted())
			},
		},
		{
			ID:     "no-revert",
			Says:   "REVERT is refused with 15196 after EXECUTE AS … WITH NO REVERT",
			Source: documented + "*EXECUTE AS (Transact-SQL)*; " + catalog,
			Try: func(b *Bench) Answer {
				return refused(b.Alone(0, tsql.Open(b.NewDatabase(0)), asOwner, "REVERT"), 15196)
			},
		},
		{
			ID:     "width-ignored",
			Says:   "The default collation finds the login sa by its name in full-width letters",
			Source: documented + "*Collation and Unicode support*",
			Try: func(b *Bench) Answer {
				n := b.Get(0, "SELECT COUNT(*) FROM sys.server_principals WHERE sid = 0x01 AND name = N'ｓａ'")
				return either(n == "1", "%s found", n)
			},
		},
		{
			ID: "line-continuation",
			Says: "In a string literal a backslash before LF or CR LF disappears with the line break; " +
				"of two backslashes and two line breaks, one of each stays",
			Source: documented + "*Backslash (Line Continuation)*; Microsoft's support article 164291",
			Try: func(b *Bench) Answer {
				var got []string
				for _, text := range []string{"a\\\nb", "a\\\r\nb", "a\\\\\n\nb", "a\\\\\r\n\r\nb", "a\\\rb"} {
					got = append(got, b.Get(0, "SELECT N'"+text+"'"))
				}

				return either(strings.Join(got, "|") == "ab|ab|a\\\nb|a\\\r\nb|a\\\rb", "%q", got)
			},
		},
	}
}

//go:build !windows

package contract

import (
	"encoding/hex"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// windowsLoginClaims returns the claims about Windows logins that need no domain controller.
func windowsLoginClaims() []Claim {
	const unknownAccount = `NOWHERE\nobody`

	return []Claim{
		{
			ID: "account-sid",
			Says: "SUSER_SID with the second argument 0 gives the SID of a login, and NULL for a Windows name " +
				"that is not found",
			Source: "Microsoft, SUSER_SID",
			Try: func(b *Bench) Answer {
				b.Do(0, tsql.AccountSID(unknownAccount))
				found := b.Get(0,
					"SELECT CONCAT(CONVERT(varchar(200), SUSER_SID(N'sa', 0), 2), '/', "+
						"CONVERT(varchar(200), SUSER_SID("+
						tsql.Literal(unknownAccount)+", 0), 2))")

				return holdsIf(found == "01/", "found: %s", found)
			},
		},
		{
			ID:     "windows-login-unknown",
			Says:   "CREATE LOGIN … FROM WINDOWS for a name that is not found is refused with 15401",
			Source: "Microsoft, SUSER_SID",
			Try: func(b *Bench) Answer {
				return holdsIfRefused(b.TryInSession(0, tsql.CreateWindowsLogin(unknownAccount, "01").Text()), 15401)
			},
		},
		{
			ID:        "owned-by-sid",
			Says:      "sys.databases and msdb.dbo.sysjobs name an owner by its SID, and can be read together",
			Source:    "Microsoft, sys.databases and dbo.sysjobs",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				login := b.UniqueName("owner")
				b.Do(0, createLoginSQL(login), tsql.OwnDatabase(db, login),
					"EXEC msdb.dbo.sp_add_job @job_name = N'j', @owner_login_name = "+tsql.Literal(login))
				sid, err := hex.DecodeString(b.Get(0,
					"SELECT CONVERT(varchar(200), SUSER_SID("+tsql.Literal(login)+"), 2)"))
				b.Must("reading the SID", err)
				names := b.sortedNames(tsql.OwnedBy(sid))

				return holdsIf(slices.Equal(names, []string{"database " + db, "job j"}), "owned: %d", len(names))
			},
		},
		{
			ID:        "powerful-databases",
			Says:      "The system databases have the IDs 1 to 4, and is_trustworthy_on marks the TRUSTWORTHY ones",
			Source:    "Microsoft, sys.databases",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				b.NewDatabase(0) // This one must not be listed.
				trusted := b.NewDatabase(0)
				b.Do(0, "ALTER DATABASE "+tsql.Ident(trusted)+" SET TRUSTWORTHY ON")
				names := b.sortedNames(tsql.PowerfulDatabases())

				return holdsIf(slices.Equal(names, slices.Sorted(slices.Values([]string{
					"master", "model", "msdb", "tempdb", trusted,
				}))), "databases: %d", len(names))
			},
		},
		{
			ID: "keytab-without-domain",
			Says: "A server with the settings for Active Directory starts and admits SQL logins while it has no " +
				"keys and no domain controller",
			Source:    "FG 14.5",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				b.Must("write the keytab", b.Servers[0].Write(b.ctx, "data/"+directory.FileKeytab, []byte{5, 2}))
				b.Configure(0, "network", "kerberoskeytabfile = "+b.filePath(0, directory.FileKeytab),
					"privilegedadaccount = sqluser", "disablesssd = true", "enablekdcfromkrb5conf = true")
				b.WaitForLogins(0)
				login := b.UniqueName("web")
				r := b.Try(0, createLoginSQL(login), tsql.ServerLogins())

				return holdsIf(r.OK(), "%v", r)
			},
		},
	}
}

// sortedNames runs a query on server 0, and returns the sorted values of its column "name".
func (b *Bench) sortedNames(query string) (names []string) {
	r := b.Try(0, query)
	if !r.OK() {
		b.Abort("%s: %v", firstLine(query), r)
	}

	for _, row := range r.Results[0].All() {
		names = append(names, row.Text("name"))
	}

	slices.Sort(names)

	return names
}

//go:build !windows

package contract

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// ownerClaims returns the claims about properties of a database that stay on its server, such as the owner and
// TRUSTWORTHY.
func ownerClaims() []Claim {
	return []Claim{
		{
			ID:     "trust-stays",
			Says:   "TRUSTWORTHY and DB_CHAINING are off on a restored copy",
			Source: docsPage + "*TRUSTWORTHY database property*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, "ALTER DATABASE "+chain.source+" SET TRUSTWORTHY ON",
					"ALTER DATABASE "+chain.source+" SET DB_CHAINING ON", chain.overwriteFullSQL(),
					chain.restoreFullSQL("RECOVERY"))
				flags := func(db string) string {
					return b.Get(0,
						"SELECT CONVERT(varchar(3), is_trustworthy_on) + ' ' + CONVERT(varchar(3), "+
							"is_db_chaining_on) FROM sys.databases WHERE name = N'"+db+"'")
				}
				before := flags(chain.source)
				after := flags(chain.target)

				return holdsIf(before == "1 1" && after == "0 0", "before: %s; the copy: %s", before, after)
			},
		},
		{
			ID:     "trust-of-member",
			Says:   "Can TRUSTWORTHY be set on a database of a group, on the primary?",
			Source: noSource,
			Readings: []Choice{
				{Reading: "yes", Setting: "MembersKeepTrust=false"},
				{Reading: "no", Setting: "MembersKeepTrust=true"},
			},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 1, Databases: 1})
				if r := b.Try(0, "ALTER DATABASE "+group.Databases[0]+" SET TRUSTWORTHY ON"); !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "accepted")
			},
		},
		{
			ID: "owner-unknown",
			Says: "A procedure with EXECUTE AS OWNER fails (33009 or 15517) where master names another owner than " +
				"the database, and works after ALTER AUTHORIZATION",
			Source: "FG 14.2",
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				chain := b.newBackupChain(0)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+chain.source+" TO "+login,
					"EXEC "+chain.source+
						".sys.sp_executesql N'CREATE PROCEDURE dbo.p WITH EXECUTE AS OWNER AS SELECT 1'",
					chain.overwriteFullSQL(), chain.restoreFullSQL("RECOVERY"))
				call := func() Reply { return b.Try(0, "EXEC "+chain.target+".dbo.p") }
				before := call()
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+chain.target+" TO sa")
				after := call()

				return holdsIf(
					(before.HasError(33009) || before.HasError(15517)) && after.OK(),
					"before: %v; after: %v", before, after,
				)
			},
		},
		{
			ID:      "join-closes",
			Says:    "A database that joins under a commit rule of 1 answers 988 to everybody until a secondary has it",
			Source:  docsPage + "*MSSQLSERVER_988*",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1, RequiredSecondaries: 1})
				// This sets SEEDING_MODE = MANUAL, so server 1 gets no new copies.
				b.Do(0, tsql.RetrySeeding(group.Name, b.Servers[1].Name())[0])
				db := b.NewDatabase(0)
				b.Try(0, tsql.AddDatabase(group.Name, db))
				read := func(name string) Reply { return b.TryInSession(0, "SELECT COUNT(*) FROM "+name+".dbo.t") }
				var joining Reply
				closed := b.Eventually(5*time.Second, func() bool { joining = read(db); return joining.HasError(988) })
				other := read(group.Databases[0])

				return holdsIf(closed && other.OK(), "it: %v; another one: %v", joining, other)
			},
		},
		{
			ID: "backup-over-file",
			Says: "BACKUP onto a file that is no backup is refused (3241 or 3242), with INIT too; " +
				"FORMAT overwrites it",
			Source: docsPage + "*BACKUP (Transact-SQL)*",
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				file := b.filePath(0, b.UniqueName("foreign")+".cer")
				b.Do(0, "BACKUP CERTIFICATE "+tsql.Ident(certificateOf(b.Servers[0]))+" TO FILE = N'"+file+"'")
				backUp := func(options string) Reply {
					return b.Try(0, "BACKUP DATABASE "+db+" TO DISK = N'"+file+"'"+options)
				}
				plain := backUp("")
				withInit := backUp(" WITH INIT")
				formatted := backUp(" WITH FORMAT")
				isRefused := func(r Reply) bool { return r.HasError(3241) || r.HasError(3242) }

				return holdsIf(isRefused(plain) && isRefused(withInit) && formatted.OK(),
					"plain: %v; INIT: %v; FORMAT: %v", plain, withInit, formatted)
			},
		},
	}
}

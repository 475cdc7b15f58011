//go:build !windows

package contract

// newLogin creates a login without permissions on server i, and returns its name. options is appended to CREATE LOGIN.
func (b *Bench) newLogin(i int, options string) string {
	login := b.UniqueName("person")
	b.Do(i, "CREATE LOGIN "+login+" WITH PASSWORD = N'"+productPassword+"'"+options)

	return login
}

// loginClaims returns the claims on which the copying of logins, roles and permissions relies.
func loginClaims() []Claim {
	const sid = "0x241C11948AEEB749B0D22646DB1A19F2"
	sidOf := func(b *Bench, i int, u string) string {
		return b.Get(i, "SELECT CONVERT(varchar(200), sid, 1) FROM sys.sql_logins WHERE name = N'"+u+"'")
	}

	return []Claim{
		{
			ID:     "login-exists",
			Says:   "CREATE LOGIN is refused with 15025 where the name exists, and with 15433 where the SID does",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, ", SID = "+sid)
				defer b.Try(0, "DROP LOGIN "+login)
				const password = " WITH PASSWORD = N'" + productPassword + "'"
				name := b.Try(0, "CREATE LOGIN "+login+password)
				same := b.Try(0, "CREATE LOGIN "+b.UniqueName("person")+password+", SID = "+sid)

				return holdsIf(name.HasError(15025) && same.HasError(15433), "name: %v; SID: %v", name, same)
			},
		},
		{
			ID:      "login-own-sid",
			Says:    "A login that is made without SID gets another one on each server",
			Source:  docsPage + "*CREATE LOGIN*",
			Servers: 2,
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				b.Do(1, createLoginSQL(login))
				one := sidOf(b, 0, login)
				other := sidOf(b, 1, login)

				return holdsIf(len(one) == len(sid) && one != other, "16 bytes: %t; differ: %t",
					len(one) == len(sid), one != other)
			},
		},
		{
			ID:     "login-in-transaction",
			Says:   "ROLLBACK takes back a login, its rights and its roles",
			Source: sopuli,
			Try: func(b *Bench) Answer {
				login := b.UniqueName("person")
				b.Do(0,
					"BEGIN TRANSACTION; CREATE LOGIN "+login+" WITH PASSWORD = N'"+productPassword+
						"'; GRANT VIEW SERVER STATE TO "+login+
						"; ALTER SERVER ROLE dbcreator ADD MEMBER "+login+"; ROLLBACK")
				n := b.Get(0, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'"+login+"'")

				return holdsIf(n == "0", "%s left", n)
			},
		},
		{
			ID:     "login-weak",
			Says:   "Under CHECK_POLICY a password of 5 characters is refused with 33062",
			Source: sopuli,
			Try: func(b *Bench) Answer {
				r := b.Try(0, "CREATE LOGIN "+b.UniqueName("person")+" WITH PASSWORD = N'Aa1;x'")
				return holdsIfRefused(r, 33062)
			},
		},
		{
			ID:     "login-must-change",
			Says:   "A login whose password must be changed gets 18488",
			Source: sopuli,
			Try: func(b *Bench) Answer {
				login := b.UniqueName("person")
				b.Do(0,
					"CREATE LOGIN "+login+" WITH PASSWORD = N'"+productPassword+
						"' MUST_CHANGE, CHECK_EXPIRATION = ON, CHECK_POLICY = ON")

				return holdsIfRefused(b.TryAs(0, login, productPassword, "SELECT 1"), 18488)
			},
		},
		{
			ID:     "drop-logged-in",
			Says:   "DROP LOGIN is refused with 15434 while it has a session",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				if _, r := b.Login(0, login, productPassword); !r.OK() {
					b.Abort("log in: %v", r)
				}

				return holdsIfRefused(b.Try(0, "DROP LOGIN "+login), 15434)
			},
		},
		{
			ID:     "drop-owner",
			Says:   "DROP LOGIN is refused with 15174 for the owner of a database",
			Source: messageCatalog,
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				db := b.NewDatabase(0)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+db+" TO "+login)

				return holdsIfRefused(b.Try(0, "DROP LOGIN "+login), 15174)
			},
		},
		{
			ID:       "rename-logged-in",
			Says:     "Can a login be renamed while it has a session?",
			Source:   noSource,
			Readings: []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				s, r := b.Login(0, login, productPassword)
				if !r.OK() {
					b.Abort("log in: %v", r)
				}

				r = b.Try(0, "ALTER LOGIN "+login+" WITH NAME = "+b.UniqueName("person"))
				if !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "the session: %v", s.Try("SELECT 1"))
			},
		},
		{
			ID:     "act-as-disabled",
			Says:   "Does EXECUTE AS LOGIN work for a login that is disabled?",
			Source: docsPage + "*ALTER LOGIN*",
			Readings: []Choice{
				{Reading: "yes", Setting: "DisabledNotImpersonated=false"},
				{Reading: "no", Setting: "DisabledNotImpersonated=true"},
			},
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				b.Do(0, "ALTER LOGIN "+login+" DISABLE")

				if r := b.TryInSession(0, "EXECUTE AS LOGIN = N'"+login+"'; SELECT SUSER_SNAME(); REVERT"); !r.OK() {
					return answerWith("no", "%v", r)
				}

				return answerWith("yes", "accepted")
			},
		},
		{
			ID:     "deny-wins",
			Says:   "DENY to a server role wins over GRANT to its member",
			Source: docsPage + "*DENY (Transact-SQL)*",
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				role := b.UniqueName("role")
				const query = "SELECT HAS_PERMS_BY_NAME(NULL, NULL, 'VIEW SERVER STATE')"
				hasPermission := func() any {
					r := b.TryAs(0, login, productPassword, query)
					if !r.OK() {
						b.Abort("ask for the right: %v", r)
					}

					return r.Results[0].Rows[0][0]
				}
				b.Do(0, "CREATE SERVER ROLE "+role,
					"ALTER SERVER ROLE "+role+" ADD MEMBER "+login, "GRANT VIEW SERVER STATE TO "+login)
				before := hasPermission()
				b.Do(0, "DENY VIEW SERVER STATE TO "+role)
				after := hasPermission()
				b.Do(0, "ALTER SERVER ROLE "+role+" DROP MEMBER "+login, "DROP SERVER ROLE "+role)

				return holdsIf(before == int64(1) && after == int64(0), "before: %v; after: %v", before, after)
			},
		},
		{
			ID:     "user-by-sid",
			Says:   "A user whose login has another SID on the server stays out (916) until ALTER USER … WITH LOGIN",
			Source: docsPage + "*Troubleshoot orphaned users*",
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				db := b.NewDatabase(0)
				b.Do(0, "USE "+db+"; CREATE USER "+login+" FOR LOGIN "+login+"; USE master",
					"DROP LOGIN "+login, createLoginSQL(login))
				useDatabase := func() Reply { return b.TryAs(0, login, productPassword, "USE "+db) }
				orphan := useDatabase()
				b.Do(0, "USE "+db+"; ALTER USER "+login+" WITH LOGIN = "+login+"; USE master")
				remapped := useDatabase()

				return holdsIf(orphan.HasError(916) && remapped.OK(), "before: %v; after: %v", orphan, remapped)
			},
		},
		{
			ID:      "user-after-failover",
			Says:    "After a failover a user stays out (916) whose login has another SID on the new primary",
			Source:  docsPage + "*Troubleshoot orphaned users*",
			Servers: 3,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				login := b.newLogin(0, "")
				db := group.Databases[0]
				b.Do(1, createLoginSQL(login))
				b.Do(0, "USE "+db+"; CREATE USER "+login+" FOR LOGIN "+login+"; USE master")
				useDatabase := func(i int) Reply { return b.TryAs(i, login, productPassword, "USE "+db) }
				before := useDatabase(0)
				group.WaitForSync()
				b.Kill(0)

				b.MustAccept("FAILOVER", group.Failover(1))

				group.WaitForInsert(1)
				after := useDatabase(1)

				return holdsIf(before.OK() && after.HasError(916),
					"on the first primary: %v; on the next: %v", before, after)
			},
		},
		{
			ID:     "owner-needs-no-user",
			Says:   "CREATE USER for the owner of the database is refused with 15063",
			Source: noSource,
			Try: func(b *Bench) Answer {
				login := b.newLogin(0, "")
				db := b.NewDatabase(0)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+db+" TO "+login)
				r := b.TryInSession(0, "USE "+db, "CREATE USER "+login+" FOR LOGIN "+login)
				b.Do(0, "ALTER AUTHORIZATION ON DATABASE::"+db+" TO sa")

				return holdsIfRefused(r, 15063)
			},
		},
	}
}

func createLoginSQL(name string) string {
	return "CREATE LOGIN " + name + " WITH PASSWORD = N'" + productPassword + "'"
}

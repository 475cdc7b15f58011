//go:build !windows

package contract

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// passwordClaims returns the claims about passwords and their hashes, and about what of a login stays on its server.
func passwordClaims() []Claim {
	createLogin := func(b *Bench, options string) string {
		u := b.UniqueName("person")
		b.Do(0, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'"+options)

		return u
	}
	hashQuery := func(u string) string {
		return "SELECT CONVERT(varchar(300), password_hash, 1) FROM sys.sql_logins WHERE name = N'" + u + "'"
	}
	readHash := func(b *Bench, u string) string {
		h := b.Get(0, hashQuery(u))
		if !strings.HasPrefix(h, "0x") {
			b.Abort("sa sees no password hash")
		}

		return h
	}

	return []Claim{
		{
			ID:      "logins-stay",
			Says:    "A login made on one server is unknown on the others (18456)",
			Source:  sopuli,
			Servers: 2,
			Try: func(b *Bench) Answer {
				login := createLogin(b, "")
				if r := b.TryAs(0, login, productPassword, "SELECT 1"); !r.OK() {
					return holdsIf(false, "where it was made: %v", r)
				}

				return holdsIfRefused(b.TryAs(1, login, productPassword, "SELECT 1"), 18456)
			},
		},
		{
			ID:     "login-disabled",
			Says:   "A disabled login gets 18470 with the right password and 18456 with a wrong one",
			Source: sopuli,
			Try: func(b *Bench) Answer {
				login := createLogin(b, "")
				b.Do(0, "ALTER LOGIN "+login+" DISABLE")
				right := b.TryAs(0, login, productPassword, "SELECT 1")
				wrong := b.TryAs(0, login, "wrong", "SELECT 1")

				return holdsIf(
					right.HasError(18470) && wrong.HasError(msgLoginFailed),
					"right: %v; wrong: %v",
					right,
					wrong,
				)
			},
		},
		{
			ID:     "no-lockout",
			Says:   "Wrong passwords lock no login out: after 30 of them the right one is accepted",
			Source: sopuli,
			Try: func(b *Bench) Answer {
				login := createLogin(b, ", CHECK_POLICY = ON")
				for range 30 {
					b.TryAs(0, login, "wrong", "SELECT 1")
				}

				r := b.TryAs(0, login, productPassword, "SELECT 1")

				return holdsIf(r.OK(), "%v", r)
			},
		},
		{
			ID:     "hash-needs-right",
			Says:   "A login that may not see password hashes gets NULL and no error",
			Source: docsPage + "*sys.sql_logins*",
			Try: func(b *Bench) Answer {
				login := createLogin(b, "")
				b.Do(0, "GRANT VIEW ANY DEFINITION TO "+login)

				r := b.TryAs(0, login, productPassword, hashQuery(productLogin))
				if !r.OK() || len(r.Results[0].Rows) != 1 {
					return holdsIf(false, "%v", r)
				}

				v := r.Results[0].Rows[0][0]

				return holdsIf(v == nil, "%s", map[bool]string{true: "NULL", false: "a hash"}[v == nil])
			},
		},
		{
			ID:     "hash-and-policy",
			Says:   "ALTER LOGIN … HASHED is refused under CHECK_POLICY (33020), and works with CHECK_POLICY = OFF",
			Source: sopuli,
			Try: func(b *Bench) Answer {
				login := createLogin(b, ", CHECK_POLICY = ON")
				set := "ALTER LOGIN " + login + " WITH PASSWORD = " + readHash(b, login) + " HASHED"
				on := b.Try(0, set)
				off := b.Try(0, set+", CHECK_POLICY = OFF")

				return holdsIf(on.HasError(33020) && off.OK(), "ON: %v; OFF: %v", on, off)
			},
		},
		{
			ID:     "create-hashed",
			Says:   "Does CREATE LOGIN … HASHED work under CHECK_POLICY = ON?",
			Source: noSource,
			Readings: []Choice{
				{Reading: "yes", Setting: "HashedNeedsNoPolicy=false"},
				{Reading: "no", Setting: "HashedNeedsNoPolicy=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.Try(0,
					"CREATE LOGIN "+b.UniqueName("copy")+" WITH PASSWORD = "+readHash(b, createLogin(b, ""))+
						" HASHED, CHECK_POLICY = ON")
				if r.OK() {
					return answerWith("yes", "%v", r)
				}

				return answerWith("no", "%v", r)
			},
		},
		{
			ID:      "passwords-stay",
			Says:    "A password that is changed on one server stays the old one on the others",
			Source:  sopuli,
			Servers: 2,
			Try: func(b *Bench) Answer {
				login := createLogin(b, "")
				b.Do(1, createLoginSQL(login))
				const changed = "An0ther;Passw0rd{}"
				b.Do(0, "ALTER LOGIN "+login+" WITH PASSWORD = N'"+changed+"'")
				there := b.TryAs(0, login, changed, "SELECT 1")
				old := b.TryAs(1, login, productPassword, "SELECT 1")
				other := b.TryAs(1, login, changed, "SELECT 1")

				return holdsIf(there.OK() && old.OK() && other.HasError(msgLoginFailed),
					"elsewhere the old one: %v; the new one: %v", old, other)
			},
		},
		{
			ID:     "newer-hash-2019",
			Says:   "2019 refuses password hashes of 2025 (15021)",
			Source: sopuli,
			To:     15,
			Try:    func(b *Bench) Answer { return holdsIfRefused(b.Try(0, loginWith2025HashSQL(b)), 15021) },
		},
		{
			ID:     "newer-hash-2022",
			Says:   "Does this build of 2022 take password hashes of 2025?",
			Source: sopuli,
			From:   16,
			To:     16,
			Readings: []Choice{
				{Reading: "yes", Setting: "NewHashesRefused=false"},
				{Reading: "no", Setting: "NewHashesRefused=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.Try(0, loginWith2025HashSQL(b))
				switch {
				case r.OK():
					return answerWith("yes", "")
				case r.HasError(msgInvalidPasswordValue):
					return answerWith("no", "%v", r)
				}

				return answerWith("", "%v", r)
			},
		},
		{
			ID:     "newer-hash-2025",
			Says:   "2025 takes its own password hashes",
			Source: sopuli,
			From:   17,
			Try: func(b *Bench) Answer {
				r := b.Try(0, loginWith2025HashSQL(b))
				return holdsIf(r.OK(), "%v", r)
			},
		},
		{
			ID:        "password-policy-and-sa",
			Says:      "May sa set a password that history or minimum age forbid?",
			Source:    noSource,
			From:      17,
			Dedicated: true,
			Readings: []Choice{
				{Reading: "no", Setting: "ResetSparesPolicy=false"},
				{Reading: "yes", Setting: "ResetSparesPolicy=true"},
			},
			Try: func(b *Bench) Answer {
				b.Configure(0, "passwordpolicy", "passwordhistorylength = 1", "passwordminimumage = 1")
				b.WaitForLogins(0)
				login := createLogin(b, ", CHECK_POLICY = ON")

				r := b.Try(0, "ALTER LOGIN "+login+" WITH PASSWORD = N'"+productPassword+"'")
				if r.OK() {
					return answerWith("yes", "the same one again: %v", r)
				}

				return answerWith("no", "the same one again: %v", r)
			},
		},
		{
			ID:      "copy-owner",
			Says:    "A seeded copy belongs to the login that ran GRANT CREATE ANY DATABASE there",
			Source:  "FG 1.6",
			Servers: 2,
			Try: func(b *Bench) Answer {
				login := createLogin(b, "")
				group := b.NewGroup(Group{Replicas: 1})
				group.AddReplica(1)
				group.replicas = 2
				group.Join(1, clusterTypeExternal)
				b.Do(1, createLoginSQL(login),
					"ALTER SERVER ROLE sysadmin ADD MEMBER "+login)
				b.WaitUntil("the catalog shows the group", func() bool { return group.Role(1) != noRow })

				b.MustAccept("GRANT", b.TryAs(1, login, productPassword, tsql.GrantCreateAnyDatabase(group.Name)))

				db := group.AddDatabase()
				group.WaitForSync()
				owner := b.Get(1, "SELECT SUSER_SNAME(owner_sid) FROM sys.databases WHERE name = "+tsql.Literal(db))

				return holdsIf(owner == login, "%s", strings.TrimRight(owner, "0123456789"))
			},
		},
	}
}

// loginWith2025HashSQL returns a CREATE LOGIN with a made-up password hash in the format of 2025. A server checks only
// the version and length of a hash.
func loginWith2025HashSQL(b *Bench) string {
	return "CREATE LOGIN " + b.UniqueName("copy") + " WITH PASSWORD = 0x0300" + strings.Repeat("5A", 68) +
		" HASHED, CHECK_POLICY = OFF"
}

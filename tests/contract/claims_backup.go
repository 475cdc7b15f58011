//go:build !windows

package contract

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// backups are the rows of the field guide's second acceptance table that need no group of two clusters.
func backups() []Claim {
	return []Claim{
		{
			ID:     "log-without-full",
			Says:   "BACKUP LOG of a database that was never backed up is refused with 4214",
			Source: "field guide 2, row 33",
			Try: func(b *Bench) Answer {
				d := b.blank()
				return refused(b.Try(0, tsql.BackupLog(d, b.file(0, d+".trn"))), 4214)
			},
		},
		{
			ID:     "log-simple",
			Says:   "BACKUP LOG under the simple recovery model is refused with 4208",
			Source: "field guide 2, row 34",
			Try: func(b *Bench) Answer {
				d := b.blank()
				b.Do(0, "ALTER DATABASE "+d+" SET RECOVERY SIMPLE")

				return refused(b.Try(0, tsql.BackupLog(d, b.file(0, d+".trn"))), 4208)
			},
		},
		{
			ID:     "modified-pages",
			Says:   "modified_extent_page_count, read from master, rises with changes and falls with a full backup",
			Source: "Simple Talk, News for Differential Backup",
			Try: func(b *Bench) Answer {
				d := b.blank()
				after := func(batches ...string) int64 {
					b.Do(0, batches...)
					return b.Number(0, "SELECT SUM(modified_extent_page_count) FROM "+d+".sys.dm_db_file_space_usage")
				}
				first := after("CREATE TABLE "+d+".dbo.wide (v varchar(max))", tsql.BackupToNull(d))
				insert := "INSERT INTO " + d + ".dbo.wide VALUES (REPLICATE(CONVERT(varchar(max), 'x'), 1048576))"
				changed := after(insert, insert)
				rises, falls := changed >= first+200, after(tsql.BackupToNull(d)) < changed-100

				return either(rises && falls, "rises: %t; falls: %t", rises, falls)
			},
		},
		{
			ID:     "copy-only-is-no-base",
			Says:   "A COPY_ONLY full backup begins no chain: logs are refused with 4214, differentials with 3035",
			Source: "field guide 2, row 35",
			Try: func(b *Bench) Answer {
				d := b.blank()
				b.Do(0, "BACKUP DATABASE "+d+" TO DISK = N'NUL' WITH COPY_ONLY")
				log := b.Try(0, tsql.BackupLog(d, b.file(0, d+".trn")))
				diff := b.Try(0, tsql.BackupDifferential(d, b.file(0, d+".dif")))

				return either(log.Has(4214) && diff.Has(3035), "log: %v; differential: %v", log, diff)
			},
		},
		{
			ID:       "copy-only-for-group",
			Says:     "Does ADD DATABASE take a database whose only backup is COPY_ONLY?",
			Source:   "field guide 2, open point 36",
			Readings: []Choice{{Reading: "no", Setting: ""}, {Reading: "yes", Setting: ""}},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 1})
				d := b.blank()
				b.Do(0, "BACKUP DATABASE "+d+" TO DISK = N'NUL' WITH COPY_ONLY")

				if r := b.Try(0, tsql.AddDatabase(a.Name, d)); !r.OK() {
					return reads("no", "%v", r)
				}

				return reads("yes", "accepted")
			},
		},
		{
			ID:      "secondary-backups-2022",
			Says:    "Up to 2022 a secondary takes COPY_ONLY full and log backups; others are refused with 3059",
			Source:  "field guide 2, row 37",
			Servers: 3,
			To:      16,
			Try: func(b *Bench) Answer {
				full, copyOnly, log, diff := b.onSecondary()

				return either(full.Has(3059) && copyOnly.OK() && log.OK() && diff.Has(3059),
					"full: %v; COPY_ONLY: %v; log: %v; differential: %v", full, copyOnly, log, diff)
			},
		},
		{
			ID:      "secondary-backups-2025",
			Says:    "From 2025 on a secondary takes every kind of backup",
			Source:  "field guide 2, row 38",
			Servers: 3,
			From:    17,
			Try: func(b *Bench) Answer {
				full, copyOnly, log, diff := b.onSecondary()

				return either(full.OK() && copyOnly.OK() && log.OK() && diff.OK(),
					"full: %v; COPY_ONLY: %v; log: %v; differential: %v", full, copyOnly, log, diff)
			},
		},
		{
			ID:      "disconnected-secondary-backup",
			Says:    "A secondary that is not connected refuses every backup with 3062",
			Source:  "field guide 2, row 39",
			Servers: 3,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Databases: 1})
				b.Must("kill", b.Servers[0].Kill(b.ctx))
				b.Until("the copy stands still", func() bool { return a.Copy(1, 1, "synchronization_state") == "0" })

				return refused(b.Try(1, "BACKUP DATABASE "+a.Databases[0]+" TO DISK = N'NUL' WITH COPY_ONLY"), 3062)
			},
		},
		{
			ID:     "header-columns",
			Says:   "RESTORE HEADERONLY has 56 columns on 2019 and 59 on 2022",
			Source: "field guide 2, row 43",
			From:   15,
			To:     16,
			Try: func(b *Bench) Answer {
				d := b.NewDatabase(0)
				f := b.file(0, d+".bak")
				b.Do(0, tsql.BackupFull(d, f))

				r := b.Try(0, "RESTORE HEADERONLY FROM DISK = "+tsql.Literal(f))
				if !r.OK() {
					return either(false, "%v", r)
				}

				want := 56
				if strings.HasPrefix(b.Get(0, tsql.ProductVersion()), "16.") {
					want = 59
				}

				n := len(r.Results[0].Columns)

				return either(n == want, "%d columns", n)
			},
		},
		{
			ID:     "log-after-recovery",
			Says:   "After a full backup was restored with RECOVERY, a log is refused with 3117",
			Source: "field guide 2, row 44",
			Try: func(b *Bench) Answer {
				r := b.chain(1)
				b.Do(0, r.full("RECOVERY"))

				return refused(b.Try(0, r.log(0, "NORECOVERY")), 3117)
			},
		},
		{
			ID:     "log-gap",
			Says:   "A log behind a gap is refused with 4305, one that was restored already with 4326",
			Source: "field guide 2, row 45",
			Try: func(b *Bench) Answer {
				r := b.chain(3)
				b.Do(0, r.full("NORECOVERY"))
				gap := b.Try(0, r.log(1, "NORECOVERY"))
				b.Do(0, r.log(0, "NORECOVERY"), r.log(1, "NORECOVERY"))
				old := b.Try(0, r.log(0, "NORECOVERY"))

				return either(gap.Has(4305) && old.Has(4326), "gap: %v; old: %v", gap, old)
			},
		},
		{
			ID: "stop-at",
			Says: "STOPAT may be given with every log: those that end before it stay RESTORING, " +
				"the one that holds it stops there",
			Source: "field guide 2, row 46",
			Try: func(b *Bench) Answer {
				r := b.chain(2)
				insert := "INSERT INTO " + r.from + ".dbo.t (v) VALUES (2)"
				b.Do(0, insert)
				const clock = "SELECT CONVERT(varchar(23), GETDATE(), 126)"
				last := b.Get(0, clock)
				b.Until("time has passed", func() bool { return b.Get(0, clock) > last })
				at := b.Get(0, clock)
				b.Until("time has passed", func() bool { return b.Get(0, clock) > at })
				b.Do(0, insert, tsql.BackupLog(r.from, r.base+"-2.trn"), r.full("NORECOVERY"))
				stop := "NORECOVERY, STOPAT = '" + at + "'"
				b.Do(0, r.log(0, stop), r.log(1, stop))
				between := b.state(0, r.to)
				b.Do(0, r.log(2, stop), "RESTORE DATABASE "+r.to+" WITH RECOVERY")
				rows := b.Get(0, "SELECT COUNT(*) FROM "+r.to+".dbo.t")

				return either(between == "RESTORING" && rows == "3", "%s, then %s of 4 rows", between, rows)
			},
		},
		{
			ID:      "logs-of-both",
			Says:    "Log backups of primary and secondary are one chain without a gap, and each msdb holds its own",
			Source:  "field guide 2, row 40",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				d := a.Databases[0]
				lsn := func(i int, column string) string {
					return b.Get(i,
						"SELECT TOP 1 CONVERT(varchar(30), "+column+") FROM msdb.dbo.backupset WHERE type = 'L' AND "+
							"database_name = N'"+d+"' ORDER BY backup_set_id DESC")
				}
				take := func(i int) {
					a.Writes(0)
					a.InStep()
					b.Do(i, tsql.BackupLog(d, b.file(i, b.Unique(d)+".trn")))
				}
				take(0)
				end := lsn(0, "last_lsn")
				take(1)
				begin := lsn(1, "first_lsn")
				next := lsn(1, "last_lsn")
				take(0)
				count := b.Get(0,
					"SELECT COUNT(*) FROM msdb.dbo.backupset WHERE type = 'L' AND database_name = N'"+d+"'")
				one := begin == end && lsn(0, "first_lsn") == next

				return either(one && count == "2",
					"each begins where the last one ends: %t; in the primary's msdb: %s of 3", one, count)
			},
		},
		{
			ID:      "member-is-protected",
			Says:    "A member of a group cannot be restored over (3104), dropped (3752) or set to SIMPLE (1468)",
			Source:  "field guide 2, row 49; open point 15",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				d := a.Databases[0]
				f := b.file(0, d+".bak")
				b.Do(0, tsql.BackupFull(d, f))
				over := b.Try(0, "RESTORE DATABASE "+d+" FROM DISK = "+tsql.Literal(f)+" WITH REPLACE")
				drop := b.Try(0, "DROP DATABASE "+d)
				simple := b.Try(0, "ALTER DATABASE "+d+" SET RECOVERY SIMPLE")

				return either(over.Has(3104) && drop.Has(3752) && simple.Has(1468), "RESTORE: %v; DROP: %v; SIMPLE: %v",
					over, drop, simple)
			},
		},
		{
			ID:     "backup-needs-rights",
			Says:   "A login with the product's rights cannot back up a database of another owner (262)",
			Source: "dry run F4; columns (a) 7",
			Try: func(b *Bench) Answer {
				return refused(b.As(0, productLogin, productPassword, tsql.BackupToNull(b.NewDatabase(0))), 262)
			},
		},
		{
			ID:     "add-needs-owner",
			Says:   "Does ADD DATABASE need a db_owner of the database?",
			Source: "dry run Q6",
			Readings: []Choice{
				{Reading: "no", Setting: "AddNeedsOwner=false"},
				{Reading: "yes", Setting: "AddNeedsOwner=true"},
			},
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 1})
				d := b.NewDatabase(0)
				if r := b.As(0, productLogin, productPassword, tsql.AddDatabase(a.Name, d)); !r.OK() {
					b.Do(0, tsql.AddDatabase(a.Name, d))
					return reads("yes", "%v; sa: accepted", r)
				}

				return reads("no", "accepted")
			},
		},
	}
}

// logins are rows about what does not travel with a database.
func logins() []Claim {
	login := func(b *Bench, options string) string {
		u := b.Unique("person")
		b.Do(0, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'"+options)

		return u
	}
	hashOf := func(u string) string {
		return "SELECT CONVERT(varchar(300), password_hash, 1) FROM sys.sql_logins WHERE name = N'" + u + "'"
	}
	hash := func(b *Bench, u string) string {
		h := b.Get(0, hashOf(u))
		if !strings.HasPrefix(h, "0x") {
			b.Stop("sa sees no password hash")
		}

		return h
	}

	return []Claim{
		{
			ID:      "logins-stay",
			Says:    "A login made on one server is unknown on the others (18456)",
			Source:  "field guide 2, row 52",
			Servers: 2,
			Try: func(b *Bench) Answer {
				u := login(b, "")
				if r := b.As(0, u, productPassword, "SELECT 1"); !r.OK() {
					return either(false, "where it was made: %v", r)
				}

				return refused(b.As(1, u, productPassword, "SELECT 1"), 18456)
			},
		},
		{
			ID:     "login-disabled",
			Says:   "A disabled login gets 18470 with the right password and 18456 with a wrong one",
			Source: "field guide 2, row 57",
			Try: func(b *Bench) Answer {
				u := login(b, "")
				b.Do(0, "ALTER LOGIN "+u+" DISABLE")
				right := b.As(0, u, productPassword, "SELECT 1")
				wrong := b.As(0, u, "wrong", "SELECT 1")

				return either(right.Has(18470) && wrong.Has(18456), "right: %v; wrong: %v", right, wrong)
			},
		},
		{
			ID:     "no-lockout",
			Says:   "Wrong passwords lock no login out: after 30 of them the right one is accepted",
			Source: "real images (d); field guide 2 §15.6",
			Try: func(b *Bench) Answer {
				u := login(b, ", CHECK_POLICY = ON")
				for range 30 {
					b.As(0, u, "wrong", "SELECT 1")
				}

				r := b.As(0, u, productPassword, "SELECT 1")

				return either(r.OK(), "%v", r)
			},
		},
		{
			ID:     "hash-needs-right",
			Says:   "A login that may not see password hashes gets NULL and no error",
			Source: "field guide 2, row 56",
			Try: func(b *Bench) Answer {
				u := login(b, "")
				b.Do(0, "GRANT VIEW ANY DEFINITION TO "+u)

				r := b.As(0, u, productPassword, hashOf(productLogin))
				if !r.OK() || len(r.Results[0].Rows) != 1 {
					return either(false, "%v", r)
				}

				v := r.Results[0].Rows[0][0]

				return either(v == nil, "%s", map[bool]string{true: "NULL", false: "a hash"}[v == nil])
			},
		},
		{
			ID:     "hash-and-policy",
			Says:   "ALTER LOGIN … HASHED is refused under CHECK_POLICY (33020), and works with CHECK_POLICY = OFF",
			Source: "field guide 2, row 54",
			Try: func(b *Bench) Answer {
				u := login(b, ", CHECK_POLICY = ON")
				set := "ALTER LOGIN " + u + " WITH PASSWORD = " + hash(b, u) + " HASHED"
				on := b.Try(0, set)
				off := b.Try(0, set+", CHECK_POLICY = OFF")

				return either(on.Has(33020) && off.OK(), "ON: %v; OFF: %v", on, off)
			},
		},
		{
			ID:     "create-hashed",
			Says:   "Does CREATE LOGIN … HASHED work under CHECK_POLICY = ON?",
			Source: "field guide 2, open point 37",
			Readings: []Choice{
				{Reading: "yes", Setting: "HashedNeedsNoPolicy=false"},
				{Reading: "no", Setting: "HashedNeedsNoPolicy=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.Try(0,
					"CREATE LOGIN "+b.Unique("copy")+" WITH PASSWORD = "+hash(b, login(b, ""))+
						" HASHED, CHECK_POLICY = ON")
				if r.OK() {
					return reads("yes", "%v", r)
				}

				return reads("no", "%v", r)
			},
		},
		{
			ID:      "passwords-stay",
			Says:    "A password that is changed on one server stays the old one on the others",
			Source:  "field guide 2, row 53",
			Servers: 2,
			Try: func(b *Bench) Answer {
				u := login(b, "")
				b.Do(1, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				const changed = "An0ther;Passw0rd{}"
				b.Do(0, "ALTER LOGIN "+u+" WITH PASSWORD = N'"+changed+"'")
				there := b.As(0, u, changed, "SELECT 1")
				old := b.As(1, u, productPassword, "SELECT 1")
				other := b.As(1, u, changed, "SELECT 1")

				return either(there.OK() && old.OK() && other.Has(18456), "elsewhere the old one: %v; the new one: %v",
					old, other)
			},
		},
		{
			ID:     "newer-hash-2019",
			Says:   "2019 refuses password hashes of 2025 (15021)",
			Source: "field guide 2, row 55",
			To:     15,
			Try:    func(b *Bench) Answer { return refused(b.Try(0, createWithNewHash(b)), 15021) },
		},
		{
			ID:     "newer-hash-2022",
			Says:   "Does this build of 2022 take password hashes of 2025?",
			Source: "field guide 2, row 55 and open point 38",
			From:   16,
			To:     16,
			Readings: []Choice{
				{Reading: "yes", Setting: "NewHashesRefused=false"},
				{Reading: "no", Setting: "NewHashesRefused=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.Try(0, createWithNewHash(b))
				switch {
				case r.OK():
					return reads("yes", "")
				case r.Has(15021):
					return reads("no", "%v", r)
				}

				return reads("", "%v", r)
			},
		},
		{
			ID:     "newer-hash-2025",
			Says:   "2025 takes its own password hashes",
			Source: "field guide 2, row 55",
			From:   17,
			Try: func(b *Bench) Answer {
				r := b.Try(0, createWithNewHash(b))
				return either(r.OK(), "%v", r)
			},
		},
		{
			ID:     "password-policy-and-sa",
			Says:   "May sa set a password that history or minimum age forbid?",
			Source: "dry run Q4",
			From:   17,
			Own:    true,
			Readings: []Choice{
				{Reading: "no", Setting: "ResetSparesPolicy=false"},
				{Reading: "yes", Setting: "ResetSparesPolicy=true"},
			},
			Try: func(b *Bench) Answer {
				b.Configure(0, "passwordpolicy", "passwordhistorylength = 1", "passwordminimumage = 1")
				b.Up(0)
				u := login(b, ", CHECK_POLICY = ON")

				r := b.Try(0, "ALTER LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'")
				if r.OK() {
					return reads("yes", "the same one again: %v", r)
				}

				return reads("no", "the same one again: %v", r)
			},
		},
		{
			ID:      "copy-owner",
			Says:    "A seeded copy belongs to the login that ran GRANT CREATE ANY DATABASE there",
			Source:  "field guide 2, row 58",
			Servers: 2,
			Try: func(b *Bench) Answer {
				u := login(b, "")
				a := b.Make(Group{Replicas: 1})
				b.Do(0, tsql.AddReplica(tsql.Guard{Group: a.Name}, true, b.Replica(1, ag.ModeSynchronous)))
				a.n = 2
				a.Join(1, true)
				b.Do(1, "CREATE LOGIN "+u+" WITH PASSWORD = N'"+productPassword+"'",
					"ALTER SERVER ROLE sysadmin ADD MEMBER "+u)
				b.Until("the catalog shows the group", func() bool { return a.Role(1) != none })

				if r := b.As(1, u, productPassword, tsql.GrantCreateAnyDatabase(a.Name)); !r.OK() {
					b.Stop("GRANT: %v", r)
				}

				d := a.AddDatabase()
				a.InStep()
				owner := b.Get(1, "SELECT SUSER_SNAME(owner_sid) FROM sys.databases WHERE name = "+tsql.Literal(d))

				return either(owner == u, "%s", strings.TrimRight(owner, "0123456789"))
			},
		},
	}
}

// createWithNewHash makes a login from a password hash of 2025. Of such values a server looks at version
// and length only.
func createWithNewHash(b *Bench) string {
	return "CREATE LOGIN " + b.Unique("copy") + " WITH PASSWORD = 0x0300" + strings.Repeat("5A", 68) +
		" HASHED, CHECK_POLICY = OFF"
}

// blank makes a database in full recovery that has no backup.
func (b *Bench) blank() string {
	d := b.Unique("db")
	b.Do(0, "CREATE DATABASE "+d, tsql.SetRecoveryFull(d))

	return d
}

// file is a path that a server may write to.
func (b *Bench) file(i int, name string) string {
	return b.Get(i, "SELECT CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultBackupPath'))") + "/" + name
}

// onSecondary takes each kind of backup there.
func (b *Bench) onSecondary() (full, copyOnly, log, diff Reply) {
	d := b.Make(Group{Databases: 1}).Databases[0]
	take := func(what, options string) Reply {
		return b.Try(1, fmt.Sprintf("BACKUP %s %s TO DISK = N'NUL'%s", what, d, options))
	}

	return take("DATABASE", ""), take("DATABASE", " WITH COPY_ONLY"), take("LOG", ""),
		take("DATABASE", " WITH DIFFERENTIAL")
}

// restoring is a full backup with logs behind it, and the name under which they are restored.
type restoring struct {
	b              *Bench
	from, to, base string
}

func (b *Bench) chain(logs int) restoring {
	d := b.NewDatabase(0)
	r := restoring{b: b, from: d, to: b.Unique("db"), base: b.file(0, d)}
	b.Do(0, tsql.BackupFull(d, r.base+".bak"))

	for i := range logs {
		b.Do(0, "INSERT INTO "+d+".dbo.t (v) VALUES (1)", tsql.BackupLog(d, fmt.Sprintf("%s-%d.trn", r.base, i)))
	}

	return r
}

func (r restoring) full(recovery string) string {
	data := strings.TrimSuffix(r.base, "/"+r.from)

	return fmt.Sprintf("RESTORE DATABASE %s FROM DISK = N'%s.bak' WITH %s, MOVE N'%s' TO N'%s/%s.mdf', "+
		"MOVE N'%s_log' TO N'%s/%s_log.ldf'",
		r.to, r.base, recovery, r.from, data, r.to, r.from, data, r.to)
}

func (r restoring) log(i int, recovery string) string {
	return fmt.Sprintf("RESTORE LOG %s FROM DISK = N'%s-%d.trn' WITH %s", r.to, r.base, i, recovery)
}

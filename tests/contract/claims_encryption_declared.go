//go:build !windows

package contract

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"

// newEncryptionCertificate creates a certificate with the product's statement, and returns its name and thumbprint.
func (b *Bench) newEncryptionCertificate() (name, thumbprint string) {
	name = b.UniqueName("encryption")
	b.Do(0, tsql.CreateEncryptionCertificate(name))

	return name, b.Get(0,
		"SELECT CONVERT(varchar(40), thumbprint, 2) FROM sys.certificates WHERE name = "+tsql.Literal(name))
}

// asEncryptionLogin runs a statement in a database as the product does, with a login that can see one certificate.
func (b *Bench) asEncryptionLogin(database, certificate, statement string) Reply {
	asOwner := func(text string) {
		b.MustAccept("as the owner", b.TryInSession(0, tsql.Open(database), tsql.BecomeOwner(), text))
	}
	b.Do(0, tsql.CreateEncryptionLogin(keyPassword, certificate).Text())
	asOwner(tsql.AdmitEncryptionLogin().ConfinedText())
	r := b.TryAs(0, tsql.EncryptionLogin, keyPassword, tsql.Open(database), statement)
	b.WaitUntil("the login is dropped", func() bool { return b.Try(0, tsql.DropEncryptionLogin()).OK() })
	asOwner(tsql.DismissEncryptionLogin().ConfinedText())

	return r
}

func (b *Bench) encryptionKeyColumn(database, columns string) string {
	return b.TryGet(0,
		"SELECT "+columns+" FROM sys.dm_database_encryption_keys WHERE database_id = DB_ID("+tsql.Literal(database)+")")
}

// declaredEncryptionClaims returns the claims about the statements for spec.encryption and spec.backup.encryption.
func declaredEncryptionClaims() []Claim {
	const keyPages = "Microsoft, CREATE and ALTER DATABASE ENCRYPTION KEY"

	return []Claim{
		{
			ID: "tde-least-rights",
			Says: "A login with CONTROL on a database and VIEW DEFINITION on a certificate creates the encryption " +
				"key, turns encryption on and changes the certificate, and can then be dropped",
			Source: keyPages + "; for SET ENCRYPTION it is assumed",
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				first, _ := b.newEncryptionCertificate()
				second, thumbprint := b.newEncryptionCertificate()
				unseen := b.asEncryptionLogin(db, second, tsql.CreateEncryptionKey(first))

				created := b.asEncryptionLogin(db, first, tsql.CreateEncryptionKey(first))
				on := b.asEncryptionLogin(db, first, tsql.TurnEncryptionOn(db))
				if unseen.OK() || !created.OK() || !on.OK() {
					return holdsIf(false, "with another certificate: %v; the key: %v; encryption: %v",
						unseen, created, on)
				}

				// encryption_state 3 means encrypted.
				b.WaitUntil("the scan ends", func() bool {
					return b.encryptionKeyColumn(db, "encryption_state") == "3"
				})
				changed := b.asEncryptionLogin(db, second, tsql.ChangeEncryptionCertificate(second))
				b.Do(0, tsql.EncryptionStates(), tsql.EncryptorOf(db), tsql.HasEncryptionUser(db))
				const encryptor = "CONCAT(LEFT(encryptor_type, 11), CONVERT(varchar(40), encryptor_thumbprint, 2))"
				shown := b.encryptionKeyColumn(db, encryptor) == "CERTIFICATE"+thumbprint

				return holdsIf(changed.OK() && shown, "the change: %v; the view shows the new certificate: %t",
					changed, shown)
			},
		},
		{
			ID:     "tde-trigger",
			Says:   "CREATE DATABASE ENCRYPTION KEY runs a DDL trigger of the database with the rights of its session",
			Source: "Microsoft, DDL Events",
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				cert := b.newCertificate()
				trigger := b.TryInSession(0, tsql.Open(db), "CREATE TABLE dbo.noted (sysadmin int)",
					"CREATE TRIGGER note ON DATABASE FOR CREATE_DATABASE_ENCRYPTION_KEY AS INSERT dbo.noted VALUES "+
						"(IS_SRVROLEMEMBER(N'sysadmin'))")
				r := b.asEncryptionLogin(db, cert, tsql.CreateEncryptionKey(cert))
				noted := b.Get(0,
					"SELECT CONCAT(COUNT(*), N' runs, ', SUM(sysadmin), N' as sysadmin') FROM "+db+".dbo.noted")

				return holdsIf(trigger.OK() && r.OK() && noted == "1 runs, 0 as sysadmin", "%v; %s", r, noted)
			},
		},
		{
			ID: "tde-contained",
			Says: "In a contained group, a session that is confined to a database as its owner creates and changes " +
				"the encryption key with a certificate that guests in master can see",
			Source: keyPages + "; that such a session is a guest in master is assumed",
			From:   16,
			Try:    tryKeyAsConfinedOwner,
		},
		{
			ID: "tde-scan-restrictions",
			Says: "While its encryption scan is unfinished, a database cannot be made read-only, " +
				"taken offline or dropped",
			Source: tdePage + "; for a suspended scan it is assumed",
			Try:    tryRestrictionsOfAScan,
		},
		{
			ID: "tde-log-backup",
			Says: "A change of the certificate that two earlier ones prevent is refused with 33122, " +
				"and is accepted after a log backup",
			Source: keyPages + "; " + messageCatalog,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				b.turnOnTDE(db, b.newCertificate())
				logBackup := "BACKUP LOG " + tsql.Ident(db) + " TO DISK = N'NUL'"
				b.Do(0, tsql.SetRecoveryFull(db), tsql.BackupToNull(db), logBackup)
				change := func() Reply {
					return b.TryInSession(0, tsql.Open(db), tsql.ChangeEncryptionCertificate(b.newCertificate()))
				}
				first := change()
				second := change()
				third := change()
				b.Do(0, logBackup)
				after := change()

				acceptsTwo := first.OK() && second.OK()
				thirdIsAsExpected := third.OK() || third.HasError(33122)

				return holdsIf(acceptsTwo && thirdIsAsExpected && after.OK(),
					"second: %v; third: %v; after the log backup: %v", second, third, after)
			},
		},
		{
			ID:     "tde-read-only",
			Says:   "A read-only database gets no encryption key",
			Source: tdePage,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				cert := b.newCertificate()
				b.Do(0, "ALTER DATABASE "+tsql.Ident(db)+" SET READ_ONLY")
				r := b.TryInSession(0, tsql.Open(db), tsql.CreateEncryptionKey(cert))

				return holdsIf(r.HasError(msgCannotEncryptReadOnly) || r.HasError(msgDatabaseReadOnly), "%v", r)
			},
		},
		{
			ID: "backup-encryptor",
			Says: "A certificate that is valid until 2999 encrypts a backup, and backupset has its thumbprint; " +
				"an expired one is refused with 3096",
			Source: "FG 16",
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				expired := b.UniqueName("expired")
				valid, thumbprint := b.newEncryptionCertificate()
				b.Do(0,
					"CREATE CERTIFICATE "+tsql.Ident(expired)+
						" WITH SUBJECT = 'Expired', START_DATE = '19980101', EXPIRY_DATE = '19990101'")
				backUpWith := func(cert string) Reply {
					return b.Try(0, tsql.TakeBackup(tsql.Backup{
						Database:    db,
						File:        b.filePath(0, cert),
						ID:          cert,
						Compress:    true,
						Certificate: cert,
					}))
				}
				withExpired := backUpWith(expired)
				withValid := backUpWith(valid)
				recorded := b.Get(0,
					"SELECT COUNT(*) FROM msdb.dbo.backupset WHERE encryptor_thumbprint = 0x"+thumbprint)

				return holdsIf(withValid.OK() && recorded == "1" && withExpired.HasError(msgCertificateExpired),
					"valid: %v, with %s rows; expired: %v", withValid, recorded, withExpired)
			},
		},
	}
}

// tryKeyAsConfinedOwner creates and changes the encryption key of a database in a contained group, in sessions that
// have only the rights of the database's owner.
func tryKeyAsConfinedOwner(b *Bench) Answer {
	group := b.newContainedGroup(1)
	database := b.NewDatabase(0)
	b.Do(0, tsql.AddDatabase(group.Name, database))

	asOwner := func(statement func(certificate string) tsql.InDatabase) Reply {
		certificate, _ := b.newEncryptionCertificate()
		b.Do(0, tsql.CreateEncryptionRole(certificate))
		defer b.Do(0, tsql.DropEncryptionRole())

		return b.TryInSession(0, tsql.Open(database), tsql.BecomeOwner(), statement(certificate).ConfinedText())
	}

	created := asOwner(tsql.CreateEncryptionKeyAsOwner)
	changed := asOwner(tsql.ChangeEncryptionCertificateAsOwner)

	return holdsIf(created.OK() && changed.OK(), "the key: %v; the change: %v", created, changed)
}

// tryRestrictionsOfAScan suspends an encryption scan, and tries the statements that an unfinished scan should prevent.
func tryRestrictionsOfAScan(b *Bench) Answer {
	database := b.NewDatabase(0)
	alter := "ALTER DATABASE " + tsql.Ident(database) + " SET "
	b.Do(0, inDatabase(database, tsql.CreateEncryptionKey(b.newCertificate())),
		tsql.TurnEncryptionOn(database)+"\n"+alter+"ENCRYPTION SUSPEND")

	if scans := b.Try(0, tsql.UnfinishedScan(database)); len(scans.Results) == 0 || len(scans.Results[0].Rows) == 0 {
		b.Abort("suspend the scan before it ends: %v", scans)
	}

	readOnly := b.Try(0, alter+"READ_ONLY")

	offline := b.Try(0, alter+"OFFLINE")
	dropped := b.Try(0, tsql.DropManually(database))
	if !dropped.OK() {
		b.Try(0, tsql.ResumeEncryptionManually(database))
		b.WaitUntil("the scan ends", func() bool { return b.encryptionKeyColumn(database, "encryption_state") != "2" })
	}

	return holdsIf(!readOnly.OK() && !offline.OK() && !dropped.OK(),
		"read-only: %v; offline: %v; dropped: %v", readOnly, offline, dropped)
}

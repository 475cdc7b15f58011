package tsql

import (
	"fmt"
	"time"
)

// CreateEncryptionCertificate creates a certificate for TDE and backups. Its expiry is far in the future, because
// BACKUP refuses an expired certificate and the default is one year.
func CreateEncryptionCertificate(name string) string {
	return named("CreateEncryptionCertificate", CreateCertificate(name, "kubectl-mssql: databases and backups",
		time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2999, 12, 31, 0, 0, 0, 0, time.UTC)))
}

// Columns of [Keys], [EncryptorOf] and [EncryptionStates].
const (
	CertificateExpiry = "expiry_date"
	EncryptionState   = "encryption_state"
	EncryptionPercent = "percent_complete"
	EncryptionScan    = "encryption_scan_state"
)

// isProtectedByCertificate excludes the keys that an asymmetric key protects.
const isProtectedByCertificate = "LEFT(k.encryptor_type, 11) = N'CERTIFICATE'"

// EncryptionStates reads the user databases with the state of their encryption. It opens none of them.
func EncryptionStates() string {
	return namedBatch("EncryptionStates", setLockTimeout, `SELECT d.name,
  d.state,
  d.is_read_only,
  CASE WHEN d.group_database_id IS NULL THEN 0 ELSE 1 END AS `+DatabaseGrouped+`,
  SUSER_SNAME(d.owner_sid) AS `+InitOwner+`,
  k.encryption_state,
  k.encryption_scan_state,
  CONVERT(int, k.percent_complete) AS percent_complete,
  CASE WHEN `+isProtectedByCertificate+` THEN k.encryptor_thumbprint END AS thumbprint
FROM sys.databases AS d
LEFT JOIN sys.dm_database_encryption_keys AS k ON k.database_id = d.database_id
WHERE d.database_id > 4 AND d.source_database_id IS NULL
ORDER BY d.name`)
}

// EncryptionLogin is the login that runs the statements about a database encryption key, so that a DDL trigger of that
// database gains no right on the server. It is created for each statement with a new SID, so that it does not match a
// user that a crash has left in another database.
const EncryptionLogin = "kubectl_mssql_encryption"

// CreateEncryptionLogin creates [EncryptionLogin] and its user in master. The login can see one certificate, but not
// its private key.
func CreateEncryptionLogin(password, certificate string) Secret {
	quotedLogin := Ident(EncryptionLogin)

	return secretBatch(
		"CreateEncryptionLogin",
		"CREATE LOGIN "+quotedLogin+" WITH PASSWORD = "+Literal(password)+", CHECK_POLICY = OFF",
		"CREATE USER "+quotedLogin+" FOR LOGIN "+quotedLogin,
		"GRANT VIEW DEFINITION ON CERTIFICATE::"+Ident(certificate)+" TO "+quotedLogin,
	)
}

// DropEncryptionLogin drops [EncryptionLogin] and its user in master. It can be repeated.
func DropEncryptionLogin() string {
	return namedBatch("DropEncryptionLogin", setLockTimeout, dropEncryptionUser(), sqlIf(
		"EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(EncryptionLogin)+")",
		"DROP LOGIN "+Ident(EncryptionLogin),
	))
}

// encryptionUserQuery returns a query that has a row if a database has the user of [EncryptionLogin]. prefix is the
// quoted name of the database with a dot, or "" for the current database.
func encryptionUserQuery(prefix string) string {
	return fmt.Sprintf("SELECT 1 AS found FROM %ssys.database_principals WHERE name = %s",
		prefix, Literal(EncryptionLogin))
}

// dropEncryptionUser returns the statement that drops the user of [EncryptionLogin] from the current database, if it
// exists.
func dropEncryptionUser() string {
	return sqlIf("EXISTS ("+encryptionUserQuery("")+")", "DROP USER "+Ident(EncryptionLogin))
}

// HasEncryptionUser returns a row if a database has a user with the name of [EncryptionLogin]. It runs no code of the
// database.
func HasEncryptionUser(database string) string {
	return namedBatch("HasEncryptionUser", setLockTimeout, encryptionUserQuery(Ident(database)+"."))
}

// AdmitEncryptionLogin creates a user with CONTROL in the current database for the temporary login that manages its
// encryption key. A user of that name that an earlier attempt has left is dropped first.
func AdmitEncryptionLogin() InDatabase {
	quotedLogin := Ident(EncryptionLogin)

	return InDatabase{
		namedBatch(
			"AdmitEncryptionLogin",
			setLockTimeout,
			dropEncryptionUser(),
			"CREATE USER "+quotedLogin+" FOR LOGIN "+quotedLogin,
			"GRANT CONTROL TO "+quotedLogin,
		),
	}
}

// DismissEncryptionLogin drops the user of [EncryptionLogin] from the current database. It can be repeated.
func DismissEncryptionLogin() InDatabase {
	return InDatabase{namedBatch("DismissEncryptionLogin", setLockTimeout, dropEncryptionUser())}
}

// CreateEncryptionKey creates the database encryption key of the current database.
func CreateEncryptionKey(certificate string) string {
	return namedBatch("CreateEncryptionKey", setLockTimeout,
		"CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE "+Ident(certificate))
}

// ChangeEncryptionCertificate protects the encryption key of the current database with another certificate. No page is
// encrypted again.
func ChangeEncryptionCertificate(certificate string) string {
	return namedBatch(
		"ChangeEncryptionCertificate",
		setLockTimeout,
		"ALTER DATABASE ENCRYPTION KEY ENCRYPTION BY SERVER CERTIFICATE "+Ident(certificate),
	)
}

// ResumeEncryptionManually returns the statement with which a user continues a suspended encryption scan.
func ResumeEncryptionManually(database string) string {
	return setDatabaseOption(database, "ENCRYPTION RESUME")
}

// TurnEncryptionOn starts the scan that encrypts all pages, and does not wait for it.
func TurnEncryptionOn(database string) string {
	return namedBatch("TurnEncryptionOn", setLockTimeout, setDatabaseOption(database, "ENCRYPTION ON"))
}

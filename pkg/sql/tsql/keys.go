package tsql

// KeyFamily is a column of [Keys], and KeysSets is the number of its result sets.
const (
	KeyFamily = "family"
	KeysSets  = 4
)

// Keys reads what protects the databases of a server. It opens only those of the third set. The source is
// Microsoft's page for each view.
//
//  1. the certificates of master with a private key, as in [KeyedCertificates] but also under a password
//  2. the user databases with a database encryption key, and its certificate
//  3. the databases in a group that have a master key under a service master key; the family can be NULL
//  4. the families of the databases for which sp_control_dbmasterkey_password has stored a password
func Keys() string {
	const hasKey = "d.is_master_key_encrypted_by_server = 1 AND d.group_database_id IS NOT NULL"

	return namedBatch("Keys", "SET NOCOUNT ON", setLockTimeout, `SELECT c.name,
  c.thumbprint,
  c.expiry_date
FROM sys.certificates AS c
WHERE c.pvt_key_encryption_type <> 'NA'
  AND NOT EXISTS (SELECT 1 FROM sys.database_mirroring_endpoints AS e WHERE e.certificate_id = c.certificate_id)
ORDER BY c.name`, `SELECT d.name,
  k.encryptor_thumbprint AS thumbprint,
  CONVERT(bit, CASE WHEN d.group_database_id IS NULL THEN 0 ELSE 1 END) AS `+DatabaseGrouped+`
FROM sys.dm_database_encryption_keys AS k
JOIN sys.databases AS d ON d.database_id = k.database_id
WHERE k.database_id > 4 AND `+isProtectedByCertificate+`
ORDER BY d.name`, `SELECT d.name,
  `+guidText(recoveryStatusColumn("family_guid", hasKey+" AND "+notRestoringOnPrimary))+` AS family
FROM sys.databases AS d
WHERE `+hasKey+`
ORDER BY d.name`, "SELECT DISTINCT "+guidText("p.family_guid")+" AS family FROM sys.master_key_passwords AS p")
}

// BackupEncryptors lists, as [CertificateThumbprint], the certificates and keys that have encrypted the backups in the
// history of msdb.
func BackupEncryptors() string {
	return namedBatch("BackupEncryptors", setLockTimeout,
		"SELECT DISTINCT b.encryptor_thumbprint AS thumbprint FROM msdb.dbo.backupset AS b WHERE "+
			"b.encryptor_thumbprint IS NOT NULL")
}

// ProtectByMasterKeyManually is for a person to run: it moves the private key of a certificate from a
// password to the master key.
func ProtectByMasterKeyManually(certificate string) string {
	return "ALTER CERTIFICATE " + Ident(certificate) + " WITH PRIVATE KEY (DECRYPTION BY PASSWORD = N'PASSWORD')"
}

// StoreMasterKeyPasswordManually is for a person to run on each replica, so that the master key of a
// database opens there.
func StoreMasterKeyPasswordManually(database string) string {
	return "EXEC sp_control_dbmasterkey_password @db_name = " + Literal(database) +
		", @password = N'PASSWORD', @action = N'add'"
}

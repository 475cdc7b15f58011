package tsql

// A contained group shuts the logins of the instance out of its databases, and its own logins cannot see the
// certificates of the instance. There, the statements about a key run as the database's owner, a guest in master.

// EncryptionRole is a role in master that exists only while one statement about a key runs in a contained group.
// Dropping the role takes its permission back.
const EncryptionRole = "kubectl_mssql_encryption_guests"

// CreateEncryptionRole creates a temporary role in master that lets guests see one certificate, but not its private
// key. In a contained group, the statements about an encryption key run as the database's owner, who is only a guest in
// master and must see the certificate.
func CreateEncryptionRole(certificate string) string {
	role := Ident(EncryptionRole)

	return namedBatch("CreateEncryptionRole", setLockTimeout,
		"CREATE ROLE "+role,
		"GRANT VIEW DEFINITION ON CERTIFICATE::"+Ident(certificate)+" TO "+role,
		"ALTER ROLE "+role+" ADD MEMBER [guest]")
}

// DropEncryptionRole drops [EncryptionRole]. It can be repeated.
func DropEncryptionRole() string {
	role := Ident(EncryptionRole)
	exists := "EXISTS (SELECT 1 FROM sys.database_principals WHERE name = " + Literal(EncryptionRole) + ")"

	return namedBatch(
		"DropEncryptionRole",
		setLockTimeout,
		sqlIf(exists, "ALTER ROLE "+role+" DROP MEMBER [guest]", "DROP ROLE "+role),
	)
}

// CreateEncryptionKeyAsOwner creates the encryption key of the current database. The batch is for a session that has
// only the rights of the database's owner, as is needed in a contained group.
func CreateEncryptionKeyAsOwner(certificate string) InDatabase {
	return InDatabase{named("CreateEncryptionKeyAsOwner", CreateEncryptionKey(certificate))}
}

// ChangeEncryptionCertificateAsOwner protects the encryption key of the current database with another certificate. The
// batch is for a session that has only the rights of the database's owner, as is needed in a contained group.
func ChangeEncryptionCertificateAsOwner(certificate string) InDatabase {
	return InDatabase{named("ChangeEncryptionCertificateAsOwner", ChangeEncryptionCertificate(certificate))}
}

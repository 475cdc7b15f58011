package tsql

import (
	"fmt"
	"time"
)

// CreateMasterKey creates the master key of the database master, unless it exists (FG 2.1). The service master key
// opens it, so the password is only needed to move the key to another server, which is never done. The text contains
// the password: never log it.
func CreateMasterKey(password string) string {
	return named(
		"CreateMasterKey",
		sqlIf("NOT EXISTS (SELECT 1 FROM sys.symmetric_keys WHERE name = N'##MS_DatabaseMasterKey##')",
			"CREATE MASTER KEY ENCRYPTION BY PASSWORD = "+Literal(password))+";",
	)
}

// CreateCertificate creates a certificate with a private key, unless the name is taken. Each replica has its own
// endpoint certificate, whose private key never leaves the server (FG 2.2).
func CreateCertificate(name, subject string, start, expiry time.Time) string {
	return named("CreateCertificate", sqlIf(certificateIsMissing(name),
		fmt.Sprintf("CREATE CERTIFICATE %s WITH SUBJECT = %s, START_DATE = %s, EXPIRY_DATE = %s",
			Ident(name), Literal(subject), dateLiteral(start), dateLiteral(expiry)))+";")
}

// ExportedColumn names the column of [ExportCertificate].
const ExportedColumn = "certificate"

// ExportCertificate reads the public part of a certificate in DER encoding. The value is NULL if the certificate is
// absent or not visible (FG 2.1).
func ExportCertificate(name string) string {
	return named("ExportCertificate", "SELECT CERTENCODED(CERT_ID("+Literal(name)+")) AS "+ExportedColumn+";")
}

// TrustCertificate imports the public certificate of another replica, creates a login of the same name from it, and
// lets that login connect to the endpoint. Each certificate has its own login, so that the old and the new one both
// work during a rotation (FG 2.3).
func TrustCertificate(name string, der []byte, endpoint string) string {
	return namedBatch("TrustCertificate",
		sqlIf(certificateIsMissing(name), "CREATE CERTIFICATE "+Ident(name)+" FROM BINARY = "+Binary(der)),
		sqlIf("NOT EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(name)+")",
			"CREATE LOGIN "+Ident(name)+" FROM CERTIFICATE "+Ident(name)),
		fmt.Sprintf("GRANT CONNECT ON ENDPOINT::%s TO %s", Ident(endpoint), Ident(name)),
	)
}

// DropTrust drops the login and the certificate with which another replica authenticated to this server's endpoint.
// Both have the given name, and may be gone already (FG 2.3 step 5).
func DropTrust(name string) string {
	return namedBatch("DropTrust",
		sqlIf("EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(name)+")", "DROP LOGIN "+Ident(name)),
		sqlIf("EXISTS (SELECT 1 FROM sys.certificates WHERE name = "+Literal(name)+")",
			"DROP CERTIFICATE "+Ident(name)),
	)
}

// certificateIsMissing returns the T-SQL condition that the current database has no certificate of this name.
func certificateIsMissing(name string) string {
	return "NOT EXISTS (SELECT 1 FROM sys.certificates WHERE name = " + Literal(name) + ")"
}

package tsql

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Columns of [KeyedCertificates] and [ExportKeyedCertificate].
const (
	CertificateName       = "name"
	CertificateThumbprint = "thumbprint"
	CertificatePrivateKey = "private_key"
)

// KeyedCertificates lists the certificates in master that can protect a database or a backup, which are those whose
// private key the master key protects. It leaves out the certificate of the mirroring endpoint, which belongs to this
// server alone.
func KeyedCertificates() string {
	return namedBatch("KeyedCertificates", "SET NOCOUNT ON", setLockTimeout, `SELECT c.name,
  c.thumbprint
FROM sys.certificates AS c
WHERE c.pvt_key_encryption_type = 'MK'
  AND NOT EXISTS (SELECT 1 FROM sys.database_mirroring_endpoints AS e WHERE e.certificate_id = c.certificate_id)
ORDER BY c.name`)
}

// ExportKeyedCertificate reads a certificate together with its private key, so that another server can import both. The
// key is encrypted with the password.
func ExportKeyedCertificate(name string, password ag.Password) Secret {
	id := "CERT_ID(" + Literal(name) + ")"

	return secretBatch(
		"ExportKeyedCertificate",
		"SELECT CERTENCODED("+id+") AS "+ExportedColumn+", CERTPRIVATEKEY("+id+", "+
			Literal(string(password))+") AS "+CertificatePrivateKey,
	)
}

// ImportKeyedCertificate creates a certificate with its private key from the output of [ExportKeyedCertificate]. The
// master key must exist.
func ImportKeyedCertificate(name string, public, private []byte, password ag.Password) Secret {
	return secretBatch("ImportKeyedCertificate", "CREATE CERTIFICATE "+Ident(name)+" FROM BINARY = "+Binary(public)+
		" WITH PRIVATE KEY (BINARY = "+Binary(private)+", DECRYPTION BY PASSWORD = "+Literal(string(password))+
		")")
}

// VerifyKeyedCertificate tests whether an exported certificate and its private key can be imported with the password,
// and fails if not. It tries the import in tempdb, because master may have the certificate already, and rolls it back.
// The import must protect the key with something, so it uses temporaryPassword in place of a master key.
func VerifyKeyedCertificate(public, private []byte, password, temporaryPassword ag.Password) Secret {
	return secretBatch("VerifyKeyedCertificate", "USE tempdb", "SET XACT_ABORT ON", "BEGIN TRANSACTION",
		"CREATE CERTIFICATE kubectl_mssql_proof FROM BINARY = "+Binary(public)+
			" WITH PRIVATE KEY (BINARY = "+Binary(private)+", DECRYPTION BY PASSWORD = "+Literal(string(password))+
			", ENCRYPTION BY PASSWORD = "+Literal(string(temporaryPassword))+")",
		"ROLLBACK TRANSACTION", "USE master")
}

//go:build linux

package serverobjects

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// ReadSet reads the server's logins, jobs, messages, certificates and list of databases for a backup. It leaves out sa
// and the operator's own logins. The certificates have only a name and a thumbprint until [ExportCertificates] adds
// their keys, so an unchanged server always gives the same result.
func ReadSet(ctx context.Context, conn mssql.Conn) (set serverset.Set, secrets serverset.Secrets, err error) {
	server, err := readLogins(ctx, conn)
	if err != nil {
		return set, secrets, err
	}

	secrets.Hashes = map[string]string{}
	for _, login := range server.Logins {
		if login.SID == ag.SIDOfSA {
			continue
		}

		if len(login.Hash) > 0 {
			secrets.Hashes[login.SID] = hexOf(login.Hash)
			login.Hash = nil
		}

		set.Logins = append(set.Logins, login)
	}

	jobs, err := readJobs(ctx, conn)
	if err != nil {
		return set, secrets, err
	}

	secrets.Jobs = jobs.jobs
	set.Messages = jobs.messages
	if set.Databases, err = ReadDatabases(ctx, conn); err != nil {
		return set, secrets, err
	}

	contained, err := queryRows(ctx, conn, "the settings", tsql.HasContainedAuthentication())
	if err != nil {
		return set, secrets, err
	}

	set.ContainedAuthentication = len(contained) > 0
	secrets.Certificates, err = readCertificates(ctx, conn)

	return set, secrets, err
}

func hexOf(b []byte) string { return strings.ToUpper(hex.EncodeToString(b)) }

// queryRows runs a batch and returns the rows of its first result set. subject names what is read, for error messages.
func queryRows(ctx context.Context, c mssql.Conn, subject, batch string) ([]mssql.Row, error) {
	results, err := c.Query(ctx, batch)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", subject, err)
	}

	if len(results) == 0 {
		return nil, fmt.Errorf("read %s: the server returned no result", subject)
	}

	return results[0].All(), nil
}

// ReadDatabases lists the user databases.
func ReadDatabases(ctx context.Context, c mssql.Conn) ([]serverset.Database, error) {
	rows, err := queryRows(ctx, c, "the databases", tsql.UserDatabases())
	var all []serverset.Database
	for _, row := range rows {
		all = append(all, serverset.Database{
			Name:    row.Text(tsql.DatabaseName),
			Family:  row.Text(tsql.DatabaseFamily),
			Owner:   hexOf(row.Bytes(tsql.DatabaseOwner)),
			Grouped: row.Bool(tsql.DatabaseGrouped),
			Trusted: row.Bool(tsql.DatabaseTrustworthy) || row.Bool(tsql.DatabaseChaining),
		})
	}

	return all, err
}

// readCertificates lists the names and thumbprints of the certificates that have a private key, without those of the
// system and the operator. It includes unused ones, because older backups may need them.
func readCertificates(ctx context.Context, c mssql.Conn) ([]serverset.Certificate, error) {
	rows, err := queryRows(ctx, c, "the certificates", tsql.KeyedCertificates())
	var all []serverset.Certificate
	for _, row := range rows {
		if name := row.Text(tsql.CertificateName); objectsync.IsCopiedLogin(name) {
			all = append(all, serverset.Certificate{
				Name:       name,
				Thumbprint: hexOf(row.Bytes(tsql.CertificateThumbprint)),
			})
		}
	}

	return all, err
}

// ExportCertificates returns the certificates with their keys. It leaves out those that it cannot read,
// and names them in the error.
func ExportCertificates(
	ctx context.Context,
	conn mssql.Conn,
	certificates []serverset.Certificate,
) (exported []serverset.Certificate, err error) {
	var missing []string
	for _, certificate := range certificates {
		password, err := local.RandomPassword()
		if err != nil {
			return nil, err
		}

		certificate.Password = ag.Password(password)
		rows, err := queryRows(ctx, conn, "certificate "+certificate.Name,
			tsql.ExportKeyedCertificate(certificate.Name, certificate.Password).Text())
		if err == nil && len(rows) == 1 {
			certificate.Public = hexOf(rows[0].Bytes(tsql.ExportedColumn))
			certificate.Private = hexOf(rows[0].Bytes(tsql.CertificatePrivateKey))
		}

		if certificate.Private == "" {
			missing = append(missing, certificate.Name)
			continue
		}

		exported = append(exported, certificate)
	}

	if len(missing) > 0 {
		err = fmt.Errorf(
			"SQL Server does not export the private key of certificate %s; save it with BACKUP CERTIFICATE",
			objectsync.JoinNames(missing),
		)
	}

	return exported, err
}

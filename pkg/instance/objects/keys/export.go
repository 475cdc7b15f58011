//go:build linux

package keys

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// TaskTimeout limits a task, so that it ends before the deadline of the operator's request.
const TaskTimeout = 4 * time.Second

// Export returns the certificate with this thumbprint and its private key, so that the operator can copy it to other
// replicas. The private key is encrypted with a new password, and is not written to a file.
func (r *Reader) Export(ctx context.Context, thumbprint string) (exported *ag.CertificateTask, _ error) {
	password, err := local.RandomPassword()
	if err != nil {
		return nil, err
	}

	err = r.WithSysadminFor(ctx, TaskTimeout, func(ctx context.Context, conn mssql.Conn) error {
		names, err := r.refreshKeys(ctx, conn)
		name := names[thumbprint]
		switch {
		case names == nil: // the certificates could not be read
			return err
		case name == "":
			return errors.New("master has no such certificate with a private key")
		}

		row, err := mssql.FirstRow(conn.Query(ctx, tsql.ExportKeyedCertificate(name, ag.Password(password)).Text()))
		if err != nil && mssql.AsError(err).Kind != ag.ErrMsg {
			return err
		}

		// SQL Server's message is not passed on, because it can quote the password.
		if row == nil || len(row.Bytes(tsql.CertificatePrivateKey)) == 0 {
			return fmt.Errorf("the server does not export the private key of certificate %s. "+
				"If a password protects it, run there: %s. "+
				"Otherwise create the certificate on the other replicas from your backup of it",
				name, tsql.ProtectByMasterKeyManually(name))
		}

		exported = &ag.CertificateTask{
			Name:        name,
			Certificate: row.Bytes(tsql.ExportedColumn),
			PrivateKey:  row.Bytes(tsql.CertificatePrivateKey),
			Password:    ag.Password(password),
		}

		return nil
	})

	return exported, err
}

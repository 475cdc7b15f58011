//go:build linux

package serverobjects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/certfile"
)

// InstallCertificate carries out an [ag.CertificateTask] in a sysadmin session.
func InstallCertificate(ctx context.Context, c mssql.Conn, t ag.CertificateTask) (thumbprint string, err error) {
	thumbprint = t.Thumbprint()

	w := SetWriter{Conn: c}
	err = w.Certificates(ctx, []serverset.Certificate{{
		Name:       cmp.Or(t.Name, fallbackCertificateName(thumbprint)),
		Thumbprint: thumbprint,
		Public:     hexOf(t.DER()),
		Private:    hexOf(t.PrivateKey),
		Password:   t.Password,
	}})
	if err == nil && len(w.Refused) > 0 {
		err = errors.New(strings.ReplaceAll(strings.Join(w.Refused, "; "), notRestored, " is not created: ") +
			certfile.PasswordHint(t.Password))
	}

	if err == nil && t.Prove {
		err = proveKey(ctx, c, t)
	}

	return thumbprint, err
}

func proveKey(ctx context.Context, c mssql.Conn, t ag.CertificateTask) error {
	once, err := local.RandomPassword()
	if err != nil {
		return err
	}

	err = c.Exec(ctx, tsql.ProveKeyedCertificate(t.DER(), t.PrivateKey, t.Password, ag.Password(once)).Text())
	if e := mssql.AsError(err); e != nil && e.Number != 0 { // its text can quote a password
		return fmt.Errorf("the private key or its password does not fit the certificate (Msg %d)%s",
			e.Number, certfile.PasswordHint(t.Password))
	}

	return err
}

// fallbackCertificateName is for a certificate that comes without a name, or whose name another one has. Databases know
// only the thumbprint.
func fallbackCertificateName(thumbprint string) string { return "imported_" + thumbprint }

//go:build linux

package serverbackup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// containedPart holds the certificates that exist only inside a contained group, and the connection through which they
// are exported. The zero value has none.
type containedPart struct {
	conn         mssql.Conn
	certificates []serverset.Certificate
}

// addContainedObjects reads the logins, messages and jobs inside a contained group, and adds them and the machine key
// to set and secrets. It returns the certificates that exist only inside the group, with the connection through which
// they can be exported.
func (s *Saver) addContainedObjects(
	ctx context.Context,
	session *local.SysadminSession,
	set *serverset.Set,
	secrets *serverset.Secrets,
) (containedPart, error) {
	insideConn, err := session.Open(ctx)
	if err != nil {
		return containedPart{}, err
	}

	insideSet, insideSecrets, err := serverobjects.ReadSet(ctx, insideConn)
	if err != nil {
		return containedPart{}, fmt.Errorf("inside the contained group: %w", err)
	}

	key, err := os.ReadFile(volume.MachineKeyPath(s.Options, s.Config))
	if err != nil {
		return containedPart{}, fmt.Errorf("read the machine key: %w", err)
	}

	set.Inside = &serverset.Inside{Logins: insideSet.Logins, Messages: insideSet.Messages}
	secrets.Inside = serverset.InsideSecrets{Hashes: insideSecrets.Hashes, Jobs: insideSecrets.Jobs, MachineKey: key}

	return containedPart{
		conn: insideConn,
		certificates: slices.DeleteFunc(insideSecrets.Certificates, func(certificate serverset.Certificate) bool {
			return slices.ContainsFunc(secrets.Certificates, func(onServer serverset.Certificate) bool {
				return onServer.Thumbprint == certificate.Thumbprint
			})
		}),
	}, nil
}

// exportCertificates returns the server's certificates and the contained group's, with their private keys. The error
// names the certificates that it had to leave out.
func (p containedPart) exportCertificates(
	ctx context.Context,
	server mssql.Conn,
	certificates []serverset.Certificate,
) ([]serverset.Certificate, error) {
	outer, serverErr := serverobjects.ExportCertificates(ctx, server, certificates)
	inner, containedErr := serverobjects.ExportCertificates(ctx, p.conn, p.certificates)

	return append(outer, inner...), errors.Join(serverErr, containedErr)
}

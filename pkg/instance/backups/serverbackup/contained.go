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

// containedPart is the part of a set that comes from a contained group. The zero value has nothing.
type containedPart struct {
	conn         mssql.Conn
	certificates []serverset.Certificate
}

// readInside adds what a contained group has.
func (s *Saver) readInside(
	ctx context.Context,
	session *local.SysadminSession,
	set *serverset.Set,
	secrets *serverset.Secrets,
) (containedPart, error) {
	c, err := session.Open(ctx)
	if err != nil {
		return containedPart{}, err
	}

	own, sealed, err := serverobjects.ReadSet(ctx, c)
	if err != nil {
		return containedPart{}, fmt.Errorf("inside the contained group: %w", err)
	}

	key, err := os.ReadFile(volume.MachineKeyPath(s.Options, s.Config))
	if err != nil {
		return containedPart{}, fmt.Errorf("read the machine key: %w", err)
	}

	set.Inside = &serverset.Inside{Logins: own.Logins, Messages: own.Messages}
	secrets.Inside = serverset.InsideSecrets{Hashes: sealed.Hashes, Jobs: sealed.Jobs, MachineKey: key}

	return containedPart{
		conn: c,
		certificates: slices.DeleteFunc(sealed.Certificates, func(x serverset.Certificate) bool {
			return slices.ContainsFunc(secrets.Certificates, func(has serverset.Certificate) bool {
				return has.Thumbprint == x.Thumbprint
			})
		}),
	}, nil
}

// exportCertificates returns the server's certificates and the group's, with their keys. The error names
// those that it leaves out.
func (in containedPart) exportCertificates(
	ctx context.Context,
	server mssql.Conn,
	certificates []serverset.Certificate,
) ([]serverset.Certificate, error) {
	outer, lacking := serverobjects.ExportCertificates(ctx, server, certificates)
	inner, lackingInside := serverobjects.ExportCertificates(ctx, in.conn, in.certificates)

	return append(outer, inner...), errors.Join(lacking, lackingInside)
}

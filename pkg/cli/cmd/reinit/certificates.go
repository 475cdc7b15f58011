package reinit

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// describeLastCertificate says which certificate is lost with the volume, or returns "".
func (o *Options) describeLastCertificate() string {
	why, _ := kubestore.Memory(&o.Group.Status).Certificates.LastCopy(o.Target, func(other string) bool {
		s := change.StatusOf(o.Group, other)
		return s != nil && s.Reachable
	})

	return why
}

// refuseLastCertificate keeps a volume from which such a certificate can still be saved. That of a server that is down
// goes only with the consent to data loss.
func (o *Options) refuseLastCertificate() error {
	if why, s := o.describeLastCertificate(), change.StatusOf(o.Group, o.Target); why != "" && s != nil && s.Reachable {
		return exit.Errorf(exit.Refused,
			"wait until another replica has it, or save it with BACKUP CERTIFICATE and drop it there: "+
				o.Command("status", o.Name),
			"cannot reinitialize %s: %s", o.Target, why)
	}

	return nil
}

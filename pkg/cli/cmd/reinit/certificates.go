package reinit

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// describeLastCertificate describes an encryption certificate whose last copy is on the target's volume, or returns "".
func (o *Options) describeLastCertificate() string {
	why, _ := kubestore.MemoryFromStatus(&o.Group.Status).Certificates.WhyLastCopy(o.Target, func(other string) bool {
		s := change.StatusOf(o.Group, other)
		return s != nil && s.Reachable
	})

	return why
}

// refuseLastCertificate refuses to delete the last copy of a certificate while the target responds, because the
// certificate can still be saved. If the target is down, the plan asks for consent to data loss instead.
func (o *Options) refuseLastCertificate() error {
	why := o.describeLastCertificate()
	target := change.StatusOf(o.Group, o.Target)
	if why != "" && target != nil && target.Reachable {
		return exit.Errorf(exit.Refused,
			"wait until another replica has it, or save it with BACKUP CERTIFICATE and drop it there: "+
				o.Command("status", o.Name),
			"cannot reinitialize %s: %s", o.Target, why)
	}

	return nil
}

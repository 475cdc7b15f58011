//go:build linux

package monitor

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// srvResolver is the part of [net.Resolver] that finds domain controllers.
type srvResolver interface {
	LookupSRV(ctx context.Context, service, protocol, name string) (string, []*net.SRV, error)
}

// whyNoDomainController returns why Kerberos finds no domain controller from this pod, or "". Without named controllers
// it needs an SRV record, which hostAliases cannot supply.
func (m *Monitor) whyNoDomainController(ctx context.Context, domain *directory.Domain) (problem string) {
	if len(domain.Controllers) > 0 {
		return ""
	}

	ctx, cancel := context.WithTimeout(ctx, lookUpTimeout)
	defer cancel()

	const remedy = "name the controllers in spec.activeDirectory.domainControllers"

	for _, protocol := range []string{"tcp", "udp"} {
		// The final dot keeps the pod's search domains out of the question.
		_, records, err := m.resolver.LookupSRV(ctx, "kerberos", protocol, domain.Realm+".")
		if len(records) > 0 {
			return ""
		}

		dnsError, isDNSError := errors.AsType[*net.DNSError](err)
		if isMissing := err == nil || (isDNSError && dnsError.IsNotFound); !isMissing {
			return fmt.Sprintf("the pod cannot look up the domain controllers (%v); correct its DNS, or %s",
				err, remedy)
		}
	}

	return fmt.Sprintf("the pod finds no domain controller, because DNS has no SRV record _kerberos._tcp.%s; %s",
		domain.Realm, remedy)
}

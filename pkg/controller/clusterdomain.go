package controller

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

// resolvConf is the pod's DNS configuration, which the kubelet writes.
const resolvConf = "/etc/resolv.conf"

// clusterDomain returns the cluster's DNS domain, given the text of resolv.conf. The search list normally begins with
// NAMESPACE.svc.DOMAIN, svc.DOMAIN and DOMAIN; otherwise the result is the default domain.
func clusterDomain(text string) string {
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) < 4 || fields[0] != "search" {
			continue
		}

		namespaceDomain := strings.TrimSuffix(fields[1], ".")
		serviceDomain := strings.TrimSuffix(fields[2], ".")
		domain := strings.TrimSuffix(fields[3], ".")

		if serviceDomain == "svc."+domain && strings.HasSuffix(namespaceDomain, "."+serviceDomain) {
			return domain
		}
	}

	return desired.DefaultDomain
}

package controller

import (
	"slices"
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

		names := slices.Clone(fields[1:4])
		for i := range names {
			names[i] = strings.TrimSuffix(names[i], ".")
		}

		if names[1] == "svc."+names[2] && strings.HasSuffix(names[0], "."+names[1]) {
			return names[2]
		}
	}

	return desired.DefaultDomain
}

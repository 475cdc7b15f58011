package instance

import (
	"context"
	"fmt"
	"net"
	"time"
)

// lookupTimeout leaves time to ask a second name server for each search domain.
const lookupTimeout = 30 * time.Second

// checkNameServers returns an error if the pod cannot resolve a name of the cluster.
func checkNameServers(ctx context.Context, host string) error {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	if _, err := net.DefaultResolver.LookupHost(ctx, host); err != nil {
		return fmt.Errorf("the replicas could not find each other: spec.dnsConfig needs name servers that know "+
			"the cluster, and the cluster's domain in searches: %w", err)
	}

	return nil
}

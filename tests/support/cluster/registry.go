package cluster

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
)

// registryPort is free on the bridge, whose address belongs to this cluster alone.
const registryPort = 5000

// AllowRegistry returns an address of this machine from which the nodes pull images over plain HTTP. The
// caller runs the registry.
func (l *Local) AllowRegistry(ctx context.Context) (address string, err error) {
	err = l.withLockedSession(ctx, func(s *session) error {
		address = net.JoinHostPort(s.plan.network.gateway(), strconv.Itoa(registryPort))
		hosts := fmt.Sprintf("server = %[1]q\n\n[host.%[1]q]\n  capabilities = [\"pull\", \"resolve\"]\n",
			"http://"+address)

		return writeFileAtomic(filepath.Join(s.layout.registries(), address, "hosts.toml"), []byte(hosts), 0o644)
	})

	return address, err
}

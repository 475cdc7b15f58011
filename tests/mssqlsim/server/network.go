package server

import (
	"context"
	"net"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
)

// Network is where the instances of a [Cluster] listen: the machine's loopback interface, or a memnet.Network.
type Network interface {
	FreePorts(count int) ([]int, error)
	Listen(ctx context.Context, network, address string) (net.Listener, error)
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// machineNetwork is the network of the operating system.
type machineNetwork struct{}

func (machineNetwork) FreePorts(count int) ([]int, error) { return ports.Free(count) }

func (machineNetwork) Listen(ctx context.Context, network, address string) (net.Listener, error) {
	return (&net.ListenConfig{}).Listen(ctx, network, address)
}

func (machineNetwork) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

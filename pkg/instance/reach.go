//go:build linux

package instance

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// reachEvery is the pause between two attempts: a failed one holds up the replica until the next.
	reachEvery = 500 * time.Millisecond
	// reachTimeout leaves time for one lost packet.
	reachTimeout = 2 * time.Second
)

// reachFunc opens a connection to host:port, and closes it without sending anything.
type reachFunc func(ctx context.Context, address string) error

func reachTCP(ctx context.Context, address string) error {
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return c.Close()
}

// reachRounds finds out whether this server could follow the new primary after a failover. Only
// its own pod can tell: the controller takes another way through the network.
func (m *manager) reachRounds(ctx context.Context) {
	for pause(ctx, reachEvery) {
		primary := m.toFollow()
		err := m.tryEndpoint(ctx, primary)
		if ctx.Err() != nil {
			return
		}
		m.logOnce("endpoint of the primary", err)
		if err == nil {
			primary = ""
		}
		m.view.with(func(v *view) { v.cutOffFrom = primary })
	}
}

// toFollow is the holder of the Lease, while this server follows no primary and an earlier one may
// still be running. Else it is empty.
func (m *manager) toFollow() string {
	r := m.authority.get().Record
	if r == nil || len(r.Stale) == 0 || r.Holder.Replica == m.id.Pod {
		return ""
	}
	if v := m.view.snapshot(); !v.serving() || v.lastRole != ag.RoleResolving {
		return ""
	}
	return r.Holder.Replica
}

func (m *manager) tryEndpoint(ctx context.Context, replica string) error {
	if replica == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	if err := m.reach(ctx, m.cfg.address(replica, m.cfg.EndpointPort)); err != nil {
		return fmt.Errorf("connect to the mirroring endpoint of %s: %w", replica, err)
	}
	return nil
}

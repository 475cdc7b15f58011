//go:build linux

package local

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PeerClient calls the instance managers of the other replicas.
type PeerClient interface {
	Failsafe(ctx context.Context, p managerapi.Peer, r managerapi.FailsafeRequest) (managerapi.FailsafeAnswer, error)
	SendSeen(ctx context.Context, p managerapi.Peer, s managerapi.Seen) error
	Task(ctx context.Context, p managerapi.Peer, t ag.Task) (ag.TaskAnswer, error)
	Databases(ctx context.Context, p managerapi.Peer) (ag.DatabaseRecord, error)
	Database(ctx context.Context, p managerapi.Peer, r managerapi.DatabaseRequest) (ag.PeerDatabase, error)
	BackupFacts(ctx context.Context, p managerapi.Peer) (managerapi.BackupFacts, error)
}

// CachingDialer connects by name, and falls back to the name's last address, so that a DNS outage does not make the
// other replicas unreachable (I5).
type CachingDialer struct {
	dialer net.Dialer
	mu     sync.Mutex
	lastIP map[string]string
}

// Dial connects to the address, with the last known IP address if the name cannot be resolved.
func (d *CachingDialer) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}

	lookupCtx, cancel := context.WithTimeout(ctx, resolveTimeout)
	ips, lookupErr := d.dialer.Resolver.LookupHost(lookupCtx, host)
	cancel()

	d.mu.Lock()
	if d.lastIP == nil {
		d.lastIP = map[string]string{}
	}

	if lookupErr == nil && len(ips) > 0 {
		d.lastIP[host] = ips[0]
	}

	ip := d.lastIP[host]
	d.mu.Unlock()

	if ip == "" {
		return nil, lookupErr
	}

	return d.dialer.DialContext(ctx, network, net.JoinHostPort(ip, port))
}

// resolveTimeout limits the DNS lookup, so that most of a call's timeout remains for the request.
const resolveTimeout = 500 * time.Millisecond

//go:build linux

package endpointprobe

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

const (
	// probeInterval is the pause between two attempts after a failover: a failed one holds up the replica until the next.
	probeInterval = 500 * time.Millisecond
	// extraProbePause is added to that pause at other times, because a replica may stay disconnected for days.
	extraProbePause = 1500 * time.Millisecond
	// connectTimeout leaves time for one lost packet.
	connectTimeout = 2 * time.Second
)

// ConnectFunc opens a connection to host:port, and closes it without sending anything.
type ConnectFunc func(ctx context.Context, address string) error

// ConnectTCP is the ConnectFunc of the real network.
func ConnectTCP(ctx context.Context, address string) error {
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}

	return c.Close()
}

// Prober tests the network from this pod to the mirroring endpoints of the other replicas.
type Prober struct {
	*local.Server
	leaseState func() lease.State
	connect    ConnectFunc
}

// NewProber returns a prober that connects with connect.
func NewProber(server *local.Server, leaseState func() lease.State, connect ConnectFunc) *Prober {
	return &Prober{Server: server, leaseState: leaseState, connect: connect}
}

// Loop tests the network to the other replicas' mirroring endpoints while this server receives no log.
// Only its own pod can do that, because the controller takes another way through the network.
func (p *Prober) Loop(ctx context.Context) {
	for idle := true; p.waitForNextRound(ctx, idle); {
		primary, afterFailover := p.primaryToProbe()
		idle = primary == ""

		err := p.probeEndpoint(ctx, primary)
		if ctx.Err() != nil {
			return
		}

		p.LogOnce("endpoint of the primary", err)

		cutOffFrom := ""
		if err != nil {
			cutOffFrom = primary
		}

		p.View.Update(func(v *local.View) { v.CutOffFrom = cutOffFrom })

		var reaches []string
		if primary != "" && !p.Omit.Has("reaches") {
			reaches = p.listReachableReplicas(ctx, primary)
		}

		p.View.Update(func(v *local.View) { v.Reaches = reaches })

		if primary != "" && !afterFailover {
			local.Sleep(ctx, extraProbePause)
		}
	}
}

// waitForNextRound waits for the next round. After an idle one, none is due until a reading shows that the server
// may follow no primary.
func (p *Prober) waitForNextRound(ctx context.Context, idle bool) bool {
	for waited := false; ; waited = true {
		if resolving, disconnected := astray(p.View.Snapshot()); !idle || resolving || disconnected {
			return waited || p.Pause(ctx, probeInterval)
		}

		select {
		case <-p.View.Read:
		case <-ctx.Done():
			return false
		}
	}
}

func astray(v local.Facts) (resolving, disconnected bool) {
	return v.LastRole == ag.RoleResolving, v.LastRole == ag.RoleSecondary &&
		v.Local.Count > 0 &&
		len(v.Local.Following) == 0
}

// primaryToProbe returns the holder of the Lease while this server follows no primary, and otherwise "".
// afterFailover tells that the server is offline and an earlier primary may still be running.
func (p *Prober) primaryToProbe() (primary string, afterFailover bool) {
	r, v := p.leaseState().Record, p.View.Snapshot()
	if r == nil || r.Holder.Replica == p.Identity.Pod || !v.Serving() {
		return "", false
	}

	resolving, disconnected := astray(v)
	afterFailover = resolving && len(r.Stale) > 0
	if afterFailover || ((resolving || disconnected) && !p.Omit.Has("reaches")) {
		return r.Holder.Replica, afterFailover
	}

	return "", false
}

// listReachableReplicas lists the replicas, other than the primary, whose mirroring endpoints accept a connection.
func (p *Prober) listReachableReplicas(ctx context.Context, primary string) []string {
	replicas := p.Replicas()

	names := make([]string, len(replicas))
	var wg sync.WaitGroup
	for i, r := range replicas {
		if r.Name == p.Identity.Pod || r.Name == primary {
			continue
		}

		wg.Go(func() {
			if p.probeEndpoint(ctx, r.Name) == nil {
				names[i] = r.Name
			}
		})
	}

	wg.Wait()

	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func (p *Prober) probeEndpoint(ctx context.Context, replica string) error {
	if replica == "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()

	if err := p.connect(ctx, p.Config.Address(replica, p.Config.EndpointPort)); err != nil {
		return fmt.Errorf("connect to the mirroring endpoint of %s: %w", replica, err)
	}

	return nil
}

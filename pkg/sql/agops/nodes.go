package agops

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Nodes reads a node from the API server itself, never from a cache.
type Nodes interface {
	Node(ctx context.Context, name string) (ag.Node, error)
}

// refreshNodes replaces cached nodes in the snapshot with fresh ones from the API server, where a failover could depend
// on them.
//
// A node that has rebooted or is out of service proves that a primary on it has stopped (R8). A cached node may be
// outdated, so it must not serve as that proof.
func (e *Engine) refreshNodes(ctx context.Context, authority ag.Authority, snapshot *ag.Snapshot) {
	if e.nodes == nil {
		return
	}

	// The holder may still write, and so may each earlier holder that is not proven to have stopped.
	possibleWriters := []ag.Run{authority.Holder}
	for _, grant := range authority.UnfencedGrants {
		if grant.ProofOfEnd == ag.ProofNone {
			possibleWriters = append(possibleWriters, grant.Run)
		}
	}

	snapshot.Nodes = slices.Clone(snapshot.Nodes)
	for i, cached := range snapshot.Nodes {
		provesEnd := slices.ContainsFunc(possibleWriters, func(run ag.Run) bool {
			return cached.WhyRunEnded(run) != ""
		})
		if !provesEnd {
			continue
		}

		node, err := e.nodes.Node(ctx, cached.Name)
		if err != nil {
			// A node that cannot be read proves nothing, so the fields that served as proof are cleared.
			node = ag.Node{Name: cached.Name, Ready: cached.Ready}
		}

		snapshot.Nodes[i] = node
		for j := range snapshot.Replicas {
			if pod := &snapshot.Replicas[j].Pod; pod.Node == node.Name {
				pod.NodeReady = node.Ready
				pod.BootID = node.BootID
				pod.OutOfService = node.OutOfService
			}
		}
	}
}

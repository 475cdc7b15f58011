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

// refreshNodes rereads from the API server each node whose state would prove that a run which may still write has
// ended (R8). The snapshot's nodes come from a cache, whose state can be older than the run.
func (e *Engine) refreshNodes(ctx context.Context, authority ag.Authority, snapshot *ag.Snapshot) {
	if e.nodes == nil {
		return
	}

	mayWrite := []ag.Run{authority.Holder}
	for _, grant := range authority.UnfencedGrants {
		if grant.ProofOfEnd == ag.ProofNone {
			mayWrite = append(mayWrite, grant.Run)
		}
	}

	snapshot.Nodes = slices.Clone(snapshot.Nodes)
	for i, cached := range snapshot.Nodes {
		provesEnd := slices.ContainsFunc(mayWrite, func(run ag.Run) bool { return cached.WhyRunEnded(run) != "" })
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

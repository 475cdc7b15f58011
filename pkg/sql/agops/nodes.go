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

// refreshNodes reads the nodes again whose state would prove the end of a run that may still write (R8):
// a cache can show one that is older than the run. What cannot be read proves nothing.
func (e *Engine) refreshNodes(ctx context.Context, a ag.Authority, s *ag.Snapshot) {
	if e.nodes == nil {
		return
	}

	runs := []ag.Run{a.Holder}
	for _, g := range a.Unfenced {
		if g.Proven == ag.ProofNone {
			runs = append(runs, g.Run)
		}
	}

	s.Nodes = slices.Clone(s.Nodes)
	for i := range s.Nodes {
		if !slices.ContainsFunc(runs, func(r ag.Run) bool { return s.Nodes[i].Ended(r) != "" }) {
			continue
		}

		n, err := e.nodes.Node(ctx, s.Nodes[i].Name)
		if err != nil {
			n = ag.Node{Name: s.Nodes[i].Name, Ready: s.Nodes[i].Ready}
		}

		s.Nodes[i] = n
		for j := range s.Replicas {
			if p := &s.Replicas[j].Pod; p.Node == n.Name {
				p.NodeReady = n.Ready
				p.BootID = n.BootID
				p.OutOfService = n.OutOfService
			}
		}
	}
}

package agops

import (
	"context"
	"errors"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// apiNodes are the nodes as the API server has them.
type apiNodes map[string]ag.Node

func (a apiNodes) Node(_ context.Context, name string) (ag.Node, error) {
	n, ok := a[name]
	if !ok {
		return n, errors.New("no answer")
	}

	return n, nil
}

// A cache that has just been filled may show a node as it was before the boot, or the mark, that counts.
func TestANodeProvesTheEndOfARunOnlyFromItsSource(t *testing.T) {
	t.Parallel()

	holder := ag.Run{Replica: "ag1-0", PodUID: "p", Nonce: "n", Node: "worker", BootID: "second"}
	for name, c := range map[string]struct {
		cached ag.Node
		source apiNodes
		ended  bool
	}{
		"the cache is older than the run": {
			cached: ag.Node{Name: "worker", Ready: true, BootID: "first"},
			source: apiNodes{"worker": {Name: "worker", Ready: true, BootID: "second"}},
			ended:  false,
		},
		"it was rebooted": {
			cached: ag.Node{Name: "worker", Ready: true, BootID: "third"},
			source: apiNodes{"worker": {Name: "worker", Ready: true, BootID: "third"}},
			ended:  true,
		},
		"the API server does not answer": {
			cached: ag.Node{Name: "worker", Ready: true, BootID: "third"},
			source: apiNodes{},
			ended:  false,
		},
		"it is off, and marked": {
			cached: ag.Node{Name: "worker", OutOfService: true},
			source: apiNodes{"worker": {Name: "worker", OutOfService: true}},
			ended:  true,
		},
		"the mark was taken away since": {
			cached: ag.Node{Name: "worker", OutOfService: true},
			source: apiNodes{"worker": {Name: "worker", Ready: true, BootID: "second"}},
			ended:  false,
		},
		"the wrong node was marked: it is up": {
			cached: ag.Node{Name: "worker", Ready: true, OutOfService: true, BootID: "second"},
			source: apiNodes{},
			ended:  false,
		},
		"another node was rebooted": {
			cached: ag.Node{Name: "other", Ready: true, BootID: "first"},
			source: apiNodes{},
			ended:  false,
		},
		"the cache shows nothing that matters": {
			cached: ag.Node{Name: "worker", Ready: true, BootID: "second"},
			source: apiNodes{},
			ended:  false,
		},
		"the API server shows another boot yet": {
			cached: ag.Node{Name: "worker", Ready: true, BootID: "first"},
			source: apiNodes{"worker": {Name: "worker", BootID: "third"}},
			ended:  true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := NewEngine(Options{Clock: clocktesting.NewFakeClock(time.Unix(1, 0)), Nodes: c.source})
			s := ag.Snapshot{
				Nodes:    []ag.Node{c.cached},
				Replicas: []ag.Replica{{Name: "ag1-0", Pod: ag.Pod{Node: c.cached.Name, BootID: c.cached.BootID}}},
			}
			e.refreshNodes(context.Background(), ag.Authority{Holder: holder}, &s)

			if ended := s.Nodes[0].WhyRunEnded(holder) != ""; ended != c.ended {
				t.Errorf("proves the end: %v, want %v (%+v)", ended, c.ended, s.Nodes[0])
			}

			if p := s.Replicas[0].Pod; p.BootID != s.Nodes[0].BootID {
				t.Errorf("pod and node differ: %q, %q", p.BootID, s.Nodes[0].BootID)
			}
		})
	}
}

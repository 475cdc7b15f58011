package cluster

import (
	"context"
	"errors"
	"testing"
)

// leftOver is a cluster that a killed run has left: Up keeps its objects, as that of every mode does.
type leftOver struct {
	Cluster
	objects, nodes int
	stuck          error
}

func (l *leftOver) Up(_ context.Context, nodes int) error {
	l.nodes = nodes
	return nil
}

func (l *leftOver) Down(context.Context) error {
	if l.stuck == nil {
		l.objects = 0
		l.nodes = 0
	}

	return l.stuck
}

func TestFresh_HoldsNothingOfAKilledRun(t *testing.T) {
	t.Parallel()

	c := &leftOver{objects: 1}
	if err := Fresh(t.Context(), c, 3); err != nil || c.objects != 0 || c.nodes != 3 {
		t.Errorf("got %d objects on %d nodes, %v; want none on 3", c.objects, c.nodes, err)
	}
}

func TestFresh_DoesNotStartWhatCannotBeRemoved(t *testing.T) {
	t.Parallel()

	c := &leftOver{objects: 1, stuck: errors.New("a mount is busy")}
	if err := Fresh(t.Context(), c, 3); !errors.Is(err, c.stuck) || c.nodes != 0 {
		t.Errorf("got %d nodes, %v; want none, and the reason", c.nodes, err)
	}
}

//go:build linux

package instance

import (
	"context"
	"fmt"
	"os"
	"reflect"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// fenceRequest is one entry of the annotation kubectl-mssql.io/fenced. It keeps this replica's server stopped; the pod
// and its volume stay.
type fenceRequest = v1alpha1.FencedReplica

// These constants set how often the fence annotation is read, and the timeout of each read.
const (
	fenceInterval = 5 * time.Second
	fenceTimeout  = 3 * time.Second
)

// readFence returns the fence request for this replica from the API server, or nil if there is none. Because it has
// read the annotations anyway, it also applies the one that closes the server for a cutover.
func (m *manager) readFence(ctx context.Context) (*fenceRequest, error) {
	ctx, cancel := context.WithTimeout(ctx, fenceTimeout)
	defer cancel()

	annotations, err := m.api.Annotations(ctx)
	if err != nil {
		return nil, err
	}

	m.applyClosedAnnotation(annotations)

	return m.findFence(annotations)
}

// findFence returns the fence request for this replica from the resource's annotations, or nil if there is none.
func (m *manager) findFence(annotations map[string]string) (*fenceRequest, error) {
	fences, err := v1alpha1.ParseFenced(annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return nil, err
	}

	for i := range fences {
		if fences[i].Replica == m.Identity.Pod {
			return &fences[i], nil
		}
	}

	return nil, nil
}

// initialFence returns the fence request that applies when the container starts, or nil. If the API server does not
// respond, it returns the request that an earlier run has stored.
func (m *manager) initialFence(ctx context.Context) *fenceRequest {
	stored := m.stateFile.Get().Fenced
	if m.api == nil { // Without an API server, a replica cannot be fenced.
		return nil
	}

	fence, err := m.readFence(ctx)
	if err != nil {
		m.LogOnce("fenced", fmt.Errorf("read whether this replica is fenced: %w", err))
		return stored
	}

	m.storeFence(fence)

	return fence
}

// storeFence writes the fence request, or its absence, to the state file if it has changed.
func (m *manager) storeFence(fence *fenceRequest) {
	if reflect.DeepEqual(m.stateFile.Get().Fenced, fence) {
		return
	}

	if _, err := m.stateFile.Update(func(state *volume.State) { state.Fenced = fence }); err != nil {
		m.LogOnce("store the fence", err)
	}
}

// fencePollInterval returns the pause between two reads of the annotations. It is shorter during a cutover, because
// clients are waiting for that to end.
func (m *manager) fencePollInterval() time.Duration {
	if m.closer.InProgress() {
		return fenceInterval / 10
	}

	return fenceInterval
}

// fenceLoop polls the fence annotation and sends the result to the supervisor, until ctx ends.
func (m *manager) fenceLoop(ctx context.Context) {
	for m.Pause(ctx, m.fencePollInterval()) {
		fence, err := m.readFence(ctx)
		if ctx.Err() != nil {
			return
		}

		m.LogOnce("fenced", err)

		if err != nil {
			continue // keep the last known state
		}

		m.storeFence(fence)
		// Replace a result that the supervisor has not read yet, so that the send cannot block.
		drainChannel(m.fenceUpdates)
		m.fenceUpdates <- fence
	}
}

// stayFenced keeps the server stopped until the replica is unfenced or the container is told to stop. The container
// then exits, so that the next run begins without the right to write, as every run must (R3).
func (m *manager) stayFenced(ctx context.Context, signals <-chan os.Signal, fence *fenceRequest) {
	m.View.Update(func(v *local.View) {
		v.Phase = local.PhaseFenced
		v.Alive = false
		v.HasAcceptedLogin = false
		v.LoginProblem = "this replica is fenced"
		v.LocalKnown = false
		v.LocalProblem = "this replica is fenced"
	})
	m.Log.Info("Replica stays fenced", "by", fence.By, "reason", fence.Reason)

	for {
		select {
		case <-ctx.Done():
			return
		case sig := <-signals:
			if isStopSignal(sig) {
				return
			}
		case currentFence := <-m.fenceUpdates:
			if currentFence == nil {
				m.Log.Info("Replica is no longer fenced: the container restarts")
				return
			}
		}
	}
}

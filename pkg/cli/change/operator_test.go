package change_test

import (
	"context"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// deadlineRecorder is a client that records how long a list may take.
type deadlineRecorder struct {
	client.Client

	timeLeft time.Duration
}

func (r *deadlineRecorder) List(ctx context.Context, _ client.ObjectList, _ ...client.ListOption) error {
	deadline, _ := ctx.Deadline()
	r.timeLeft = time.Until(deadline)

	return context.DeadlineExceeded
}

func TestLookForOperator_TakesAtMostASecond(t *testing.T) {
	t.Parallel()

	recorder := &deadlineRecorder{}

	var call change.Call
	call.Client = recorder
	call.LookForOperator(t.Context())

	if recorder.timeLeft <= 0 || recorder.timeLeft > time.Second {
		t.Errorf("the search may take %s", recorder.timeLeft)
	}
}

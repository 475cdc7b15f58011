package declaredtest

import (
	"context"
	"sync"
	"testing"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// TaskTime is how long the tests with many objects let a task take.
const TaskTime = 50 * time.Millisecond

// BusyManager queues tasks as an instance manager does: it runs a few at a time, does not remember one that finds no
// place, and gives a final answer once. It is safe for concurrent use.
type BusyManager struct {
	Places int
	// Work returns the final answer of a task that begins, and how long the task takes.
	Work func(ag.Task) (ag.TaskAnswer, time.Duration)

	clock    clock.RealClock
	mu       sync.Mutex
	tasks    map[string]begunTask
	requests int
	ended    int
}

type begunTask struct {
	answer ag.TaskAnswer
	endsAt time.Time
}

// Task begins a task if there is a place for it, or polls it.
func (m *BusyManager) Task(_ context.Context, _ ag.Key, _ string, _ ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.requests++
	if m.tasks == nil {
		m.tasks = map[string]begunTask{}
	}

	task, hasBegun := m.tasks[t.ID]
	switch {
	case hasBegun && !m.clock.Now().Before(task.endsAt):
		delete(m.tasks, t.ID)
		m.ended++

		return task.answer, nil
	case !hasBegun && m.running() < m.Places:
		answer, takes := m.Work(t)
		m.tasks[t.ID] = begunTask{answer: answer, endsAt: m.clock.Now().Add(takes)}
	}

	return ag.TaskAnswer{State: ag.TaskRunning, Step: ag.StepBeginning}, nil
}

func (m *BusyManager) running() (count int) {
	for _, task := range m.tasks {
		if m.clock.Now().Before(task.endsAt) {
			count++
		}
	}

	return count
}

// Take returns how many requests have come and how many final answers were given, and resets both counts.
func (m *BusyManager) Take() (requests, ended int) {
	m.mu.Lock()
	defer m.mu.Unlock()

	requests, ended = m.requests, m.ended
	m.requests, m.ended = 0, 0

	return requests, ended
}

// Crowd runs a reconciler as its controller does, with a work queue and eight workers. The test plays the watches.
type Crowd struct {
	queue priorityqueue.PriorityQueue[reconcile.Request]
}

// NewCrowd starts the workers, which run until the test ends.
func NewCrowd(t testing.TB, r reconcile.Reconciler, turns source.Source) Crowd {
	t.Helper()

	queue := priorityqueue.New[reconcile.Request]("")
	if err := turns.Start(t.Context(), queue); err != nil {
		t.Fatal(err)
	}

	var workers sync.WaitGroup
	t.Cleanup(func() { queue.ShutDown(); workers.Wait() })

	for range 8 {
		workers.Go(func() {
			for request, isShut := queue.Get(); !isShut; request, isShut = queue.Get() {
				result, err := r.Reconcile(t.Context(), request)
				if err != nil && t.Context().Err() == nil {
					t.Errorf("%s: %v", request, err)
				}

				if result.RequeueAfter > 0 {
					queue.AddAfter(request, result.RequeueAfter)
				}

				queue.Done(request)
			}
		})
	}

	return Crowd{queue: queue}
}

// Wake queues objects, as an event does.
func (c Crowd) Wake(names ...string) {
	for _, name := range names {
		c.queue.Add(reconcile.Request{NamespacedName: client.ObjectKey{Namespace: Namespace, Name: name}})
	}
}

// Await returns once isDone is true. It fails the test if that takes longer than limit.
func Await(t testing.TB, limit time.Duration, isDone func() bool) {
	t.Helper()

	ticker := time.NewTicker(TaskTime / 2)
	defer ticker.Stop()

	deadline := time.NewTimer(limit)
	defer deadline.Stop()

	for !isDone() {
		select {
		case <-ticker.C:
		case <-deadline.C:
			t.Fatal("not done in time")
		}
	}
}

// WithoutLists returns a fake client whose lists are empty, because it would encode every object for each pass.
func WithoutLists(c client.Client) client.Client {
	return interceptor.NewClient(c.(client.WithWatch), interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error { return nil },
	})
}

// GrantNewEpoch changes the status of the group demo as a new primary does, so that every object needs a new task.
func GrantNewEpoch(t testing.TB, c client.Client) {
	t.Helper()

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	if err := c.Get(t.Context(), client.ObjectKey{Namespace: Namespace, Name: "demo"}, group); err != nil {
		t.Fatal(err)
	}

	group.Status.Authority.Epoch++
	if err := c.Status().Update(t.Context(), group); err != nil {
		t.Fatal(err)
	}
}

package declaredtest

import (
	"context"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Cost is what a reconciler has done.
type Cost struct {
	// Reads and MetadataReads go to the API server. Copies are the objects that lists copy out of the cache.
	Reads, MetadataReads, Writes, Copies int
	// Checks are the tasks that an instance manager begins.
	Checks int
}

// Meter counts a Cost. It is safe for concurrent use.
type Meter struct {
	mu sync.Mutex
	Cost
}

// Take returns the counts so far, and resets them to zero.
func (m *Meter) Take() Cost {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := m.Cost
	m.Cost = Cost{}

	return c
}

func (m *Meter) add(counter *int, count int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	*counter += count
}

// Cached wraps a fake client that stands for the cached one. The wrapper counts writes, and the objects that a List
// copies.
func (m *Meter) Cached(c client.Client) client.Client {
	return interceptor.NewClient(c.(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			err := c.List(ctx, list, opts...)
			if shared := (&client.ListOptions{}).ApplyOptions(opts).UnsafeDisableDeepCopy; shared == nil || !*shared {
				m.add(&m.Copies, meta.LenList(list))
			}

			return err
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			m.add(&m.Writes, 1)
			return c.Create(ctx, o, opts...)
		},
		Patch: func(
			ctx context.Context,
			c client.WithWatch,
			o client.Object,
			p client.Patch,
			opts ...client.PatchOption,
		) error {
			m.add(&m.Writes, 1)
			return c.Patch(ctx, o, p, opts...)
		},
		SubResourcePatch: func(
			ctx context.Context,
			c client.Client,
			sub string,
			o client.Object,
			p client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			m.add(&m.Writes, 1)
			return c.SubResource(sub).Patch(ctx, o, p, opts...)
		},
	})
}

// Live wraps a fake client that stands for the API server. The wrapper counts each Get, and counts reads of metadata
// separately.
func (m *Meter) Live(c client.Client) client.Reader {
	return interceptor.NewClient(c.(client.WithWatch), interceptor.Funcs{
		Get: func(
			ctx context.Context,
			c client.WithWatch,
			key client.ObjectKey,
			o client.Object,
			opts ...client.GetOption,
		) error {
			if _, ok := o.(*metav1.PartialObjectMetadata); ok {
				m.add(&m.MetadataReads, 1)
			} else {
				m.add(&m.Reads, 1)
			}

			return c.Get(ctx, key, o, opts...)
		},
	})
}

// Checker answers as an instance manager does: a task runs when it is first sent, and has the Manager's
// answer when it is polled.
type Checker struct {
	*Manager
	Cost    *Meter
	running string
}

// Task responds as a real instance manager does. A new task is counted, and reported as running. When the same task is
// sent again, it gets the response that the test has set.
func (c *Checker) Task(ctx context.Context, key ag.Key, replica string, pod ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	if c.running != t.ID {
		c.running = t.ID
		c.Cost.add(&c.Cost.Checks, 1)

		return ag.TaskAnswer{State: ag.TaskRunning, Step: ag.StepBeginning}, nil
	}

	c.running = ""

	return c.Manager.Task(ctx, key, replica, pod, t)
}

// Queue simulates the work queue of one object, for a test in virtual time. wait lets a duration pass, and meanwhile
// runs each pass that becomes due. wake makes a pass due at once, as a watch event would.
func Queue(t *testing.T, r reconcile.Reconciler, name string) (wait func(time.Duration), wake func(reconcile.Request)) {
	request := reconcile.Request{NamespacedName: client.ObjectKey{Namespace: Namespace, Name: name}}
	woken := make(chan struct{}, 1)
	nextPass := time.NewTimer(0)
	wait = func(d time.Duration) {
		end := time.NewTimer(d)
		for {
			select {
			case <-end.C:
				return
			case <-woken:
			case <-nextPass.C:
			}

			result, err := r.Reconcile(t.Context(), request)
			if err != nil || result.RequeueAfter == 0 {
				t.Fatalf("no further pass: %v", err)
			}

			nextPass.Reset(result.RequeueAfter)
		}
	}

	return wait, func(wokenRequest reconcile.Request) {
		if wokenRequest == request && len(woken) == 0 {
			woken <- struct{}{}
		}
	}
}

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

// Take returns what was counted, and starts from zero.
func (n *Meter) Take() Cost {
	n.mu.Lock()
	defer n.mu.Unlock()
	c := n.Cost
	n.Cost = Cost{}

	return c
}

func (n *Meter) add(to *int, count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	*to += count
}

// Cached returns c as the client that reads from the cache.
func (n *Meter) Cached(c client.Client) client.Client {
	return interceptor.NewClient(c.(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			err := c.List(ctx, list, opts...)
			if shared := (&client.ListOptions{}).ApplyOptions(opts).UnsafeDisableDeepCopy; shared == nil || !*shared {
				n.add(&n.Copies, meta.LenList(list))
			}

			return err
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			n.add(&n.Writes, 1)
			return c.Create(ctx, o, opts...)
		},
		Patch: func(
			ctx context.Context,
			c client.WithWatch,
			o client.Object,
			p client.Patch,
			opts ...client.PatchOption,
		) error {
			n.add(&n.Writes, 1)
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
			n.add(&n.Writes, 1)
			return c.SubResource(sub).Patch(ctx, o, p, opts...)
		},
	})
}

// Live returns c as the client that reads from the API server.
func (n *Meter) Live(c client.Client) client.Reader {
	return interceptor.NewClient(c.(client.WithWatch), interceptor.Funcs{
		Get: func(
			ctx context.Context,
			c client.WithWatch,
			key client.ObjectKey,
			o client.Object,
			opts ...client.GetOption,
		) error {
			if _, ok := o.(*metav1.PartialObjectMetadata); ok {
				n.add(&n.MetadataReads, 1)
			} else {
				n.add(&n.Reads, 1)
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

// Task implements tasks.Sender.
func (c *Checker) Task(ctx context.Context, key ag.Key, replica string, pod ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	if c.running != t.ID {
		c.running = t.ID
		c.Cost.add(&c.Cost.Checks, 1)

		return ag.TaskAnswer{State: ag.TaskRunning, Step: ag.StepBeginning}, nil
	}

	c.running = ""

	return c.Manager.Task(ctx, key, replica, pod, t)
}

// Queue reconciles one object in virtual time: when a pass has asked for it, and after each call of wake. The passes
// run inside of wait, which lets that much time pass.
func Queue(t *testing.T, r reconcile.Reconciler, name string) (wait func(time.Duration), wake func(reconcile.Request)) {
	request := reconcile.Request{NamespacedName: client.ObjectKey{Namespace: Namespace, Name: name}}
	woken := make(chan struct{}, 1)
	due := time.NewTimer(0)
	wait = func(d time.Duration) {
		end := time.NewTimer(d)
		for {
			select {
			case <-end.C:
				return
			case <-woken:
			case <-due.C:
			}

			result, err := r.Reconcile(t.Context(), request)
			if err != nil || result.RequeueAfter == 0 {
				t.Fatalf("no further pass: %v", err)
			}

			due.Reset(result.RequeueAfter)
		}
	}

	return wait, func(q reconcile.Request) {
		if q == request && len(woken) == 0 {
			woken <- struct{}{}
		}
	}
}

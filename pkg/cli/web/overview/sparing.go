package overview

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// refusalHolds is how long a missing permission is taken for granted, so that an open page does not fill the audit log.
const refusalHolds = 30 * time.Second

// sparing is a client for a page that reads the same things every second. It repeats refusals, and lists that are large
// and slow to change, from memory.
type sparing struct {
	client.Client
	clock clock.PassiveClock

	mu   sync.Mutex
	kept map[string]answer
}

type answer struct {
	value runtime.Object
	err   error
	until time.Time
}

func newSparing(c client.Client, clk clock.PassiveClock) *sparing {
	return &sparing{Client: c, clock: clk, kept: map[string]answer{}}
}

// Get implements client.Reader.
func (c *sparing) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	return c.recall(key.String(), obj, 0, func() error { return c.Client.Get(ctx, key, obj, opts...) })
}

// List implements client.Reader.
func (c *sparing) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	var holds time.Duration
	switch list.(type) {
	case *corev1.NodeList:
		holds = time.Minute
	case *v1alpha1.SQLServerDatabaseList, *v1alpha1.SQLServerLoginList:
		holds = 10 * time.Second
	}

	return c.recall(fmt.Sprint(opts), list, holds, func() error { return c.Client.List(ctx, list, opts...) })
}

// recall fills into from an earlier answer to the same request, or calls read.
func (c *sparing) recall(request string, into runtime.Object, holds time.Duration, read func() error) error {
	request = fmt.Sprintf("%T %s", into, request)
	now := c.clock.Now()
	c.mu.Lock()
	for key, a := range c.kept {
		if !now.Before(a.until) {
			delete(c.kept, key)
		}
	}

	a, ok := c.kept[request]
	c.mu.Unlock()

	if ok {
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(a.value).Elem())
		return a.err
	}

	err := read()
	switch {
	case apierrors.IsForbidden(err):
		holds = refusalHolds
	case err != nil || holds == 0:
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.kept[request] = answer{value: into.DeepCopyObject(), err: err, until: now.Add(holds)}

	return err
}

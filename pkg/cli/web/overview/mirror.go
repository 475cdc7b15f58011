package overview

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	// watchLasts ends every watch, so that one that hangs is replaced.
	watchLasts = 5 * time.Minute
	// listHolds is the pause between two lists for each object in them, while there is no watch. It keeps the cost of
	// decoding the same for fleets of all sizes.
	listHolds = 20 * time.Millisecond
)

// watcher opens a watch, as client.WithWatch does.
type watcher func(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error)

func newWatcher(config *rest.Config, like client.Client) (watcher, error) {
	config = rest.CopyConfig(config)
	config.Timeout = 0 // see watchLasts

	c, err := client.NewWithWatch(config, client.Options{Scheme: like.Scheme(), Mapper: like.RESTMapper()})
	if err != nil {
		return nil, err
	}

	return c.Watch, nil
}

// mirrors is a client that lists groups and instances from memory. The caller must not change them, and must always
// pass the same options.
type mirrors struct {
	client.Client
	groups, instances *mirror
}

func newMirrors(ctx context.Context, c client.Client, w watcher, clk clock.PassiveClock) mirrors {
	one := func() *mirror { return &mirror{ctx: ctx, reader: c, watcher: w, clock: clk} }
	return mirrors{Client: c, groups: one(), instances: one()}
}

// List implements client.Reader.
func (c mirrors) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	switch list.(type) {
	case *v1alpha1.SQLServerAvailabilityGroupList:
		return c.groups.list(ctx, list, opts)
	case *v1alpha1.SQLServerInstanceList:
		return c.instances.list(ctx, list, opts)
	}

	return c.Client.List(ctx, list, opts...)
}

// mirror holds the objects of one kind. Unlike an informer, it fails while the API server does, and needs
// no permission to watch.
type mirror struct {
	ctx     context.Context
	reader  client.Reader
	watcher watcher
	clock   clock.PassiveClock

	// current is nil until a list has succeeded, and after a failure.
	current *listing
	// unwatched is why the last watch could not be opened, at that time.
	unwatched   error
	unwatchedAt time.Time
}

// listing is one list with the changes that its watch has reported since.
type listing struct {
	listed time.Time
	stop   context.CancelFunc

	mu       sync.Mutex
	objects  map[client.ObjectKey]runtime.Object
	watching bool
}

func (m *mirror) list(ctx context.Context, into client.ObjectList, opts []client.ListOption) (err error) {
	if m.usable() {
		// A watch can hang without a sign, so the API server must prove that it still responds.
		err = m.reader.List(ctx, into, append(slices.Clone(opts), client.Limit(1))...)
	} else {
		err = m.load(ctx, into, opts)
	}

	if err != nil {
		m.forget()
		return err
	}

	l := m.current
	l.mu.Lock()
	defer l.mu.Unlock()
	into.SetContinue("")

	return meta.SetList(into, slices.Collect(maps.Values(l.objects)))
}

func (m *mirror) usable() bool {
	l := m.current
	if l == nil {
		return false
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	return l.watching || (m.unwatched != nil && m.clock.Since(l.listed) < time.Duration(len(l.objects))*listHolds)
}

func (m *mirror) forget() {
	if m.current != nil {
		m.current.stop()
		m.current = nil
	}
}

// load lists the objects, and watches them if it may.
func (m *mirror) load(ctx context.Context, into client.ObjectList, opts []client.ListOption) error {
	m.forget()

	if err := m.reader.List(ctx, into, opts...); err != nil {
		return err
	}

	lasts, stop := context.WithTimeout(m.ctx, watchLasts)

	l := &listing{listed: m.clock.Now(), stop: stop, objects: map[client.ObjectKey]runtime.Object{}}
	m.current = l
	if err := meta.EachListItemWithAlloc(into, func(o runtime.Object) error {
		l.apply(watch.Added, o)
		return nil
	}); err != nil {
		return err
	}

	if m.unwatched == nil || m.clock.Since(m.unwatchedAt) >= refusalHolds {
		defer context.AfterFunc(ctx, stop)() // ctx limits only the opening
		m.unwatched, m.unwatchedAt = m.watch(lasts, into, opts), m.clock.Now()
	}

	return nil
}

// watch follows the changes after a list until ctx ends.
func (m *mirror) watch(ctx context.Context, list client.ObjectList, opts []client.ListOption) error {
	from := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}}

	w, err := m.watcher(ctx, list, append(slices.Clone(opts), from)...)
	if err != nil {
		return err
	}

	m.current.watching = true
	go m.current.follow(ctx, w)

	return nil
}

func (l *listing) follow(ctx context.Context, w watch.Interface) {
	defer context.AfterFunc(ctx, w.Stop)()

	for e := range w.ResultChan() {
		if e.Type == watch.Error {
			break
		}

		l.apply(e.Type, e.Object)
	}

	w.Stop()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.watching = false
}

func (l *listing) apply(event watch.EventType, object runtime.Object) {
	o, ok := object.(client.Object)
	if !ok || event == watch.Bookmark {
		return
	}

	o.SetManagedFields(nil)
	l.mu.Lock()
	defer l.mu.Unlock()

	if event == watch.Deleted {
		delete(l.objects, client.ObjectKeyFromObject(o))
	} else {
		l.objects[client.ObjectKeyFromObject(o)] = o
	}
}

// get returns an object of the last list, or nil.
func (m *mirror) get(key client.ObjectKey) runtime.Object {
	l := m.current
	if l == nil {
		return nil
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	return l.objects[key]
}

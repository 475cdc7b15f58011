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
	// maxWatchDuration ends every watch, so that one that hangs is replaced.
	maxWatchDuration = 5 * time.Minute
	// relistPausePerObject is the pause between two lists for each object in them, while there is no watch. It keeps
	// the cost of decoding the same for fleets of all sizes.
	relistPausePerObject = 20 * time.Millisecond
)

// watcher opens a watch, as client.WithWatch does.
type watcher func(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error)

// newWatcher returns a function that opens watches, with the scheme and the REST mapper of the template client.
func newWatcher(config *rest.Config, template client.Client) (watcher, error) {
	config = rest.CopyConfig(config)
	config.Timeout = 0 // no timeout for requests, because maxWatchDuration limits each watch

	watchClient, err := client.NewWithWatch(config, client.Options{
		Scheme: template.Scheme(),
		Mapper: template.RESTMapper(),
	})
	if err != nil {
		return nil, err
	}

	return watchClient.Watch, nil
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

// List serves lists of groups and instances from memory, and passes any other list on to the client.
func (c mirrors) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	switch list.(type) {
	case *v1alpha1.SQLServerAvailabilityGroupList:
		return c.groups.listInto(ctx, list, opts)
	case *v1alpha1.SQLServerInstanceList:
		return c.instances.listInto(ctx, list, opts)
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
	// watchErr is why the last watch could not be opened, and watchTriedAt is when that was tried.
	watchErr     error
	watchTriedAt time.Time
}

// listing is one list with the changes that its watch has reported since.
type listing struct {
	listedAt time.Time
	stop     context.CancelFunc

	mu       sync.Mutex
	objects  map[client.ObjectKey]runtime.Object
	watching bool
}

// listInto fills a list from memory, and loads the objects first if those in memory may be out of date.
func (m *mirror) listInto(ctx context.Context, into client.ObjectList, opts []client.ListOption) (err error) {
	if m.isUsable() {
		// A watch can hang without a sign, so the API server must prove that it still responds.
		err = m.reader.List(ctx, into, append(slices.Clone(opts), client.Limit(1))...)
	} else {
		err = m.loadListing(ctx, into, opts)
	}

	if err != nil {
		m.dropListing()
		return err
	}

	current := m.current
	current.mu.Lock()
	defer current.mu.Unlock()
	into.SetContinue("")

	return meta.SetList(into, slices.Collect(maps.Values(current.objects)))
}

// isUsable reports whether the objects in memory can be shown: a watch keeps them current, or no watch can be opened
// and the last list is recent enough.
func (m *mirror) isUsable() bool {
	current := m.current
	if current == nil {
		return false
	}

	current.mu.Lock()
	defer current.mu.Unlock()

	return current.watching ||
		(m.watchErr != nil &&
			m.clock.Since(current.listedAt) < time.Duration(len(current.objects))*relistPausePerObject)
}

func (m *mirror) dropListing() {
	if m.current != nil {
		m.current.stop()
		m.current = nil
	}
}

// loadListing lists the objects from the API server, keeps them in memory, and starts a watch that keeps them current.
// A watch that cannot be opened is no error: it is recorded, and not tried again for forbiddenCacheTime.
func (m *mirror) loadListing(ctx context.Context, into client.ObjectList, opts []client.ListOption) error {
	m.dropListing()

	if err := m.reader.List(ctx, into, opts...); err != nil {
		return err
	}

	watchCtx, stop := context.WithTimeout(m.ctx, maxWatchDuration)

	loaded := &listing{listedAt: m.clock.Now(), stop: stop, objects: map[client.ObjectKey]runtime.Object{}}
	m.current = loaded
	if err := meta.EachListItemWithAlloc(into, func(o runtime.Object) error {
		loaded.applyEvent(watch.Added, o)
		return nil
	}); err != nil {
		return err
	}

	if m.watchErr == nil || m.clock.Since(m.watchTriedAt) >= forbiddenCacheTime {
		defer context.AfterFunc(ctx, stop)() // the end of ctx cancels the watch only until this function returns
		m.watchErr = m.startWatch(watchCtx, into, opts)
		m.watchTriedAt = m.clock.Now()
	}

	return nil
}

// startWatch follows the changes after a list until ctx ends.
func (m *mirror) startWatch(ctx context.Context, list client.ObjectList, opts []client.ListOption) error {
	from := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}}

	w, err := m.watcher(ctx, list, append(slices.Clone(opts), from)...)
	if err != nil {
		return err
	}

	m.current.watching = true
	go m.current.followWatch(ctx, w)

	return nil
}

// followWatch applies the events of a watch to the objects in memory, until the watch fails or ctx ends. It then marks
// the listing as no longer watched.
func (l *listing) followWatch(ctx context.Context, w watch.Interface) {
	defer context.AfterFunc(ctx, w.Stop)()

	for event := range w.ResultChan() {
		if event.Type == watch.Error {
			break
		}

		l.applyEvent(event.Type, event.Object)
	}

	w.Stop()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.watching = false
}

// applyEvent stores or deletes an object in memory, as a watch event says. It drops the managed fields to save memory.
func (l *listing) applyEvent(event watch.EventType, object runtime.Object) {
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

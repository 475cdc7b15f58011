// Package clitest is a fake Kubernetes API server for tests of the plugin; begin with [Start]. It keeps objects in
// memory, records requests, and refuses or delays them if a test says so. It implements the part of the REST API that
// a client needs, and validates nothing.
package clitest

import (
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis/findingtest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
)

// Request is one call that reached the server.
type Request struct {
	// Verb as RBAC names it: get, list, watch, create, update, patch, delete.
	Verb string
	// Resource is plural, with its subresource: "pods/log".
	Group, Resource string
	Namespace, Name string
	DryRun          bool
	UserAgent       string
}

// IsWrite reports whether the request would change the cluster. Reviews, port-forwards and proxied calls use the verb
// create, but store nothing.
func (r Request) IsWrite() bool {
	switch {
	case r.DryRun, strings.HasSuffix(r.Resource, "reviews"), strings.HasSuffix(r.Resource, "/portforward"),
		strings.HasSuffix(r.Resource, "/proxy"):
		return false
	}

	switch r.Verb {
	case "create", "update", "patch", "delete":
		return true
	}

	return false
}

// String is "patch sqlserveravailabilitygroups.kubectl-mssql.io default/demo".
func (r Request) String() string {
	s := r.Verb + " " + r.Resource
	if r.Group != "" {
		s += "." + r.Group
	}

	if r.Name != "" || r.Namespace != "" {
		s += " " + r.Namespace + "/" + r.Name
	}

	if r.DryRun {
		s += " (dry run)"
	}

	return s
}

// Reaction is called with every object that is written, before the response is sent. Its changes to the object are
// stored.
type Reaction func(verb string, obj *unstructured.Unstructured)

// API is the server. Its methods may be called from any goroutine.
type API struct {
	server *httptest.Server

	mu                sync.Mutex
	objects           map[objectKey]*unstructured.Unstructured
	version           int64
	requests          []Request
	refusals          []refusal
	refusalAfterWrite refusal
	reactions         []Reaction
	beforeRequest     func(Request)
	logs              map[string]string
	forwards          map[string]string
	programs          map[string]Program
	pages             map[string]string
	delay             time.Duration
	gates             map[string]*gate
	watchers          map[*watcher]bool
	requestRecorded   chan struct{}
	absent            map[string]bool
}

type objectKey struct{ group, resource, namespace, name string }

type refusal struct {
	verb, resource string
	code           int32
}

// Start runs a server until the test ends. The plugin's own kinds are known.
func Start(t testing.TB) *API {
	t.Helper()
	a := &API{
		objects:         map[objectKey]*unstructured.Unstructured{},
		version:         100,
		logs:            map[string]string{},
		forwards:        map[string]string{},
		pages:           map[string]string{},
		gates:           map[string]*gate{},
		watchers:        map[*watcher]bool{},
		requestRecorded: make(chan struct{}),
		absent:          map[string]bool{},
	}
	a.server = httptest.NewServer(a)
	t.Cleanup(func() {
		a.server.CloseClientConnections() // a client that watches never ends by itself
		a.server.Close()
	})

	return a
}

// URL of the server.
func (a *API) URL() string { return a.server.URL }

// Config is a client's configuration.
func (a *API) Config() *rest.Config { return &rest.Config{Host: a.server.URL} }

// Kubeconfig writes a kubeconfig whose context has the namespace, and returns its path.
func (a *API) Kubeconfig(t testing.TB, dir, namespace string) string {
	t.Helper()

	path := filepath.Join(dir, "kubeconfig")
	text := fmt.Sprintf(`apiVersion: v1
kind: Config
current-context: test
contexts:
- name: test
  context: {cluster: test, user: test, namespace: %s}
clusters:
- name: test
  cluster: {server: %q}
users:
- name: test
  user: {}
`, namespace, a.server.URL)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	return path
}

// Add stores objects with their status, and the findings that go with it. Their kind need not be filled in.
func (a *API) Add(t testing.TB, objects ...runtime.Object) {
	t.Helper()

	scheme, err := factory.Scheme()
	if err != nil {
		t.Fatal(err)
	}

	for _, object := range objects {
		object = object.DeepCopyObject()
		findingtest.Complete(object)

		if object.GetObjectKind().GroupVersionKind().Empty() {
			kinds, _, err := scheme.ObjectKinds(object)
			if err != nil {
				t.Fatal(err)
			}

			object.GetObjectKind().SetGroupVersionKind(kinds[0])
		}

		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		if err != nil {
			t.Fatal(err)
		}

		if err := a.addObject(&unstructured.Unstructured{Object: fields}); err != nil {
			t.Fatal(err)
		}
	}
}

// AddYAML stores the documents of a YAML text.
func (a *API) AddYAML(text string) error {
	for i, doc := range strings.Split("\n"+text, "\n---") {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(doc), &u.Object); err != nil {
			return fmt.Errorf("document %d: %w", i+1, err)
		}

		if len(u.Object) == 0 {
			continue
		}

		if err := a.addObject(u); err != nil {
			return fmt.Errorf("document %d: %w", i+1, err)
		}
	}

	return nil
}

// addObject stores one object as if it had been created.
func (a *API) addObject(object *unstructured.Unstructured) error {
	objectKind, ok := findKindByGVK(object.GroupVersionKind())
	if !ok {
		return fmt.Errorf("the fake API server does not know the kind %s", object.GroupVersionKind())
	}

	if !objectKind.namespaced {
		object.SetNamespace("")
	} else if object.GetNamespace() == "" {
		object.SetNamespace("default")
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.storeLocked("create", objectKind, object, nil)

	return nil
}

// Get returns a copy of a stored object, nil when there is none. Resource is plural.
func (a *API) Get(resource, namespace, name string) *unstructured.Unstructured {
	a.mu.Lock()
	defer a.mu.Unlock()

	for k, u := range a.objects {
		if k.resource == resource && k.namespace == namespace && k.name == name {
			return u.DeepCopy()
		}
	}

	return nil
}

// Change edits a stored object, as a controller would; false when there is none.
func (a *API) Change(resource, namespace, name string, edit func(*unstructured.Unstructured)) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	for k, u := range a.objects {
		if k.resource == resource && k.namespace == namespace && k.name == name {
			next := u.DeepCopy()
			edit(next)
			kind, _ := findKindByResource(k.group, k.resource)
			a.storeLocked("update", kind, next, u)

			return true
		}
	}

	return false
}

// Delete removes a stored object, as another client would.
func (a *API) Delete(resource, namespace, name string) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for k, u := range a.objects {
		if k.resource == resource && k.namespace == namespace && k.name == name {
			kind, _ := findKindByResource(k.group, k.resource)
			delete(a.objects, k)
			a.version++
			a.notifyWatchersLocked("DELETED", kind, u)
		}
	}
}

// BeforeRequest sets a function that runs before each request is answered. It may change the stored objects.
func (a *API) BeforeRequest(run func(Request)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.beforeRequest = run
}

// Refuse makes calls fail with an HTTP status: 403, 409, 422, 500. "*" matches any verb or resource.
func (a *API) Refuse(verb, resource string, code int32) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.refusals = append(a.refusals, refusal{verb: verb, resource: resource, code: code})
}

// FailOnceAfterWrite answers with 500 to the first such call that follows a write.
func (a *API) FailOnceAfterWrite(verb, resource string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.refusalAfterWrite = refusal{verb: verb, resource: resource, code: 500}
}

// Forbid makes calls fail with 403. A SelfSubjectAccessReview then also reports the permission as missing.
func (a *API) Forbid(verb, resource string) { a.Refuse(verb, resource, 403) }

// Remove takes a resource out of the API: the cluster does not know its kind.
func (a *API) Remove(resource string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.absent[resource] = true
}

// React adds a reaction to writes.
func (a *API) React(r Reaction) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.reactions = append(a.reactions, r)
}

// Log sets the text that pods/log answers for a pod, or for one container as "pod/container". The previous run
// has the same text, unless "pod/previous" has one.
func (a *API) Log(pod, text string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.logs[pod] = text
}

// Forward makes pods/portforward of a pod reach a TCP address.
func (a *API) Forward(pod, address string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.forwards[pod] = address
}

// Requests returns what has been asked so far, discovery left out.
func (a *API) Requests() []Request {
	a.mu.Lock()
	defer a.mu.Unlock()

	return slices.Clone(a.requests)
}

// Writes returns the requests that changed something, or tried to.
func (a *API) Writes() []Request {
	return slices.DeleteFunc(a.Requests(), func(r Request) bool { return !r.IsWrite() })
}

// Forget clears the recorded requests, so that a test sees only those that follow.
func (a *API) Forget() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requests = nil
}

// Await waits until a recorded request matches. It returns false if none does within the given time.
func (a *API) Await(within time.Duration, match func(Request) bool) bool {
	return a.AwaitAll(within, func(all []Request) bool { return slices.ContainsFunc(all, match) })
}

// AwaitAll waits until the list of recorded requests matches. It returns false if it does not within the given time.
func (a *API) AwaitAll(within time.Duration, match func([]Request) bool) bool {
	deadline := time.NewTimer(within)
	defer deadline.Stop()

	for {
		a.mu.Lock()
		all := slices.Clone(a.requests)
		next := a.requestRecorded
		a.mu.Unlock()

		if match(all) {
			return true
		}

		select {
		case <-next:
		case <-deadline.C:
			return false
		}
	}
}

func (a *API) recordRequest(r Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requests = append(a.requests, r)
	close(a.requestRecorded)
	a.requestRecorded = make(chan struct{})
}

// findRefusal returns the HTTP status with which the test wants the request to fail, or false if it may pass.
func (a *API) findRefusal(request Request) (int32, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()

	oneTime := a.refusalAfterWrite
	matchesOneTime := oneTime.verb == request.Verb && oneTime.resource == request.Resource
	if matchesOneTime && slices.ContainsFunc(a.requests, Request.IsWrite) {
		a.refusalAfterWrite = refusal{}
		return oneTime.code, true
	}

	for _, refusal := range a.refusals {
		matchesVerb := refusal.verb == "*" || refusal.verb == request.Verb
		matchesResource := refusal.resource == "*" || refusal.resource == request.Resource
		if matchesVerb && matchesResource {
			return refusal.code, true
		}
	}

	return 0, false
}

// storeLocked runs the reactions, stores the object with a new resource version, and notifies the watches. old is nil
// for a new object. The caller holds a.mu.
func (a *API) storeLocked(verb string, objectKind kind, object, old *unstructured.Unstructured) {
	object.SetGroupVersionKind(objectKind.gvk())
	simulateControllers(object)

	for _, react := range a.reactions {
		react(verb, object)
	}

	a.version++
	object.SetResourceVersion(fmt.Sprint(a.version))

	event := "MODIFIED"
	if old == nil {
		event = "ADDED"

		if object.GetUID() == "" {
			object.SetUID(newUID(a.version))
		}

		if ts := object.GetCreationTimestamp(); ts.IsZero() {
			object.SetCreationTimestamp(metav1.Now())
		}

		if object.GetGeneration() == 0 {
			object.SetGeneration(1)
		}
	}

	a.objects[objectKey{
		group:     objectKind.group,
		resource:  objectKind.resource,
		namespace: object.GetNamespace(),
		name:      object.GetName(),
	}] = object.DeepCopy()
	a.notifyWatchersLocked(event, objectKind, object)
}

// Page sets the text that a GET of the path on a pod's port returns through the API server's proxy. A pod without any
// page is unreachable.
func (a *API) Page(pod string, port int, path, text string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pages[fmt.Sprintf("http:%s:%d%s", pod, port, path)] = text
}

// Delay delays every response, including those of discovery.
func (a *API) Delay(d time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.delay = d
}

// RequireConcurrent blocks every request for the resource until n of them have arrived. A client that sends them one
// after another therefore gets no response.
func (a *API) RequireConcurrent(resource string, n int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.gates[resource] = &gate{missing: n, open: make(chan struct{})}
}

// gate blocks requests until the missing number of them has arrived.
type gate struct {
	missing int
	open    chan struct{}
}

// waitAtGate blocks until enough requests for the resource have arrived, if the test called
// [API.RequireConcurrent] for it.
func (a *API) waitAtGate(ctx context.Context, resource string) {
	a.mu.Lock()

	resourceGate := a.gates[resource]
	if resourceGate == nil {
		a.mu.Unlock()
		return
	}

	resourceGate.missing--
	if resourceGate.missing == 0 {
		close(resourceGate.open)
	}

	a.mu.Unlock()

	select {
	case <-resourceGate.open:
	case <-ctx.Done():
	}
}

// waitForDelay sleeps for the time that [API.Delay] has set.
func (a *API) waitForDelay() {
	a.mu.Lock()
	d := a.delay
	a.mu.Unlock()

	if d > 0 {
		<-time.NewTimer(d).C
	}
}

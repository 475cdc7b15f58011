package apiserver

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// cachedResources change only through requests to their own paths, as long as no controller of Kubernetes runs. That is
// not true of PodDisruptionBudgets and ResourceQuotas, which evictions and admission write.
var cachedResources = []string{
	"configmaps", "endpointslices", "persistentvolumeclaims", "pods", "rolebindings", "roles", "secrets",
	"serviceaccounts", "services", "sqlserveravailabilitygroups", "sqlserverdatabases", "sqlserverinstances",
}

// ReadCache repeats the API server's answer to a read until a write could have changed it. Unlike the cache of a
// controller it is never behind, provided that every client that writes has it in its transport.
// The zero value is ready for use.
type ReadCache struct {
	mu          sync.Mutex
	collections map[collectionKey]*collection
}

type collectionKey struct {
	namespace string
	resource  string
}

// collection holds the answers about one resource in one namespace.
type collection struct {
	responses map[readKey]cachedResponse
	// writesBegun and writesEnded differ while a write is under way, and for good after one whose outcome is unknown.
	writesBegun int
	writesEnded int
}

// readKey identifies a read whose response can be cached.
type readKey struct {
	// name is empty for a list.
	name   string
	url    string
	accept string
}

type cachedResponse struct {
	status int
	header http.Header
	body   []byte
}

// target is what the path of a request names.
type target struct {
	collectionKey
	name        string
	subresource string
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }

// Wrap puts the cache in front of a transport. Pass it to the method Wrap of a rest.Config.
func (c *ReadCache) Wrap(next http.RoundTripper) http.RoundTripper {
	return transportFunc(func(request *http.Request) (*http.Response, error) {
		target, isCached := parseTarget(request.URL.Path)

		switch {
		case !isCached:
			return next.RoundTrip(request)
		case request.Method != http.MethodGet:
			return c.forwardWrite(next, request, target)
		case target.subresource == "" && isPlainRead(request):
			return c.readThroughCache(next, request, target)
		default:
			return next.RoundTrip(request)
		}
	})
}

// parseTarget reads a path, and reports whether it names nodes or one of cachedResources in a namespace.
func parseTarget(path string) (target, bool) {
	var found target

	rest, isNode := strings.CutPrefix(path, "/api/v1/nodes")
	if isNode {
		rest = "/nodes" + rest
	} else {
		_, rest, _ = strings.Cut(path, "/namespaces/")
	}

	fields := []*string{&found.namespace, &found.resource, &found.name, &found.subresource}
	for i, part := range strings.SplitN(rest, "/", len(fields)) {
		*fields[i] = part
	}

	return found, isNode || slices.Contains(cachedResources, found.resource)
}

// isPlainRead reports whether the administrator, who alone has a token, asks for the present state. The reads of other
// users depend on their rights, and watches and pages on earlier answers.
func isPlainRead(request *http.Request) bool {
	isAdministrator := request.Header.Get("Authorization") != "" && request.Header.Get("Impersonate-User") == ""

	options := request.URL.Query()
	options.Del("labelSelector")

	return isAdministrator && len(options) == 0 && request.Context().Err() == nil
}

// collectionOf needs the lock.
func (c *ReadCache) collectionOf(target target) *collection {
	if c.collections == nil {
		c.collections = map[collectionKey]*collection{}
	}

	if c.collections[target.collectionKey] == nil {
		c.collections[target.collectionKey] = &collection{responses: map[readKey]cachedResponse{}}
	}

	return c.collections[target.collectionKey]
}

func (c *ReadCache) forwardWrite(next http.RoundTripper, request *http.Request, target target) (*http.Response, error) {
	c.mu.Lock()
	objects := c.collectionOf(target)
	objects.writesBegun++
	maps.DeleteFunc(objects.responses, func(q readKey, a cachedResponse) bool {
		switch {
		case q.name == "":
			return true
		case target.name != "":
			return q.name == target.name
		case request.Method == http.MethodPost:
			// The name of a new object is not in the path, but it is one that was not found before.
			return a.status == http.StatusNotFound
		default:
			return true
		}
	})
	c.mu.Unlock()

	response, err := next.RoundTrip(request)

	// The API server may still carry out a write that has timed out.
	if err == nil && response.StatusCode < http.StatusInternalServerError {
		c.mu.Lock()
		objects.writesEnded++
		c.mu.Unlock()
	}

	return response, err
}

func (c *ReadCache) readThroughCache(
	next http.RoundTripper,
	request *http.Request,
	target target,
) (*http.Response, error) {
	asked := readKey{name: target.name, url: request.URL.RequestURI(), accept: request.Header.Get("Accept")}

	c.mu.Lock()
	objects := c.collectionOf(target)
	known, isKnown := objects.responses[asked]
	writesBefore := objects.writesEnded
	c.mu.Unlock()

	if isKnown {
		return known.responseTo(request), nil
	}

	response, err := next.RoundTrip(request)
	if err != nil || (response.StatusCode != http.StatusOK && response.StatusCode != http.StatusNotFound) {
		return response, err
	}

	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}

	fresh := cachedResponse{status: response.StatusCode, header: response.Header, body: body}

	c.mu.Lock()
	if noWriteOverlapped := objects.writesBegun == writesBefore; noWriteOverlapped {
		objects.responses[asked] = fresh
	}

	c.mu.Unlock()

	return fresh.responseTo(request), nil
}

func (a cachedResponse) responseTo(request *http.Request) *http.Response {
	return &http.Response{
		StatusCode:    a.status,
		Header:        a.header.Clone(),
		Body:          io.NopCloser(bytes.NewReader(a.body)),
		ContentLength: int64(len(a.body)),
		Request:       request,
	}
}

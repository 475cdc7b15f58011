package clitest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sort"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ServeHTTP implements http.Handler.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.waitForDelay()

	parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	switch {
	case r.URL.Path == "/version":
		writeJSON(w, http.StatusOK, map[string]string{
			"major":      "1",
			"minor":      "36",
			"gitVersion": "v1.36.3",
			"platform":   "linux/amd64",
		})

		return
	case r.URL.Path == "/readyz" || r.URL.Path == "/livez" || r.URL.Path == "/healthz":
		_, _ = io.WriteString(w, "ok") // a client that is gone reads nothing
		return
	case r.URL.Path == "/api":
		writeJSON(w, http.StatusOK, metav1.APIVersions{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "APIVersions"},
			Versions: []string{"v1"},
		})

		return
	case r.URL.Path == "/apis":
		writeJSON(w, http.StatusOK, a.groupList())
		return
	case len(parts) == 2 && parts[0] == "apis":
		for _, g := range a.groupList().Groups {
			if g.Name == parts[1] {
				writeJSON(w, http.StatusOK, g)
				return
			}
		}
	case len(parts) == 2 && parts[0] == "api":
		writeJSON(w, http.StatusOK, a.resourceList("", parts[1]))
		return
	case len(parts) == 3 && parts[0] == "apis":
		if list := a.resourceList(parts[1], parts[2]); list != nil {
			writeJSON(w, http.StatusOK, list)
			return
		}
	case len(parts) >= 3 && (parts[0] == "api" || parts[0] == "apis"):
		a.serveResource(w, r, parts)
		return
	}

	http.NotFound(w, r)
}

// call is a parsed request for a resource.
type call struct {
	Request
	kind        kind
	subresource string
}

// parseCall parses a request for a resource, given the segments of its path. It returns false for an unknown resource.
func parseCall(r *http.Request, parts []string) (call, bool) {
	parsed := call{Request: Request{UserAgent: r.UserAgent()}}
	rest := parts[2:]
	if parts[0] == "apis" {
		parsed.Group = parts[1]
		rest = parts[3:]
	}

	if len(rest) >= 3 && rest[0] == "namespaces" {
		parsed.Namespace = rest[1]
		rest = rest[2:]
	}

	if len(rest) == 0 {
		return parsed, false
	}

	resourceKind, ok := findKindByResource(parsed.Group, rest[0])
	if !ok {
		return parsed, false
	}

	parsed.kind = resourceKind
	parsed.Resource = rest[0]
	if len(rest) > 1 {
		parsed.Name = rest[1]
	}

	if len(rest) > 2 {
		parsed.subresource = rest[2]
		parsed.Resource += "/" + parsed.subresource
	}

	query := r.URL.Query()
	parsed.DryRun = query.Get("dryRun") == "All"
	switch r.Method {
	case http.MethodGet:
		parsed.Verb = "get"
		if parsed.Name == "" {
			parsed.Verb = "list"
			if query.Get("watch") == "true" || query.Get("watch") == "1" {
				parsed.Verb = "watch"
			}
		}
	case http.MethodPost:
		parsed.Verb = "create"
	case http.MethodPut:
		parsed.Verb = "update"
	case http.MethodPatch:
		parsed.Verb = "patch"
	case http.MethodDelete:
		parsed.Verb = "delete"
	}

	return parsed, true
}

// serveResource handles a request for a resource, given the segments of its path.
func (a *API) serveResource(w http.ResponseWriter, r *http.Request, parts []string) {
	c, ok := parseCall(r, parts)
	a.mu.Lock()
	absent := a.absent[c.kind.resource]
	beforeRequest := a.beforeRequest
	a.mu.Unlock()

	if !ok || absent {
		http.NotFound(w, r)
		return
	}

	if c.Verb == "delete" { // its options are in the body
		body, err := io.ReadAll(r.Body)
		options, decodeErr := decodeBody(r.Header.Get("Content-Type"), body)
		if err != nil || decodeErr != nil {
			writeError(w, apierrors.NewBadRequest(fmt.Sprint(err, decodeErr)))
			return
		}

		dry, _, _ := unstructured.NestedStringSlice(options.Object, "dryRun")
		c.DryRun = c.DryRun || len(dry) > 0
	}

	if beforeRequest != nil {
		beforeRequest(c.Request)
	}

	a.recordRequest(c.Request)
	a.waitAtGate(r.Context(), c.Resource)

	resource := schema.GroupResource{Group: c.Group, Resource: c.Resource}
	code, isRefused := a.findRefusal(c.Request)
	if !isRefused && c.subresource == "portforward" { // over WebSockets it is a GET, and needs create as well
		c.Verb = "create"
		code, isRefused = a.findRefusal(c.Request)
	}

	if isRefused {
		switch code {
		case http.StatusForbidden:
			writeError(w, apierrors.NewForbidden(resource, c.Name, fmt.Errorf(
				"User \"test\" cannot %s resource %q in API group %q in the namespace %q",
				c.Verb, c.Resource, c.Group, c.Namespace,
			)))
		case http.StatusUnauthorized:
			writeError(w, apierrors.NewUnauthorized("Unauthorized"))
		case http.StatusConflict:
			writeError(w, apierrors.NewConflict(resource, c.Name, fmt.Errorf("refused by the test")))
		case http.StatusUnprocessableEntity:
			writeError(w, apierrors.NewInvalid(schema.GroupKind{Group: c.Group, Kind: c.Resource}, c.Name, nil))
		default:
			writeError(w, apierrors.NewInternalError(fmt.Errorf("refused by the test")))
		}

		return
	}

	switch {
	case c.subresource == "log":
		a.serveLog(w, r, c)
	case c.subresource == "proxy":
		a.servePage(w, r, c)
	case c.subresource == "exec":
		a.serveExec(w, r, c)
	case c.subresource == "portforward":
		a.serveForward(w, r, c)
	case c.Verb == "get":
		a.mu.Lock()
		u := a.objects[objectKey{group: c.Group, resource: c.kind.resource, namespace: c.Namespace, name: c.Name}]
		a.mu.Unlock()

		if u == nil {
			writeError(w, apierrors.NewNotFound(resource, c.Name))
			return
		}

		writeJSON(w, http.StatusOK, u.Object)
	case c.Verb == "list":
		a.serveList(w, r, c)
	case c.Verb == "watch":
		a.serveWatch(w, r, c)
	case c.Verb == "delete":
		a.serveDelete(w, c, resource)
	default:
		a.serveWrite(w, r, c, resource)
	}
}

// newSelector returns a function that reports whether an object matches the request's namespace, label selector and
// field selector.
func (a *API) newSelector(r *http.Request, c call) func(*unstructured.Unstructured) bool {
	query := r.URL.Query()

	labelSelector, err := labels.Parse(query.Get("labelSelector"))
	if err != nil {
		labelSelector = labels.Nothing()
	}

	fieldSelector, err := fields.ParseSelector(query.Get("fieldSelector"))
	if err != nil {
		fieldSelector = fields.Nothing()
	}

	return func(object *unstructured.Unstructured) bool {
		if (c.Namespace != "" && object.GetNamespace() != c.Namespace) ||
			!labelSelector.Matches(labels.Set(object.GetLabels())) {
			return false
		}

		for _, req := range fieldSelector.Requirements() {
			v, _, _ := unstructured.NestedFieldNoCopy(object.Object, strings.Split(req.Field, ".")...)
			text := ""
			if v != nil {
				text = fmt.Sprint(v)
			}

			isEqual := text == req.Value
			wantsEqual := req.Operator == "=" || req.Operator == "=="
			if isEqual != wantsEqual {
				return false
			}
		}

		return true
	}
}

// serveList responds with the stored objects that match the request.
func (a *API) serveList(w http.ResponseWriter, r *http.Request, c call) {
	match := a.newSelector(r, c)
	a.mu.Lock()

	var found []*unstructured.Unstructured
	for k, u := range a.objects {
		if k.group == c.Group && k.resource == c.kind.resource && match(u) {
			found = append(found, u)
		}
	}

	version := a.version
	a.mu.Unlock()
	sort.Slice(found, func(i, j int) bool {
		return found[i].GetNamespace()+"/"+found[i].GetName() < found[j].GetNamespace()+"/"+found[j].GetName()
	})

	items := make([]any, 0, len(found))
	for _, u := range found {
		items = append(items, u.Object)
	}

	writeJSON(w, http.StatusOK, map[string]any{
		"apiVersion": c.kind.gvk().GroupVersion().String(),
		"kind":       c.kind.kind + "List",
		"metadata":   map[string]any{"resourceVersion": fmt.Sprint(version)},
		"items":      items,
	})
}

// answerReview returns the review with its status filled in: who the user is, or whether the user has a permission.
func (a *API) answerReview(c call, sent *unstructured.Unstructured) map[string]any {
	sent.SetGroupVersionKind(c.kind.gvk())

	switch c.kind.kind {
	case "SelfSubjectReview":
		sent.Object["status"] = map[string]any{"userInfo": map[string]any{"username": "jane@example.com"}}
	case "SelfSubjectAccessReview":
		attribute := func(f string) string {
			s, _, _ := unstructured.NestedString(sent.Object, "spec", "resourceAttributes", f)
			return s
		}
		resource := attribute("resource")
		if s := attribute("subresource"); s != "" {
			resource += "/" + s
		}

		_, isRefused := a.findRefusal(Request{Verb: attribute("verb"), Group: attribute("group"), Resource: resource})
		sent.Object["status"] = map[string]any{"allowed": !isRefused}
	}

	return sent.Object
}

// serveLog responds with the log that the test has set for a pod.
func (a *API) serveLog(w http.ResponseWriter, r *http.Request, c call) {
	a.mu.Lock()

	text, has := a.logs[c.Name+"/"+r.URL.Query().Get("container")]
	if !has {
		text, has = a.logs[c.Name]
	}

	if previous, isSet := a.logs[c.Name+"/previous"]; isSet && r.URL.Query().Get("previous") == "true" {
		text, has = previous, true
	}

	a.mu.Unlock()

	if !has {
		writeError(w, apierrors.NewNotFound(schema.GroupResource{Resource: "pods"}, c.Name))
		return
	}

	w.Header().Set("Content-Type", "text/plain")
	_, _ = io.WriteString(w, text) // a client that is gone reads nothing
}

// servePage handles a request through the API server's proxy with the page that the test has set for the pod.
func (a *API) servePage(w http.ResponseWriter, r *http.Request, c call) {
	_, path, _ := strings.Cut(r.URL.Path, "/proxy")
	a.mu.Lock()

	text, has := a.pages[c.Name+path]
	reachable := false
	for k := range a.pages {
		reachable = reachable || strings.HasPrefix(k, c.Name+"/")
	}

	a.mu.Unlock()

	switch {
	case !reachable:
		writeError(w,
			apierrors.NewServiceUnavailable("error trying to reach service: dial tcp: connect: no route to host"))
	case !has:
		http.NotFound(w, r)
	default:
		_, _ = io.WriteString(w, text) // a client that is gone reads nothing
	}
}

func writeJSON(w http.ResponseWriter, code int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(v) // a client that is gone reads nothing
}

func writeError(w http.ResponseWriter, err error) {
	s, ok := err.(apierrors.APIStatus)
	if !ok {
		s = apierrors.NewInternalError(err)
	}

	st := s.Status()
	st.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	writeJSON(w, int(st.Code), st)
}

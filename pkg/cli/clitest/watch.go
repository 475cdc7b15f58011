package clitest

import (
	"encoding/json"
	"net/http"
	"sort"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// watcher is one open watch. Its channel is never closed: the watch stops with its request.
type watcher struct {
	kind   kind
	match  func(*unstructured.Unstructured) bool
	events chan map[string]any
}

// notifyWatchersLocked sends an event to the open watches that match the object. A watch whose buffer of 256 events is
// full loses the event. The caller holds a.mu.
func (a *API) notifyWatchersLocked(event string, k kind, u *unstructured.Unstructured) {
	for w := range a.watchers {
		if w.kind.group == k.group && w.kind.resource == k.resource && w.match(u) {
			select {
			case w.events <- map[string]any{"type": event, "object": u.DeepCopy().Object}:
			default:
			}
		}
	}
}

// serveWatch streams the changes of the matching objects until the request ends.
func (a *API) serveWatch(w http.ResponseWriter, r *http.Request, c call) {
	watch := &watcher{kind: c.kind, match: a.newSelector(r, c), events: make(chan map[string]any, 256)}
	a.mu.Lock()
	if v := r.URL.Query().Get("resourceVersion"); v == "" || v == "0" {
		var existing []*unstructured.Unstructured
		for k, u := range a.objects {
			if k.group == c.Group && k.resource == c.kind.resource && watch.match(u) {
				existing = append(existing, u)
			}
		}

		sort.Slice(existing, func(i, j int) bool { return existing[i].GetName() < existing[j].GetName() })

		for _, u := range existing {
			watch.events <- map[string]any{"type": "ADDED", "object": u.DeepCopy().Object}
		}
	}

	a.watchers[watch] = true
	a.mu.Unlock()
	defer func() {
		a.mu.Lock()
		delete(a.watchers, watch)
		a.mu.Unlock()
	}()
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusOK)
	flush := http.NewResponseController(w)

	_ = flush.Flush() // tells the client that the watch is open
	enc := json.NewEncoder(w)
	for {
		select {
		case <-r.Context().Done():
			return
		case e := <-watch.events:
			if enc.Encode(e) != nil || flush.Flush() != nil {
				return
			}
		}
	}
}

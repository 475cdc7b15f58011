package kube

import (
	"fmt"
	"hash/fnv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/events"
)

// Event tells people, once: the caller has just written what makes it true.
func (s *Client) Event(obj client.Object, kind, reason, action, format string, args ...any) {
	note := fmt.Sprintf(format, args...)
	s.Recorder.Eventf(obj, nil, kind, reason, distinct(action, note), "%s", note)
}

// distinct makes an action of its own for each text: events that differ in nothing else are counted as
// one by the recorder, which keeps the first text only.
func distinct(action, note string) string {
	h := fnv.New32a()
	_, _ = h.Write([]byte(note))
	return fmt.Sprintf("%s-%08x", action, h.Sum32())
}

func (s *Client) Events(obj client.Object, list []events.Event) {
	for _, e := range list {
		s.Event(obj, e.Kind, e.Reason, "Reconcile", "%s", events.Shorten(e.Note))
	}
}

package kube

import (
	"fmt"
	"hash/fnv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
)

// Event records a Kubernetes event. Call it after the write that it reports has succeeded, so that it is recorded once.
func (c *Client) Event(obj client.Object, kind, reason, action, format string, args ...any) {
	note := fmt.Sprintf(format, args...)
	c.Recorder.Eventf(obj, nil, kind, reason, withNoteHash(action, note), "%s", note)
}

// withNoteHash appends a hash of the note to an action. The recorder merges events that differ only in their notes, and
// keeps only the first note.
func withNoteHash(action, note string) string {
	h := fnv.New32a()
	_, _ = h.Write([]byte(note))

	return fmt.Sprintf("%s-%08x", action, h.Sum32())
}

// Events records the events that package events has derived from a change of status.
func (c *Client) Events(obj client.Object, list []events.Event) {
	for _, e := range list {
		c.Event(obj, e.Kind, e.Reason, "Reconcile", "%s", events.Shorten(e.Note))
	}
}

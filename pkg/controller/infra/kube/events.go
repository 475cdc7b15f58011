package kube

import (
	"fmt"
	"hash/fnv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
)

// RecordEvent records a Kubernetes event. Call it after the write that it reports has succeeded, so that
// it is recorded once.
func (c *Client) RecordEvent(obj client.Object, kind, reason, action, format string, args ...any) {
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

// RecordEvents records the events that package events has derived from a change of status.
func (c *Client) RecordEvents(obj client.Object, list []events.Event) {
	for _, e := range list {
		c.RecordEvent(obj, e.Kind, e.Reason, "Reconcile", "%s", events.Shorten(e.Note))
	}
}

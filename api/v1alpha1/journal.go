package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// AnnotationChangeNote holds a [ChangeNote] as JSON. The plugin sets it on each server, database or login that it
// changes.
const AnnotationChangeNote = Group + "/change-note"

// ChangeNote says who has made the plugin's latest change of an object, and why.
// +kubebuilder:object:generate=false
type ChangeNote struct {
	// Command is the verb, such as "login add".
	Command string      `json:"command"`
	By      string      `json:"by,omitempty"`
	Reason  string      `json:"reason,omitempty"`
	At      metav1.Time `json:"at"`
	// Settings lists the keys of [Journal.Settings] that the change has touched. Only a server's note has them.
	Settings []string `json:"settings,omitempty"`
}

// What has happened to a group or an instance, as kubectl mssql history shows it.
type Journal struct {
	// When the operator began to keep it.
	Since metav1.Time `json:"since"`
	// The latest 30 entries of each kind, oldest first.
	// +listType=atomic
	Entries []JournalEntry `json:"entries,omitempty"`
	// Generation of the spec that was seen last.
	Generation int64 `json:"generation,omitempty"`
	// The spec and the controlling annotations as they were seen last. The next change is compared with them.
	Settings map[string]JournalValue `json:"settings,omitempty"`
	// Checksum of the plugin's note that was seen last.
	NoteDigest string `json:"noteDigest,omitempty"`
}

// JournalKind classifies the entries of a journal.
type JournalKind string

// The kinds of entries. Each has its own limit, so that a crash loop cannot push out the change that has caused it.
const (
	JournalSpec    JournalKind = "spec"
	JournalControl JournalKind = "control"
	JournalRequest JournalKind = "request"
	JournalCrash   JournalKind = "crash"
	JournalStart   JournalKind = "start"
	JournalRestore JournalKind = "restore"
	JournalObject  JournalKind = "object"
)

// One thing that has happened.
type JournalEntry struct {
	// When it happened.
	At metav1.Time `json:"at"`
	// spec, control (a fence, a pause, a hibernation), request, crash, start, restore, or object (a database or login).
	Kind JournalKind `json:"kind"`
	// The field, replica, request, database or login.
	Subject string `json:"subject"`
	// Value before a change.
	Old string `json:"old,omitempty"`
	// Value after a change, or else what happened.
	New string `json:"new,omitempty"`
	// User that the plugin has named, or else the field manager.
	By string `json:"by,omitempty"`
	// Reason that the user has given.
	Reason string `json:"reason,omitempty"`
}

// The value of a setting.
type JournalValue struct {
	// What may be shown of it.
	Text string `json:"text,omitempty"`
	// Short checksum, if the text is not the whole value.
	Digest string `json:"digest,omitempty"`
}

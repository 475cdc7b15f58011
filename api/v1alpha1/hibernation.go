package v1alpha1

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// AnnotationHibernated, when "true", stops all servers of a group or an instance. Its removal wakes them.
	AnnotationHibernated = Group + "/hibernated"
	// AnnotationHibernationNote holds who has asked for the hibernation and why, as a HibernationNote in JSON.
	AnnotationHibernationNote = Group + "/hibernation-note"
)

const (
	// PhaseHibernating lasts from the decision to stop the servers until each is proven to have stopped.
	PhaseHibernating Phase = "Hibernating"
	// PhaseHibernated means that no server runs, as a person has asked.
	PhaseHibernated Phase = "Hibernated"
	// PhaseWaking lasts until the servers are back, or have had their usual time for that.
	PhaseWaking Phase = "Waking"
)

// ConditionHibernated is True when every server is proven to have stopped. A resource that never hibernated lacks it.
const ConditionHibernated = "Hibernated"

// Reasons of [ConditionHibernated], and of the conditions that a hibernation changes.
const (
	ReasonHibernationWaits = "HibernationWaits"
	ReasonHibernating      = "Hibernating"
	ReasonHibernated       = "Hibernated"
	ReasonWaking           = "Waking"
	ReasonAwake            = "Awake"
)

// Step of a hibernation.
type HibernationStep string

// The steps of a hibernation, in their order.
const (
	// HibernationWaiting waits for running work, or for a replica that is behind. The servers are in service.
	HibernationWaiting HibernationStep = "Waiting"
	// HibernationBackingUp takes the last log backups. The servers are in service.
	HibernationBackingUp HibernationStep = "BackingUp"
	// HibernationStopping deletes the primary's pod, and then the others.
	HibernationStopping HibernationStep = "Stopping"
	// HibernationConfirming waits for proof that the server of each deleted pod has stopped.
	HibernationConfirming HibernationStep = "Confirming"
	// HibernationAsleep lasts until the annotation is removed.
	HibernationAsleep HibernationStep = "Asleep"
	// HibernationWaking starts all pods.
	HibernationWaking HibernationStep = "Waking"
	// HibernationAwake remains after a hibernation, also after one that was withdrawn.
	HibernationAwake HibernationStep = "Awake"
)

// The latest hibernation.
type HibernationStatus struct {
	// Waiting, BackingUp, Stopping, Confirming, Asleep, Waking or Awake.
	Step HibernationStep `json:"step"`
	// When this step began.
	Since metav1.Time `json:"since"`
	// What the step is doing or waiting for.
	Message string `json:"message,omitempty"`
	// Who has asked for the hibernation: the user that the plugin has noted, or the program that has set the annotation.
	By string `json:"by,omitempty"`
	// Why, in that person's words.
	Reason string `json:"reason,omitempty"`
	// Replica that was the primary, and is stopped first.
	Primary string `json:"primary,omitempty"`
	// When the last log backups were requested, if they have succeeded. Later commits can be on the volumes only.
	BackedUpAt *metav1.Time `json:"backedUpAt,omitempty"`
	// Why no last log backups were taken.
	BackupSkipped string `json:"backupSkipped,omitempty"`
	// How often the servers were started again because the operator had not seen one of them stop.
	Retries int32 `json:"retries,omitempty"`
	// When the operator last began to stop the servers.
	StoppedAt *metav1.Time `json:"stoppedAt,omitempty"`
	// When the servers were last woken.
	WokenAt *metav1.Time `json:"wokenAt,omitempty"`
	// Whether no server has accepted writes since then. Meanwhile automaticFailover.allowDataLoss has no effect, because
	// the replicas that have every commit may only be waiting for their nodes.
	AwaitsWrites bool `json:"awaitsWrites,omitempty"`
}

// HoldsServers reports whether the servers are being stopped or have stopped, so that the operator creates no pod and
// promotes no replica. The receiver may be nil.
func (h *HibernationStatus) HoldsServers() bool {
	return h.IsAt(HibernationStopping) || h.IsAt(HibernationConfirming) || h.IsAt(HibernationAsleep)
}

// ExcusesDowntime reports whether the servers are down on purpose: they are held, or waking. The receiver may be nil.
func (h *HibernationStatus) ExcusesDowntime() bool {
	return h.HoldsServers() || h.IsAt(HibernationWaking)
}

// IsStillDown reports whether no server has accepted writes since the last waking. The receiver may be nil.
func (h *HibernationStatus) IsStillDown() bool { return h != nil && h.AwaitsWrites }

// IsAt reports whether the hibernation is at this step. The receiver may be nil.
func (h *HibernationStatus) IsAt(step HibernationStep) bool { return h != nil && h.Step == step }

// HibernationNote is the text of the annotation AnnotationHibernationNote.
// +kubebuilder:object:generate=false
type HibernationNote struct {
	By     string `json:"by,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// HibernationRequested reports whether the annotations of a resource ask for its hibernation, and returns the note
// about who has asked. An unreadable note is returned empty, because the request applies without it.
func HibernationRequested(annotations map[string]string) (HibernationNote, bool) {
	if annotations[AnnotationHibernated] != "true" {
		return HibernationNote{}, false
	}

	var note HibernationNote
	if err := json.Unmarshal([]byte(annotations[AnnotationHibernationNote]), &note); err != nil {
		return HibernationNote{}, true
	}

	return note, true
}

package v1alpha1

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PhaseStandby is the phase of a server that follows the backups of another one, and PhaseClosed that of
// one with [AnnotationClosed].
const (
	PhaseStandby Phase = "Standby"
	PhaseClosed  Phase = "Closed"
)

// Reasons of [ConditionRestored] on a standby. With ReasonStandby, Ready and Healthy are true, while
// Available is false.
const (
	ReasonStandby = "Standby"
	// ReasonStandbyBehind means that the store has backups that the standby cannot take, or cannot be read.
	ReasonStandbyBehind = "StandbyBehind"
	// ReasonSourceSilent means that the source has written no backup for longer than an idle server does.
	ReasonSourceSilent = "SourceSilent"
	ReasonCuttingOver  = "CuttingOver"
)

// ReasonClosedForCutover is the reason of Available on a server with [AnnotationClosed].
const ReasonClosedForCutover = "ClosedForCutover"

// ConditionCutoverUnfinished is true on a closed server whose standby has not taken over, so that neither takes writes.
// A resource has it only while that is so.
const ConditionCutoverUnfinished = "CutoverUnfinished"

// EventCutoverRefused is recorded on a source that the operator has not closed, because it cannot take
// its last backups.
const EventCutoverRefused = "CutoverRefused"

// State of a server with restoreFrom.follow.
type StandbyStatus struct {
	// Server that writes the archive, as NAMESPACE/NAME.
	Source string `json:"source,omitempty"`
	// Time between two log backups of the source.
	LogIntervalSeconds int32 `json:"logIntervalSeconds,omitempty"`
	// ID of the cutover request that the instance manager is working on.
	Request string `json:"request,omitempty"`
	// What that request waits for. Empty if all databases can be opened.
	Waiting string `json:"waiting,omitempty"`
	// Databases of the source that a planned cutover would have to give up. At most 50.
	// +listType=atomic
	LeftBehind []string `json:"leftBehind,omitempty"`
	// Whether the cutover has begun to open the databases. That cannot be undone.
	Opened bool `json:"opened,omitempty"`
	// ID of the closing of the source whose last backups the opened databases have. Empty after a cutover with data loss.
	Closure string `json:"closure,omitempty"`
}

// CutoverRequest belongs to a [RequestCutover] on a group or an instance. It needs Closure or the request's AllowDataLoss.
type CutoverRequest struct {
	// UID is that of the standby, so that a copy of its manifest opens no other one.
	UID string `json:"uid"`
	// SourceContext is the kubeconfig context in which the user has reached the source. It only completes hints.
	SourceContext string `json:"sourceContext,omitempty"`
	// Closure is the ID of the source's [Closure]. No database opens until each has its last backup of that closing.
	Closure string `json:"closure,omitempty"`
	// Hold only catches up, and opens nothing.
	Hold bool `json:"hold,omitempty"`
	// Without names databases that are given up. With Closure, it must name each one that the standby does not get.
	Without []string `json:"without,omitempty"`
	// WithoutUnlisted gives up the databases that spec.restoreFrom.databases does not list.
	WithoutUnlisted bool `json:"withoutUnlisted,omitempty"`
}

// Following reports whether a server is a standby that still restores the backups of its source, because its cutover
// has not begun. The arguments are the server's spec.restoreFrom and status.restore, and can be nil.
func Following(restoreFrom *ServerRestoreFrom, status *ServerRestoreStatus) bool {
	if status != nil && status.Standby != nil {
		return Restoring(restoreFrom, status) && !status.Standby.Opened
	}

	return Restoring(restoreFrom, status) && restoreFrom != nil && restoreFrom.Follow
}

// AnnotationClosed closes a group or an instance for a cutover: its Services route to no pod, and its instance managers
// end the sessions of clients. The value is a [Closure].
const AnnotationClosed = Group + "/closed"

// ClosureStage says how far the cutover of a closed server is.
type ClosureStage string

const (
	// ClosureBegun means that the Services may still route clients. The operator closes them once the primary has shown
	// that it can take the last backups, and says in status.backup.closure whether it has.
	ClosureBegun ClosureStage = "Begun"
	// ClosureFinal means that the Services are closed, so the primary takes the last backups.
	ClosureFinal ClosureStage = "Final"
	// ClosureHandedOver means that the standby has those backups, and may be open.
	ClosureHandedOver ClosureStage = "HandedOver"
)

// Closure is the text of [AnnotationClosed].
type Closure struct {
	ID    string       `json:"id"`
	Stage ClosureStage `json:"stage"`
	// Standby is NAMESPACE/NAME of the server that takes over, and StandbyUID its UID.
	Standby    string       `json:"standby,omitempty"`
	StandbyUID string       `json:"standbyUID,omitempty"`
	By         string       `json:"by,omitempty"`
	Since      *metav1.Time `json:"since,omitempty"`
	// SourceContext and StandbyContext are the kubeconfig contexts in which the user has reached the two servers. Only
	// the plugin reads them.
	SourceContext  string `json:"sourceContext,omitempty"`
	StandbyContext string `json:"standbyContext,omitempty"`
	// Scope says which databases must be able to take their last backup. Plugins up to 0.4.0 leave it out.
	Scope *ClosureScope `json:"scope,omitempty"`
	// Handover is set with the stage HandedOver. Plugins up to 0.7.0 leave it out.
	Handover *Handover `json:"handover,omitempty"`
}

// Handover lists the standbys that may have opened with the last backups of one closure.
type Handover struct {
	// Takeovers begins with the standby for which the server was closed. No database is in two of them.
	Takeovers []Takeover `json:"takeovers"`
}

// Takeover says which databases of a closed server one standby has taken over.
type Takeover struct {
	// Standby is NAMESPACE/NAME of that server, and StandbyUID its UID.
	Standby    string `json:"standby"`
	StandbyUID string `json:"standbyUID"`
	// Databases is empty if the standby follows all of them.
	Databases []string `json:"databases,omitempty"`
}

// Takeovers returns what the closure records of the standbys that have taken over.
func (c Closure) Takeovers() []Takeover {
	if c.Handover == nil {
		return nil
	}

	return c.Handover.Takeovers
}

// ClosureScope says which databases of its source a standby waits for.
type ClosureScope struct {
	// Followed names databases that the standby is to open. It need not name all.
	Followed []string `json:"followed,omitempty"`
	// Without names the databases that are given up. With WithoutOthers, so are all that Followed does not name.
	Without       []string `json:"without,omitempty"`
	WithoutOthers bool     `json:"withoutOthers,omitempty"`
}

// The operator's answer to a request to close the server for a cutover.
type ClosureStatus struct {
	// ID in the annotation kubectl-mssql.io/closed.
	ID string `json:"id"`
	// Why the server stays open. Empty if it closes.
	Refusal string `json:"refusal,omitempty"`
}

// AnswerTo returns the operator's answer to a closure, or nil if it has given none. Both can be nil.
func (s *BackupStatus) AnswerTo(closure *Closure) *ClosureStatus {
	if s == nil || s.Closure == nil || closure == nil || s.Closure.ID != closure.ID {
		return nil
	}

	return s.Closure
}

// IsClosed reports whether a cutover keeps the clients of a server out, given its annotations and status.backup. A
// closure that has only begun does so once the operator has accepted it.
func IsClosed(annotations map[string]string, status *BackupStatus) bool {
	closure := Closed(annotations)
	if closure == nil {
		return false
	}

	answer := status.AnswerTo(closure)
	isAccepted := answer != nil && answer.Refusal == ""

	return closure.Stage != ClosureBegun || isAccepted
}

// Closed returns how far a server has been closed to clients for a cutover, or nil if its annotations do not close it.
// An unreadable annotation counts as the last stage, in which the standby may already be open.
func Closed(annotations map[string]string) *Closure {
	text := annotations[AnnotationClosed]
	if text == "" {
		return nil
	}

	var closure Closure
	if json.Unmarshal([]byte(text), &closure) != nil || closure.ID == "" {
		return &Closure{ID: "unknown", Stage: ClosureHandedOver}
	}

	return &closure
}

// String returns the closure as JSON, for [AnnotationClosed].
func (c Closure) String() string {
	text, _ := json.Marshal(c) //nolint:errchkjson // strings and a time always marshal
	return string(text)
}

// Lacking returns how many of the source's databases are not restored. The receiver can be nil.
func (s *ServerRestoreStatus) Lacking() int32 {
	if s == nil {
		return 0
	}

	return max(s.TotalDatabases-s.RestoredDatabases, 0)
}

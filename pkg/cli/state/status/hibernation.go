package status

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Hibernation describes a hibernation, from its request until the servers are back.
type Hibernation struct {
	// Step is that of status.hibernation. It is Waiting until the operator has noticed the request.
	Step v1alpha1.HibernationStep `json:"step"`
	// Since is when the step began, or null if the operator has not noticed the request.
	Since   *time.Time `json:"since"`
	Message string     `json:"message"`
	By      string     `json:"by"`
	Reason  string     `json:"reason"`
	// BackedUpAt is the time of the last log backups, or null. They cover only the primary's databases that get log
	// backups. BackupSkipped says why there are none.
	BackedUpAt    *time.Time `json:"backedUpAt"`
	BackupSkipped string     `json:"backupSkipped"`
	// WakeCommand ends the hibernation. It is empty once that has been asked for.
	WakeCommand string `json:"wakeCommand"`

	isInEffect bool
}

// HibernationRow is one fact about a hibernation, for people.
type HibernationRow struct{ Label, Text string }

// hibernationOf returns the hibernation of a server, or nil if none is requested or in effect.
func hibernationOf(view server.View, self cmdline.Program) *Hibernation {
	note, isRequested := v1alpha1.HibernationRequested(view.Meta().Annotations)

	isInEffect := running.HibernatedOrWaking(view)
	if !isRequested && !isInEffect {
		return nil
	}

	hibernation := &Hibernation{
		Step:    v1alpha1.HibernationWaiting,
		Message: "the operator has not noticed the request yet",
		By:      note.By,
		Reason:  note.Reason,
	}

	if recorded := view.Status().Hibernation; recorded != nil && !recorded.IsAt(v1alpha1.HibernationAwake) {
		hibernation = recordedHibernation(recorded)
	}

	hibernation.isInEffect = isInEffect
	if isRequested {
		hibernation.WakeCommand = self.Command("wake", view.Meta().Name)
	}

	return hibernation
}

// recordedHibernation copies what the operator has recorded.
func recordedHibernation(recorded *v1alpha1.HibernationStatus) *Hibernation {
	hibernation := &Hibernation{
		Step:          recorded.Step,
		Since:         humanize.Instant(recorded.Since.Time),
		Message:       recorded.Message,
		By:            recorded.By,
		Reason:        recorded.Reason,
		BackupSkipped: recorded.BackupSkipped,
	}
	if recorded.BackedUpAt != nil {
		hibernation.BackedUpAt = humanize.Instant(recorded.BackedUpAt.Time)
	}

	return hibernation
}

// IsInEffect reports whether the hibernation is stopping the servers, has stopped them or is waking them. The receiver
// may be nil.
func (h *Hibernation) IsInEffect() bool { return h != nil && h.isInEffect }

// isAsleepAsRequested reports whether the servers have stopped, and are meant to stay so.
func (h *Hibernation) isAsleepAsRequested() bool {
	return h.IsInEffect() && h.Step == v1alpha1.HibernationAsleep && h.WakeCommand != ""
}

// Rows returns the facts that status and the dashboard show. The receiver may be nil.
func (h *Hibernation) Rows(now time.Time) []HibernationRow {
	if h == nil {
		return nil
	}

	step := string(h.Step)
	if h.Since != nil {
		step += " for " + humanize.Age(now.Sub(*h.Since)) + " (since " + humanize.RFC3339(*h.Since) + ")"
	}

	if h.Message != "" && h.Step != v1alpha1.HibernationAsleep {
		step += ": " + h.Message
	}

	rows := []HibernationRow{
		{Label: "Hibernation", Text: step},
		{Label: "Requested by", Text: h.By},
		{Label: "Requested because", Text: h.Reason},
		{Label: "Last log backup", Text: h.lastBackupText()},
		{Label: "To wake it", Text: h.WakeCommand},
	}

	return slices.DeleteFunc(rows, func(row HibernationRow) bool { return row.Text == "" })
}

// lastBackupText says what became of the last log backups, or is "" before that is known.
func (h *Hibernation) lastBackupText() string {
	switch {
	case h.BackedUpAt != nil:
		return humanize.RFC3339(*h.BackedUpAt) + ", of the primary's databases that get log backups; later commits, " +
			"and those of other databases since their last backup, may be only on the volumes"
	case h.BackupSkipped != "":
		return "none: " + h.BackupSkipped
	}

	return ""
}

// summaryText says who has asked for a hibernation whose servers have stopped, and how long they have been so.
func (h *Hibernation) summaryText(now time.Time) string {
	text := "no server runs"
	if h.Since != nil {
		text = "no server has run for " + humanize.Age(now.Sub(*h.Since))
	}

	if h.By != "" {
		text += ", as requested by " + h.By
	}

	return text
}

// addTo returns the change of a server that is on its way into a hibernation or back. The receiver may be nil.
func (h *Hibernation) addTo(change Change) Change {
	switch {
	case h == nil, h.isAsleepAsRequested():
	case h.WakeCommand == "":
		change.RunningChange = "it is waking"
	default:
		change.RunningChange = "hibernation: " + cmp.Or(h.Message, string(h.Step))
	}

	return change
}

// withoutExpectedErrors removes the errors of requests to the instance managers of these replicas, if the hibernation
// has stopped them. The receiver may be nil.
func (h *Hibernation) withoutExpectedErrors(readErrors []ReadError, replicas []string) []ReadError {
	if !h.IsInEffect() {
		return readErrors
	}

	sources := []string{"managers"}
	for _, replica := range replicas {
		sources = append(sources, "manager/"+replica)
	}

	return slices.DeleteFunc(readErrors, func(e ReadError) bool { return slices.Contains(sources, e.Source) })
}

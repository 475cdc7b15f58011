// Package steps turns the successive states of a group or an instance into the steps that a verb shows while it waits.
// It does no I/O, and the time is a parameter. It goes by fields and reason codes, never by the wording of the
// operator's messages.
//
// Begin reading at [Tracker.Observe].
package steps

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Job is the kind of work that a verb waits for.
type Job int

const (
	// Create brings up a new group or instance.
	Create Job = iota
	// Switchover moves the primary as planned, and Failover replaces a primary that has failed or is given up.
	Switchover
	Failover
	// Restart replaces pods on request, and Resize changes volumes or replaces pods for a new spec.
	Restart
	Resize
	// Scale adds or removes replicas.
	Scale
	// RotateCertificates replaces the certificates.
	RotateCertificates
)

// Work describes what a verb has asked for.
type Work struct {
	Job Job
	// RequestID is the ID of the request. It is "" for a change of the spec.
	RequestID string
	// Restarts lists the replicas whose pods may be replaced.
	Restarts []string
	// WayOut is a line with the command that undoes the work. It is shown when a pod cannot start.
	WayOut string
	// Program spells the commands that a line suggests.
	Program cmdline.Program
}

// Kind says how a line is shown.
type Kind int

const (
	// Begun is a step that has begun.
	Begun Kind = iota
	// Done is a step that is complete.
	Done
	// Warning is something that does not go as planned.
	Warning
	// DetailBegun and DetailDone are in the operator's words. They are for -v.
	DetailBegun
	DetailDone
)

// Line is one line of progress.
type Line struct {
	Kind Kind
	Text string
}

// Update is what one state adds to the progress.
type Update struct {
	// Lines holds only lines that no earlier Update has had.
	Lines []Line
	// Current is the step in progress, for a spinner. Explained adds the operator's explanation, if there is one.
	Current, Explained string
	// WaitsForUser is true if the work has met something that only a person can end.
	WaitsForUser bool
}

// Tracker remembers what the earlier states have shown.
type Tracker struct {
	work Work
	// before is the state that the user saw when they asked for the work.
	before server.View

	// acceptedAt is when a state first showed that the operator has seen the work.
	acceptedAt time.Time

	primary  string
	replicas map[string]*replicaHistory

	activity      string
	activitySince time.Time
	// finishedAt is the time of the first call of Settle.
	finishedAt time.Time

	reported map[string]bool
	lines    []Line
}

// NewTracker returns a Tracker for work that was asked for in the given state.
func NewTracker(work Work, before server.View) *Tracker {
	primary, _ := before.PrimaryAndEpoch()

	return &Tracker{
		work:     work,
		before:   before.Copy(),
		primary:  primary,
		replicas: map[string]*replicaHistory{},
		reported: map[string]bool{},
	}
}

// Observe takes the next state, and returns what is new: the completed steps, then the warnings, and then the step in
// progress.
func (t *Tracker) Observe(state server.View, now time.Time) Update {
	if t.acceptedAt.IsZero() && !t.isAcceptedIn(state) {
		// The status still describes the time before the work, so nothing else in it counts.
		return t.finishUpdate(pause("waiting for the operator to accept the request", ""), now)
	}

	if state.Group != nil {
		t.reportRoleChange(state.Group)
		t.reportReplicas(state.Group)
	}

	if t.acceptedAt.IsZero() {
		t.acceptedAt = now
	}

	waitsForUser := t.reportObstacles(state, now)

	update := t.finishUpdate(t.currentActivity(state), now)
	update.WaitsForUser = waitsForUser

	return update
}

// isAcceptedIn reports whether the operator had seen the work when it wrote the status.
func (t *Tracker) isAcceptedIn(state server.View) bool {
	switch {
	case t.work.Job == Create:
		return state.Status().Phase != ""
	case t.work.RequestID != "":
		return state.Answer(t.work.RequestID) != nil
	}

	return state.Status().ObservedGeneration >= state.Meta().Generation
}

// reportRoleChange reports the operator's own steps of a role change as details, and a new primary as a step.
func (t *Tracker) reportRoleChange(group *v1alpha1.SQLServerAvailabilityGroup) {
	if operation := operationOf(group); operation != nil {
		for _, step := range operation.Steps {
			t.report(DetailDone, "%s", step.What)
		}

		t.report(DetailBegun, "%s", DescribePhase(operation.Phase, operation.From, operation.Target))

		return
	}

	primary := group.Status.PrimaryReplica
	if primary == "" || primary == t.primary {
		return
	}

	// For a switchover or failover, the promotion is the verb's own result.
	isResult := t.work.Job == Switchover || t.work.Job == Failover
	if t.primary != "" && !isResult {
		t.report(Done, "%s promoted", primary)
	}

	t.primary = primary
}

// finishUpdate reports the activity, and returns the lines that have been collected since the last Update.
func (t *Tracker) finishUpdate(current activity, now time.Time) Update {
	if current.text != t.activity {
		t.activity = current.text
		t.activitySince = now
	}

	update := Update{Current: current.text, Explained: current.text}

	switch {
	case current.why == "":
	case current.whyNamesStep:
		update.Explained = current.why
	default:
		update.Explained += ": " + current.why
	}

	if !current.isPause {
		t.report(Begun, "%s", current.text)
	}

	// A step that takes unusually long is explained, but only once, because the explanation may keep changing.
	if now.Sub(t.activitySince) >= current.usualTime {
		update.Current = update.Explained
		t.reportOnce("slow: "+current.text, Begun, update.Explained)
	}

	if current.why != "" {
		t.report(DetailBegun, "%s", current.why)
	}

	update.Lines = t.lines
	t.lines = nil

	return update
}

// report adds a line, unless the same text has been reported.
func (t *Tracker) report(kind Kind, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !t.reported[text] {
		t.reported[text] = true
		t.lines = append(t.lines, Line{Kind: kind, Text: text})
	}
}

// reportOnce adds a line about a subject, unless the subject has been reported, even in other words.
func (t *Tracker) reportOnce(subject string, kind Kind, text string) {
	if !t.reported[subject] {
		t.report(kind, "%s", text)
		t.reported[subject] = true
	}
}

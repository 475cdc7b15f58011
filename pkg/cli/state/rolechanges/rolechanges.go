// Package rolechanges builds the history of an availability group or an instance, for the verb history and the
// dashboard. It prints nothing.
package rolechanges

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// GroupKind is the kind of a group's document.
const GroupKind = "AvailabilityGroupHistory"

// Document is the machine-readable history, newest first.
type Document struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Namespace  string   `json:"namespace"`
	Name       string   `json:"name"`
	Primary    string   `json:"primary"`
	Items      []Change `json:"items"`
	// Outages are the latest periods in which applications could not commit, with or without a role change.
	Outages []Outage `json:"outages"`
	// Hibernation is the latest one, which is not among the outages. It is absent if the group never hibernated.
	Hibernation *v1alpha1.HibernationStatus `json:"hibernation,omitempty"`
	// Journal has the changes, requests, crashes and restores. JournalSince is absent until an operator keeps it.
	Journal      []v1alpha1.JournalEntry `json:"journal"`
	JournalSince *time.Time              `json:"journalSince,omitempty"`
}

// Outage is one such period.
type Outage struct {
	Started time.Time `json:"started"`
	// Ended and Seconds are null while it lasts.
	Ended   *time.Time `json:"ended"`
	Seconds *float64   `json:"seconds"`
	Cause   string     `json:"cause"`
}

// Change is one role change.
type Change struct {
	// Kind: bootstrap, planned, automatic, forced, manual, wake; Result: done, aborted.
	Kind   string `json:"kind"`
	Result string `json:"result"`
	From   string `json:"from"`
	To     string `json:"to"`
	// By is who requested it, or empty; Cause is why, in one sentence.
	By        string     `json:"by"`
	Cause     string     `json:"cause"`
	RequestID string     `json:"requestID"`
	Epoch     int64      `json:"epoch"`
	Started   *time.Time `json:"started"`
	Completed *time.Time `json:"completed"`
	// TookSeconds from the start of the change until the new primary was online; null while it is not
	// known. Writes may have been down for longer: see Document.Outages.
	TookSeconds *float64 `json:"tookSeconds"`
	// Loss: "none", or "accepted" where commits may have been lost by request.
	Loss  string `json:"loss"`
	Steps []Step `json:"steps"`
}

// Step of a change.
type Step struct {
	At           time.Time `json:"at"`
	AfterSeconds float64   `json:"afterSeconds"`
	What         string    `json:"what"`
}

// Build returns the history of a server from its status. An instance has neither role changes nor outages.
func Build(view server.View) Document {
	document := Document{
		APIVersion:  cmdline.APIVersion,
		Kind:        "InstanceHistory",
		Namespace:   view.Meta().Namespace,
		Name:        view.Meta().Name,
		Items:       []Change{},
		Outages:     []Outage{},
		Hibernation: view.Status().Hibernation,
		Journal:     []v1alpha1.JournalEntry{},
	}
	document.Primary, _ = view.PrimaryAndEpoch()

	if journal := view.Status().Journal; journal != nil {
		document.JournalSince = humanize.Instant(journal.Since.Time)
		document.Journal = append(document.Journal, journal.Entries...)
		slices.Reverse(document.Journal)
	}

	group := view.Group
	if group == nil {
		return document
	}

	document.Kind = GroupKind
	for _, recorded := range group.Status.Outages {
		outage := Outage{Started: recorded.StartedAt.UTC(), Cause: recorded.Cause}
		if recorded.EndedAt != nil {
			seconds := max(0, recorded.EndedAt.Sub(outage.Started).Seconds())
			outage.Ended = humanize.Instant(recorded.EndedAt.Time)
			outage.Seconds = &seconds
		}

		document.Outages = append(document.Outages, outage)
	}

	for _, recorded := range group.Status.History {
		document.Items = append(document.Items, newChange(recorded))
	}

	return document
}

// newChange converts a role change in a group's status into its form for output. It adds who requested the change,
// whether data loss was accepted, and the seconds from the start to each step and to the end.
func newChange(recorded v1alpha1.RoleChange) Change {
	change := Change{
		Kind:      recorded.Kind,
		Result:    recorded.Result,
		From:      recorded.From,
		To:        recorded.To,
		By:        recorded.RequestedBy,
		Cause:     recorded.Cause,
		RequestID: recorded.RequestID,
		Epoch:     recorded.Epoch,
		Started:   humanize.Instant(recorded.StartedAt.Time),
		Completed: humanize.Instant(recorded.CompletedAt.Time),
		Loss:      "none",
		Steps:     []Step{},
	}
	if change.Kind == ag.ChangeForced {
		change.Loss = "accepted"
	}

	if change.Started != nil && change.Completed != nil {
		took := max(0, change.Completed.Sub(*change.Started).Seconds())
		change.TookSeconds = &took
	}

	for _, step := range recorded.Timeline {
		after := 0.0
		if change.Started != nil {
			after = max(0, step.At.Sub(*change.Started).Seconds())
		}

		change.Steps = append(change.Steps, Step{At: step.At.UTC(), AfterSeconds: after, What: step.What})
	}

	return change
}

// DisplayKind returns the kind of the role change as people see it. The stored kind "planned" is shown as "switchover".
// A failover without data loss is stored as "automatic" even if a user has requested it.
func (c Change) DisplayKind() string {
	if c.Kind == ag.ChangeAutomatic && c.RequestID != "" {
		return "requested"
	}

	if c.Kind == ag.ChangePlanned {
		return "switchover"
	}

	return c.Kind
}

// Took returns how long the role change took, such as "8s", or "?" if that is not known.
func (c Change) Took() string {
	if c.TookSeconds == nil {
		return "?"
	}

	return humanize.Duration(time.Duration(*c.TookSeconds * float64(time.Second)))
}

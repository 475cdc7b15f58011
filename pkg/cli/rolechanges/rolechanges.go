// Package rolechanges builds the history of an availability group, for the verb history and the
// dashboard. It prints nothing.
package rolechanges

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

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
	// Kind: bootstrap, planned, automatic, forced, manual; Result: done, aborted.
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

// Build derives the document. It is pure.
func Build(g *v1alpha1.SQLServerAvailabilityGroup) Document {
	d := Document{
		APIVersion: cmdline.APIVersion,
		Kind:       "AvailabilityGroupHistory",
		Namespace:  g.Namespace,
		Name:       g.Name,
		Primary:    g.Status.PrimaryReplica,
		Items:      []Change{},
		Outages:    []Outage{},
	}
	for _, o := range g.Status.Outages {
		x := Outage{Started: o.StartedAt.UTC(), Cause: o.Cause}
		if o.EndedAt != nil {
			seconds := max(0, o.EndedAt.Sub(x.Started).Seconds())
			x.Ended = humanize.Instant(o.EndedAt.Time)
			x.Seconds = &seconds
		}

		d.Outages = append(d.Outages, x)
	}

	for _, h := range g.Status.History {
		x := Change{
			Kind:      h.Kind,
			Result:    h.Result,
			From:      h.From,
			To:        h.To,
			By:        requesterOf(h.Cause),
			Cause:     h.Cause,
			RequestID: h.RequestID,
			Epoch:     h.Epoch,
			Started:   humanize.Instant(h.StartedAt.Time),
			Completed: humanize.Instant(h.CompletedAt.Time),
			Loss:      "none",
			Steps:     []Step{},
		}
		if x.Kind == ag.ChangeForced {
			x.Loss = "accepted"
		}

		if x.Started != nil && x.Completed != nil {
			took := max(0, x.Completed.Sub(*x.Started).Seconds())
			x.TookSeconds = &took
		}

		for _, s := range h.Timeline {
			after := 0.0
			if x.Started != nil {
				after = max(0, s.At.Sub(*x.Started).Seconds())
			}

			x.Steps = append(x.Steps, Step{At: s.At.UTC(), AfterSeconds: after, What: s.What})
		}

		d.Items = append(d.Items, x)
	}

	return d
}

// requesterOf is who requested the change: the cause of a request is advice.RequestedBy and "WHO: WHY".
func requesterOf(cause string) string {
	rest, ok := strings.CutPrefix(cause, advice.RequestedBy)
	if !ok {
		return ""
	}

	who, _, _ := strings.Cut(rest, ": ")

	return who
}

// KindWord shows a planned change as what it is called everywhere else; documents keep the stored word.
func (x Change) KindWord() string {
	if x.Kind == ag.ChangePlanned {
		return "switchover"
	}

	return x.Kind
}

// Took formats TookSeconds, or returns "?".
func (x Change) Took() string {
	if x.TookSeconds == nil {
		return "?"
	}

	return humanize.Duration(time.Duration(*x.TookSeconds * float64(time.Second)))
}

package failover

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// currentActivity is what the operator does or waits for, in its own words; nil while the group
// is at rest.
func currentActivity(g *v1alpha1.SQLServerAvailabilityGroup) *change.UnderWay {
	op := change.Operation(g)
	w := g.Status.Waiting
	if op == nil && w == nil && len(g.Status.Findings) == 0 {
		return nil
	}

	out := &change.UnderWay{Findings: []string{}}
	if op != nil {
		out.Kind = op.Kind
		out.Phase = op.Phase
		out.From = op.From
		out.Target = op.Target
	}

	if w != nil {
		out.WaitsFor = w.For
		if w.Until != nil {
			until := w.Until.UTC()
			out.Until = &until
		}
	}

	for _, f := range g.Status.Findings {
		text := f.Message
		if f.Replica != "" && !strings.Contains(text, f.Replica) {
			text = f.Replica + ": " + text
		}

		out.Findings = append(out.Findings, text)
	}

	return out
}

// formatActivity are the same for a person.
func formatActivity(u *change.UnderWay, now time.Time) []string {
	if u == nil {
		return nil
	}

	var lines []string
	if u.Phase != "" {
		lines = append(lines, fmt.Sprintf("in progress: %s from %s to %s, phase %s",
			u.Kind, cmp.Or(u.From, "none"), cmp.Or(u.Target, "-"), u.Phase))
	}

	for _, f := range u.Findings {
		lines = append(lines, "found: "+f)
	}

	if u.WaitsFor != "" {
		text := "waiting for " + u.WaitsFor
		if u.Until != nil {
			text += fmt.Sprintf(", %s left", humanize.Age(u.Until.Sub(now)))
		}

		lines = append(lines, text)
	}

	return lines
}

// expectedTarget is who would be promoted: the one that was named, the target of the role change
// under way, or the operator's own choice.
func (o *Options) expectedTarget(rows []change.Candidate) string {
	g := o.Group
	if op := change.Operation(g); op != nil && o.To == "" {
		return op.Target
	}

	first := ""
	for _, c := range rows {
		switch {
		case !c.Ready || (o.To != "" && o.To != c.Name):
		case c.Name == g.Status.Elected:
			return c.Name
		case first == "":
			first = c.Name
		}
	}

	return first
}

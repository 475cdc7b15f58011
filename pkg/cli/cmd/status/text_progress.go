package status

import (
	"cmp"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// printFindings lists findings and what the operator is waiting for. For a role change in progress they are
// added to its own paragraph.
func (t *textPrinter) printFindings() {
	d := t.doc

	moving := d.Operation != nil
	findings := d.Findings
	if v1alpha1.Phase(d.Phase) == v1alpha1.PhaseBlocked && !moving {
		findings = nil // "Why failover is blocked" lists them
	}

	if len(findings) == 0 && (d.Waiting == nil || (d.Waiting.Until == nil && !moving)) {
		return
	}

	width := len("waiting")
	for _, r := range d.Replicas {
		width = max(width, len(r.Name))
	}

	say := func(who, what string) { t.printLine("  %-*s  %s", width, who, what) }
	if moving {
		say = func(who, what string) {
			t.printLine("  %s %6s  %s", t.applyStyle(iostreams.StyleDim, "·"), "", strings.TrimSpace(who+" "+what))
		}
	} else {
		t.startSection("In progress")
	}

	for _, f := range findings {
		who := cmp.Or(f.Replica, "group")
		if moving {
			who = ""
			if f.Replica != "" && !strings.Contains(f.Message, f.Replica) {
				who = f.Replica + ":"
			}
		}

		say(who, f.Text())
	}

	if d.Waiting != nil {
		say("waiting", d.Waiting.Text())
	}
}

package report

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// addSummaryFiles adds the history, the errors and the README. The README comes last because it lists the other files.
func (g *gatherer) addSummaryFiles(now time.Time) {
	if text := g.formatHistory(); text != "" {
		g.archive.Add("history.txt", "role changes, newest first", []byte(text))
	}

	errs := g.archive.Failures()
	if len(errs) > 0 {
		g.archive.Add("errors.txt", "what could not be collected, and why", []byte(strings.Join(errs, "\n")+"\n"))
	}

	g.archive.Add("README.txt", "", []byte(g.formatReadme(now, errs)))
}

// formatHistory returns the role changes of the group as text, or "" if there is no group.
func (g *gatherer) formatHistory() string {
	if g.facts.group == nil {
		return ""
	}

	var b strings.Builder
	for _, change := range g.facts.group.Status.History {
		took := ""
		if !change.CompletedAt.IsZero() {
			took = fmt.Sprintf(", %s", change.CompletedAt.Sub(change.StartedAt.Time))
		}

		fmt.Fprintf(&b, "%s %s %s -> %s: %s%s\n  cause: %s\n",
			humanize.RFC3339(change.StartedAt.Time), change.Kind, change.From, change.To, change.Result, took,
			change.Cause)

		for _, step := range change.Timeline {
			fmt.Fprintf(&b, "  %s %s\n", humanize.RFC3339(step.At.Time), step.What)
		}
	}

	return b.String()
}

// formatReadme returns the report's README.txt: a summary of the resource, its operators and pods, the current decision
// of the failover rules, the list of files, and how many items could not be collected.
func (g *gatherer) formatReadme(now time.Time, errs []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "Report of %s/%s, created at %s by kubectl-mssql %s\n\n",
		g.namespace, g.options.Name, humanize.RFC3339(now), version.Get().Version)
	b.WriteString("Summary\n")
	g.writeResourceSummary(&b)

	for _, operator := range g.facts.operators {
		ready, wanted := operator.Replicas()
		fmt.Fprintf(&b, "  operator in %s: %s, %d of %d ready\n", operator.Namespace, operator.Image, ready, wanted)
	}

	if len(g.facts.operators) == 0 {
		b.WriteString("  operator: none found that watches this namespace\n")
	}

	for i := range g.facts.pods {
		pod := &g.facts.pods[i]
		restarts := int32(0)
		for _, s := range podstate.ServerStatuses(pod) {
			restarts += s.RestartCount
		}

		fmt.Fprintf(&b, "  pod %s: %s on %s, %d restarts\n", pod.Name, pod.Status.Phase, pod.Spec.NodeName, restarts)
	}

	g.mu.Lock()
	decision := strings.TrimSpace(g.decisionText)
	g.mu.Unlock()

	if decision != "" {
		b.WriteString("\nCurrent decision of the rules (nothing was carried out)\n")

		for line := range strings.SplitSeq(decision, "\n") {
			b.WriteString("  " + line + "\n")
		}
	}

	b.WriteString("\nFiles\n" + g.archive.Index())
	b.WriteString("  logs/POD/CONTAINER.log             SQL Server and its instance manager; " +
		".previous.log is the previous run\n")
	b.WriteString("  operator/NAMESPACE/logs/           the controllers\n")

	if g.options.ErrorLog {
		b.WriteString("  errorlog/REPLICA/                  SQL Server's own error logs\n")
	}

	seeErrors := ""
	if len(errs) > 0 {
		seeErrors = "; errors.txt lists them with the reason"
	}

	fmt.Fprintf(&b, "\nMissing\n  %d items could not be collected%s\n", len(errs), seeErrors)
	b.WriteString("  " + redactedMark +
		" stands for contents of Secrets, passwords, tokens, private keys, values of environment\n" +
		"  variables, annotations of other tools, and everything that looks like one of these.\n" +
		"  Names of databases, hosts, people and addresses are in it. Times are UTC.\n")

	return b.String()
}

// writeResourceSummary writes the README's lines about the group or instance: its phase, version and conditions, and
// for a group each replica.
func (g *gatherer) writeResourceSummary(b *strings.Builder) {
	switch {
	case g.facts.group != nil:
		status := &g.facts.group.Status
		fmt.Fprintf(b, "  availability group, phase %s: %s\n  primary %s, ready %s, safe targets %s, SQL Server %s\n",
			status.Phase, status.Reason, cmp.Or(status.PrimaryReplica, "-"), cmp.Or(status.ReadyReplicas, "-"),
			cmp.Or(status.SafeTargets, "-"), cmp.Or(status.Version, "-"))

		for _, c := range status.Conditions {
			fmt.Fprintf(b, "  %s=%s since %s, %s: %s\n",
				c.Type, c.Status, humanize.RFC3339(c.LastTransitionTime.Time), c.Reason, c.Message)
		}

		for _, r := range status.ReplicaStatuses {
			fmt.Fprintf(b, "  replica %s: role %s, %s, promoted now: %v %s\n",
				r.Name, cmp.Or(r.Role, "-"), cmp.Or(r.State, "-"), r.FailoverReady, r.FailoverRefusal)
		}
	case g.facts.instance != nil:
		status := &g.facts.instance.Status
		fmt.Fprintf(b, "  instance, phase %s: %s\n  SQL Server %s at %s\n",
			status.Phase, status.Reason, cmp.Or(status.Version, "-"), cmp.Or(status.Endpoint, "-"))

		for _, c := range status.Conditions {
			fmt.Fprintf(b, "  %s=%s since %s, %s: %s\n",
				c.Type, c.Status, humanize.RFC3339(c.LastTransitionTime.Time), c.Reason, c.Message)
		}
	default:
		b.WriteString("  the resource could not be read; see errors.txt\n")
	}
}

package report

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// addSummaryFiles adds the history, the errors, and last the README that says what is where.
func (g *gatherer) addSummaryFiles(now time.Time) {
	if text := g.formatHistory(); text != "" {
		g.archive.Add("history.txt", "role changes, newest first", []byte(text))
	}

	errs := g.archive.Errors()
	if len(errs) > 0 {
		g.archive.Add("errors.txt", "what could not be collected, and why", []byte(strings.Join(errs, "\n")+"\n"))
	}

	g.archive.Add("README.txt", "", []byte(g.formatReadme(now, errs)))
}

func (g *gatherer) formatHistory() string {
	if g.facts.group == nil {
		return ""
	}

	var b strings.Builder
	for _, h := range g.facts.group.Status.History {
		took := ""
		if !h.CompletedAt.IsZero() {
			took = fmt.Sprintf(", %s", h.CompletedAt.Sub(h.StartedAt.Time))
		}

		fmt.Fprintf(&b, "%s %s %s -> %s: %s%s\n  cause: %s\n",
			humanize.RFC3339(h.StartedAt.Time), h.Kind, h.From, h.To, h.Result, took, h.Cause)

		for _, s := range h.Timeline {
			fmt.Fprintf(&b, "  %s %s\n", humanize.RFC3339(s.At.Time), s.What)
		}
	}

	return b.String()
}

func (g *gatherer) formatReadme(now time.Time, errs []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "Report of %s/%s, created at %s by kubectl-mssql %s\n\n",
		g.namespace, g.options.Name, humanize.RFC3339(now), version.Get().Version)
	b.WriteString("Summary\n")
	g.writeResourceSummary(&b)

	for _, i := range g.facts.operators {
		ready, wanted := i.Replicas()
		fmt.Fprintf(&b, "  operator in %s: %s, %d of %d ready\n", i.Namespace, i.Image, ready, wanted)
	}

	if len(g.facts.operators) == 0 {
		b.WriteString("  operator: none found that watches this namespace\n")
	}

	for i := range g.facts.pods {
		p := &g.facts.pods[i]
		restarts := int32(0)
		for _, s := range p.Status.ContainerStatuses {
			restarts += s.RestartCount
		}

		fmt.Fprintf(&b, "  pod %s: %s on %s, %d restarts\n", p.Name, p.Status.Phase, p.Spec.NodeName, restarts)
	}

	g.mu.Lock()
	verdict := strings.TrimSpace(g.decisionText)
	g.mu.Unlock()

	if verdict != "" {
		b.WriteString("\nCurrent decision of the rules (nothing was carried out)\n")

		for line := range strings.SplitSeq(verdict, "\n") {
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

	fmt.Fprintf(&b, "\nMissing\n  %d items could not be collected%s\n",
		len(errs), map[bool]string{true: "; errors.txt lists them with the reason", false: ""}[len(errs) > 0])
	b.WriteString("  " + redactedMark +
		" stands for contents of Secrets, passwords, tokens, private keys, values of environment\n" +
		"  variables, annotations of other tools, and everything that looks like one of these.\n" +
		"  Names of databases, hosts, people and addresses are in it. Times are UTC.\n")

	return b.String()
}

func (g *gatherer) writeResourceSummary(b *strings.Builder) {
	switch {
	case g.facts.group != nil:
		st := &g.facts.group.Status
		fmt.Fprintf(b, "  availability group, phase %s: %s\n  primary %s, ready %s, safe targets %s, SQL Server %s\n",
			st.Phase, st.Reason, cmp.Or(st.PrimaryReplica, "-"), cmp.Or(st.ReadyReplicas, "-"),
			cmp.Or(st.SafeTargets, "-"), cmp.Or(st.Version, "-"))

		for _, c := range st.Conditions {
			fmt.Fprintf(b, "  %s=%s since %s, %s: %s\n",
				c.Type, c.Status, humanize.RFC3339(c.LastTransitionTime.Time), c.Reason, c.Message)
		}

		for _, r := range st.ReplicaStatuses {
			fmt.Fprintf(b, "  replica %s: role %s, %s, promoted now: %v %s\n",
				r.Name, cmp.Or(r.Role, "-"), cmp.Or(r.State, "-"), r.FailoverReady, r.FailoverRefusal)
		}
	case g.facts.instance != nil:
		st := &g.facts.instance.Status
		fmt.Fprintf(b, "  instance, phase %s: %s\n  SQL Server %s at %s\n",
			st.Phase, st.Reason, cmp.Or(st.Version, "-"), cmp.Or(st.Endpoint, "-"))

		for _, c := range st.Conditions {
			fmt.Fprintf(b, "  %s=%s since %s, %s: %s\n",
				c.Type, c.Status, humanize.RFC3339(c.LastTransitionTime.Time), c.Reason, c.Message)
		}
	default:
		b.WriteString("  the resource could not be read; see errors.txt\n")
	}
}

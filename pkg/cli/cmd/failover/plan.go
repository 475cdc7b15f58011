package failover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// buildPlan is what will happen.
func (o *Options) buildPlan(ctx context.Context) *change.Plan {
	g := o.Group
	to := o.requestTarget()
	verb := "Switch over"

	if to == "" {
		to = "the best candidate"
	}

	if o.maxLossSeconds != 0 {
		verb = "Force failover of"
	}

	p := &change.Plan{
		Title: planTitle(verb, g, to),
		Level: change.Outage,
		Word:  g.Name,
	}
	for _, r := range listCandidates(g, o.To) {
		if r.Name == g.Status.PrimaryReplica || (o.To != "" && r.Name != o.To) {
			continue
		}

		switch {
		case !r.Ready:
			p.Add("checks", "%s cannot take over without data loss: %s", r.Name, r.Refusal)
		case o.maxLossSeconds == 0: // In a forced failover, only the line about the loss says what the target has.
			p.Add("checks", "%s has every commit and can be promoted", r.Name)
		}
	}

	if o.Direct {
		p.Add("direct", "this command performs the failover: do not interrupt it")
	}

	if o.maxLossSeconds == 0 {
		from := cmp.Or(g.Status.PrimaryReplica, "the last primary")
		p.Add("effect", "writes stop %s; sessions on %s are closed", change.Expected(g), from)
		// a failover waits for no timeout
		if s := change.StatusOf(g, g.Status.PrimaryReplica); s != nil && s.Reachable {
			o.AddOutage(ctx, p, o.expectedTarget(listCandidates(g, o.To)))
		}

		p.Add("loss", "none: the switchover is refused unless the target has every commit")
		p.Add("after", "%s becomes a secondary", from)
		o.addUpgrade(p)
		o.AddLeftBehind(p)

		return p
	}

	p.Raise(change.Loss)
	p.Add("effect", "sessions are closed; the old primary is fenced first; if it does not respond, this takes up to %s",
		humanize.Duration(g.Spec.AutomaticFailover.Timing.Effective().D()))
	p.Add("loss", "%s", o.lossText(g))

	for _, c := range cmp.Or(g.Status.Memory, &v1alpha1.MemoryStatus{}).Certificates {
		if c.Grouped && !slices.Contains(c.Holders, o.To) {
			p.Add("risk",
				"%s will not open on %s without certificate 0x%s, which it has not reported; bring back %s first, "+
					"or create the certificate from your backup of it",
				strings.Join(append([]string{c.Database}, c.Others...), ", "), o.To, c.Thumbprint,
				strings.Join(c.Holders, " or "))
		}
	}

	if why := o.splitBrainWarning(g); why != "" {
		p.Add("risk", "%s", why)
	}

	after := "the other replicas are suspended and cannot take over until they are resumed or reseeded"
	if o.canSwitchOver(g) {
		after = "if it is forced, " + after
	}

	p.Add("after", "%s", after)
	o.addUpgrade(p)

	if o.To != g.Status.PrimaryReplica {
		o.AddLeftBehind(p)
	}

	return p
}

func planTitle(verb string, g *v1alpha1.SQLServerAvailabilityGroup, to string) string {
	if g.Status.PrimaryReplica == "" {
		return fmt.Sprintf("%s %s/%s to %s (it has no primary now)", verb, g.Namespace, g.Name, to)
	}

	return fmt.Sprintf("%s %s/%s: %s -> %s", verb, g.Namespace, g.Name, g.Status.PrimaryReplica, to)
}

// lossText names what may be lost. What cannot be known is called unknown.
func (o *Options) lossText(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if o.To == g.Status.PrimaryReplica && o.To != "" {
		if slices.ContainsFunc(o.forceTargets, func(name string) bool { return name != o.To }) {
			return "the commits that only the replica has that was promoted manually"
		}

		return "none: it is the last primary and has every acknowledged commit"
	}

	known := "an unknown number of acknowledged commits"
	if o.maxLossSeconds > 0 {
		known = fmt.Sprintf("up to %ds of acknowledged commits; refused if it may be more", o.maxLossSeconds)
	}

	if o.canSwitchOver(g) {
		return fmt.Sprintf("none if %s is still synchronized, because the operator then switches over; otherwise %s",
			o.To, known)
	}

	if g.Status.PrimaryReplica == "" {
		since := ""
		if c := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionAvailable); c != nil &&
			c.Status != metav1.ConditionTrue {
			since = " since " + humanize.RFC3339(c.LastTransitionTime.Time)
		}

		return known + "; no primary" + since
	}

	var databases []string
	if t := change.StatusOf(g, o.To); t != nil {
		for _, d := range t.Databases {
			databases = append(databases,
				fmt.Sprintf("%s is %s", d.Name, cmp.Or(d.SynchronizationState, "in an unknown state")))
		}
	}

	if len(databases) > 0 {
		known += "; on " + o.To + " " + strings.Join(databases, ", ")
	}

	return known
}

// canSwitchOver reports whether the status shows a primary that responds, and a target that can take over from it.
// The operator then forces nothing, also if the request allows that.
func (o *Options) canSwitchOver(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	primary := change.StatusOf(g, g.Status.PrimaryReplica)
	if primary == nil || !primary.Reachable {
		return false
	}

	return slices.ContainsFunc(listCandidates(g, o.To), func(c change.Candidate) bool { return c.Name == o.To && c.Ready })
}

// splitBrainWarning warns of a primary that may be cut off together with other replicas: it would keep
// accepting writes beside the forced one.
func (o *Options) splitBrainWarning(g *v1alpha1.SQLServerAvailabilityGroup) string {
	holder := g.Status.PrimaryReplica
	if a := g.Status.Authority; a != nil && a.Holder != "" {
		holder = a.Holder
	}

	silent := false
	var others []string
	for _, r := range g.Status.ReplicaStatuses {
		switch {
		case r.Reachable || r.Name == o.To:
		case r.Name == holder:
			silent = true
		case r.AvailabilityMode == v1alpha1.SynchronousCommit:
			others = append(others, r.Name)
		}
	}

	if holder == "" && len(others) > 0 {
		return fmt.Sprintf("the last primary is not known and may be %s: if only the network is down, "+
			"it may keep accepting writes beside %s, and those are lost too. First make sure that it is stopped",
			strings.Join(others, " or "), o.To)
	}

	if !silent || len(others) == 0 {
		return ""
	}

	return fmt.Sprintf("%[1]s and %[2]s do not respond: if only the network is down, %[1]s keeps accepting writes "+
		"beside %[3]s, and those are lost too. First make sure that %[1]s is stopped",
		holder, strings.Join(others, ", "), o.To)
}

// listCandidates are the operator's own verdicts from the status. The replica to which the user wants to switch over
// can have failoverMode Manual.
func listCandidates(g *v1alpha1.SQLServerAvailabilityGroup, to string) []change.Candidate {
	var rows []change.Candidate
	for _, r := range g.Status.ReplicaStatuses {
		_, why := ag.SplitRefusal(r.FailoverRefusal)
		row := change.Candidate{
			Name:  r.Name,
			Role:  r.Role,
			Ready: cluster.CouldTakeOver(&r) || (r.Name == to && why == advice.FailoverModeManual),
		}
		if !row.Ready {
			row.Refusal = r.FailoverRefusal
		}

		if r.Name == g.Status.PrimaryReplica {
			row.Ready = false
			row.Refusal = "already the primary"
		} else if !row.Ready && row.Refusal == "" {
			row.Refusal = "no status yet"
		}

		rows = append(rows, row)
	}

	return rows
}

// dryRun prints the verdict of the operator's rules on every replica, and the plan. Its exit code is that of
// the real call.
func (o *Options) dryRun(ctx context.Context, r *change.Result) error {
	g := o.Group
	r.Replicas = listCandidates(g, o.To)

	r.Result = change.ResultDryRun
	r.To, r.UnderWay = o.expectedTarget(r.Replicas), currentActivity(g)
	if !o.Direct { // else everything was looked at just now
		r.Outdated = o.whyStatusOutdated(ctx)
	}

	q := o.newRequest(ctx)
	p := o.buildPlan(ctx)
	o.AddRunning(p)

	r.Request = q
	r.Plan = p.Lines
	if o.Output.Text() {
		fmt.Fprintf(o.Streams.Out, "%s/%s: primary %s\n", g.Namespace, g.Name, cmp.Or(g.Status.PrimaryReplica, "none"))

		if r.Outdated != "" {
			fmt.Fprintf(o.Streams.Out, "possibly out of date: %s\n", r.Outdated)
		}

		for _, c := range r.Replicas {
			what := "can take over without data loss"
			if !c.Ready {
				what = "refused  " + c.Refusal
			}

			fmt.Fprintf(o.Streams.Out, "  %-15s  %-10s  %s\n", c.Name, cmp.Or(c.Role, "-"), what)
		}

		for _, l := range formatActivity(r.UnderWay, o.Factory.Clock().Now()) {
			fmt.Fprintf(o.Streams.Out, "%s\n", l)
		}

		if o.DryRun == change.DryRunClient {
			fmt.Fprintf(o.Streams.Out, "would send: %s\n", q.String())
		}
	}

	if o.isAlreadyPrimary() {
		if o.Output.Text() {
			fmt.Fprintf(o.Streams.Out, "%s is already the primary\n", o.To)
		}

		r.To = o.To

		return nil
	}

	if o.Output.Text() && (r.To != "" || o.maxLossSeconds != 0) {
		o.WritePlan(o.Streams.Out, p)
	}

	if o.DryRun == change.DryRunServer {
		if err := o.Place(ctx, q); err != nil {
			return err
		}
	}

	if r.To == "" && o.maxLossSeconds == 0 {
		return exit.Errorf(exit.Refused, "", "no replica can take over without data loss")
	}

	if o.Output.Text() {
		what := "would promote " + r.To
		if op := change.Operation(g); op != nil && o.To == "" {
			what = "the request would wait: " + r.To + " is being promoted"
		}

		if o.maxLossSeconds != 0 {
			what = "would force failover to " + o.To + " after you confirm with the name of the group"
		}

		fmt.Fprintf(o.Streams.Out, "%s; nothing was changed\n", what)
	}

	return nil
}

package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

func (d *Document) addProblem(reason, message string, fix ...string) {
	d.Problems = append(d.Problems, Problem{
		Code:    reasons.Code(reason),
		Reason:  reason,
		Message: message,
		Fix:     append([]string{}, fix...),
		Topic:   "",
	})
}

// addProblems lists what needs attention, each with the commands to run next.
func (d *Document) addProblems(in Input) {
	g := in.Group
	if in.isOperatorDown() {
		d.addProblem("OperatorSilent",
			fmt.Sprintf("the operator in namespace %s has no ready pod: the group is not monitored, "+
				"and its reported state may be out of date", in.Operator.Namespace),
			in.Self.Kubectl("get pods -n %s", in.Operator.Namespace), in.Self.Name+" explain OperatorSilent")
	}

	d.addOutdatedProblem(in)

	d.Problems = append(d.Problems, problemsInStatus(server.Of(g), in.Self, in.Taints, d.isStatusUntrusted(in))...)
	if d.Paused != nil {
		d.addProblem(v1alpha1.ReasonPaused, d.Paused.problemMessage(), in.Self.Command("resume", g.Name))
	}

	d.addReplicaProblems(in)
	d.addLogHeldProblems(in)
	d.Problems = withDeclaredProblems(d.Problems, server.Of(g), in.Declared, in.Logins, in.Self)
}

// problemMessage returns the message of the problem that reports a pause.
func (p *Pause) problemMessage() string {
	text := "reconciliation is paused"
	effect := "no failover, no recovery, and pods that terminate are not recreated"
	if p.waitsFor != "" {
		text = "a pause was requested"
		effect = "it begins when " + p.waitsFor + " is back, and the operator keeps working until then"
	}

	if p.By != "" {
		text += " by " + p.By
	}

	if p.Reason != "" {
		text += fmt.Sprintf(": %q", p.Reason)
	}

	return text + "; " + effect
}

func (d *Document) addReplicaProblems(in Input) {
	name := in.Group.Name
	if p := primaryReport(in.Reports); p != nil && len(p.Unusable) > 0 {
		d.addProblem(
			v1alpha1.ReasonDatabaseUnusable,
			"on "+p.Replica+": "+strings.Join(p.Unusable, ", "),
			in.Self.Command("logs", name, p.Replica, "--errorlog"),
		)
	}

	for _, s := range d.Seeding {
		for _, x := range s.Databases {
			if x.Failure == "" {
				continue
			}

			text := fmt.Sprintf("%s on %s: attempt %d failed, '%s'",
				x.Database, s.Replica, max(1, x.Attempts), x.Failure)
			if x.State == "retry" || x.State == "copying" {
				text = fmt.Sprintf("%s on %s: attempt %d failed, '%s'; retrying",
					x.Database, s.Replica, max(1, x.Attempts-1), x.Failure)
			}

			d.addProblem("SeedingFailed", text)
		}
	}

	for _, r := range d.Replicas {
		switch {
		case r.Fenced:
			text := r.Name + " is fenced"
			if r.FencedBy != "" {
				text += " by " + r.FencedBy
			}

			if r.FenceReason != "" {
				text += fmt.Sprintf(": %q", r.FenceReason)
			}

			d.addProblem("ReplicaFenced", text, in.Self.Command("fence off", name, r.Name))
		case r.Message != "":
			d.addSharedReplicaProblem(in, r.Message, in.Self.Command("logs", name, r.Name))
		case r.Waiting != "" && !r.Ready && v1alpha1.Phase(d.Phase) != v1alpha1.PhaseBlocked:
			d.addSharedReplicaProblem(in, r.Waiting, in.Self.Command("events", name))
		}
	}
}

// addSharedReplicaProblem reports a problem once for all replicas that have it, unless a problem of the whole
// group includes it.
func (d *Document) addSharedReplicaProblem(in Input, text, fix string) {
	var names []string
	for _, r := range d.Replicas {
		if r.Message == text || (r.Message == "" && r.Waiting == text && !r.Ready) {
			names = append(names, r.Name)
		}
	}

	cause := strings.TrimSuffix(strings.TrimPrefix(text, pendingPodPrefix), ".")
	message, more := in.Taints.extendProblem(in.Self, humanize.Names(names)+": "+text, []string{fix})
	for _, p := range d.Problems {
		if strings.Contains(p.Message, cause) && strings.Contains(p.Message, humanize.Names(names)) {
			return
		}
	}

	d.addProblem("ReplicaInTrouble", message, more...)
}

// addLogHeldProblems adds a problem for each replica that prevents the truncation of transaction logs on the primary.
func (d *Document) addLogHeldProblems(in Input) {
	p := primaryReport(in.Reports)
	if p == nil {
		return
	}

	held := []string{}
	for _, c := range p.CopiesOf(p.Replica) {
		if c.LogReuse == "AVAILABILITY_REPLICA" {
			held = append(held, c.Database)
		}
	}

	if len(held) == 0 {
		return
	}

	for _, r := range d.Replicas {
		why := ""
		switch {
		case r.Fenced:
			why = "is fenced"
		case strings.HasPrefix(r.State, "seeding"):
			why = "is being seeded"
		case r.Role == "PRIMARY" || r.Mode == "config":
			continue
		case r.Ready && slices.ContainsFunc(p.CopiesOf(r.Name), func(c managerapi.Copy) bool { return c.Suspended }):
			why = "has suspended databases"
		case r.State != "synchronized" && r.State != "synchronizing":
			why = "is " + r.State
		default:
			continue
		}

		text := fmt.Sprintf("the transaction log of %s cannot be truncated while %s %s",
			strings.Join(held, ", "), r.Name, why)
		if r.SendQueue != nil && *r.SendQueue > 0 {
			text += ": " + humanize.Size(*r.SendQueue) + " not sent"
		}

		d.addProblem("LogHeld", text)
	}
}

// setRefusals lists for each replica why the operator does not promote it, while a failover is blocked or in progress.
func (d *Document) setRefusals(in Input) {
	phase := v1alpha1.Phase(d.Phase)
	if phase != v1alpha1.PhaseBlocked && phase != v1alpha1.PhaseFailingOver {
		return
	}

	for _, c := range d.Conditions {
		if c.Type == v1alpha1.ConditionFailoverBlocked && c.Status == "True" {
			d.BlockedReason = c.Reason
			d.BlockedSince = c.Since
		}
	}

	if d.BlockedReason == v1alpha1.ReasonVolumeLost {
		return // there is no candidate to refuse
	}

	named := map[string]bool{}
	if m := in.Group.Status.Memory; m != nil {
		for _, b := range m.Blocks {
			named[b.Replica] = true
			d.Refusals = append(d.Refusals, Refusal{
				Replica: b.Replica,
				Rule:    b.Rule,
				Reason:  b.Reason,
				Message: b.Message,
			})
		}
	}

	for _, r := range d.Replicas {
		if named[r.Name] || r.Mode == "config" || r.Role == "PRIMARY" {
			continue
		}

		rule, message := splitRule(r.Refusal)
		if r.Refusal == "" && r.IfPromoted != ag.IfPromotedNoLoss {
			continue
		}

		d.Refusals = append(d.Refusals, Refusal{
			Replica: r.Name,
			Rule:    rule,
			Reason:  reasons.Code(rule),
			Message: message,
		})
	}
}

// defaultEndpointPort is the default of spec.endpointPort.
const defaultEndpointPort = 5022

// notJoined is the state of a server that has no replica of the group.
const notJoined = "not joined"

// setAdvice lists the ways to unblock a failover, safest first.
func (d *Document) setAdvice(in Input) {
	if v1alpha1.Phase(d.Phase) != v1alpha1.PhaseBlocked {
		return
	}

	add := func(text string, details []string, commands ...string) {
		if details == nil {
			details = []string{}
		}

		d.Advice = append(d.Advice, Advice{Text: text, Details: details, Commands: append([]string{}, commands...)})
	}

	if d.BlockedReason == v1alpha1.ReasonVolumeLost {
		return // no replica has a copy; the condition's message has the way out
	}

	if d.BlockedReason == ag.ReasonCrashLoopDelay {
		add("Wait for the primary to restart, or fail over now. No data is lost.",
			nil, in.Self.Command("failover", in.Group.Name))

		return
	}

	var back, blank, details, causes []string
	waiting := map[string][]string{}
	for _, r := range d.Replicas {
		if r.Ready && r.State == notJoined {
			blank = append(blank, r.Name)
			continue
		}

		if r.Ready && r.Role != "?" && r.Role != "(primary)" {
			continue
		}

		if r.Role == "(primary)" {
			back = append([]string{r.Name}, back...)
		} else {
			back = append(back, r.Name)
		}

		if r.Waiting != "" && !slices.Contains(causes, r.Waiting) {
			causes = append(causes, r.Waiting)
		}

		waiting[r.Waiting] = append(waiting[r.Waiting], r.Name)
	}

	for _, c := range causes {
		details = append(details, humanize.Names(waiting[c])+": "+c)
	}

	if len(back) > 0 {
		add("Bring "+strings.Join(back, " or ")+" back. No data is lost.", details)
	}

	if len(blank) > 0 {
		add("Bring back the old data volume of "+strings.Join(blank, " or ")+", if it was replaced. No data is lost.",
			[]string{"The present volume lacks the availability group, but may have databases: keep it."})
	}

	if d.BlockedReason == ag.ReasonCommitPending || d.BlockedReason == ag.ReasonCommitsWait {
		// The primary runs and has every commit: forcing another replica would lose data for nothing.
		if len(back)+len(blank) == 0 &&
			slices.ContainsFunc(d.Replicas, func(r ReplicaRow) bool { return r.State == "disconnected" }) {
			port := cmp.Or(in.Group.Spec.EndpointPort, defaultEndpointPort)
			add(fmt.Sprintf("Check the network between the pods: port %d must be open both ways. No data is lost.",
				port), nil,
				in.Self.Kubectl("get networkpolicies -n %s", d.Namespace))
		}

		return
	}

	if d.BlockedReason == ag.ReasonPromotionRefused {
		add("Remove the cause that SQL Server names in its log; the operator keeps trying. No data is lost.",
			nil, in.Self.Command("logs", in.Group.Name))

		if d.suggestedForceTarget() == nil {
			return // the running operation would refuse a forced failover
		}
	}

	best := d.suggestedForceTarget()
	// without a Lease, only the failover that the block names is accepted
	if best == nil && d.BlockedReason != ag.ReasonAuthorityLost {
		best = d.bestForceTarget()
	}

	if best == nil {
		if d.refusesEveryForcedFailover() {
			add("If no replica can come back, recover a new group from the backups or from a remaining copy. "+
				"Data can be lost.", nil, advice.Explain(ag.ReasonNoSafeCandidate))
		}

		return
	}

	lag := "unknown"
	if best.Lag != nil {
		lag = humanize.Seconds(*best.Lag)
	}

	var cost []string
	if d.BlockedReason == ag.ReasonAbandonedHistory && best.Refusal != "" {
		cost = []string{best.Name + ": " + best.Refusal}
	}

	add("Force failover to "+best.Name+" and accept data loss (last known lag: "+lag+").",
		cost, in.Self.Command("failover", in.Group.Name, "--to", best.Name, "--allow-data-loss"))
}

// refusesEveryForcedFailover reports whether the operator refuses a forced failover to every secondary.
func (d *Document) refusesEveryForcedFailover() bool {
	return !slices.ContainsFunc(d.Replicas, func(r ReplicaRow) bool {
		return r.ForceRefusal == "" && r.Role != "(primary)" && r.Mode != "config"
	})
}

// suggestedForceTarget returns the replica that the operator's message suggests for a forced failover, or nil.
func (d *Document) suggestedForceTarget() *ReplicaRow {
	for _, x := range d.Refusals {
		for _, name := range advice.ForceTargets(x.Message) {
			if i := slices.IndexFunc(d.Replicas, func(r ReplicaRow) bool {
				return r.Name == name && r.ForceRefusal == ""
			}); i >= 0 {
				return &d.Replicas[i]
			}
		}
	}

	return nil
}

// bestForceTarget returns the best target for a forced failover, or nil. Like the operator, it prefers a synchronous replica
// to an asynchronous one.
func (d *Document) bestForceTarget() *ReplicaRow {
	var best *ReplicaRow
	for i := range d.Replicas {
		r := &d.Replicas[i]
		if r.ForceRefusal != "" || r.Refusal == "" || r.Role == "(primary)" || r.Mode == "config" || r.Fenced {
			continue
		}

		if best == nil || (best.Mode == "async" && r.Mode == "sync") {
			best = r
		}
	}

	return best
}

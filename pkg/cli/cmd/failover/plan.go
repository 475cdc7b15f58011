package failover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// buildPlan returns the plan that the user confirms: the checks of the candidates, and the consequences of the
// switchover or forced failover.
func (o *Options) buildPlan(ctx context.Context) *change.Plan {
	group := o.Group
	to := o.requestTarget()
	verb := "Switch over"

	if to == "" {
		to = "the best candidate"
	}

	if o.isForced() {
		verb = "Force failover of"
	}

	plan := &change.Plan{
		Title:            planTitle(verb, group, to),
		Level:            change.Outage,
		ConfirmationText: group.Name,
	}
	o.addUnwrittenStatus(plan)

	for _, candidate := range o.listCandidates() {
		if candidate.Name == group.Status.PrimaryReplica || (o.To != "" && candidate.Name != o.To) {
			continue
		}

		switch {
		case !candidate.Ready && o.isForced() && o.refusalOffersForce(candidate.Name):
			plan.Add("checks", "%s cannot take over without data loss; for the cause and any safer way, see %s",
				candidate.Name, o.Command("status", o.Name))
		case !candidate.Ready:
			plan.Add("checks", "%s cannot take over without data loss: %s",
				candidate.Name, o.DescribeRefusal(candidate.Refusal))
		case o.isForced():
			// Only the line about the loss says what the target has.
		default:
			plan.Add("checks", "%s", o.describeChance(candidate.Name))
		}
	}

	if safe := o.safeAlternatives(); len(safe) > 0 {
		plan.Add("instead", "%s can take over without data loss: %s",
			strings.Join(safe, " or "), o.Command("failover", o.Name))
	}

	if objection := o.forecastAnswer().Objection; objection != "" {
		plan.Add("risk", "%s is forced only if the operator finds it fit; its last check says: %s",
			o.To, o.DescribeRefusal(objection))
	}

	if o.isRecordLost {
		plan.Add("checks", "the record of who may write is lost: the request is checked once that is recreated")
	}

	if o.Direct {
		plan.Add("direct", "this command performs the failover: do not interrupt it")
	}

	if o.isForced() {
		o.addForcedFailoverEffects(plan)
	} else {
		o.addSwitchoverEffects(ctx, plan)
	}

	o.addOutcome(plan)

	return plan
}

// safeAlternatives returns the replicas that can take over without data loss, if the target of a forced failover cannot.
// A status that may be out of date vouches for none.
func (o *Options) safeAlternatives() []string {
	keepsPrimary := o.To == o.Group.Status.PrimaryReplica
	if !o.isForced() || keepsPrimary || o.LacksOperator || o.isOutdated {
		return nil
	}

	var safe []string
	for _, candidate := range o.listCandidates() {
		if candidate.Ready {
			safe = append(safe, candidate.Name)
		}
	}

	if slices.Contains(safe, o.To) {
		return nil
	}

	return safe
}

// addOutcome adds to the plan whether the new primary can commit, and who can take over from it.
func (o *Options) addOutcome(plan *change.Plan) {
	answer := o.forecastAnswer()
	if answer.Target == "" {
		return
	}

	outcome := answer.After.Outcome()
	change.AddWritesAfterwards(plan, outcome)

	switch {
	case answer.IsForced:
		// The plan has said already that no replica can take over.
	case o.isOutdated && len(outcome.Successors) > 0:
		// They may have failed since.
	case answer.IsBestCase && len(outcome.Successors) > 0:
		o.AddSuccessors(plan, "afterwards at most", outcome)
	default:
		o.AddSuccessors(plan, "afterwards", outcome)
	}
}

// describeChance says whether the operator would promote a replica against which the status has nothing.
func (o *Options) describeChance(name string) string {
	if o.LacksOperator || o.isOutdated {
		return name + " could be promoted when the operator last reported, which may be out of date"
	}

	answer := o.state().Request(ag.Request{Target: name})
	if !answer.IsElectionOpen {
		return name + " has every commit and can be promoted"
	}

	text := name + " is promoted only if the operator finds it the best candidate"
	if answer.Rival != "" && name == o.To {
		text += "; with equal transaction logs " + answer.Rival + " wins, and the request is refused"
	}

	return text
}

// addSwitchoverEffects adds the consequences of a switchover to the plan.
func (o *Options) addSwitchoverEffects(ctx context.Context, plan *change.Plan) {
	group := o.Group
	from := cmp.Or(group.Status.PrimaryReplica, "the last primary")
	plan.Add("effect", "writes stop %s; sessions on %s are closed", change.DescribeExpectedOutage(group), from)

	// With an unreachable primary this is a failover, which waits for no timeout.
	if primary := cluster.StatusOf(group, group.Status.PrimaryReplica); primary != nil && primary.Reachable {
		o.AddOutage(ctx, plan, o.expectedTarget(o.listCandidates()))
	}

	plan.Add("loss", "%s: the switchover is refused unless the target has every commit", switchoverLoss(group))
	plan.Add("after", "%s becomes a secondary", from)
	o.addVersionEffects(plan)
	o.AddLeftBehind(plan)
}

// switchoverLoss says what a switchover loses.
func switchoverLoss(group *v1alpha1.SQLServerAvailabilityGroup) string {
	if len(server.DatabasesLeftBehind(group)) > 0 {
		return "none in the databases of the group"
	}

	return "none"
}

// addForcedFailoverEffects adds the consequences and risks of a forced failover to the plan.
func (o *Options) addForcedFailoverEffects(plan *change.Plan) {
	group := o.Group
	failoverWait := group.Spec.AutomaticFailover.Timing.Effective().D()

	plan.Raise(change.Loss)
	plan.Add("effect",
		"sessions are closed; the old primary is fenced first; if it does not respond, this takes up to %s",
		humanize.Duration(failoverWait))
	plan.Add("loss", "%s", o.lossText(group))

	if suggested := o.suggestedForceTargets; len(suggested) > 0 && suggested[0] != o.To {
		plan.Add("risk", "the operator suggests %s first, which can have commits that %s lacks", suggested[0], o.To)
	}

	memory := cmp.Or(group.Status.Memory, &v1alpha1.MemoryStatus{})
	// An encrypted database opens only on a replica that holds its certificate.
	for _, certificate := range memory.Certificates {
		if certificate.Grouped && !slices.Contains(certificate.Holders, o.To) {
			plan.Add("risk",
				"%s will not open on %s without certificate 0x%s, which it has not reported; bring back %s first, "+
					"or create the certificate from your backup of it",
				strings.Join(append([]string{certificate.Database}, certificate.Others...), ", "), o.To,
				certificate.Thumbprint,
				strings.Join(certificate.Holders, " or "))
		}
	}

	if warning := o.splitBrainWarning(group); warning != "" {
		plan.Add("risk", "%s", warning)
	}

	after := "the other replicas are suspended and cannot take over until they are resumed or reseeded"
	if o.canSwitchOver(group) {
		after = "if it is forced, " + after
	}

	plan.Add("after", "%s", after)

	if effect, patch := server.SynchronousPatch(group, o.To); patch != "" {
		plan.Add("then", "no secondary becomes synchronized under an asynchronous primary; %s: %s%s",
			effect, patch, o.Factory.Program().ClusterFlags)
	}

	if group.AlwaysNeedsSecondary() && group.SynchronousReplica(o.To) != "" {
		plan.Add(
			"writes",
			"if it is forced, the spec's durability can stop them until a secondary is synchronized",
		)
	}

	o.addVersionEffects(plan)

	if o.To != group.Status.PrimaryReplica {
		o.AddLeftBehind(plan)
	}
}

// planTitle returns a title such as "Switch over sales/demo: demo-0 -> demo-1".
func planTitle(verb string, group *v1alpha1.SQLServerAvailabilityGroup, target string) string {
	if group.Status.PrimaryReplica == "" {
		return fmt.Sprintf("%s %s/%s to %s (it has no primary now)", verb, group.Namespace, group.Name, target)
	}

	return fmt.Sprintf("%s %s/%s: %s -> %s", verb, group.Namespace, group.Name, group.Status.PrimaryReplica, target)
}

// lossText describes, for the plan, which commits a forced failover to the replica of --to may lose. If the amount
// cannot be known, the text says so, and adds the state of the target's databases or since when there is no primary.
func (o *Options) lossText(group *v1alpha1.SQLServerAvailabilityGroup) string {
	if o.To == group.Status.PrimaryReplica && o.To != "" {
		// A block offers a second target if another replica was promoted manually and may have commits of its own.
		if slices.ContainsFunc(o.suggestedForceTargets, func(name string) bool { return name != o.To }) {
			return "the commits that it lacks, such as those of a replica that was promoted manually"
		}

		return "none: it is the last primary and has every acknowledged commit"
	}

	loss := "an unknown number of acknowledged commits"
	if o.maxLossSeconds > 0 {
		loss = fmt.Sprintf("up to %ds of acknowledged commits; refused if it may be more", o.maxLossSeconds)
	}

	if o.canSwitchOver(group) {
		return fmt.Sprintf("%s if %s is still synchronized, because the operator then switches over; otherwise %s",
			switchoverLoss(group), o.To, loss)
	}

	if group.Status.PrimaryReplica == "" {
		since := ""
		available := meta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionAvailable)
		if available != nil && available.Status != metav1.ConditionTrue {
			since = " since " + humanize.RFC3339(available.LastTransitionTime.Time)
		}

		return loss + "; no primary" + since
	}

	var databases []string
	if target := cluster.StatusOf(group, o.To); target != nil {
		for _, database := range target.Databases {
			databases = append(databases,
				fmt.Sprintf("%s is %s", database.Name, cmp.Or(database.SynchronizationState, "in an unknown state")))
		}

		if len(databases) >= ag.MaxListedDatabases {
			databases = append(databases, "and more may be behind")
		}
	}

	if len(databases) > 0 {
		loss += "; on " + o.To + " " + strings.Join(databases, ", ")
	}

	return loss
}

// canSwitchOver reports whether the primary responds and the replica of --to can take over without data loss. The
// operator then makes an ordinary switchover, even if the request allows a forced failover.
func (o *Options) canSwitchOver(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	primary := cluster.StatusOf(group, group.Status.PrimaryReplica)
	if primary == nil || !primary.Reachable {
		return false
	}

	return slices.ContainsFunc(o.listCandidates(), func(c change.Candidate) bool {
		return c.Name == o.To && c.Ready
	})
}

// splitBrainWarning returns a warning if a forced failover could leave two primaries, or "". The danger exists when the
// old primary and a synchronous secondary are both unreachable. If they are only cut off from the network, the two keep
// accepting writes.
func (o *Options) splitBrainWarning(group *v1alpha1.SQLServerAvailabilityGroup) string {
	lastPrimary := group.Status.PrimaryReplica
	if authority := group.Status.Authority; authority != nil && authority.Holder != "" {
		lastPrimary = authority.Holder
	}

	primaryUnreachable := false
	var unreachableSecondaries []string
	for _, replica := range group.Status.ReplicaStatuses {
		switch {
		case replica.Reachable || replica.Name == o.To:
			continue
		case replica.Name == lastPrimary:
			primaryUnreachable = true
		case replica.AvailabilityMode == v1alpha1.SynchronousCommit:
			unreachableSecondaries = append(unreachableSecondaries, replica.Name)
		}
	}

	if lastPrimary == "" && len(unreachableSecondaries) > 0 {
		return fmt.Sprintf("the last primary is not known and may be %s: if only the network is down, "+
			"it may keep accepting writes beside %s, and those are lost too. First make sure that it is stopped",
			strings.Join(unreachableSecondaries, " or "), o.To)
	}

	if !primaryUnreachable || len(unreachableSecondaries) == 0 {
		return ""
	}

	return fmt.Sprintf("%[1]s and %[2]s do not respond: if only the network is down, %[1]s keeps accepting writes "+
		"beside %[3]s, and those are lost too. First make sure that %[1]s is stopped",
		lastPrimary, strings.Join(unreachableSecondaries, ", "), o.To)
}

// listCandidates says of each replica whether it can take over on request, without data loss. A replica whose
// failoverMode is Manual counts as ready only if the user names it as the target.
func (o *Options) listCandidates() []change.Candidate {
	state := o.state()

	var candidates []change.Candidate
	for _, replica := range o.Group.Status.ReplicaStatuses {
		refusal := o.whyCannotTakeOver(state, &replica)
		candidates = append(candidates,
			change.Candidate{Name: replica.Name, Role: replica.Role, Ready: refusal == "", Refusal: refusal})
	}

	return candidates
}

// whyCannotTakeOver returns why a request without data loss would not promote the replica, or "".
//
// The verdict in the status is about a failure of the primary. A switchover needs no quorum, so it can be possible
// although that verdict is no.
func (o *Options) whyCannotTakeOver(state forecast.State, replica *v1alpha1.ReplicaStatus) string {
	isManual := server.TakesOverOnlyByName(replica)
	isFitByStatus := cluster.CouldTakeOver(replica) || isManual

	answer := state.Request(ag.Request{Target: replica.Name})

	switch {
	case replica.Name == o.Group.Status.PrimaryReplica:
		return "already the primary"
	case isManual && replica.Name != o.To:
		return replica.FailoverRefusal
	case answer.Target != "":
		return ""
	case isFitByStatus:
		return answer.Refusal // The status may be older than a fence.
	}

	return cmp.Or(replica.FailoverRefusal, replica.Message, "no status yet")
}

// printGroupState prints the primary, the verdict on each replica and the operator's activity for a dry run.
func (o *Options) printGroupState(result *change.Result) {
	group := o.Group
	fmt.Fprintf(
		o.Streams.Out, "%s/%s: primary %s\n", group.Namespace, group.Name, cmp.Or(group.Status.PrimaryReplica, "none"),
	)

	if result.Outdated != "" {
		fmt.Fprintf(o.Streams.Out, "possibly out of date: %s\n", result.Outdated)
		fmt.Fprintln(o.Streams.Out, "these replicas may have failed since; add --direct to ask them now")
	}

	for _, candidate := range result.Replicas {
		verdict := o.describeVerdict(candidate)
		fmt.Fprintf(o.Streams.Out, "  %-15s  %-10s  %s\n", candidate.Name, cmp.Or(candidate.Role, "-"), verdict)
	}

	for _, line := range formatActivity(result.UnderWay, o.Factory.Clock().Now()) {
		fmt.Fprintf(o.Streams.Out, "%s\n", line)
	}
}

// describeVerdict says whether a replica can take over. If only a switchover can promote it, the text
// says why a failover cannot.
func (o *Options) describeVerdict(candidate change.Candidate) string {
	if !candidate.Ready {
		return "refused  " + o.DescribeRefusal(candidate.Refusal)
	}

	if o.isOutdated {
		return "not checked; it could take over when the operator last reported"
	}

	verdict := "can take over " + server.TakeoverCost(server.DatabasesLeftBehind(o.Group))
	if status := cluster.StatusOf(o.Group, candidate.Name); !cluster.CouldTakeOver(status) {
		return verdict + ", but not if the primary fails: " + o.DescribeRefusal(status.FailoverRefusal)
	}

	return verdict
}

// dryRun implements --dry-run. It prints which replicas can take over and why the others cannot, and then the plan. It
// changes nothing. refusal is the error with which a real run would end, or nil, and is returned after the replicas.
func (o *Options) dryRun(ctx context.Context, result *change.Result, refusal error) error {
	result.Result = change.ResultDryRun
	result.Replicas = o.listCandidates()
	result.To = o.expectedTarget(result.Replicas)
	result.UnderWay = currentActivity(o.Group)
	result.Outdated = o.whyStatusOutdated(ctx)
	o.isOutdated = o.isOutdated || result.Outdated != "" || o.LacksOperator

	request := o.newRequest(ctx)
	plan := o.buildPlan(ctx)
	o.AddRunningWork(plan)

	result.Request = request
	result.Plan = plan.Lines
	if o.Output.IsText() {
		o.printGroupState(result)
	}

	if refusal != nil {
		return refusal
	}

	if o.hasNothingToDo() {
		result.To = o.To
		o.printDryRunLine("%s is already the primary", o.To)

		return nil
	}

	if o.Direct {
		if err := o.checkNoOperatorRuns(ctx, result); err != nil {
			return err
		}
	}

	if o.DryRun == change.DryRunClient {
		o.printDryRunLine("would send: %s", request.String())
	}

	if o.Output.IsText() {
		o.WritePlan(o.Streams.Out, plan)
	}

	// In a server dry run, the API server only validates this write.
	if o.DryRun == change.DryRunServer {
		if err := o.WriteRequest(ctx, request); err != nil {
			return err
		}
	}

	conclusion := o.describeConclusion(result.To)
	if o.LacksOperator {
		conclusion = "would wait until an operator runs; then: " + conclusion
	}

	o.printDryRunLine("%s; nothing was changed", conclusion)

	return nil
}

// describeConclusion says what a real run would do. target is the replica that can take over without data loss.
func (o *Options) describeConclusion(target string) string {
	if o.maxLossSeconds > 0 {
		limit := humanize.Duration(time.Duration(o.maxLossSeconds) * time.Second)

		return fmt.Sprintf("would force failover to %s after you confirm with the name of the group, "+
			"but only if the operator finds it at most %s behind", o.To, limit)
	}

	if o.isForced() {
		return "would force failover to " + o.To + " after you confirm with the name of the group"
	}

	if o.evidence.WhyUnwritten != "" {
		return "would ask the operator, which refuses unless the target can take over"
	}

	if op := change.Operation(o.Group); op != nil {
		return "the request would wait: " + op.Target + " is being promoted"
	}

	if o.isRecordLost {
		return "would try to recreate the lost record of who may write, and then check the request"
	}

	if o.isOutdated {
		return "would ask the operator, which refuses unless it finds the target fit"
	}

	if rival := o.forecastAnswer().Rival; rival != "" {
		return fmt.Sprintf("the request would be refused, unless %s has more transaction log than %s", target, rival)
	}

	return "would promote " + target
}

// printDryRunLine prints a line of a dry run, unless the output is a document.
func (o *Options) printDryRunLine(format string, args ...any) {
	if o.Output.IsText() {
		fmt.Fprintf(o.Streams.Out, format+"\n", args...)
	}
}

package scale

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

func isSynchronous(r v1alpha1.AGReplicaSpec) bool {
	return r.AvailabilityMode == v1alpha1.SynchronousCommit || r.AvailabilityMode == ""
}

func isWitness(r v1alpha1.AGReplicaSpec) bool {
	return r.AvailabilityMode == v1alpha1.ConfigurationOnly
}

func countReplicas(list []v1alpha1.AGReplicaSpec, match func(v1alpha1.AGReplicaSpec) bool) int {
	return len(slices.DeleteFunc(slices.Clone(list), func(r v1alpha1.AGReplicaSpec) bool { return !match(r) }))
}

func (o *Options) newPlan() *change.Plan {
	group := o.Group

	return &change.Plan{
		Title: fmt.Sprintf("Scale %s/%s from %d to %s",
			group.Namespace, group.Name, len(group.Replicas()), humanize.Count(o.Replicas, "replica")),
		Level:            change.Outage,
		ConfirmationText: group.Name,
	}
}

// scaleCommand returns the command that scales the group to this number of replicas.
func (o *Options) scaleCommand(replicas int) string {
	return o.Command("scale", o.Name, "--replicas", strconv.Itoa(replicas))
}

// planAddition returns the plan for adding replicas.
func (o *Options) planAddition() *change.Plan {
	group := o.Group
	plan := o.newPlan()

	currentCount := len(group.Replicas())
	var newNames []string
	for i := currentCount; i < o.Replicas; i++ {
		newNames = append(newNames, group.ReplicaName(i))
	}

	mode := "synchronous"
	if !isSynchronous(o.addedReplicas(group)[0]) {
		mode = "asynchronous"
	}

	plan.Add("new", "%s: %s, each with a pod and %s; a volume that was kept from a removal is used again",
		strings.Join(newNames, ", "), mode, describeNewVolumes(group))

	state := forecast.Of(group)
	meanwhile := "the primary cannot truncate its transaction log until the new replicas have caught up"
	if now := state.Outcome(); now.Writes == forecast.WritesContinue && !now.IsUnchecked {
		meanwhile = "clients keep writing, and " + meanwhile
	}

	plan.Add("effect", "every database is seeded from the primary, one replica at a time; %s", meanwhile)

	if mode == "synchronous" {
		plan.Add("commits", "once they have caught up, commits may wait for them")
	}

	desired := group.DeepCopy()
	desired.Spec.Replicas = o.desiredReplicas(group)
	outcome := state.Add(desired).Outcome()
	change.AddWritesAfterwards(plan, outcome)
	o.AddSuccessors(plan, "afterwards", outcome)

	fenced, _ := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
	for _, fence := range fenced {
		if slices.Contains(newNames, fence.Replica) {
			plan.Add("fenced", "%s is still fenced, and joins only after: %s",
				fence.Replica, o.Command("fence off", o.Name, fence.Replica))
		}
	}

	plan.Add("undo", "%s", o.scaleCommand(currentCount))

	return plan
}

// planKeepingReplicas returns the plan for keeping replicas that the group has and the spec no longer lists.
func (o *Options) planKeepingReplicas() *change.Plan {
	group := o.Group
	plan := &change.Plan{
		Title: fmt.Sprintf("Keep %s/%s at %s", group.Namespace, group.Name, humanize.Count(o.Replicas, "replica")),
		Level: change.Reversible,
		Undo:  o.scaleCommand(len(group.Spec.Replicas)),
	}
	plan.Add("spec", "lists %s again, with the last settings; a removal in progress is reversed",
		humanize.Names(group.ReplicaNames()[len(group.Spec.Replicas):]))
	plan.Add("undo", "%s", plan.Undo)

	return plan
}

// planRemoval returns the plan for removing replicas: which ones leave, the downtime, what can be lost, and what delays
// the removal. It sets o.losesFiles if the plan warns that files outside the volumes are lost.
func (o *Options) planRemoval(ctx context.Context) *change.Plan {
	group := o.Group
	plan := o.newPlan()
	leaving := o.leavingReplicas()

	for _, name := range slices.Backward(leaving) {
		plan.Add("leaves", "%s", describeLeavingReplica(group, name))
	}

	course := forecast.Of(group).ScaleDown(leaving...)
	plan.Add("downtime", "%s", o.describeDowntime(course))

	switch {
	case course.NeedsRequest:
		o.AddOutage(ctx, plan, course.Target)
	case course.Target != "":
		// The operator's choice also rests on the redo queues, which the status does not have.
		isLeaving := func(name string) bool { return slices.Contains(leaving, name) }
		o.AddOutage(ctx, plan, slices.DeleteFunc(change.SwitchoverTargets(group), isLeaving)...)
	}

	if course.Obstacle != "" {
		plan.Add("waits", "%s", course.Obstacle)
	}

	o.losesFiles = o.mayRemoveOnlyCopy() && o.AddLossOfFiles(plan, "removal")

	losesCopies := o.addLossOfIntactCopies(plan)

	for _, name := range leaving {
		items := server.OnlyOn(group, name)
		losesCopies = losesCopies || len(items) > 0

		o.AddOnlyCopies(plan, name, items, "left on its retained volume")
	}

	if !losesCopies && !o.losesFiles {
		plan.Add("loss", "none")
	}

	o.addRedundancy(plan, course.After)
	o.addPendingRollout(plan)
	o.addReplicasWithLostCommits(plan)

	o.addOutsideDatabases(plan, leaving)

	if slices.Contains(leaving, group.Spec.PreferredPrimary) {
		plan.Add("spec", "preferredPrimary is %s, and is removed from the spec", group.Spec.PreferredPrimary)
	} else if preferred := o.leavingPreferredPrimaries(group); len(preferred) > 0 {
		plan.Add("spec", "preferredPrimaries loses %s", humanize.Names(preferred))
	}

	plan.Add("undo", "with the same volumes: %s", o.undoRemovalCommand())

	return plan
}

// addLossOfIntactCopies names each leaving replica that may have the only intact copy of a database, and reports
// whether there is one. The user must then type the group's name.
func (o *Options) addLossOfIntactCopies(plan *change.Plan) (found bool) {
	for _, name := range o.leavingReplicas() {
		if why := change.WhyMayHaveOnlyIntactCopy(o.Group, name); why != "" {
			found = true

			plan.Add("loss", "%s %s: it may hold acknowledged commits that no other replica has", name, why)
		}
	}

	if found {
		plan.Add("better", "%s", o.SuggestFailoverToIntactCopy())
		plan.Raise(change.Loss)
	}

	return found
}

// undoRemovalCommand returns the command that brings the leaving replicas back. scale adds copies of the last replica
// with data, so a witness or a replica with other settings needs a patch.
func (o *Options) undoRemovalCommand() string {
	replicas := o.Group.Replicas()
	copied := newReplicaLike(replicas[:o.Replicas])

	var operations []string
	needsPatch := false

	for _, replica := range replicas[o.Replicas:] {
		entry, _ := json.Marshal(replica) // It has only strings and a bool.
		operations = append(operations,
			`{"op":"add","path":"/spec/replicas/-","value":`+strings.ReplaceAll(string(entry), "'", `\u0027`)+"}")

		replica.Name = ""
		replica.FailoverMode = replica.EffectiveFailoverMode()
		needsPatch = needsPatch || replica != copied
	}

	if needsPatch {
		return advice.On(o.Namespace, "sqlag", o.Name).Patch(operations...)
	}

	return o.scaleCommand(len(replicas))
}

// addPendingRollout says that a rollout has yet to restart replicas that stay. The removal may be what lets it go on,
// and the rest of the plan describes the group without those restarts.
func (o *Options) addPendingRollout(plan *change.Plan) {
	var outdated []string
	for _, replica := range o.Group.Status.ReplicaStatuses {
		if replica.Outdated && !slices.Contains(o.leavingReplicas(), replica.Name) {
			outdated = append(outdated, replica.Name)
		}
	}

	switch template := o.Group.Status.Template; {
	case template != nil && template.Failure != "":
		plan.Add(
			"rollout",
			"it has stopped, and restarts no other replica; undo its change first: %s",
			template.Failure,
		)
	case len(outdated) > 0:
		plan.Add("rollout", "a rollout is pending, and has yet to restart %s; this plan leaves that out",
			humanize.Names(outdated))
	}
}

// addOutsideDatabases names the databases outside the group that are on a leaving replica, and so block its removal.
func (o *Options) addOutsideDatabases(plan *change.Plan, leaving []string) {
	status := &o.Group.Status
	stays := func(name string) bool { return !slices.Contains(leaving, name) }

	for _, database := range status.OutsideDatabases {
		holders := slices.DeleteFunc(slices.Clone(database.Replicas), stays)
		if database.Reason == v1alpha1.ReasonOnPrimaryOnly && slices.Contains(leaving, status.PrimaryReplica) {
			holders = append(holders, status.PrimaryReplica)
		}

		if len(holders) > 0 {
			plan.Add("waits",
				"database %s on %s is not in the group: while that server responds, it is removed only after you "+
					"add, drop or ignore the database", database.Name, humanize.Names(holders))
		}
	}
}

// addReplicasWithLostCommits adds a line to the plan for each leaving replica that may have commits that a forced
// failover has lost. The operator removes such a replica only after the user has rebuilt it.
func (o *Options) addReplicasWithLostCommits(plan *change.Plan) {
	authority := o.Group.Status.Authority
	if authority == nil {
		return
	}

	for _, name := range o.leavingReplicas() {
		if slices.Contains(authority.MayHoldMore, name) {
			plan.Add("waits", "%s was left behind by a forced failover, and may have commits that the primary lacks: "+
				"it is removed only after you save what you need from it and run: %s",
				name, o.Command("reinit", o.Name, name))
		}
	}
}

// describeLeavingReplica returns the name and state of a replica that is removed, and which of its
// volumes are retained.
func describeLeavingReplica(group *v1alpha1.SQLServerAvailabilityGroup, name string) string {
	replica := cluster.StatusOf(group, name)
	if replica == nil {
		return name
	}

	state := replica.State
	if name == group.Status.PrimaryReplica {
		state = "primary"
	}

	if state != "" {
		name += " (" + state + ")"
	}

	return name + "; " + describeRetainedVolumes(group, replica)
}

// describeDowntime says what downtime a removal causes. There is none unless the primary leaves, which takes a
// switchover.
func (o *Options) describeDowntime(course forecast.ScaleDown) string {
	group := o.Group
	primary := o.Group.Status.PrimaryReplica
	switch {
	case primary == "":
		return "none; the removal starts when the group has a primary"
	case !slices.Contains(o.leavingReplicas(), primary):
		return "none"
	case course.NeedsRequest:
		return "one switchover, which you must request: " + o.Command("failover", o.Name, "--to", course.Target)
	}

	return fmt.Sprintf("one switchover: writes stop %s; sessions on %s are closed",
		change.DescribeExpectedOutage(group), primary)
}

// addRedundancy adds to the plan how a removal weakens failover, the quorum and writes. If no other replica is left
// that could have every commit, it raises the plan's level, so that the user must type the group's name.
func (o *Options) addRedundancy(plan *change.Plan, scaled forecast.State) {
	group := o.Group
	before := group.Replicas()
	after := o.desiredReplicas(group)

	hasData := func(replica v1alpha1.AGReplicaSpec) bool { return !isWitness(replica) }
	leavesOnlyOne := func(match func(v1alpha1.AGReplicaSpec) bool) bool {
		return countReplicas(after, match) == 1 && countReplicas(before, match) > 1
	}

	switch first := group.ReplicaName(0); {
	case leavesOnlyOne(hasData):
		plan.Add("failover", "none: %s is the only copy", first)
		plan.Raise(change.Copy)
	case leavesOnlyOne(isSynchronous):
		plan.Add("failover", "only with data loss: %s is the only synchronous replica", first)
		plan.Raise(change.Copy)
	default:
		o.AddSuccessors(plan, "afterwards", scaled.Outcome())
	}

	change.AddWritesAfterwards(plan, scaled.Outcome())
	o.addLostTolerance(plan, forecast.Of(group).WhenAllIsWell(), scaled.WhenAllIsWell())
}

// addLostTolerance warns in the plan of what the smaller group no longer gives, even when all its replicas are well.
func (o *Options) addLostTolerance(plan *change.Plan, before, after forecast.State) {
	spec := o.Group.Spec
	old := before.Outcome()
	scaled := after.Outcome()

	hasTwoEqualVoters := scaled.Voters == 2 && len(scaled.Synchronized) == 1
	if hasTwoEqualVoters && old.Voters > 2 {
		plan.Add("quorum", "2 of 2 voters: configuration changes need both")
	}

	isNeededForWrites := func(name string) bool { return after.Stop(name).Outcome().Writes == forecast.WritesStop }

	switch {
	case len(scaled.Synchronized) == len(old.Synchronized):
		// Commits wait for the same replicas as before.
	case spec.Durability == v1alpha1.DurabilityRequired &&
		scaled.RequiredSecondaries == 0 &&
		old.RequiredSecondaries > 0:
		plan.Add("writes", "commits no longer wait for a secondary, although durability is Required")
	case slices.ContainsFunc(scaled.Synchronized, isNeededForWrites):
		plan.Add("writes", "blocked whenever one replica is down")
	}
}

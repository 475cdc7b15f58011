package scale

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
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
	g := o.Group

	return &change.Plan{
		Title: fmt.Sprintf("Scale %s/%s from %d to %s",
			g.Namespace, g.Name, len(g.Replicas()), humanize.Count(o.Replicas, "replica")),
		Level: change.Outage,
		Word:  g.Name,
	}
}

func (o *Options) scaleCommand(n int) string {
	return o.Command("scale", o.Name, "--replicas", strconv.Itoa(n))
}

func (o *Options) planUp() *change.Plan {
	g, p := o.Group, o.newPlan()

	have := len(g.Replicas())
	var names []string
	for i := have; i < o.Replicas; i++ {
		names = append(names, g.ReplicaName(i))
	}

	mode := "synchronous"
	if !isSynchronous(o.addedReplicas(g)[0]) {
		mode = "asynchronous"
	}

	p.Add("new", "%s: %s, each with a pod and %s; a volume that was kept from a removal is used again",
		strings.Join(names, ", "), mode, newVolumes(g))
	p.Add("effect",
		"every database is seeded from the primary, one replica at a time; clients keep writing, "+
			"and the primary cannot truncate its transaction log until the new replicas have caught up")

	if mode == "synchronous" {
		p.Add("commits", "once they have caught up, commits may wait for them")
	}

	fenced, _ := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
	for _, f := range fenced {
		if slices.Contains(names, f.Replica) {
			p.Add("fenced", "%s is still fenced, and joins only after: %s",
				f.Replica, o.Command("fence off", o.Name, f.Replica))
		}
	}

	p.Add("undo", "%s", o.scaleCommand(have))

	return p
}

// planKeep is for replicas that the group has and the spec does not list.
func (o *Options) planKeep() *change.Plan {
	g := o.Group
	p := &change.Plan{
		Title: fmt.Sprintf("Keep %s/%s at %s", g.Namespace, g.Name, humanize.Count(o.Replicas, "replica")),
		Level: change.Reversible,
		Undo:  o.scaleCommand(len(g.Spec.Replicas)),
	}
	p.Add("spec", "lists %s again, with the last settings; a removal in progress is reversed",
		humanize.Names(g.ReplicaNames()[len(g.Spec.Replicas):]))
	p.Add("undo", "%s", p.Undo)

	return p
}

func (o *Options) planDown(ctx context.Context) *change.Plan {
	g, p, leaving := o.Group, o.newPlan(), o.leavingReplicas()
	for _, name := range slices.Backward(leaving) {
		p.Add("leaves", "%s", describeLeavingReplica(g, name))
	}

	p.Add("downtime", "%s", o.describeDowntime())

	leaves := func(name string) bool { return slices.Contains(leaving, name) }
	if primary := g.Status.PrimaryReplica; leaves(primary) {
		o.AddOutage(ctx, p, slices.DeleteFunc(change.Judge(g, primary).Successors, leaves)...)
	}

	o.losesFiles = o.mayRemoveOnlyCopy() && o.AddLossOfFiles(p, "removal")
	if !o.losesFiles {
		p.Add("loss", "none")
	}

	o.addRedundancy(p)
	o.addAbandonedHistories(p)

	for _, d := range g.Status.OutsideDatabases {
		on := slices.DeleteFunc(slices.Clone(d.Replicas), func(name string) bool {
			return !slices.Contains(leaving, name)
		})
		if d.Reason == v1alpha1.ReasonOnPrimaryOnly && slices.Contains(leaving, g.Status.PrimaryReplica) {
			on = append(on, g.Status.PrimaryReplica)
		}

		if len(on) > 0 {
			p.Add("waits",
				"database %s on %s is not in the group: while that server responds, it is removed only after you "+
					"add, drop or ignore the database", d.Name, humanize.Names(on))
		}
	}

	if slices.Contains(leaving, g.Spec.PreferredPrimary) {
		p.Add("spec", "preferredPrimary is %s, and is removed from the spec", g.Spec.PreferredPrimary)
	} else if preferred := o.preferredThatLeave(g); len(preferred) > 0 {
		p.Add("spec", "preferredPrimaries loses %s", humanize.Names(preferred))
	}

	p.Add("undo", "with the same volumes: %s", o.scaleCommand(len(g.Replicas())))

	return p
}

// addAbandonedHistories names the replicas whose removal the operator holds up after a forced failover.
func (o *Options) addAbandonedHistories(p *change.Plan) {
	authority := o.Group.Status.Authority
	if authority == nil {
		return
	}

	for _, name := range o.leavingReplicas() {
		if slices.Contains(authority.MayHoldMore, name) {
			p.Add("waits", "%s was left behind by a forced failover, and may have commits that the primary lacks: "+
				"it is removed only after you save what you need from it and run: %s",
				name, o.Command("reinit", o.Name, name))
		}
	}
}

// describeLeavingReplica describes a replica that is removed.
func describeLeavingReplica(g *v1alpha1.SQLServerAvailabilityGroup, name string) string {
	s := change.StatusOf(g, name)
	if s == nil {
		return name
	}

	state := s.State
	if name == g.Status.PrimaryReplica {
		state = "primary"
	}

	if state != "" {
		name += " (" + state + ")"
	}

	return name + "; " + retainedVolumes(g, s)
}

func (o *Options) describeDowntime() string {
	g := o.Group
	primary := o.Group.Status.PrimaryReplica
	switch {
	case primary == "":
		return "none; the removal starts when the group has a primary"
	case !slices.Contains(o.leavingReplicas(), primary):
		return "none"
	case g.Spec.ClusterType == v1alpha1.ClusterTypeNone || countReplicas(o.desiredReplicas(g), failsOverAutomatically) == 0:
		return "one switchover, which you must request: " + o.Command("failover", o.Name, "--to", g.ReplicaName(0))
	}

	return fmt.Sprintf("one switchover: writes stop %s; sessions on %s are closed", change.Expected(g), primary)
}

func failsOverAutomatically(r v1alpha1.AGReplicaSpec) bool {
	return isSynchronous(r) && r.FailoverMode != v1alpha1.FailoverManual
}

// addRedundancy says what the remaining replicas can survive. The loss of the last replica that can take over needs the
// typed name.
func (o *Options) addRedundancy(p *change.Plan) {
	g := o.Group
	before := g.Replicas()
	after := o.desiredReplicas(g)

	n := countReplicas(after, isSynchronous)
	first := g.ReplicaName(0)
	switch {
	case len(after) == countReplicas(after, isWitness)+1 && len(before) > countReplicas(before, isWitness)+1:
		p.Add("failover", "none: %s is the only copy", first)
		p.Raise(change.Copy)
	case n == countReplicas(before, isSynchronous):
	case n == 1:
		p.Add("failover", "only with data loss: %s is the only synchronous replica", first)
		p.Raise(change.Copy)
	case n == 2:
		p.Add("failover", "one secondary can still take over; after one more failure no replica can")
	default:
		p.Add("failover", "%d secondaries can still take over", n-1)
	}

	if n == 2 &&
		countReplicas(after, isWitness) == 0 &&
		countReplicas(before, isSynchronous)+countReplicas(before, isWitness) > 2 &&
		g.Spec.ClusterType != v1alpha1.ClusterTypeNone {
		p.Add("quorum", "2 of 2 voters: configuration changes need both")
	}

	required := g.Spec.Durability == v1alpha1.DurabilityRequired
	k := g.Spec.RequiredSynchronizedSecondariesToCommit
	switch {
	case n == countReplicas(before, isSynchronous):
	case k == nil && required && n == 1:
		p.Add("writes", "commits no longer wait for a secondary, although durability is Required")
	case k == nil && required && n == 2, k != nil && *k > 0 && int(*k) == n-1:
		p.Add("writes", "blocked whenever one replica is down")
	}
}

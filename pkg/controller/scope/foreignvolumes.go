package scope

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// NoteForeignVolumes records the problems of replicas whose data volume holds another replica. They come first, because
// they explain why those servers do not run.
func (s *Scope) NoteForeignVolumes(replicas []ag.Replica) {
	volumes := foreignVolumes{namespace: s.Server.Namespace, name: s.Server.Name, replicas: replicas}
	if group := s.Server.Group; group != nil {
		volumes.isGroup = true
		volumes.isInitialized = group.Status.InitializationComplete
	}

	s.Problems = slices.Concat(volumes.problems(), s.Problems)
}

// foreignVolumes has the facts from which the advice about moved or copied volumes follows.
type foreignVolumes struct {
	namespace, name string
	// isInitialized is true if the status of a group says that it has been created.
	isGroup, isInitialized bool
	replicas               []ag.Replica
}

func isOnForeignVolume(replica ag.Replica) bool { return replica.Manager.ForeignVolume != nil }

func hasTakenOverVolume(replica ag.Replica) bool { return replica.Manager.HasTakenOverVolume }

func (v foreignVolumes) problems() (problems []Problem) {
	add := func(replica string, explanation advice.Explanation) {
		problems = append(problems, ProblemOf(v1alpha1.ReasonVolumeOfAnotherServer, replica, explanation))
	}

	held := slices.DeleteFunc(slices.Clone(v.replicas), func(r ag.Replica) bool { return !isOnForeignVolume(r) })
	beingTakenOver := slices.IndexFunc(held, func(r ag.Replica) bool {
		return r.Manager.ForeignVolume.IsBeingTakenOver
	})

	switch {
	case v.hasCopiedStatus():
		add("", v.explainCopiedStatus())
	case len(held) == 0:
	case beingTakenOver >= 0:
		add(held[beingTakenOver].Name, v.explainTakeover(held[beingTakenOver]))
	case v.isInitialized || slices.ContainsFunc(v.replicas, hasTakenOverVolume):
		for _, replica := range held {
			add(replica.Name, v.explainLeftOver(replica))
		}
	default:
		add("", v.explainChoice(held))
	}

	return problems
}

// hasCopiedStatus reports whether the status says that the group exists, although the volumes are from elsewhere and no
// server has it. The operator never creates such a group again.
func (v foreignVolumes) hasCopiedStatus() bool {
	isFromElsewhere := func(replica ag.Replica) bool {
		return hasTakenOverVolume(replica) || (isOnForeignVolume(replica) && !v.isOfThisGroup(replica))
	}
	mayHaveGroup := func(replica ag.Replica) bool {
		lacksGroup := replica.Local.Reach == ag.ReachOK && replica.Local.Role == ag.RoleNone
		return !lacksGroup && !isOnForeignVolume(replica)
	}

	return v.isInitialized && slices.ContainsFunc(v.replicas, isFromElsewhere) &&
		!slices.ContainsFunc(v.replicas, mayHaveGroup)
}

// isOfThisGroup reports whether a replica's foreign volume is that of another replica of the same group.
func (v foreignVolumes) isOfThisGroup(replica ag.Replica) bool {
	owner := replica.Manager.ForeignVolume.Owner
	return v.isGroup && owner.Namespace == v.namespace && owner.Name == v.name
}

func (v foreignVolumes) resource() advice.Object {
	if v.isGroup {
		return advice.On(v.namespace, "sqlag", v.name)
	}

	return advice.On(v.namespace, "sqli", v.name)
}

func (v foreignVolumes) explainCopiedStatus() advice.Explanation {
	return advice.Say(
		"the volumes come from another group, and no server has this one, although its status says that it exists",
		advice.Do("Delete the resource, which keeps its PVCs, and apply its manifest again without a status",
			v.resource().Delete()))
}

func (v foreignVolumes) explainTakeover(replica ag.Replica) advice.Explanation {
	volume := replica.Manager.ForeignVolume
	explanation := advice.Say("the volume of " + volume.Owner.String() + " is being taken over")

	if volume.Error != "" {
		explanation.Sentence += ", and the last attempt has failed"
		explanation.Error = volume.Error
		explanation.Steps = []advice.Step{
			advice.Look("It is tried again. The log has the details",
				advice.For(v.namespace, v.name).LogsOf(replica.Name)),
		}
	}

	return explanation
}

// explainLeftOver explains a foreign volume in a group that has its data on another replica.
func (v foreignVolumes) explainLeftOver(replica ag.Replica) advice.Explanation {
	owner := replica.Manager.ForeignVolume.Owner.String()
	rebuild := advice.For(v.namespace, v.name).Rebuild(replica.Name)

	if v.isOfThisGroup(replica) {
		return advice.Say("its volume belongs to "+owner+", so SQL Server is not started: it would act as that replica",
			advice.Do("Give the pod its own volume back", ""), rebuild)
	}

	rebuild.Action = "When you have checked the data on the primary, rebuild " + replica.Name

	return advice.Say("its volume belongs to "+owner+", so SQL Server is not started: "+
		"it would connect to the replicas of that group", rebuild)
}

// explainChoice asks a person to name the volume whose data the server is to have. It suggests one without a warning
// only if that is the last primary's.
func (v foreignVolumes) explainChoice(held []ag.Replica) advice.Explanation {
	first := held[0].Manager.ForeignVolume.Owner
	if v.isOfThisGroup(held[0]) {
		return advice.Say(held[0].Name+" has the volume of "+first.Replica+", so SQL Server is not started: "+
			"it would act as that replica", advice.Do("Give each pod its own volume back", ""))
	}

	takeOver := func(action, volume string) advice.Step {
		return advice.Do(action+". Set this annotation, or commit it in Git",
			v.resource().Annotate(v1alpha1.AnnotationTakeOverVolume, volume))
	}

	lastPrimary := findLastPrimary(held)
	hasItsVolume := slices.ContainsFunc(held, func(r ag.Replica) bool {
		return r.Manager.ForeignVolume.Owner == lastPrimary
	})
	allRespond := !slices.ContainsFunc(v.replicas, func(r ag.Replica) bool { return r.Manager.Nonce == "" })

	var step advice.Step

	switch {
	case allRespond && hasItsVolume:
		step = takeOver("To go on as a separate server, take over the volume of the last primary", lastPrimary.String())
	case allRespond && len(held) == 1:
		step = takeOver("To go on as a separate server, take over this volume", first.String()).
			Losing("unless " + first.Replica + " was the primary, the newest commits may be missing")
	default:
		step = takeOver("To go on as a separate server, take over the volume of the REPLICA that was the primary last",
			first.Namespace+"/REPLICA").Losing("the volume of another replica may lack the newest commits")
	}

	return advice.Say("the data comes from group "+first.Name+" in namespace "+first.Namespace+
		", so SQL Server is not started: it would connect to the replicas of that group, and interrupt their writes",
		step)
}

// findLastPrimary returns the replica that the foreign volumes record as their last primary. It returns the zero value
// if they record none, as without a Lease, or if they were copied during a promotion.
func findLastPrimary(held []ag.Replica) ag.VolumeOwner {
	newest := slices.MaxFunc(held, func(a, b ag.Replica) int {
		return cmp.Compare(a.Manager.Term.Epoch, b.Manager.Term.Epoch)
	})
	term := newest.Manager.Term

	mayHaveSuccessor := slices.ContainsFunc(held, func(r ag.Replica) bool { return r.Manager.NominatedIn > term.Epoch })
	if term.Primary == "" || mayHaveSuccessor {
		return ag.VolumeOwner{}
	}

	primary := newest.Manager.ForeignVolume.Owner
	primary.Replica = term.Primary

	return primary
}

package scope

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// NoteForeignVolumes records the problems of replicas whose data volume holds another replica. They come first, because
// they explain why those servers do not run.
func (s *Scope) NoteForeignVolumes(replicas []ag.Replica) {
	volumes := foreignVolumes{
		namespace: s.Server.Namespace,
		name:      s.Server.Name,
		replicas:  replicas,
		named:     s.Resource.GetAnnotations()[v1alpha1.AnnotationTakeOverVolume],
		volumes:   s.Server.Spec.Storage.AllVolumes(),
	}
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
	// named is the value of the annotation that names the volume to take over.
	named string
	// volumes are those that each replica has.
	volumes []v1alpha1.Volume
}

func isOnForeignVolume(replica ag.Replica) bool { return replica.Manager.ForeignVolume != nil }

func hasTakenOverVolume(replica ag.Replica) bool { return replica.Manager.HasTakenOverVolume }

func isSilent(replica ag.Replica) bool { return replica.Manager.Nonce == "" }

// replicasThat returns the replicas that meet a condition.
func (v foreignVolumes) replicasThat(meet func(ag.Replica) bool) []ag.Replica {
	return slices.DeleteFunc(slices.Clone(v.replicas), func(replica ag.Replica) bool { return !meet(replica) })
}

func (v foreignVolumes) problems() (problems []Problem) {
	add := func(replica string, explanation advice.Explanation) {
		problems = append(problems, ProblemOf(v1alpha1.ReasonVolumeOfAnotherServer, replica, explanation))
	}

	held, takenOver := v.replicasThat(isOnForeignVolume), v.replicasThat(hasTakenOverVolume)
	beingTakenOver := slices.IndexFunc(held, func(r ag.Replica) bool {
		return r.Manager.ForeignVolume.IsBeingTakenOver
	})

	for _, replica := range takenOver {
		if database := findDatabaseInTheWay(replica, takenOver); database != "" {
			add(replica.Name, v.explainLateTakeover(replica, database))
		}
	}

	switch {
	case v.hasCopiedStatus():
		add("", v.explainCopiedStatus())
	case len(takenOver) > 1 && !v.isInitialized:
		add("", v.explainSeveralTakeovers(takenOver))
	case len(held) == 0:
	case beingTakenOver >= 0:
		add(held[beingTakenOver].Name, v.explainTakeover(held[beingTakenOver]))
	case v.isInitialized || len(takenOver) > 0:
		if better, found := v.findBetterVolume(held, takenOver); found {
			add(better.Name, v.explainBetterVolume(better, takenOver[0].Manager.Takeover))
			break
		}

		for _, replica := range held {
			add(replica.Name, v.explainLeftOver(replica))
		}
	default:
		add("", v.answerAnnotation(held))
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

	explanation := advice.Say("its volume belongs to "+owner+", so SQL Server is not started: "+
		"it would connect to the replicas of that group", rebuild)

	// Only the replica that has taken over a volume knows whether this one is newer.
	if slices.ContainsFunc(v.replicas, isSilent) && !slices.ContainsFunc(v.replicas, hasTakenOverVolume) {
		wait := advice.Look("This volume may have the newest data. Wait until the other replicas respond",
			advice.For(v.namespace, v.name).Watch())
		explanation.Steps = []advice.Step{wait, rebuild}
	}

	return explanation
}

// findBetterVolume returns a replica whose foreign volume a person may want in place of the one that was taken over:
// the last primary's, the one that the annotation names by now, or another that may have more commits.
func (v foreignVolumes) findBetterVolume(held, takenOver []ag.Replica) (better ag.Replica, found bool) {
	if len(takenOver) == 0 {
		return ag.Replica{}, false
	}

	takeover, lastPrimary := takenOver[0].Manager.Takeover, findLastPrimary(held)

	for _, isBetter := range []func(ag.ManagerStatus) bool{
		func(m ag.ManagerStatus) bool { return m.ForeignVolume.Owner == lastPrimary && mayBeNewer(m, takeover) },
		func(m ag.ManagerStatus) bool { return m.ForeignVolume.Owner.String() == v.named },
		func(m ag.ManagerStatus) bool { return mayBeNewer(m, takeover) },
	} {
		for _, replica := range held {
			if replica.Mode != ag.ModeConfigurationOnly && !v.isOfThisGroup(replica) && isBetter(replica.Manager) {
				return replica, true
			}
		}
	}

	return ag.Replica{}, false
}

// mayBeNewer reports whether a foreign volume may have commits that the one that was taken over lacks.
func mayBeNewer(held ag.ManagerStatus, takeover ag.Takeover) bool {
	return knowsOtherPrimary(held.Term, takeover) || held.NominatedIn > takeover.Term.Epoch
}

// knowsOtherPrimary reports whether a term shows that the volume that was taken over was not the last primary's.
func knowsOtherPrimary(term ag.Term, takeover ag.Takeover) bool {
	return term.Epoch >= takeover.Term.Epoch && term.Primary != "" && term.Primary != takeover.From.Replica
}

// explainBetterVolume says how to start again from a foreign volume, after another one was taken over.
func (v foreignVolumes) explainBetterVolume(replica ag.Replica, takeover ag.Takeover) advice.Explanation {
	owner := replica.Manager.ForeignVolume.Owner
	sentence := "its volume belongs to " + owner.String() + ", and is untouched. The group has the data of " +
		takeover.From.String()

	switch term := replica.Manager.Term; {
	case knowsOtherPrimary(term, takeover):
		sentence += ", but the last primary was " + owner.Namespace + "/" + term.Primary +
			", so this volume may have commits that the group lacks"
	case mayBeNewer(replica.Manager, takeover):
		sentence += ", but a failover had begun, so this volume may have commits that the group lacks"
	}

	if v.named == owner.String() {
		sentence += ". The annotation names this volume, but only one volume is taken over into a group"
	}

	rebuild := advice.For(v.namespace, v.name).Rebuild(replica.Name)
	rebuild.Action = "To keep the group as it is, rebuild " + replica.Name

	return advice.Say(sentence, v.startAgainFrom(replica.Name, owner), rebuild)
}

// explainSeveralTakeovers asks a person to choose again. The operator creates no group until then.
func (v foreignVolumes) explainSeveralTakeovers(takenOver []ag.Replica) advice.Explanation {
	explanation := advice.Say("several volumes were taken over, and the group can have the data of only one")
	for _, replica := range takenOver {
		explanation.Steps = append(explanation.Steps, v.startAgainFrom(replica.Name, replica.Manager.Takeover.From))
	}

	return explanation
}

// findDatabaseInTheWay returns a database that a secondary has kept from its takeover, although the group has one of
// that name from another takeover. The second takeover has then begun just before the group was created.
func findDatabaseInTheWay(secondary ag.Replica, takenOver []ag.Replica) string {
	for _, own := range secondary.Local.UserDatabases {
		isNamesakeInGroup := func(db ag.UserDatabase) bool { return db.InGroup && db.Name == own.Name }
		hasNamesake := func(r ag.Replica) bool { return slices.ContainsFunc(r.Local.UserDatabases, isNamesakeInGroup) }

		isOwnData := secondary.Local.Role == ag.RoleSecondary && !own.InGroup && own.State == ag.DatabaseOnline
		if isOwnData && slices.ContainsFunc(takenOver, hasNamesake) {
			return own.Name
		}
	}

	return ""
}

func (v foreignVolumes) explainLateTakeover(replica ag.Replica, database string) advice.Explanation {
	return advice.Say("its database "+database+" comes from "+replica.Manager.Takeover.From.String()+
		", and may be newer than the group's, which comes from another volume",
		advice.Look("Do not drop it before you have compared the two",
			advice.For(v.namespace, v.name).SQL(replica.Name)))
}

// startAgainFrom returns the step that deletes the group, and the PVCs of the other replicas whose servers have run in
// it. It spares those of a silent replica, which may be on a foreign volume.
func (v foreignVolumes) startAgainFrom(kept string, owner ag.VolumeOwner) advice.Step {
	var names, claims []string

	for _, replica := range v.replicas {
		if replica.Name == kept || isOnForeignVolume(replica) || isSilent(replica) {
			continue
		}

		names = append(names, replica.Name)
		for _, volume := range v.volumes {
			claims = append(claims, volume.Kind.ClaimName(replica.Name))
		}
	}

	return advice.Do("To start again from "+owner.String()+", run this, and then apply the manifest with the "+
		"annotation "+v1alpha1.AnnotationTakeOverVolume+"="+owner.String(),
		v.resource().Delete()+" && "+advice.On(v.namespace, "pvc", strings.Join(claims, " ")).Delete()).
		Losing("the data on " + strings.Join(names, " and ") + " is deleted, with the writes since the takeover")
}

// answerAnnotation says what follows from the annotation before a takeover is seen, or why nothing does.
func (v foreignVolumes) answerAnnotation(held []ag.Replica) advice.Explanation {
	if v.named == "" || v.isOfThisGroup(held[0]) {
		return v.explainChoice(held)
	}

	commands := advice.For(v.namespace, v.name)
	wait := advice.Look("Wait. To follow the takeover", commands.Watch())

	var expected []string

	for _, replica := range held {
		switch owner := replica.Manager.ForeignVolume.Owner.String(); {
		case replica.Mode == ag.ModeConfigurationOnly: // A witness takes over no volume.
		case owner != v.named:
			expected = append(expected, owner)
		case replica.Fenced:
			return advice.Say(replica.Name+" is fenced, so it does not take over the volume of "+owner,
				advice.Do("End the fence", commands.Unfence(replica.Name)))
		default:
			return advice.Say(replica.Name+" is about to take over the volume of "+owner, wait)
		}
	}

	// A container restarts at the end of its takeover, so the named volume may be that of a silent replica.
	original := held[0].Manager.ForeignVolume.Owner
	isPlausible := strings.HasPrefix(v.named, original.Namespace+"/"+original.Name+"-")

	if silent := v.replicasThat(isSilent); isPlausible && len(silent) > 0 {
		return advice.Say("the volume of "+v.named+" is to be taken over, and "+silent[0].Name+
			" does not respond yet. A replica restarts at the end of its takeover", wait)
	}

	explanation := v.explainChoice(held)
	explanation.Sentence += ". The annotation " + v1alpha1.AnnotationTakeOverVolume + " is " + strconv.Quote(v.named) +
		", expected one of " + cmp.Or(strings.Join(expected, ", "), "the volumes with data, as NAMESPACE/REPLICA")

	return explanation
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
	allRespond := !slices.ContainsFunc(v.replicas, isSilent)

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

//go:build linux

package simulation

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// What a person does about a block. Each remedy is parsed from the text that users see, and is applied only if
// that text names it. Everything here runs with mu held.

// step is one action of the person. If do is nil, the advice does not name the remedy.
type step struct {
	what string
	// command is a part of the command that status must show for it. It is empty if the block's message has the
	// command, or if there is none.
	command string
	do      func()
}

type remedy struct {
	parse func(*checker, advice) step
	// appliesToEachBlock is true if the remedy is applied for all blocks that name it, not only for the first.
	appliesToEachBlock bool
}

// remedies returns the remedies in the order in which the person tries them.
func remedies() []remedy {
	return []remedy{
		{parse: unpauseGroup},
		{parse: resumeOrRebuild, appliesToEachBlock: true},
		{parse: typeStatement},
		{parse: forceFailover},
		{parse: failOver},
		{parse: taintNode},
		{parse: startEmpty},
		{parse: rebuildReplica, appliesToEachBlock: true},
		{parse: dropCopy, appliesToEachBlock: true},
		{parse: allowReseed},
		{parse: lowerDurability},
		{parse: openCopy},
	}
}

func unpauseGroup(k *checker, a advice) step {
	if a.block.Reason != ag.ReasonPaused || !strings.Contains(a.runbook, "kubectl mssql resume NAME") {
		return step{}
	}

	return step{
		what:    "resumes the group",
		command: "kubectl mssql resume " + groupName,
		do:      func() { k.c.api.annotate(v1alpha1.AnnotationPaused, "false") },
	}
}

// resumeOrRebuild resumes a suspended copy, on the primary first if the advice says so. Commits that only this copy
// holds were abandoned with the failover request. A copy that is still suspended afterwards is rebuilt.
func resumeOrRebuild(k *checker, advised advice) step {
	primary := k.c.primary()

	replica := k.c.node(advised.block.Replica)
	isAdvised := advised.block.Reason == ag.ReasonCopySuspended && strings.Contains(advised.runbook, "SET HADR RESUME")
	if primary == nil || replica == nil || !isAdvised {
		return step{}
	}

	if s := k.reinitStep(advised); replica.resumed && s.do != nil {
		return s
	}

	runOn := replica
	batch := ""

	if strings.Contains(advised.message, "resume it on "+primary.name+" first") {
		runOn = primary
	}

	for _, name := range k.c.topology.databases() {
		if strings.Contains(advised.message, "RESUME does nothing there before SUSPEND") {
			batch += "ALTER DATABASE [" + name + "] SET HADR SUSPEND; "
		}

		batch += "ALTER DATABASE [" + name + "] SET HADR RESUME; "
	}

	// The person also tries RESUME where it cannot help yet, and where status therefore does not suggest it.
	command := "-Q 'ALTER DATABASE"
	if strings.Contains(advised.message, "before it is ONLINE") || strings.Contains(advised.message, "certificate") {
		command = ""
	}

	return step{
		what:    "resumes the copies of " + replica.name,
		command: command,
		do: func() {
			replica.resumed = true
			k.abandonCopy(replica)
			k.c.faults.sql(runOn, batch)
		},
	}
}

func rebuildReplica(k *checker, a advice) step {
	if a.block.Reason == ag.ReasonCopySuspended {
		return step{}
	}

	return k.reinitStep(a)
}

var reinitCommand = regexp.MustCompile(`kubectl mssql reinit \S+ ([\w-]+)`)

// reinitStep returns the step that rebuilds the replica named by a reinit command in the advice.
func (k *checker) reinitStep(advised advice) step {
	replica := k.findNamedReplica(reinitCommand, advised.message)
	if replica == nil {
		return step{}
	}

	return step{
		what: "rebuilds " + replica.name,
		do: func() {
			replica.blank()
			replica.lost = false // it gets its copies again
		},
	}
}

// findNamedReplica returns the replica that a command in this text names, or nil.
func (k *checker) findNamedReplica(command *regexp.Regexp, text string) *node {
	if m := command.FindStringSubmatch(text); m != nil {
		return k.c.node(m[1])
	}

	return nil
}

// statementPrefix begins the statements that a block tells a person to run.
const statementPrefix = "EXEC sp_set_session_context"

var ifRefused = regexp.MustCompile(
	`If SQL Server refuses that \(Msg 41142 or 47122\), you can accept the loss .* replace (\w+) with (\w+)`,
)

// typeStatement runs the T-SQL that a block's message contains, and accepts the losses that the message announces.
func typeStatement(k *checker, advised advice) step {
	text := advised.block.Message

	replica := k.c.node(advised.block.Replica)
	i := strings.Index(text, statementPrefix)
	if i < 0 || replica == nil {
		return step{}
	}

	return step{
		what: "runs the statement on " + replica.name,
		do: func() {
			k.c.faults.handed = true
			if strings.Contains(text, "what only the missing one has acknowledged is lost") {
				k.acceptLossOfGoneReplicas()
			}

			if strings.Contains(text, "the commits that were given up then return") {
				k.histories.chooseHistoryOf(replica)
			}

			if strings.Contains(text, "which that has left behind") {
				k.chooseReplica(replica) // one side of a forced failover is chosen
			}

			batch := text[i:]
			if match := ifRefused.FindStringSubmatch(text); match != nil && replica.refused.Load() {
				k.chooseReplica(replica)
				batch = strings.Replace(batch, match[1], match[2], 1)
			}

			k.c.faults.sql(replica, batch)
		},
	}
}

var forceCommand = regexp.MustCompile(
	`kubectl mssql failover ` + groupName + ` -n ` + namespace + ` --to (\S+) --allow-data-loss=unlimited`,
)

// forceFailover requests a failover with data loss to the replica that the advice names.
func forceFailover(k *checker, advised advice) step {
	var replica *node
	for _, match := range forceCommand.FindAllStringSubmatch(advised.message, -1) {
		if replica == nil || replica.gone { // a later command is for a replica that does not come back
			replica = k.c.node(match[1])
		}
	}

	command := ""
	if strings.Contains(advised.runbook,
		"accept any loss: kubectl mssql failover NAME --to REPLICA --allow-data-loss=unlimited") {
		replica = k.c.node(advised.block.Replica)
		command = "--to " + advised.block.Replica + " --allow-data-loss=unlimited"
	}

	if replica == nil || strings.Contains(advised.message, ": correct that first") {
		return step{}
	}

	return step{
		what:    "forces a failover to " + replica.name,
		command: command,
		do: func() {
			if !k.c.faults.plan.people.drawn {
				k.lossAcceptedFor = nil
			}

			k.chooseReplica(replica)
			k.requestFailover(v1alpha1.Request{Target: replica.name, AllowDataLoss: true})
		},
	}
}

// failOver requests a failover if the primary cannot come back. A primary that is back must be promoted
// again without a person.
func failOver(k *checker, advised advice) step {
	replica := k.c.node(advised.block.Replica)
	isIntact := replica != nil && !replica.gone && !replica.lost

	mustHealAlone := isIntact && !k.manuallyForced && !k.recordLost
	isAdvised := strings.HasSuffix(advised.block.Message, ": kubectl mssql failover "+groupName+" -n "+namespace)
	if mustHealAlone || !isAdvised {
		return step{}
	}

	return step{what: "requests a failover", do: func() { k.requestFailover(v1alpha1.Request{}) }}
}

func (k *checker) requestFailover(q v1alpha1.Request) {
	q.ID = k.requestID()
	q.Kind = v1alpha1.RequestFailover
	q.By = "somebody"
	k.c.api.annotate(v1alpha1.AnnotationRequest, q.String())
}

func taintNode(k *checker, advised advice) step {
	replica := k.c.node(advised.block.Replica)

	isGoneAndUntainted := replica != nil && replica.gone && len(k.c.api.nodes[replica.name].Spec.Taints) == 0
	isAdvised := strings.Contains(advised.runbook, "kubectl taint node NODE "+corev1.TaintNodeOutOfService)
	if !isGoneAndUntainted || !isAdvised {
		return step{}
	}

	return step{
		what:    "taints the node of " + replica.name,
		command: corev1.TaintNodeOutOfService,
		do: func() {
			k.c.api.tainted.Store(true)
			k.c.api.changeNode(replica.name, func(o *corev1.Node) {
				o.Spec.Taints = []corev1.Taint{{
					Key:    corev1.TaintNodeOutOfService,
					Value:  "nodeshutdown",
					Effect: corev1.TaintEffectNoExecute,
				}}
			})
		},
	}
}

// startEmpty replaces a machine that is gone by one with an empty volume.
func startEmpty(k *checker, advised advice) step {
	replica := k.c.node(advised.block.Replica)
	if replica == nil || !replica.gone || !strings.Contains(advised.message, "start it with an empty one") {
		return step{}
	}

	return step{
		what: "starts " + replica.name + " with an empty volume",
		do: func() {
			k.acceptLossOfGoneReplicas()
			replica.gone = false
			replica.powerOn()
			k.c.w.after(6*time.Second+time.Millisecond, replica.blank) // its container has begun, its server has not
		},
	}
}

var dropStatement = regexp.MustCompile(`run there: (DROP DATABASE \[\w+\])`)

func dropCopy(k *checker, advised advice) step {
	match := dropStatement.FindStringSubmatch(advised.message)
	replica := k.c.node(advised.block.Replica)
	if match == nil || replica == nil {
		return step{}
	}

	return step{
		what: "runs " + match[1] + " on " + replica.name,
		do: func() {
			k.abandonCopy(replica)

			batch := match[1]
			if strings.Contains(advised.message, "pause your log backups") {
				batch = "EXEC mssqlsim.fault @kind = N'logtaken', @on = N'0'; " + batch
			}

			k.c.faults.sql(replica, batch)
		},
	}
}

var (
	copyOutside      = regexp.MustCompile(`no replica can be forced now, but (\S+) has a copy of (\w+)`)
	explainCommand   = regexp.MustCompile(`kubectl mssql explain (\w+)`)
	recoverStatement = regexp.MustCompile(`--replica REPLICA -Q "(RESTORE [^"]+)"`)
)

// openCopy saves the data of a group that has no replica left to promote.
func openCopy(k *checker, advised advice) step {
	found := copyOutside.FindStringSubmatch(advised.message)
	explain := explainCommand.FindStringSubmatch(advised.message)
	if found == nil || explain == nil || k.opened != nil || !k.hasNoCandidateLeft() {
		return step{}
	}

	e, _ := reasons.Find(explain[1])

	match := recoverStatement.FindStringSubmatch(strings.Join(e.Do, "\n"))
	if match == nil {
		return step{}
	}

	return step{
		what: "opens the copy on " + found[1],
		do: func() {
			k.opened = k.c.node(found[1])
			k.c.faults.sql(k.opened, strings.Replace(match[1], "[DB]", "["+found[2]+"]", 1))
		},
	}
}

// allowReseed sets automaticReseed for a copy that is beyond repair. All other copies must recover without it.
func allowReseed(k *checker, advised advice) step {
	replica := k.c.node(advised.block.Replica)
	isBeyondRepair := replica != nil && (replica.lost || k.isRequiredButBehindLog(replica))
	if !isBeyondRepair ||
		k.c.api.group.Spec.AutomaticReseed ||
		!strings.Contains(advised.message, "set spec.automaticReseed") {
		return step{}
	}

	return step{
		what: "sets automaticReseed",
		do: func() {
			k.c.changeSpec(func(s *v1alpha1.SQLServerAvailabilityGroupSpec) { s.AutomaticReseed = true })
		},
	}
}

// lowerDurability lowers the durability of a group that has too few secondaries left. Those that are left
// must recover without it.
func lowerDurability(k *checker, advised advice) step {
	spec := k.c.api.group.Spec
	all := k.c.topology.synchronousReplicas()

	required := 0
	left := all - 1
	if replica := spec.RequiredSynchronizedSecondariesToCommit; replica != nil {
		required = int(*replica)
	} else if spec.Durability == v1alpha1.DurabilityRequired {
		required = max(1, all/2)
	}

	for _, replica := range k.c.nodes {
		if replica.gone && k.c.topology.modes[replica.index] == synchronous {
			left--
		}
	}

	if left >= required || !strings.Contains(advised.runbook, "set spec.durability: Preferred") {
		return step{}
	}

	if k.c.topology.none && strings.Contains(advised.runbook, "With clusterType NONE only the second works") {
		return step{
			what: "lowers the number of required secondaries",
			do: func() {
				k.c.changeSpec(func(s *v1alpha1.SQLServerAvailabilityGroupSpec) {
					s.RequiredSynchronizedSecondariesToCommit = new(int32(left))
				}) //nolint:gosec // a few replicas
			},
		}
	}

	return step{
		what: "lowers the durability",
		do: func() {
			k.c.changeSpec(func(s *v1alpha1.SQLServerAvailabilityGroupSpec) {
				s.Durability = v1alpha1.DurabilityPreferred
				s.RequiredSynchronizedSecondariesToCommit = nil
			})

			for _, replica := range k.c.nodes {
				if replica.alive() && strings.Contains(advised.runbook, "kubectl delete pod REPLICA") {
					replica.deletePod()
				}
			}
		},
	}
}

package hibernation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

const (
	// BackupLimit is how long a hibernation waits for the last log backups.
	BackupLimit = 5 * time.Minute
	// WakeLimit is how long waking excuses servers that are not back.
	WakeLimit = 5 * time.Minute
	// startLimit takes the place of WakeLimit while a node is down, and once writes work. Until the other servers have
	// started, the usual judgment would advise a forced failover or report a fault.
	startLimit = time.Minute
	// proofLimit is how long after the last pod has gone a proof of its end can still arrive.
	proofLimit = 15 * time.Second
	// maxRetries limits how often the servers are started again for want of a proof.
	maxRetries = 2

	startingMessage = "starting the servers"
)

// Facts are the inputs of Next.
type Facts struct {
	// Stored is status.hibernation, or nil.
	Stored *v1alpha1.HibernationStatus
	// Requested is true while the resource has the annotation.
	Requested bool
	Note      v1alpha1.HibernationNote
	// Paused is true while a person's pause forbids changes.
	Paused bool

	// Obstacle says why the servers must not be stopped now, or is "".
	Obstacle string
	// Primary is the replica that accepts writes, or that last did.
	Primary  string
	Replicas []Replica
	Backup   Backup

	// AcceptsWrites is true if a server does, and AreServersBack if all are in service. HasFault is true if they will
	// not be without a repair.
	AcceptsWrites, AreServersBack, HasFault bool
	// NoneCanStart is true if no server runs, and each is kept from starting.
	NoneCanStart bool
	// Delay says what the pods wait for, or is "".
	Delay string

	Now time.Time
}

// Replica is the state of one replica's pod.
type Replica struct {
	Name string
	// HasPod is true until the pod is gone. IsStopping is true once it has been deleted.
	HasPod, IsStopping bool
	// HasEnded is true if the data PVC records that its last server has stopped, or if there is no PVC.
	HasEnded bool
	// Node is the pod's node, and IsNodeDown is true if that is not Ready.
	Node       string
	IsNodeDown bool
}

// Backup is the state of the last log backups. The zero value means that they are running.
type Backup struct {
	Succeeded bool
	// WhySkipped is set if they have failed, or cannot be taken.
	WhySkipped string
}

// Plan is the result of Next. It either records a new step or deletes pods, so that no pod is deleted before the hold
// on pods and elections is stored.
type Plan struct {
	// Status is what status.hibernation must become.
	Status *v1alpha1.HibernationStatus
	// Stop lists the replicas whose pods are to be deleted.
	Stop []string
	// IsStuck is true if the step cannot end without a person or a node.
	IsStuck bool
}

// Next returns the next step of a hibernation.
func Next(f Facts) Plan {
	// The pods of an interrupted hibernation look well until they have stopped.
	if slices.ContainsFunc(f.Replicas, func(r Replica) bool { return r.IsStopping }) {
		f.AcceptsWrites = false
		f.AreServersBack = false
	}

	plan := f.nextStep()
	if plan.Status.IsStillDown() && f.AcceptsWrites && !f.Stored.HoldsServers() {
		plan.Status = plan.Status.DeepCopy()
		plan.Status.AwaitsWrites = false
	}

	return plan
}

func (f Facts) nextStep() Plan {
	switch {
	case f.Stored.IsAt(v1alpha1.HibernationWaking):
		return f.finishWaking()
	case !f.Requested:
		return f.wake()
	case f.Stored == nil, f.Stored.IsAt(v1alpha1.HibernationAwake):
		return f.begin()
	case f.Stored.IsAt(v1alpha1.HibernationBackingUp):
		return f.awaitBackup()
	case f.Stored.IsAt(v1alpha1.HibernationStopping):
		return f.stopServers()
	case f.Stored.IsAt(v1alpha1.HibernationConfirming):
		return f.awaitProofs()
	case f.Stored.IsAt(v1alpha1.HibernationAsleep) && len(f.replicasWithPods()) == 0:
		return Plan{Status: f.Stored}
	}

	// This includes servers that an operator which knows no hibernation has started.
	return f.awaitSafeMoment()
}

// at returns the plan that records a step. A step that continues keeps the time of its beginning.
func (f Facts) at(step v1alpha1.HibernationStep, message string) Plan {
	status := cmp.Or(f.Stored.DeepCopy(), &v1alpha1.HibernationStatus{})
	if status.Step != step {
		status.Since = metav1.NewTime(f.Now.Truncate(time.Second))
	}

	status.Step = step
	status.Message = message

	return Plan{Status: status}
}

// begin starts a new record, which keeps only what is known of the last waking.
func (f Facts) begin() Plan {
	earlier := cmp.Or(f.Stored, &v1alpha1.HibernationStatus{})
	f.Stored = &v1alpha1.HibernationStatus{
		By:           f.Note.By,
		Reason:       f.Note.Reason,
		WokenAt:      earlier.WokenAt,
		AwaitsWrites: earlier.AwaitsWrites,
	}

	return f.awaitSafeMoment()
}

func (f Facts) whyNotNow() string {
	if f.Paused {
		return "the resource is paused"
	}

	// A replica that has lost its node would give no proof in the end either.
	if i := slices.IndexFunc(f.Replicas, func(r Replica) bool { return !r.HasPod && !r.HasEnded }); i >= 0 {
		return f.Replicas[i].Name + " has no pod, and no node has reported the end of its last one"
	}

	return cmp.Or(f.describeLostNode(), f.Obstacle)
}

// describeLostNode names the first replica whose pod can neither stop nor start, because its node is down. It returns
// "" if there is none.
func (f Facts) describeLostNode() string {
	i := slices.IndexFunc(f.Replicas, func(r Replica) bool { return r.IsNodeDown })
	if i < 0 {
		return ""
	}

	return "the node of " + f.Replicas[i].Name + " is not Ready. Bring it back, or if the machine is certainly " +
		"powered off, confirm it: " + advice.TaintOutOfService(f.Replicas[i].Node)
}

func (f Facts) awaitSafeMoment() Plan {
	plan := f.at(v1alpha1.HibernationBackingUp, "taking the last log backups")
	if why := f.whyNotNow(); why != "" {
		plan = f.at(v1alpha1.HibernationWaiting, why)
	}

	plan.Status.BackedUpAt = nil
	plan.Status.BackupSkipped = ""

	return plan
}

func (f Facts) awaitBackup() Plan {
	if f.whyNotNow() != "" {
		return f.awaitSafeMoment()
	}

	plan := f.at(v1alpha1.HibernationStopping, "stopping "+cmp.Or(f.primaryWithPod(), "the servers"))
	plan.Status.Primary = f.primaryWithPod()
	plan.Status.StoppedAt = plan.Status.Since.DeepCopy()

	switch {
	case f.Backup.Succeeded:
		plan.Status.BackedUpAt = f.Stored.Since.DeepCopy()
	case f.Backup.WhySkipped != "":
		plan.Status.BackupSkipped = f.Backup.WhySkipped
	case f.Now.Sub(f.Stored.Since.Time) >= BackupLimit:
		plan.Status.BackupSkipped = "the log backups did not become restorable within five minutes"
	default:
		return Plan{Status: f.Stored}
	}

	return plan
}

// stopServers stops the primary before the others. A primary that outlived a secondary would commit without it, and
// that secondary could then not take its place after waking.
func (f Facts) stopServers() Plan {
	running := f.replicasWithPods()
	isPrimary := func(r Replica) bool { return r.Name == f.Stored.Primary }

	if len(running) == 0 {
		return f.awaitProofs()
	}

	hasPrimaryEnded := f.Stored.Primary != ""
	if i := slices.IndexFunc(running, isPrimary); i >= 0 {
		running, hasPrimaryEnded = running[i:i+1], false
	}

	// The group may have changed between the last check and the hold.
	hasBegun := hasPrimaryEnded || slices.ContainsFunc(running, func(r Replica) bool { return r.IsStopping })
	hasChanged := f.whyNotNow() != "" || f.primaryWithPod() != f.Stored.Primary

	if hasChanged && !hasBegun {
		return f.at(v1alpha1.HibernationWaiting, cmp.Or(f.whyNotNow(), "the primary has changed"))
	}

	if f.Paused {
		return f.at(v1alpha1.HibernationStopping, "the resource is paused, so no more servers are stopped")
	}

	message := "stopping " + namesOf(running)
	if lostNode := f.describeLostNode(); lostNode != "" {
		message += ": " + lostNode
	}

	plan := f.at(v1alpha1.HibernationStopping, message)
	for _, replica := range running {
		if !replica.IsStopping {
			plan.Stop = append(plan.Stop, replica.Name)
		}
	}

	return plan
}

// primaryWithPod returns the name of the primary, or "" if it has no pod.
func (f Facts) primaryWithPod() string {
	if slices.ContainsFunc(f.Replicas, func(r Replica) bool { return r.Name == f.Primary && r.HasPod }) {
		return f.Primary
	}

	return ""
}

// awaitProofs ends the hibernation's work only when each volume records that its server has stopped. Without that
// record, a replica could not start again once an autoscaler has removed its node (safety rule R8).
func (f Facts) awaitProofs() Plan {
	unproven := slices.DeleteFunc(slices.Clone(f.Replicas), func(r Replica) bool { return r.HasEnded })
	if len(unproven) == 0 {
		return f.at(v1alpha1.HibernationAsleep, "all servers have stopped")
	}

	why := "no node has reported the end of " + namesOf(unproven)
	isOverdue := f.Stored.IsAt(v1alpha1.HibernationConfirming) && f.Now.Sub(f.Stored.Since.Time) >= proofLimit

	switch {
	case !isOverdue || f.Paused:
		return f.at(v1alpha1.HibernationConfirming, why)
	case f.Stored.Retries >= maxRetries:
		plan := f.at(v1alpha1.HibernationConfirming,
			why+", also after the servers were started and stopped again. Keep their nodes, or wake the servers")
		plan.IsStuck = true

		return plan
	}

	// A pod's last status is lost if no controller runs at that moment. Only a new pod can give a new proof.
	plan := f.startServers(why + ", so the servers start and stop once more")
	plan.Status.Retries++

	return plan
}

// wake ends a hibernation whose annotation is gone.
func (f Facts) wake() Plan {
	switch {
	case f.Stored == nil, f.Stored.IsAt(v1alpha1.HibernationAwake):
		return Plan{Status: f.Stored}
	case f.Stored.HoldsServers() && f.Paused:
		return f.at(f.Stored.Step, "the servers are woken when the pause ends")
	case f.Stored.HoldsServers():
		return f.startServers(startingMessage)
	}

	return f.at(v1alpha1.HibernationAwake, "the hibernation was withdrawn before a server stopped")
}

func (f Facts) startServers(message string) Plan {
	plan := f.at(v1alpha1.HibernationWaking, message)
	plan.Status.WokenAt = plan.Status.Since.DeepCopy()
	plan.Status.AwaitsWrites = true

	return plan
}

// finishWaking returns the servers to the usual judgment once they are back, or something keeps them from it.
func (f Facts) finishWaking() Plan {
	waited := f.Now.Sub(f.Stored.Since.Time)
	isOverdue := waited >= WakeLimit || (f.AcceptsWrites && waited >= startLimit)
	isUnderway := !f.AreServersBack && !f.HasFault && !f.waitsOnlyForLostNodes() && !isOverdue
	delay := cmp.Or(f.Delay, f.describeLostNode())

	switch {
	case isUnderway && !f.Requested && delay != "":
		return f.at(v1alpha1.HibernationWaking, startingMessage+": "+delay)
	case isUnderway && !f.Requested:
		return f.at(v1alpha1.HibernationWaking, startingMessage)
	case isUnderway && !f.NoneCanStart: // A new request does not wait for servers that cannot start.
		return Plan{Status: f.Stored}
	case f.Requested && f.Stored.Retries > 0:
		return f.awaitSafeMoment()
	case f.AreServersBack:
		return f.at(v1alpha1.HibernationAwake, "the servers are back")
	}

	return f.at(v1alpha1.HibernationAwake, "the servers were started, but were not all back when waking ended")
}

// waitsOnlyForLostNodes reports whether a node is down, and the servers on the other nodes have had time to start.
func (f Facts) waitsOnlyForLostNodes() bool {
	hasLostNode := slices.ContainsFunc(f.Replicas, func(r Replica) bool { return r.IsNodeDown })
	hasOtherServers := slices.ContainsFunc(f.Replicas, func(r Replica) bool { return !r.IsNodeDown })
	othersMayBeStarting := hasOtherServers && !f.AcceptsWrites && f.Now.Sub(f.Stored.Since.Time) < startLimit

	return hasLostNode && !othersMayBeStarting
}

func (f Facts) replicasWithPods() []Replica {
	return slices.DeleteFunc(slices.Clone(f.Replicas), func(r Replica) bool { return !r.HasPod })
}

func namesOf(replicas []Replica) string {
	var names []string
	for _, replica := range replicas {
		names = append(names, replica.Name)
	}

	return strings.Join(names, ", ")
}

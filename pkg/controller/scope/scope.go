package scope

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/ignoredsettings"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Scope holds the findings of one pass over one resource, and when to run the next pass. The fields are grouped by the
// code that fills them, so a field is zero until that code has run. A Scope is not safe for concurrent use.
type Scope struct {
	// Set by New.

	// Server describes the objects that the resource must have. NoteImage replaces its image with the accepted one.
	Server desired.Server
	// Resource is the availability group or the instance.
	Resource server.Object
	// Lifecycle is that of the resource when the pass began.
	Lifecycle server.Lifecycle
	// Paused is true if the operator may not act, because of a pause or any other hold: the pass reads the resource's
	// objects but does not change them.
	Paused bool
	// PauseRequested is true if Paused is, and while a pause still waits for a replica to come back.
	PauseRequested bool

	// Each of these parts says who fills it.

	Inputs
	ManagerConfig
	SecretFindings
	VolumeFindings
	PodFindings
	managerReports
	Decisions

	// Set by the phases for backups, encryption, the image, the network and deletion protection, one field each.

	// Backup is nil until the backup policy has been determined.
	Backup     *Backup
	Encryption Encryption
	// Image is the verdict on spec.image.
	Image images.Verdict
	// Services holds when each Service was created, by name.
	Services map[string]time.Time
	// ProtectionWarning says why spec.deletionProtection has no effect, or may have none. It is "" otherwise.
	ProtectionWarning string

	// ClientEncryption is set by the phase of that name. It is "" while the PVCs are unknown.
	ClientEncryption v1alpha1.ClientEncryption
	// Drift is set by the phase of that name.
	Drift Drift

	// Set by any part of the pass, mostly through AddProblem, Refuse, Requeue and Poll.

	// Problems lists the faults that a person must fix.
	Problems []Problem
	// SidecarProblems lists the pods with a sidecar that fails or is starting. They say nothing about the servers.
	SidecarProblems []Problem
	// RefusedRequests lists the requests of the operator and the instance managers that keep failing.
	RefusedRequests []ag.RefusedRequest
	// BlocksPodCreation is true if a problem or an error blocks the creation of pods.
	BlocksPodCreation bool
	// BlocksRestarts is true if an error keeps the operator from stopping pods, although it can create missing ones.
	BlocksRestarts bool
	HasFailedPhase bool
	// UnwrittenObjects names, by replica, an object that its next pod needs and that the operator has failed to write.
	UnwrittenObjects map[string]string
	// RequeueAfter is the shortest delay passed to Requeue or Poll, or zero if there was none.
	RequeueAfter time.Duration
	// RequeueDeadline is the shortest delay passed to Requeue, or zero if there was none.
	RequeueDeadline time.Duration
}

// New returns an empty Scope for one pass over the resource.
func New(s desired.Server, obj server.Object) *Scope {
	lifecycle := server.Of(obj).Lifecycle()

	return &Scope{
		Server:         s,
		Resource:       obj,
		Lifecycle:      lifecycle,
		Paused:         !lifecycle.OperatorMayAct(),
		PauseRequested: !lifecycle.OperatorMayBeginWork(),
		SecretFindings: SecretFindings{
			Certificates:        map[string]string{},
			certificateIssuedAt: map[string]time.Time{},
		},
		VolumeFindings: VolumeFindings{
			Lost:        map[string]*LostVolume{},
			Claims:      map[string]*corev1.PersistentVolumeClaim{},
			VolumeNotes: map[string]string{},
		},
		PodFindings: PodFindings{Pods: map[string]*corev1.Pod{}},
		Services:    map[string]time.Time{},

		UnwrittenObjects: map[string]string{},
	}
}

// Requeue asks for another pass after d at the latest, even if the group is idle. The shortest delay wins.
func (s *Scope) Requeue(d time.Duration) {
	s.RequeueUnlessIdle(d)

	if d > 0 && (s.RequeueDeadline == 0 || d < s.RequeueDeadline) {
		s.RequeueDeadline = d
	}
}

// RequeueUnlessIdle asks for another pass after d, for a routine check that can be put off while a group is idle.
func (s *Scope) RequeueUnlessIdle(d time.Duration) {
	if d > 0 && (s.RequeueAfter == 0 || d < s.RequeueAfter) {
		s.RequeueAfter = d
	}
}

// AddProblem records a fault that a person must fix. It blocks the creation of pods only if p.BlocksPods is true.
func (s *Scope) AddProblem(p Problem) {
	s.Problems = append(s.Problems, p)
	s.BlocksPodCreation = s.BlocksPodCreation || p.BlocksPods
}

// AddTrouble records why a replica's pod does not run. It does nothing if trouble is nil, or only follows from the loss
// of the replica's volume.
func (s *Scope) AddTrouble(replica string, trouble *diagnosis.Finding) {
	if trouble == nil || s.isExplainedByVolumeLoss(replica, trouble.Reason) {
		return
	}

	problem := Problem{Finding: trouble.Of(replica)}

	// The usual cures replace the pod, which may be all that keeps a deleted PVC.
	if s.Lost[replica] != nil {
		problem.Steps = slices.DeleteFunc(slices.Clone(problem.Steps), func(step advice.Step) bool {
			return !step.OnlyLooks
		})
	}

	s.AddProblem(problem)
}

// Refuse records a problem that blocks the creation of pods.
func (s *Scope) Refuse(reason, sentence string, steps ...advice.Step) {
	s.AddProblem(Problem{
		Finding:    diagnosis.New(reason, diagnosis.NoImpact, sentence, steps...),
		BlocksPods: true,
	})
}

// CanCreatePod reports whether a new pod of the replica would have the objects that it needs.
func (s *Scope) CanCreatePod(replica string) bool {
	return !s.BlocksPodCreation && s.UnwrittenObjects[replica] == ""
}

// CanCreateAllPods reports whether CanCreatePod is true for every replica.
func (s *Scope) CanCreateAllPods() bool { return !s.BlocksPodCreation && len(s.UnwrittenObjects) == 0 }

// BlockRestarts keeps the operator from stopping pods in this pass, and records why.
func (s *Scope) BlockRestarts(why string) {
	s.BlocksRestarts = true
	s.HoldRollout(why)
}

// MayRestartPods reports whether a rollout may advance in this pass.
func (s *Scope) MayRestartPods() bool {
	return !s.PauseRequested && !s.BlocksPodCreation && !s.BlocksRestarts
}

// HoldRollout records why no outdated pod can be replaced now, and what a person can do about that.
func (s *Scope) HoldRollout(sentence string, steps ...advice.Step) {
	s.WhyRolloutWaits = advice.Explanation{Sentence: sentence, Steps: steps}
}

// AddGrowing records that a volume is being expanded, and the progress of that. name is the volume's VolumeName.
func (s *Scope) AddGrowing(name, progress string) {
	s.VolumeNotes[name] = progress
	s.Growing = append(s.Growing, name+" "+progress)
}

// Replaceable returns the outdated replicas whose pods may be replaced now. If one of its checks leaves none, that
// check sets WhyRolloutWaits.
func (s *Scope) Replaceable() []string {
	outdated := s.replaceableDespiteImage(s.Outdated)
	outdated = s.withoutLastKeytabs(outdated)

	if s.LostSecret == "" {
		return s.withoutLostVolumes(outdated)
	}

	// While the Secret of sa is lost, ready pods hold the last copies of the password. They are replaced only if a
	// person has requested their restart.
	replaceable := slices.DeleteFunc(slices.Clone(outdated), func(name string) bool {
		return workload.Ready(s.Pods[name]) && !slices.Contains(s.PendingRestarts, name)
	})
	if len(replaceable) == 0 && len(s.Outdated) > 0 {
		s.HoldRollout("Secret " + s.LostSecret + " does not have the password of sa")
	}

	return s.withoutLostVolumes(replaceable)
}

// Running returns what the servers currently run with, from which package ignoredsettings finds the
// settings that have no effect.
func (s *Scope) Running() ignoredsettings.Running {
	return ignoredsettings.Running{
		Server:     s.Server,
		Pods:       s.Pods,
		Outdated:   s.Outdated,
		Issued:     s.certificateIssuedAt,
		Services:   s.Services,
		Collations: s.collations,
		Editions:   s.editions,
		Managers:   s.managers,

		ProtectionWarning: s.ProtectionWarning,
	}
}

// IsOnDrainingNode reports whether the pod of a replica is on a node that is being drained.
func (s *Scope) IsOnDrainingNode(replica string) bool {
	pod := s.Pods[replica]
	return pod != nil && slices.Contains(s.Draining, pod.Spec.NodeName)
}

// ReadyPods returns the number of ready pods.
func (s *Scope) ReadyPods() int {
	n := 0
	for _, p := range s.Pods {
		if workload.Ready(p) {
			n++
		}
	}

	return n
}

// Delays for Requeue that several packages use.
const (
	// AfterWrite is the delay after a write that the cache does not show yet.
	AfterWrite = time.Second
	// RouteRecheck is the delay between checks of a Service's EndpointSlices that do not route to the right pod yet.
	RouteRecheck = 2 * time.Second
	// InputRecheck is the delay between checks of an input that is not watched, such as a user's Secret or a quota.
	InputRecheck = 5 * time.Second
)

// ReplaceReason returns why the pod of an outdated replica is replaced, for the event that reports it.
func (s *Scope) ReplaceReason(replica string) string {
	if slices.Contains(s.Releasing, replica) {
		return "one of its PVCs is being deleted"
	}

	if slices.Contains(s.Remount, replica) {
		return "its volume grows only when it is mounted again"
	}

	if slices.Contains(s.PendingRestarts, replica) {
		return "a restart was requested by " + cmp.Or(s.Restart.By, "unknown")
	}

	if slices.Contains(s.Expiries.Rejected, replica) {
		return "its TDS certificate cannot be verified, and SQL Server reads the new one only when it starts"
	}

	if slices.Contains(s.Expiries.Restarts, replica) {
		return "its TDS certificate expires soon, and SQL Server reads the renewed one only when it starts"
	}

	if slices.Contains(s.OldTokens, replica) {
		return "its ServiceAccount was recreated"
	}

	return "its settings changed"
}

// NoteLostPassword records that the Secret of sa no longer holds the servers' password, which makes rollouts wait.
// fault continues the sentence "Secret X with the password of sa ...", and remedy says what to do.
func (s *Scope) NoteLostPassword(reason, secret, fault string, remedy advice.Step) {
	s.LostSecret = secret
	s.Requeue(InputRecheck)
	s.AddProblem(NewProblem(reason,
		fmt.Sprintf(
			"Secret %s with the password of sa %s. SQL Server keeps its password and pods still start, "+
				"but rollouts wait", secret, fault),
		remedy))
}

// HasStarted reports whether a server of the resource has ever run successfully.
func HasStarted(s desired.Server) bool {
	groupStarted := s.Group != nil && s.Group.Status.InitializationComplete
	instanceStarted := s.Instance != nil && s.Instance.Status.Version != ""

	return groupStarted || instanceStarted
}

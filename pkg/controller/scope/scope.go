package scope

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/ignoredsettings"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
)

// Scope is one pass over one resource: what it found, and when to look again.
type Scope struct {
	Server   desired.Server
	Resource Resource
	// collations are those that the servers have reported, by replica.
	collations map[string]string
	// Config is the text of the instance manager's file, configDigest what of it needs a restart.
	Config       string
	ConfigDigest string
	// Certificates is what of each replica's certificate needs a restart.
	Certificates map[string]string
	// issued is when each replica's certificate was, and services when those of the spec were created.
	issued, Services map[string]time.Time
	// Paused: nothing is changed; what is there is only looked at.
	Paused bool
	// Problems that a person must solve; fatal ones keep pods from being made.
	Problems []Problem
	Fatal    bool
	// HasPassword: a server may have a password of sa already. generateSA: none has, and the operator is to generate one.
	HasPassword, GenerateSA bool
	// LostSecret names the Secret that should have the password which the servers have, and does not.
	LostSecret string
	// Pods and claims by replica, as found.
	Pods   map[string]*corev1.Pod
	Claims map[string]*corev1.PersistentVolumeClaim
	// Growing and cannotGrow are claims whose size is below the spec's.
	Growing    []string
	CannotGrow []Problem
	// CannotShrink are claims that are larger than the spec asks: they stay as they are.
	CannotShrink []Problem
	// VolumeNotes say of a replica's volume why it does not grow, or for what it waits.
	VolumeNotes map[string]string
	// Outdated are replicas whose pod was made from older settings, or before the restart
	// that was ordered.
	Outdated []string
	// Restart is the order to restart that is not carried out yet, or nil; restarts are
	// the replicas that it still waits for.
	Restart  *v1alpha1.Request
	Restarts []string
	// RestartRefused is why the order is not carried out, or nil.
	RestartRefused *Problem
	// Next is the replica whose pod is being replaced; waits is what keeps the next
	// Outdated one from being replaced now.
	Next, Waits string
	// Remount are replicas whose volume grows only when it is mounted anew.
	Remount []string
	// ReadersLabeled: the pods for readers have had their label for a while.
	ReadersLabeled bool
	// MissingFields are those that the served definition of this kind lacks, where that is known.
	MissingFields   []string
	DefinitionKnown bool

	RequeueAfter time.Duration
}

func New(server desired.Server, obj Resource) *Scope {
	return &Scope{
		Server: server, Resource: obj,
		Paused:       obj.GetAnnotations()[v1alpha1.AnnotationPaused] == "true",
		Certificates: map[string]string{}, issued: map[string]time.Time{}, Services: map[string]time.Time{},
		Pods: map[string]*corev1.Pod{}, Claims: map[string]*corev1.PersistentVolumeClaim{}, VolumeNotes: map[string]string{},
	}
}

// Requeue asks for another pass after d at the latest.
func (s *Scope) Requeue(d time.Duration) {
	if d > 0 && (s.RequeueAfter == 0 || d < s.RequeueAfter) {
		s.RequeueAfter = d
	}
}

// AddProblem notes what a person must solve.
func (s *Scope) AddProblem(p Problem) { s.Problems = append(s.Problems, p) }

// AddTrouble notes what keeps a replica's pod from running, if anything does.
func (s *Scope) AddTrouble(replica string, t *workload.Trouble) {
	if t != nil {
		s.AddProblem(Problem{Reason: t.Reason, Replica: replica, Message: t.Message})
	}
}

// Refuse notes a problem that keeps pods from being made.
func (s *Scope) Refuse(reason, message string) {
	s.Fatal = true
	s.AddProblem(Problem{Reason: reason, Message: message})
}

// AddGrowing notes a volume that is on its way to its new size.
func (s *Scope) AddGrowing(replica, how string) {
	s.VolumeNotes[replica] = how
	s.Growing = append(s.Growing, replica+" "+how)
}

// Replaceable are the outdated replicas whose pods may be replaced. Pods that work hold the last copies of a password whose
// Secret is lost, so they stay unless a person has asked for their restart.
func (s *Scope) Replaceable() []string {
	if s.LostSecret == "" {
		return s.Outdated
	}
	names := slices.DeleteFunc(slices.Clone(s.Outdated), func(name string) bool {
		return workload.Ready(s.Pods[name]) && !slices.Contains(s.Restarts, name)
	})
	if len(names) == 0 && len(s.Outdated) > 0 {
		s.Waits = "Secret " + s.LostSecret + " does not have the password of sa"
	}
	return names
}

// Running is what the servers run with, for the settings that have no effect on them.
func (s *Scope) Running() ignoredsettings.Running {
	return ignoredsettings.Running{Server: s.Server, Pods: s.Pods, Outdated: s.Outdated, Issued: s.issued, Services: s.Services, Collations: s.collations}
}

// ReadyPods counts the pods that the kubelet calls ready.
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

// Resource is an availability group or a standalone instance.
type Resource interface {
	metav1.Object
	runtime.Object
}

// ReplaceReason returns why the pod of an outdated replica is replaced, for the event that reports it.
func (s *Scope) ReplaceReason(replica string) string {
	if slices.Contains(s.Remount, replica) {
		return "its volume grows only when it is mounted again"
	}
	if slices.Contains(s.Restarts, replica) {
		return "a restart was requested by " + cmp.Or(s.Restart.By, "unknown")
	}
	return "its settings changed"
}

// NoteLostPassword notes that the servers have a password of sa and that its Secret does not.
func (s *Scope) NoteLostPassword(reason, secret, what, remedy string) {
	s.LostSecret = secret
	s.Requeue(InputRecheck)
	s.AddProblem(Problem{Reason: reason, Message: fmt.Sprintf(
		"Secret %s with the password of sa %s. SQL Server keeps its password and pods still start, but rollouts wait. %s", secret, what, remedy)})
}

// Started tells whether the resource has had a server that worked.
func Started(s desired.Server) bool {
	return s.Group != nil && s.Group.Status.InitializationComplete || s.Instance != nil && s.Instance.Status.Version != ""
}

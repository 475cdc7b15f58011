package controller

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/ignored"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
)

// scope is one pass over one resource: what it found, and when to look again.
type scope struct {
	server desired.Server
	obj    Resource
	// collations are those that the servers have reported, by replica.
	collations map[string]string
	// config is the text of the instance manager's file, configDigest what of it needs a restart.
	config       string
	configDigest string
	// certificates is what of each replica's certificate needs a restart.
	certificates map[string]string
	// issued is when each replica's certificate was, and services when those of the spec were created.
	issued, services map[string]time.Time
	// paused: nothing is changed; what is there is only looked at.
	paused bool
	// problems that a person must solve; fatal ones keep pods from being made.
	problems []Problem
	fatal    bool
	// hasPassword: a server may have a password of sa already. generateSA: none has, and the operator is to generate one.
	hasPassword, generateSA bool
	// lostSecret names the Secret that should have the password which the servers have, and does not.
	lostSecret string
	// pods and claims by replica, as found.
	pods   map[string]*corev1.Pod
	claims map[string]*corev1.PersistentVolumeClaim
	// growing and cannotGrow are claims whose size is below the spec's.
	growing    []string
	cannotGrow []Problem
	// cannotShrink are claims that are larger than the spec asks: they stay as they are.
	cannotShrink []Problem
	// volumeNotes say of a replica's volume why it does not grow, or for what it waits.
	volumeNotes map[string]string
	// outdated are replicas whose pod was made from older settings, or before the restart
	// that was ordered.
	outdated []string
	// restart is the order to restart that is not carried out yet, or nil; restarts are
	// the replicas that it still waits for.
	restart  *v1alpha1.Request
	restarts []string
	// restartRefused is why the order is not carried out, or nil.
	restartRefused *Problem
	// next is the replica whose pod is being replaced; waits is what keeps the next
	// outdated one from being replaced now.
	next, waits string
	// remount are replicas whose volume grows only when it is mounted anew.
	remount []string
	// readersLabeled: the pods for readers have had their label for a while.
	readersLabeled bool
	// missingFields are those that the served definition of this kind lacks, where that is known.
	missingFields   []string
	definitionKnown bool

	again time.Duration
}

func newScope(server desired.Server, obj Resource) *scope {
	return &scope{
		server: server, obj: obj,
		paused:       obj.GetAnnotations()[v1alpha1.AnnotationPaused] == "true",
		certificates: map[string]string{}, issued: map[string]time.Time{}, services: map[string]time.Time{},
		pods: map[string]*corev1.Pod{}, claims: map[string]*corev1.PersistentVolumeClaim{}, volumeNotes: map[string]string{},
	}
}

// requeue asks for another pass after d at the latest.
func (s *scope) requeue(d time.Duration) {
	if d > 0 && (s.again == 0 || d < s.again) {
		s.again = d
	}
}

// problem notes what a person must solve.
func (s *scope) problem(p Problem) { s.problems = append(s.problems, p) }

// trouble notes what keeps a replica's pod from running, if anything does.
func (s *scope) trouble(replica string, t *workload.Trouble) {
	if t != nil {
		s.problem(Problem{Reason: t.Reason, Replica: replica, Message: t.Message})
	}
}

// refuse notes a problem that keeps pods from being made.
func (s *scope) refuse(reason, message string) {
	s.fatal = true
	s.problem(Problem{Reason: reason, Message: message})
}

// grows notes a volume that is on its way to its new size.
func (s *scope) grows(replica, how string) {
	s.volumeNotes[replica] = how
	s.growing = append(s.growing, replica+" "+how)
}

// replaceable are the outdated replicas whose pods may be replaced. Pods that work hold the last copies of a password whose
// Secret is lost, so they stay unless a person has asked for their restart.
func (s *scope) replaceable() []string {
	if s.lostSecret == "" {
		return s.outdated
	}
	names := slices.DeleteFunc(slices.Clone(s.outdated), func(name string) bool {
		return workload.Ready(s.pods[name]) && !slices.Contains(s.restarts, name)
	})
	if len(names) == 0 && len(s.outdated) > 0 {
		s.waits = "Secret " + s.lostSecret + " does not have the password of sa"
	}
	return names
}

// running is what the servers run with, for the settings that have no effect on them.
func (s *scope) running() ignored.Running {
	return ignored.Running{Server: s.server, Pods: s.pods, Outdated: s.outdated, Issued: s.issued, Services: s.services, Collations: s.collations}
}

// ready counts the pods that the kubelet calls ready.
func (s *scope) ready() int {
	n := 0
	for _, p := range s.pods {
		if workload.Ready(p) {
			n++
		}
	}
	return n
}

// Delays for Requeue that several packages use.
const (
	// soon is the delay after a write that the cache does not show yet.
	soon = time.Second
	// lookAtPath is the delay between checks of a Service's EndpointSlices that do not route to the right pod yet.
	lookAtPath = 2 * time.Second
	// inputAgain is the delay between checks of an input that is not watched, such as a user's Secret or a quota.
	inputAgain = 5 * time.Second
)

// Resource is an availability group or a standalone instance.
type Resource interface {
	metav1.Object
	runtime.Object
}

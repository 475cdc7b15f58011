//go:build linux

package simulation

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	simtsql "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

// node is one machine with a kubelet, the pod of one replica and its volume.
type node struct {
	// staleCommit is the durability in the configuration file while the kubelet has not refreshed that, or nil.
	staleCommit *config.Commit

	cluster *cluster
	index   int
	name    string // of pod and server
	host    *host
	config  engine.Config
	disk    *engine.Disk
	pvcUID  string
	podUID  string

	managerFilesMu sync.Mutex
	// managerFiles are the instance manager's files on the volume.
	managerFiles map[string][]byte

	bootCount       int
	containerCount  int
	startedAt       time.Time
	lastTermination *corev1.ContainerStateTerminated
	server          *server
	manager         *manager
	// isGone is true if the machine never comes back.
	isGone bool
	// isRemoved is true if the group no longer has the replica, which then gets no pod.
	isRemoved bool
	crashes   int // in a row, for the kubelet's back-off
	kubelet   kubelet

	// hasManager080 says that its instance manager is of release 0.8.0.
	hasManager080 bool
	pollFaults    pollFaults
	// linksOpened counts the connections that its mirroring endpoint has had.
	linksOpened int
	// firstStartDelay is how much longer the server takes on a blank volume.
	firstStartDelay time.Duration

	// volumeChanges counts how often its volume was emptied or restored.
	volumeChanges int
	// isPVCTerminating is true while its deleted PVC waits for the end of the pod.
	isPVCTerminating bool
	// hasLostData is true if its volume lacks what it once held. It moves with the volume when two are swapped.
	hasLostData bool
	// hasSwappedVolume is true while it has another replica's volume.
	hasSwappedVolume bool
	podReplacements  int
	// isPodTerminating is true from the deletion of its pod until the next pod is created.
	isPodTerminating bool
	// endedPodUID is the last deleted pod whose end a hibernation has seen.
	endedPodUID string
	// podCreatedAt is when its present pod was created.
	podCreatedAt time.Duration
	// nextPodAt is the earliest start of the pod that replaces an evicted one.
	nextPodAt time.Duration
	// isForcePending is true if a person has sent FORCE, which has had no effect yet. isUnauthorized is true if it has
	// become PRIMARY without the Lease, and has not got the Lease since.
	isForcePending, isUnauthorized bool
	// wasResumed is true once a person has resumed its copies.
	wasResumed bool
	// hasRefusedFailover is true once its server has refused a person's FAILOVER.
	hasRefusedFailover atomic.Bool
	// manualFailoverAt is when a person has sent FAILOVER, or 0.
	manualFailoverAt time.Duration
	// wasPromotedLate is true if it is unauthorized without any FORCE. See checker.markIfUnauthorized.
	wasPromotedLate bool
	forcedAt        time.Duration
	// forcedRun is the nonce of the run that a person's FORCE has made PRIMARY, until that gets the Lease.
	forcedRun  string
	forcedDisk *engine.Disk // the volume of that run
	// promotionNumber is the place of its newest promotion among all of the run, from 1. 0 means none.
	promotionNumber int
	// hasPrimaryLabel is kept up to date only under plan.checksEachStep.
	hasPrimaryLabel bool
}

func (n *node) sqlStation() int     { return 10 + n.index }
func (n *node) managerStation() int { return 30 + n.index }

func (n *node) containerID() string {
	return fmt.Sprintf("containerd://%s-%d", n.name, n.containerCount)
}
func (n *node) bootID() string { return fmt.Sprintf("boot-%s-%d", n.name, n.bootCount) }

func (n *node) isContainerRunning() bool { return n.manager != nil && !n.manager.dead }

// hasRunningServer reports whether the replica's SQL Server process exists. It may be frozen.
func (n *node) hasRunningServer() bool { return n.server != nil && !n.server.dead }

// runsAs reports whether the replica's server runs and has this role.
func (n *node) runsAs(role string) bool { return n.hasRunningServer() && n.server.role == role }

// startContainer starts the instance manager, and its server a few seconds later. It first replaces a deleted pod. It
// does nothing if the container runs already or cannot run now; mu is held.
func (n *node) startContainer() {
	hasMachine := !n.host.isOff && !n.isGone
	if n.isContainerRunning() || !hasMachine || n.isRemoved {
		return
	}

	if n.isPodTerminating && n.cluster.holdsServers() {
		return
	}

	w := n.cluster.world
	if n.isPodTerminating && w.now() < n.nextPodAt {
		w.runAt(n.nextPodAt, n.startContainer)
		return
	}

	if n.isPodTerminating {
		n.createNextPod()
	}

	n.containerCount++
	n.startedAt = n.host.localTime()

	isBlankVolume := n.disk.IsEmpty()
	m, err := n.startManager()
	if err != nil {
		n.cluster.reportViolation("the manager of %s does not start: %v", n.name, err)
		return
	}

	n.noteStart()
	n.reportPodStatusSoon()

	startTakes := w.drawDelay(n.managerStation(), n.sqlStation(), time.Second, 4*time.Second)
	startTakes = max(startTakes, n.cluster.faults.plan.startTime)

	if isBlankVolume {
		startTakes += n.firstStartDelay
	}

	upgradeTakes, admitted := n.cluster.upgrade.admitStart(n, m)
	if !admitted {
		n.onContainerEnded("Error", exit.Downgrade)
		return
	}

	startTakes += upgradeTakes
	w.runAfter(startTakes, func() {
		m.runWhenThawed(func() {
			if m.dead {
				return
			}

			s := n.startServer()
			if n.cluster.faults.plan.wholeManagers {
				return
			}

			s.spawnGoroutine(func(ctx context.Context) {
				if isBlankVolume {
					if err := n.createOperatorLogin(ctx, s); err != nil {
						w.traceLine(s.name, "first start: %v", err)
					}
				}

				w.mu.Lock()
				defer w.mu.Unlock()
				m.runWhenThawed(m.loops.ServerAccepts)
				n.setReady(n.manager == m && n.isContainerRunning())
			})
		})
	})
}

// Every simulated server has these logins.
const (
	saPassword       = "Sa-Passw0rd"
	operatorLogin    = "kubectl_mssql"
	operatorPassword = "Op3rator;Passw0rd"
)

// createOperatorLogin does what the instance manager does at the first start on a blank volume.
func (n *node) createOperatorLogin(ctx context.Context, s *server) error {
	session, err := simtsql.NewSession(s, engine.LoginRequest{User: "sa", Password: saPassword})
	if err != nil {
		return err
	}

	defer session.Close()

	for _, batch := range tsql.OperatorLogin(operatorLogin, operatorPassword, "M4ster;Key") {
		var results simtsql.Results
		if err := session.Run(ctx, simtsql.Request{SQL: batch}, &results); err != nil {
			return err
		}

		if err := results.Err(); err != nil {
			return err
		}
	}

	return nil
}

// killContainer ends the container's processes; mu is held.
func (n *node) killContainer(reason string, code int32) {
	if !n.isContainerRunning() {
		return
	}

	n.cluster.world.recordFact(n.name, "container ends: %s", reason)

	if n.server != nil {
		n.server.endProcess(notifyingPeers)
	}

	n.onContainerEnded("Error", code)
}

// onContainerEnded does what the kubelet does after an exit: it reports the status, and starts a new container after a
// pause; mu is held.
func (n *node) onContainerEnded(reason string, code int32) {
	w := n.cluster.world
	if !n.isContainerRunning() {
		return
	}

	n.manager.kill()
	n.lastTermination = &corev1.ContainerStateTerminated{
		ContainerID: n.containerID(),
		Reason:      reason,
		ExitCode:    code,
		StartedAt:   metav1.NewTime(n.startedAt),
		FinishedAt:  metav1.NewTime(n.host.localTime()),
	}
	n.reportPodStatusSoon()

	if n.backsOff() {
		n.restartAfterBackOff()
		return
	}

	n.crashes++
	pause := min(time.Second<<min(n.crashes, 5), 20*time.Second)
	w.runAfter(pause, n.startContainer)
	w.runAfter(2*time.Minute, func() { n.crashes = max(0, n.crashes-1) })
}

// reportPodStatusSoon lets the kubelet report the pod's status after a short random delay; mu is held.
func (n *node) reportPodStatusSoon() {
	w := n.cluster.world
	w.runAfter(
		w.drawDelay(n.sqlStation(), n.managerStation(), 20*time.Millisecond, 800*time.Millisecond),
		n.reportPodStatus,
	)
}

// reportPodStatus writes the container's state into the pod's status. It retries every 2 s while the API server is out
// of reach or the instance manager is frozen; mu is held.
func (n *node) reportPodStatus() {
	api := n.cluster.api
	isFrozen := n.manager != nil && n.manager.frozen
	switch {
	case n.host.isOff:
		return
	case api.outageCount > 0 || !n.cluster.world.canReach(n.host, api.host, kindAPI) || isFrozen:
		n.cluster.world.runAfter(2*time.Second, n.reportPodStatus)
		return
	}

	api.changePod(n.name, func(p *corev1.Pod) {
		container := corev1.ContainerStatus{
			Name:         v1alpha1.ContainerName,
			RestartCount: int32(max(0, n.containerCount-1)),
			ContainerID:  n.containerID(),
		} //nolint:gosec // small
		if n.isContainerRunning() {
			container.State.Running = &corev1.ContainerStateRunning{
				StartedAt: metav1.NewTime(n.startedAt.Truncate(time.Second)),
			}
			container.LastTerminationState.Terminated = n.lastTermination
		} else {
			container.State.Terminated = n.lastTermination
		}

		p.Status.ContainerStatuses = []corev1.ContainerStatus{container}
		p.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodReady, Status: conditionStatusOf(n.isContainerRunning())},
		}
		n.addKubeletState(&p.Status)
	})
}

// powerOff stops the machine without closing its connections. Kubernetes notices that after 40 s; mu is held.
func (n *node) powerOff() {
	if n.host.isOff {
		return
	}

	w := n.cluster.world
	w.recordFact(n.name, "machine is off")

	if n.server != nil {
		n.server.endProcess(withoutNotice)
	}

	if n.isContainerRunning() {
		n.manager.kill()
	}

	n.host.isOff = true
	boot := n.bootCount
	w.runAfter(40*time.Second, func() {
		if n.host.isOff && n.bootCount == boot {
			n.cluster.api.changeNode(
				n.name,
				func(o *corev1.Node) { o.Status.Conditions[0].Status = corev1.ConditionUnknown },
			)
			n.cluster.api.changePod(n.name, func(p *corev1.Pod) {
				p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
			})
		}
	})
}

// powerOn boots the machine; mu is held.
func (n *node) powerOn() {
	if !n.host.isOff || n.isGone {
		return
	}

	w := n.cluster.world
	n.host.isOff = false
	n.bootCount++
	w.recordFact(n.name, "machine is on, boot %d", n.bootCount)
	n.lastTermination = &corev1.ContainerStateTerminated{
		ContainerID: n.containerID(),
		Reason:      "Unknown",
		ExitCode:    255,
		StartedAt:   metav1.NewTime(n.startedAt),
		FinishedAt:  metav1.NewTime(n.host.localTime()),
	}
	var register func()
	register = func() {
		a := n.cluster.api
		if n.host.isOff {
			return
		}

		if a.outageCount > 0 || !w.canReach(n.host, a.host, kindAPI) {
			w.runAfter(2*time.Second, register)
			return
		}

		a.changeNode(n.name, func(o *corev1.Node) {
			o.Status.NodeInfo.BootID = n.bootID()
			o.Status.Conditions[0].Status = corev1.ConditionTrue
		})
	}
	w.runAfter(3*time.Second, register)
	w.runAfter(6*time.Second, n.startContainer)
}

// podObject returns the pod as it is before its first container.
func (n *node) podObject() *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace:       namespace,
		Name:            n.name,
		UID:             types.UID(n.podUID),
		ResourceVersion: "1",
		Labels:          map[string]string{v1alpha1.LabelAG: groupName},
	}}
	p.Spec.NodeName = n.name
	p.Spec.Containers = []corev1.Container{{Name: v1alpha1.ContainerName}}
	p.Status.Phase = corev1.PodRunning
	p.Status.PodIP = fmt.Sprintf("10.0.0.%d", n.index+1)

	return p
}

func (n *node) claimObject() *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace,
			Name:      v1alpha1.VolumeData + "-" + n.name,
			UID:       types.UID(n.pvcUID),
		},
	}
}

func (n *node) podIdentity() config.Identity {
	return config.Identity{Pod: n.name, Namespace: namespace, UID: n.podUID, Node: n.name}
}

package nodeloss

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Mover reads the facts and carries out the decision. It is safe for concurrent use on different instances.
type Mover struct {
	*kube.Client
	// OperatorImage and OperatorPullPolicy are for placeholder pods.
	OperatorImage      string
	OperatorPullPolicy corev1.PullPolicy

	mu       sync.Mutex
	notReady map[string]notReadyPeriod // by node
	// pausedUntil holds, by the instance's pod, when it may get a placeholder again.
	pausedUntil map[types.UID]time.Time
}

// notReadyPeriod is a series of reads that found a node NotReady. A break of maxObservationGap ends it.
type notReadyPeriod struct{ first, last time.Time }

const maxObservationGap = 20 * time.Second

// Run takes one step, after the phases of a pass. It reads nothing for an instance that has never had the action Move.
func (m *Mover) Run(ctx context.Context, sc *scope.Scope, manager ag.ManagerStatus) error {
	instance := sc.Server.Instance

	claim := sc.Claims[instance.ReplicaName()]
	if claim == nil {
		return nil
	}

	last, err := workload.ParseLastPod(claim)
	if err != nil ||
		(!instance.Spec.NodeLoss.Moves() &&
			len(last.Attachments) == 0 &&
			claim.Annotations[v1alpha1.AnnotationMounts] == "") {
		return nil //nolint:nilerr // the phases have reported it
	}

	f := Facts{Spec: instance.Spec.NodeLoss, Last: last, Manager: manager, Placement: sc.Server.BasePodSpec(false)}
	if f.Mounts, err = workload.ParseMounts(claim); err != nil {
		return err
	}

	switch {
	case sc.PauseAsked:
		f.Hold = "the instance is paused"
	case sc.Fatal:
		f.Hold = "a new pod could not be created; see the condition Configured"
	}

	if err := m.readFacts(ctx, sc, &f); err != nil {
		sc.Move.Obstacle = "the operator cannot check the volumes: " + err.Error()
		sc.Requeue(scope.InputRecheck)

		return nil //nolint:nilerr // the condition reports it
	}

	if f.Pod != nil && (f.Pod.UID != last.UID || f.Pod.Spec.NodeName != last.Node) {
		return nil // the pod's event brings a pass that records it
	}

	d := Decide(f)
	sc.NoteMove(d.Move)

	if sc.Requeue(d.Again); sc.Paused {
		return nil
	}

	// A failure here must not hold up the move.
	placeholderErr := m.syncPlaceholders(ctx, sc, f, d.NeedsNode)

	if err = m.applyDecision(ctx, sc, claim, f, d); apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		sc.Requeue(scope.AfterWrite)
		return placeholderErr
	}

	return errors.Join(err, placeholderErr)
}

func (m *Mover) applyDecision(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	f Facts,
	d Decision,
) error {
	if d.Reschedule { // before the record, which forgets the reason
		if err := m.Delete(ctx, f.Pod, client.Preconditions{
			UID:             &f.Pod.UID,
			ResourceVersion: &f.Pod.ResourceVersion,
		}); err != nil {
			return fmt.Errorf("delete pod %s: %w", f.Pod.Name, err)
		}
	}

	if !equality.Semantic.DeepEqual(d.Mounts, f.Mounts) {
		if err := m.recordMounts(ctx, claim, d.Mounts); err != nil {
			return fmt.Errorf("record the mounts of PVC %s: %w", claim.Name, err)
		}
	}

	if !d.Record.Equal(f.Last) {
		if err := m.RecordPod(ctx, claim, d.Record); err != nil {
			return err
		}
	}

	if !d.Force ||
		(f.Pod.DeletionGracePeriodSeconds != nil &&
			*f.Pod.DeletionGracePeriodSeconds == 0 &&
			len(f.Pod.Finalizers) > 0) {
		return nil
	}

	if err := m.Delete(ctx, f.Pod, client.Preconditions{UID: &f.Pod.UID}, client.GracePeriodSeconds(0)); err != nil {
		return fmt.Errorf("delete pod %s by force: %w", f.Pod.Name, err)
	}

	m.Event(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventPodReplaced, "Delete",
		"deleted pod %s by force, to move it from the lost node %s", f.Pod.Name, f.Last.Node)

	return nil
}

func (m *Mover) recordMounts(ctx context.Context, claim *corev1.PersistentVolumeClaim, mounts []workload.Mount) error {
	text, err := json.Marshal(mounts)
	if err != nil {
		return err
	}

	patch := client.MergeFromWithOptions(claim.DeepCopy(), client.MergeFromWithOptimisticLock{})
	claim.Annotations[v1alpha1.AnnotationMounts] = string(text)
	if len(mounts) == 0 {
		delete(claim.Annotations, v1alpha1.AnnotationMounts)
	}

	return m.Patch(ctx, claim, patch, client.FieldOwner(kube.FieldManager))
}

// readFacts reads the pod first: while it exists, Kubernetes attaches its volumes again.
func (m *Mover) readFacts(ctx context.Context, sc *scope.Scope, f *Facts) (err error) {
	replica := sc.Server.Instance.ReplicaName()
	if f.Pod, err = getOrNil[corev1.Pod](ctx, m.Live, sc.Server.Namespace, replica); err != nil {
		return err
	}

	var classes, attachments []string

	nodes := []string{f.Last.Node}
	recorded := f.Last.Attachments
	for _, mount := range f.Mounts {
		nodes, recorded = append(nodes, mount.Node), slices.Concat(recorded, mount.Attachments)
	}

	for _, a := range recorded {
		classes = append(classes, a.Class)
		attachments = append(attachments, a.Name)
	}

	for _, kind := range v1alpha1.VolumeKinds() {
		v := Volume{Claim: kind.ClaimName(replica)}
		if (f.Pod != nil && !mountsClaim(f.Pod, v.Claim)) || (f.Pod == nil && sc.Claim(replica, kind) == nil) {
			continue
		}

		claim, err := getOrNil[corev1.PersistentVolumeClaim](ctx, m.Live, sc.Server.Namespace, v.Claim)
		if err != nil {
			return err
		}

		if claim != nil {
			if v.PV, err = getOrNil[corev1.PersistentVolume](ctx, m.Live, "", claim.Spec.VolumeName); err != nil {
				return err
			}
		}

		if v.PV != nil && v.PV.Spec.CSI != nil {
			v.Attachment = attachmentName(v.PV.Spec.CSI, f.Last.Node)
			classes = append(classes, v.PV.Spec.StorageClassName)
			attachments = append(attachments, v.Attachment)
		}

		f.Volumes = append(f.Volumes, v)
	}

	if !f.Spec.Moves() { // such an instance must start without the right to read them
		classes = nil
		attachments = nil
	}

	var all corev1.NodeList
	if err := errors.Join(getEach(ctx, m.Live, classes, &f.Classes), getEach(ctx, m.Live, attachments, &f.Attachments),
		getEach(ctx, m.Live, nodes, &f.Nodes), m.List(ctx, &all, client.UnsafeDisableDeepCopy)); err != nil {
		return err
	}

	f.Cluster, f.Now = all.Items, m.Clock.Now()
	f.NotReadyFor = m.trackNotReady(f.Last.Node, workload.ViewNode(f.Nodes[f.Last.Node]).Ready, f.Now)

	return nil
}

// trackNotReady enters one successful read of a node, and returns how long the node has been NotReady.
func (m *Mover) trackNotReady(node string, ready bool, now time.Time) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.notReady, func(name string, s notReadyPeriod) bool {
		return now.Sub(s.last) > maxObservationGap || (ready && name == node)
	})

	if ready {
		return 0
	}

	if m.notReady == nil {
		m.notReady = map[string]notReadyPeriod{}
	}

	m.notReady[node] = notReadyPeriod{first: cmp.Or(m.notReady[node].first, now), last: now}

	return now.Sub(m.notReady[node].first)
}

func mountsClaim(pod *corev1.Pod, claim string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
	})
}

// attachmentName is the name that Kubernetes gives to a VolumeAttachment. If that ever changes, none is
// seen, and nothing moves.
func attachmentName(v *corev1.CSIPersistentVolumeSource, node string) string {
	return fmt.Sprintf("csi-%x", sha256.Sum256([]byte(v.VolumeHandle+v.Driver+node)))
}

type object[T any] interface {
	*T
	client.Object
}

// getOrNil returns nil if there is no such object.
func getOrNil[T any, P object[T]](ctx context.Context, from client.Reader, namespace, name string) (found P, err error) {
	if name != "" {
		o := P(new(T))
		if err = from.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, o); err == nil {
			found = o
		}
	}

	// a proxy's 404 says nothing about the object
	if apierrors.IsNotFound(err) && !apierrors.IsUnexpectedServerError(err) {
		err = nil
	}

	return found, err
}

func getEach[T any, P object[T]](
	ctx context.Context,
	from client.Reader,
	names []string,
	into *map[string]P,
) (err error) {
	*into = map[string]P{}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if (*into)[name], err = getOrNil[T, P](ctx, from, "", name); err != nil {
			return err
		}
	}

	return nil
}

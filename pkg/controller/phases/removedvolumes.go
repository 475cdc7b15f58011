package phases

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// findRemovedVolumes finds the PVCs of tempdb and backup volumes that were removed from the spec, and adds remarks
// about them to the status. Those that a server may still need go into sc.Server.VolumesBeingRemoved, so that new pods
// still mount them. Otherwise a restart could cut the server off from log backups that wait there for their upload.
func (r *Runner) findRemovedVolumes(ctx context.Context, sc *scope.Scope) error {
	sc.Server.VolumesBeingRemoved = map[string][]v1alpha1.VolumeKind{}
	var leaving, retained []string
	for _, replica := range sc.Server.Replicas {
		for _, kind := range []v1alpha1.VolumeKind{v1alpha1.VolumeTempDB, v1alpha1.VolumeBackup} {
			claim, err := r.claimOfRemovedVolume(ctx, sc, replica, kind)
			switch {
			case err != nil:
				return err
			case claim == nil: // the volume is in the spec, or has no PVC
			case isReleased(claim) || workload.Unbound(claim) || claim.Status.Phase == corev1.ClaimLost:
				// The server needs nothing from this volume.
				retained = append(retained, claim.Name)
			default:
				leaving = append(leaving, claim.Name)
				sc.Server.VolumesBeingRemoved[replica] = append(sc.Server.VolumesBeingRemoved[replica], kind)
			}
		}
	}

	if len(leaving) > 0 {
		sc.VolumeRemarks = append(sc.VolumeRemarks,
			"removed from the spec, and mounted until tempdb is moved and waiting backups are uploaded: PVC "+
				strings.Join(leaving, ", "))
	}

	if len(retained) > 0 {
		sc.VolumeRemarks = append(sc.VolumeRemarks,
			"PVCs of removed volumes are retained. To delete them: "+
				advice.On(sc.Server.Namespace, "pvc", strings.Join(retained, " ")).Delete())
	}

	return nil
}

// claimOfRemovedVolume returns the PVC of a volume that the spec does not have, or nil. It reads the cache, because
// most servers never had such a PVC.
func (r *Runner) claimOfRemovedVolume(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	kind v1alpha1.VolumeKind,
) (*corev1.PersistentVolumeClaim, error) {
	if sc.Server.HasVolume(replica, kind) {
		return nil, nil
	}

	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: kind.ClaimName(replica)}

	claim := &corev1.PersistentVolumeClaim{}
	if err := r.Get(ctx, key, claim); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read PVC %s: %w", key.Name, err)
	}

	// A PVC without the operator's labels has another owner. One that was not found has no labels either.
	isOurs := claim.Labels[v1alpha1.LabelVolume] == string(kind) && claim.Labels[v1alpha1.LabelReplica] == replica
	if !isOurs || claim.DeletionTimestamp != nil {
		return nil, nil
	}

	return claim, nil
}

// isReleased reports whether the PVC of a removed volume is marked as no longer needed by its server.
func isReleased(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[v1alpha1.AnnotationReleased] == "true"
}

// ReleaseVolumes takes a replica's server off the volumes that were removed from the spec. It names them in an
// annotation of the pod, which the instance manager reads. When the manager reports a volume as released, its PVC is
// marked, and the next pod does not mount it. manager is the zero value if there is no report. Call ReleaseVolumes
// after Run.
func (r *Runner) ReleaseVolumes(ctx context.Context, sc *scope.Scope, replica string, manager ag.ManagerStatus) error {
	pod := sc.Pods[replica]
	leaving := sc.Server.VolumesBeingRemoved[replica]
	if pod == nil || sc.Paused || sc.BlocksPodCreation {
		return nil
	}

	before := pod.DeepCopy()
	delete(pod.Annotations, v1alpha1.AnnotationLeaving)

	if len(leaving) > 0 {
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, v1alpha1.AnnotationLeaving, desired.JoinKinds(leaving))
		sc.Requeue(scope.InputRecheck)
	}

	r.WriteMetadata(ctx, sc, "pod", before, pod)

	for _, kind := range leaving {
		if manager.PodUID == string(pod.UID) && slices.Contains(manager.ReleasedVolumes, string(kind)) {
			if err := r.markReleased(ctx, sc, replica, kind); err != nil {
				return err
			}
		}
	}

	return nil
}

// releaseUnmounted handles volumes that were removed from the spec before this pod ever mounted them. It marks their
// PVCs as released, and takes them off sc.Server.VolumesBeingRemoved. Otherwise the pod would be replaced
// only to mount and release them.
func (r *Runner) releaseUnmounted(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) error {
	var mounted []v1alpha1.VolumeKind
	for _, kind := range sc.Server.VolumesBeingRemoved[pod.Name] {
		if sc.Paused || desired.MountsClaim(pod, kind.ClaimName(pod.Name)) {
			mounted = append(mounted, kind)
		} else if err := r.markReleased(ctx, sc, pod.Name, kind); err != nil {
			return err
		}
	}

	if len(sc.Server.VolumesBeingRemoved[pod.Name]) > 0 {
		sc.Server.VolumesBeingRemoved[pod.Name] = mounted
	}

	return nil
}

// markReleased annotates the PVC of a removed volume as no longer needed, so that new pods do not mount it.
func (r *Runner) markReleased(ctx context.Context, sc *scope.Scope, replica string, kind v1alpha1.VolumeKind) error {
	claim, err := r.claimOfRemovedVolume(ctx, sc, replica, kind)
	if claim == nil {
		return err
	}

	before := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationReleased, "true")

	if err := r.Patch(ctx, claim, client.MergeFrom(before), client.FieldOwner(kube.FieldManager)); err != nil {
		return fmt.Errorf("mark PVC %s as released: %w", claim.Name, err)
	}

	sc.Requeue(scope.AfterWrite)
	r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventVolumeReleased, "Release",
		"%s no longer needs its %s volume. PVC %s is retained; to delete it: %s",
		replica, kind, claim.Name, advice.On(claim.Namespace, "pvc", claim.Name).Delete())

	return nil
}

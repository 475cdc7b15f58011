package phases

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// checkAddedVolumesUsable reports whether the successor of a pod can get the volumes that were added to the
// spec. If not, it records why.
func (r *Runner) checkAddedVolumesUsable(ctx context.Context, sc *scope.Scope, oldPod *corev1.Pod) (bool, error) {
	for _, volume := range sc.Server.Volumes(oldPod.Name) {
		name := volume.Kind.ClaimName(oldPod.Name)
		if volume.Kind == v1alpha1.VolumeData || desired.MountsClaim(oldPod, name) {
			continue
		}

		why, err := r.whyNotProvisionable(ctx, sc.Claim(oldPod.Name, volume.Kind))
		if err != nil {
			return false, err
		}

		if why != "" {
			refusePods(sc, scope.NewProblem(v1alpha1.ReasonVolumePending,
				fmt.Sprintf("PVC %s cannot get a volume, so the running pods stay: %s", name, why),
				advice.Do("Correct that, or remove spec.storage.volumes."+string(volume.Kind), sc.EditCommand())))

			return false, nil
		}
	}

	return true, nil
}

// whyNotProvisionable returns why a PVC will never get a volume, or "". claim is nil if the PVC does not exist. Being
// unbound is no fault in itself, because most PVCs are bound only when a pod uses them.
func (r *Runner) whyNotProvisionable(ctx context.Context, claim *corev1.PersistentVolumeClaim) (string, error) {
	if claim == nil {
		return "it could not be created", nil
	}

	if !workload.Unbound(claim) {
		return "", nil
	}

	class := ptr.Deref(claim.Spec.StorageClassName, "")
	if class == "" {
		return "it has no StorageClass, and no PersistentVolume is bound to it", nil
	}

	isMissing, err := r.isClassMissing(ctx, class)
	if !isMissing {
		return "", err
	}

	return "StorageClass " + class + " does not exist", nil
}

// isClassMissing reports whether a StorageClass is known not to exist. An operator may lack the right to read it.
func (r *Runner) isClassMissing(ctx context.Context, class string) (bool, error) {
	err := r.Live.Get(ctx, client.ObjectKey{Name: class}, &storagev1.StorageClass{})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return false, fmt.Errorf("read StorageClass %s: %w", class, err)
	}

	return apierrors.IsNotFound(err), nil
}

package lostvolumes

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// FindRetained records the PersistentVolumes that belong to the server's missing PVCs. It keeps a new server from
// starting on empty volumes while a deleted namespace has left any with data.
//
// The operator never frees a volume itself, because the new namespace may belong to another team.
func (r *Reconciler) FindRetained(ctx context.Context, sc *scope.Scope) error {
	hasStarted := scope.HasStarted(sc.Server)

	isSeededFromOthers := hasStarted && sc.Server.Group != nil
	if isSeededFromOthers || sc.BlocksPodCreation || sc.Server.Instance.IsRestoreTest() {
		return nil
	}

	missing, err := r.listMissingClaims(ctx, sc)
	if err != nil || len(missing) == 0 {
		return err
	}

	var volumes corev1.PersistentVolumeList
	switch err := r.Live.List(ctx, &volumes); {
	case apierrors.IsForbidden(err): // An administrator has turned the guard off, which the plugin's check reports.
		return nil
	case err != nil:
		return fmt.Errorf("list the PersistentVolumes: %w", err)
	}

	free := map[string]*corev1.PersistentVolume{}

	for _, claim := range missing {
		volume, isFree := workload.FindLeftVolume(volumes.Items, sc.Server.Namespace, claim)
		if isFree {
			free[claim] = volume
			sc.HasTakenBackVolumes = sc.HasTakenBackVolumes || workload.WasUsed(volume)

			continue
		}

		switch isAwaited, err := r.isAwaited(ctx, sc, volume); {
		case err != nil:
			return err
		case isAwaited:
			sc.RetainedVolumes = append(sc.RetainedVolumes, volume.Name)
		}
	}

	switch {
	case len(sc.RetainedVolumes) == 0: // The volumes of a replica return only together.
		sc.FreeVolumes = free
	case !hasStarted: // Find reports the loss of an instance that has run.
		refuseEmptyVolumes(sc)
	}

	return nil
}

// listMissingClaims returns the names of the PVCs that do not exist, and notes whether another one was taken back. For
// a server that has run, only those with databases count.
func (r *Reconciler) listMissingClaims(ctx context.Context, sc *scope.Scope) (missing []string, _ error) {
	for _, replica := range sc.Server.Replicas {
		for _, volume := range sc.Server.Volumes(replica) {
			holdsDatabases := volume.Kind == v1alpha1.VolumeData || volume.Kind == v1alpha1.VolumeLog
			if !holdsDatabases && scope.HasStarted(sc.Server) {
				continue
			}

			name := volume.Kind.ClaimName(replica)

			var claim corev1.PersistentVolumeClaim
			switch err := r.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, &claim); {
			case apierrors.IsNotFound(err):
				missing = append(missing, name)
			case err != nil:
				return nil, fmt.Errorf("read PVC %s: %w", name, err)
			case workload.IsTakenBack(&claim):
				sc.HasTakenBackVolumes = true
			}
		}
	}

	return missing, nil
}

// isAwaited reports whether the server must not do without a retained volume, which may be nil. A person abandons a
// volume by deleting the resource and the PVC in a namespace that lives on, or by an annotation.
func (r *Reconciler) isAwaited(ctx context.Context, sc *scope.Scope, volume *corev1.PersistentVolume) (bool, error) {
	switch {
	case volume == nil:
		return false, nil
	case scope.HasStarted(sc.Server):
		return true, nil
	case sc.Resource.GetAnnotations()[v1alpha1.AnnotationAbandonVolumes] == string(sc.Server.UID):
		return false, nil
	}

	var namespace corev1.Namespace
	if err := r.Live.Get(ctx, client.ObjectKey{Name: sc.Server.Namespace}, &namespace); err != nil {
		return false, fmt.Errorf("read namespace %s: %w", sc.Server.Namespace, err)
	}

	return workload.ClaimedAt(volume).Before(namespace.CreationTimestamp.Time), nil
}

func refuseEmptyVolumes(sc *scope.Scope) {
	uid := string(sc.Server.UID)
	abandon := advice.Do("To start without that data",
		sc.Server.AdviceObject().Annotate(v1alpha1.AnnotationAbandonVolumes, uid))

	sc.Requeue(scope.InputRecheck)
	sc.Refuse(v1alpha1.ReasonVolumesRetained,
		fmt.Sprintf("an earlier namespace %s has left %s with the data of %s",
			sc.Server.Namespace, humanize.Count(len(sc.RetainedVolumes), "PersistentVolume"), sc.Server.Name)+
			sc.Server.DescribeUnfitAnnotation(v1alpha1.AnnotationAbandonVolumes, uid),
		takeBackStep(sc), abandon.Losing("the server gets empty volumes; the old ones are not deleted"))
}

func takeBackStep(sc *scope.Scope) advice.Step {
	return advice.Do("To take the retained volumes back, as a cluster administrator",
		advice.FreeVolumes(sc.RetainedVolumes...))
}

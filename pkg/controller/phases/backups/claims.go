package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// ensureArchive chooses the server's archive, records it in an annotation of each data PVC, and returns the record. If
// the PVCs cannot be read, it returns the archive that the instance managers already have, with the error.
func (r *Reconciler) ensureArchive(ctx context.Context, sc *scope.Scope, archives history) (record, error) {
	newID := archive.NewID(sc.Server.Name)
	now := r.Clock.Now()

	// Usually the cache shows that every PVC already records the archive in use.
	claims, err := readClaims(ctx, r.Client, sc.Server)
	if err == nil && len(claims) == len(sc.Server.Replicas) {
		chosen := archives.withClaims(claims).chooseArchive(newID, now)
		if chosen.Archive == archives.deliveredArchive && len(claimsWithoutRecord(claims, chosen.record)) == 0 {
			return chosen.record, nil
		}
	}

	// Something must change, and a stale cache must not decide that.
	if claims, err = readClaims(ctx, r.Live, sc.Server); err != nil {
		return record{
			Archive:   archives.deliveredArchive,
			Recreated: archives.deliveredRecreated,
			Earlier:   archives.earlierArchives(archives.deliveredArchive, nil),
		}, err
	}

	archives = archives.withClaims(claims)
	chosen := archives.chooseArchive(newID, now)

	return r.recordChoice(ctx, sc, archives, claims, chosen)
}

// recordChoice writes the chosen archive to each data PVC that lacks it, and returns the archive to use. A new archive
// is used, and announced in an event, only once a PVC records it. Until then the result is the record of the archive
// that the instance managers have, or empty if no PVC has such a record.
func (r *Reconciler) recordChoice(
	ctx context.Context,
	sc *scope.Scope,
	archives history,
	claims []*corev1.PersistentVolumeClaim,
	chosen choice,
) (record, error) {
	var errs []error
	for _, claim := range claimsWithoutRecord(claims, chosen.record) {
		errs = append(errs, r.writeRecord(ctx, sc, claim, chosen.record))
	}

	err := errors.Join(errs...)
	if chosen.whyNew == "" { // the archive continues
		return chosen.record, err
	}

	if !slices.ContainsFunc(claims, chosen.isRecordedOn) { // no write has succeeded
		sc.Requeue(scope.AfterWrite)
		delivered, _ := archives.findRecord(archives.deliveredArchive)

		return delivered, err
	}

	eventType := corev1.EventTypeNormal
	if len(chosen.Earlier) > 0 {
		eventType = corev1.EventTypeWarning
	}

	r.RecordEvent(sc.Resource, eventType, v1alpha1.EventArchiveStarted, "Backup",
		"started archive %s, because %s; every database gets a full backup", chosen.Archive, chosen.whyNew)

	return chosen.record, err
}

// claimsWithoutRecord returns the PVCs to which the record must be written.
func claimsWithoutRecord(claims []*corev1.PersistentVolumeClaim, r record) []*corev1.PersistentVolumeClaim {
	return slices.DeleteFunc(slices.Clone(claims), func(c *corev1.PersistentVolumeClaim) bool {
		return c.DeletionTimestamp != nil || r.isRecordedOn(c)
	})
}

// readClaims returns the data PVCs that exist.
func readClaims(
	ctx context.Context,
	from client.Reader,
	server desired.Server,
) ([]*corev1.PersistentVolumeClaim, error) {
	var claims []*corev1.PersistentVolumeClaim
	for _, replica := range server.Replicas {
		name := desired.DataClaimName(replica)
		claim := &corev1.PersistentVolumeClaim{}
		switch err := from.Get(ctx, client.ObjectKey{Namespace: server.Namespace, Name: name}, claim); {
		case err == nil:
			claims = append(claims, claim)
		case !apierrors.IsNotFound(err):
			return nil, fmt.Errorf("cannot read PVC %s: %w", name, err)
		}
	}

	return claims, nil
}

// writeRecord stores the chosen archive in an annotation of a data PVC, and on success updates claim too. If the PVC
// has changed or vanished since it was read, it asks for another pass and returns nil.
func (r *Reconciler) writeRecord(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	chosen record,
) error {
	chosen.UID = claim.UID // a copy of the PVC has another UID, and is recognized by that
	text, err := json.Marshal(chosen)
	if err != nil {
		return fmt.Errorf("cannot encode the archive of PVC %s: %w", claim.Name, err)
	}

	annotated := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1alpha1.AnnotationArchive, string(text))

	err = r.Patch(
		ctx,
		annotated,
		client.MergeFromWithOptions(claim, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(kube.FieldManager),
	)
	switch {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		sc.Requeue(scope.AfterWrite)
	case err != nil:
		return fmt.Errorf("cannot record the archive on PVC %s: %w", claim.Name, err)
	default:
		annotated.DeepCopyInto(claim)
	}

	return nil
}

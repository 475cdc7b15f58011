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

// ensureArchive returns the server's archive once a data PVC has it in its annotation, and writes it to
// the others. The record is empty while no PVC has one. With an error, it is the archive that the
// instance managers already have, if that can continue.
func (k *Reconciler) ensureArchive(ctx context.Context, sc *scope.Scope, h history) (record, error) {
	fresh := archive.NewID(sc.Server.Name)

	now := k.Clock.Now()
	claims, err := readClaims(ctx, k.Client, sc.Server)
	if err == nil && len(claims) == len(sc.Server.Replicas) {
		c := h.withClaims(claims).chooseArchive(fresh, now)
		if c.Archive == h.deliveredArchive && len(claimsWithoutRecord(claims, c.record)) == 0 {
			return c.record, nil
		}
	}

	// Something changes, and a stale cache must not decide that.
	if claims, err = readClaims(ctx, k.Live, sc.Server); err != nil {
		return record{Archive: h.deliveredArchive, Recreated: h.deliveredRecreated, Earlier: h.earlierArchives(h.deliveredArchive, nil)}, err
	}

	h = h.withClaims(claims)

	c := h.chooseArchive(fresh, now)
	var errs []error
	for _, claim := range claimsWithoutRecord(claims, c.record) {
		errs = append(errs, k.writeRecord(ctx, sc, claim, c.record))
	}

	err = errors.Join(errs...)
	if c.whyNew != "" && !slices.ContainsFunc(claims, c.isRecordedOn) {
		sc.Requeue(scope.AfterWrite)

		if i := slices.IndexFunc(h.ownRecords, func(r record) bool { return r.Archive == h.deliveredArchive }); i >= 0 {
			return h.ownRecords[i], err
		}

		return record{}, err
	}

	if c.whyNew != "" {
		kind := corev1.EventTypeNormal
		if len(c.Earlier) > 0 {
			kind = corev1.EventTypeWarning
		}

		k.Event(sc.Resource, kind, v1alpha1.EventArchiveStarted, "Backup",
			"started archive %s, because %s; every database gets a full backup", c.Archive, c.whyNew)
	}

	return c.record, err
}

// claimsWithoutRecord returns the PVCs to which the record must be written.
func claimsWithoutRecord(claims []*corev1.PersistentVolumeClaim, r record) []*corev1.PersistentVolumeClaim {
	return slices.DeleteFunc(slices.Clone(claims), func(c *corev1.PersistentVolumeClaim) bool {
		return c.DeletionTimestamp != nil || r.isRecordedOn(c)
	})
}

// readClaims returns the data PVCs that exist.
func readClaims(ctx context.Context, from client.Reader, s desired.Server) ([]*corev1.PersistentVolumeClaim, error) {
	var claims []*corev1.PersistentVolumeClaim
	for _, replica := range s.Replicas {
		claim, name := &corev1.PersistentVolumeClaim{}, desired.DataClaimName(replica)
		switch err := from.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, claim); {
		case err == nil:
			claims = append(claims, claim)
		case !apierrors.IsNotFound(err):
			return nil, fmt.Errorf("cannot read PVC %s: %w", name, err)
		}
	}

	return claims, nil
}

// writeRecord annotates a PVC if it has not changed since it was read. It updates claim only on success.
func (k *Reconciler) writeRecord(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	r record,
) error {
	r.UID = claim.UID
	text, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("cannot encode the archive of PVC %s: %w", claim.Name, err)
	}

	next := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationArchive, string(text))

	err = k.Patch(
		ctx,
		next,
		client.MergeFromWithOptions(claim, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(kube.FieldManager),
	)
	switch {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		sc.Requeue(scope.AfterWrite)
	case err != nil:
		return fmt.Errorf("cannot record the archive on PVC %s: %w", claim.Name, err)
	default:
		next.DeepCopyInto(claim)
	}

	return nil
}

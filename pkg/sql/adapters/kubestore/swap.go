package kubestore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Leases reads and swaps the authority of availability groups.
type Leases struct {
	// Reader must not be a cache, because a compare-and-swap must start from the current record (R1). A GET without a
	// resourceVersion is a quorum read. In a controller-runtime manager, use the APIReader.
	Reader client.Reader
	Writer client.Writer
	// Records keeps the Leases that were read last. With nil, every read parses the record again, and every swap begins
	// with a read.
	Records *RecordCache
}

// LeaseOwner identifies the availability group that a Lease belongs to.
type LeaseOwner struct {
	Key ag.Key
	UID string
	// WriteLease is the length of the write lease (L). The Lease object shows it only for people.
	WriteLease time.Duration
}

// ErrSwapLost means that a compare-and-swap failed because the record has changed since it was read (R1). The caller
// must observe the group again.
var ErrSwapLost = errors.New("the record has changed since it was read")

// Read reads the authority from the API server, never from a cache. If the Lease proves nothing (see [Decode]), the
// second result is the reason.
func (s Leases) Read(ctx context.Context, owner LeaseOwner) (ag.Authority, string, error) {
	lease, err := s.getLease(ctx, owner)
	if err != nil {
		return ag.Authority{}, "", err
	}

	authority, whyInvalid := s.Records.decodeLease(owner.Key, lease, owner.UID)

	return authority, whyInvalid, nil
}

// getLease returns the owner's Lease, or nil if it does not exist.
func (s Leases) getLease(ctx context.Context, owner LeaseOwner) (*coordinationv1.Lease, error) {
	name := types.NamespacedName{Namespace: owner.Key.Namespace, Name: v1alpha1.LeaseName(owner.Key.Name)}

	var lease coordinationv1.Lease

	err := s.Reader.Get(ctx, name, &lease)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read Lease %s/%s: %w", name.Namespace, name.Name, err)
	}

	return &lease, nil
}

// maxSwapAttempts limits the attempts of a swap that conflicts only with renewals. A holder renews every two seconds,
// so two conflicts in a row are already rare.
const maxSwapAttempts = 5

// Swap replaces oldRecord with newRecord in the Lease by compare-and-swap (R1), and returns what it has written. It
// creates a Lease that is missing. If the holder has merely renewed the Lease meanwhile, that counts as a change only
// if renewalsMatter is true.
//
// ErrSwapLost means that another process was faster. After any other error the write may have happened, and the caller
// must read again.
//
// Each swap raises ChangeCount. A caller that has seen a higher count than the Lease has must put it into newRecord, or
// the result would count as outdated (R4).
func (s Leases) Swap(
	ctx context.Context,
	owner LeaseOwner,
	oldRecord, newRecord ag.Authority,
	renewalsMatter bool,
) (ag.Authority, error) {
	newRecord = newRecord.Clone()
	newRecord.AGUID = owner.UID

	errorPrefix := fmt.Sprintf("swap Lease %s/%s", owner.Key.Namespace, v1alpha1.LeaseName(owner.Key.Name))

	// A conflict with a renewal costs one more request, which a promotion cannot afford within its time limit (R5).
	isPromotion := newRecord.Operation != nil && newRecord.Operation.Phase == ag.PhasePromoting

	for attempt := range maxSwapAttempts {
		maySkipRead := attempt == 0 && !isPromotion

		lease, err := s.leaseForSwap(ctx, owner, oldRecord.Version, maySkipRead)
		if err != nil {
			return ag.Authority{}, err
		}

		if lease == nil {
			if oldRecord.Exists || oldRecord.Version != "" {
				return ag.Authority{}, fmt.Errorf("%s: %w: the Lease is gone", errorPrefix, ErrSwapLost)
			}

			lease = newLease(owner)
		} else {
			current, _ := Decode(lease, owner.UID)
			if !isRecordUnchanged(oldRecord, current, renewalsMatter) {
				return ag.Authority{}, fmt.Errorf("%s: %w", errorPrefix, ErrSwapLost)
			}

			if !current.Exists { // The Lease has no valid record, for example because it is that of a deleted group.
				bindToOwner(lease, owner)
			}

			newRecord.ChangeCount = max(newRecord.ChangeCount, current.ChangeCount)
		}

		// The higher count gives each swap a new text, so the API server writes it even if nothing else changes.
		// A step that must be confirmed by a write of its own relies on that (R18).
		counted := newRecord
		counted.ChangeCount = max(newRecord.ChangeCount, oldRecord.ChangeCount) + 1
		if err := Encode(lease, counted, owner.WriteLease); err != nil {
			return ag.Authority{}, err
		}

		err = s.createOrUpdate(ctx, lease)
		if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || (apierrors.IsNotFound(err) && maySkipRead) {
			continue // The next read shows whether the other write was only a renewal.
		}

		if err != nil {
			return ag.Authority{}, fmt.Errorf("%s: %w", errorPrefix, err)
		}

		written, whyInvalid := s.Records.decodeLease(owner.Key, lease, owner.UID)
		if !written.Exists {
			return ag.Authority{}, fmt.Errorf("%s: the answer is no record: %s", errorPrefix, whyInvalid)
		}

		return written, nil
	}

	return ag.Authority{}, fmt.Errorf("%s: %w: lost %d times to renewals", errorPrefix, ErrSwapLost, maxSwapAttempts)
}

// leaseForSwap returns the Lease object that a swap changes. With maySkipRead, that is the object from
// which the caller's record was read, if that is still known. The API server refuses the write unless it
// still has this version (R1).
func (s Leases) leaseForSwap(
	ctx context.Context,
	owner LeaseOwner,
	version string,
	maySkipRead bool,
) (*coordinationv1.Lease, error) {
	if maySkipRead {
		if lease := s.Records.leaseWithVersion(owner.Key, version); lease != nil {
			return lease, nil
		}
	}

	return s.getLease(ctx, owner)
}

// isRecordUnchanged reports whether a compare-and-swap that expects oldRecord may proceed. It may if the Lease has not
// been written since. It also may if the Lease was only renewed, unless renewalsMatter is true.
func isRecordUnchanged(oldRecord, currentRecord ag.Authority, renewalsMatter bool) bool {
	if currentRecord.Version == oldRecord.Version {
		return true
	}

	wasOnlyRenewed := oldRecord.Exists && currentRecord.Exists && DiffersOnlyByRenewals(oldRecord, currentRecord)

	return wasOnlyRenewed && !renewalsMatter
}

func (s Leases) createOrUpdate(ctx context.Context, lease *coordinationv1.Lease) error {
	if lease.ResourceVersion == "" {
		return s.Writer.Create(ctx, lease)
	}

	return s.Writer.Update(ctx, lease)
}

func newLease(owner LeaseOwner) *coordinationv1.Lease {
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{
		Namespace: owner.Key.Namespace,
		Name:      v1alpha1.LeaseName(owner.Key.Name),
	}}
	bindToOwner(lease, owner)

	return lease
}

// bindToOwner gives a Lease the labels and the owner reference of a group. It is used for a new Lease, and for one
// without a valid record. So a group that was deleted and created again adopts the old Lease, which the garbage
// collector would otherwise delete.
func bindToOwner(lease *coordinationv1.Lease, owner LeaseOwner) {
	delete(lease.Annotations, AnnotationLag) // The lag report belongs to the invalid record.

	if lease.Labels == nil {
		lease.Labels = map[string]string{}
	}

	maps.Copy(lease.Labels, map[string]string{
		v1alpha1.LabelName:      v1alpha1.AppName,
		v1alpha1.LabelInstance:  owner.Key.Name,
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
		v1alpha1.LabelAG:        owner.Key.Name,
	})

	lease.OwnerReferences = []metav1.OwnerReference{{
		APIVersion:         v1alpha1.GroupVersion.String(),
		Kind:               "SQLServerAvailabilityGroup",
		Name:               owner.Key.Name,
		UID:                types.UID(owner.UID),
		Controller:         new(true),
		BlockOwnerDeletion: new(true),
	}}
}

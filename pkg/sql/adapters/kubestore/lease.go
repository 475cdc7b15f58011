package kubestore

import (
	"encoding/json"
	"fmt"
	"math"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/jsonmerge"
)

// AnnotationAuthority is the annotation of the Lease that holds the record as JSON. The record is all of ag.Authority,
// except what follows from the Lease's own fields and its resource version.
const AnnotationAuthority = v1alpha1.Group + "/authority"

// AnnotationNotes is the annotation of the Lease that holds [ag.Notes] as JSON. The notes are facts about the
// authority that newer releases have added. A process that does not know them leaves them unchanged.
const AnnotationNotes = v1alpha1.Group + "/notes"

// phaseAborting is the name that release 0.1.0 also uses for the fencing phase.
const phaseAborting = "aborting"

// renewTimeLayout formats the Lease's renewTime. The text is only compared, to detect a renewal.
const renewTimeLayout = "2006-01-02T15:04:05.000000Z"

// Decode reads the authority record from a group's Lease. agUID is the UID of the group's resource.
//
// If the Lease is nil, unreadable, inconsistent or of another resource, it proves nothing (R4). The record's Exists is
// then false, and the second result says why. Its Version is still set, so that the bad Lease can be replaced.
func Decode(lease *coordinationv1.Lease, agUID string) (ag.Authority, string) {
	var decoder Decoder
	return decoder.Decode(lease, agUID)
}

// Decoder is a faster [Decode] for a caller that reads the same Lease repeatedly. The record seldom changes, so it is
// parsed only when its text differs from the last one. Everything else is read and compared each time.
// A Decoder is not safe for concurrent use.
type Decoder struct {
	recordText string
	record     ag.Authority
}

// Decode reads the authority record from the Lease of the group whose resource has the UID agUID. If the Lease is
// missing or invalid, the record's Exists is false, and the second result says why. The JSON is parsed only if it
// differs from that of the last call.
func (d *Decoder) Decode(lease *coordinationv1.Lease, agUID string) (ag.Authority, string) {
	if lease == nil {
		return ag.Authority{}, "there is no Lease"
	}

	invalid := ag.Authority{Version: lease.ResourceVersion}

	recordText := lease.Annotations[AnnotationAuthority]
	if recordText == "" {
		return invalid, fmt.Sprintf("Lease %s has no annotation %s", lease.Name, AnnotationAuthority)
	}

	if recordText != d.recordText {
		var record ag.Authority
		if err := json.Unmarshal([]byte(recordText), &record); err != nil {
			return invalid, fmt.Sprintf("Lease %s: annotation %s is unreadable: %v",
				lease.Name, AnnotationAuthority, err)
		}

		d.recordText = recordText
		d.record = record
	}

	authority := d.record.Clone()
	if why := whyRecordDoesNotFit(lease, &authority, agUID); why != "" {
		return invalid, why
	}

	// Release 0.1.0 has a second name for the fencing phase.
	if operation := authority.Operation; operation != nil && operation.Phase == phaseAborting {
		operation.Phase = ag.PhaseFencing
	}

	// The remaining fields are stored in other parts of the Lease than the record.
	authority.Exists = true
	authority.Version = lease.ResourceVersion
	authority.StoredText = recordText
	authority.LagReport = readLagReport(lease)

	authority.Notes = nil
	if notesText := lease.Annotations[AnnotationNotes]; notesText != "" {
		authority.StoredText += "\n" + notesText

		var notes ag.Notes
		if json.Unmarshal([]byte(notesText), &notes) == nil { // Unreadable notes count as missing.
			authority.Notes = &notes
		}
	}

	authority.RenewalStamp = ""
	if lease.Spec.RenewTime != nil {
		authority.RenewalStamp = lease.Spec.RenewTime.UTC().Format(renewTimeLayout)
	}

	return authority, ""
}

// whyRecordDoesNotFit returns why a record does not belong to this group or to its Lease, or "" if it does.
// The fields holderIdentity and leaseTransitions repeat the record for people, so a difference means that a person
// has edited one side.
func whyRecordDoesNotFit(lease *coordinationv1.Lease, record *ag.Authority, agUID string) string {
	if agUID != "" && record.AGUID != agUID {
		return fmt.Sprintf("Lease %s belongs to another availability group resource (UID %s)", lease.Name, record.AGUID)
	}

	if holder := valueOrZero(lease.Spec.HolderIdentity); holder != record.Holder.Identity() {
		return fmt.Sprintf("Lease %s: holderIdentity %q contradicts the record (%q)",
			lease.Name, holder, record.Holder.Identity())
	}

	if transitions := valueOrZero(lease.Spec.LeaseTransitions); transitions != leaseTransitionsFor(record.Epoch) {
		return fmt.Sprintf("Lease %s: leaseTransitions %d contradicts the record (epoch %d)",
			lease.Name, transitions, record.Epoch)
	}

	return ""
}

// RecordCache keeps the last reading of each availability group's Lease. It is safe for concurrent use.
type RecordCache struct {
	mu       sync.Mutex
	readings map[ag.Key]*leaseReading
}

// leaseReading is a Lease as it was last read or written, with the decoder that has parsed its record.
type leaseReading struct {
	lease   *coordinationv1.Lease
	decoder Decoder
}

// maxRecords limits the number of groups in [RecordCache]. At the limit all are dropped, which only costs one more
// parse for each group.
const maxRecords = 8192

// decodeLease returns the authority record in a group's Lease, and the reason if that Lease is invalid. It keeps a
// Decoder for each group, which saves parsing an unchanged record. A nil cache parses the record each time.
func (r *RecordCache) decodeLease(key ag.Key, lease *coordinationv1.Lease, agUID string) (ag.Authority, string) {
	if r == nil {
		return Decode(lease, agUID)
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	reading := r.readings[key]
	if reading == nil {
		if r.readings == nil || len(r.readings) >= maxRecords {
			r.readings = map[ag.Key]*leaseReading{}
		}

		reading = &leaseReading{}
		r.readings[key] = reading
	}

	reading.lease = lease

	return reading.decoder.Decode(lease, agUID)
}

// leaseWithVersion returns a copy of the group's last Lease if that has the given resource version, and otherwise nil.
func (r *RecordCache) leaseWithVersion(key ag.Key, version string) *coordinationv1.Lease {
	if r == nil {
		return nil
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	reading := r.readings[key]
	if reading == nil || reading.lease == nil || reading.lease.ResourceVersion != version {
		return nil
	}

	return reading.lease.DeepCopy()
}

// Encode writes the authority record into a Lease object. It preserves the fields of the record that only newer
// releases know, and all other annotations. The length of the write lease is stored only for people to read.
func Encode(lease *coordinationv1.Lease, authority ag.Authority, writeLease time.Duration) error {
	// These fields are stored outside the record.
	record := authority.Clone()
	record.Exists = false
	record.Version = ""
	record.RenewalStamp = ""
	record.Notes = nil

	recordJSON, err := jsonmerge.Marshal(lease.Annotations[AnnotationAuthority], record)
	if err != nil {
		return fmt.Errorf("encode the authority: %w", err)
	}

	if lease.Annotations == nil {
		lease.Annotations = map[string]string{}
	}

	lease.Annotations[AnnotationAuthority] = string(recordJSON)

	if authority.Notes != nil {
		notesJSON, err := jsonmerge.Marshal(lease.Annotations[AnnotationNotes], authority.Notes)
		if err != nil {
			return fmt.Errorf("encode the notes: %w", err)
		}

		lease.Annotations[AnnotationNotes] = string(notesJSON)
	}

	holder := authority.Holder.Identity()
	transitions := leaseTransitionsFor(authority.Epoch)
	durationSeconds := int32(max(1, writeLease/time.Second))

	// A new grant starts without a renewal, because only its holder may renew it.
	isSameGrant := valueOrZero(lease.Spec.HolderIdentity) == holder &&
		valueOrZero(lease.Spec.LeaseTransitions) == transitions
	if !isSameGrant {
		lease.Spec.RenewTime = nil
		lease.Spec.AcquireTime = nil
	}

	lease.Spec.HolderIdentity = &holder
	lease.Spec.LeaseTransitions = &transitions
	lease.Spec.LeaseDurationSeconds = &durationSeconds

	return nil
}

// Renew sets the renewal time in the Lease object. It fails unless the given run is the holder. The caller must then
// send the object to the API server, and must not count a conflict there as a renewal.
func Renew(lease *coordinationv1.Lease, run ag.Run, now time.Time) error {
	if holder := valueOrZero(lease.Spec.HolderIdentity); holder != run.Identity() || run.IsEmpty() {
		return fmt.Errorf("renew Lease %s: its holder is %q, not %q", lease.Name, holder, run.Identity())
	}

	renewedAt := metav1.NewMicroTime(now)
	if lease.Spec.AcquireTime == nil {
		lease.Spec.AcquireTime = &renewedAt
	}

	lease.Spec.RenewTime = &renewedAt

	return nil
}

// DiffersOnlyByRenewals reports whether two readings of a Lease differ at most by renewals, which a compare-and-swap
// may ignore (R1). It compares the stored text of the record and the notes, so a change in a field that only a later
// release understands counts too.
func DiffersOnlyByRenewals(a, b ag.Authority) bool {
	return a.StoredText != "" && a.StoredText == b.StoredText
}

// leaseTransitionsFor returns the epoch, limited to the range of the Lease's field leaseTransitions.
func leaseTransitionsFor(epoch int64) int32 {
	if epoch > math.MaxInt32 {
		return math.MaxInt32
	}

	return int32(max(epoch, 0))
}

func valueOrZero[T any](p *T) T {
	var zero T
	if p == nil {
		return zero
	}

	return *p
}

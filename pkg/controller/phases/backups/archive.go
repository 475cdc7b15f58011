package backups

import (
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

// maxEarlierArchives is the limit of status.backup.earlierArchives.
const maxEarlierArchives = 20

// record is the annotation [v1alpha1.AnnotationArchive] of a data PVC.
type record struct {
	Archive string `json:"archive"`
	// UID is that of the PVC for which the record was written. A copy of the PVC has another one.
	UID types.UID `json:"uid"`
	// Owner is the UID of the resource that writes to the archive, and Recreated counts the resources
	// that did so before it.
	Owner     types.UID `json:"owner,omitempty"`
	Recreated int64     `json:"recreated,omitempty"`
	// Earlier lists the server's earlier archives, the newest first.
	Earlier []string `json:"earlier,omitempty"`
	// ConflictAt is when the archive was started, if that was because another cluster wrote to the one before it.
	ConflictAt time.Time `json:"conflictAt,omitzero"`
	// SourceEncrypted is true if the databases were recovered from encrypted backups.
	SourceEncrypted bool `json:"sourceEncrypted,omitempty"`
}

// recordOf returns the record of a PVC. One that cannot be read counts as absent, which at worst starts a new archive.
func recordOf(claim *corev1.PersistentVolumeClaim) (record, bool) {
	var stored record
	err := json.Unmarshal([]byte(claim.Annotations[v1alpha1.AnnotationArchive]), &stored)
	stored.Earlier = slices.DeleteFunc(stored.Earlier, func(id string) bool { return archive.CheckID(id) != nil })

	return stored, err == nil && archive.CheckID(stored.Archive) == nil
}

// isRecordedOn reports whether the PVC has this record, written for that PVC and not copied from another.
func (r record) isRecordedOn(claim *corev1.PersistentVolumeClaim) bool {
	stored, ok := recordOf(claim)
	if !ok || stored.UID != claim.UID {
		return false
	}

	sameArchives := stored.Archive == r.Archive && slices.Equal(stored.Earlier, r.Earlier)
	sameOwner := stored.Owner == r.Owner && stored.Recreated == r.Recreated
	sameNotes := stored.ConflictAt.Equal(r.ConflictAt) && stored.SourceEncrypted == r.SourceEncrypted

	return sameArchives && sameOwner && sameNotes
}

// history is what is known about the archives of one server.
type history struct {
	// owner is the UID of the resource.
	owner types.UID
	// ownRecords holds the records that were written for the PVCs that have them.
	ownRecords []record
	// copiedArchive is the archive in the record of a PVC that is a copy of another, or "".
	copiedArchive string
	// deliveredArchive is the archive that the instance managers have, or "".
	deliveredArchive string
	// deliveredRecreated is the value of Recreated in the policy that the instance managers have.
	deliveredRecreated int64
	// statusArchives lists the archives in the resource's status.
	statusArchives []string
	// contestedArchive is an archive to which an instance manager has seen another cluster write, or "".
	contestedArchive string
	// hasEncryptedSource is true if the status or a PVC has [record.SourceEncrypted].
	hasEncryptedSource bool
}

// withClaims returns h with the records of the PVCs.
func (h history) withClaims(claims []*corev1.PersistentVolumeClaim) history {
	h.ownRecords = nil
	h.copiedArchive = ""

	for _, claim := range claims {
		stored, ok := recordOf(claim)
		if !ok {
			continue
		}

		h.hasEncryptedSource = h.hasEncryptedSource || stored.SourceEncrypted

		if stored.UID == claim.UID {
			h.ownRecords = append(h.ownRecords, stored)
		} else {
			h.copiedArchive = stored.Archive
		}
	}

	return h
}

// findRecord returns the first of the PVCs' own records that names this archive.
func (h history) findRecord(archiveID string) (record, bool) {
	for _, stored := range h.ownRecords {
		if stored.Archive == archiveID {
			return stored, true
		}
	}

	return record{}, false
}

// choice is the record that every PVC must have.
type choice struct {
	record
	// whyNew says why the archive is new. It is "" if an archive continues.
	whyNew string
}

// chooseArchive decides whether the server continues its archive or starts one named newID. An archive must hold only
// one history of the databases (B2). When in doubt it starts a new archive, which costs only a full backup.
func (h history) chooseArchive(newID string, now time.Time) choice {
	chosen := choice{record: record{Owner: h.owner, SourceEncrypted: h.hasEncryptedSource}}

	switch latest := h.latestRecords(); {
	case len(latest) == 0 && h.copiedArchive != "":
		chosen.whyNew = "the data volumes are copies of those of archive " + h.copiedArchive
	case len(latest) == 0 && (h.deliveredArchive != "" || len(h.statusArchives) > 0):
		chosen.whyNew = "no data volume of the previous archive is left"
	case len(latest) == 0:
		chosen.whyNew = "these data volumes have none yet"
	case len(latest) > 1:
		chosen.whyNew = "the data volumes come from different archives"
	case h.copiedArchive != "" && !h.continuesDeliveredArchive(latest[0]):
		chosen.whyNew = "a data volume is a copy of one of archive " + h.copiedArchive
	case latest[0].Archive == h.contestedArchive:
		chosen.whyNew = "another cluster writes to archive " + h.contestedArchive
		chosen.ConflictAt = now.UTC().Truncate(time.Second)
	default: // the archive continues
		chosen.Archive = latest[0].Archive
		chosen.ConflictAt = latest[0].ConflictAt
		chosen.Earlier = h.earlierArchives(chosen.Archive, latest[0].Earlier)
		chosen.Recreated = h.countRecreations(chosen.Archive)

		return chosen
	}

	chosen.Archive = newID
	chosen.Earlier = h.earlierArchives(newID, []string{h.deliveredArchive})

	return chosen
}

// countRecreations returns how often the resource was deleted and created again while it kept this archive. Each PVC
// records such a count, with the UID of the resource that wrote it. The highest count wins.
func (h history) countRecreations(archiveID string) int64 {
	var count int64

	for _, stored := range h.ownRecords {
		if stored.Archive != archiveID {
			continue
		}

		if stored.Owner == h.owner {
			count = max(count, stored.Recreated)
		} else { // the record's owner is one more predecessor
			count = max(count, stored.Recreated+1)
		}
	}

	return count
}

// latestRecords returns the candidates for the archive to continue: one record for each archive that a PVC names. An
// archive is left out if another PVC lists it as an earlier one.
func (h history) latestRecords() []record {
	var latest []record

	for _, stored := range h.ownRecords {
		isReplaced := slices.ContainsFunc(h.ownRecords, func(other record) bool {
			return slices.Contains(other.Earlier, stored.Archive)
		})
		isListed := slices.ContainsFunc(latest, func(other record) bool { return other.Archive == stored.Archive })

		if !isReplaced && !isListed {
			latest = append(latest, stored)
		}
	}

	// If a PVC continues the archive in use, the other archives do not count. A volume that names one of them only gets
	// its data from the running group.
	if slices.ContainsFunc(latest, h.continuesDeliveredArchive) {
		return slices.DeleteFunc(latest, func(r record) bool { return !h.continuesDeliveredArchive(r) })
	}

	return latest
}

// continuesDeliveredArchive reports whether the record names the archive that the instance managers have, or a
// successor of it.
func (h history) continuesDeliveredArchive(r record) bool {
	return h.deliveredArchive != "" &&
		(r.Archive == h.deliveredArchive || slices.Contains(r.Earlier, h.deliveredArchive))
}

// earlierArchives lists the server's known archives except currentArchive, without duplicates and up to a limit.
// newestArchives come first, then those in the status, then those on the PVCs. The archive of a copied volume is left
// out, because it belongs to another server.
func (h history) earlierArchives(currentArchive string, newestArchives []string) []string {
	all := slices.Concat(newestArchives, h.statusArchives)
	for _, stored := range h.ownRecords {
		all = append(append(all, stored.Archive), stored.Earlier...)
	}

	var earlier []string
	for _, id := range all {
		isEarlier := id != "" && id != currentArchive
		if isEarlier && !slices.Contains(earlier, id) && len(earlier) < maxEarlierArchives {
			earlier = append(earlier, id)
		}
	}

	return earlier
}

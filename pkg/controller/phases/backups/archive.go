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
}

// recordOf returns the record of a PVC. One that cannot be read counts as absent, which at worst starts a new archive.
func recordOf(claim *corev1.PersistentVolumeClaim) (record, bool) {
	var r record
	err := json.Unmarshal([]byte(claim.Annotations[v1alpha1.AnnotationArchive]), &r)
	r.Earlier = slices.DeleteFunc(r.Earlier, func(id string) bool { return archive.CheckID(id) != nil })

	return r, err == nil && archive.CheckID(r.Archive) == nil
}

// isRecordedOn reports whether the PVC has this record as its own.
func (r record) isRecordedOn(claim *corev1.PersistentVolumeClaim) bool {
	has, ok := recordOf(claim)

	return ok &&
		has.UID == claim.UID &&
		has.Archive == r.Archive &&
		slices.Equal(has.Earlier, r.Earlier) &&
		has.ConflictAt.Equal(r.ConflictAt) &&
		has.Owner == r.Owner &&
		has.Recreated == r.Recreated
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
	// deliveredRecreated is the count that they have with it.
	deliveredRecreated int64
	// statusArchives lists the archives in the resource's status.
	statusArchives []string
	// contestedArchive is an archive to which an instance manager has seen another cluster write, or "".
	contestedArchive string
}

// withClaims returns h with the records of the PVCs.
func (h history) withClaims(claims []*corev1.PersistentVolumeClaim) history {
	h.ownRecords = nil
	h.copiedArchive = ""
	for _, claim := range claims {
		switch r, ok := recordOf(claim); {
		case !ok:
		case r.UID == claim.UID:
			h.ownRecords = append(h.ownRecords, r)
		default:
			h.copiedArchive = r.Archive
		}
	}

	return h
}

// choice is the record that every PVC must have.
type choice struct {
	record
	// whyNew says why the archive is new. It is "" if an archive continues.
	whyNew string
}

// chooseArchive keeps one history in one archive (B2). When in doubt it starts the archive fresh, which costs
// only a full backup.
func (h history) chooseArchive(fresh string, now time.Time) choice {
	c := choice{record: record{Owner: h.owner}}
	switch heads := h.latestRecords(); {
	case len(heads) == 0 && h.copiedArchive != "":
		c.whyNew = "the data volumes are copies of those of archive " + h.copiedArchive
	case len(heads) == 0 && (h.deliveredArchive != "" || len(h.statusArchives) > 0):
		c.whyNew = "no data volume of the previous archive is left"
	case len(heads) == 0:
		c.whyNew = "these data volumes have none yet"
	case len(heads) > 1:
		c.whyNew = "the data volumes come from different archives"
	case h.copiedArchive != "" && !h.continuesDelivered(heads[0]):
		c.whyNew = "a data volume is a copy of one of archive " + h.copiedArchive
	case heads[0].Archive == h.contestedArchive:
		c.whyNew = "another cluster writes to archive " + h.contestedArchive
		c.ConflictAt = now.UTC().Truncate(time.Second)
	default:
		c.Archive = heads[0].Archive
		c.ConflictAt = heads[0].ConflictAt
		c.Earlier, c.Recreated = h.earlierArchives(c.Archive, heads[0].Earlier), h.countRecreations(c.Archive)

		return c
	}

	c.Archive, c.Earlier = fresh, h.earlierArchives(fresh, []string{h.deliveredArchive})

	return c
}

// countRecreations counts the resources that wrote to an archive before this one.
func (h history) countRecreations(archive string) (n int64) {
	for _, r := range h.ownRecords {
		switch {
		case r.Archive != archive:
		case r.Owner == h.owner:
			n = max(n, r.Recreated)
		default:
			n = max(n, r.Recreated+1)
		}
	}

	return n
}

// latestRecords returns one record for each archive that no other has replaced. While the server has an archive, a volume from
// another history only gets its data from the running group, so that history does not count.
func (h history) latestRecords() []record {
	var heads []record
	for _, r := range h.ownRecords {
		replaced := slices.ContainsFunc(h.ownRecords, func(o record) bool { return slices.Contains(o.Earlier, r.Archive) })
		if !replaced && !slices.ContainsFunc(heads, func(o record) bool { return o.Archive == r.Archive }) {
			heads = append(heads, r)
		}
	}

	if slices.ContainsFunc(heads, h.continuesDelivered) {
		return slices.DeleteFunc(heads, func(r record) bool { return !h.continuesDelivered(r) })
	}

	return heads
}

func (h history) continuesDelivered(r record) bool {
	return h.deliveredArchive != "" && (r.Archive == h.deliveredArchive || slices.Contains(r.Earlier, h.deliveredArchive))
}

// earlierArchives lists all known archives of the server except the current one, beginning with first. That of a copied volume
// belongs to another server.
func (h history) earlierArchives(current string, first []string) []string {
	all := slices.Concat(first, h.statusArchives)
	for _, r := range h.ownRecords {
		all = append(append(all, r.Archive), r.Earlier...)
	}

	var out []string
	for _, id := range all {
		if id != "" && id != current && !slices.Contains(out, id) && len(out) < maxEarlierArchives {
			out = append(out, id)
		}
	}

	return out
}

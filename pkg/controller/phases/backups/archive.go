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

// maxEarlier is the limit of status.backup.earlierArchives.
const maxEarlier = 20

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

// heldBy reports whether the PVC has this record as its own.
func (r record) heldBy(claim *corev1.PersistentVolumeClaim) bool {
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
	// own holds the records that were written for the PVCs that have them.
	own []record
	// copied is the archive in the record of a PVC that is a copy of another, or "".
	copied string
	// told is the archive that the instance managers have, or "".
	told string
	// toldRecreated is the count that they have with it.
	toldRecreated int64
	// shown lists the archives in the resource's status.
	shown []string
	// contested is an archive to which an instance manager has seen another cluster write, or "".
	contested string
}

// withClaims returns h with the records of the PVCs.
func (h history) withClaims(claims []*corev1.PersistentVolumeClaim) history {
	h.own = nil
	h.copied = ""
	for _, claim := range claims {
		switch r, ok := recordOf(claim); {
		case !ok:
		case r.UID == claim.UID:
			h.own = append(h.own, r)
		default:
			h.copied = r.Archive
		}
	}

	return h
}

// choice is the record that every PVC must have.
type choice struct {
	record
	// why says why the archive is new. It is "" if an archive continues.
	why string
}

// choose keeps one history in one archive (B2). When in doubt it starts the archive fresh, which costs
// only a full backup.
func (h history) choose(fresh string, now time.Time) choice {
	c := choice{record: record{Owner: h.owner}}
	switch heads := h.heads(); {
	case len(heads) == 0 && h.copied != "":
		c.why = "the data volumes are copies of those of archive " + h.copied
	case len(heads) == 0 && (h.told != "" || len(h.shown) > 0):
		c.why = "no data volume of the previous archive is left"
	case len(heads) == 0:
		c.why = "these data volumes have none yet"
	case len(heads) > 1:
		c.why = "the data volumes come from different archives"
	case h.copied != "" && !h.continuesTold(heads[0]):
		c.why = "a data volume is a copy of one of archive " + h.copied
	case heads[0].Archive == h.contested:
		c.why = "another cluster writes to archive " + h.contested
		c.ConflictAt = now.UTC().Truncate(time.Second)
	default:
		c.Archive = heads[0].Archive
		c.ConflictAt = heads[0].ConflictAt
		c.Earlier, c.Recreated = h.earlier(c.Archive, heads[0].Earlier), h.recreated(c.Archive)

		return c
	}

	c.Archive, c.Earlier = fresh, h.earlier(fresh, []string{h.told})

	return c
}

// recreated counts the resources that wrote to an archive before this one.
func (h history) recreated(archive string) (n int64) {
	for _, r := range h.own {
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

// heads returns one record for each archive that no other has replaced. While the server has an archive, a volume from
// another history only gets its data from the running group, so that history does not count.
func (h history) heads() []record {
	var heads []record
	for _, r := range h.own {
		replaced := slices.ContainsFunc(h.own, func(o record) bool { return slices.Contains(o.Earlier, r.Archive) })
		if !replaced && !slices.ContainsFunc(heads, func(o record) bool { return o.Archive == r.Archive }) {
			heads = append(heads, r)
		}
	}

	if slices.ContainsFunc(heads, h.continuesTold) {
		return slices.DeleteFunc(heads, func(r record) bool { return !h.continuesTold(r) })
	}

	return heads
}

func (h history) continuesTold(r record) bool {
	return h.told != "" && (r.Archive == h.told || slices.Contains(r.Earlier, h.told))
}

// earlier lists all known archives of the server except the current one, beginning with first. That of a copied volume
// belongs to another server.
func (h history) earlier(current string, first []string) []string {
	all := slices.Concat(first, h.shown)
	for _, r := range h.own {
		all = append(append(all, r.Archive), r.Earlier...)
	}

	var out []string
	for _, id := range all {
		if id != "" && id != current && !slices.Contains(out, id) && len(out) < maxEarlier {
			out = append(out, id)
		}
	}

	return out
}

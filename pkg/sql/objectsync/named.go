package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ObjectKind describes a kind of object that is identified by its name on every server: jobs, or user-defined messages.
// The rules are those of logins: nothing is dropped just because another server lacks it, and an object that differed
// before the record began is left alone.
type ObjectKind[T any] struct {
	Name func(T) string
	// Differences names the parts in which two objects of the same name differ.
	Differences func(a, b T) []string
}

// ObjectList is what an instance manager sends to the others about its objects of one kind. The fields other than
// Objects are those of its [Record].
type ObjectList[T any] struct {
	Complete bool  `json:"complete,omitempty"`
	Objects  []T   `json:"objects,omitempty"`
	Dropped  []Ref `json:"dropped,omitempty"`
	Left     []Ref `json:"left,omitempty"`
	Changed  []Ref `json:"changed,omitempty"`
}

// IsZero reports whether there is nothing to send, so that the JSON of a [List] omits it.
func (n ObjectList[T]) IsZero() bool {
	return !n.Complete && len(n.Objects) == 0 && len(n.Dropped) == 0 && len(n.Left) == 0
}

// newRef returns the reference to an object, which is identified by its name in lower case.
func (s ObjectKind[T]) newRef(object T, epoch int64) Ref {
	name := s.Name(object)
	return Ref{Name: name, Role: strings.ToLower(name), Epoch: epoch}
}

// RecordReading returns the primary's record, updated with a reading of its objects, as
// [Record.WithReading] does for logins.
func (s ObjectKind[T]) RecordReading(
	record Record,
	reading Reading,
	before, now []T,
) (next Record, notPropagated []string) {
	areEqual := func(a, b T) bool { return len(s.Differences(a, b)) == 0 }

	next, notPropagated = recordReading(record, reading, before, now, s.newRef, areEqual)
	next.Unsent = nil // Only changes of logins are confirmed by the other replicas.

	return next, notPropagated
}

// ListForPeers returns what this instance manager sends to the others about its objects.
func (s ObjectKind[T]) ListForPeers(record Record, objects []T) ObjectList[T] {
	return ObjectList[T]{
		Complete: record.Complete,
		Objects:  objects,
		Dropped:  record.Dropped,
		Left:     record.Left,
		Changed:  record.Changed,
	}
}

// Recover returns the objects that a primary lacks after a start, that other replicas have, and that no person has
// dropped. It also returns the record for the time after they are recreated, which is complete.
func (s ObjectKind[T]) Recover(record Record, own []T, others []ObjectList[T]) (lost []T, next Record) {
	present := indexByIdentity(own, s.newRef)
	for _, other := range others {
		if !other.Complete {
			continue
		}

		wasDropped := identitySet(slices.Concat(record.Dropped, other.Dropped))
		for _, object := range other.Objects {
			id := s.newRef(object, 0).identity()
			if _, exists := present[id]; !exists && !wasDropped[id] {
				present[id] = object
				lost = append(lost, object)
			}
		}
	}

	record.Complete = true
	record.Known = addKnown(nil, slices.Concat(own, lost), record.Epoch, s.newRef)

	return lost, record
}

// Change is one step: create New if Old is nil, drop Old if New is nil, and otherwise make Old like New.
type Change[T any] struct{ Old, New *T }

// Plan returns the changes that make a secondary's objects (local) like the primary's (source), the differences that
// remain and are reported to people, and the secondary's next record. epoch is the primary's.
func (s ObjectKind[T]) Plan(
	source ObjectList[T],
	epoch int64,
	local []T,
	record Record,
	mode Mode,
) (changes []Change[T], differences []ag.LoginDifference, next Record) {
	if mode != Report && source.IsZero() {
		return nil, nil, record // The primary has not read its objects yet.
	}

	localByID := indexByIdentity(local, s.newRef)
	wantedByID := indexByIdentity(source.Objects, s.newRef)
	wasLeftAlone := identitySet(slices.Concat(record.Left, source.Left))
	isKnown := identitySet(record.Known)
	wasDropped := identitySet(source.Dropped)
	wasChanged := identitySet(source.Changed)

	addDifference := func(name, what string) {
		differences = append(differences, ag.LoginDifference{Login: name, What: what})
	}

	// Sync leaves an object alone that differed before the record began, until a person changes it on a primary.
	mustLeaveAlone := func(id string) bool {
		differedBeforeRecord := !record.Begun || wasLeftAlone[id]
		return mode == Report || (mode == Sync && differedBeforeRecord && !wasChanged[id])
	}

	next = record
	next.Left = nil

	// Create or alter the objects that the primary has.
	var shared []T
	for _, want := range source.Objects {
		ref := s.newRef(want, epoch)
		existing, exists := localByID[ref.identity()]

		var differingParts []string
		if exists {
			differingParts = s.Differences(existing, want)
		}

		switch {
		case len(differingParts) > 0 && mustLeaveAlone(ref.identity()):
			next.Left = append(next.Left, ref)
			addDifference(ref.Name, "has other "+strings.Join(differingParts, ", "))

			continue
		case !exists && mode == Report:
			addDifference(ref.Name, "is missing")
		case !exists:
			changes = append(changes, Change[T]{New: &want})
		case len(differingParts) > 0:
			changes = append(changes, Change[T]{Old: &existing, New: &want})
		}

		shared = append(shared, want)
	}

	// An object that the primary lacks is dropped only if it came from a primary, and a person has dropped it there.
	mayDrop := mode != Report && source.Complete
	for _, object := range local {
		ref := s.newRef(object, 0)
		if _, isWanted := wantedByID[ref.identity()]; isWanted {
			continue
		}

		if mayDrop && wasDropped[ref.identity()] && isKnown[ref.identity()] {
			changes = append(changes, Change[T]{Old: &object})
			continue
		}

		addDifference(ref.Name, "is only here")
	}

	if mode == Report {
		// The record begins only when something is copied.
		return nil, differences, Record{Waiting: record.Waiting, Follows: record.Follows}
	}

	next.Begun = true
	next.Epoch = max(record.Epoch, epoch)
	next.Known = keepExistingRefs(record.Known, localByID, wantedByID)
	next.Known = addKnown(next.Known, shared, epoch, s.newRef)
	next.Dropped = slices.Clone(source.Dropped)
	next.Changed = slices.Clone(source.Changed)

	return changes, differences, next
}

// keepExistingRefs returns a copy of refs without the objects that exist neither on this server nor on the primary.
func keepExistingRefs[T any](refs []Ref, localByID, wantedByID map[string]T) []Ref {
	return slices.DeleteFunc(slices.Clone(refs), func(ref Ref) bool {
		_, isLocal := localByID[ref.identity()]
		_, isWanted := wantedByID[ref.identity()]

		return !isLocal && !isWanted
	})
}

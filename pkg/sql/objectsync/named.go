package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Sort is a sort of objects that their name identifies on every server: jobs, or messages of users. The rules are those
// of logins: nothing is dropped for want of it elsewhere, and what differed before there was a record stays.
type Sort[T any] struct {
	Name func(T) string
	// Differences names what tells two of one name apart.
	Differences func(a, b T) []string
}

// Named is what a manager tells the others of a sort.
type Named[T any] struct {
	Complete bool  `json:"complete,omitempty"`
	Objects  []T   `json:"objects,omitempty"`
	Dropped  []Ref `json:"dropped,omitempty"`
	Left     []Ref `json:"left,omitempty"`
	Changed  []Ref `json:"changed,omitempty"`
}

// IsZero leaves it out of the list when there is none.
func (n Named[T]) IsZero() bool {
	return !n.Complete && len(n.Objects) == 0 && len(n.Dropped) == 0 && len(n.Left) == 0
}

func (s Sort[T]) newRef(x T, epoch int64) Ref {
	name := s.Name(x)
	return Ref{Name: name, Role: strings.ToLower(name), Epoch: epoch}
}

// Watch enters a reading of the primary, as [Record.Watch] does.
func (s Sort[T]) Watch(r Record, w Watched, before, now []T) (next Record, held []string) {
	next, held = recordReading(r, w, before, now, s.newRef, func(a, b T) bool { return len(s.Differences(a, b)) == 0 })
	next.Unsent = nil

	return next, held
}

// Tell is what the others get.
func (s Sort[T]) Tell(r Record, now []T) Named[T] {
	return Named[T]{Complete: r.Complete, Objects: now, Dropped: r.Dropped, Left: r.Left, Changed: r.Changed}
}

// Recover finds what a primary lacks after a start, and others have. Then the record is complete.
func (s Sort[T]) Recover(r Record, own []T, others []Named[T]) (lost []T, next Record) {
	have := indexByIdentity(own, s.newRef)
	for _, o := range others {
		if !o.Complete {
			continue
		}

		dropped := identitySet(slices.Concat(r.Dropped, o.Dropped))
		for _, x := range o.Objects {
			id := s.newRef(x, 0).identity()
			if _, ok := have[id]; !ok && !dropped[id] {
				have[id] = x
				lost = append(lost, x)
			}
		}
	}

	r.Complete = true
	r.Known = addKnown(nil, slices.Concat(own, lost), r.Epoch, s.newRef)

	return lost, r
}

// Change is one step: to create New, to make Old like New, or to drop Old.
type Change[T any] struct{ Old, New *T }

// Plan makes what is here like what the primary has. Differences are for people.
func (s Sort[T]) Plan(
	source Named[T],
	epoch int64,
	here []T,
	r Record,
	mode Mode,
) (changes []Change[T], differences []ag.LoginDifference, next Record) {
	have := indexByIdentity(here, s.newRef)
	wanted := indexByIdentity(source.Objects, s.newRef)
	left := identitySet(slices.Concat(r.Left, source.Left))
	known := identitySet(r.Known)

	dropped := identitySet(source.Dropped)
	changed := identitySet(source.Changed)
	if mode != Report && source.IsZero() {
		return nil, nil, r // the primary has not read them yet
	}

	differs := func(name, what string) {
		differences = append(differences, ag.LoginDifference{Login: name, What: what})
	}
	next = r

	next.Left = nil
	var followed []T
	for _, want := range source.Objects {
		one := s.newRef(want, epoch)

		old, ok := have[one.identity()]
		var what []string
		if ok {
			what = s.Differences(old, want)
		}

		switch {
		case ok &&
			len(what) > 0 &&
			(mode == Report || (mode == Sync && !changed[one.identity()] && (!r.Begun || left[one.identity()]))):
			next.Left = append(next.Left, one)
			differs(one.Name, "has other "+strings.Join(what, ", "))

			continue
		case !ok && mode == Report:
			differs(one.Name, "is missing")
		case !ok:
			changes = append(changes, Change[T]{New: &want})
		case len(what) > 0:
			changes = append(changes, Change[T]{Old: &old, New: &want})
		}

		followed = append(followed, want)
	}

	for _, x := range here {
		one := s.newRef(x, 0)
		if _, ok := wanted[one.identity()]; ok {
			continue
		}

		if mode != Report && source.Complete && dropped[one.identity()] && known[one.identity()] {
			changes = append(changes, Change[T]{Old: &x})
			continue
		}

		differs(one.Name, "is only here")
	}

	if mode == Report { // the record begins when something is copied
		return nil, differences, Record{Waiting: r.Waiting, Follows: r.Follows}
	}

	next.Begun = true
	next.Epoch = max(r.Epoch, epoch)
	next.Known = slices.DeleteFunc(slices.Clone(r.Known), func(k Ref) bool {
		_, ok := have[k.identity()]
		_, there := wanted[k.identity()]

		return !ok && !there
	})
	next.Known = addKnown(next.Known, followed, epoch, s.newRef)
	next.Dropped = slices.Clone(source.Dropped)
	next.Changed = slices.Clone(source.Changed)

	return changes, differences, next
}

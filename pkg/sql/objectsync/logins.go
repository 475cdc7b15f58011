// Package objectsync decides what becomes of logins on the replicas of a group. SQL Server keeps them on each
// server by itself, so that after a failover an application would meet a server that does not know it.
//
// The manager of the primary watches its logins ([Record.Watch]); those of the others ask for the list and
// make theirs equal ([Plan]). Nothing is ever dropped for want of a login elsewhere: only what has disappeared
// from a running primary is.
package objectsync

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// droppedRetention is how long a dropped login is remembered: a replica that was away for longer keeps it.
const droppedRetention = 90 * 24 * time.Hour

// Ref names a login, or another object that the group has in common.
type Ref struct {
	Name string `json:"name"`
	SID  string `json:"sid,omitempty" keep:"id"`
	// Role is the name in small letters of what its name identifies: a role, a job or a message.
	Role string `json:"role,omitempty" keep:"id"`
	// Epoch of the primary from which it is known.
	Epoch int64 `json:"epoch,omitempty"`
	// At is when it was dropped.
	At time.Time `json:"at,omitzero"`
}

func newLoginRef(l ag.Login, epoch int64) Ref {
	r := Ref{Name: l.Name, SID: l.SID, Epoch: epoch}
	if l.Kind == ag.LoginRole {
		r.SID = ""
		r.Role = strings.ToLower(l.Name)
	}

	return r
}

// identity tells logins apart on all servers.
func (r Ref) identity() string { return r.SID + "/" + r.Role }

func loginIdentity(l ag.Login) string { return newLoginRef(l, 0).identity() }

// Record is what a replica knows of the group's logins, whatever becomes of its server.
type Record struct {
	// Epoch is the highest one of a primary whose list was taken over, or of this server as primary.
	Epoch int64 `json:"epoch,omitempty"`
	// Begun: the first list was compared. Complete: nothing that the group had was missing afterwards.
	Begun    bool `json:"begun,omitempty"`
	Complete bool `json:"complete,omitempty"`
	// Known are the logins that this server has with the group.
	Known []Ref `json:"known,omitempty"`
	// Dropped are those that a person has dropped on a primary.
	Dropped []Ref `json:"dropped,omitempty"`
	// Left were here before the record, and differ from those of other replicas: they are only shown, also
	// when this one becomes the primary.
	Left []Ref `json:"left,omitempty"`
	// Changed are those that a person has changed on a primary since: copied also where they were left.
	Changed []Ref `json:"changed,omitempty"`
	// Unsent were changed here as primary, and not every replica has confirmed it yet.
	Unsent []Ref `json:"unsent,omitempty"`
	// Homes are default databases that are not here.
	Homes []Home `json:"homes,omitempty"`
	// Notices are for people: a restart does not keep them from being heard of.
	Notices []ag.LoginNotice `json:"notices,omitempty"`
	// Waiting are jobs that are disabled here and run once this server is the primary.
	Waiting []string `json:"waiting,omitempty"`
	// Follows: the server was a secondary, and what a new primary has to do is not done yet.
	Follows bool `json:"follows,omitempty"`
}

func containsRef(refs []Ref, id string) bool {
	return slices.ContainsFunc(refs, func(r Ref) bool { return r.identity() == id })
}

// identitySet finds references among many.
func identitySet(refs []Ref) map[string]bool {
	m := make(map[string]bool, len(refs))
	for _, r := range refs {
		m[r.identity()] = true
	}

	return m
}

func withoutRefs(refs, gone []Ref) []Ref {
	if len(gone) == 0 {
		return slices.Clone(refs)
	}

	index := identitySet(gone)

	return slices.DeleteFunc(slices.Clone(refs), func(r Ref) bool { return index[r.identity()] })
}

func indexByIdentity[T any](l []T, ref func(T, int64) Ref) map[string]T {
	m := make(map[string]T, len(l))
	for _, x := range l {
		m[ref(x, 0).identity()] = x
	}

	return m
}

func indexLogins(logins []ag.Login) map[string]ag.Login { return indexByIdentity(logins, newLoginRef) }

// Copied tells whether the group does with a login as the primary has it: not with those of the system and
// of this project, which belong to one server.
func Copied(name string) bool {
	for _, prefix := range []string{"##", `nt authority\`, `nt service\`, `builtin\`, "kubectl_mssql"} {
		if strings.HasPrefix(strings.ToLower(name), prefix) {
			return false
		}
	}

	return true
}

// Watched is one reading of the logins of a primary.
type Watched struct {
	// Before is the reading before this one; FirstSinceStart: there was none since the server has started.
	Before          []ag.Login
	FirstSinceStart bool
	Now             []ag.Login
	Epoch           int64
	At              time.Time
	// Proven: the authority of this primary was proven just now.
	Proven bool
}

// Watch enters a reading of the primary. What disappears from a running server was dropped by a person; what
// is missing after a start was not, because master may have been restored: then the record is incomplete, and
// the others' copies come back. held are logins that disappeared in so great a number, or without proof of
// authority, that no other server drops them.
func (r Record) Watch(w Watched) (next Record, held []string) {
	next, held = recordReading(r, w, w.Before, w.Now, newLoginRef, func(a, b ag.Login) bool { return len(Differences(a, b)) == 0 })
	next.Homes = keepUnappliedHomes(r.Homes, w.Now)

	return next, held
}

func recordReading[T any](
	r Record,
	w Watched,
	then, present []T,
	ref func(T, int64) Ref,
	equal func(a, b T) bool,
) (next Record, held []string) {
	next = r
	now := indexByIdentity(present, ref)

	before := indexByIdentity(then, ref)
	missing := func(id string) bool { _, ok := now[id]; return !ok }
	if w.FirstSinceStart {
		next.Complete = r.Complete && !slices.ContainsFunc(r.Known, func(k Ref) bool { return missing(k.identity()) })
	} else {
		var gone, changed, altered []Ref
		for id, x := range before {
			if missing(id) {
				one := ref(x, w.Epoch)
				one.At = w.At.UTC().Truncate(time.Second)
				gone = append(gone, one)
			}
		}

		slices.SortFunc(gone, func(a, b Ref) int { return strings.Compare(a.Name, b.Name) })

		next.Known = withoutRefs(next.Known, gone)
		if w.Proven && len(gone) <= max(10, len(before)/5) {
			next.Dropped = append(withoutRefs(next.Dropped, gone), gone...)
		} else {
			for _, g := range gone {
				held = append(held, g.Name)
			}
		}

		changed = gone
		for _, x := range present {
			one := ref(x, w.Epoch)
			old, ok := before[one.identity()]
			if ok && equal(old, x) {
				continue
			}

			changed = append(changed, one)
			if ok {
				altered = append(altered, one)
			}
		}

		next.Changed = append(withoutRefs(next.Changed, altered), altered...)
		next.Unsent = append(withoutRefs(next.Unsent, changed), changed...)
	}

	next.Begun = true
	next.Epoch = max(r.Epoch, w.Epoch)
	next.Known = addKnown(next.Known, present, w.Epoch, ref)
	next.Dropped = slices.DeleteFunc(slices.Clone(next.Dropped), func(d Ref) bool {
		return !missing(d.identity()) || w.At.Sub(d.At) > droppedRetention
	})
	next.Left = slices.DeleteFunc(slices.Clone(next.Left), func(l Ref) bool { return missing(l.identity()) })
	next.Changed = slices.DeleteFunc(slices.Clone(next.Changed), func(c Ref) bool { return missing(c.identity()) })

	return next, held
}

// addKnown adds objects, and leaves those that it has as they are.
func addKnown[T any](known []Ref, l []T, epoch int64, ref func(T, int64) Ref) []Ref {
	index := identitySet(known)
	known = slices.Clone(known)
	for _, x := range l {
		if one := ref(x, epoch); !index[one.identity()] {
			index[one.identity()] = true
			known = append(known, one)
		}
	}

	return known
}

// Recover finds the logins that a primary whose record is incomplete lacks and others have: of each, the copy
// of the highest epoch.
func (r Record) Recover(own []ag.Login, others []List) []ag.Login {
	others = slices.Clone(others)
	slices.SortStableFunc(others, func(a, b List) int { return int(b.Epoch - a.Epoch) })

	have := indexLogins(own)
	names := map[string]bool{}
	for _, l := range own {
		names[strings.ToLower(l.Name)] = true
	}

	var lost []ag.Login
	for _, o := range others {
		if !o.Complete {
			continue
		}

		for _, l := range o.Logins {
			id := loginIdentity(l)
			name := strings.ToLower(l.Name)
			if _, ok := have[id]; ok || names[name] || containsRef(r.Dropped, id) || containsRef(o.Dropped, id) {
				continue
			}

			have[id], names[name] = l, true
			lost = append(lost, l)
		}
	}

	return lost
}

// Recovered enters that the others were asked: what no server has is not waited for.
func (r Record) Recovered(now []ag.Login) Record {
	r.Known = addKnown(nil, now, r.Epoch, newLoginRef)
	r.Complete = true

	return r
}

// Package objectsync decides how the logins, SQL Server Agent jobs, user-defined messages and databases of a group are
// kept the same on its replicas. It is pure: the instance managers read the servers, and carry out the decisions.
//
// SQL Server keeps logins and jobs on each server separately, so after a failover an application would meet a server
// that does not know it. Therefore the primary's instance manager records changes of its logins ([Record.WithReading]
// in logins.go), and the other instance managers fetch its list and make their logins equal ([Plan] in plan.go). A
// login is never dropped just because another server lacks it, only because it has disappeared from a running primary.
// Jobs and messages follow the same rules (named.go).
//
// For databases, it decides which join the group, which stay outside, and which are reported to a person: begin with
// [PlanDeclaredDatabase] in declared.go, and record.go. For the logins that applications declare, begin
// with application.go.
package objectsync

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// droppedRetention is how long a dropped login is remembered. A replica that was down for longer keeps that login.
const droppedRetention = 90 * 24 * time.Hour

// Ref identifies a login, a server role, a job or a message on all servers of the group.
type Ref struct {
	Name string `json:"name"`
	// SID identifies a login.
	SID string `json:"sid,omitempty" keep:"id"`
	// Role is the name in lower case of an object that has no SID: a server role, a job or a message.
	Role string `json:"role,omitempty" keep:"id"`
	// Epoch is the epoch of the primary from which the object is known.
	Epoch int64 `json:"epoch,omitempty"`
	// At is when the object was dropped.
	At time.Time `json:"at,omitzero"`
}

// newLoginRef returns the reference to a login or a server role.
func newLoginRef(login ag.Login, epoch int64) Ref {
	ref := Ref{Name: login.Name, SID: login.SID, Epoch: epoch}
	if login.Kind == ag.LoginRole {
		ref.SID = ""
		ref.Role = strings.ToLower(login.Name)
	}

	return ref
}

// identity returns a key that is the same for the same object on all servers.
func (r Ref) identity() string { return r.SID + "/" + r.Role }

func loginIdentity(login ag.Login) string { return newLoginRef(login, 0).identity() }

// Record is what an instance manager stores about the group's logins, or about its jobs or messages. It is kept outside
// SQL Server, so it survives a restore of master.
type Record struct {
	// Epoch is the highest epoch of a primary whose list was applied here, or of this server as the primary.
	Epoch int64 `json:"epoch,omitempty"`
	// Begun is true once the first list has been compared.
	Begun bool `json:"begun,omitempty"`
	// Complete is true if this server lacks nothing that the group had.
	Complete bool `json:"complete,omitempty"`
	// Known are the logins that this server shares with the group.
	Known []Ref `json:"known,omitempty"`
	// Dropped are the logins that a person has dropped on a primary.
	Dropped []Ref `json:"dropped,omitempty"`
	// Left are the logins that are left alone: they were here before the record began, and differ from those of other
	// replicas. They are only reported, also when this replica becomes the primary.
	Left []Ref `json:"left,omitempty"`
	// Changed are the logins that a person has changed on a primary since. They are copied even if they are in Left.
	Changed []Ref `json:"changed,omitempty"`
	// Unsent are the logins that were changed here as the primary, and that not every replica has confirmed yet.
	Unsent []Ref `json:"unsent,omitempty"`
	// Homes are the default databases of logins that this server lacks.
	Homes []IntendedDatabase `json:"homes,omitempty"`
	// Notices are messages for people. They are stored so that a restart does not lose them.
	Notices []ag.LoginNotice `json:"notices,omitempty"`
	// Waiting are the jobs that are disabled here, and are enabled once this server is the primary.
	Waiting []string `json:"waiting,omitempty"`
	// Follows is true if the server was a secondary, and has not done the work of a new primary yet.
	Follows bool `json:"follows,omitempty"`
}

func containsRef(refs []Ref, identity string) bool {
	return slices.ContainsFunc(refs, func(ref Ref) bool { return ref.identity() == identity })
}

// identitySet returns the identities of the references, for fast lookups.
func identitySet(refs []Ref) map[string]bool {
	set := make(map[string]bool, len(refs))
	for _, ref := range refs {
		set[ref.identity()] = true
	}

	return set
}

// withoutRefs returns a copy of refs without the objects that remove refers to.
func withoutRefs(refs, remove []Ref) []Ref {
	if len(remove) == 0 {
		return slices.Clone(refs)
	}

	isRemoved := identitySet(remove)

	return slices.DeleteFunc(slices.Clone(refs), func(ref Ref) bool { return isRemoved[ref.identity()] })
}

// indexByIdentity maps each object's identity to the object.
func indexByIdentity[T any](objects []T, newRef func(T, int64) Ref) map[string]T {
	index := make(map[string]T, len(objects))
	for _, object := range objects {
		index[newRef(object, 0).identity()] = object
	}

	return index
}

func indexLogins(logins []ag.Login) map[string]ag.Login { return indexByIdentity(logins, newLoginRef) }

// IsCopiedLogin reports whether a login of this name is copied from the primary to the other replicas. The logins of
// the system and of this operator are not, because they belong to one server.
func IsCopiedLogin(name string) bool {
	for _, prefix := range []string{"##", `nt authority\`, `nt service\`, `builtin\`, "kubectl_mssql"} {
		if strings.HasPrefix(strings.ToLower(name), prefix) {
			return false
		}
	}

	return true
}

// Reading is one reading of the logins of a primary.
type Reading struct {
	// Before is the previous reading.
	Before []ag.Login
	// FirstSinceStart is true if there was no previous reading since the server has started.
	FirstSinceStart bool
	Now             []ag.Login
	Epoch           int64
	At              time.Time
	// Proven is true if this server has just proven that it is the rightful primary.
	Proven bool
}

// WithReading returns the primary's record, updated with a reading of its logins.
//
// A login that disappears from a running server was dropped by a person, and the other servers drop it too. A login
// that is missing after a start was not, because master may have been restored: the record is then incomplete, and the
// login is recovered from the other servers. notPropagated names logins that no other server drops, because too many
// have disappeared at once, or because this server is not proven to be the rightful primary.
func (r Record) WithReading(reading Reading) (next Record, notPropagated []string) {
	areEqual := func(a, b ag.Login) bool { return len(Differences(a, b)) == 0 }

	next, notPropagated = recordReading(r, reading, reading.Before, reading.Now, newLoginRef, areEqual)
	next.Homes = keepUnappliedHomes(r.Homes, reading.Now)

	return next, notPropagated
}

// recordReading implements [Record.WithReading] for any kind of object. before and now are the objects of the previous
// and the present reading.
func recordReading[T any](
	record Record,
	reading Reading,
	before, now []T,
	newRef func(T, int64) Ref,
	areEqual func(a, b T) bool,
) (next Record, notPropagated []string) {
	next = record

	nowByID := indexByIdentity(now, newRef)
	isMissing := func(ref Ref) bool {
		_, exists := nowByID[ref.identity()]
		return !exists
	}

	if reading.FirstSinceStart {
		next.Complete = record.Complete && !slices.ContainsFunc(record.Known, isMissing)
	} else {
		beforeByID := indexByIdentity(before, newRef)

		gone := findDisappeared(beforeByID, nowByID, reading, newRef)
		next.Known = withoutRefs(next.Known, gone)

		if reading.Proven && len(gone) <= maxPropagatedDrops(len(beforeByID)) {
			next.Dropped = append(withoutRefs(next.Dropped, gone), gone...)
		} else {
			for _, ref := range gone {
				notPropagated = append(notPropagated, ref.Name)
			}
		}

		createdOrAltered, altered := findChanged(beforeByID, now, reading.Epoch, newRef, areEqual)
		unsent := slices.Concat(gone, createdOrAltered)
		next.Changed = append(withoutRefs(next.Changed, altered), altered...)
		next.Unsent = append(withoutRefs(next.Unsent, unsent), unsent...)
	}

	next.Begun = true
	next.Epoch = max(record.Epoch, reading.Epoch)
	next.Known = addKnown(next.Known, now, reading.Epoch, newRef)

	// A drop is forgotten when the object is back or the drop is old, and the other marks when the object is gone.
	next.Dropped = slices.DeleteFunc(slices.Clone(next.Dropped), func(dropped Ref) bool {
		return !isMissing(dropped) || reading.At.Sub(dropped.At) > droppedRetention
	})
	next.Left = slices.DeleteFunc(slices.Clone(next.Left), isMissing)
	next.Changed = slices.DeleteFunc(slices.Clone(next.Changed), isMissing)

	return next, notPropagated
}

// maxPropagatedDrops returns how many of total objects may disappear between two readings and still be dropped on the
// other servers: ten, or a fifth if that is more. A greater loss looks like an accident.
func maxPropagatedDrops(total int) int { return max(10, total/5) }

// findDisappeared returns references, sorted by name, to the objects of the previous reading that the present one
// lacks. Each has the time of the present reading.
func findDisappeared[T any](beforeByID, nowByID map[string]T, reading Reading, newRef func(T, int64) Ref) []Ref {
	var gone []Ref
	for id, object := range beforeByID {
		if _, exists := nowByID[id]; !exists {
			ref := newRef(object, reading.Epoch)
			ref.At = reading.At.UTC().Truncate(time.Second)
			gone = append(gone, ref)
		}
	}

	slices.SortFunc(gone, func(a, b Ref) int { return strings.Compare(a.Name, b.Name) })

	return gone
}

// findChanged returns references to the objects that were created or altered since the previous reading, and separately
// to only the altered ones.
func findChanged[T any](
	beforeByID map[string]T,
	now []T,
	epoch int64,
	newRef func(T, int64) Ref,
	areEqual func(a, b T) bool,
) (createdOrAltered, altered []Ref) {
	for _, object := range now {
		ref := newRef(object, epoch)

		previous, existed := beforeByID[ref.identity()]
		if existed && areEqual(previous, object) {
			continue
		}

		createdOrAltered = append(createdOrAltered, ref)
		if existed {
			altered = append(altered, ref)
		}
	}

	return createdOrAltered, altered
}

// addKnown returns a copy of known with a reference to each object that it lacks. Existing references keep their epoch.
func addKnown[T any](known []Ref, objects []T, epoch int64, newRef func(T, int64) Ref) []Ref {
	isKnown := identitySet(known)

	known = slices.Clone(known)
	for _, object := range objects {
		if ref := newRef(object, epoch); !isKnown[ref.identity()] {
			isKnown[ref.identity()] = true
			known = append(known, ref)
		}
	}

	return known
}

// Recover returns the logins that a primary with an incomplete record lacks, that other replicas have, and that no
// person has dropped. Of each login, it takes the copy from the replica with the highest epoch.
func (r Record) Recover(own []ag.Login, others []List) []ag.Login {
	others = slices.Clone(others)
	slices.SortStableFunc(others, func(a, b List) int { return int(b.Epoch - a.Epoch) })

	present := indexLogins(own)

	takenNames := map[string]bool{}
	for _, login := range own {
		takenNames[strings.ToLower(login.Name)] = true
	}

	var lost []ag.Login
	for _, other := range others {
		if !other.Complete {
			continue
		}

		for _, login := range other.Logins {
			id := loginIdentity(login)
			name := strings.ToLower(login.Name)

			if _, exists := present[id]; exists || takenNames[name] {
				continue
			}

			if containsRef(r.Dropped, id) || containsRef(other.Dropped, id) {
				continue
			}

			present[id] = login
			takenNames[name] = true
			lost = append(lost, login)
		}
	}

	return lost
}

// Recovered returns the record after [Record.Recover], given the logins that the primary has now. The record is
// complete again, and forgets the logins that no server had.
func (r Record) Recovered(now []ag.Login) Record {
	r.Known = addKnown(nil, now, r.Epoch, newLoginRef)
	r.Complete = true

	return r
}

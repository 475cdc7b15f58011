package objectsync

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Mode says what is done about differences.
type Mode string

const (
	// Report only shows them.
	Report Mode = "Report"
	// Sync makes the logins like the primary's, but for those that differed before there was a record.
	Sync Mode = "Sync"
	// Overwrite makes those like the primary's as well.
	Overwrite Mode = "Overwrite"
)

// List is what a manager tells the others of its server's logins.
type List struct {
	AGUID string `json:"agUID"`
	// Epoch of the Lease's record under which the server is, or was last seen to follow, a primary.
	Epoch int64 `json:"epoch"`
	// Primary: the server says that it is PRIMARY, and its manager holds the Lease.
	Primary bool `json:"primary,omitempty"`
	// Complete is false while the server may lack what others have: no server drops anything then.
	Complete bool       `json:"complete,omitempty"`
	Logins   []ag.Login `json:"logins,omitempty"`
	Dropped  []Ref      `json:"dropped,omitempty"`
	// Jobs and Messages have dropped ones of their own.
	Jobs     Named[ag.Job]         `json:"jobs,omitzero"`
	Messages Named[ag.UserMessage] `json:"messages,omitzero"`
	// Capture are the jobs of change data capture of a primary, which no other server runs.
	Capture Capture `json:"capture,omitzero"`
	// Master are objects in a primary's master that its jobs use. Nothing copies them.
	Master []string `json:"master,omitempty"`
	// Uncopied is what applications may need on a primary, and nothing copies either.
	Uncopied []string `json:"uncopied,omitempty"`
	// Inventory is more of that.
	Inventory Inventory `json:"inventory,omitzero"`
	// Left are logins that the others keep as they are, unless they are Changed (see [Record]).
	Left    []Ref `json:"left,omitempty"`
	Changed []Ref `json:"changed,omitempty"`
	// Revision changes with the rest.
	Revision string `json:"revision,omitempty"`
}

// Server is what a replica has itself.
type Server struct {
	Logins    []ag.Login
	Databases []string
	// CaseSensitive: the server takes names in capitals for other ones.
	CaseSensitive bool
}

func (s Server) foldName(name string) string {
	if s.CaseSensitive {
		return name
	}

	return strings.ToLower(name)
}

// Verb is what to do with a login.
type Verb string

const (
	Create Verb = "create"
	Alter  Verb = "alter"
	// Drop a login that a person has dropped on the primary; disable it as long as that is refused.
	Drop Verb = "drop"
	// Aside frees the name of a login that has another SID than the primary's.
	Aside Verb = "aside"
)

// Action is one step. They are carried out in their order; one that fails keeps none of the others back.
type Action struct {
	Do Verb
	// Login as it is to be; Local as it is here.
	Login, Local ag.Login
	// MayDrop: the login that is in the way owns no right that the primary's lacks. Disable it where it stays:
	// no client may log in with it any more.
	MayDrop, Disable bool
}

// Result of [Plan].
type Result struct {
	Actions     []Action
	Differences []ag.LoginDifference
	// Record is to be written before the actions are carried out: a login that is made and not known would
	// be taken for one of other origin.
	Record Record
	// Lost are logins that were changed here, as the last primary, too late for the others.
	Lost []string
}

// Plan makes the logins of a server like those of the primary.
func Plan(source List, here Server, r Record, mode Mode) Result {
	p := planner{
		source:      source,
		here:        here,
		oldRecord:   r,
		mode:        mode,
		localByName: map[string]ag.Login{},
		localByID:   indexLogins(here.Logins),
		wantedByID:  indexLogins(source.Logins),
	}
	for _, l := range here.Logins {
		p.localByName[here.foldName(l.Name)] = l
	}

	p.coming = here.Coming(source.Logins)
	logins := slices.Clone(source.Logins)
	// Roles first: others become their members.
	slices.SortStableFunc(logins, func(a, b ag.Login) int {
		return cmp.Or(
			-cmp.Compare(boolToInt(a.Kind == ag.LoginRole), boolToInt(b.Kind == ag.LoginRole)),
			strings.Compare(a.Name, b.Name),
		)
	})

	for _, l := range logins {
		p.planLogin(l)
	}

	for _, l := range here.Logins {
		if _, ok := p.wantedByID[loginIdentity(l)]; !ok && !p.renamedAside[loginIdentity(l)] {
			p.planSurplusLogin(l)
		}
	}

	// A directory that does not respond must not delay the rest.
	waits := func(a Action) int { return boolToInt(a.Do == Create && a.Login.InDirectory()) }
	slices.SortStableFunc(p.result.Actions, func(a, b Action) int { return waits(a) - waits(b) })
	p.result.Record = p.nextRecord()

	return p.result
}

func boolToInt(b bool) int {
	if b {
		return 1
	}

	return 0
}

type planner struct {
	source    List
	here      Server
	oldRecord Record
	mode      Mode
	// localByName and local find the logins that are here.
	localByName, localByID, wantedByID map[string]ag.Login
	renamedAside, coming               map[string]bool
	left                               []Ref
	homes                              []Home
	result                             Result
}

func (p *planner) addDifference(l ag.Login, what string) {
	p.result.Differences = append(p.result.Differences, ag.LoginDifference{Login: l.Name, What: what})
}

// leaveAsItIs tells whether a login that is here and differs stays as it is.
func (p *planner) leaveAsItIs(l ag.Login) bool {
	if p.mode == Report {
		return true
	}

	if p.mode == Sync &&
		!containsRef(p.source.Changed, loginIdentity(l)) &&
		(!p.oldRecord.Begun || containsRef(p.oldRecord.Left, loginIdentity(l)) || containsRef(p.source.Left, loginIdentity(l))) {
		p.left = append(p.left, newLoginRef(l, 0))
		return true
	}

	return false
}

func (p *planner) planLogin(want ag.Login) {
	id := loginIdentity(want)
	local, same := p.localByID[id]
	other, taken := p.localByName[p.here.foldName(want.Name)]
	taken = taken && loginIdentity(other) != id

	fitting := p.fitToServer(want, local)
	if fitting.Database != want.Database && want.SID != ag.SIDOfSA {
		p.homes = append(p.homes, Home{SID: want.SID, Database: want.Database})
	}

	want = fitting
	changes := Differences(local, want)
	switch {
	case same && len(changes) == 0:
		return
	case same && p.leaveAsItIs(local):
		p.noteLostChange(id, want.Name)
		p.addDifference(want, "differs in "+strings.Join(changes, ", "))

		return
	case taken && p.leaveAsItIs(other):
		p.addDifference(want, "has another SID, so that databases do not know it")
		return
	case !same && p.mode == Report:
		p.addDifference(want, "is missing")
		return
	}

	p.noteLostChange(id, want.Name)

	if taken {
		p.freeName(other, want)
	}

	if same {
		p.result.Actions = append(p.result.Actions, Action{Do: Alter, Login: want, Local: local})
		return
	}

	p.result.Actions = append(p.result.Actions, Action{Do: Create, Login: want})
}

func (p *planner) noteLostChange(id, name string) {
	if p.source.Epoch > p.oldRecord.Epoch && containsRef(p.oldRecord.Unsent, id) {
		p.result.Lost = append(p.result.Lost, name)
	}
}

// freeName frees the name of want. The login that has it may itself be one of the primary's, under another name
// there: it gets that one in the next pass.
func (p *planner) freeName(other, want ag.Login) {
	id := loginIdentity(other)

	_, stays := p.wantedByID[id]
	if p.renamedAside == nil {
		p.renamedAside = map[string]bool{}
	}

	p.renamedAside[id] = true
	known := containsRef(p.oldRecord.Known, id)
	dropped := known && p.source.Complete && containsRef(p.source.Dropped, id)
	// One that came from a primary may be what a restored master has forgotten.
	less := !known && isSubset(other.Roles, want.Roles) && isSubset(other.Permissions, want.Permissions)
	p.result.Actions = append(p.result.Actions, Action{
		Do:      Aside,
		Local:   other,
		MayDrop: !stays && (dropped || less),
		Disable: !stays,
	})
}

func isSubset[T comparable](a, b []T) bool {
	return !slices.ContainsFunc(a, func(x T) bool { return !slices.Contains(b, x) })
}

// OnlyHere is the difference of a login that the primary lacks.
const OnlyHere = "is only here"

// planSurplusLogin is a login that the primary lacks. It is dropped only if a person has dropped it there, and if it
// came from a primary: absence deletes nothing.
func (p *planner) planSurplusLogin(l ag.Login) {
	id := loginIdentity(l)
	if p.mode != Report &&
		p.source.Complete &&
		l.SID != ag.SIDOfSA &&
		containsRef(p.source.Dropped, id) &&
		containsRef(p.oldRecord.Known, id) {
		p.result.Actions = append(p.result.Actions, Action{Do: Drop, Local: l})
		return
	}

	p.addDifference(l, OnlyHere)
}

// fitToServer is what a login of the primary has to be on this server.
func (p *planner) fitToServer(want, local ag.Login) ag.Login {
	if want.SID == ag.SIDOfSA {
		// What sa may do is the same everywhere.
		local.Name = want.Name
		local.Disabled = want.Disabled
		local.Hash = want.Hash

		return local
	}

	return p.here.Fit(want, p.coming)
}

func (p *planner) nextRecord() Record {
	r := p.oldRecord

	r.Epoch = max(r.Epoch, p.source.Epoch)
	r.Unsent = nil
	if p.mode == Report {
		return r // it begins when something is copied
	}

	r.Begun = true
	r.Left = p.left
	left := func(l ag.Login) bool { return containsRef(p.left, loginIdentity(l)) }
	r.Known = slices.DeleteFunc(slices.Clone(r.Known), func(k Ref) bool {
		_, here := p.localByID[k.identity()]
		_, wanted := p.wantedByID[k.identity()]

		return !here && !wanted
	})
	r.Known = addKnown(r.Known, slices.DeleteFunc(slices.Clone(p.source.Logins), left), p.source.Epoch, newLoginRef)
	r.Dropped = slices.Clone(p.source.Dropped)
	r.Changed = slices.Clone(p.source.Changed)
	r.Homes = p.homes

	return r
}

// Differences names what tells two logins apart; none: they are equal.
func Differences(a, b ag.Login) []string {
	var l []string
	add := func(differs bool, what string) {
		if differs {
			l = append(l, what)
		}
	}
	add(a.Name != b.Name, "name")
	add(!slices.Equal(a.Hash, b.Hash), "password")
	add(a.Disabled != b.Disabled, "enabled or disabled")
	add(a.CheckPolicy != b.CheckPolicy || a.CheckExpiration != b.CheckExpiration, "password policy")
	add(a.Database != b.Database, "default database")
	add(a.Language != b.Language, "default language")
	add(!slices.Equal(a.Roles, b.Roles), "server roles")
	add(!slices.Equal(a.Permissions, b.Permissions), "permissions")

	return l
}

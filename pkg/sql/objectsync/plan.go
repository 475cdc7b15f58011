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
	// Sync makes the logins like the primary's, except for those that differed before the record began.
	Sync Mode = "Sync"
	// Overwrite makes all logins like the primary's, including those that Sync leaves alone.
	Overwrite Mode = "Overwrite"
)

// List is what an instance manager sends to the others about its server's logins, jobs and messages.
type List struct {
	AGUID string `json:"agUID"`
	// Epoch is the epoch in which the server is the primary, or was last seen to follow one.
	Epoch int64 `json:"epoch"`
	// Primary is true if the server is PRIMARY, and its instance manager holds the Lease.
	Primary bool `json:"primary,omitempty"`
	// Complete is false while the server may lack what others have: no server drops anything then.
	Complete bool       `json:"complete,omitempty"`
	Logins   []ag.Login `json:"logins,omitempty"`
	Dropped  []Ref      `json:"dropped,omitempty"`
	// Jobs and Messages each have their own list of dropped objects.
	Jobs     ObjectList[ag.Job]         `json:"jobs,omitzero"`
	Messages ObjectList[ag.UserMessage] `json:"messages,omitzero"`
	// Capture are the jobs of change data capture of a primary, which no other server runs.
	Capture Capture `json:"capture,omitzero"`
	// Master are objects in a primary's master that its jobs use. Nothing copies them.
	Master []string `json:"master,omitempty"`
	// Uncopied is what applications may need on a primary, and nothing copies either.
	Uncopied []string `json:"uncopied,omitempty"`
	// Inventory lists further things that are not copied.
	Inventory Inventory `json:"inventory,omitzero"`
	// LeftAlone are logins that the others keep as they are, unless they are Changed (see [Record]).
	LeftAlone []Ref `json:"left,omitempty"`
	Changed   []Ref `json:"changed,omitempty"`
	// Touched is that of the primary's [Record].
	Touched []Ref `json:"touched,omitempty"`
	// Revision changes whenever another field does.
	Revision string `json:"revision,omitempty"`
}

// Server is what a replica's own server has.
type Server struct {
	Logins    []ag.Login
	Databases []string
	// CaseSensitive is true if the server's collation distinguishes upper and lower case in names.
	CaseSensitive bool
}

// foldName returns a key that is the same for names that this server treats as equal.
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
	// Drop drops a login that a person has dropped on the primary, and disables it for as long as the drop is refused.
	Drop Verb = "drop"
	// RenameAside frees the name of a login that has another SID than the primary's.
	RenameAside Verb = "aside"
)

// Action is one change of a login. Actions are carried out in their order, and one that fails does not stop the others.
type Action struct {
	Do Verb
	// Login is the login as it is to be, and Local the login as it is on this server now.
	Login, Local ag.Login
	// MayDrop and Disable belong to the verb RenameAside. MayDrop is true if the login that is in the way may be
	// dropped, for example because it has no right that the primary's login lacks. Disable is true if no client may log
	// in with it any more, in case it stays.
	MayDrop, Disable bool
}

// Result is the result of [Plan].
type Result struct {
	Actions     []Action
	Differences []ag.LoginDifference
	// Record must be stored before the actions are carried out. A login that is created without being in the record
	// would later be mistaken for one that did not come from a primary.
	Record Record
	// Lost are the logins that were created, changed or dropped here while this server was the primary, too late to
	// reach the next one.
	Lost []string
}

// Plan returns the actions that make the logins of a secondary (server) like those of the primary. The result also has
// the differences that are only reported, and the secondary's next record.
func Plan(primaryList List, server Server, record Record, mode Mode) Result {
	p := planner{
		primaryList:  primaryList,
		server:       server,
		oldRecord:    record,
		mode:         mode,
		localByName:  map[string]ag.Login{},
		localByID:    indexLogins(server.Logins),
		wantedByID:   indexLogins(primaryList.Logins),
		renamedAside: map[string]bool{},
		missingNames: server.MissingNames(primaryList.Logins),
	}
	for _, login := range server.Logins {
		p.localByName[server.foldName(login.Name)] = login
	}

	// Roles come first, because logins become their members.
	wanted := slices.Clone(primaryList.Logins)
	slices.SortStableFunc(wanted, func(a, b ag.Login) int {
		rolesFirst := boolToInt(b.Kind == ag.LoginRole) - boolToInt(a.Kind == ag.LoginRole)
		return cmp.Or(rolesFirst, strings.Compare(a.Name, b.Name))
	})

	for _, login := range wanted {
		p.planLogin(login)
	}

	// Handle the logins that only this server has.
	for _, login := range server.Logins {
		id := loginIdentity(login)
		if _, isWanted := p.wantedByID[id]; !isWanted && !p.renamedAside[id] {
			p.planSurplusLogin(login)
		}
	}

	// Logins from a directory such as Active Directory are created last, so that a directory that does not respond does
	// not delay the rest.
	needsDirectory := func(action Action) bool { return action.Do == Create && action.Login.InDirectory() }
	slices.SortStableFunc(p.result.Actions, func(a, b Action) int {
		return boolToInt(needsDirectory(a)) - boolToInt(needsDirectory(b))
	})

	p.result.Record = p.nextRecord()
	p.result.Lost = slices.Compact(slices.Sorted(slices.Values(append(p.result.Lost, p.findLostLogins()...))))

	return p.result
}

func boolToInt(b bool) int {
	if b {
		return 1
	}

	return 0
}

// planner holds the input of one call of [Plan], and the result that is being built.
type planner struct {
	primaryList List
	server      Server
	oldRecord   Record
	mode        Mode

	// localByName and localByID index the logins of this server, and wantedByID those of the primary.
	localByName, localByID, wantedByID map[string]ag.Login
	// missingNames is the result of [Server.MissingNames].
	missingNames map[string]bool

	// renamedAside has the identities of the logins that give up their names.
	renamedAside map[string]bool
	// leftAlone and intendedDatabases become the fields Left and Homes of the next record.
	leftAlone         []Ref
	intendedDatabases []IntendedDatabase
	result            Result
}

// addDifference notes, for a report to people, how a login differs from the primary's.
func (p *planner) addDifference(login ag.Login, description string) {
	p.result.Differences = append(p.result.Differences, ag.LoginDifference{Login: login.Name, What: description})
}

// decideToLeaveAlone reports whether a local login must stay as it is, although it differs from the primary's.
//
// The mode Report leaves every login alone, and the mode Overwrite none. The mode Sync leaves a login alone if it
// already differed before copying began, until a person changes it on a primary. Such a login is also added to
// p.leftAlone, so that the next record remembers the decision.
func (p *planner) decideToLeaveAlone(login ag.Login) bool {
	if p.mode == Report {
		return true
	}

	id := loginIdentity(login)
	if p.mode != Sync || containsRef(p.primaryList.Changed, id) {
		return false
	}

	differedBeforeRecord := !p.oldRecord.CopyingHasBegun ||
		containsRef(p.oldRecord.LeftAlone, id) ||
		containsRef(p.primaryList.LeftAlone, id)
	if differedBeforeRecord {
		p.leftAlone = append(p.leftAlone, newLoginRef(login, 0))
	}

	return differedBeforeRecord
}

// planLogin adds the actions that give this server one login of the primary, or reports the difference if the login
// must stay as it is.
func (p *planner) planLogin(onPrimary ag.Login) {
	id := loginIdentity(onPrimary)
	local, exists := p.localByID[id]

	// The name may belong to a different login here, one with another SID.
	nameHolder, nameExists := p.localByName[p.server.foldName(onPrimary.Name)]
	nameIsTaken := nameExists && loginIdentity(nameHolder) != id

	// If this server lacks the login's default database, the login gets master. Remember the intended database.
	want := p.fitToServer(onPrimary, local)
	if want.Database != onPrimary.Database && onPrimary.SID != ag.SIDOfSA {
		p.intendedDatabases = append(p.intendedDatabases, IntendedDatabase{
			SID:      onPrimary.SID,
			Database: onPrimary.Database,
		})
	}

	// Stop if the login is equal already, or if its difference is only to be reported.
	differingParts := Differences(local, want)
	switch {
	case exists && len(differingParts) == 0:
		return
	case exists && p.decideToLeaveAlone(local):
		p.reportIfChangeIsLost(id, want.Name)
		p.addDifference(want, "differs in "+strings.Join(differingParts, ", "))

		return
	case nameIsTaken && p.decideToLeaveAlone(nameHolder):
		p.addDifference(want, "has another SID, so that databases do not know it")
		return
	case !exists && p.mode == Report:
		p.addDifference(want, "is missing")
		return
	}

	// The difference may be a change that this server got as the primary, and that a failover has lost.
	p.reportIfChangeIsLost(id, want.Name)

	if nameIsTaken {
		p.planRenameAside(nameHolder, want)
	}

	if exists {
		p.result.Actions = append(p.result.Actions, Action{Do: Alter, Login: want, Local: local})
		return
	}

	p.result.Actions = append(p.result.Actions, Action{Do: Create, Login: want})
}

// reportIfChangeIsLost adds a login to the result's list of lost changes, if a failover has lost a change to it. That
// is so if the login was changed here while this server was the primary, not every replica confirmed the change, and a
// newer primary has taken over. The caller has found that the login differs from that primary's. Unlike
// findLostChanges, this also finds a login that was changed on both.
func (p *planner) reportIfChangeIsLost(identity, loginName string) {
	if p.primaryList.Epoch > p.oldRecord.Epoch && containsRef(p.oldRecord.Unconfirmed, identity) {
		p.result.Lost = append(p.result.Lost, loginName)
	}
}

// planRenameAside adds the action that frees a name for a login of the primary (wantedLogin). On this server, the name
// belongs to nameHolder, a login with another SID. The action renames nameHolder, and says whether it may be dropped or
// must be disabled.
func (p *planner) planRenameAside(nameHolder, wantedLogin ag.Login) {
	id := loginIdentity(nameHolder)
	p.renamedAside[id] = true

	// The primary may have nameHolder under another name. It then stays enabled, and gets that name in the next pass.
	_, primaryHasIt := p.wantedByID[id]
	cameFromPrimary := containsRef(p.oldRecord.Known, id)
	wasDropped := cameFromPrimary && p.primaryList.Complete && containsRef(p.primaryList.Dropped, id)

	// A login is redundant if the wanted one has all its rights. That never applies to a login that came from a
	// primary, because a restored master may merely have forgotten it.
	isRedundant := !cameFromPrimary &&
		isSubset(nameHolder.Roles, wantedLogin.Roles) &&
		isSubset(nameHolder.Permissions, wantedLogin.Permissions)

	p.result.Actions = append(p.result.Actions, Action{
		Do:      RenameAside,
		Local:   nameHolder,
		MayDrop: !primaryHasIt && (wasDropped || isRedundant),
		Disable: !primaryHasIt,
	})
}

// isSubset reports whether every element of part is in whole.
func isSubset[T comparable](part, whole []T) bool {
	return !slices.ContainsFunc(part, func(element T) bool { return !slices.Contains(whole, element) })
}

// OnlyHere is the difference of a login that the primary lacks.
const OnlyHere = "is only here"

// planSurplusLogin handles a local login that the primary lacks. The login is dropped only if it came from a primary,
// and a person has dropped it there. Mere absence deletes nothing, and is only reported.
func (p *planner) planSurplusLogin(login ag.Login) {
	id := loginIdentity(login)

	mayDrop := p.mode != Report && p.primaryList.Complete && login.SID != ag.SIDOfSA
	if mayDrop && containsRef(p.primaryList.Dropped, id) && containsRef(p.oldRecord.Known, id) {
		p.result.Actions = append(p.result.Actions, Action{Do: Drop, Local: login})
		return
	}

	p.addDifference(login, OnlyHere)
}

// fitToServer returns the state that a login of the primary should have on this server. It leaves out what the server
// cannot give yet, such as a role that does not exist here. localLogin is the same login as this server has it now.
func (p *planner) fitToServer(onPrimary, localLogin ag.Login) ag.Login {
	if onPrimary.SID == ag.SIDOfSA {
		// sa has the same rights everywhere, so only its name, state and password are copied.
		localLogin.Name = onPrimary.Name
		localLogin.Disabled = onPrimary.Disabled
		localLogin.Hash = onPrimary.Hash

		return localLogin
	}

	return p.server.FitLogin(onPrimary, p.missingNames)
}

// nextRecord returns the record that this secondary stores with the planned actions. It remembers which logins came
// from the primary, which are left alone, and which a person has dropped or changed on the primary.
func (p *planner) nextRecord() Record {
	record := p.oldRecord
	record.Epoch = max(record.Epoch, p.primaryList.Epoch)
	record.Unconfirmed = nil // Only a primary has changes that wait for confirmation.
	record.WasPrimary = false

	if p.mode == Report {
		return record // Nothing is copied, so there is nothing more to remember.
	}

	isLeftAlone := func(login ag.Login) bool { return containsRef(p.leftAlone, loginIdentity(login)) }
	shared := slices.DeleteFunc(slices.Clone(p.primaryList.Logins), isLeftAlone)

	record.CopyingHasBegun = true
	record.LeftAlone = p.leftAlone
	record.Known = keepExistingRefs(record.Known, p.localByID, p.wantedByID)
	record.Known = withRefsTo(record.Known, shared, p.primaryList.Epoch, newLoginRef)
	record.Dropped = slices.Clone(p.primaryList.Dropped)
	record.Changed = slices.Clone(p.primaryList.Changed)
	record.Touched = slices.Clone(p.primaryList.Touched)
	record.IntendedDatabases = p.intendedDatabases

	return record
}

// Differences names the parts in which two logins differ. It returns nil if they are equal.
func Differences(a, b ag.Login) []string {
	var parts []string

	addIf := func(differs bool, part string) {
		if differs {
			parts = append(parts, part)
		}
	}

	addIf(a.Name != b.Name, "name")
	addIf(!slices.Equal(a.Hash, b.Hash), "password")
	addIf(a.Disabled != b.Disabled, "enabled or disabled")
	addIf(a.CheckPolicy != b.CheckPolicy || a.CheckExpiration != b.CheckExpiration, "password policy")
	addIf(a.Database != b.Database, "default database")
	addIf(a.Language != b.Language, "default language")
	addIf(!slices.Equal(a.Roles, b.Roles), "server roles")
	addIf(!slices.Equal(a.Permissions, b.Permissions), "permissions")

	return parts
}

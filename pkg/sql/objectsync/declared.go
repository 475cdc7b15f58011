package objectsync

// Declaration is what the declaration of a database asks for.
type Declaration struct {
	// StaysOutsideGroup is true if the database is to stay outside the group until a person adds it.
	StaysOutsideGroup bool
	// RequestedByName is true if a person has requested this database by name, and accepts the consequences.
	RequestedByName bool
}

// Found is what the primary and the record (ag.DatabaseRecord) say about a declared database.
type Found struct {
	// Exists is true if the primary has the database, and Grouped if it is in the group now.
	Exists, Grouped bool
	// Known is true if the record has the database, and Joined if it has ever been in the group.
	Known, Joined bool
	// Restored is true if the operator has restored the database, and it has not been in the group since.
	Restored bool
	// Seen is true if the Kubernetes object that declares the database has seen it on a server before.
	Seen bool
	// Complete is true if the record lacks no database.
	Complete bool
	// Replaces is true if another database of that name was in the group.
	Replaces bool
	// AgeMinutes is the age of the database that exists now.
	AgeMinutes int64
}

// Step says what to do about a declared database, or why nothing is done.
type Step string

const (
	// StepNothing means that the database is where it belongs.
	StepNothing Step = "nothing"
	// StepCreate creates the database, which then joins the group unless it is to stay outside.
	StepCreate Step = "create"
	// StepJoin adds the existing database to the group.
	StepJoin Step = "join"
	// StepRemoved and StepDropped mean that a person has taken the database out of the group, or has dropped it. That
	// is not undone until a person requests it.
	StepRemoved Step = "removed"
	StepDropped Step = "dropped"
	// StepLost means that the database existed, but the record does not have it, so the server is new. The database
	// stays missing until a person requests it.
	StepLost Step = "lost"
	// StepWait means that the record is incomplete, so the database may have been dropped before the record began.
	StepWait Step = "wait"
	// StepSettle means that a person has just restored the database in place of another one, and may not be done.
	StepSettle Step = "settle"
)

// PlanDeclaredDatabase returns what to do about one declared database. It never undoes what a person has done, such as
// dropping the database or removing it from the group, unless a person requests that.
func PlanDeclaredDatabase(declaration Declaration, found Found) Step {
	switch {
	case found.Grouped: // It is in the group now.
		return StepNothing
	case declaration.RequestedByName && found.Exists: // A person has requested it by name.
		return StepJoin
	case declaration.RequestedByName:
		return StepCreate
	case !found.Exists && found.Known: // The record has it, so a person has dropped it.
		return StepDropped
	case !found.Exists && found.Seen: // It existed once, but the record lacks it, so the server is new.
		return StepLost
	case !found.Exists && !found.Complete: // The record is incomplete, and may have missed a drop.
		return StepWait
	case !found.Exists:
		return StepCreate
	case declaration.StaysOutsideGroup:
		return StepNothing
	case found.Joined: // It was in the group, so a person has removed it.
		return StepRemoved
	case found.Replaces && found.AgeMinutes < settledAfterMinutes: // A person may still be restoring it.
		return StepSettle
	}

	return StepJoin
}

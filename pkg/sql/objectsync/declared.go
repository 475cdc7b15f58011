package objectsync

// Wish is what the declaration of a database says.
type Wish struct {
	// Outside: it stays outside the group until a person adds it.
	Outside bool
	// Agreed: a person has asked for it by name, and accepts what that costs.
	Agreed bool
}

// Found is what the primary and the record say of a declared database.
type Found struct {
	// Exists on the primary, Grouped in the group.
	Exists, Grouped bool
	// Known: the record has it. Joined: it was in the group.
	Known, Joined bool
	// Restored: the operator has restored it, and it has not been in the group since.
	Restored bool
	// Seen: its object has seen it on a server before.
	Seen bool
	// Complete: the record lacks nothing.
	Complete bool
	// Replaces: another database of that name was in the group. AgeMinutes of the one that exists.
	Replaces   bool
	AgeMinutes int64
}

// Step is what becomes of a declared database.
type Step string

const (
	// StepNothing: it is where it belongs.
	StepNothing Step = "nothing"
	// StepCreate: it is created, and then joins unless it belongs outside.
	StepCreate Step = "create"
	// StepJoin: it joins as it is.
	StepJoin Step = "join"
	// StepRemoved and StepDropped: a person took it out of the group, or dropped it. It stays so until a person asks.
	StepRemoved Step = "removed"
	StepDropped Step = "dropped"
	// StepLost: it existed, and the record does not have it: the server is new. It stays missing until a person asks.
	StepLost Step = "lost"
	// StepWait: it may be one that was dropped before the record began.
	StepWait Step = "wait"
	// StepSettle: a person has just restored it in the place of another one, and may not be done.
	StepSettle Step = "settle"
)

// Declared decides about one declared database.
func Declared(w Wish, f Found) Step {
	switch {
	case f.Grouped:
		return StepNothing
	case w.Agreed && f.Exists:
		return StepJoin
	case w.Agreed:
		return StepCreate
	case !f.Exists && f.Known:
		return StepDropped
	case !f.Exists && f.Seen:
		return StepLost
	case !f.Exists && !f.Complete:
		return StepWait
	case !f.Exists:
		return StepCreate
	case w.Outside:
		return StepNothing
	case f.Joined:
		return StepRemoved
	case f.Replaces && f.AgeMinutes < settledAfterMinutes:
		return StepSettle
	}

	return StepJoin
}

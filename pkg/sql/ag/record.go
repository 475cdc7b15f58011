package ag

import "time"

// DatabaseRecord is what the instance managers of a group remember of its databases. The manager of the primary
// writes it, and those of the others take it over.
type DatabaseRecord struct {
	// AGUID is the custom resource's.
	AGUID string `json:"agUID,omitempty"`
	// Epoch of the primary that wrote it.
	Epoch int64 `json:"epoch,omitempty"`
	// Complete: no database that was in the group is missing.
	Complete  bool               `json:"complete,omitempty"`
	Databases []RecordedDatabase `json:"databases,omitempty"`
	// Wanted is only in the answer to another instance manager, and is never stored.
	Wanted []WantedCopy `json:"wanted,omitempty"`
}

// UnsavedLog is a transaction log that only a log backup truncates, with the percentage of the volume that was written
// to it since the last one.
type UnsavedLog struct {
	Database string `json:"database"`
	Percent  int    `json:"percent"`
}

// MissingDatabase is a declared database that existed before, and that is created again only when a person asks.
type MissingDatabase struct {
	Name string `json:"name"`
	// Reason is [ReasonDropped], or [ReasonHistoryUnknown] on a server that has no record of it.
	Reason string `json:"reason"`
}

// RecordedDatabase is a database that the operator has created, or that was in the group. One that is in the record
// and not on the primary was dropped by a person, unless Deleted says otherwise.
type RecordedDatabase struct {
	Name string `json:"name" keep:"id"`
	// Family is sys.database_recovery_status.family_guid: another database of the same name has another one.
	Family string `json:"family" keep:"id"`
	// Joined: it was in the group.
	Joined bool `json:"joined,omitempty"`
	// Restored: the operator has restored it, and it has not been in the group since.
	Restored bool `json:"restored,omitempty"`
	// Deleted: the operator has dropped it, because its declaration was deleted.
	Deleted bool `json:"deleted,omitempty"`
	// DeletedAt is when: a database that is younger is a person's.
	DeletedAt time.Time `json:"deletedAt,omitzero"`
	// Epoch of the primary on which the settings below were read, or put in force.
	Epoch int64 `json:"epoch,omitempty"`
	DatabaseSettings
}

// DatabaseSettings are those that each server has for itself, so that a failover loses them.
type DatabaseSettings struct {
	// Owner is the login's SID, as hexadecimal digits.
	Owner       string `json:"owner,omitempty"`
	Trustworthy bool   `json:"trustworthy,omitempty"`
	Chaining    bool   `json:"chaining,omitempty"`
}

// PeerDatabase is what the manager of another replica says of a name on its own server.
type PeerDatabase struct {
	// Name as that server spells it; empty when it has no such database.
	Name   string `json:"name,omitempty"`
	Family string `json:"family,omitempty"`
	// Empty: the operator has created the database, and it holds nothing.
	Empty bool `json:"empty,omitempty"`
	// Opens: it can be used, as the copy that a deleted database leaves cannot.
	Opens bool `json:"opens,omitempty"`
	// LogBackup is the newest backup of its transaction log that was taken there.
	LogBackup *LogBackup `json:"logBackup,omitempty"`
	// Copy is nil if that instance manager does not restore copies from the backup store.
	Copy *CopyState `json:"copy,omitempty"`
	// Keys are those of the whole server, if known.
	Keys *Keys `json:"keys,omitempty"`
}

// LogBackup tells who took one, and when by the clock of that server.
type LogBackup struct {
	By string    `json:"by"`
	At time.Time `json:"at"`
}

// SeenDatabase is a user database as its server shows it.
type SeenDatabase struct {
	Name, Family string
	// Grouped: it belongs to an availability group.
	Grouped bool
	DatabaseSettings
}

package objectsync

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxGoneDatabases limits the record's entries for databases that no longer exist.
const maxGoneDatabases = 1000

// Lookup returns what the record of databases knows about one database, such as whether it was ever in the group. The
// family (family_guid) tells the database from an earlier one of the same name. If the server lacks the database or
// cannot open it, family is "", and every entry of that name counts.
func Lookup(record ag.DatabaseRecord, name, family string) Found {
	found := Found{Complete: record.Complete}
	for _, entry := range record.Databases {
		if !strings.EqualFold(entry.Name, name) || entry.Deleted {
			continue
		}

		switch {
		case family == "" || entry.Family == family:
			found.Known = true
			found.Joined = found.Joined || entry.Joined
			found.Restored = found.Restored || entry.Restored
		case entry.Joined: // An earlier database of this name was in the group.
			found.Replaces = true
		}
	}

	return found
}

// RecordDatabase returns the record with a new or updated entry for a database that was created or has joined the
// group. An update never clears the mark that the database has joined.
func RecordDatabase(record ag.DatabaseRecord, entry ag.RecordedDatabase) ag.DatabaseRecord {
	record.Databases = slices.Clone(record.Databases)

	if i := indexOfDatabase(record, entry.Name, entry.Family); i >= 0 {
		previous := record.Databases[i]

		entry.Joined = entry.Joined || previous.Joined
		// The epoch 0 means that the caller has not read the database's settings, so the recorded ones stay.
		if entry.Epoch == 0 {
			entry.Epoch = previous.Epoch
			entry.DatabaseSettings = previous.DatabaseSettings
		}

		record.Databases[i] = entry

		return record
	}

	record.Databases = append(record.Databases, entry)

	return forgetOldestGone(record, func(db ag.RecordedDatabase) bool { return db.Deleted })
}

// forgetOldestGone keeps the record of databases from growing without limit. Of the entries whose database no longer
// exists (isGone), it keeps the newest maxGoneDatabases and removes the rest.
func forgetOldestGone(record ag.DatabaseRecord, isGone func(ag.RecordedDatabase) bool) ag.DatabaseRecord {
	goneCount := 0
	// The newest entries are at the end. A record that is within the limit as a whole needs no search.
	for i := len(record.Databases) - 1; i >= 0 && len(record.Databases) > maxGoneDatabases; i-- {
		if !isGone(record.Databases[i]) {
			continue
		}

		goneCount++
		if goneCount > maxGoneDatabases {
			record.Databases = slices.Concat(record.Databases[:i], record.Databases[i+1:])
		}
	}

	return record
}

// RecordRestore returns the record with a fresh entry for a database that the operator has just restored. Earlier
// entries of that name are removed: no person has taken the new database out of the group, and it must not get the
// owner and the settings of the old one.
func RecordRestore(record ag.DatabaseRecord, name, family string) ag.DatabaseRecord {
	record.Databases = slices.DeleteFunc(slices.Clone(record.Databases), func(entry ag.RecordedDatabase) bool {
		return entry.Name == name || (entry.Family == family && strings.EqualFold(entry.Name, name))
	})

	return RecordDatabase(record, ag.RecordedDatabase{Name: name, Family: family, Restored: true})
}

// RecordTemporaryRemoval returns the record after the operator itself has taken a database out of the group, to add it
// again later. The entry loses its mark Joined, so that this does not look like a removal by a person.
func RecordTemporaryRemoval(record ag.DatabaseRecord, name, family string) ag.DatabaseRecord {
	record.Databases = slices.Clone(record.Databases)
	if i := indexOfDatabase(record, name, family); i >= 0 {
		record.Databases[i].Joined = false
	}

	return record
}

// RecordDeletion returns the record after the operator itself has dropped a database. The database's entry is marked as
// deleted. The entries of earlier databases with that name are removed, because they would look like drops by a person
// and keep the name from being used again.
func RecordDeletion(record ag.DatabaseRecord, name, family string, now time.Time) ag.DatabaseRecord {
	record.Databases = slices.Clone(record.Databases)

	i := indexOfDatabase(record, name, family)
	if i < 0 {
		return record
	}

	record.Databases[i].Deleted = true
	record.Databases[i].DeletedAt = now.UTC()
	record.Databases = slices.DeleteFunc(record.Databases, func(entry ag.RecordedDatabase) bool {
		return entry.Family != family && strings.EqualFold(entry.Name, name)
	})

	return record
}

// SettingsToRestore names a database whose settings (Now) must be set back to those that it had on the
// last primary (Was).
type SettingsToRestore struct {
	Name     string
	Was, Now ag.DatabaseSettings
	Family   string
}

// RecordSeenDatabases returns the primary's record, updated with the group's databases as the server shows them now. It
// skips the databases in busyNames, on which tasks are running.
//
// Each server has its own owner, TRUSTWORTHY and DB_CHAINING for a database, so these can differ after a failover. Such
// a database keeps its old entry and is returned, so that the caller applies the last primary's settings.
func RecordSeenDatabases(
	record ag.DatabaseRecord,
	epoch int64,
	serverDatabases []ag.SeenDatabase,
	busyNames []string,
) (ag.DatabaseRecord, []SettingsToRestore) {
	var toRestore []SettingsToRestore
	for _, db := range serverDatabases {
		if !db.Grouped || db.Family == "" || containsFold(busyNames, db.Name) {
			continue
		}

		i := indexOfDatabase(record, db.Name, db.Family)
		if i >= 0 {
			entry := record.Databases[i]

			// The epoch 0 means that the entry has no settings yet.
			isFromOtherPrimary := entry.Epoch != 0 && entry.Epoch != epoch
			if isFromOtherPrimary && entry.DatabaseSettings != db.DatabaseSettings {
				toRestore = append(toRestore, SettingsToRestore{
					Name:   db.Name,
					Family: db.Family,
					Was:    entry.DatabaseSettings,
					Now:    db.DatabaseSettings,
				})

				continue
			}
		}

		current := ag.RecordedDatabase{
			Name:             db.Name,
			Family:           db.Family,
			Joined:           true,
			Epoch:            epoch,
			DatabaseSettings: db.DatabaseSettings,
		}
		if i < 0 || record.Databases[i] != current {
			record = RecordDatabase(record, current)
		}
	}

	record.Epoch = epoch

	isGone := func(entry ag.RecordedDatabase) bool {
		return !slices.ContainsFunc(serverDatabases, func(db ag.SeenDatabase) bool {
			return (db.Family == "" || db.Family == entry.Family) && strings.EqualFold(db.Name, entry.Name)
		})
	}

	return forgetOldestGone(record, isGone), toRestore
}

// AdoptPrimaryRecord returns a secondary's record of databases after it has received the primary's. If the primary's
// record is complete, it replaces the secondary's. Otherwise its entries are only added. A record of another group or
// of an earlier epoch is ignored.
func AdoptPrimaryRecord(secondary, primary ag.DatabaseRecord) ag.DatabaseRecord {
	if primary.AGUID != secondary.AGUID || primary.Epoch < secondary.Epoch {
		return secondary
	}

	if primary.Complete {
		return primary
	}

	wasComplete := secondary.Complete
	secondary = Merge(secondary, primary)
	secondary.Complete = wasComplete

	return secondary
}

// Merge returns the local record of databases with the entries of another replica's record added. If both have a
// database, the entry of the later epoch wins. The result is complete if either record is. A record of another group is
// ignored.
func Merge(local, peer ag.DatabaseRecord) ag.DatabaseRecord {
	if peer.AGUID != local.AGUID {
		return local
	}

	for _, entry := range peer.Databases {
		i := indexOfDatabase(local, entry.Name, entry.Family)
		if i < 0 || local.Databases[i].Epoch < entry.Epoch {
			local = RecordDatabase(local, entry)
		}
	}

	local.Complete = local.Complete || peer.Complete

	return local
}

// indexOfDatabase returns the index of a database's entry, or -1. Both name and family must match: a database that is
// restored under another name keeps its family, and one that is created under an old name gets a new family.
func indexOfDatabase(record ag.DatabaseRecord, name, family string) int {
	return slices.IndexFunc(record.Databases, func(entry ag.RecordedDatabase) bool {
		return entry.Family == family && strings.EqualFold(entry.Name, name)
	})
}

// maxReportedRemovals limits how many removed databases an instance manager names in its status.
const maxReportedRemovals = 50

// RemovedFromGroup returns the names of a server's databases that are outside the group now, although the record shows
// that they once joined it. The list goes into a status, so its length is limited.
func RemovedFromGroup(record ag.DatabaseRecord, serverDatabases []ag.SeenDatabase) []string {
	var names []string
	for _, db := range serverDatabases {
		if !db.Grouped && Lookup(record, db.Name, db.Family).Joined && len(names) < maxReportedRemovals {
			names = append(names, db.Name)
		}
	}

	return names
}

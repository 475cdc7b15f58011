package objectsync

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxGoneDatabases limits the record's entries for databases that no longer exist.
const maxGoneDatabases = 1000

// Lookup returns what the record knows about the database of this name and family (family_guid). A database with an old
// name and another family is a new database. family is "" if the server lacks the database or cannot open it, and then
// every entry of that name counts.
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
		case entry.Joined:
			found.Replaces = true
		}
	}

	return found
}

// RecordDatabase returns the record with a new or updated entry for a database that was created or has joined the
// group. An entry without an epoch says nothing about the database's settings, so the recorded ones stay.
func RecordDatabase(record ag.DatabaseRecord, entry ag.RecordedDatabase) ag.DatabaseRecord {
	record.Databases = slices.Clone(record.Databases)

	if i := indexOfDatabase(record, entry.Name, entry.Family); i >= 0 {
		previous := record.Databases[i]

		entry.Joined = entry.Joined || previous.Joined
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

// forgetOldestGone returns the record with only the newest maxGoneDatabases of the entries for which isGone is true.
func forgetOldestGone(record ag.DatabaseRecord, isGone func(ag.RecordedDatabase) bool) ag.DatabaseRecord {
	goneCount := 0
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

// RecordDeletion returns the record with a database marked as dropped by the operator itself. Its name is then free
// again, even if a person has dropped earlier databases of that name, whose entries are removed.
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

// RecordSeenDatabases returns the primary's record, updated with the group's databases and their settings
// as the server shows them now. If a database's settings differ from those under the last primary, its
// entry stays, and the database is returned so that the old settings are applied first. busy names
// databases on which tasks are running, which are skipped.
func RecordSeenDatabases(
	record ag.DatabaseRecord,
	epoch int64,
	seen []ag.SeenDatabase,
	busy []string,
) (ag.DatabaseRecord, []SettingsToRestore) {
	var toRestore []SettingsToRestore
	for _, db := range seen {
		if !db.Grouped || db.Family == "" || containsFold(busy, db.Name) {
			continue
		}

		i := indexOfDatabase(record, db.Name, db.Family)
		if i >= 0 {
			entry := record.Databases[i]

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
		return !slices.ContainsFunc(seen, func(db ag.SeenDatabase) bool {
			return (db.Family == "" || db.Family == entry.Family) && strings.EqualFold(db.Name, entry.Name)
		})
	}

	return forgetOldestGone(record, isGone), toRestore
}

// AdoptPrimaryRecord returns a secondary's record after it has received the primary's. A complete record replaces the
// secondary's own, and an incomplete one only adds to it. A record of another group or of an earlier epoch is ignored.
func AdoptPrimaryRecord(own, primary ag.DatabaseRecord) ag.DatabaseRecord {
	if primary.AGUID != own.AGUID || primary.Epoch < own.Epoch {
		return own
	}

	if primary.Complete {
		return primary
	}

	complete := own.Complete
	own = Merge(own, primary)
	own.Complete = complete

	return own
}

// Merge returns own with the entries of another instance manager's record added. If both have a database, the entry of
// the later epoch wins.
func Merge(own, other ag.DatabaseRecord) ag.DatabaseRecord {
	if other.AGUID != own.AGUID {
		return own
	}

	for _, entry := range other.Databases {
		i := indexOfDatabase(own, entry.Name, entry.Family)
		if i < 0 || own.Databases[i].Epoch < entry.Epoch {
			own = RecordDatabase(own, entry)
		}
	}

	own.Complete = own.Complete || other.Complete

	return own
}

// indexOfDatabase returns the index of a database's entry, or -1. Both name and family must match: a database that is
// restored under another name keeps its family, and one that is created under an old name gets a new family.
func indexOfDatabase(record ag.DatabaseRecord, name, family string) int {
	return slices.IndexFunc(record.Databases, func(entry ag.RecordedDatabase) bool {
		return entry.Family == family && strings.EqualFold(entry.Name, name)
	})
}

// maxRemoved limits how many removed databases an instance manager names in its status.
const maxRemoved = 50

// RemovedFromGroup returns the names of the databases on a server that were in the group and are not any more.
func RemovedFromGroup(record ag.DatabaseRecord, seen []ag.SeenDatabase) []string {
	var names []string
	for _, db := range seen {
		if !db.Grouped && Lookup(record, db.Name, db.Family).Joined && len(names) < maxRemoved {
			names = append(names, db.Name)
		}
	}

	return names
}

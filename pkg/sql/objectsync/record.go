package objectsync

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxGoneDatabases bounds the entries of databases that no longer exist.
const maxGoneDatabases = 1000

// Lookup finds what the record knows of a name, or of the database that the server has under it now: another one
// under an old name is a new one. A server does not tell the family of a database that it cannot open.
func Lookup(r ag.DatabaseRecord, name, family string) Found {
	f := Found{Complete: r.Complete}
	for _, d := range r.Databases {
		switch {
		case !strings.EqualFold(d.Name, name) || d.Deleted:
		case family == "" || d.Family == family:
			f.Known = true
			f.Joined = f.Joined || d.Joined
			f.Restored = f.Restored || d.Restored
		case d.Joined:
			f.Replaces = true
		}
	}

	return f
}

// Enter remembers a database that was created, or has joined. Without an epoch nothing is said of its settings.
func Enter(r ag.DatabaseRecord, d ag.RecordedDatabase) ag.DatabaseRecord {
	r.Databases = slices.Clone(r.Databases)
	if i := indexOfDatabase(r, d.Name, d.Family); i >= 0 {
		was := r.Databases[i]
		d.Joined = d.Joined || was.Joined
		if d.Epoch == 0 {
			d.Epoch = was.Epoch
			d.DatabaseSettings = was.DatabaseSettings
		}

		r.Databases[i] = d

		return r
	}

	r.Databases = append(r.Databases, d)

	return forgetOldestGone(r, func(d ag.RecordedDatabase) bool { return d.Deleted })
}

// forgetOldestGone removes the oldest entries of databases that are gone.
func forgetOldestGone(r ag.DatabaseRecord, gone func(ag.RecordedDatabase) bool) ag.DatabaseRecord {
	for i, n := len(r.Databases)-1, 0; i >= 0 && len(r.Databases) > maxGoneDatabases; i-- {
		if gone(r.Databases[i]) {
			if n++; n > maxGoneDatabases {
				r.Databases = slices.Concat(r.Databases[:i], r.Databases[i+1:])
			}
		}
	}

	return r
}

// Restored remembers a database that the operator has just restored. What was known under its name belongs to the past:
// the new one was not taken out of the group by a person, and must not get the owner and the settings of the old one.
func Restored(r ag.DatabaseRecord, name, family string) ag.DatabaseRecord {
	r.Databases = slices.DeleteFunc(slices.Clone(r.Databases), func(d ag.RecordedDatabase) bool {
		return d.Name == name || (d.Family == family && strings.EqualFold(d.Name, name))
	})

	return Enter(r, ag.RecordedDatabase{Name: name, Family: family, Restored: true})
}

// Leave remembers that the operator itself takes a database out of the group, to add it again later.
func Leave(r ag.DatabaseRecord, name, family string) ag.DatabaseRecord {
	r.Databases = slices.Clone(r.Databases)
	if i := indexOfDatabase(r, name, family); i >= 0 {
		r.Databases[i].Joined = false
	}

	return r
}

// Delete remembers that the operator itself drops a database now. Its name is free again, also where a person has
// dropped earlier ones of that name.
func Delete(r ag.DatabaseRecord, name, family string, now time.Time) ag.DatabaseRecord {
	r.Databases = slices.Clone(r.Databases)
	i := indexOfDatabase(r, name, family)
	if i < 0 {
		return r
	}

	r.Databases[i].Deleted, r.Databases[i].DeletedAt = true, now.UTC()
	r.Databases = slices.DeleteFunc(r.Databases, func(d ag.RecordedDatabase) bool {
		return d.Family != family && strings.EqualFold(d.Name, name)
	})

	return r
}

// Restore is a database whose settings are not those that it had on the last primary.
type Restore struct {
	Name     string
	Was, Now ag.DatabaseSettings
	Family   string
}

// Look is one look of the primary's manager at its server: what is in the group is recorded with its settings. After a
// promotion those of the last primary are put in force first. Databases on which tasks work are left out.
func Look(r ag.DatabaseRecord, epoch int64, seen []ag.SeenDatabase, busy []string) (ag.DatabaseRecord, []Restore) {
	var restore []Restore
	for _, d := range seen {
		if !d.Grouped ||
			d.Family == "" ||
			slices.ContainsFunc(busy, func(x string) bool { return strings.EqualFold(x, d.Name) }) {
			continue
		}

		i := indexOfDatabase(r, d.Name, d.Family)
		if i >= 0 &&
			r.Databases[i].Epoch != 0 &&
			r.Databases[i].Epoch != epoch &&
			r.Databases[i].DatabaseSettings != d.DatabaseSettings {
			restore = append(restore, Restore{
				Name:   d.Name,
				Family: d.Family,
				Was:    r.Databases[i].DatabaseSettings,
				Now:    d.DatabaseSettings,
			})

			continue
		}

		next := ag.RecordedDatabase{
			Name:             d.Name,
			Family:           d.Family,
			Joined:           true,
			Epoch:            epoch,
			DatabaseSettings: d.DatabaseSettings,
		}
		if i < 0 || r.Databases[i] != next {
			r = Enter(r, next)
		}
	}

	r.Epoch = epoch

	return forgetOldestGone(r, func(d ag.RecordedDatabase) bool {
		return !slices.ContainsFunc(seen, func(s ag.SeenDatabase) bool {
			return (s.Family == "" || s.Family == d.Family) && strings.EqualFold(s.Name, d.Name)
		})
	}), restore
}

// Follow is what the manager of a secondary remembers once the primary's has told its record. One that is not complete
// adds to what is known.
func Follow(own, primary ag.DatabaseRecord) ag.DatabaseRecord {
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

// Merge adds what another manager knows. The settings of the later primary count.
func Merge(own, other ag.DatabaseRecord) ag.DatabaseRecord {
	if other.AGUID != own.AGUID {
		return own
	}

	for _, d := range other.Databases {
		i := indexOfDatabase(own, d.Name, d.Family)
		if i < 0 || own.Databases[i].Epoch < d.Epoch {
			own = Enter(own, d)
		}
	}

	own.Complete = own.Complete || other.Complete

	return own
}

// indexOfDatabase finds a database by both: one that is restored under another name has the same family, and one that is
// created under an old name another.
func indexOfDatabase(r ag.DatabaseRecord, name, family string) int {
	return slices.IndexFunc(r.Databases, func(d ag.RecordedDatabase) bool {
		return d.Family == family && strings.EqualFold(d.Name, name)
	})
}

// maxRemoved bounds the names that a manager tells in its status.
const maxRemoved = 50

// Removed names the databases on a server that were in the group and are not any more.
func Removed(r ag.DatabaseRecord, seen []ag.SeenDatabase) []string {
	var out []string
	for _, d := range seen {
		if !d.Grouped && Lookup(r, d.Name, d.Family).Joined && len(out) < maxRemoved {
			out = append(out, d.Name)
		}
	}

	return out
}

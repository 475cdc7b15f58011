package backup

import "slices"

// Coverage says what a request for all databases has done on one server.
type Coverage struct {
	// Stored are the databases whose backups, with their manifests, the request has put into the store.
	Stored DatabaseNames `json:"stored"`
	// LeftOut are the databases that it has left out on purpose, with one entry for each cause.
	LeftOut []DatabaseNames `json:"leftOut,omitempty"`
}

// MaxDatabaseNames bounds the names in a [DatabaseNames].
const MaxDatabaseNames = 20

// DatabaseNames names the first of several databases, and counts all of them.
type DatabaseNames struct {
	Names []string `json:"names,omitempty"`
	Count int32    `json:"count"`
	// Why is the cause for which each was left out, such as "it is OFFLINE".
	Why string `json:"why,omitempty"`
}

// Add counts a database, and keeps its name if it is among the first in alphabetical order.
func (d *DatabaseNames) Add(name string) {
	d.Count++

	i, _ := slices.BinarySearch(d.Names, name)
	d.Names = slices.Insert(d.Names, i, name)
	d.Names = d.Names[:min(len(d.Names), MaxDatabaseNames)]
}

// LeaveOut records that a database gets no backup on purpose.
func (c *Coverage) LeaveOut(name, why string) {
	i := slices.IndexFunc(c.LeftOut, func(other DatabaseNames) bool { return other.Why == why })
	if i < 0 {
		i = len(c.LeftOut)
		c.LeftOut = append(c.LeftOut, DatabaseNames{Why: why})
	}

	c.LeftOut[i].Add(name)
}

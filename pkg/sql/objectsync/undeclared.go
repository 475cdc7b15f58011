// Package objectsync decides what becomes of the databases of a group: which of them join, which stay outside,
// and which are named to a person. It is pure.
package objectsync

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// settledAfterMinutes is how old a database must be, in minutes, before it joins undeclared: installers create, drop and
// restore databases before that.
const settledAfterMinutes = 10

// Undeclared lists the databases on the primary that are in no group, are not declared, are not to be ignored, and do
// not belong to a restore. Declared names are spelled as the primary spells them.
func Undeclared(p ag.Policy, primary *ag.Replica) []ag.UserDatabase {
	var out []ag.UserDatabase
	for _, d := range primary.Local.UserDatabases {
		if !d.Grouped &&
			!slices.Contains(p.Databases, d.Name) &&
			!Ignored(p.IgnoredDatabases, d.Name) &&
			!primary.Manager.Restores.Has(d.Name) &&
			!p.Containment().System(d.Name) {
			out = append(out, d)
		}
	}

	return out
}

// NotJoined counts the databases on the primary that a failover would leave behind, without those to be ignored.
func NotJoined(seen []ag.SeenDatabase, ignored []string) int {
	n := 0
	for _, d := range seen {
		if !d.Grouped && !Ignored(ignored, d.Name) {
			n++
		}
	}

	return n
}

// NotDeclared lists the databases of the group that nothing declares. They stay in the group.
func NotDeclared(p ag.Policy, primary *ag.Replica) []string {
	var out []string
	for _, d := range primary.Local.UserDatabases {
		if d.Grouped &&
			!p.JoinUndeclared &&
			!p.Containment().System(d.Name) &&
			!HasObject(p, d.Name) &&
			!slices.ContainsFunc(p.Databases, func(x string) bool { return strings.EqualFold(x, d.Name) }) {
			out = append(out, d.Name)
		}
	}

	return out
}

// Ignored tells whether a name is in a list of names and beginnings of names followed by *.
func Ignored(list []string, name string) bool {
	return slices.ContainsFunc(list, func(x string) bool {
		if begin, ok := strings.CutSuffix(x, "*"); ok {
			return strings.HasPrefix(strings.ToLower(name), strings.ToLower(begin))
		}

		return strings.EqualFold(x, name)
	})
}

// LeaveToObjects takes the databases that have an object of their own out of the short form.
func LeaveToObjects(p ag.Policy, names []string) ag.Policy {
	p.OwnObjects = names
	p.Databases = slices.DeleteFunc(slices.Clone(p.Databases), func(x string) bool { return HasObject(p, x) })

	return p
}

// HasObject tells whether a database has an object of its own.
func HasObject(p ag.Policy, name string) bool {
	return slices.ContainsFunc(p.OwnObjects, func(x string) bool { return strings.EqualFold(x, name) })
}

// JoinsUndeclared tells whether a database that is not declared joins the group by itself.
func JoinsUndeclared(p ag.Policy, d ag.UserDatabase) bool {
	return p.JoinUndeclared &&
		!HasObject(p, d.Name) &&
		d.State == ag.DatabaseOnline &&
		d.MultiUser &&
		d.Full &&
		d.AgeMinutes >= settledAfterMinutes
}

package objectsync

import (
	"slices"
	"strings"
)

// Inventory is what nothing copies beside [List.Uncopied]. Releases before 0.3.0 send none, and cannot compare it.
type Inventory struct {
	Known bool `json:"known,omitempty"`
	// Names are users in master and msdb, and what people have made in master, each after its kind.
	Names []string `json:"names,omitempty"`
	// MaxDOP is the option "max degree of parallelism".
	MaxDOP string `json:"maxDOP,omitempty"`
}

// Uncopied is all that a server has and nothing copies.
type Uncopied struct {
	Names []string
	Inventory
}

// Differences says how a secondary differs from the primary. It looks both ways: what a replica lacked before it was
// promoted is afterwards what only the former primary has. told are objects in master that are named elsewhere.
func (here Uncopied) Differences(primary Uncopied, told []string) []string {
	ours := here.Names
	theirs := primary.Names
	if primary.Known {
		ours = slices.Concat(ours, here.Inventory.Names)
		theirs = slices.Concat(theirs, primary.Inventory.Names)
	}

	var out []string
	lacks := slices.DeleteFunc(Lacking(theirs, ours), func(name string) bool {
		return slices.ContainsFunc(told, func(o string) bool { return name == InMaster(o) })
	})
	if len(lacks) > 0 {
		out = append(out, "lacks "+Some(lacks)+", which nothing copies: set it up there too"+serverSettingsHint(lacks))
	}

	if !primary.Known {
		return out
	}

	if more := Lacking(ours, theirs); len(more) > 0 {
		out = append(out,
			"has "+Some(more)+", which the primary lacks and nothing copies: "+
				"set it up on the primary too, or remove it"+
				serverSettingsHint(more))
	}

	if here.MaxDOP != primary.MaxDOP {
		out = append(out,
			"has max degree of parallelism "+here.MaxDOP+", and the primary has "+primary.MaxDOP+
				": set one value for all replicas in spec.serverSettings")
	}

	return out
}

// serverSettingsHint returns the advice for names among which is an option, or "".
func serverSettingsHint(names []string) string {
	if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, "sp_configure ") }) {
		return " (spec.serverSettings sets an option on all replicas)"
	}

	return ""
}

// InMaster is the name of an object of master (schema.name) in an inventory.
func InMaster(object string) string { return "object in master " + object }

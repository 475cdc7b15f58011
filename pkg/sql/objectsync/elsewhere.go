package objectsync

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Elsewhere is what another replica says of the name of a database.
type Elsewhere struct {
	Replica string
	// Silent says why it is not known what the replica has; empty when it has answered.
	Silent string
	ag.PeerDatabase
}

// Taken finds a replica with a database that keeps the primary from getting a new one of that name, and says of which
// replicas that is not known. One that the operator has made, and that holds nothing, makes way by itself.
func Taken(others []Elsewhere) (taken *Elsewhere, silent []string) {
	for i := range others {
		switch x := &others[i]; {
		case x.Silent != "":
			silent = append(silent, x.Replica+" "+x.Silent)
		case x.Name != "" && !x.Empty && taken == nil:
			taken = x
		}
	}

	return taken, silent
}

// WasDeleted tells whether a database on another replica is what is left of one that the operator has deleted: it is
// dropped there too. One that opens was restored by a person. A server does not tell the family of a database that it
// cannot open.
func WasDeleted(r ag.DatabaseRecord, d ag.PeerDatabase) bool {
	for _, x := range r.Databases {
		if x.Deleted && !d.Opens && strings.EqualFold(x.Name, d.Name) && (d.Family == "" || x.Family == d.Family) {
			return true
		}
	}

	return false
}

// LastLogBackup is the newest one of all replicas, with the replica on which it was taken.
func LastLogBackup(others []Elsewhere) (replica string, last ag.LogBackup) {
	for _, x := range others {
		if b := x.LogBackup; b != nil && b.At.After(last.At) {
			replica = x.Replica
			last = *b
		}
	}

	return replica, last
}

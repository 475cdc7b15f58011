//go:build linux

package volume

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ReplaceNote is what a server knows of the replacement of a database. Each fact is on the disk before
// the statement that depends on it.
type ReplaceNote struct {
	Identity string         `json:"identity" keep:"id"`
	Task     ag.ReplaceTask `json:"task"`
	// Restore is the identity of the restore that creates the new database.
	Restore string `json:"restore"`
	// Old and New are the GUIDs of the two databases on this server. Old is empty if an earlier primary has swapped it
	// out, and New until the restore has finished.
	Old string `json:"old,omitempty"`
	New string `json:"new,omitempty"`
	// Broker is true if the old database had Service Broker on. Without that database, its backups say so.
	Broker bool `json:"broker,omitempty"`
	// Prepared is true once the new database has its settings and a full backup. Epoch is the grant under
	// which that was taken.
	Prepared bool  `json:"prepared,omitempty"`
	Epoch    int64 `json:"epoch,omitempty"`
	// SwapUntil is when the last batch of the swap expires. It is zero if none was sent.
	SwapUntil time.Time `json:"swapUntil,omitzero"`
	// Opened is true if the new database can have accepted writes. It is never dropped then. Joined is
	// true once it was in the group.
	Opened bool `json:"opened,omitempty"`
	Joined bool `json:"joined,omitempty"`
	// Keeps is true while the old database is here under its new name, and read-only.
	Keeps bool `json:"keeps,omitempty"`

	// Failure is why the replacement is aborted, and Canceled is true if a person has asked for that.
	Failure  string `json:"failure,omitempty"`
	Canceled bool   `json:"canceled,omitempty"`
	// Moved is true if it has ended here because another replica has become the primary.
	Moved  bool                 `json:"moved,omitempty"`
	Ended  time.Time            `json:"ended,omitzero"`
	Report backup.RestoreReport `json:"report,omitzero"`
}

// Copies returns the databases that restores and replacements have left beside those that applications use.
func (r Objects) Copies() ag.Restores {
	names := r.Restores.Names()
	for _, n := range r.Replacements {
		if n.Ended.IsZero() {
			names.Running = append(names.Running, n.Task.StagedName())
		}

		if n.Ended.IsZero() || n.Keeps {
			names.Beside = append(names.Beside, n.Task.KeptName())
		}
	}

	return names
}

// Apart returns the databases that must be left alone: the copies, and those that a swap has taken out of the group.
func (r Objects) Apart() ag.Restores {
	names := r.Copies()
	for _, n := range r.Replacements {
		if n.Ended.IsZero() && n.Task.Live.InGroup && !n.SwapUntil.IsZero() && !n.Joined {
			names.Running = append(names.Running, n.Task.Source.Database)
		}
	}

	return names
}

// IsBeingReplaced reports whether a replacement of the database with this name has begun and not ended.
func (r Objects) IsBeingReplaced(database string) bool {
	return slices.ContainsFunc(r.Replacements, func(n ReplaceNote) bool {
		return n.Ended.IsZero() && strings.EqualFold(n.Task.Source.Database, database)
	})
}
